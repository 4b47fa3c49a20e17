package collector

import (
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

// The values of --profile.
const (
	profileFull = "full"
	profileLean = "lean"
)

// offInLean reports whether the lean profile turns a collector off, together with its probes. The other collectors
// keep measuring, because findings and pages show more than the metrics do.
func offInLean(collector string) bool {
	return slices.Contains([]string{"syscalls", "network", "security"}, collector)
}

// leanMetrics returns the metrics about containers that the lean profile keeps. The CPU rules, the
// workload rules and the operator's queries read these metrics.
func leanMetrics() []string {
	return []string{
		"container_info",
		"cpu_periods_total", "cpu_throttled_periods_total", "cpu_throttled_seconds_total", "cpu_throttled_idle_seconds_total",
		"cpu_effective_throttled_periods_total", "cpu_effective_periods_total", "cpu_limit_inherited", "cpu_throttled_by_pod",
		"cpu_usage_seconds_total", "cpu_request_cores", "cpu_limit_cores", "cpu_reported_cores", "cpu_reported_age_seconds",
		"cpu_wait_by_seconds_total", "cpu_throttle_delay_lower_bound_seconds",
		"cpu_limit_needed_cores", "cpu_limit_untold_periods_total",
		"cpu_recommended_limit_cores", "cpu_recommended_limit_is_step", "cpu_recommended_limit_by_phase_cores",
		"memory_working_set_bytes", "memory_limit_bytes", "oom_kills_total",
	}
}

// lean returns a collector that adds only the series of the lean profile. Metrics about the node are all kept.
func (r registration) lean(m *families) update {
	first := len(*m)
	all := r.make(m)
	for _, f := range (*m)[first:] {
		switch name := strings.TrimPrefix(f.name, prefix); {
		case name == "memory_events_total":
			f.keeps = isLimitHit
		case f.ofContainers && !slices.Contains(leanMetrics(), name):
			f.keeps = func(float64, []string) bool { return false }
		}
	}
	if r.name != "runqueue" {
		return all
	}
	sum := newRunqueueSum(m)
	return func(out *Exposition) {
		all(out)
		sum(out)
	}
}

// isLimitHit selects the memory event series that show a lack of memory. The rules use the largest
// count, so one series with the value 0 is enough to show that memory was never short.
func isLimitHit(count float64, labels []string) bool {
	switch labels[0] {
	case cgroup.EventMax.String(), cgroup.EventFailcnt.String():
		return true
	case cgroup.EventHigh.String():
		return false
	}
	return count > 0
}

// newRunqueueSum exposes only the sum of the histogram cpu_runqueue_wait_seconds, because the rules
// read no other series of that histogram.
func newRunqueueSum(m *families) update {
	sum := m.perContainer(counter, "cpu_runqueue_wait_seconds_sum",
		"Sum of the histogram cpu_runqueue_wait_seconds. The lean profile leaves out its buckets and its count.")
	return func(out *Exposition) {
		for _, g := range out.Containers {
			if g.Runqueue != nil && g.Group.Kind != cgroup.KindPod {
				out.of(g, sum, g.Runqueue.Sum.Seconds())
			}
		}
	}
}
