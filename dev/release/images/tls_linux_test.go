package images

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// container is an unpacked image.
type container struct {
	dir, entrypoint string
	user, group     int
}

func unpackOperator(t *testing.T) container {
	t.Helper()
	index, err := Products()[1].Make(t.Context(), root, t.TempDir(), "v1", "-s -w", runtime.GOARCH)
	require.NoError(t, err)
	manifest, err := index.IndexManifest()
	require.NoError(t, err)
	image, err := index.Image(manifest.Manifests[0].Digest)
	require.NoError(t, err)
	config, err := image.ConfigFile()
	require.NoError(t, err)
	layers, err := image.Layers()
	require.NoError(t, err)

	c := container{dir: t.TempDir(), entrypoint: config.Config.Entrypoint[0]}
	_, err = fmt.Sscanf(config.Config.User, "%d:%d", &c.user, &c.group)
	require.NoError(t, err)

	require.NoError(t, os.Chmod(c.dir, 0o777)) // The operator creates the directory for its findings.
	for name, content := range unpack(t, layers[0]) {
		c.write(t, name, content)
	}

	return c
}

func (c container) write(t *testing.T, name string, content []byte) {
	t.Helper()
	require.NoError(t, os.WriteFile(filepath.Join(c.dir, name), content, 0o755))
}

// start runs the operator as the image's user, with only the image's files. It returns the path of the log.
func (c container) start(t *testing.T, args ...string) string {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	require.NoError(t, err)
	defer log.Close()

	cmd := exec.CommandContext(t.Context(), c.entrypoint, append(args, "--store.directory=/findings", "--web.listen-address=127.0.0.1:0")...)
	cmd.Dir = "/"
	cmd.Env = []string{}
	cmd.Stderr = log
	cmd.SysProcAttr = &syscall.SysProcAttr{Chroot: c.dir}

	isRoot := os.Getuid() == 0
	if isRoot {
		cmd.SysProcAttr.Credential = &syscall.Credential{Uid: uint32(c.user), Gid: uint32(c.group)}
	} else {
		cmd.SysProcAttr.Cloneflags = syscall.CLONE_NEWUSER
		cmd.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{ContainerID: c.user, HostID: os.Getuid(), Size: 1}}
		cmd.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{ContainerID: c.group, HostID: os.Getgid(), Size: 1}}
	}

	err = cmd.Start()
	if !isRoot && errors.Is(err, os.ErrPermission) {
		t.Skip("needs root or user namespaces")
	}
	require.NoError(t, err)
	t.Cleanup(func() { _ = cmd.Wait() })

	return log.Name()
}

// certificateClaiming returns a certificate for 127.0.0.1 that states an issuer, but is signed with its own key.
func certificateClaiming(t *testing.T, issuer pkix.Name) tls.Certificate {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)

	leaf := &x509.Certificate{NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	encoded, err := x509.CreateCertificate(rand.Reader, leaf, &x509.Certificate{Subject: issuer}, public, private)
	require.NoError(t, err)

	return tls.Certificate{Certificate: [][]byte{encoded}, PrivateKey: private}
}

func TestOperatorImagePollsOverTLS(t *testing.T) {
	operator := unpackOperator(t)
	var queries atomic.Int64
	emptyStore := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		queries.Add(1)
		fmt.Fprint(w, `{"status":"success","data":{"resultType":"vector","result":[]}}`)
	})

	// No public CA signs for a test. However, the error mentions a CA only if the operator trusts that CA.
	t.Run("a public CA", func(t *testing.T) {
		letsEncrypt := pkix.Name{Country: []string{"US"}, Organization: []string{"Internet Security Research Group"}, CommonName: "ISRG Root X1"}
		store := httptest.NewUnstartedServer(emptyStore)
		store.TLS = &tls.Config{Certificates: []tls.Certificate{certificateClaiming(t, letsEncrypt)}}
		store.StartTLS()
		t.Cleanup(store.Close)

		log := operator.start(t, "--prometheus.url="+store.URL)
		require.EventuallyWithT(t, func(c *assert.CollectT) {
			text, err := os.ReadFile(log)
			require.NoError(c, err)
			assert.Regexp(c, `candidate authority certificate \W+ISRG Root X1`, string(text))
		}, time.Minute, 50*time.Millisecond)
		assert.Zero(t, queries.Load())
	})

	t.Run("a private CA", func(t *testing.T) {
		store := httptest.NewTLSServer(emptyStore)
		t.Cleanup(store.Close)
		operator.write(t, "ca.crt", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: store.Certificate().Raw}))
		operator.write(t, "http.yml", []byte("tls_config: {ca_file: ca.crt}"))

		operator.start(t, "--prometheus.url="+store.URL, "--prometheus.http-config=/http.yml")
		require.Eventually(t, func() bool { return queries.Load() > 1 }, time.Minute, 50*time.Millisecond)
	})
}
