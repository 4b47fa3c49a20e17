// Package finding turns reports into the objects that users see. It defines how reports are merged
// into one object per container and signal type, how that object is named, and when reports and
// objects expire. The package does no I/O.
package finding

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/cause"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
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
	// usageRefreshInterval is how often the stored CPU usage from another source is updated while the
	// usage changes by less than 10%. Sources report every few seconds, and writing each value
	// would load the API server.
	usageRefreshInterval = 5 * time.Minute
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
		if s.PodsOnly && w.Spec.CgroupPath != "" {
			s.Unverified = true // The sender may report only on pods, and the finding is about another cgroup.
		}
		if !mayChange(w, s) {
			continue
		}

		rewindBefore(w, s, now)
		if s.Type == event.TypeCPUReported {
			addReportedUsage(w, *s.Reported)
			continue
		}

		if w.Spec.Unverified && !s.Unverified {
			// Discard the state from unverified reports, so that it cannot delay or replace the
			// verified report.
			w.Status.Sources = nil
			w.Status.LimitChanges = nil
			w.Spec.DetectedAt = nil
			w.Status.PreviousLimit = nil
		}

		s = hideOtherNamespaces(s)
		crashLoop := inCrashLoop(w, p, s)
		p.setMetadata(&w.ObjectMeta, name, s)
		setSubject(w, p, s)
		mergeSignal(w, s, crashLoop, now)
	}

	return w
}

// rewindBefore moves a finding's times in the future to just before a signal, so that they can't outrank that signal.
func rewindBefore(w *v1alpha1.KernelWhisper, s event.Signal, now time.Time) {
	measured := s.Timestamp
	if s.Reported != nil {
		measured = s.Reported.Observed
	}

	isOrderedByArrival := s.Source == event.SourceAlertmanager
	if isOrderedByArrival || measured.IsZero() || measured.After(now) {
		measured = now
	}

	w.Rewind(horizonOf(s, now), measured.UTC().Truncate(time.Second).Add(-time.Second))
}

// horizonOf returns the latest stored time that can be right. A sender whose clock is ahead has stored such times itself.
func horizonOf(s event.Signal, now time.Time) time.Time {
	if s.Timestamp.After(now) {
		return now.Add(event.MaxSkew)
	}
	return now
}

// Predates reports whether a signal is older than a stored time, which may be nil. A time in the future does not count.
func Predates(s event.Signal, stored *metav1.Time, now time.Time) bool {
	return stored != nil && s.Timestamp.Before(stored.Time) && !stored.After(horizonOf(s, now))
}

// hideOtherNamespaces removes the names of other namespaces' pods from a signal, because everybody who may view the
// signal's namespace can read its finding and its Events.
func hideOtherNamespaces(s event.Signal) event.Signal {
	visible := cause.OnlyNamespace(s.Namespace)
	s.Contention = cause.HidePods(s.Contention, visible)

	if s.Process != nil && s.Process.Event == "kill" {
		sender := *s.Process // Copies of the signal share the original.
		sender.Detail = cause.HidePod(sender.Detail, visible)
		s.Process = &sender
	}

	return s
}

// setSubject records in the spec what a signal is about.
func setSubject(w *v1alpha1.KernelWhisper, p Pod, s event.Signal) {
	w.Spec.SignalType = v1alpha1.SignalType(s.Type)
	w.Spec.PodName = s.PodName
	w.Spec.ContainerName = s.ContainerName
	w.Spec.PodUID = cmp.Or(p.UID, w.Spec.PodUID)

	if s.WorkloadName != "" && s.WorkloadKind != "" {
		w.Spec.Workload = owner.NewRef(s.Namespace, s.WorkloadKind, s.WorkloadName).String()
	} else if s.Type == event.TypeAlert && p.Spec != nil { // No exporter has a record of the pod.
		w.Spec.Workload = owner.Of(p.Spec).In(s.Namespace).String()
	}
	w.Spec.CgroupPath = cmp.Or(s.CgroupPath, w.Spec.CgroupPath)
	if s.Type == event.TypeAlert {
		w.Spec.AlertName = s.Alert.Name
	}
}

