package collector

import (
	"slices"

	"github.com/kernel-gossip/kernel-gossip/bpf"
)

func newThrottle(m *families) update {
	durations := m.perContainer(histogram, "cpu_throttle_duration_seconds",
		"Duration of each throttled interval of the container on one CPU, in seconds (BPF, fentry and fexit of unthrottle_cfs_rq). Absent if the kernel rejects fentry programs; see cpu_denied_period_seconds.")
	denied := m.perContainer(histogram, "cpu_denied_period_seconds",
		"CPU time denied in each throttled period, in seconds, summed over CPUs (BPF, sched_stat_runtime reading cfs_bandwidth). Present only if cpu_throttle_duration_seconds can't be measured and the container has a CPU limit.")
	bound := m.perContainer(gauge, "cpu_throttle_delay_lower_bound_seconds",
		"Lower bound in seconds on how long the CPU limit delayed the slowest 1% of incoming work. Covers the trailing window and works for any protocol (BPF, from the lengths of throttled intervals). The real delay can be several times as long, and a value of 0 does not rule out a delay. Present for an hour after the container was last throttled.")
	queue := m.perContainer(gauge, "cpu_throttle_queue_seconds",
		"Estimated time in seconds that the slowest 1% of work queued behind the CPU limit (BPF, from consecutive throttled intervals and the unused quota around them). While the container is saturated, the wait is unknown and the metric is absent; see cpu_saturated. The time can include background work, so it is not request latency. The value is the median of five minutes at the current limit, without the container's start. Present for up to an hour after throttling, except for batch work, idle containers, and servers whose traced requests show the delay.")
	saturated := m.perContainer(gauge, "cpu_saturated",
		"1 while the container keeps using its whole CPU quota, so that a backlog may grow, and 0 otherwise (BPF). A single burst does not count. Present for up to an hour after throttling, except for batch work and during the container's start.")
	explained := m.perContainer(gauge, "cpu_throttling_explained",
		"1 if measured requests or exec probes explain the container's latest throttling (BPF). Present for up to an hour after such throttling, but not while requests are harmed or work keeps queuing.")
	maxDelay := m.perContainer(gauge, "max_delay_seconds",
		"Threshold in seconds by which the exporter judges the container's delays. It comes from the annotation kernel-gossip.dev/max-delay, or else from --max-delay. Present for about seven minutes after throttling or harm.", "workload", "workload_kind")

	return func(out *Exposition) {
		measuresDurations := slices.ContainsFunc(out.Snapshot.Probes, func(p bpf.Status) bool {
			return p.Probe == bpf.ProbeThrottle && p.Attached
		})

		for _, c := range out.Containers {
			if c.DelayLowerBound != nil {
				out.addFor(c, bound, c.DelayLowerBound.Seconds())
			}
			if c.HasThreshold {
				named := out.asWorkload(c)
				out.addFor(named, maxDelay, c.MaxDelaySeconds(), named.workload.Name, named.workload.Kind)
			}
			if c.QueueSeconds != nil {
				out.addFor(c, queue, *c.QueueSeconds)
			}
			if c.Saturated != nil {
				out.addFor(c, saturated, boolToFloat(*c.Saturated))
			}
			if c.ThrottlingExplained {
				out.addFor(c, explained, 1)
			}

			_, limited := c.LimitCores()
			switch {
			// If the container has no limit, expose the histogram only if the container was
			// throttled earlier.
			case measuresDurations && c.Durations != nil && (limited || c.Durations.Count() > 0):
				out.addDurations(c, durations, c.Durations)
			case !measuresDurations && c.Denied != nil:
				out.addDurations(c, denied, c.Denied)
			}
		}
	}
}
