package prometheus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/impact"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/internal/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// absent is a pseudo-finding for a workload that is missing from the query results. Missing data
// does not prove that the workload's problem has ended.
const absent v1alpha1.Finding = "absent"

// difference records that the measurements show a different finding than the last report does,
// and when that began. An empty finding means that the measurements show no problem.
type difference struct {
	finding v1alpha1.Finding
	since   time.Time
}

// idleState holds the values that can change while a workload has no running replica. The details
// of an idle container are queried only when this state changes, because deleted workloads also
// look idle for a week.
type idleState struct {
	lastRun     int64
	finding     v1alpha1.Finding
	recommended float64
}

func (m *measurements) idleState(v reading) idleState {
	return idleState{m.LastRunAt.Unix(), v.found, value(m.NeededCPULimitCores)}
}

// lastReport returns the problem that the poller last reported about a container, or nil. The poller
// ignores the other sources, and whether the finding is active. w may be nil.
func lastReport(w *v1alpha1.WorkloadWhisper) *v1alpha1.Observation {
	all := verdict.Observations(w)
	for i := range all {
		if o := &all[i]; o.Source == v1alpha1.ObservedByPrometheus && o.EndsAt == nil {
			return o
		}
	}
	return nil
}

func (p *Poller) pollWorkloads(ctx context.Context, now time.Time) error {
	stored, err := p.Workloads(ctx)
	if err != nil {
		return fmt.Errorf("reading the findings: %w", err)
	}
	byName := map[container]*v1alpha1.WorkloadWhisper{}
	for _, w := range stored {
		byName[container{w.Namespace, w.Spec.WorkloadKind, w.Spec.WorkloadName, w.Spec.ContainerName}.folded()] = w
	}

	all, err := p.read(ctx, now, func(c container, m measurements) bool { return p.needsDetails(c, &m, byName[c.folded()], now) })
	if err != nil {
		return err
	}
	p.last.Set(float64(now.Unix()))

	missing := maps.Clone(byName)
	for c, m := range all {
		delete(missing, c.folded())
		p.store(ctx, c, now, p.compare(c, m, byName[c.folded()], now)...)
	}
	maps.DeleteFunc(missing, func(_ container, w *v1alpha1.WorkloadWhisper) bool { return lastReport(w) == nil })
	if len(all) > 0 {
		p.endMissing(ctx, missing, now)
	}

	maps.DeleteFunc(p.differing, func(c container, _ difference) bool { return all[c] == nil && missing[c] == nil })
	maps.DeleteFunc(p.idle, func(c container, _ idleState) bool { return all[c] == nil })
	maps.DeleteFunc(p.reported, func(c container, _ time.Time) bool { return all[c] == nil })

	return nil
}

// endMissing withdraws the reports about containers that Prometheus has not shown for a while.
func (p *Poller) endMissing(ctx context.Context, missing map[container]*v1alpha1.WorkloadWhisper, now time.Time) {
	for c, w := range missing {
		wait := goneAfter
		if !w.Ref().IsRecurring() {
			wait = endsAfter
		}
		if p.lasts(c, absent, wait, now) {
			ended := c.report()
			ended.Finding = lastReport(w).Finding
			p.store(ctx, c, now, ended)
		}
	}
}

func (p *Poller) store(ctx context.Context, c container, now time.Time, reports ...workload.Report) {
	for _, r := range reports {
		switch err := p.Store.AcceptWorkload(ctx, r); {
		case errors.Is(err, event.ErrCapacity): // The store has logged this. An idle workload is tried again after its next run.
		case err != nil:
			delete(p.idle, c)
			p.Logger.WarnContext(ctx, "Failed to store a finding about a workload; retrying", "namespace", r.Namespace, "kind", r.Kind, "workload", r.Name, "err", err)
		case r.Finding != "":
			p.reported[c] = now
		}
	}
}

// needsDetails reports whether Poller.compare may return a report that needs the complete evidence.
func (p *Poller) needsDetails(c container, m *measurements, w *v1alpha1.WorkloadWhisper, now time.Time) bool {
	last := lastReport(w)
	v := m.judge(last)
	switch {
	case m.idle() && p.idle[c] == m.idleState(v):
		return false
	case awaitsEffect(w, m):
		return true
	case v.found == "":
		return false
	}
	return m.idle() || v.found != v.active || outdated(last, m, p.age(c, last, now))
}

// compare returns the reports that bring the poller's observation up to date with a container's
// measurements. w is nil if the container has no WorkloadWhisper.
func (p *Poller) compare(c container, m *measurements, w *v1alpha1.WorkloadWhisper, now time.Time) []workload.Report {
	last := lastReport(w)
	v := m.judge(last)
	if m.idle() && m.detailed {
		p.idle[c] = m.idleState(v)
	}
	var reports []workload.Report
	base := c.report()
	base.Started, base.Evidence = now, m.evidence(v.found)
	if awaitsEffect(w, m) && m.detailed {
		reports = append(reports, p.effect(base, m, w, now))
	}
	if !v.known {
		delete(p.differing, c)
		return reports
	}
	if v.found == "" {
		return append(reports, p.end(c, base, v, m, w, now)...)
	}
	base.Finding, base.Firing = v.found, true
	complete := m.detailed && base.Evidence.ThrottlePercentage != nil
	if v.found != v.active {
		if (p.lasts(c, v.found, beginsAfter, now) || m.idle()) && complete {
			delete(p.differing, c)
			reports = append(reports, base)
		}
		return reports
	}
	delete(p.differing, c)
	base.Started = last.Since.Time
	age := p.age(c, last, now)
	switch {
	case complete && (m.idle() || outdated(last, m, age)):
		reports = append(reports, base)
	case m.idle() && last.Evidence.ThrottlePercentage != nil && age >= idleRefresh:
		base.Evidence = last.Evidence
		base.Evidence.LastRunAt = m.LastRunAt
		reports = append(reports, base)
	}
	return reports
}

