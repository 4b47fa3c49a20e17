package finding

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

// Advise returns the advice for a finding's spec, whether a user or the operator wrote the spec.
func Advise(w *v1alpha1.KernelWhisper) advice.Advice { return advice.For(advice.OfWhisper(w)) }

// AnalyseStatus fills in the status from the spec, and leaves the spec unchanged. A user who wrote
// the spec counts as one of the finding's sources. If the status has lost the entry of another
// source, that source's next report restores the entry.
func AnalyseStatus(w *v1alpha1.KernelWhisper, now time.Time) {
	st := &w.Status
	// Without a measurement, the operator has no advice that could replace the user's.
	neverMeasured := w.Spec.SignalType == event.TypeCPUThrottle && w.Spec.Evidence.ThrottlePercentage == nil && st.Columns.Throttled == ""
	if !neverMeasured {
		st.Recommendations = Advise(w).Recommendations
	}
	st.Reporter = "" // There is no verified reporter, because anyone may have written the spec.
	setColumns(w)

	st.FirstSeen = cmp.Or(st.FirstSeen, &metav1.Time{Time: now})
	st.LastSeen = &metav1.Time{Time: now}
	st.Occurrences = max(st.Occurrences, 1)

	if w.Spec.Source == v1alpha1.SourceManual {
		setSource(st, event.SourceManual, true, now.UTC().Truncate(time.Microsecond))
		st.SetPhase(v1alpha1.Active, v1alpha1.ReasonSignalled, "reported by a user", now)
	} else if st.Phase == "" {
		st.SetPhase(v1alpha1.Active, v1alpha1.ReasonSignalled, "observed in the kernel", now)
	}
	if st.Phase == v1alpha1.Active {
		showImpact(w, harm.CurrentOrPeak(harm.OfPod(w), st.Peak))
	}

	SetGeneration(w, now)
}

// NeedsAnalysis reports whether the status is missing or is based on an older spec, as it is after
// a user edits the spec.
func NeedsAnalysis(w *v1alpha1.KernelWhisper) bool {
	return w.Status.ObservedGeneration != w.Generation || w.Status.Phase == ""
}