// mergeSignal merges one signal. A signal may be a retry if it is older than the last signal from its
// source. Such a signal only increases the number of occurrences.
//
// Signals from Alertmanager are ordered by their arrival, because a notification describes the
// current state but carries the time at which the alert started.
func mergeSignal(w *v1alpha1.KernelWhisper, s event.Signal, crashLoop bool, now time.Time) {
	st := &w.Status
	observed := s.Timestamp
	if s.Source == event.SourceAlertmanager {
		if isOutdatedAlert(st, s, now) {
			return
		}
		observed = now
	}
	observed = observed.UTC().Truncate(time.Microsecond)

	last := sourceOf(st, s.Source)
	firesUntil := firesInPrometheusUntil(last, now)
	// A notification cannot resolve an alert that polling still shows as firing.
	if s.Resolved && firesUntil != nil {
		return
	}
	otherAlertsStillFire := updateAlerts(st, s) // This adds the alert to st.Alerts, or removes it.
	if otherAlertsStillFire {
		return
	}

	// A restart is reported again if the kubelet's Events arrive after the first report.
	amendsRestart := crashLoop && repeatsRestart(w, s)
	repeatsLast := last != nil && observed.Equal(last.ObservedAt.Time) && last.Active == !s.Resolved
	if s.Once && repeatsLast && !amendsRestart { // Once means that a repeated event counts only once.
		return
	}

	if !s.Resolved {
		// An unanswered alert carries no measurements from the exporter.
		isUnansweredAlert := s.Alert != nil && s.Alert.Unanswered
		if !amendsRestart && !isUnansweredAlert {
			st.Occurrences++
		}
		st.LastSeen = &metav1.Time{Time: now}
		st.FirstSeen = cmp.Or(st.FirstSeen, st.LastSeen.DeepCopy())
	}
	if last != nil && observed.Before(last.ObservedAt.Time) {
		return
	}

	mergeEvidence(w, s, crashLoop)
	recordSource(st, s, observed, firesUntil)
	if s.Resolved && s.Source != event.SourceAlertmanager {
		endEarlierReports(st, s.Source, observed)
	}
	updatePhase(w, now)
	if st.Phase == v1alpha1.Resolved {
		endImpact(w, s)
	}
}

// mergeEvidence updates a finding's evidence, recording and recommendations from a signal. The
// argument crashLoop is true if the signal is about another restart of the finding's container.
func mergeEvidence(w *v1alpha1.KernelWhisper, s event.Signal, crashLoop bool) {
	f := advice.Of(s)
	if crashLoop {
		keepDiagnosis(w, &f)
	}

	recordLimitChange(w, f)
	expirePeak(w, s, f)
	losesTrust := s.Unverified && !w.Spec.Unverified
	if !s.Resolved && (takesEvidence(w, s) || losesTrust) {
		setEvidence(w, s, f)
	}
	if s.Resolved && s.CPU != nil && s.Source == event.SourceEBPF && w.Spec.Source == v1alpha1.SourceEBPF {
		w.Spec.Insights = advice.UpdateLimitChange(w.Spec.Insights, f) // A resolved finding keeps its other insights.
	}
	if s.Recorded != nil {
		w.Spec.Recording = cmp.Or(why.Keep(*s.Recorded, why.Span(s.RecordedSpan)), w.Spec.Recording)
	}

	prediction := f.Evidence.Prediction
	if s.Resolved && prediction != nil && prediction.Outcome == event.OutcomePredicted {
		// The problem has ended, so drop the recommendations and show the current, sufficient limit.
		st := &w.Status
		st.Recommendations = nil
		st.Reporter = s.Reporter
		st.SetColumns(f.Evidence.ThrottlePercentage, f.Evidence.CPULimitCores)
		harm.AddColumns(&st.Columns, nil, f.Evidence.ActualCPUCores)
	}
}

