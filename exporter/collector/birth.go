package collector

import "github.com/kernel-gossip/kernel-gossip/exporter/sampler"

func newBirth(m *families) update {
	births := m.perNode(counter, "pod_births_total",
		"Pod starts (container starts outside Kubernetes) that were observed to the end (BPF). complete: everything was recorded; incomplete: something was missed or left out; failed: a container never reached its entrypoint.", "result")
	refused := m.perNode(counter, "pod_births_refused_total",
		"Pod starts that were not observed because too many were in progress.")
	inFlight := m.perNode(gauge, "pod_births_in_flight",
		"Pod starts in progress.")
	duration := m.perNode(histogram, "pod_birth_duration_seconds",
		"Duration of pod starts in seconds, by stage (BPF). prepare: from the creation of the pod's cgroup to the first process of the runtime or of CNI; network: CNI; sandbox and container: from the runtime's create to the entrypoint; total: from the first event to the last entrypoint. Failed starts have no total.", "stage")
	syscalls := m.perNode(histogram, "pod_birth_syscalls",
		"System calls made to start a pod (BPF). total: all of them; setup: without housekeeping, such as threads, signals, memory and waiting.", "kind")
	return func(out *Exposition) {
		n := out.Snapshot.Births
		if n == nil {
			return
		}
		out.addForNode(births, float64(n.Complete), "complete")
		out.addForNode(births, float64(n.Incomplete), "incomplete")
		out.addForNode(births, float64(n.Failed), "failed")
		out.addForNode(refused, float64(n.Refused))
		out.addForNode(inFlight, float64(n.InFlight))
		for stage, h := range n.Durations {
			out.addDurations(nil, duration, &h, stage)
		}
		out.numbers(syscalls, &n.Syscalls, "total")
		out.numbers(syscalls, &n.Setup, "setup")
	}
}

// numbers adds a histogram of integers. The histogram has no container labels.
func (e *Exposition) numbers(f *Family, c *sampler.Counts, labels ...string) {
	// The buckets range from 512 to 524,288.
	e.addHistogram(nil, f, distribution{sum: float64(c.Sum), counts: c.Buckets[:], fallbackBounds: bounds{10, 18, 2}, classicOnlyBounds: bounds{9, 19, 1}}, labels...)
}
