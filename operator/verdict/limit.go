package verdict

import (
	"cmp"

	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
)

// currentLimit returns the lowest limit of the running pods, or the limit of the next run if no pod runs.
// The API server is more recent than Prometheus. week may be nil.
func (in Input) currentLimit(week *Week) *float64 {
	if running := in.runningLimits(); len(running) > 0 {
		return new(lowestLimit(running))
	}

	var ofWeek *float64
	if week != nil && !week.ReadAt.IsZero() {
		ofWeek = new(ptr.Deref(week.Evidence.CPULimitCores, 0))
		if !in.Cluster.PodsKnown && week.Evidence.LastRunAt == nil { // Only Prometheus sees the running pods.
			return ofWeek
		}
	}

	last := cmp.Or(LastLimit(in.Previous), ofWeek)
	if last != nil && in.isTemplateOverridden() {
		return last
	}
	return cmp.Or(in.Cluster.TemplateCores, last)
}

// templateLimit returns the pod template's limit in cores, or 0 if that limit was removed. It returns nil
// (unknown) if the template never had a limit, because the pods then get their limit on admission.
func (in Input) templateLimit() *float64 {
	hadLimit := in.Previous != nil && in.Previous.Status.TemplateLimitCores != nil
	if !hadLimit && ptr.Deref(in.Cluster.TemplateCores, 0) == 0 {
		return nil
	}
	return in.Cluster.TemplateCores
}

// lowestLimit returns the lowest of the pods' limits. 0 means no limit, and is returned only if no pod has a
// limit.
func lowestLimit(all []float64) (lowest float64) {
	for _, cores := range all {
		if lowest == 0 || (cores > 0 && cores < lowest) {
			lowest = cores
		}
	}
	return lowest
}

// isTemplateOverridden reports whether the pods were measured at another limit, although the template
// has not changed. In that case, something sets the limit on admission.
func (in Input) isTemplateOverridden() bool {
	last := LastChange(in.Previous)
	templateCores := in.Cluster.TemplateCores
	if last == nil || templateCores == nil || in.hadReason(v1alpha1.ReasonResizedInPlace) {
		return false
	}

	templateUnchanged := ptr.Deref(in.Previous.Status.TemplateLimitCores, *templateCores) == *templateCores
	measured := last.MeasuredPercentage != nil || last.InterimPercentage != nil

	return templateUnchanged && measured && event.SameLimit(last.FromCores, *templateCores)
}

// LastChange returns the newest change of a finding's limit, or nil. w may be nil.
func LastChange(w *v1alpha1.WorkloadWhisper) *v1alpha1.WorkloadChange {
	if w == nil || len(w.Status.Changes) == 0 {
		return nil
	}
	return &w.Status.Changes[len(w.Status.Changes)-1]
}

// LastLimit returns the last stored limit in cores: 0 if it was removed, and nil if it is unknown.
// w may be nil.
func LastLimit(w *v1alpha1.WorkloadWhisper) *float64 {
	if w == nil {
		return nil
	}
	if c := LastChange(w); c != nil {
		return &c.LimitCores
	}
	return cmp.Or(w.Status.LimitCores, w.Spec.Evidence.CPULimitCores)
}
