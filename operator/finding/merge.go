// Package finding turns reports into the objects that users see. It defines how reports are merged
// into one object per container and signal type, how that object is named, and when reports and
// objects expire. The package does no I/O.
package finding

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/impact"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
)

const (
	// The operator sets these labels on its objects.
	LabelSignal    = v1alpha1.Group + "/signal-type"
	LabelManagedBy = "app.kubernetes.io/managed-by"
	// LabelUnverified marks a PodBirthCertificate if its sender did not prove the permission to
	// report it.
	LabelUnverified = v1alpha1.Group + "/unverified"
	ManagedBy       = "kernel-gossip"

	// maxAlerts is the maximum number of alerts that a finding lists.
	maxAlerts = 16
	// limitChanges is the number of CPU limit changes that a finding keeps.
	limitChanges = 4
	// reportedAgain is how often the stored CPU usage from another source is updated while the
	// usage changes by less than 10%. Sources report every few seconds, and writing each value
	// would load the API server.
	reportedAgain = 5 * time.Minute
	// alertLag is how long an alert may still arrive after its condition has ended. Alerts arrive
	// late because rules look back five minutes, and because Alertmanager groups alerts.
	alertLag = 10 * time.Minute
	// alertLead lets the exporter's report replace an alert's evidence even if the report is up to
	// this much older than the alert. Otherwise, the finding could wait 5 minutes for the
	// exporter's next report.
	alertLead = time.Minute
)

// MergeWhisper applies signals in order to a copy of the existing KernelWhisper, and returns the
// copy. If old == nil, it returns a new KernelWhisper.
func MergeWhisper(old *v1alpha1.KernelWhisper, name string, p Pod, signals []event.Signal, now time.Time) *v1alpha1.KernelWhisper {
	w := cmp.Or(old.DeepCopy(), &v1alpha1.KernelWhisper{})
	for _, s := range signals {
		s.Unverified = s.Unverified || s.PodsOnly && w.Spec.CgroupPath != ""
		if !mayChange(w, s) {
			continue
		}
		if s.Type == event.TypeCPUReported {
			addReported(w, *s.Reported)
			continue
		}
		if w.Spec.Unverified && !s.Unverified {
			// Discard the state from unverified reports, so that it cannot delay or replace the
			// verified report.
			w.Status.Sources, w.Status.LimitChanges, w.Spec.DetectedAt = nil, nil, nil
			w.Status.PreviousLimit = nil
		}
		crashLoop := inCrashLoop(w, p, s)
		p.setMetadata(&w.ObjectMeta, name, s)
		w.Spec.SignalType = v1alpha1.SignalType(s.Type)
		w.Spec.PodName, w.Spec.ContainerName = s.PodName, s.ContainerName
		w.Spec.PodUID = cmp.Or(p.UID, w.Spec.PodUID)
		if s.WorkloadName != "" && s.WorkloadKind != "" {
			w.Spec.Workload = owner.NewRef(s.Namespace, s.WorkloadKind, s.WorkloadName).String()
		}
		w.Spec.CgroupPath = cmp.Or(s.CgroupPath, w.Spec.CgroupPath)
		if s.Type == event.TypeAlert {
			w.Spec.AlertName = s.Alert.Name
		}
		apply(w, s, crashLoop, now)
	}
	return w
}