// end handles a container whose measurements show no problem. Once the problem has been absent for
// long enough, this method returns the report that withdraws it.
func (p *Poller) end(c container, r workload.Report, v reading, m *measurements, w *v1alpha1.WorkloadWhisper, now time.Time) []workload.Report {
	if w == nil {
		delete(p.differing, c)
		return nil
	}
	r.NoLimit = value(workload.CurrentLimit(w, m.WorkloadEvidence)) == 0
	wait := endsAfter
	switch {
	case v.active == "" && (!r.NoLimit || value(workload.Limit(w)) == 0):
		delete(p.differing, c)
		return nil
	case r.NoLimit: // Wait briefly, because a container that has just ended also shows no limit.
		wait = beginsAfter
	case m.budgetOff, v.raised && v.fits: // A user has fixed the problem, so resolve it at once.
		wait = 0
	case m.inherits, v.active == v1alpha1.LimitTooHigh && !lastReport(w).Evidence.WeekCovered: // The stored advice is not safe to follow.
		wait = 0
	}
	if !p.lasts(c, "", wait, now) {
		return nil
	}
	delete(p.differing, c)
	r.Finding = cmp.Or(v.active, w.Spec.Finding)
	return []workload.Report{r}
}

// awaitsEffect reports whether the limit has changed and w has no final measurement of the effect
// yet. w may be nil.
func awaitsEffect(w *v1alpha1.WorkloadWhisper, m *measurements) bool {
	if w == nil || m.CPULimitCores == nil || workload.Limit(w) == nil || !event.SameLimit(value(workload.CurrentLimit(w, m.WorkloadEvidence)), *m.CPULimitCores) {
		return false
	}
	n := len(w.Status.Changes)
	return !event.SameLimit(*workload.Limit(w), *m.CPULimitCores) || n > 0 && w.Status.Changes[n-1].MeasuredPercentage == nil
}

// effect returns a report of the throttling since the limit changed. The report is final after ten
// minutes at the new limit, or when the workload's run ends.
func (p *Poller) effect(r workload.Report, m *measurements, w *v1alpha1.WorkloadWhisper, now time.Time) workload.Report {
	wait := min(p.Window, effectAfter)
	settled := event.SameLimit(*workload.Limit(w), *m.CPULimitCores) && workload.Unmeasured(w, now.Add(-wait)) && value(m.PeriodSeconds) >= (wait-interval).Seconds()
	r.Firing, r.Interim, r.StopSeconds = true, !settled && !m.idle(), m.counts.meanThrottledSeconds()
	return r
}

// lasts reports whether the measurements have shown the given finding for at least the given
// duration. The timer starts over when the operator restarts.
func (p *Poller) lasts(c container, finding v1alpha1.Finding, wait time.Duration, now time.Time) bool {
	d, ok := p.differing[c]
	if !ok || d.finding != finding {
		d = difference{finding, now}
	}
	p.differing[c] = d
	return now.Sub(d.since) >= wait
}

// outdated reports whether a lasting problem must be reported again. It applies only to
// running containers.
func outdated(last *v1alpha1.Observation, m *measurements, age time.Duration) bool {
	differ := func(a, b *float64, share float64) bool {
		return math.Abs(value(a)-value(b)) > share*max(value(a), value(b))
	}
	e := &last.Evidence
	// The evidence of a new workload covers only a few minutes, so rewrite it whenever the measured
	// time has doubled.
	maxAge := max(idleRefresh, min(refresh, time.Duration(value(e.PeriodSeconds))*time.Second))
	if e.LastRunAt != nil {
		maxAge = idleRefresh
	}
	reportedHarm := impact.OfWorkload(owner.Ref{}, last.Finding, *e, nil)
	harmChanged := impact.HasChanged(reportedHarm, cmp.Or(m.AlertImpact, impact.None()))

	return age >= maxAge || harmChanged || differ(e.CPULimitCores, m.CPULimitCores, 0.02) ||
		differ(cmp.Or(e.NeededCPULimitCores, e.NextCPULimitCores), m.NeededCPULimitCores, 0) || differ(e.RunningCPULimitCores, m.RunningCPULimitCores, 0) ||
		e.RecommendedIsStep != m.RecommendedIsStep || e.StartupOnly != m.StartupOnly || e.WeekCovered != m.WeekCovered
}

// age returns the time since a problem was last reported. An unchanged report leaves the stored time
// as it is.
func (p *Poller) age(c container, last *v1alpha1.Observation, now time.Time) time.Duration {
	return min(now.Sub(last.ObservedAt.Time), now.Sub(p.reported[c]))
}
