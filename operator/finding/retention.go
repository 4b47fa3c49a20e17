package finding

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

// Retention defines how long objects are kept, and how long the last report of each source remains
// valid.
type Retention struct {
	// TTL is how long an object is kept after the last report of its problem. For a
	// PodBirthCertificate, the time counts from its creation. 0 keeps objects forever.
	TTL time.Duration
	// ResolvedTTL is how long a KernelWhisper is kept after its problem has ended. If it is 0, TTL
	// applies.
	ResolvedTTL time.Duration
	// Silence is how long a report of the exporter remains valid without being repeated. The
	// exporter renews a report every five minutes while the condition holds. If the exporter
	// is down or its node is removed, nothing else resolves its earlier reports. 0 disables the
	// timeout.
	Silence time.Duration
	// AlertSilence is how long an alert from Alertmanager remains valid without being repeated.
	// Alertmanager repeats alerts at every repeat_interval. Alertmanager does not resolve an alert
	// that was silenced, muted or inhibited in the meantime. Nor does it resolve an alert after
	// losing its notification log. 0 disables the timeout.
	AlertSilence time.Duration
	// ListeningSince is when this leader began to receive reports. Silence before that time does not count.
	ListeningSince time.Time
}

// silentAt returns the time at which a source's report expires if the report is not repeated. The
// zero time means never.
func (r Retention) silentAt(st *v1alpha1.KernelWhisperStatus, source *v1alpha1.SourceStatus) time.Time {
	if source.Active && source.EndsAt != nil {
		return source.EndsAt.Time
	}

	last := source.ObservedAt.Time
	silence := time.Duration(0)
	switch event.Source(source.Name) {
	case event.SourceEBPF:
		silence = r.Silence
		if st.LastSeen != nil && st.LastSeen.After(last) {
			last = st.LastSeen.Time // the event may have been delayed
		}
	case event.SourceAlertmanager:
		silence = r.AlertSilence
	case event.SourcePixie, event.SourceManual: // These sources have no timeout.
	}

	if silence == 0 || !source.Active {
		return time.Time{}
	}

	if r.ListeningSince.After(last) {
		last = r.ListeningSince
	}
	return last.Add(silence)
}

// SilentAt returns the earliest time at which a report about the finding expires. The zero time
// means never.
func (r Retention) SilentAt(w *v1alpha1.KernelWhisper) (first time.Time) {
	for i := range w.Status.Sources {
		at := r.silentAt(&w.Status, &w.Status.Sources[i])
		isEarliest := first.IsZero() || at.Before(first)
		if !at.IsZero() && isEarliest {
			first = at
		}
	}

	return first
}

// EndSilent ends the finding's reports that were not repeated in time, and reports whether it ended
// any. The finding becomes Resolved unless another source still reports the problem.
func (r Retention) EndSilent(w *v1alpha1.KernelWhisper, now time.Time) bool {
	if at := r.SilentAt(w); at.IsZero() || now.Before(at) {
		return false
	}

	r.endSilentSources(w, now)
	return true
}

// endSilentSources ends the expired reports, and resolves the finding if no active report remains.
func (r Retention) endSilentSources(w *v1alpha1.KernelWhisper, now time.Time) {
	message := ""
	for i := range w.Status.Sources {
		source := &w.Status.Sources[i]
		if at := r.silentAt(&w.Status, source); at.IsZero() || now.Before(at) {
			continue
		}
		source.Active = false
		message = "the exporter has not repeated it"
		if event.Source(source.Name) == event.SourceAlertmanager {
			message = "the alert has not been repeated"
			w.Status.Alerts = nil
		}
	}

	if hasActiveSource(&w.Status) {
		return
	}

	mayContinue := harm.Continues(w.Status.Impact)
	w.Status.SetPhase(v1alpha1.Resolved, v1alpha1.ReasonSilent, message, now)
	if peak := w.Status.Peak.DeepCopy(); peak != nil {
		peak.SourceSilent = mayContinue
		showImpact(w, peak)
	}
}

// ExpiresAt returns when to delete an object. The zero time means never.
func (r Retention) ExpiresAt(o metav1.Object) time.Time {
	if !IsOperators(o) {
		return time.Time{}
	}

	from := o.GetCreationTimestamp().Time
	ttl := r.TTL
	switch o := o.(type) {
	case *v1alpha1.KernelWhisper:
		if o.Status.LastSeen != nil {
			from = o.Status.LastSeen.Time
		}
		if o.Status.Phase == v1alpha1.Resolved && o.Status.ResolvedAt != nil && r.ResolvedTTL > 0 {
			from = o.Status.ResolvedAt.Time
			ttl = r.ResolvedTTL
		}
		if harm.HoldsPastHarm(o) && ttl > 0 {
			ttl = max(ttl, o.Status.Impact.LastSeen.Add(harm.PeakMemory).Sub(from))
		}
	case *v1alpha1.WorkloadWhisper: // ResolvedTTL does not apply, so that later rollouts can be compared.
		if o.Status.Reason() == v1alpha1.ReasonResizedInPlace {
			return time.Time{} // No source reports the template's limit, but the next rollout would restore it.
		}
		for _, t := range []*metav1.Time{o.Status.LastSeen, o.Status.ResolvedAt} {
			if t != nil && t.After(from) {
				from = t.Time
			}
		}
	}

	if ttl == 0 || from.IsZero() {
		return time.Time{}
	}

	return from.Add(ttl)
}
