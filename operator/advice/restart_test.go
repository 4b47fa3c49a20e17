package advice

import (
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
)

type values = map[string]float64

func merged(all ...values) values {
	out := values{}
	for _, v := range all {
		maps.Copy(out, v)
	}
	return out
}

func restartWith(v values, p *event.Process) Advice {
	s := event.Signal{Head: event.Head{Type: event.TypeContainerRestart}, Values: v, Process: p, ThrottledSidecar: "proxy"}
	s.Contention.CPUTakenBy = []event.Neighbour{{Name: "ci/build/make", WaitPercent: 70}}
	return adviceOn(s)
}

func TestRestartAfterAFailedProbe(t *testing.T) {
	const (
		killed = "Killed by the kubelet. Its liveness probe (1 s) failed 3 times. "
		limit  = "The container was throttled 87% of the time while the probe failed, so the CPU limit is the likely cause: raise the CPU limit."
	)
	probe := values{"exit_code": 137, "probe_timeout_seconds": 1, "probe_failures": 3, "cpu_limit": 0.1, "recommended_cpu_limit": 0.9, "period_seconds": 30}
	timedOut := merged(probe, values{"probe_killed": 1, "probe_failed": 3, "probe_timed_out": 3})
	for _, c := range []struct {
		name, cause  string
		values       values
		first, later string
		confidence   Confidence // expected confidence of the recommended limit, if there is one
	}{
		{"throttled since the probe began to fail", RestartByLimit, merged(timedOut, values{"stopped_percent": 87, "stopped_before_percent": 2}),
			killed + limit, "While the probe still passed, the container was throttled 2%", Medium},
		{"always throttled", RestartByLimit, merged(timedOut, values{"stopped_percent": 87, "stopped_before_percent": 85}),
			killed + limit, "the throttling does not rule out a deadlock", Low},
		{"connection refused from the start", RestartByLimit, merged(probe, values{"probe_killed": 1, "probe_failed": 3, "stopped_percent": 87}),
			killed + limit, "started so slowly", Medium},
		{"retries after the boot", RestartByProbe, merged(probe, values{"probe_killed": 1, "probe_failed": 3, "stopped_percent": 87, "paused_boot_seconds": 11}),
			killed + "The cause is unknown. The boot was throttled for 11 s, but with pauses, so the container may have waited for something else. See kubectl logs --previous. Waiting for a CPU was not measured.", "", ""},
		{"a costly probe times out after the boot", RestartByLimit, merged(timedOut, values{"stopped_percent": 87, "paused_boot_seconds": 11}),
			killed + limit, "started so slowly", Medium},
		{"a proxy turns the timeout into status 500", RestartByLimit, merged(probe, values{"probe_killed": 1, "probe_failed": 3, "stopped_percent": 87, "stopped_before_percent": 0}),
			killed + limit, "the container was throttled 0%", Medium},
		{"startup probe", RestartByLimit, merged(timedOut, values{"startup_probe": 1, "stopped_percent": 87}),
			"Killed by the kubelet. Its startup probe (1 s) failed 3 times. " + limit, "did not finish starting", Medium},
		{"no Events", RestartByLimit, merged(probe, values{"signal": 3, "runtime_signal": 1, "exit_code": 0, "stopped_percent": 87}),
			"Stopped, likely because its liveness probe (1 s) failed 3 times. " + limit, "Events are rate-limited", Medium},
		{"an OOM kill that the container survived", RestartByLimit, merged(timedOut, values{"out_of_memory": 1, "exit_code": 143, "stopped_percent": 87}),
			killed + limit, "the container kept running", Medium},
		{"some throttling", RestartByProbe, merged(timedOut, values{"stopped_percent": 20}),
			killed + "The container was throttled 20% of the time while the probe failed, so the CPU limit likely contributed but may not be the only cause. To rule it out, raise the CPU limit.", "", Low},
		{"a full node", RestartByNeighbour, merged(timedOut, values{"stopped_percent": 0, "runqueue_wait_percent": 80}),
			killed + "The container waited for a CPU 80% of the time that it was runnable, so CPU contention is the likely cause. Most of the waiting (70%) was caused by ci/build/make.", "", ""},
		{"a node that became full", RestartByNeighbour, merged(timedOut, values{"stopped_percent": 0, "runqueue_wait_percent": 90, "runqueue_wait_before_percent": 55}),
			killed + "The container waited for a CPU 90% of the time that it was runnable, so CPU contention is the likely cause. Most of the waiting (70%) was caused by ci/build/make.", "CPU 55% of the time", ""},
		{"a deadlock on a busy node", RestartByProbe, merged(timedOut, values{"stopped_percent": 0, "runqueue_wait_percent": 80, "runqueue_wait_before_percent": 72}),
			killed + "The cause is unknown. The container waited about as much for a CPU while the probe still passed (72% of its runnable time, and then 80%). Look for a hang in the application. See kubectl logs --previous.", "", ""},
		{"a deadlock", RestartByProbe, merged(timedOut, values{"stopped_percent": 0, "runqueue_wait_seconds": 0.2}),
			killed + "The container was neither throttled nor waiting for a CPU long enough to explain the failure, so the cause is in the application or in something that it depends on. See kubectl logs --previous.", "", ""},
		{"a sidecar became throttled", RestartByProbe, merged(timedOut, values{"stopped_percent": 0, "runqueue_wait_seconds": 0, "sidecar_throttled_percent": 90, "sidecar_throttled_before_percent": 0}),
			killed + "The pod's container proxy was throttled 90% of the time while the probe failed, and 0% before. If the probe passes through that container or depends on it, that container's CPU limit is the likely cause: raise that limit.", "look for a hang", ""},
		{"a deadlock beside a sidecar that is always throttled", RestartByProbe, merged(timedOut, values{"stopped_percent": 0, "runqueue_wait_seconds": 0, "sidecar_throttled_percent": 90, "sidecar_throttled_before_percent": 88}),
			killed + "The container was neither throttled nor waiting for a CPU long enough to explain the failure, so the cause is in the application or in something that it depends on. See kubectl logs --previous.", "and 88% before", ""},
		{"both containers are throttled", RestartByLimit, merged(timedOut, values{"stopped_percent": 87, "sidecar_throttled_percent": 90}),
			killed + limit, "container proxy was throttled 90%", Medium},
		{"nothing measured", RestartByProbe, timedOut,
			killed + "The cause is unknown. Throttling was not measured. Waiting for a CPU was not measured.", "", ""},
		{"waits not measured", RestartByProbe, merged(timedOut, values{"stopped_percent": 0}),
			killed + "The cause is unknown. Throttling is ruled out. Waiting for a CPU was not measured.", "", ""},
		{"a pod-level limit", RestartByProbe, merged(timedOut, values{"stopped_percent": 0, "runqueue_wait_seconds": 0, "pod_cpu_limit": 1}),
			killed + "The cause is unknown. Throttling by the pod-level CPU limit was not measured.", "", ""},
		{"throttling by a pod-level limit", RestartByLimit, merged(timedOut, values{"stopped_percent": 87, "cpu_limit": 0.2, "pod_cpu_limit": 0.2}),
			killed + "The container was throttled 87% of the time while the probe failed, so the CPU limit is the likely cause: raise the pod-level CPU limit.", "", Medium},
		{"stalls on memory", RestartByProbe, merged(timedOut, values{"stopped_percent": 0, "runqueue_wait_seconds": 0, "memory_stall_percent": 60}),
			killed + "The cause is unknown. Throttling is ruled out. The container was stalled on memory 60% of the time, which may have contributed.", "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			a := restartWith(c.values, nil)
			assert.Equal(t, c.cause, RestartCause(c.values))
			assert.Equal(t, c.first, a.Insights[0])
			assert.Contains(t, strings.Join(a.Insights[1:], "\n"), c.later)
			var confidence Confidence
			for _, r := range a.Recommendations {
				if r.Action == IncreaseCPULimits {
					confidence = r.Confidence
				}
			}
			assert.Equal(t, c.confidence, confidence)
		})
	}
}