// apply merges one signal. A signal may be a retry if it is older than the last signal from its
// source. Such a signal only increases the number of occurrences.
//
// Signals from Alertmanager are ordered by their arrival, because a notification describes the
// current state but carries the time at which the alert started.
func apply(w *v1alpha1.KernelWhisper, s event.Signal, crashLoop bool, now time.Time) {
	st := &w.Status
	observed := s.Timestamp
	if s.Source == event.SourceAlertmanager {
		if lags(st, s, now) {
			return
		}
		observed = now
	}
	observed = observed.UTC().Truncate(time.Microsecond)
	last := sourceOf(st, s.Source)
	fires := firesInPrometheus(last, now)
	if s.Resolved && fires != nil || othersFire(st, s) {
		return
	}
	// A restart is reported again if the kubelet's Events arrive after the first report.
	amends := crashLoop && repeatsRestart(w, s)
	if s.Once && !amends && last != nil && observed.Equal(last.ObservedAt.Time) && last.Active == !s.Resolved {
		return
	}
	if !s.Resolved {
		if !amends && (s.Alert == nil || !s.Alert.Unanswered) {
			st.Occurrences++
		}
		st.LastSeen = &metav1.Time{Time: now}
		st.FirstSeen = cmp.Or(st.FirstSeen, st.LastSeen.DeepCopy())
	}
	if last != nil && observed.Before(last.ObservedAt.Time) {
		return
	}
	f := advice.Of(s)
	if crashLoop {
		keepDiagnosis(w, &f)
	}
	recordLimitChange(w, f)
	if !s.Resolved && (takesEvidence(w, s) || s.Unverified) {
		setEvidence(w, s, f)
	}
	if s.Recorded != nil {
		w.Spec.Recording = cmp.Or(why.Keep(*s.Recorded, why.Span(s.RecordedSpan)), w.Spec.Recording)
	}
	if p := f.Evidence.Prediction; s.Resolved && p != nil && p.Outcome == event.OutcomePredicted {
		// The problem has ended, so drop the recommendations and show the current, sufficient limit.
		st.Recommendations, st.Reporter = nil, s.Reporter
		st.SetColumns(f.Evidence.ThrottlePercentage, f.Evidence.CPULimitCores)
		impact.AddColumns(&st.Columns, nil, f.Evidence.ActualCPUCores)
	}
	setSource(st, s.Source, !s.Resolved, observed)
	if !s.Resolved && !s.EndsAt.IsZero() {
		sourceOf(st, s.Source).EndsAt = new(metav1.NewMicroTime(s.EndsAt.UTC().Truncate(time.Microsecond)))
	}
	if s.Alert != nil && s.Alert.Polled {
		sourceOf(st, s.Source).Polled = true
	} else if fires != nil {
		sourceOf(st, s.Source).Polled, sourceOf(st, s.Source).EndsAt = true, fires
	}
	if s.Resolved && s.Source != event.SourceAlertmanager {
		// A resolved signal from the kernel also ends the reports of other sources, because Pixie's
		// scripts never report an end. The signal ends Alertmanager's report only if it comes from
		// the exporter. That is needed because Alertmanager does not resolve an alert that was
		// silenced, muted or inhibited in the meantime.
		for i := range st.Sources {
			x := &st.Sources[i]
			if !observed.Before(x.ObservedAt.Time) && (s.Source == event.SourceEBPF || x.Name != v1alpha1.Source(event.SourceAlertmanager)) {
				x.Active = false
			}
		}
	}
	if active(st) {
		st.SetPhase(v1alpha1.Active, v1alpha1.ReasonSignalled, "reported by at least one source and not resolved", now)
		setImpact(w)
	} else {
		st.Alerts = nil
		st.SetPhase(v1alpha1.Resolved, v1alpha1.ReasonRecovered, "all sources report that it has ended", now)
	}
}

// othersFire updates the list of alerts that a finding explains. It reports whether the signal
// resolves one alert while other alerts still fire.
func othersFire(st *v1alpha1.KernelWhisperStatus, s event.Signal) bool {
	if s.Alert == nil || s.Type == event.TypeAlert {
		return false
	}
	listed := slices.Index(st.Alerts, s.Alert.Name)
	switch {
	case s.Resolved && listed >= 0:
		st.Alerts = slices.Delete(st.Alerts, listed, listed+1)
	case !s.Resolved && listed < 0 && len(st.Alerts) < maxAlerts:
		st.Alerts = append(st.Alerts, s.Alert.Name)
	}
	return s.Resolved && len(st.Alerts) > 0
}

// firesInPrometheus returns the time until which an alert polled from Prometheus counts as firing.
// It returns nil if no such alert is firing.
func firesInPrometheus(last *v1alpha1.SourceStatus, now time.Time) *metav1.MicroTime {
	if last == nil || !last.Active || !last.Polled || last.EndsAt == nil || !now.Before(last.EndsAt.Time) {
		return nil
	}
	return last.EndsAt
}

