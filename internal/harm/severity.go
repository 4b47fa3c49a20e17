package harm

import (
	"cmp"
	"slices"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/cause"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// This file has the only rule for the severity of harm. The rule rates one replica, whichever source
// measured it. A workload is as severe as its worst replica.

// The severities.
const (
	Info     v1alpha1.Severity = "info"
	Warning  v1alpha1.Severity = "warning"
	Critical v1alpha1.Severity = "critical"
)

// These percentages replace limit.CriticalPercent for stalls on memory, and for failing traffic.
const (
	CriticalStallPercent   = 60
	CriticalTrafficPercent = 25
)

// Problem is everything that decides a severity. A nil value is unknown.
type Problem struct {
	Impact *v1alpha1.Impact
	// Percent is the share of throttled periods, of stalled time, or of dropped connections.
	Percent float64
	// CriticalPercent is the Percent from which harm is critical. The default is limit.CriticalPercent.
	CriticalPercent float64

	// The remaining fields apply only to throttling.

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

	// Foreign is true if no exporter could judge the container, as with Pixie's reports or without probes. Harm is then unknown.
	Foreign bool
	// Last is the previous severity at the same limit, or empty. Once it is critical, a lower threshold keeps it from flapping.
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
)

// Severity rates the problem. The share of throttled periods predicts harm badly, so it decides alone only if harm is unknown.
func (p Problem) Severity() v1alpha1.Severity {
	isHarmed := IsHarm(p.Impact)
	mayBeHarmed := p.Foreign && p.Excuse() == NoExcuse
	exceedsBudgetAfterStart := p.ExceedsOwnBudget && !p.OnlyAtStart

	switch {
	case p.CausedRestart, TypeOf(p.Impact) == v1alpha1.ImpactOOMKills, (isHarmed || mayBeHarmed) && p.isExtreme():
		return Critical
	case isHarmed, exceedsBudgetAfterStart, mayBeHarmed && p.isHeavy():
		return Warning
	}
	return Info
}

// Excuse returns why the throttling is harmless at any share of the periods.
func (p Problem) Excuse() Excuse {
	switch {
	case IsHarm(p.Impact):
		return NoExcuse
	case p.OnlyAtStart:
		return OnlyTheStart
	case p.costsAlmostNoTime():
		return AlmostNoTime
	case p.isNearlyIdle():
		return NearlyIdle
	}
	return NoExcuse
}

func (p Problem) isExtreme() bool {
	critical := cmp.Or(p.CriticalPercent, limit.CriticalPercent)
	if p.Last == Critical && !p.Foreign {
		return p.Percent >= delay.ContinuingFactor*critical
	}
	return p.Percent >= critical
}

func (p Problem) isHeavy() bool {
	isHidden := p.Percent >= limit.NotablePercent && p.usageLooksHealthy()
	return p.Percent >= limit.WarningPercent || isHidden
}

// usedShare returns the usage as a share of the limit. It prefers UsedCores, which covers the same window as the
// throttling. The reported usage can cover only the last 15 seconds.
func (p Problem) usedShare() (share float64, known bool) {
	switch {
	case p.UsedCores != nil && p.LimitCores > 0:
		return *p.UsedCores / p.LimitCores, true
	case p.ReportedPercent != nil:
		return *p.ReportedPercent / 100, true
	}
	return 0, false
}

// usageLooksHealthy reports whether the usage hides the throttling.
func (p Problem) usageLooksHealthy() bool {
	share, known := p.usedShare()
	return known && share < limit.HealthyUsagePercent/100.0
}

func (p Problem) costsAlmostNoTime() bool {
	return p.ThrottledCores > 0 && p.UsedCores != nil && limit.Negligible(p.ThrottledCores, *p.UsedCores)
}

func (p Problem) isNearlyIdle() bool {
	if p.UsedCores != nil { // Without a known limit, ReportedPercent is then a share of one core.
		return limit.NearlyIdle(*p.UsedCores, p.LimitCores)
	}
	return p.ReportedPercent != nil && limit.NearlyIdle(*p.ReportedPercent/100, 1)
}

// SeverityOfRestart rates a restart that the container did not intend.
func SeverityOfRestart(d cause.Diagnosis) v1alpha1.Severity {
	return Problem{Impact: &v1alpha1.Impact{Type: v1alpha1.ImpactRestarts}, CausedRestart: d.Cause == cause.CPULimit}.Severity()
}

// MaxSeverity returns the higher severity. An empty severity is the lowest.
func MaxSeverity(a, b v1alpha1.Severity) v1alpha1.Severity {
	ascending := []v1alpha1.Severity{Info, Warning, Critical}
	if slices.Index(ascending, b) > slices.Index(ascending, a) {
		return b
	}
	return a
}

// BecameUrgent reports whether a severity rose above info.
func BecameUrgent(before, after v1alpha1.Severity) bool {
	return before == Info && MaxSeverity(Info, after) != Info
}
