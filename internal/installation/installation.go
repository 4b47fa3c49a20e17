// Package installation defines what the operator and the exporters publish about themselves. The plugin reads
// it to tell whether the findings are complete.
package installation

import "strconv"

const (
	// LeaseName is the name of the Lease that the operator's leader renews.
	LeaseName = "kernel-gossip-operator"
	// ReasonRejected is the reason of the Event that the operator creates in a namespace if a finding is lost
	// because of a Maximum.
	ReasonRejected = "KernelWhisperCapped"

	// PrometheusUnused is the response to event.PathPrometheusCheck if the operator uses no Prometheus. Operators
	// and exporters of different releases rely on this value, so it must not change.
	PrometheusUnused = "not used, because the operator has no --prometheus.url"

	labelPerNamespace = "kernel-gossip.dev/max-per-namespace"
	labelTotal        = "kernel-gossip.dev/max"
)

// Maximum is how many findings of each kind the operator stores. 0 means any number.
type Maximum struct{ PerNamespace, Total int }

// Labels returns the labels that publish the maximum on the Lease.
func (m Maximum) Labels() map[string]string {
	return map[string]string{ // A label's value must not begin with a minus sign.
		labelPerNamespace: strconv.Itoa(max(0, m.PerNamespace)),
		labelTotal:        strconv.Itoa(max(0, m.Total)),
	}
}

// MaximumOf reads the labels of the Lease. It returns nil if a label is missing or invalid.
func MaximumOf(labels map[string]string) *Maximum {
	perNamespace, perNamespaceErr := strconv.Atoi(labels[labelPerNamespace])
	total, totalErr := strconv.Atoi(labels[labelTotal])
	if perNamespaceErr != nil || totalErr != nil {
		return nil
	}

	return &Maximum{PerNamespace: perNamespace, Total: total}
}

// IsNear reports whether the findings of one kind, counted by namespace, are close to the maximum. The margin
// is needed because the operator evicts several findings at once.
func (m Maximum) IsNear(counts map[string]int) bool {
	isNear := func(count, most int) bool { return most > 0 && count >= most*9/10 }

	total := 0
	for _, count := range counts {
		if isNear(count, m.PerNamespace) {
			return true
		}
		total += count
	}

	return isNear(total, m.Total)
}