// lags reports whether a firing alert is outdated, because the exporter recently reported that the
// problem has ended.
func lags(st *v1alpha1.KernelWhisperStatus, s event.Signal, now time.Time) bool {
	exporter := sourceOf(st, event.SourceEBPF)
	return !s.Resolved && exporter != nil && !exporter.Active &&
		s.Timestamp.Before(exporter.ObservedAt.Time) && now.Sub(exporter.ObservedAt.Time) < alertLag
}

func active(st *v1alpha1.KernelWhisperStatus) bool {
	return slices.ContainsFunc(st.Sources, func(x v1alpha1.SourceStatus) bool { return x.Active })
}

func sourceOf(st *v1alpha1.KernelWhisperStatus, source event.Source) *v1alpha1.SourceStatus {
	i := slices.IndexFunc(st.Sources, func(x v1alpha1.SourceStatus) bool { return x.Name == v1alpha1.Source(source) })
	if i < 0 {
		return nil
	}
	return &st.Sources[i]
}

func setSource(st *v1alpha1.KernelWhisperStatus, source event.Source, active bool, at time.Time) {
	report := v1alpha1.SourceStatus{Name: v1alpha1.Source(source), Active: active, ObservedAt: metav1.NewMicroTime(at)}
	if old := sourceOf(st, source); old != nil {
		*old = report
	} else {
		st.Sources = append(st.Sources, report)
	}
}

// takesEvidence reports whether a signal's values replace the finding's evidence. Older values
// never replace it. The exporter's evidence is the most direct, so no other source replaces it
// while the exporter still reports the problem.
func takesEvidence(w *v1alpha1.KernelWhisper, s event.Signal) bool {
	if w.Spec.DetectedAt == nil {
		return true
	}
	if s.Alert != nil && s.Alert.Unanswered {
		return false
	}
	if exporter := sourceOf(&w.Status, event.SourceEBPF); exporter != nil && exporter.Active &&
		w.Spec.Source == v1alpha1.SourceEBPF && s.Source != event.SourceEBPF {
		return false
	}
	detected := w.Spec.DetectedAt.Time
	if s.Source == event.SourceEBPF && w.Spec.Source == v1alpha1.Source(event.SourceAlertmanager) {
		detected = detected.Add(-alertLead)
	}
	return s.Source == event.SourceAlertmanager || !s.Timestamp.Truncate(time.Second).Before(detected)
}

func setEvidence(w *v1alpha1.KernelWhisper, s event.Signal, f advice.Finding) {
	if s.CPU != nil {
		f.Evidence.Reported = latest(w.Spec.Evidence.Reported, f.Evidence.Reported...)
	}
	a := advice.For(f)
	w.Spec.Unverified = s.Unverified
	w.Spec.Source = v1alpha1.Source(s.Source)
	w.Spec.NodeName = cmp.Or(s.NodeName, w.Spec.NodeName)
	w.Spec.DetectedAt = &metav1.Time{Time: s.Timestamp.UTC().Truncate(time.Second)}
	w.Spec.Insights, w.Spec.Severity, w.Spec.Evidence = a.Insights, a.Severity, f.Evidence
	w.Spec.Evidence.ReportedPercent, w.Spec.Evidence.ReportedPercentOfLimit = a.ReportedPercent, a.ReportedPercentOfLimit
	w.Status.Recommendations, w.Status.Reporter = a.Recommendations, s.Reporter
	setColumns(w)
}

// latest merges new values into the existing values, and keeps the latest value of each source.
func latest(have []v1alpha1.Reported, news ...v1alpha1.Reported) []v1alpha1.Reported {
	all := slices.Clone(have)
	for _, r := range news {
		i := slices.IndexFunc(all, func(x v1alpha1.Reported) bool { return x.Source == r.Source })
		switch {
		case i < 0:
			all = append(all, r)
		case !r.ObservedAt.Before(all[i].ObservedAt):
			all[i] = r
		}
	}
	return all
}

