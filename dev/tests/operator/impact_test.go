package operator

import (
	"net/http"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/event"
)

const mixedNamespace = "mixed"

// mixedWorkload is a workload with one pod. The shares and the delays are from a run on the test cluster.
type mixedWorkload struct {
	kind, name, limit string
	throttledPercent  float64
	delaySeconds      float64
	restarts          uint64
}

func mixedWorkloads() []mixedWorkload {
	return []mixedWorkload{
		{"CronJob", "report", "100m", 99, 0, 0},
		{"Job", "migrate", "100m", 100, 0, 0},
		{"Deployment", "twins", "100m", 82, 0, 0},
		{"Deployment", "checkout", "200m", 83, 0, 0},
		{"Deployment", "scaled", "100m", 80, 0, 0},
		{"StatefulSet", "db", "150m", 76, 0, 0},
		{"Deployment", "meshed", "50m", 74, 0, 0},
		{"Deployment", "ledger", "100m", 75, 0, 0},
		{"Deployment", "mild", "300m", 56, 0, 0},
		{"DaemonSet", "node-exporter", "50m", 45, 0, 0},
		{"Deployment", "java", "200m", 16, 0.195, 0},
		{"Deployment", "node", "150m", 69, 0.437, 0},
		{"Deployment", "leaky", "100m", 76, 0, 0},
		{"Deployment", "probed", "60m", 0, 0, 2},
		{"Deployment", "slowstart", "50m", 0, 0, 3},
		{"StatefulSet", "queue", "50m", 100, 0, 4},
	}
}

// create creates the pod. Only a Deployment also gets its object, so the other kinds have only findings of pods.
func (m mixedWorkload) create(t *testing.T, b *bed) *corev1.Pod {
	d := deploymentIn(mixedNamespace)
	d.Name = m.name
	d.Spec.Template.Labels["app"] = m.name
	resources := corev1.ResourceRequirements{Limits: amounts(m.limit), Requests: amounts("20m")}
	spec := &d.Spec.Template.Spec
	spec.Containers = []corev1.Container{{Name: "app", Image: "app", Resources: resources}}
	if m.name == "twins" {
		spec.Containers = append(spec.Containers, corev1.Container{Name: "worker", Image: "app", Resources: resources})
	}

	return b.pod(t, mixedNamespace, m.name+"-0", func(p *corev1.Pod) {
		p.Spec = *spec
		if m.kind == "Deployment" {
			require.NoError(t, b.api.Create(t.Context(), d))
			p.Labels = map[string]string{"app": m.name, "pod-template-hash": "7d4b9c5f6"}
			p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: m.name + "-7d4b9c5f6", UID: "1", Controller: new(true)}}
		}
	})
}

func (m mixedWorkload) report(t *testing.T, o *process, p *corev1.Pod) {
	head := func(signal, container string) event.Head {
		return event.Head{
			Type: signal, Namespace: p.Namespace, PodName: p.Name, PodUID: string(p.UID), ContainerName: container,
			WorkloadKind: m.kind, WorkloadName: m.name, Timestamp: time.Now(),
		}
	}

	if m.restarts > 0 {
		e := killedByProbe(p, m.restarts, 1.1)
		e.Head = head(e.Type, "app")
		o.send(t, e)
	}
	if m.name == "leaky" {
		o.send(t, event.MemoryPressure{Head: head(event.TypeMemoryPressure, "app"), OOMKills: new(uint64(1)), MemoryLimitBytes: new(float64(64 << 20)), AtOwnMemoryLimit: new(uint64(1))})
	}
	if m.throttledPercent == 0 {
		return
	}

	for _, c := range p.Spec.Containers {
		cores := c.Resources.Limits.Cpu().AsApproximateFloat64()
		cpu := event.CPU{
			ThrottlePercentage: m.throttledPercent, PeriodSeconds: 60, CPULimit: &cores, ActualCPUUsage: new(cores / 4), RecommendedCPULimit: new(1.1),
			ThrottleDelayLowerBoundSeconds: new(0.088), // The bound counts only for a server.
		}
		if m.delaySeconds > 0 {
			cpu.Requests = &event.Requests{WindowSeconds: 300, PerSecond: 4, SlowestSeconds: new(m.delaySeconds + 0.08), SlowestThrottledSeconds: &m.delaySeconds}
		}
		o.send(t, event.CPUThrottle{Head: head(event.TypeCPUThrottle, c.Name), CPU: cpu})
	}
}

