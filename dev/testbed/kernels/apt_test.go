package kernels

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const stanzas = `Package: linux-image-7.3.4+deb13-cloud-amd64
Version: 7.3.4-1~bpo13+1
Depends: linux-binary-7.3.4+deb13-cloud-amd64 (= 7.3.4-1~bpo13+1), initramfs-tools | linux-initramfs-tool, kmod
Description: kernel
 with more: lines

Package: busybox-static
Version: 1:1.35.0-4

Package: without-a-version
`

func TestParsePackages(t *testing.T) {
	assert.Equal(t, []Package{
		{"linux-image-7.3.4+deb13-cloud-amd64", "7.3.4-1~bpo13+1", "linux-binary-7.3.4+deb13-cloud-amd64 (= 7.3.4-1~bpo13+1), initramfs-tools | linux-initramfs-tool, kmod"},
		{"busybox-static", "1:1.35.0-4", ""},
	}, parsePackages(stanzas))
	assert.Equal(t, []string{"linux-image-7.3.4+deb13-cloud-amd64", "linux-binary-7.3.4+deb13-cloud-amd64"}, parsePackages(stanzas)[0].with("linux-binary-"))
}

func FuzzParsePackages(f *testing.F) {
	f.Add(stanzas)
	f.Fuzz(func(t *testing.T, text string) {
		for _, p := range parsePackages(text) {
			assert.NotEmpty(t, p.Name)
			assert.NotEmpty(t, p.Version)
		}
	})
}

func TestKernelPackageNames(t *testing.T) {
	for name, series := range map[string]string{
		"linux-image-6.1.0-56-cloud-amd64":          "6.1",
		"linux-image-7.3.4+deb13-cloud-amd64":       "7.3",
		"linux-image-6.12.121+deb12-cloud-arm64":    "6.12",
		"linux-image-6.12.121+deb12-arm64-16k":      "6.12-16k",
		"linux-image-6.1.0-56-cloud-amd64-unsigned": "",
		"linux-image-cloud-amd64":                   "",
		"linux-image-6.1.0-56-rt-amd64":             "6.1-rt",
	} {
		got := ""
		if m := kernelPackage.FindStringSubmatch(name); m != nil {
			got = m[1] + m[2] + m[3]
		}
		assert.Equal(t, series, got, name)
	}
}

func TestParseInstalled(t *testing.T) {
	assert.Equal(t, []string{"gcc-12-base", "libc6"}, parseInstalled(`The following NEW packages will be installed:
  gcc-12-base libc6
Inst gcc-12-base (12.2.0-14+deb12u1 Debian:12.12/oldstable [arm64])
Inst libc6 (2.36-9+deb12u14 Debian-Security:12/oldstable-security [arm64]) []
Conf gcc-12-base (12.2.0-14+deb12u1 Debian:12.12/oldstable [arm64])
`))
}

// A file that is in the cache is not downloaded again.
func TestCacheReusesFiles(t *testing.T) {
	dir := t.TempDir()
	c := Cache{Dir: dir}
	p := Package{Name: "linux-image-6.1", Version: "6.1-1"}
	kept := filepath.Join(dir, "linux-image-6.1_6.1-1", "vmlinuz-6.1")
	require.NoError(t, os.MkdirAll(filepath.Dir(kept), 0o755))
	require.NoError(t, os.WriteFile(kept, nil, 0o644))
	got, err := c.fetch(t.Context(), p, nil, func(name string) bool { return strings.HasPrefix(name, "vmlinuz") })
	require.NoError(t, err)
	assert.Equal(t, kept, got)
}
