package bpf

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// makeSettingsAndCopies runs in a container. It fills a directory with ordinary directories and with
// read-only mounts of the kernel's settings, and makes it the working directory.
func makeSettingsAndCopies(dir string) {
	check(unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""))
	check(os.Chdir(dir))
	for _, name := range []string{"copy/proc/sys/kernel", "host/proc", "host/procedures", "volume", "cgroup", "bound", "file", "link", "stacked"} {
		check(os.MkdirAll(name, 0o755))
	}
	for i := range 300 { // The probe must search past these files.
		check(os.WriteFile("copy/"+strconv.Itoa(i), nil, 0o644))
	}

	check(unix.Mount("none", "volume", "tmpfs", 0, ""))
	check(unix.Mount("none", "host/proc", "proc", unix.MS_RDONLY, ""))
	check(unix.Mount("none", "cgroup", "cgroup", unix.MS_RDONLY, "none,name=kernel-gossip-test"))
	check(unix.Mount("host/proc/sys/kernel", "bound", "", unix.MS_BIND, ""))
	check(unix.Mount("none", "stacked", "tmpfs", 0, ""))
	check(unix.Mount("bound", "stacked", "", unix.MS_BIND, ""))

	check(os.WriteFile("file/core_pattern", nil, 0o644))
	check(unix.Mount("bound/core_pattern", "file/core_pattern", "", unix.MS_BIND, ""))
	check(os.Symlink("../bound", "link/directory"))
	check(os.Symlink("../bound/core_pattern", "link/core_pattern"))
}

// createAt opens a path relative to a directory's file descriptor.
func createAt(directory, path string, resolve uint64) {
	dir := must(os.Open(directory))
	defer dir.Close()

	fd, err := unix.Openat2(int(dir.Fd()), path, &unix.OpenHow{Flags: unix.O_WRONLY | unix.O_CREAT, Resolve: resolve})
	if err == nil {
		check(unix.Close(fd))
	}
}

func TestOnlyKernelSettingsCountAsTampering(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeSecurity)
	dir, err := filepath.EvalSymlinks(t.TempDir())
	require.NoError(t, err)
	g, p := container(t)
	p.do(t, "settings 1 %s", dir)

	count := func() uint64 {
		counts := reading(t, tracer.Security)[g.id].Counts
		return counts[SecurityCorePattern] + counts[SecurityReleaseAgent]
	}

	for _, c := range []struct{ name, action, ordinary, setting string }{
		{"an absolute path", "create", dir + "/copy/proc/sys/kernel/core_pattern", dir + "/host/proc/sys/kernel/core_pattern"},
		{"similar names", "create", "host/procedures/core_pattern", "host/proc/sys/kernel/core_pattern"},
		{"dots and slashes", "create", "./host/..//copy/./core_pattern", "./copy/..//bound/./core_pattern"},
		{"a mount", "create", "volume/release_agent", "cgroup/release_agent"},
		{"stacked mounts", "create", "volume/core_pattern", "stacked/core_pattern"},
		{"a mounted file", "create", "file/release_agent", "file/core_pattern"},
		{"a link to the file", "create", "link/release_agent", "link/core_pattern"},
		{"a link to the directory", "create", "core_pattern", "link/directory/core_pattern"},
		{"a file descriptor", "create_at", "copy core_pattern", "bound core_pattern"},
	} {
		before := count()
		p.do(t, "%s 2 %s", c.action, c.ordinary) // The file exists the second time.
		assert.Equal(t, before, count(), "%s: %s", c.name, c.ordinary)

		before = count()
		p.do(t, "%s 2 %s", c.action, c.setting)
		assert.Equal(t, before+2, count(), "%s: %s", c.name, c.setting)
	}

	before := count()
	p.do(t, "create_in_root 1 bound /core_pattern")
	assert.Equal(t, before+1, count(), "the directory is the path's root")
}
