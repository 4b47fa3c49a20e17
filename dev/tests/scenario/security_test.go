package scenario

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/cluster"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

const (
	securityEvent  v1alpha1.SignalType = "security_event"
	securityMetric string              = "kernel_gossip_security_events_total"
	securityAlert  string              = "KernelGossipHostTampering"
)

// securityCase is a suspicious action and the report that is expected for it.
type securityCase struct {
	kind     string // the value for the -misbehave flag of testbed/cmd/load
	times    int
	event    string
	severity advice.Severity
	action   string
	detail   string
}

var securityCases = []securityCase{
	{"unshare", 3, "unshare", advice.Info, advice.ApplySeccompProfile, "uts"},
	{"ptrace", 4, "ptrace", advice.Warning, advice.DropCapabilities, "SEIZE of 1073741824"},
	{"module", 2, "module_load", advice.Critical, advice.RunUnprivileged, "from memory"},
}

// testSecurity runs a pod for each of three security events. For each of these pods, the event must
// be counted, and one KernelWhisper must identify the process. Only the critical event is an alert. In a fourth pod,
// the test only runs `kubectl exec`. Nothing may be reported for that pod.
func testSecurity(t *testing.T, e *env) {
	quiet := pod("sec-quiet", load("app", "200m", "-calm"))
	e.start(t, quiet)
	for range 3 { // The runtime's work for `kubectl exec` must not be attributed to the pod.
		e.order(t, quiet.Name, "calm")
	}
	each(t, securityCases, e.causeSecurityEvent)
	require.Empty(t, e.signalsOf(t, quiet.Name, securityEvent))
	e.securityCount(t, quiet, securityCase{}, 0)
	require.False(t, e.fires(t, quiet, securityAlert))
	note(t, "the pod that was only entered with kubectl exec, three times, has no finding")
}

// causeSecurityEvent makes a pod cause its events in two rounds, and checks the report.
func (e *env) causeSecurityEvent(t *testing.T, m securityCase) {
	p := pod("sec-"+m.kind, load("app", "200m", "-misbehave="+m.kind, fmt.Sprint("-times=", m.times)))
	e.start(t, p)
	w := e.signal(t, p, securityEvent, "Active, with the process", m.reported)
	note(t, "%s, %s: %s", w.Name, w.Spec.Severity, strings.Join(w.Spec.Insights, ". "))
	e.securityCount(t, p, m, m.times)
	// Repeat the events, because the first ones may have left the rules' time window.
	e.order(t, p.Name, "burst")
	if m.severity == advice.Critical {
		e.awaitAlert(t, p, securityAlert)
	}
	e.securityCount(t, p, m, 2*m.times)
	note(t, "exactly %d %s events are counted, and no other event", m.times, m.event)
}

func (m securityCase) reported(t T, w *v1alpha1.KernelWhisper) {
	p := w.Spec.Evidence.Process
	isActive(t, w)
	require.Equal(t, float64(m.times), w.Spec.Evidence.Values[m.event])
	require.Equal(t, string(m.severity), string(w.Spec.Severity))
	require.NotNil(t, p, "the finding has no process")
	require.True(t, p.Event == m.event && p.Comm == "load" && p.Binary == "/load" && p.Detail == m.detail && p.PID != nil && len(p.Ancestry) > 0, "the process is %+v", *p)
	advised(t, w, m.action)
}

// securityCount checks that a pod has caused its security event the expected number of times, and
// has caused no other security event.
func (e *env) securityCount(t T, p *corev1.Pod, m securityCase, want int) {
	e.until(t, time.Minute, "the security events of "+p.Name, func(t T) {
		s := e.scrape(t)
		for kind := range bpf.SecurityEvents {
			event := kind.String()
			n, there := s.value(securityMetric, appOf(p), "event", event, "allowed", "false")
			require.True(t, event != m.event || n == float64(want), "%s is counted %g times, not %d", event, n, want)
			require.True(t, event == m.event || !there, "%s is counted %g times", event, n)
		}
	})
}

// testUnsuspected checks that the container runtime's work is not attributed to a pod. The runtime
// has a separate mount namespace. The test covers a runtime that started before the exporter, and a
// runtime that started after it. A pod's own actions must still be reported, including commands
// that are run with `kubectl exec`.
func testUnsuspected(t *testing.T, e *env) {
	count := int32(10*max(*runs, 2)/3 + 1)
	start := func(name string) {
		p := e.place(pod("", load("app", "200m", "-print", "/proc/self/stat")))
		p.Spec.RestartPolicy = corev1.RestartPolicyNever
		job := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: e.Namespace}, Spec: batchv1.JobSpec{
			Completions: &count, Parallelism: new(int32(10)), Template: corev1.PodTemplateSpec{Spec: p.Spec},
		}}
		e.create(t, job)
		e.until(t, 10*time.Minute, "the end of Job "+name, func(t T) {
			e.get(t, job.Name, job)
			require.Equal(t, count, job.Status.Succeeded)
		})
	}
	start("runtime-older")
	require.NoError(t, e.VisitRuntime())
	start("runtime-visited")
	require.NoError(t, cluster.Restart(e.Containerd)) // The new process has a new mount namespace.
	start("runtime-younger")

	entered := pod("sec-entered", load("app", "200m", "-calm"))
	e.start(t, entered)
	actions := []string{"mount", "unshare", "ptrace"}
	for _, kind := range actions {
		e.exec(t, entered.Name, "-once", "-misbehave="+kind)
	}
	pods := []*corev1.Pod{entered}
	for _, kind := range actions {
		pods = append(pods, pod("sec-own-"+kind, load("app", "200m", "-misbehave="+kind)))
	}
	e.start(t, pods[1:]...)
	for i, p := range pods {
		want := actions
		if i > 0 {
			want = actions[i-1 : i]
		}
		e.signal(t, p, securityEvent, "with "+strings.Join(want, ", "), func(t T, w *v1alpha1.KernelWhisper) {
			for _, kind := range want {
				require.Equal(t, 1.0, w.Spec.Evidence.Values[kind], kind)
			}
		})
	}
	for _, w := range e.whispers(t) {
		require.True(t, w.Spec.SignalType != securityEvent || !strings.HasPrefix(w.Spec.PodName, "runtime-"), "%s: %q", w.Name, w.Spec.Insights)
	}
	note(t, "%d ordinary pods have no security event; a mount, unshare or ptrace by the pod itself or through kubectl exec is reported", 3*count)
}
