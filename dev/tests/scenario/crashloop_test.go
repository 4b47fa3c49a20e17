package scenario

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

// loopRestarts is the number of restarts to wait for. It is so high that the kubelet's rate limit
// drops the Events of the last restarts.
const loopRestarts = 8

// crashLoop is a pod that keeps restarting. The function in the field check is called with every
// diagnosis of the pod.
type crashLoop struct {
	pod      *corev1.Pod
	check    func(t T, diagnosis string)
	hasAlert bool
}

func blamesTheLimit(t T, diagnosis string) {
	assert.Contains(t, diagnosis, "the CPU limit is the likely cause: raise the CPU limit")
}

// blamesOnlyNewContention matters for the deadlocks, because other scenarios keep the node busy.
func blamesOnlyNewContention(t T, f evidence.Failing, diagnosis string) {
	before, known := f.CPUWaitBeforePercent.Get()
	if known && f.CPUWaitPercent.Or(0) <= before+5 {
		assert.NotContains(t, diagnosis, "CPU contention", "the container waited as much while its probe passed")
	}
}

// testCrashLoops checks the diagnosis of every restart in six crash loops, and their alerts. A CPU limit causes three
// of the loops, and a deadlock causes two. The last container waits for something else, and its retries are throttled.
func testCrashLoops(t *testing.T, e *env) {
	probed := served("60m", "-threads=1", "-busy=60s", "-idle=1ms", "-wake=40s", "-answer=60ms")
	probed.ReadinessProbe = probed.LivenessProbe.DeepCopy()

	slow := load("app", "50m")
	slow.Image = busyboxImage(t).Reference
	slow.Command = []string{"/bin/sh", "-c", `i=0; while [ $i -lt 3000000 ]; do i=$((i+1)); done; : >/started; exec /bin/sleep 3600`}
	slow.StartupProbe = &corev1.Probe{
		ProbeHandler:   corev1.ProbeHandler{Exec: &corev1.ExecAction{Command: []string{"/bin/sh", "-c", "test -e /started"}}},
		TimeoutSeconds: 5, PeriodSeconds: 5, FailureThreshold: 4,
	}
	slowStart := pod("slowstart", slow)
	slowStart.Spec.TerminationGracePeriodSeconds = nil // the shell ignores SIGTERM, so it runs for another 30 seconds

	costly := served("100m")
	costly.Image = slow.Image
	costly.Command = []string{"/bin/sh", "-c", "trap exit TERM; /bin/sleep 3600 & wait"}
	costly.LivenessProbe.ProbeHandler = corev1.ProbeHandler{Exec: &corev1.ExecAction{
		Command: []string{"/bin/sh", "-c", "i=0; while [ $i -lt 300000 ]; do i=$((i+1)); done"},
	}}

	retrying := load("app", "100m", "-threads=1", "-busy=1s", "-idle=4s") // It opens no port.
	retrying.LivenessProbe = probed.LivenessProbe

	loops := []crashLoop{
		{pod("probed", probed), blamesTheLimit, true},
		{pod("costly-command", costly), blamesTheLimit, true},
		{slowStart, func(t T, diagnosis string) {
			blamesTheLimit(t, diagnosis)
			assert.Contains(t, diagnosis, "startup probe (5 s) failed 4 times")
		}, true},
		{pod("deadlock", served("500m", "-calm", "-hang=30s")), func(t T, diagnosis string) {
			assert.Contains(t, diagnosis, "liveness probe")
			assert.NotContains(t, diagnosis, "CPU limit")
		}, false},
		{pod("busy-deadlock", served("100m", "-busy=1h", "-threads=1", "-hang=30s")), func(t T, diagnosis string) {
			assert.Contains(t, diagnosis, "the CPU limit is the likely cause")
		}, true},
		{pod("retrying", retrying), func(t T, diagnosis string) {
			assert.Contains(t, diagnosis, "may have waited for something else")
		}, false},
	}
	for _, l := range loops {
		e.create(t, e.place(l.pod))
	}
	each(t, loops, e.watchCrashLoop)
}

func (e *env) watchCrashLoop(t *testing.T, l crashLoop) {
	diagnoses := map[int][]string{} // keyed by the restart's number
	withoutEvent := 0
	for end := time.Now().Add(time.Duration(e.Patience) * 5 * time.Minute); len(diagnoses[loopRestarts]) == 0 && time.Now().Before(end); time.Sleep(2 * poll) {
		for _, w := range e.signalsOf(t, l.pod.Name, restarted) {
			r := evidence.DecodeRestart(w.Spec.Evidence.Values)
			n := int(r.Count.Or(0))
			if len(diagnoses[n]) == 0 && r.Probe.Killed == evidence.Unknown {
				withoutEvent++
			}
			if diagnosis := w.Spec.Insights[0]; !slices.Contains(diagnoses[n], diagnosis) {
				diagnoses[n] = append(diagnoses[n], diagnosis)
				t.Logf("%s, restart %d: %q %v", l.pod.Name, n, w.Spec.Insights, w.Spec.Evidence.Values)
				l.check(t, diagnosis)
				blamesOnlyNewContention(t, r.Failing, diagnosis)
			}
		}
	}
	require.Len(t, diagnoses, loopRestarts, "%s has diagnoses of the restarts %v", l.pod.Name, slices.Sorted(maps.Keys(diagnoses)))
	assert.Positive(t, withoutEvent, "the kubelet did not rate-limit the Events of %s", l.pod.Name)
	assert.Equal(t, l.hasAlert, e.fires(t, l.pod, "KernelGossipCPULimitHarmful"), "the alert of %s", l.pod.Name)
	note(t, "%s: %d of %d kills had no Event; the last diagnosis is %q", l.pod.Name, withoutEvent, loopRestarts, diagnoses[loopRestarts][0])
}

// testFailedStarts checks containers that terminate before their application runs.
func testFailedStarts(t *testing.T, e *env) {
	missing, hooked := load("app", "200m", "-calm"), served("200m", "-calm")
	missing.Command = []string{"/missing"}
	hooked.Lifecycle = &corev1.Lifecycle{PostStart: &corev1.LifecycleHandler{Exec: &corev1.ExecAction{Command: []string{"/load", "-shape=unknown"}}}}
	each(t, []*ended{
		{end: end{says: "The container runtime could not start the container: "}, pod: pod("no-command", missing)},
		{end: end{says: "postStart hook failed"}, pod: pod("failing-hook", hooked)},
	}, func(t *testing.T, p *ended) {
		e.endContainer(t, p)
		assert.Contains(t, p.found, p.says, p.pod.Name)
		note(t, "%s: %q", p.pod.Name, p.found)
	})
}
