package operator

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/apiserver"
	"github.com/kernel-gossip/kernel-gossip/internal/installation"
)

// The steps take a healthy installation apart, so each step builds on the previous step.
func TestThePluginSaysWhatItCovers(t *testing.T) {
	t.Parallel()
	const (
		ns      = "shop"
		maximum = 5
		gap     = `(?i)unknown whether|not running|no exporter|rejected`
	)

	b := setUp(t)
	b.manifests(t)
	addNode := func(name string) {
		require.NoError(t, b.api.Create(t.Context(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}))
	}
	for i := range 20 {
		addNode(fmt.Sprint("n", i))
		require.NoError(t, apiserver.AddExporterPod(t.Context(), b.api, fmt.Sprint("n", i)))
	}

	shipped, err := b.server.UserKubeconfig("system:serviceaccount:kernel-gossip:kernel-gossip-operator")
	require.NoError(t, err)
	o := b.startWith(t, shipped, freeAddress(t), "--namespace="+namespace, fmt.Sprint("--whisper.max-per-namespace=", maximum)).as(b.exporterToken(t))
	b.leads(t, "")

	e := predicted(b.web(t, ns, "100m", "200m", nil))
	e.WorkloadKind = "Deployment"
	e.WorkloadName = "web"
	o.send(t, e)
	b.awaitWorkload(t, ns, webApp, recommends("750m"))

	admin := b.server.Kubeconfig()
	gossip := func(kubeconfig, args string) string {
		out, err := exec.CommandContext(t.Context(), build(t, "cmd/kubectl-gossip"), append(strings.Fields(args), "--kubeconfig", kubeconfig)...).Output()
		require.NoError(t, err, args)
		t.Logf("kubectl gossip %s\n%s", args, out)
		return string(out)
	}
	const show = "show deploy/web -n shop"

	t.Run("a healthy installation adds no line and three requests", func(t *testing.T) {
		var mu sync.Mutex
		var paths []string
		counter := newProxy(t, b)
		counter.inject(func(w http.ResponseWriter, r *http.Request, pass http.HandlerFunc) {
			mu.Lock()
			paths = append(paths, r.URL.Path)
			mu.Unlock()
			pass(w, r)
		})

		assert.NotRegexp(t, gap, gossip(counter.kubeconfig, "-A"))
		if b.atLeast(t, 30) { // An older server needs a discovery request for each API group.
			assert.Equal(t, []string{
				"/api", "/apis", "/apis/kernel-gossip.dev/v1alpha1/workloadwhispers", "/apis/kernel-gossip.dev/v1alpha1/kernelwhispers",
				"/api/v1/pods", "/apis/coordination.k8s.io/v1/leases", "/api/v1/nodes",
			}, paths)
		}

		out := gossip(admin, show)
		assert.NotRegexp(t, gap, out)
		assert.LessOrEqual(t, strings.Count(out, "\n"), 8)
		assert.Regexp(t, `--limits=cpu=750m --kubeconfig=`+regexp.QuoteMeta(admin)+"\n", out)
	})

	b.kubectl(t, "-n", ns, "create", "rolebinding", "view", "--clusterrole=kernel-gossip-viewer", "--user=developer")
	developer, err := b.server.UserKubeconfig("developer")
	require.NoError(t, err)

	t.Run("a user of one namespace", func(t *testing.T) {
		for _, args := range []string{"-n shop", show} {
			assert.NotRegexp(t, gap+"|--from kubelets", gossip(developer, args), "a recent finding shows that the operator runs")
		}
	})

	t.Run("a node without an exporter", func(t *testing.T) {
		addNode("other-pool")
		assert.NotRegexp(t, gap, gossip(admin, "-A"), "the node has no pods")

		pod := b.pod(t, b.namespace(t, "batch"), "lonely", onNode("other-pool"), func(p *corev1.Pod) {
			p.Spec.Containers[0].Resources.Limits = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("200m")}
		})
		pod.Status.Phase = corev1.PodRunning
		require.NoError(t, b.api.Status().Update(t.Context(), pod))
		for _, args := range []string{"-A", "-n batch", "show pod/lonely -n batch"} {
			assert.Contains(t, gossip(admin, args), "No exporter is ready on 1 node (other-pool)")
		}
		assert.NotRegexp(t, gap, gossip(admin, "-n shop"))
	})

	t.Run("an exporter without probes", func(t *testing.T) {
		var repaired atomic.Bool
		exporter := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if !repaired.Load() {
				w.Header().Set(installation.FaultHeader, string(installation.ProbesFailed))
			}
		}))
		defer exporter.Close()

		address := exporter.Listener.Addr().(*net.TCPAddr)
		pod := b.pod(t, "kernel-gossip-node", "blind", onNode("other-pool"), func(p *corev1.Pod) {
			p.Labels = map[string]string{"app.kubernetes.io/name": "kernel-gossip-exporter"}
			p.Spec.Containers[0].Ports = []corev1.ContainerPort{{Name: "metrics", ContainerPort: int32(address.Port)}}
		})
		pod.Status.Phase = corev1.PodRunning
		pod.Status.PodIP = address.IP.String()
		require.NoError(t, b.api.Status().Update(t.Context(), pod))

		b.kubectl(t, "create", "clusterrole", "pods", "--verb=list", "--resource=pods")
		for _, role := range []string{"pods", "kernel-gossip-viewer"} {
			b.kubectl(t, "create", "clusterrolebinding", role, "--clusterrole="+role, "--user=viewer")
		}
		viewer, err := b.server.UserKubeconfig("viewer")
		require.NoError(t, err)

		isReported := func() bool { return strings.Contains(gossip(admin, "-A"), "kubectl exec blind") }
		require.Eventually(t, isReported, 3*time.Minute, 5*time.Second)
		assert.Regexp(t, `probes are not running on 1 node \(other-pool\).* Ask an administrator`, gossip(viewer, "-A"))

		repaired.Store(true)
		require.Eventually(t, func() bool { return !isReported() }, 3*time.Minute, 5*time.Second)
		assert.NotRegexp(t, gap+"|--from kubelets", gossip(viewer, "-A"))
	})

	t.Run("rejected findings", func(t *testing.T) {
		for i := range maximum + 1 {
			o.offer(t, predicted(b.pod(t, ns, fmt.Sprint("extra-", i))))
		}
		require.Eventually(t, func() bool { return strings.Contains(gossip(admin, "-A"), "rejected findings in shop") }, soon, time.Second)

		assert.Contains(t, gossip(admin, show), "rejected findings in shop")
		assert.NotContains(t, gossip(admin, "-n batch"), "rejected")
	})

	t.Run("a stopped operator", func(t *testing.T) {
		o.stop(t)
		assert.Contains(t, gossip(admin, "-A"), "The operator is not running (last seen ")

		b.kubectl(t, "-n", ns, "set", "resources", "deployment/web", "--limits=cpu=2")
		for _, args := range []string{show, show + " -o wide", show + " -o json", "-A -o json"} {
			assert.NotContains(t, gossip(admin, args), "kubectl set resources")
		}
		assert.Regexp(t, `(?s)changed to 2000m after the last measurement at 200m.*The operator is not running`, gossip(admin, show))
	})
}