// recordSource stores a signal as the last report of its source. The argument firesUntil is when
// an alert that was polled from Prometheus stops counting as firing, or nil without such an alert.
func recordSource(st *v1alpha1.KernelWhisperStatus, s event.Signal, observed time.Time, firesUntil *metav1.MicroTime) {
	setSource(st, s.Source, !s.Resolved, observed)
	source := sourceOf(st, s.Source)
	source.FromReport = s.FromReport
	if !s.Resolved && !s.EndsAt.IsZero() {
		source.EndsAt = new(metav1.NewMicroTime(s.EndsAt.UTC().Truncate(time.Microsecond)))
	}

	if s.Alert != nil && s.Alert.Polled {
		source.Polled = true
	} else if firesUntil != nil { // Restore the polled alert's state, which setSource has cleared.
		source.Polled = true
		source.EndsAt = firesUntil
	}
}

// endEarlierReports marks the reports up to resolvedAt as inactive, because some sources never report an
// end. Pixie's scripts don't, and neither does Alertmanager for an alert that was silenced, muted or
// inhibited in the meantime. Among the other sources, only the exporter may end Alertmanager's report.
func endEarlierReports(st *v1alpha1.KernelWhisperStatus, resolvedBy event.Source, resolvedAt time.Time) {
	for i := range st.Sources {
		report := &st.Sources[i]
		isNewer := report.ObservedAt.After(resolvedAt)
		mayEnd := resolvedBy == event.SourceEBPF || report.Name != v1alpha1.Source(event.SourceAlertmanager)
		if mayEnd && !isNewer {
			report.Active = false
		}
	}
}

// updatePhase makes a finding Active if any source reports the problem, and Resolved otherwise.
func updatePhase(w *v1alpha1.KernelWhisper, now time.Time) {
	st := &w.Status
	if hasActiveSource(st) {
		st.SetPhase(v1alpha1.Active, v1alpha1.ReasonSignalled, "reported by at least one source and not resolved", now)
	} else {
		st.Alerts = nil
		st.SetPhase(v1alpha1.Resolved, v1alpha1.ReasonRecovered, "all sources report that it has ended", now)
	}
}

// updateAlerts updates the list of alerts that a finding explains. It reports whether the signal
// resolves one alert while other alerts still fire.
func updateAlerts(st *v1alpha1.KernelWhisperStatus, s event.Signal) bool {
	if s.Alert == nil || s.Type == event.TypeAlert {
		return false
	}
	index := slices.Index(st.Alerts, s.Alert.Name)
	switch {
	case s.Resolved && index >= 0:
		st.Alerts = slices.Delete(st.Alerts, index, index+1)
	case !s.Resolved && index < 0 && len(st.Alerts) < maxAlerts:
		st.Alerts = append(st.Alerts, s.Alert.Name)
	}
	return s.Resolved && len(st.Alerts) > 0
}

// firesInPrometheusUntil returns the time until which an alert polled from Prometheus counts as firing.
// It returns nil if no such alert is firing.
func firesInPrometheusUntil(last *v1alpha1.SourceStatus, now time.Time) *metav1.MicroTime {
	if last == nil || !last.Active || !last.Polled || last.EndsAt == nil || !now.Before(last.EndsAt.Time) {
		return nil
	}
	return last.EndsAt
}

// isOutdatedAlert reports whether a firing alert is outdated, because the exporter has reported that the
// problem has ended.
func isOutdatedAlert(st *v1alpha1.KernelWhisperStatus, s event.Signal, now time.Time) bool {
	exporter := sourceOf(st, event.SourceEBPF)
	if s.Resolved || exporter == nil || exporter.Active {
		return false
	}

	if s.Alert != nil { // An alert without values would show the exporter's old verdict as current.
		return true
	}

	endedAt := exporter.ObservedAt.Time
	return s.Timestamp.Before(endedAt) && now.Sub(endedAt) < alertLag
}

