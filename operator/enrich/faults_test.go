package enrich

import (
	"net"
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/installation"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/apitest"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
)

func TestFindFaults(t *testing.T) {
	for name, c := range map[string]struct {
		status          int
		header          string
		closed, unready bool
		want            installation.Fault
	}{
		"healthy":          {status: 200},
		"no probes":        {status: 200, header: "probes-failed", want: installation.ProbesFailed},
		"no delivery":      {status: 200, header: "events-undelivered", want: installation.Undelivered},
		"a later release":  {status: 200, header: "something-new"},
		"needs a password": {status: 401},
		"firewall":         {closed: true, want: installation.Unreachable},
		"starting":         {closed: true, unready: true},
	} {
		server := nettest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set(installation.FaultHeader, c.header)
			w.WriteHeader(c.status)
		}))
		t.Cleanup(server.Close)
		if c.closed {
			server.Close()
		}

		address := server.Listener.Addr().(*net.TCPAddr)
		exporter := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "own", Name: "x", UID: "uid", Labels: map[string]string{"app.kubernetes.io/name": "kernel-gossip-exporter"}},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Ports: []corev1.ContainerPort{{Name: "metrics", ContainerPort: int32(address.Port)}}}}},
			Status:     corev1.PodStatus{Phase: corev1.PodRunning, PodIP: address.IP.String()},
		}
		if c.unready {
			exporter.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse}}
		}
		h, err := HTTP{Cluster: apitest.NewCoreClient(t, exporter), Namespace: "own"}.Open()
		require.NoError(t, err)

		faults, _, err := h.FindFaults(t.Context())
		require.NoError(t, err)
		assert.Equal(t, c.want, faults["uid"], name)
	}
}
