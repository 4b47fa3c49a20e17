package harm

import (
	"slices"

	"github.com/kernel-gossip/kernel-gossip/internal/cause"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// This file has the only rule for the severity of CPU throttling. The rule rates one replica, whichever source
// measured it. A workload is as severe as its worst replica.

// The severities.
const (
	Info     v1alpha1.Severity = "info"
	Warning  v1alpha1.Severity = "warning"
	Critical v1alpha1.Severity = "critical"
)

// Throttling is everything that decides the severity. A nil value is unknown.
type Throttling struct {
	Impact  *v1alpha1.Impact
	Percent float64 // of the periods
	// ReportedPercent is the usage that the cluster's metrics show, in percent of the limit.
	ReportedPercent *float64
	UsedCores       *float64
	LimitCores      float64 // 0 if unknown
	// ThrottledCores is the throttled time per second, summed over CPUs. It is 0 if it is unknown.
	ThrottledCores float64

	// OnlyAtStart is true unless the throttling is known to outlast the container's start.
	OnlyAtStart      bool
	ExceedsOwnBudget bool
	CausedRestart    bool
	Batch            bool
	// RareRequests is true if requests explain the throttling, but are as rare as probes or scrapes.
	RareRequests bool
	// JustBegan is true until the exporter has measured long enough to say which work is throttled.
	JustBegan bool

	// Foreign is true if no exporter has judged the container, as with Pixie's reports. Harm is then unknown.
	Foreign bool
	// Last is the previous severity at the same limit, or empty. Its thresholds are lower, so that it does not flap.
	Last v1alpha1.Severity
}

// An Excuse is evidence that throttling is harmless.
type Excuse int

// The excuses.
const (
	NoExcuse Excuse = iota
	OnlyTheStart
	AlmostNoTime
	NearlyIdle
	BatchWork
	RareRequests
	JustBegan
)

// Severity rates the throttling.
func (t Throttling) Severity() v1alpha1.Severity {
	isHarmed := IsHarm(t.Impact)
	isExcused := t.Excuse() != NoExcuse
	// Work that nobody waits for has the highest share of throttled periods, so that share decides alone only if harm is unknown.
	mayBeCritical := isHarmed || (t.Foreign && !isExcused)

	isExtreme := mayBeCritical && t.Percent >= t.factorOf(Critical)*limit.CriticalPercent
	exceedsBudgetAfterStart := t.ExceedsOwnBudget && !t.OnlyAtStart
	isHeavyWithoutExcuse := !isExcused && t.isHeavy()

	switch {
	case t.CausedRestart || isExtreme:
		return Critical
	case isHarmed || exceedsBudgetAfterStart || isHeavyWithoutExcuse:
		return Warning
	}
	return Info
}

// Excuse returns why the throttling is harmless at any share of the periods.
func (t Throttling) Excuse() Excuse {
	switch {
	case IsHarm(t.Impact):
		return NoExcuse
	case t.OnlyAtStart:
		return OnlyTheStart
	case t.costsAlmostNoTime():
		return AlmostNoTime
	case t.isNearlyIdle():
		return NearlyIdle
	case t.Foreign: // The other excuses need to know that there is no harm.
		return NoExcuse
	case t.Batch:
		return BatchWork
	case t.RareRequests:
		return RareRequests
	case t.JustBegan:
		return JustBegan
	}
	return NoExcuse
}

// factorOf returns the factor for the thresholds of a severity.
func (t Throttling) factorOf(s v1alpha1.Severity) float64 {
	wasReached := MaxSeverity(t.Last, s) == t.Last
	if wasReached && !t.Foreign {
		return delay.ContinuingFactor
	}
	return 1
}

func (t Throttling) isHeavy() bool {
	factor := t.factorOf(Warning)
	isHidden := t.Percent >= factor*limit.NotablePercent && t.usageLooksHealthy()

	return t.Percent >= factor*limit.WarningPercent || isHidden
}

// usedShare returns the usage as a share of the limit. It prefers UsedCores, which covers the same window as the
// throttling. The reported usage can cover only the last 15 seconds.
func (t Throttling) usedShare() (share float64, known bool) {
	switch {
	case t.UsedCores != nil && t.LimitCores > 0:
		return *t.UsedCores / t.LimitCores, true
	case t.ReportedPercent != nil:
		return *t.ReportedPercent / 100, true
	}
	return 0, false
}

// usageLooksHealthy reports whether the usage hides the throttling.
func (t Throttling) usageLooksHealthy() bool {
	share, known := t.usedShare()
	return known && t.factorOf(Warning)*share < limit.HealthyUsagePercent/100.0
}

func (t Throttling) costsAlmostNoTime() bool {
	return t.ThrottledCores > 0 && t.UsedCores != nil && limit.Negligible(t.ThrottledCores, *t.UsedCores)
}

func (t Throttling) isNearlyIdle() bool {
	if t.UsedCores != nil { // Without a known limit, ReportedPercent is then a share of one core.
		return limit.NearlyIdle(*t.UsedCores, t.factorOf(Warning)*t.LimitCores)
	}
	return t.ReportedPercent != nil && limit.NearlyIdle(*t.ReportedPercent/100, 1)
}

// SeverityOfRestart rates a restart that the container did not intend.
func SeverityOfRestart(d cause.Diagnosis) v1alpha1.Severity {
	return Throttling{Impact: &v1alpha1.Impact{Type: v1alpha1.ImpactRestarts}, CausedRestart: d.Cause == cause.CPULimit}.Severity()
}

// MaxSeverity returns the higher severity. An empty severity is the lowest.
func MaxSeverity(a, b v1alpha1.Severity) v1alpha1.Severity {
	ascending := []v1alpha1.Severity{Info, Warning, Critical}
	if slices.Index(ascending, b) > slices.Index(ascending, a) {
		return b
	}
	return a
}
