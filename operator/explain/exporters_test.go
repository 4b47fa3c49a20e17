package explain

import (
	"crypto/tls"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/util/cert"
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
		h, err := HTTP{Cluster: fake.NewClientset(exporter).CoreV1(), Namespace: c.namespace, CA: c.ca}.Open()
		require.NoError(t, err)
		_, err = h.Record(t.Context(), &Query{Pod: Pod{Name: "cart-0", Node: "n1"}})
		assert.ErrorContains(t, err, c.want)
	}

	_, err := HTTP{CA: filepath.Join(t.TempDir(), "missing")}.Open()
	assert.ErrorContains(t, err, "--exporter.ca-file")
}
