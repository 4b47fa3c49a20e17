package collector

import (
	"slices"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

// profile is a value of --profile. A profile leaves out series of containers, and never series of the node. A collector
// whose series are left out keeps measuring, because findings and pages show more than the metrics do.
type profile string

const (
	profileFull       profile = "full"
	profileProduction profile = "production"
	profileLean       profile = "lean"
)

// turnsOff reports whether the profile turns a collector off, together with its probes.
func (p profile) turnsOff(collector string) bool {
	return p == profileLean && slices.Contains([]string{"syscalls", "network", "security"}, collector)
}

// omitsMetric reports whether the profile leaves out all series of a metric about containers.
func (p profile) omitsMetric(metric string) bool {
	switch p {
	case profileProduction:
		return slices.Contains(detailMetrics(), metric)
	case profileLean:
		return !slices.Contains(leanMetrics(), metric)
	default:
		return false
	}
}

// ProductionSyscalls returns the system calls that the production profile counts. They create processes
// and containers, so a busy server rarely makes them. arm64 lacks fork and vfork.
func ProductionSyscalls() []string {
	return []string{"clone", "clone3", "fork", "vfork", "execve", "execveat", "unshare", "setns", "mount", "pivot_root"}
}

// detailMetrics returns the metrics that the production profile leaves out. No rule of the set
// "workload" and no query of the operator reads these metrics.
func detailMetrics() []string {
	return []string{
		"cpu_burst_cores", "cpu_hierarchical_throttled_seconds_total",
		"cpu_throttle_duration_seconds", "cpu_denied_period_seconds", "cpu_runqueue_wait_seconds", "request_duration_seconds",
		"memory_reported_bytes", "memory_page_faults_total",
	}
}

// leanMetrics returns the metrics about containers that the lean profile keeps. The CPU rules, the
// workload rules and the operator's queries read these metrics.
func leanMetrics() []string {
	return []string{
		"container_info", "container_settings_info", "harm", "harm_outlier", "harm_ratio", "harm_queue_seconds", "harm_wait_seconds", "request_throttled_seconds",
		"requests_harmful_delay_seconds", "cpu_throttle_dropped_datagrams_per_second", "cpu_limit_to_raise_cores", "cpu_limit_too_low_cores",
		"cpu_periods_total", "cpu_throttled_periods_total", "cpu_throttled_seconds_total", "cpu_throttled_idle_seconds_total",
		"cpu_effective_throttled_periods_total", "cpu_effective_periods_total", "cpu_limit_inherited", "cpu_throttled_by_pod",
		"cpu_usage_seconds_total", "cpu_request_cores", "cpu_limit_cores", "cpu_reported_cores", "cpu_reported_age_seconds",
		"cpu_wait_by_seconds_total", "cpu_throttle_delay_lower_bound_seconds", "cpu_throttle_queue_seconds", "cpu_saturated",
		"cpu_throttling_explained", "cpu_wait_harmless", "max_delay_seconds",
		"requests_rare_delay_seconds", "requests_rare_delay_harmless",
		"cpu_limit_needed_cores", "cpu_limit_untold_periods_total",
		"cpu_recommended_limit_cores", "cpu_recommended_limit_is_step", "cpu_recommended_limit_by_phase_cores",
		"memory_working_set_bytes", "memory_limit_bytes", "memory_events_total", "oom_kills_total",
	}
}

// newCollectorFor creates the collector, which appends its metric families to m. It then gives those families
// a filter, so that only the series of the profile are exposed.
func (r registration) newCollectorFor(p profile, m *families) update {
	firstAdded := len(*m)
	collect := r.newCollector(m)
	if p == profileFull {
		return collect
	}

	for _, f := range (*m)[firstAdded:] {
		switch name := strings.TrimPrefix(f.name, prefix); {
		case p == profileLean && strings.HasPrefix(name, "requests_") && p.omitsMetric(name):
			f.keeps = func(c *Subject, value float64, labels []string) bool {
				isDelayed := c.RequestsHarmed || c.ToleratedDelay().Seconds > 0
				return isDelayed && (!hasThresholds(name) || keepsAllRequests(c, value, labels))
			}
		case hasThresholds(name):
			f.keeps = keepsAllRequests
		case f.ofContainers && p.omitsMetric(name):
			f.keeps = func(*Subject, float64, []string) bool { return false }
		case name == "memory_events_total":
			f.keeps = keepsMemoryEvent
		case name == "memory_refaults_total":
			f.keeps = keepsRefaults
		case name == "memory_usage_bytes":
			f.keeps = keepsMemoryUsage
		case name == "pressure_seconds_total":
			// The labels are resource and kind.
			f.keeps = func(_ *Subject, _ float64, labels []string) bool { return labels[0] == "memory" && labels[1] == "some" }
		}
	}

	if r.name != "runqueue" {
		return collect
	}

	// The profile omits the run-queue histogram, but the Prometheus rules need its sum.
	collectSum := newRunqueueSum(m)
	return func(out *Exposition) {
		collect(out)
		collectSum(out)
	}
}

// hasThresholds reports whether a metric's first label is "than".
func hasThresholds(metric string) bool { return strings.HasPrefix(metric, "requests_slower_") }

// keepsAllRequests selects the series that cover all requests. No rule, dashboard or finding reads the other thresholds.
func keepsAllRequests(_ *Subject, _ float64, labels []string) bool { return labels[0] == "0" }

// keepsRefaults selects the containers that have stalled on memory, because the rules need refaults only to
// judge a stall.
func keepsRefaults(c *Subject, _ float64, _ []string) bool {
	const minStall = time.Second // An alert needs 30 seconds.

	if p := c.Memory.Pressure; p != nil && p.Memory.HasSome {
		return p.Memory.Some >= minStall
	}
	r := c.Memory.Reclaim
	return r != nil && r.Memcg.Sum+r.Direct.Sum >= minStall
}

// keepsMemoryUsage selects the stalled containers that were recently at their own limit, because only their usage
// can excuse a stall.
func keepsMemoryUsage(c *Subject, bytes float64, labels []string) bool {
	return c.Memory.Shortage == evidence.ScopeContainer && keepsRefaults(c, bytes, labels)
}

// keepsMemoryEvent selects the series of memory_events_total that the smaller profiles keep. The Prometheus rules
// need only the events that show a lack of memory.
func keepsMemoryEvent(c *Subject, count float64, labels []string) bool {
	switch event := labels[0]; event {
	case cgroup.EventMax.String(), cgroup.EventFailcnt.String():
		return true // even a 0, which shows that the limit was never reached
	case cgroup.EventOOMKill.String():
		// Without the BPF probe, the rules need the 0 to see the first kill as an increase.
		oomProbeAttached := c.Memory.OOM != nil
		return count > 0 || !oomProbeAttached
	case cgroup.EventHigh.String():
		return false
	}

	return count > 0
}

// newRunqueueSum exposes only the sum of the histogram cpu_runqueue_wait_seconds, because the rules
// read no other series of that histogram.
func newRunqueueSum(m *families) update {
	sum := m.perContainer(untyped, "cpu_runqueue_wait_seconds_sum",
		"Sum of the histogram cpu_runqueue_wait_seconds. The profile leaves out its buckets and its count.")
	return func(out *Exposition) {
		for _, c := range out.Containers {
			if c.Runqueue != nil && c.Group.Kind != cgroup.KindPod {
				out.addFor(c, sum, c.Runqueue.Sum.Seconds())
			}
		}
	}
}