func hasActiveSource(st *v1alpha1.KernelWhisperStatus) bool {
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

// takesEvidence reports whether a signal's values replace the finding's evidence. The exporter's evidence
// is the most direct, so no other source replaces it while the exporter still reports the problem. Older
// values are rejected, except from Alertmanager, whose timestamp is only the start of the alert.
func takesEvidence(w *v1alpha1.KernelWhisper, s event.Signal) bool {
	if w.Spec.DetectedAt == nil {
		return true
	}
	if s.Alert != nil && s.Alert.Unanswered { // The alert carries no measurements from the exporter.
		return false
	}
	if isPremature(w, s) {
		return false
	}

	exporter := sourceOf(&w.Status, event.SourceEBPF)
	hasLiveExporterEvidence := exporter != nil && exporter.Active && w.Spec.Source == v1alpha1.SourceEBPF
	if hasLiveExporterEvidence && s.Source != event.SourceEBPF {
		return false
	}

	detected := w.Spec.DetectedAt.Time
	if s.Source == event.SourceEBPF && w.Spec.Source == v1alpha1.Source(event.SourceAlertmanager) {
		// Accept a slightly older report, so that the finding need not wait for the exporter's next
		// report.
		detected = detected.Add(-alertLead)
	}
	isOlder := s.Timestamp.Truncate(time.Second).Before(detected)

	return s.Source == event.SourceAlertmanager || !isOlder
}

// setEvidence replaces a finding's evidence with f, which was built from the signal, and updates the advice.
func setEvidence(w *v1alpha1.KernelWhisper, s event.Signal, f advice.Finding) {
	if s.CPU != nil {
		f.Evidence.Reported = mergeReported(w.Spec.Evidence.Reported, f.Evidence.Reported...)
	}
	hasSameLimit := ptr.Equal(w.Spec.Evidence.CPULimitCores, f.Evidence.CPULimitCores)
	if w.Status.Phase == v1alpha1.Active && hasSameLimit && w.Spec.Source == f.Source && !f.IsRated {
		f.Severity = w.Spec.Severity
	}
	a := advice.For(f)

	w.Spec.Unverified = s.Unverified
	w.Spec.Source = v1alpha1.Source(s.Source)
	w.Spec.NodeName = cmp.Or(s.NodeName, w.Spec.NodeName)
	w.Spec.DetectedAt = &metav1.Time{Time: s.Timestamp.UTC().Truncate(time.Second)}

	w.Spec.Insights = a.Insights
	w.Spec.Severity = a.Severity
	w.Spec.Evidence = f.Evidence
	w.Spec.Evidence.ReportedPercent = a.ReportedPercent
	w.Spec.Evidence.ReportedPercentOfLimit = a.ReportedPercentOfLimit

	w.Status.Recommendations = a.Recommendations
	w.Status.Reporter = s.Reporter
	takeImpact(w, s, f)
	setColumns(w)
}

// mergeReported merges new values into the existing values, and keeps the latest value of each source.
func mergeReported(existing []v1alpha1.Reported, updates ...v1alpha1.Reported) []v1alpha1.Reported {
	all := slices.Clone(existing)
	for _, r := range updates {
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

// addReportedUsage adds the CPU usage from another source to the evidence of an active finding.
func addReportedUsage(w *v1alpha1.KernelWhisper, r event.Reported) {
	if w.Spec.DetectedAt == nil || w.Status.Phase != v1alpha1.Active {
		return
	}

	// Skip a value that adds little, because sources report every few seconds and each change is a write.
	for _, old := range w.Spec.Evidence.Reported {
		if old.Source != v1alpha1.Source(r.Source) || old.ObservedAt == nil {
			continue
		}
		age := r.Observed.Sub(old.ObservedAt.Time)
		isSimilar := math.Abs(r.Cores-old.CPUCores) <= 0.1*max(r.Cores, old.CPUCores)
		repeatsRecentValue := age < usageRefreshInterval && isSimilar
		if age <= 0 || repeatsRecentValue {
			return
		}
	}

	if w.Spec.Evidence.ThrottlePercentage == nil {
		return
	}

	w.Spec.Evidence.Reported = mergeReported(w.Spec.Evidence.Reported, advice.Reported(r))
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

// SetGeneration marks the status and its conditions as based on the object's current generation. For a
// KernelWhisper, it also sets the condition Analysed.
func SetGeneration(o client.Object, now time.Time) {
	st := StatusOf(o)
	if st == nil {
		return
	}
	st.ObservedGeneration = o.GetGeneration()

	_, isKernelWhisper := o.(*v1alpha1.KernelWhisper)
	isAnalyzed := meta.IsStatusConditionTrue(st.Conditions, v1alpha1.ConditionAnalysed)
	if isKernelWhisper && !isAnalyzed { // An existing condition keeps its message.
		st.SetCondition(v1alpha1.ConditionAnalysed, metav1.ConditionTrue, v1alpha1.ReasonAdviceDone, "the recommendations match the current spec", now)
	}

	for i := range st.Conditions {
		st.Conditions[i].ObservedGeneration = st.ObservedGeneration
	}
}

// News reports whether a finding changed in a way that users would act on. For throttling, only the phase, the
// recommended limit and the beginning of harm count, because the throttled share and the insights change all the time.
func News(before, after *v1alpha1.KernelWhisper) bool {
	if before == nil || before.Status.Phase != after.Status.Phase {
		return true
	}
	if after.Spec.SignalType == v1alpha1.SignalType(event.TypeCPUThrottle) {
		hasNewLimit := before.Status.Columns.SetTo != after.Status.Columns.SetTo && after.Status.Columns.SetTo != ""
		return hasNewLimit || harm.BecameUrgent(before.Spec.Severity, after.Spec.Severity)
	}

	was := before.Spec.Evidence.CPUWait
	is := after.Spec.Evidence.CPUWait
	if after.Spec.SignalType == event.TypeCPUStarvation && was != nil && is != nil {
		// The insights list the largest neighbors, which change all the time if many compete.
		return before.Spec.Severity != after.Spec.Severity || was.Group != is.Group || was.Culprit != is.Culprit
	}

	return before.Spec.Severity != after.Spec.Severity || hasOtherCause(before, after)
}

// hasOtherCause ignores the sizes of the values, which change every few seconds.
func hasOtherCause(a, b *v1alpha1.KernelWhisper) bool {
	sameAction := func(x, y v1alpha1.Recommendation) bool { return x.Action == y.Action }
	bothOccur := func(x, y float64) bool { return (x > 0) == (y > 0) }
	was := ptr.Deref(a.Spec.Evidence.Process, v1alpha1.Process{})
	is := ptr.Deref(b.Spec.Evidence.Process, v1alpha1.Process{})

	otherAdvice := !slices.EqualFunc(a.Status.Recommendations, b.Status.Recommendations, sameAction)
	otherFacts := len(a.Spec.Insights) != len(b.Spec.Insights) || harm.TypeOf(a.Status.Impact) != harm.TypeOf(b.Status.Impact)
	countsEvents := a.Spec.SignalType == event.TypeSecurityEvent || a.Spec.SignalType == event.TypeNetworkIssue
	otherEvents := countsEvents && !maps.EqualFunc(a.Spec.Evidence.Values, b.Spec.Evidence.Values, bothOccur)

	return otherAdvice || otherFacts || otherEvents || was.Event != is.Event || was.Binary != is.Binary
}

// Verified reports whether the finding is based on a report from a verified sender. Unverified senders may
// not change such a finding. The argument unverified is the finding's spec.unverified.
func Verified(st *v1alpha1.FindingStatus, unverified bool) bool {
	return st.Reporter != "" && !unverified
}

// mayChange reports whether a signal may change a finding. A sender without a token cannot resolve,
// change or extend a finding that a verified sender reported. After that finding is resolved, any
// sender may report the problem again.
func mayChange(w *v1alpha1.KernelWhisper, s event.Signal) bool {
	overridesVerifiedSender := s.Unverified && Verified(&w.Status.FindingStatus, w.Spec.Unverified)
	reopensFinding := w.Status.Phase == v1alpha1.Resolved && !s.Resolved && s.Type != event.TypeCPUReported

	return !overridesVerifiedSender || reopensFinding
}
