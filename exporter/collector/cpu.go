package collector

func newCPU(m *families) update {
	periods := m.perContainer(counter, "cpu_periods_total",
		"CFS bandwidth periods in which the container was active, plus one idle period after each burst of activity (nr_periods of cpu.stat). Absent without a CPU limit.")
	throttled := m.perContainer(counter, "cpu_throttled_periods_total",
		"Periods in which the container's own quota ran out (nr_throttled of cpu.stat). It misses throttling by the pod's quota, so prefer cpu_effective_throttled_periods_total. Absent without a CPU limit.")
	effective := m.perContainer(counter, "cpu_effective_throttled_periods_total",
		"Periods in which any quota throttled the container, including the quota of its pod's cgroup. It is counted from the exporter's start. If the kernel is older than 6.6 and BPF is unavailable, it is a lower bound. Absent without a CPU limit.")
	effectivePeriods := m.perContainer(counter, "cpu_effective_periods_total",
		"Periods of the busiest container of a pod with a pod-level CPU limit. For such a pod, it replaces cpu_periods_total as the divisor of cpu_effective_throttled_periods_total. Absent otherwise.")
	inherited := m.perContainer(infoGauge, "cpu_limit_inherited",
		"1 if the container has no CPU limit of its own and inherits a pod-level limit. The pod's series, which have no container label, then hold the recommended limit. Absent otherwise.")
	byPod := m.perContainer(infoGauge, "cpu_throttled_by_pod",
		"1 while the container is throttled mostly by its pod's quota, so that raising its own limit is not the fix. If the container is quiet, cause is the container that uses up that quota. Absent otherwise.", "cause")
	throttledTime := m.perContainer(counter, "cpu_throttled_seconds_total",
		"Time in seconds for which the container was throttled, summed over CPUs, so it can grow by more than one second per second. On Linux 6.6 or newer, it is read from cpu.stat.local and includes throttling by the pod's limit. On older kernels, it is read from cpu.stat. Absent without a CPU limit.")
	hierarchical := m.perContainer(counter, "cpu_hierarchical_throttled_seconds_total",
		"The same throttled time in seconds as cpu_throttled_seconds_total, but also present for containers that have no CPU limit and are throttled by a parent cgroup's limit (cpu.stat.local, Linux 6.6 or newer).")
	ratio := m.perContainer(gauge, "cpu_throttle_ratio",
		"Share of periods in which the container was throttled, 0 to 1, over the trailing window (--throttle.window). It counts the same periods as cpu_effective_throttled_periods_total. Absent if no period elapsed.")
	usage := m.perContainer(counter, "cpu_usage_seconds_total",
		"CPU time used in seconds (usage_usec of cpu.stat, or cpuacct.usage).")
	request := m.perContainer(gauge, "cpu_request_cores",
		"Current CPU request in cores from the pod's spec, in-place resizes included. Absent outside Kubernetes and without a CPU request.")
	limit := m.perContainer(resultGauge, "cpu_limit_cores",
		"CPU limit in cores that the kernel enforces: quota divided by period (cpu.max or cpu.cfs_quota_us). Absent without a CPU limit.")
	burst := m.perContainer(gauge, "cpu_burst_cores",
		"Unused CPU quota that can be added to a later period, in cores (cpu.max.burst or cpu.cfs_burst_us). Absent without a CPU limit.")

	return func(out *Exposition) {
		for _, c := range out.Containers {
			cores, limited := c.LimitCores()
			if limited {
				out.addFor(c, limit, cores)
				out.addFor(c, burst, float64(c.Limit.Burst)/float64(c.Limit.Period))
			}
			if c.Inherits {
				out.addFor(c, inherited, 1)
			}
			if c.ByPod {
				out.addFor(c, byPod, 1, c.Busiest)
			}
			if c.Request != nil {
				out.addFor(c, request, *c.Request)
			}
			if share, ok := c.Trailing.Ratio(); ok {
				out.addFor(c, ratio, share)
			}

			if c.CPU == nil {
				continue
			}
			if c.CPU.HasUsage {
				out.addFor(c, usage, c.CPU.Usage.Seconds())
			}

			// Without a quota, the kernel counts no periods. If a quota was removed, the periods that
			// were counted before are still exposed.
			if c.CPU.HasBandwidth && (limited || c.CPU.Periods > 0) {
				out.addFor(c, periods, float64(c.CPU.Periods))
				out.addFor(c, throttled, float64(c.CPU.Throttled))
				// Uncounted is the number of throttled periods from before the exporter started.
				out.addFor(c, effective, float64(c.EffectiveCPU().Throttled-c.Uncounted))
				if c.PodLevel && c.Effective != nil {
					out.addFor(c, effectivePeriods, float64(c.Effective.Periods))
				}
				out.addFor(c, throttledTime, c.CPU.ThrottledTime.Seconds())
			}

			if c.CPU.Hierarchical {
				out.addFor(c, hierarchical, c.CPU.ThrottledTime.Seconds())
			}
		}
	}
}
