package workload

import (
	"cmp"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

// describeFinding writes the evidence of a verdict into a finding, with the advice.
func describeFinding(w *v1alpha1.WorkloadWhisper, t Template, in verdict.Input, v verdict.Verdict) {
	basis := v.Basis
	w.Spec.Finding = basis.Finding
	w.Spec.DetectedAt = &basis.Since
	w.Spec.Unverified = basis.Unverified
	w.Status.Impact = v.Impact
	w.Status.Reporter = basis.Reporter
	w.Status.FirstSeen = cmp.Or(w.Status.FirstSeen, &metav1.Time{Time: in.Now})
	w.Status.LastSeen = cmp.Or(w.Status.LastSeen, w.Status.FirstSeen)

	e := basis.Evidence
	e.CPULimitCores = cmp.Or(e.CPULimitCores, t.CPULimitCores)
	e.CPURequestCores = cmp.Or(e.CPURequestCores, t.CPURequestCores)
	e.MemoryRequestBytes = cmp.Or(e.MemoryRequestBytes, t.MemoryRequestBytes)
	w.Spec.Evidence = e

	w.Spec.Severity = v.Severity
	w.Spec.Insights = listInsights(w.Spec, v)
	if v.Outcome == verdict.ResizedInPlace {
		w.Spec.Insights = []string{describeResize(v)}
	}
	// The count follows the insights, because the throttling from pods is not a share of all replicas.
	if running := in.CountRunning(); running > 0 {
		w.Spec.Evidence.Replicas = &running
	}

	setAdvice(w, t)
	if main := v1alpha1.ForCPULimit(w.Status.Recommendations); main != nil {
		main.Confidence = cmp.Or(basis.Confidence, main.Confidence)
	}
	if basis.Unverified {
		w.Spec.Insights = append(w.Spec.Insights, advice.Unverified)
		w.Status.Patch = ""
		advice.DropCommands(w.Status.Recommendations)
	}
}

func describeResize(v verdict.Verdict) string {
	text := limit.ResizedInPlace(v.ResizedCores, *v.TemplateCores)
	if *v.LimitCores < v.ResizedCores {
		return "Some " + strings.TrimPrefix(text, "The ")
	}
	return text
}

// setPhase stores a verdict's outcome. A resolved finding keeps the reason for which it ended.
func setPhase(w *v1alpha1.WorkloadWhisper, v verdict.Verdict, now time.Time) {
	if v.Outcome.IsActive() {
		reason, message := explainActive(v)
		w.Status.SetPhase(v1alpha1.Active, reason, message, now)
		return
	}

	isNew := w.Status.Phase == "" && v.Basis.Finding != ""
	if w.Status.Phase != v1alpha1.Active && !isNew {
		return
	}

	reason, message := explainEnd(v.Outcome, w.Status.Reason() == v1alpha1.ReasonMeasured)
	w.Status.SetPhase(v1alpha1.Resolved, reason, message, now)

	if w.Spec.Finding == v1alpha1.LimitTooHigh { // The lower limit may no longer be enough.
		w.Status.Recommendations = nil
		w.Status.Patch = ""
	}
}

func explainActive(v verdict.Verdict) (reason, message string) {
	switch {
	case v.Outcome == verdict.ResizedInPlace:
		return v1alpha1.ReasonResizedInPlace, "pods were resized in place, but the limit in the pod template is still too low"
	case v.Basis.Source == v1alpha1.ObservedByPrometheus:
		return v1alpha1.ReasonMeasured, "the metrics in Prometheus show the problem"
	case harm.IsPast(v.Impact):
		return v1alpha1.ReasonPodFindings, "the findings of the pods showed harm in the last day"
	}

	return v1alpha1.ReasonPodFindings, "the findings of the pods show the problem"
}

// explainEnd returns the reason and the message for the status of a resolved finding.
func explainEnd(outcome verdict.Outcome, wasFromWeek bool) (reason, message string) {
	reason = v1alpha1.ReasonPodFindings
	message = "the findings of the pods no longer show the problem"
	if wasFromWeek {
		reason = v1alpha1.ReasonMeasured
		message = "the metrics in Prometheus no longer show the problem"
	}

	switch outcome {
	case verdict.Over:
		return v1alpha1.ReasonPodGone, "the workload has ended or was deleted"
	case verdict.OptedOut:
		return v1alpha1.ReasonBudgetOff, "the throttle budget is off"
	case verdict.Silent:
		return v1alpha1.ReasonSilent, "no source has repeated it"
	case verdict.Fixed:
		return reason, "the CPU limit was changed"
	default:
		return reason, message
	}
}

// setColumns sets the columns of kubectl get.
func setColumns(w *v1alpha1.WorkloadWhisper) {
	row := harm.Row(w)
	w.Status.SetColumns(row.ThrottlePercentage, harm.LimitOf(row))
	harm.AddColumns(&w.Status.Columns, w.Status.Impact, row.CPUUsageCores)
	w.Status.Columns.MarkIfUnverified(w.Spec.Unverified)
}
