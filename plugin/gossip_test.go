package plugin

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// cluster returns a fake cluster with a throttled Deployment, a Deployment that requests too much
// CPU, and two pods with KernelWhispers.
func cluster(t *testing.T) client.Client {
	t.Helper()
	scheme := runtime.NewScheme()
	require.NoError(t, v1alpha1.AddToScheme(scheme))
	require.NoError(t, corev1.AddToScheme(scheme))
	about := func(name string, finding v1alpha1.Finding, e v1alpha1.WorkloadEvidence) *v1alpha1.WorkloadWhisper {
		w := &v1alpha1.WorkloadWhisper{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "deployment." + name + ".app"}}
		w.Spec = v1alpha1.WorkloadWhisperSpec{WorkloadKind: "Deployment", WorkloadName: name, ContainerName: "app", Finding: finding, Evidence: e}
		w.Status.Phase, w.Status.Patch = v1alpha1.Active, "kind: Deployment # "+name+"\n"
		w.Status.FirstSeen = &metav1.Time{Time: time.Now().Add(-16 * time.Minute)}
		w.Status.Recommendations = []v1alpha1.Recommendation{{Action: "increase_cpu_limits", SuggestedValue: "1200m", Reason: "It keeps to the budget.", Confidence: "high",
			Predicted: &v1alpha1.PredictedRatio{AfterRatio: 0.005},
			Command:   "kubectl set resources deployment/" + name + " -n shop -c app --limits=cpu=1200m"}}
		return w
	}
	whisper := func(pod string) *v1alpha1.KernelWhisper {
		w := &v1alpha1.KernelWhisper{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: pod + "-kw"}}
		w.Spec = v1alpha1.KernelWhisperSpec{SignalType: "cpu_throttle", PodName: pod, ContainerName: "app", Evidence: v1alpha1.Evidence{ThrottlePercentage: new(61.0)}}
		w.Status.Phase = v1alpha1.Active
		return w
	}
	ended := whisper("alone-0")
	ended.Name, ended.Spec.SignalType, ended.Spec.Insights = "alone-0-restart-kw", "container_restart", []string{"Its process ended by itself, with exit code 3."}
	return &withParts{Client: fake.NewClientBuilder().WithScheme(scheme).WithObjects(
		about("web", v1alpha1.LimitTooLow, v1alpha1.WorkloadEvidence{ThrottlePercentage: new(19.2), CPULimitCores: new(0.5), NeededCPULimitCores: new(1.2), CPURequestCores: new(0.25),
			Curve: []v1alpha1.CurvePoint{{LimitCores: 0.8, ThrottlePercentage: 5}}}),
		about("idle", v1alpha1.LimitTooHigh, v1alpha1.WorkloadEvidence{ThrottlePercentage: new(0.0), CPULimitCores: new(4.0), NeededCPULimitCores: new(0.5), CPURequestCores: new(2.0), Replicas: new(int64(10))}),
		whisper("web-7d4b9c5f6-x2x4q"), whisper("alone-0"), ended,
	).Build()}
}

func run(t *testing.T, args ...string) (string, error) {
	t.Helper()
	app, o := newApp()
	command, err := app.Parse(args)
	require.NoError(t, err)
	var out strings.Builder
	o.cluster.Namespace = "shop"
	err = o.run(t.Context(), command, cluster(t), &out)
	return out.String(), err
}

// printed returns the output of a command that must succeed.
func printed(t *testing.T, args ...string) string {
	t.Helper()
	text, err := run(t, args...)
	require.NoError(t, err, args)
	return text
}

func TestRestarts(t *testing.T) {
	assert.Regexp(t, "Also +alone-0: Its process ended by itself, with exit code 3.", printed(t, "show", "pod/alone-0"))
}

