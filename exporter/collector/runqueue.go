package collector

import "github.com/kernel-gossip/kernel-gossip/exporter/cgroup"

func newRunqueue(m *families) update {
	wait := m.perContainer(histogram, "cpu_runqueue_wait_seconds",
		"Time that the container's threads were runnable before they ran, in seconds, throttled time included (BPF, sched_wakeup and sched_switch).")
	idle := m.perContainer(counter, "cpu_throttled_idle_seconds_total",
		"Throttled time in seconds during which the CPU was idle, so the throttling helped no other container. This is a part of cpu_throttled_seconds_total, counted since the exporter attached (BPF, sched_switch). Absent without a CPU limit.")
	waitByNeighbor := m.perContainer(counter, "cpu_wait_by_seconds_total",
		"Time in seconds that the container waited for a CPU, by what ran meanwhile, throttled time excluded (BPF, sched_switch). The container itself appears if its own threads ran. Only the three containers or services that recently ran the most are listed. The label value node stands for kernel threads and for processes in the root cgroup. The label value other stands for all remaining ones and for all waits of up to a millisecond.", "by_namespace", "by_pod", "by_container")
	harmless := m.perContainer(gauge, "cpu_wait_harmless",
		"1 while the container's threads wait for a CPU longer than they run, but mainly for each other, and the container is no server that overloads its CPUs. Absent otherwise.")
	steal := m.perNode(counter, "node_cpu_steal_seconds_total",
		"Steal time of the node in seconds, summed over CPUs: the hypervisor ran something else (/proc/stat).")

	return func(out *Exposition) {
		for _, c := range out.Containers {
			if c.Runqueue != nil && c.Group.Kind != cgroup.KindPod { // a pod's own cgroup has no threads
				out.addDurations(c, wait, &c.Runqueue.Histogram)
			}
			if c.ThrottledIdle != nil {
				out.addFor(c, idle, c.ThrottledIdle.Seconds())
			}

			if c.WaitIsHarmless {
				out.addFor(c, harmless, 1)
			}
			for _, neighbor := range c.WaitedFor {
				out.addFor(c, waitByNeighbor, neighbor.Time.Seconds(), neighbor.Namespace, neighbor.Pod, neighbor.Container)
			}
		}

		if s := out.Snapshot.Steal; s != nil {
			out.addForNode(steal, s.Seconds())
		}
	}
}