func TestRestartWithoutAFailedProbe(t *testing.T) {
	oom := values{"exit_code": 137, "out_of_memory": 1, "memory_limit_bytes": 64 << 20, "oom_victim_rss_bytes": 60 << 20}
	java := &event.Process{Event: "oom_kill", Comm: "java"}
	for _, c := range []struct {
		cause   string
		values  values
		process *event.Process
		first   string
	}{
		{RestartByMemory, oom, nil, "Killed for lack of memory, at a limit of 64 MiB."},
		{RestartByMemory, oom, java, "Killed for lack of memory, at a limit of 64 MiB: its process java used 60 MiB."},
		{RestartByMemory, merged(oom, values{"oom_node": 1}), java, "Killed because the node ran out of memory: its process java used 60 MiB."},
		{RestartByKubelet, values{"exit_code": 137, "definition_changed": 1}, nil, "Replaced by the kubelet because the container's definition changed."},
		{RestartByKubelet, values{"sandbox_changed": 1}, nil, "Replaced by the kubelet because the pod's sandbox had ended, for example in a reboot of the node."},
		{RestartByKubelet, values{"all_restarted": 1}, nil,
			"Restarted by the kubelet with all containers of the pod, because the exit of one container matched a RestartAllContainers rule."},
		{RestartByItself, values{"exit_code": 139}, nil, "The container's process crashed (SIGSEGV). See kubectl logs --previous."},
		{RestartByItself, values{"exit_code": 3, "stopped_percent": 90}, nil, "The container's process exited with exit code 3. See kubectl logs --previous."},
		{RestartByItself, values{"exit_code": 0, "signal": 0, "probe_failures": 3}, nil, "The container's process exited with exit code 0. See kubectl logs --previous."},
		{RestartByUnknownCause, values{"exit_code": 0, "probe_failures": 3}, nil,
			"The container ended with exit code 0, and it is unknown whether the kubelet stopped it. See kubectl logs --previous."},
		{RestartByUnknownCause, values{"restarts": 1}, nil, "The cause is unknown, because the kubelet did not record how the container ended."},
		{RestartBySignal, values{"exit_code": 137, "stopped_percent": 90}, nil, "Killed by SIGKILL from an unknown sender."},
		{RestartBySignal, values{"exit_code": 137, "signal": 9, "probe_failures": 3}, &event.Process{Event: "kill", Comm: "earlyoom", PID: new(uint64(812))},
			"Killed by SIGKILL from another process on the node (earlyoom, PID 812)."},
		{RestartBySignal, values{"exit_code": 137, "signal": 9, "probe_killed": 0}, &event.Process{Event: "kill", Comm: "earlyoom", PID: new(uint64(812))},
			"Killed by SIGKILL from another process on the node (earlyoom, PID 812), not by a probe failure or the OOM killer."},
		{RestartBySignal, values{"exit_code": 0, "signal": 15}, &event.Process{Event: "kill", Comm: "sh", PID: new(uint64(7)), Detail: "ops/tools/sh"},
			"Exited with code 0 after it was stopped by SIGTERM from another process in ops/tools/sh (sh, PID 7)."},
		{RestartBySignal, values{"exit_code": 0, "signal": 37, "runtime_signal": 1}, &event.Process{Event: "kill", Comm: "crun"},
			"Exited with code 0 after it was stopped by SIGRTMIN+3 from the container runtime (crun). The kubelet recorded no Event with a reason."},
		{RestartByFailedStart, values{"exit_code": 128, "start_failed": 1}, &event.Process{Event: "start_error", Detail: `exec: "serve": executable file not found in $PATH`},
			`The container runtime could not start the container: exec: "serve": executable file not found in $PATH.`},
		{RestartByFailedStart, values{"exit_code": 143, "post_start_failed": 1}, nil, "Killed by the kubelet because its postStart hook failed."},
	} {
		assert.Equal(t, c.cause, RestartCause(c.values), c.first)
		assert.Equal(t, c.first, restartWith(c.values, c.process).Insights[0])
	}
}