func TestList(t *testing.T) {
	out := printed(t)
	lines := strings.Split(out, "\n")
	assert.Equal(t, strings.Fields("NAMESPACE WORKLOAD CONTAINER IMPACT USAGE THROTTLED LIMIT SET TO PODS SINCE"), strings.Fields(lines[0]))
	assert.Equal(t, strings.Fields("shop pod/alone-0 app restarts - 61% - - 1 -"), strings.Fields(lines[1]))
	assert.Equal(t, strings.Fields("shop deployment/web app none measured - 19% 500m 1200m 1 16m"), strings.Fields(lines[2]))
	assert.Equal(t, []string{"", "2 workloads are throttled by their CPU limits. Harm was measured in 1 workload.", "For the reason and the fix, run: kubectl gossip show pod/alone-0 -n shop", ""}, lines[4:])

	out = printed(t, "list", "--sort=cost", "-o", "markdown")
	assert.Equal(t, "| shop | deployment/idle | app | none measured | - | 0% | 4000m | 1200m | 10 | 16m | - | cpu\\_limit\\_too\\_high | 500m | 2000m | 15000m | LimitTooHigh |", strings.Split(out, "\n")[2])

	out = printed(t, "list", "-o", "json")
	var all []source.Workload
	require.NoError(t, json.Unmarshal([]byte(out), &all))
	assert.Equal(t, []string{"web-7d4b9c5f6-x2x4q is throttled in 61.0% of periods"}, all[1].Whispers)
}

// A resolved finding shows no advice, because its advice was either followed or is out of date.
func TestResolved(t *testing.T) {
	api := cluster(t)
	w := &v1alpha1.WorkloadWhisper{}
	require.NoError(t, api.Get(t.Context(), client.ObjectKey{Namespace: "shop", Name: "deployment.web.app"}, w))
	w.Status.Phase = v1alpha1.Resolved
	w.Status.Changes = []v1alpha1.WorkloadChange{{FromCores: 0.5, LimitCores: 1.2, BeforePercentage: new(19.2), PredictedPercentage: new(1.0), MeasuredPercentage: new(0.4)}}
	require.NoError(t, api.Update(t.Context(), w))
	all, err := source.Findings(t.Context(), api, "shop")
	require.NoError(t, err)
	i := slices.IndexFunc(all, func(w *source.Workload) bool { return w.Name == "web" })
	assert.Equal(t, []any{"", 1.2, 0.4, ""}, []any{all[i].Finding, *all[i].LimitCores, *all[i].ThrottlePercentage, all[i].Patch})
	assert.Equal(t, "The CPU limit of container app is enough (now 1200m).", all[i].Headline())
}

func TestShowAndPatch(t *testing.T) {
	out := printed(t, "show", "deployment/web", "-o", "wide")
	assert.Equal(t, `Set the CPU limit of container app to 1200m (now 500m).

Impact      No harm was measured, but not every delay is visible. Without measured requests, no latency alert covers this container.
Problem     Throttled in 19% of CPU periods.
Note        It keeps to the budget.
Run         kubectl set resources deployment/web -n shop -c app --limits=cpu=1200m
Measured    web-7d4b9c5f6-x2x4q is throttled in 61.0% of periods
Since       TIME (16m), rising
Confidence  high
Manifest    kubectl gossip patch deployment/web -n shop

   LIMIT  THROTTLED
    500m    19%  ████  now
    800m   5.0%  █
   1200m   0.5%  █  recommended
`, regexp.MustCompile(`\d{4}-\d\d-\d\d \d\d:\d\d [+-]\d{4}`).ReplaceAllString(out, "TIME"))
	_, err := run(t, "patch", "web")
	require.ErrorContains(t, err, "expected a kind and a name")
	_, err = run(t, "patch", "pod/alone-0")
	require.ErrorContains(t, err, "there is no patch")
	_, err = run(t, "show", "deployment/none")
	require.ErrorContains(t, err, "deployment/none not found in namespace shop")
}

