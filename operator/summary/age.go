package summary

import (
	"math"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// window is the time that a measurement covers. end is nil if it is unknown.
type window struct {
	seconds float64
	end     *metav1.Time
}

func (w window) isRecent() bool {
	return w.end == nil || time.Since(w.end.Time).Seconds() <= w.seconds/4
}

// String returns words such as "in the last 60 seconds" only while they are true.
func (w window) String() string {
	if w.isRecent() {
		return "in " + printable.LastSpan(w.seconds)
	}
	return "over " + printable.Span(w.seconds) + " ending " + duration.HumanDuration(time.Since(w.end.Time)) + " ago"
}

// dateInsights returns a copy of stored insights. If the window is no longer recent, the copy begins with its age.
// The copy omits the fix to try first, which has its own place in the answer.
func (w window) dateInsights(stored []string) []string {
	dated := cheaper.WithoutFixInsight(stored)
	if w.seconds > 0 && !w.isRecent() && len(dated) > 0 {
		dated[0] = "Reported " + duration.HumanDuration(time.Since(w.end.Time)) + " ago: " + dated[0]
	}
	return dated
}

// WorkloadInsights returns the insights of a workload's finding whose values were measured at the given time.
func WorkloadInsights(w *v1alpha1.WorkloadWhisper, measured *metav1.Time) []string {
	return window{ptr.Deref(w.Spec.Evidence.PeriodSeconds, 0), measured}.dateInsights(w.Spec.Insights)
}

// PodInsights returns the insights of a pod's finding. Only a finding about an alert mentions its window.
func PodInsights(k *v1alpha1.KernelWhisper) []string {
	seconds := evidence.DecodeWindow(k.Spec.Evidence.Values).Seconds.Or(0)
	return window{math.Ceil(seconds), k.Status.LastSeen}.dateInsights(k.Spec.Insights)
}

// measuredAt returns when the values of a workload's finding were measured. The operator may have copied them
// from a pod's finding minutes later.
func (s *Summary) measuredAt(w *v1alpha1.WorkloadWhisper) *metav1.Time {
	if r := w.Status.WorstReplica; r != nil && r.ThrottlePercentage != nil {
		for _, k := range s.activeFindings(Throttling) {
			e := &k.Spec.Evidence
			hasSameValues := ptr.Equal(e.ThrottlePercentage, r.ThrottlePercentage) && ptr.Equal(e.PeriodSeconds, r.PeriodSeconds)
			if k.Spec.PodName == r.Pod && hasSameValues {
				return k.Status.LastSeen
			}
		}
	}

	return w.Status.LastSeen
}

// LastReport returns when one of the summary's findings was last reported, or the zero time.
func (s *Summary) LastReport() (last time.Time) {
	var times []*metav1.Time
	if s.Workload != nil {
		times = append(times, s.Workload.Status.LastSeen)
	}
	for _, k := range s.PodFindings {
		times = append(times, k.Status.LastSeen)
	}

	for _, t := range times {
		if t != nil && t.After(last) {
			last = t.Time
		}
	}
	return last
}

// IsStale reports whether the findings are older than a running operator lets them become while a problem lasts.
// The operator renews such findings every hour.
func (s *Summary) IsStale() bool {
	const staleAfter = 75 * time.Minute

	last := s.LastReport()
	return !last.IsZero() && time.Since(last) > staleAfter
}
