package plugin_test

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/tests/terminal"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey/surveytest"
)

// window is long enough for the 100 periods that an estimate needs.
const window = " --window 12s"

func TestWithoutInstallation(t *testing.T) {
	if !isolated(t) {
		return
	}
	b := newBed(t)
	loads := []surveytest.Load{
		{Namespace: "shop", Deployment: "db", Node: "n1", Limit: 0.6, Usage: 0.41, Share: 0.3, Wanted: 1.115},
		{Namespace: "shop", Deployment: "web", Node: "n2", Limit: 0.2, Usage: 0.09, Share: 0.8, Wanted: 1, PodShare: 0.5},
		{Namespace: "shop", Deployment: "calm", Node: "n2", Limit: 2, Usage: 0.016},
		{Namespace: "shop", Deployment: "free", Node: "n2", Usage: 0.3},
		{Namespace: "search", Deployment: "index", Node: "n1", Limit: 1, Usage: 0.5, Share: 0.1, Wanted: 2},
		{Namespace: "search", Deployment: "lost", Node: "broken", Limit: 1},
		{Namespace: "search", Deployment: "locked", Node: "locked", Limit: 1},
	}
	for i := range loads {
		loads[i].Started = time.Now().Add(-2 * time.Hour)
	}
	kubelets := map[string]string{"n1": b.addNode(t, "n1", kubelet("n1", loads, nil)), "n2": b.addNode(t, "n2", kubelet("n2", loads, nil))}
	b.addNode(t, "broken", http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	b.addNode(t, "locked", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "Forbidden (user=kube-apiserver, verb=get, resource=nodes, subresource=metrics)", http.StatusForbidden)
	}))
	b.addPods(t, loads, true)
	store := startPrometheus(t, scrapeLikeTheStack(t, kubelets), "")
	prometheus := " --prometheus-url " + store
	ranking := []string{"deployment/web", "deployment/db", "deployment/index"}

	t.Run("kubelets", func(t *testing.T) {
		out, stderr, err := b.run(t, b.Kubeconfig(), "-A"+window)
		require.NoError(t, err)
		t.Log(out)
		assert.Empty(t, stderr, "progress is only for terminals")
		assert.Equal(t, ranking, column(out, "WORKLOAD"))
		assert.Equal(t, []string{"1000m", "1400m", "2000m"}, column(out, "LIMIT TO TRY"))
		assert.Contains(t, out, "Could not measure 2 containers because the node did not respond.")
		assert.Contains(t, b.output(t, "-A -o wide --window 1s"), "did not respond: broken, locked.")
		assert.Contains(t, b.output(t, "show deploy/calm -n shop"), "Container app is not throttled, limit 2000m, usage 16m.")
		assert.Contains(t, b.output(t, "show deploy/free -n shop"), "Container app has no CPU limit.")
	})

	t.Run("Prometheus without throttled seconds", func(t *testing.T) {
		var out string
		require.EventuallyWithT(t, func(c *assert.CollectT) { // Retry until Prometheus has scraped 100 periods.
			out, _, _ = b.run(t, b.Kubeconfig(), "-A -o wide --from prometheus"+prometheus)
			assert.Equal(c, 3, strings.Count(out, "  ~"), out)
			assert.NotContains(c, out, "(since start)")
		}, 2*time.Minute, time.Second)
		t.Log(out)
		assert.Equal(t, ranking, column(out, "WORKLOAD"))
		assert.Equal(t, []string{"90m", "410m", "500m"}, column(out, "USAGE"))
		assert.Equal(t, "~1000m", column(out, "LIMIT TO TRY")[0])
		assert.Equal(t, "~1000m", column(out, "LIMIT TO TRY")[1])
		assert.Equal(t, []string{"(short history) (missing metric)", "(short history)"}, column(out, "NOTES")[:2])
		out = b.output(t, "show deploy/web -n shop -o json --from prometheus"+prometheus)
		assert.Contains(t, out, `"cpuLimitLowerBoundCores": 0.2`)
		assert.NotContains(t, out, "estimatedCPULimitCores")
	})

	t.Run("a user with permissions in one namespace", func(t *testing.T) {
		for _, args := range []string{"role reader --verb=get,list --resource=pods", "rolebinding reader --role=reader --user=developer"} {
			_, err := b.Kubectl(t.Context(), nil, strings.Fields("-n shop create "+args)...)
			require.NoError(t, err)
		}
		developer, err := b.UserKubeconfig("developer")
		require.NoError(t, err)
		require.EventuallyWithT(t, func(c *assert.CollectT) { // Retry until the API server has seen the RoleBinding.
			out, _, err := b.run(t, developer, "-n shop"+prometheus)
			require.NoError(c, err)
			assert.Equal(c, ranking[:2], column(out, "WORKLOAD"), "the alternative works")
		}, time.Minute, time.Second)
		for args, sentence := range map[string]string{
			"-n shop": `you lack the permission "get nodes/proxy", which is needed to read the kubelets' counters.
Tried Prometheus instead, but you lack the permission "list services", which is needed to search all namespaces for Prometheus; ` +
				`set --prometheus-service NAMESPACE/NAME:PORT or --prometheus-url`,
			"-A": `you lack the permission "list pods", which is needed to look in all namespaces; select your namespace with --namespace`,
		} {
			stdout, stderr, err := b.run(t, developer, args)
			assert.Error(t, err, args)
			assert.Empty(t, stdout, args)
			assert.Equal(t, "error: "+sentence+"\n", stderr, args)
		}
	})

	t.Run("finding Prometheus", func(t *testing.T) { testDiscovery(t, b, store, ranking) })
	t.Run("permissions for why", func(t *testing.T) { testWhyPermissions(t, b) })
	t.Run("a day of history", func(t *testing.T) { testHistory(t, b) })

	t.Run("text wraps on a terminal", func(t *testing.T) {
		screen, err := terminal.Start(b.command(t, b.Kubeconfig(), "show deploy/calm -n shop"), 40, 30)
		require.NoError(t, err)
		require.NoError(t, screen.Wait(t.Context()))
		assert.Contains(t, screen.Output(), "Container app is not throttled, limit\r\n2000m, usage 16m.")
	})

	t.Run("progress on a terminal", func(t *testing.T) {
		screen, err := terminal.Start(b.command(t, b.Kubeconfig(), "-n shop --window 2s"), 100, 30)
		require.NoError(t, err)
		require.NoError(t, screen.Wait(t.Context()))
		assert.Regexp(t, `(?s)\rMeasuring on 2 nodes: \d of 4 readings done.*\r +\rkernel-gossip is not installed`, screen.Output())
	})

	t.Run("completion through kubectl", func(t *testing.T) {
		dir := filepath.Dir(b.plugin)
		require.NoError(t, os.Symlink(b.plugin, filepath.Join(dir, "kubectl_complete-gossip")))
		bin, err := program.BuildServers(t.Context(), os.Stderr, "kubernetes", "kube-apiserver", "kubectl")
		require.NoError(t, err)
		for line, want := range map[string]string{"sh": "show\t", "-n se": "search\n", "show -n shop pod/w": "pod/web-5d4f-0\n"} {
			cmd := exec.CommandContext(t.Context(), filepath.Join(bin, "kubectl"), strings.Fields("__complete gossip "+line)...)
			cmd.Env = append(os.Environ(), "PATH="+dir, "KUBECONFIG="+filepath.Join(dir, "missing")+":"+b.Kubeconfig())
			out, err := program.Output(cmd)
			require.NoError(t, err)
			assert.Contains(t, out, want, line)
		}
	})
}
