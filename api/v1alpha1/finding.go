package v1alpha1

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// FindingStatus is the common part of the status of KernelWhispers and WorkloadWhispers.
type FindingStatus struct {
	// Phase is Active while at least one source reports the problem, then Resolved.
	Phase Phase `json:"phase,omitempty"`
	// Impact is the worst harm that the problem causes. It is absent after the problem has ended.
	Impact *Impact `json:"impact,omitempty"`
	// Recommendations are possible fixes, best first. Select a fix by its action, not by its position.
	//
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Recommendations []Recommendation `json:"recommendations,omitempty"`
	// Columns are the formatted values that kubectl get shows.
	Columns Columns `json:"columns,omitzero"`
	// Reporter is the sender's user name, as verified by the API server. The recommendations are
	// based on this sender's report. Reporter is empty if the sender presented no ServiceAccount
	// token or has no permission to report on this namespace. The operator raises limits only for
	// verified reporters.
	//
	// +kubebuilder:validation:MaxLength=512
	Reporter string `json:"reporter,omitempty"`
	// Conditions always includes the condition Active. A KernelWhisper also has the condition
	// Analysed, and the condition Resized if the operator resizes the container.
	//
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=8
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	// ObservedGeneration is the generation of the spec that the status is based on.
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// FirstSeen is the time of the first report.
	FirstSeen *metav1.Time `json:"firstSeen,omitempty"`
	// LastSeen is the time of the last report.
	LastSeen *metav1.Time `json:"lastSeen,omitempty"`
	// ResolvedAt is the time at which the problem ended. It is absent while phase is Active.
	ResolvedAt *metav1.Time `json:"resolvedAt,omitempty"`
}

// Columns are values formatted for display.
type Columns struct {
	// Impact is the impact in a few words, e.g. latency +195ms.
	//
	// +kubebuilder:validation:MaxLength=32
	Impact string `json:"impact,omitempty"`
	// Usage is the CPU usage of a replica, e.g. 53m.
	//
	// +kubebuilder:validation:MaxLength=16
	Usage string `json:"usage,omitempty"`
	// Throttled is the share of throttled periods, e.g. 82%.
	//
	// +kubebuilder:validation:MaxLength=16
	Throttled string `json:"throttled,omitempty"`
	// Limit is the current CPU limit, e.g. 200m. In a finding about memory, it is the memory limit.
	//
	// +kubebuilder:validation:MaxLength=16
	Limit string `json:"limit,omitempty"`
	// SetTo is the recommended limit, e.g. 1000m. It ends in "(not verified)" if spec.unverified is true.
	//
	// +kubebuilder:validation:MaxLength=32
	SetTo string `json:"setTo,omitempty"`
}

// MarkIfUnverified marks a recommended limit that anyone could have sent.
func (c *Columns) MarkIfUnverified(unverified bool) {
	if unverified && c.SetTo != "" {
		c.SetTo += " (not verified)"
	}
}

// SetColumns sets the columns from the recommendations and the arguments. throttled is the share of
// throttled periods in percent, and limit is in cores.
func (s *FindingStatus) SetColumns(throttled, limit *float64) {
	s.Columns = Columns{}
	if throttled != nil {
		s.Columns.Throttled = fmt.Sprintf("%.0f%%", *throttled)
	}
	if limit != nil {
		s.Columns.Limit = fmt.Sprintf("%.0fm", 1000*(*limit))
	}
	if r := ForCPULimit(s.Recommendations); r != nil {
		s.Columns.SetTo = r.SuggestedValue
	}
}

// ForCPULimit returns the recommendation that changes the CPU limit, or nil.
func ForCPULimit(all []Recommendation) *Recommendation {
	if i := slices.IndexFunc(all, Recommendation.SetsCPULimit); i >= 0 {
		return &all[i]
	}
	return nil
}

// SetsCPULimit reports whether the suggested value is a CPU limit.
func (r Recommendation) SetsCPULimit() bool {
	return r.Action == "increase_cpu_limits" || r.Action == "raise_and_remeasure" || r.Action == "decrease_cpu_limits"
}

// WithPresent adds the measurement at the current limit to a predicted curve,
// and sorts the curve by limit. The limit is in cores, and the share of
// throttled periods is in percent. The predictions come from an earlier
// window, so it drops those that the measurement contradicts.
func WithPresent(curve []CurvePoint, throttled, limit *float64) []CurvePoint {
	if len(curve) == 0 {
		return nil
	}

	return slices.DeleteFunc(withPoint(curve, throttled, limit), func(p CurvePoint) bool {
		if throttled == nil || limit == nil {
			return false
		}
		lowerLooksBetter := p.LimitCores < *limit && p.ThrottlePercentage < *throttled
		higherLooksWorse := p.LimitCores > *limit && p.ThrottlePercentage > *throttled
		return lowerLooksBetter || higherLooksWorse
	})
}

// WithPrediction adds the throttling that a recommendation predicts for its CPU
// limit to a curve, and sorts the curve by limit. r may be nil.
func WithPrediction(curve []CurvePoint, r *Recommendation) []CurvePoint {
	if r == nil || r.Predicted == nil {
		return curve
	}
	d, ok := r.Decision()
	if !ok {
		return curve
	}
	return withPoint(curve, new(100*r.Predicted.AfterRatio), new(d.Cores()))
}

// withPoint returns a copy of a curve, sorted by limit. If both values are known, the copy includes their
// point, which replaces any point at the same limit.
func withPoint(curve []CurvePoint, throttled, limit *float64) []CurvePoint {
	points := slices.Clone(curve)
	if limit != nil && throttled != nil {
		points = slices.DeleteFunc(points, func(p CurvePoint) bool { return p.LimitCores == *limit })
		points = append(points, CurvePoint{LimitCores: *limit, ThrottlePercentage: *throttled})
	}
	slices.SortFunc(points, func(a, b CurvePoint) int { return cmp.Compare(a.LimitCores, b.LimitCores) })
	return points
}

// SetPhase sets the phase, the Active condition, and the time at which the problem ended.
func (s *FindingStatus) SetPhase(phase Phase, reason, message string, now time.Time) {
	s.Phase = phase
	s.ResolvedAt = cmp.Or(s.ResolvedAt, &metav1.Time{Time: now})

	status := metav1.ConditionTrue
	if phase == Active {
		s.ResolvedAt = nil
	} else {
		status = metav1.ConditionFalse
		s.Impact = nil
		s.Columns.Impact = ""
	}
	s.SetCondition(ConditionActive, status, reason, message, now)
}

// SetCondition sets a condition for the observed generation, and reports whether the condition
// changed.
func (s *FindingStatus) SetCondition(kind string, status metav1.ConditionStatus, reason, message string, now time.Time) bool {
	return meta.SetStatusCondition(&s.Conditions, metav1.Condition{
		Type:               kind,
		Status:             status,
		Reason:             reason,
		Message:            message,
		ObservedGeneration: s.ObservedGeneration,
		LastTransitionTime: metav1.NewTime(now),
	})
}