func TestPrintedCommandsAreAboutTheSameContainer(t *testing.T) {
	api := cluster(t)
	proxy := limitFinding("web", "proxy", v1alpha1.LimitTooHigh, "100m")
	require.NoError(t, api.Create(t.Context(), proxy))
	for line, want := range map[string]string{
		"show deploy/web -c app -o wide": "kubectl gossip patch deployment/web -n shop -c app\n",
		"show deploy/web -o wide":        "kubectl gossip patch deployment/web -n shop -c app\n",
	} {
		app, o := newApp()
		command, err := app.Parse(strings.Fields(line))
		require.NoError(t, err)
		var out strings.Builder
		o.cluster.Namespace = "shop"
		require.NoError(t, o.run(t.Context(), command, api, &out))
		assert.Contains(t, out.String(), want, line)
	}
}

// A workload can be selected by any name that kubectl accepts or prints for it.
func TestNames(t *testing.T) {
	for _, name := range [][]string{{"deploy/web"}, {"deploy", "web"}, {"deployment.apps/web"}, {"deployments.v1.apps/web"}, {"Deployment", "web"}, {"Deployments/web"}} {
		out := printed(t, append([]string{"patch"}, name...)...)
		assert.Equal(t, "kind: Deployment # web\n", out)
	}
	app, o := newApp()
	command, err := app.Parse([]string{"show", "deploy/web"})
	require.NoError(t, err)
	o.cluster.Namespace = "default"
	require.ErrorContains(t, o.run(t.Context(), command, cluster(t), &strings.Builder{}), "deploy/web has no finding in namespace default. It has one in shop: add --namespace shop")
}

// The plugin supports kubectl's flags for selecting a cluster and a user.
func TestKubectlFlags(t *testing.T) {
	app, o := newApp()
	_, err := app.Parse([]string{"-s", "https://api", "--insecure-skip-tls-verify", "--as=me", "--as-group=a", "--as-group=b", "--context", "eu", "-n", "shop", "--request-timeout=5s"})
	require.NoError(t, err)
	assert.Equal(t, []any{"https://api", true, "me", []string{"a", "b"}, "eu", "shop", "5s"}, []any{o.kubectl.ClusterInfo.Server, o.kubectl.ClusterInfo.InsecureSkipTLSVerify,
		o.kubectl.AuthInfo.Impersonate, o.kubectl.AuthInfo.ImpersonateGroups, o.kubectl.CurrentContext, o.kubectl.Context.Namespace, o.kubectl.Timeout})
}

// The output distinguishes a namespace without findings from a namespace that does not exist.
func TestNamespace(t *testing.T) {
	app, o := newApp()
	command, err := app.Parse(nil)
	require.NoError(t, err)
	api, out := cluster(t), &strings.Builder{}
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "calm"}}
	o.cluster.Namespace = "calm"
	require.ErrorContains(t, o.run(t.Context(), command, api, out), `namespace "calm" not found`)
	require.NoError(t, api.Create(t.Context(), namespace))
	require.NoError(t, o.run(t.Context(), command, api, out))
	assert.Equal(t, "No workload in namespace calm is known to be throttled by its CPU limit.\n", out.String())
}

// If a workload's pods have findings but the workload has none, the pods share one row.
func TestPodsOfOneWorkload(t *testing.T) {
	api := cluster(t)
	for i, name := range []string{"cart-a", "cart-b"} {
		w := &v1alpha1.KernelWhisper{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name}}
		w.Spec = v1alpha1.KernelWhisperSpec{SignalType: "cpu_throttle", PodName: name, ContainerName: "app", Workload: "deployment/cart", Evidence: v1alpha1.Evidence{ThrottlePercentage: new(float64(62 - i))}}
		w.Status.Phase = v1alpha1.Active
		require.NoError(t, api.Create(t.Context(), w))
	}
	all, err := source.Findings(t.Context(), api, "shop")
	require.NoError(t, err)
	all = slices.DeleteFunc(all, func(w *source.Workload) bool { return w.Name != "cart" })
	require.Len(t, all, 1)
	assert.Equal(t, []string{"cart-b is throttled in 61.0% of periods"}, all[0].Whispers)
}