func TestHarmComesFirst(t *testing.T) {
	t.Parallel()
	b := borrow(t)
	b.manifests(t)
	b.namespace(t, mixedNamespace)
	o := b.start(t).as(b.exporterToken(t))
	for _, m := range mixedWorkloads() {
		m.report(t, o, m.create(t, b))
	}
	for _, name := range []string{"java.app", "twins.app", "twins.worker", "slowstart.app"} {
		b.awaitWorkload(t, mixedNamespace, "deployment."+name, recommends("1100m"))
	}

	gossip := func(args ...string) string {
		args = append(args, "--kubeconfig", b.server.Kubeconfig(), "-n", mixedNamespace)
		out, err := exec.CommandContext(t.Context(), build(t, "cmd/kubectl-gossip"), args...).Output()
		require.NoError(t, err)
		t.Logf("kubectl gossip %s\n%s", args[0], out)
		return string(out)
	}
	firstSix := func(pattern, text string) (names []string) {
		for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, 6) {
			names = append(names, match[1])
		}
		return names
	}
	harmed := []string{"leaky", "queue", "slowstart", "probed", "node", "java"}

	list := gossip("list")
	assert.Equal(t, harmed, firstSix(`(?m)^mixed +\w+/(\S+)`, list))
	assert.NotRegexp(t, `(?m)^mixed.{116}`, list, "a row has at most 120 columns")
	assert.Regexp(t, `leaky +app +OOM kills +- +- +64Mi +96Mi`, list)
	assert.Regexp(t, `report +app +runs longer`, list)
	const java = ` +latency \+195ms +50m +16% +200m +1100m`
	assert.Regexp(t, `java +app`+java, list)
	assert.Regexp(t, `java.app`+java, b.kubectl(t, "get", "ww", "-n", mixedNamespace))
	assert.Regexp(t, `java +cpu_throttle`+java, b.kubectl(t, "get", "kw", "-n", mixedNamespace))

	_, page := o.ask(t, http.MethodGet, "/whispers/?namespace="+mixedNamespace, "", "")
	assert.Equal(t, harmed, firstSix(`<li><details id="mixed/([^"]+)"`, page))
	assert.Equal(t, len(harmed), strings.Count(page, `class="impact hot"`))

	assert.Regexp(t, `Impact +The CPU limit delays the slowest 1% of requests by 195 ms\.`, gossip("show", "deploy/java"))
	assert.Regexp(t, `Impact +The container was restarted 3 times\.`, gossip("show", "deploy/slowstart"))
	assert.NotContains(t, gossip("show", "cronjob/report", "-o", "wide"), "88 ms")

	runPrintedCommand := func(name string) []corev1.Container {
		command := regexp.MustCompile(`Run +kubectl (.*)`).FindStringSubmatch(gossip("show", "deploy/"+name))
		require.NotNil(t, command)
		b.kubectl(t, strings.Fields(strings.ReplaceAll(command[1], "'", ""))...)

		var d appsv1.Deployment
		require.NoError(t, b.api.Get(t.Context(), client.ObjectKey{Namespace: mixedNamespace, Name: name}, &d))
		return d.Spec.Template.Spec.Containers
	}
	assert.Equal(t, "96Mi", runPrintedCommand("leaky")[0].Resources.Limits.Memory().String())
	var twins []string
	for _, c := range runPrintedCommand("twins") {
		twins = append(twins, c.Name+" "+c.Resources.Limits.Cpu().String())
	}
	assert.Equal(t, []string{"app 1100m", "worker 1100m"}, twins)
}
