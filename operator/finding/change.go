package finding

import (
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/internal/effect"
)

// recordLimitChange stores what a report shows about a resize of the pod. It must be called before the report
// replaces the finding's evidence.
func recordLimitChange(w *v1alpha1.KernelWhisper, report advice.Finding) {
	st := &w.Status
	if c := report.LimitChange; c != nil {
		c.Before, _ = performanceAt(c.FromCores, &w.Spec.Evidence)
		addLimitChange(st, *c)
	}
	if len(st.LimitChanges) == 0 {
		return
	}

	last := &st.LimitChanges[len(st.LimitChanges)-1]
	if after, ok := performanceAt(last.LimitCores, &report.Evidence); ok {
		last.After = after
	}
}

// performanceAt returns false if the evidence was measured at another limit.
func performanceAt(cores float64, e *v1alpha1.Evidence) (v1alpha1.Performance, bool) {
	if !event.SameLimit(cores, ptr.Deref(e.CPULimitCores, 0)) {
		return v1alpha1.Performance{}, false
	}
	return effect.PerformanceOf(e.Requests, e.ActualCPUCores), true
}

// addLimitChange records the effect of a CPU limit change. It ignores a change that is already
// recorded, because later events repeat the change.
func addLimitChange(st *v1alpha1.KernelWhisperStatus, c v1alpha1.LimitChange) {
	if n := len(st.LimitChanges); n > 0 && !c.ObservedAt.After(st.LimitChanges[n-1].ObservedAt.Time) {
		return
	}
	st.LimitChanges = append(st.LimitChanges, c)
	st.LimitChanges = st.LimitChanges[max(0, len(st.LimitChanges)-limitChanges):]
}