// addReported adds the CPU usage from another source to the evidence of an active finding. It does
// not change evidence that a user wrote.
func addReported(w *v1alpha1.KernelWhisper, r event.Reported) {
	if w.Spec.DetectedAt == nil || w.Spec.Source == v1alpha1.SourceManual || w.Status.Phase != v1alpha1.Active {
		return
	}
	for _, old := range w.Spec.Evidence.Reported {
		if old.Source != v1alpha1.Source(r.Source) || old.ObservedAt == nil {
			continue
		}
		age := r.Observed.Sub(old.ObservedAt.Time)
		if age <= 0 || age < reportedAgain && math.Abs(r.Cores-old.CPUCores) <= 0.1*max(r.Cores, old.CPUCores) {
			return
		}
	}
	if w.Spec.Evidence.ThrottlePercentage == nil {
		return
	}
	w.Spec.Evidence.Reported = latest(w.Spec.Evidence.Reported, advice.Reported(r))
	w.Spec.Insights = Advise(w).Insights
}

// StatusOf returns the common part of a finding's status, or nil for a PodBirthCertificate.
func StatusOf(o client.Object) *v1alpha1.FindingStatus {
	switch o := o.(type) {
	case *v1alpha1.KernelWhisper:
		return &o.Status.FindingStatus
	case *v1alpha1.WorkloadWhisper:
		return &o.Status.FindingStatus
	}
	return nil
}

// SetGeneration sets the generation that the status refers to.
func SetGeneration(o client.Object, now time.Time) {
	st := StatusOf(o)
	if st == nil {
		return
	}
	st.ObservedGeneration = o.GetGeneration()
	if _, ok := o.(*v1alpha1.KernelWhisper); ok && !meta.IsStatusConditionTrue(st.Conditions, v1alpha1.ConditionAnalysed) { // An existing condition keeps its message.
		st.SetCondition(v1alpha1.ConditionAnalysed, metav1.ConditionTrue, v1alpha1.ReasonAdviceDone, "the recommendations match the current spec", now)
	}
	for i := range st.Conditions {
		st.Conditions[i].ObservedGeneration = st.ObservedGeneration
	}
}

// News reports whether a finding changed in a way that users would act on. For throttling, only the
// phase and the recommended limit count, because the throttled share, the severity and the insights
// change all the time.
func News(before, after *v1alpha1.KernelWhisper) bool {
	if before == nil || before.Status.Phase != after.Status.Phase {
		return true
	}
	if after.Spec.SignalType == v1alpha1.SignalType(event.TypeCPUThrottle) {
		return before.Status.Columns.SetTo != after.Status.Columns.SetTo && after.Status.Columns.SetTo != ""
	}
	if was, is := before.Spec.Evidence.CPUWait, after.Spec.Evidence.CPUWait; after.Spec.SignalType == event.TypeCPUStarvation && was != nil && is != nil {
		// The insights list the largest neighbors, which change all the time if many compete.
		return before.Spec.Severity != after.Spec.Severity || was.Group != is.Group || was.Culprit != is.Culprit
	}
	return before.Spec.Severity != after.Spec.Severity ||
		!slices.EqualFunc(before.Spec.Insights, after.Spec.Insights, sameWords)
}

// sameWords reports whether two insights differ only in their numbers, which change every few
// seconds.
func sameWords(a, b string) bool {
	words := func(s string) string {
		return strings.Join(strings.FieldsFunc(s, func(r rune) bool { return r >= '0' && r <= '9' || r == '.' }), "#")
	}
	return words(a) == words(b)
}

// Verified reports whether the finding is based on a report from a verified sender. Unverified
// senders may not change such a finding.
func Verified(st *v1alpha1.FindingStatus, unverified bool) bool {
	return st.Reporter != "" && !unverified
}

// mayChange reports whether a signal may change a finding. A sender without a token cannot resolve,
// change or extend a finding that a verified sender reported. After that finding is resolved, any
// sender may report the problem again.
func mayChange(w *v1alpha1.KernelWhisper, s event.Signal) bool {
	return !s.Unverified || !Verified(&w.Status.FindingStatus, w.Spec.Unverified) ||
		w.Status.Phase == v1alpha1.Resolved && !s.Resolved && s.Type != event.TypeCPUReported
}
