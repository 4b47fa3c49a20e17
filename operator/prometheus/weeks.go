package prometheus

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

// This file keeps the week's values of the containers that have a problem or an active finding.

// memoryMargin is the factor between the largest working set and the needed memory limit.
const memoryMargin = 1.2

// weeks is the result of a poll. It is never changed.
type weeks map[finding.Container]knownWeek

type knownWeek struct {
	*verdict.Week
	// since is when the container was first wanted, or else when it went missing.
	since time.Time
}

// Week returns what Prometheus knows about a container, or nil if it shows no problem. It is safe for concurrent use.
func (p *Poller) Week(c finding.Container) *verdict.Week {
	known := p.weeks.Load()
	if known == nil {
		return &verdict.Week{IsUnknown: true}
	}
	return (*known)[c].Week
}

// pollWorkloads reads the metrics of all workloads, and passes the containers whose values have changed to the callback.
func (p *Poller) pollWorkloads(ctx context.Context, now time.Time, changed func(finding.Container)) error {
	stored, err := p.Workloads(ctx)
	if err != nil {
		return fmt.Errorf("reading the findings: %w", err)
	}

	exists := map[finding.Container]bool{}
	active := map[finding.Container]bool{}
	for _, w := range stored {
		exists[finding.ContainerIn(w)] = true
		if w.Status.Phase == v1alpha1.Active {
			active[finding.ContainerIn(w)] = true
		}
	}

	previous := ptr.Deref(p.weeks.Load(), nil)
	isWanted := func(c container, m *measurements) bool { return active[c.key()] || m.showsProblem() }
	all, err := p.readWorkloads(ctx, now, func(c container, m *measurements) bool {
		return isWanted(c, m) && previous[c.key()].isOutdated(m, now)
	})
	if err != nil {
		return err
	}

	p.last.Set(float64(now.Unix()))
	if len(all) == 0 { // An empty result may be an outage, so it ends no finding.
		return nil
	}

	next := weeks{}
	for c := range active {
		next.keepMissing(c, previous[c], now)
	}
	for c, m := range all {
		if isWanted(c, m) {
			next.take(c, m, previous[c.key()], now)
		}
	}
	p.weeks.Store(&next)

	for c, known := range next {
		if known.Week != previous[c].Week || !exists[c] { // The last attempt to store the finding may have failed.
			changed(c)
		}
	}
	return nil
}

// keepMissing marks the week of a container as unknown for a while, because missing data does not prove that a problem has ended.
func (w weeks) keepMissing(c finding.Container, previous knownWeek, now time.Time) {
	wait := goneAfter // A recurring workload gets more time, because it may run again.
	if !c.Workload.IsRecurring() {
		wait = endsAfter
	}

	switch {
	case previous.since.IsZero(), previous.Week != nil && !previous.IsUnknown:
		w[c] = knownWeek{&verdict.Week{IsUnknown: true}, now}
	case now.Sub(previous.since) < wait:
		w[c] = previous
	default:
		w[c] = knownWeek{since: previous.since}
	}
}

// take stores a container's measurements. Without their details, the previous values stay. So they do if only the
// need is missing, as after an outage of the exporters or of the rules.
func (w weeks) take(c container, m *measurements, previous knownWeek, now time.Time) {
	isKnown := previous.Week != nil && !previous.IsUnknown
	lacksNeed := m.NeededCPULimitCores == nil && m.CPULimitCores != nil && !m.budgetOff && !m.inherits
	hasOtherLimit := isKnown && !event.SameLimit(value(previous.Evidence.CPULimitCores), value(m.CPULimitCores))

	switch {
	case lacksNeed && !hasOtherLimit:
	case m.detailed && isKnown:
		w[c.key()] = knownWeek{m.week(c.kind, now), previous.since}
	case m.detailed:
		w[c.key()] = knownWeek{m.week(c.kind, now), now}
	case isKnown:
		w[c.key()] = previous
	}
}

// isOutdated reports whether the details must be read again. An idle container keeps its details, because deleted
// workloads also look idle for a week.
func (k knownWeek) isOutdated(m *measurements, now time.Time) bool {
	if k.Week == nil || k.IsUnknown {
		return true
	}

	is := m.week(k.Kind, now)
	was := &k.Evidence
	otherLimit := !event.SameLimit(value(was.CPULimitCores), value(m.CPULimitCores))
	otherNeed := !ptr.Equal(was.NeededCPULimitCores, m.NeededCPULimitCores) || !ptr.Equal(was.RunningCPULimitCores, m.RunningCPULimitCores)
	otherCaveats := was.RecommendedIsStep != m.RecommendedIsStep || was.WeekCovered != m.WeekCovered || !ptr.Equal(was.BudgetPercentage, m.BudgetPercentage)
	otherVerdict := k.CostlyCores != is.CostlyCores || k.MayLower != is.MayLower || k.IsExempt != is.IsExempt

	maxAge := refresh
	isNew := k.ReadAt.Sub(k.since) < usageStep // A usage that has just risen to the limit shows only later.
	if !m.isIdle() && (isNew || !ptr.Equal(was.Replicas, m.Replicas)) {
		maxAge = quickRefresh
	}

	return otherLimit || otherNeed || otherCaveats || otherVerdict || !was.LastRunAt.Equal(m.LastRunAt) || now.Sub(k.ReadAt) >= maxAge
}

func (m *measurements) showsProblem() bool {
	found, _ := m.week("", time.Time{}).Judge(value(m.CPULimitCores), "")
	return found != ""
}

func (m *measurements) week(kind string, now time.Time) *verdict.Week {
	hasUnprovenLimit := slices.ContainsFunc(m.needs, func(n need) bool { return n.step })
	knowsWholeWeek := m.WeekCovered && m.knownHours >= limit.WeekHours

	w := &verdict.Week{
		ReadAt:      now,
		Kind:        kind,
		Evidence:    m.WorkloadEvidence,
		CostlyCores: m.costlyCores,
		MayLower:    knowsWholeWeek && !m.recentUnknownDemand && !hasUnprovenLimit,
		IsExempt:    m.budgetOff || m.inherits,
	}
	if m.podLevel {
		w.Evidence.PodLimit = &v1alpha1.PodLimit{}
	}
	if workingSet := m.NeededMemoryRequestBytes; workingSet != nil {
		w.Evidence.NeededMemoryLimitBytes = new(memoryMargin * *workingSet)
	}
	return w
}
