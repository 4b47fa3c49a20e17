package enrich

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/cert"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/apitest"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
)

func TestExportersOverTLS(t *testing.T) {
	issue := func() (tls.Certificate, string) {
		chain, key, err := cert.GenerateSelfSignedCertKey("kernel-gossip-exporter.own.svc", nil, nil)
		require.NoError(t, err)
		pair, err := tls.X509KeyPair(chain, key)
		require.NoError(t, err)
		ca := filepath.Join(t.TempDir(), "ca.crt")
		require.NoError(t, os.WriteFile(ca, chain, 0o600))
		return pair, ca
	}
	pair, ca := issue()
	_, otherCA := issue()
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusTeapot) }))
	server.TLS = &tls.Config{Certificates: []tls.Certificate{pair}}
	server.StartTLS()
	t.Cleanup(server.Close)
	address := server.Listener.Addr().(*net.TCPAddr)

	for _, c := range []struct{ namespace, ca, want string }{
		{"own", ca, "418 I'm a teapot"},
		{"own", otherCA, "unknown authority"},
		{"other", ca, "not kernel-gossip-exporter.other.svc"},
	} {
		exporter := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "exporter-x", Labels: map[string]string{"app.kubernetes.io/name": "kernel-gossip-exporter"}},
			Spec:       corev1.PodSpec{NodeName: "n1", Containers: []corev1.Container{{Ports: []corev1.ContainerPort{{Name: "metrics", ContainerPort: int32(address.Port)}}}}},
			Status:     corev1.PodStatus{Phase: corev1.PodRunning, PodIP: address.IP.String()},
		}
		h, err := HTTP{Cluster: apitest.NewCoreClient(t, exporter), Namespace: c.namespace, CA: c.ca}.Open()
		require.NoError(t, err)
		_, err = h.Record(t.Context(), &Query{Pod: Pod{Name: "cart-0", Node: "n1"}})
		assert.ErrorContains(t, err, c.want)
	}

	_, err := HTTP{CA: filepath.Join(t.TempDir(), "missing")}.Open()
	assert.ErrorContains(t, err, "--exporter.ca-file")
}

func TestLargeRecordsAreBounded(t *testing.T) {
	steps := strings.Repeat(`{"start":"2026-03-01T12:00:00Z","seconds":1},`, 1700)
	container := `{"container_name":"app","steps":[` + strings.TrimSuffix(steps, ",") + `]}`
	body := `{"covered":[],"containers":[` + strings.Repeat(container+",", 11) + container + `]}`
	require.Greater(t, len(body), usualResponse)

	reader := newResponseReader()
	read := func(ctx context.Context, body string) (event.Record, error) {
		return reader.readRecord(ctx, &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(body))})
	}

	r, err := read(t.Context(), body)
	require.NoError(t, err)
	assert.Equal(t, 12*1700, countSteps(r))

	_, err = read(t.Context(), `{"containers":[`+strings.Repeat("{},", maxObjects)+`{}]}`)
	assert.ErrorContains(t, err, "objects")

	require.True(t, reader.readingLarge.TryAcquire(2))
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = read(ended, body)
	assert.ErrorContains(t, err, "waiting for other large responses")
}

func TestAnUnreachableExporterIsNotDialedAgainAtOnce(t *testing.T) {
	server := nettest.NewServer(t, http.NotFoundHandler())
	server.Close()

	attempts := 0
	d := newDialer()
	d.network.Control = func(string, string, syscall.RawConn) error {
		attempts++
		return nil
	}
	for range 20 {
		_, err := d.dial(t.Context(), "tcp", server.Listener.Addr().String())
		require.Error(t, err)
	}

	assert.Equal(t, 1, attempts)
}
