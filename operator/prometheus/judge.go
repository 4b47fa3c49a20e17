package prometheus

import (
	"slices"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// memoryMargin is the factor between the largest working set and the needed memory limit.
const memoryMargin = 1.2

// reading is what a container's measurements show. Package verdict decides whether a reported problem
// becomes the workload's finding.
type reading struct {
	active v1alpha1.Finding // the problem that the poller last reported, if any
	found  v1alpha1.Finding // the problem that the measurements show; empty if the limit is fine
	known  bool             // false if the measurements are not sufficient
	// raised is true if the current limit is higher than the limit in the last report.
	raised bool
	// fits is true if the current limit reaches the recommended limit, or is so close to it that no
	// finding is justified.
	fits bool
}

// judge compares the measurements with the thresholds. The argument last is the problem that the
// poller last reported, or nil. While that problem lasts and the limit has not been raised, lower
// thresholds apply. That keeps the reports from flapping if a value is near a threshold.
func (m *measurements) judge(last *v1alpha1.Observation) reading {
	v := reading{known: true}
	current := value(m.CPULimitCores)
	if last != nil {
		before := last.Evidence.CPULimitCores
		v.active = last.Finding
		v.raised = before != nil && !covers(*before, current)
		m.keep(last.Evidence)
	}
	if current == 0 || m.budgetOff || m.inherits {
		return v
	}
	stillTooLow := !v.raised && (v.active == v1alpha1.LimitTooLow || v.active == v1alpha1.LimitUntold)
	backlog := m.backlogShare > limit.BacklogShare
	if stillTooLow && v.active == v1alpha1.LimitUntold {
		backlog = m.backlogShare > limit.StillBacklogShare || m.idle()
	}
	if m.NeededCPULimitCores == nil {
		if v.known = backlog; backlog {
			v.found = v1alpha1.LimitUntold
		}
		return v
	}
	recommended := *m.NeededCPULimitCores
	v.fits = !limit.TooLow(current, recommended, stillTooLow)
	if v.fits {
		if limit.TooHigh(current, recommended, v.active == v1alpha1.LimitTooHigh) && m.mayLower() {
			v.found = v1alpha1.LimitTooHigh
		}
		return v
	}
	if m.negligible(current) {
		return v
	}
	running := m.RunningCPULimitCores
	stillWarning := stillTooLow && !last.Evidence.StartupOnly
	m.StartupOnly = m.StartupCPULimitCores != nil && !limit.TooLow(current, value(running), stillWarning) && !covers(m.costlyShortRunCores, current)
	v.found = v1alpha1.LimitTooLow
	if backlog && (!m.StartupOnly || running == nil) {
		v.found = v1alpha1.LimitUntold
		m.RecommendedIsStep = m.RecommendedIsStep || limit.ExceedsStep(current, recommended)
	}
	return v
}

// covers reports whether the first limit is at least as high as the second, allowing for rounding.
func covers(cores, other float64) bool { return cores >= other || event.SameLimit(cores, other) }

// mayLower reports whether the data is sufficient to recommend a lower limit.
func (m *measurements) mayLower() bool {
	stricterBudget := m.UnappliedBudgetPercentage != nil && *m.UnappliedBudgetPercentage < value(m.BudgetPercentage)
	step := m.RecommendedIsStep || slices.ContainsFunc(m.recorded, func(r recommendation) bool { return r.step })
	return m.WeekCovered && m.knownHours >= limit.WeekHours && !m.recentBacklog && !step && !stricterBudget
}

// negligible reports whether the throttling at the current limit is known to cost almost no time.
func (m *measurements) negligible(current float64) bool {
	if m.costlyCores != nil {
		return !covers(*m.costlyCores, current)
	}
	// Without the recording rules, use the counters of the measured window.
	c, seconds := m.counts, value(m.PeriodSeconds)
	if c.throttledSeconds == nil || c.usedSeconds == nil || seconds == 0 || m.requestedBudget != nil && *m.requestedBudget < 100*limit.Budget {
		return false
	}
	if m.Replicas != nil {
		seconds *= float64(*m.Replicas)
	}
	return limit.Negligible(*c.throttledSeconds/seconds, *c.usedSeconds/seconds)
}

// keep retains the recommended limit from the last report's evidence if that evidence covers more
// hours than the measurements do. That happens if Prometheus is new or has lost its data. The
// operator must then not lower the limit or end the finding until Prometheus has a day of data.
func (m *measurements) keep(e v1alpha1.WorkloadEvidence) {
	if value(m.ObservedHours) >= min(value(e.ObservedHours), workload.Day)-1 || value(m.NeededCPULimitCores) > value(e.NeededCPULimitCores) || e.NeededCPULimitCores == nil {
		return
	}
	m.ObservedHours, m.NeededCPULimitCores, m.NeededCPULimitSource = e.ObservedHours, e.NeededCPULimitCores, e.NeededCPULimitSource
	m.RecommendedIsStep, m.StartupCPULimitCores, m.RunningCPULimitCores = e.RecommendedIsStep, e.StartupCPULimitCores, e.RunningCPULimitCores
	m.BudgetPercentage, m.Curve, m.backlogShare = e.BudgetPercentage, e.Curve, 0
	m.costlyCores = new(max(value(m.costlyCores), value(e.CPULimitCores)))
}

// evidence returns the measurements as the evidence for a finding, with the derived values filled
// in.
func (m *measurements) evidence(finding v1alpha1.Finding) v1alpha1.WorkloadEvidence {
	e := m.WorkloadEvidence
	if m.podLevel {
		e.PodLimit = advice.PodLimitOf(m.sharers, m.heirs)
	}
	if e.NeededMemoryRequestBytes != nil {
		e.NeededMemoryLimitBytes = new(memoryMargin * *e.NeededMemoryRequestBytes)
	}
	if finding == v1alpha1.LimitUntold {
		e.NeededCPULimitCores, e.NextCPULimitCores = nil, e.NeededCPULimitCores
	}
	switch {
	case e.RecommendedIsStep || e.StartupOnly: // The curve and the recommended limit are based on different periods.
		e.Curve = nil
	case finding != v1alpha1.LimitUntold:
		e.NeededCPULimitLowCores, e.NeededCPULimitHighCores = workload.Likely(e, m.curvePeriods)
	case e.NextCPULimitCores == nil:
		e.Curve = nil
	default: // If the demand is unknown, throttling at lower limits can't be predicted.
		e.Curve = []v1alpha1.CurvePoint{{LimitCores: *e.NextCPULimitCores, ThrottlePercentage: 100 * limit.Budget}}
	}
	return e
}