func TestAThrottledGuaranteedContainerIsNotRoundedToWholeCPUs(t *testing.T) {
	throttled := values{"exit_code": 137, "probe_timeout_seconds": 1, "probe_failures": 3, "probe_killed": 1, "stopped_percent": 87}

	a := restartWith(merged(throttled, values{"guaranteed": 1, "cpu_limit": 2, "recommended_cpu_limit": 2.6}), nil)

	require.Len(t, a.Recommendations, 1)
	assert.Equal(t, "2600m", a.Recommendations[0].SuggestedValue)
}

func TestExitAfterThrottling(t *testing.T) {
	const hint = "The container was throttled for 88% of its last 10 seconds. If kubectl logs --previous shows a timeout or a lost lease, raise the CPU limit."

	for name, c := range map[string]struct {
		values values
		want   string
	}{
		"a lost lease":       {values{"exit_code": 1, "final_throttled_percent": 88}, "The container's process exited with exit code 1. " + hint},
		"a watchdog's abort": {values{"exit_code": 134, "final_throttled_percent": 88}, "The container's process crashed (SIGABRT). " + hint},
		"a short burst":      {values{"exit_code": 1, "final_throttled_percent": 18}, "The container's process exited with exit code 1. See kubectl logs --previous."},
		"a signal":           {values{"exit_code": 137, "signal": 9, "final_throttled_percent": 88}, "Killed by SIGKILL from another process."},
	} {
		assert.Equal(t, c.want, restartWith(c.values, nil).Insights[0], name)
		assert.NotEqual(t, RestartByLimit, RestartCause(c.values), "%s must fire no alert", name)
	}
}
