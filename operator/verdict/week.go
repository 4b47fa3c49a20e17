package verdict

import (
	"cmp"
	"time"

	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// weekOutlastsPrometheus is how long the stored values of a week count if the operator no longer queries Prometheus.
const weekOutlastsPrometheus = 2*RenewAfter + grace

// Week has what Prometheus knows about a container in the last week.
type Week struct {
	// IsUnknown is true if Prometheus has not answered yet. The other fields are then empty.
	IsUnknown bool
	ReadAt    time.Time
	// Kind is the workload's kind, as the metrics spell it.
	Kind string
	// Evidence has the highest need of any replica, and the current limit according to the metrics.
	Evidence v1alpha1.WorkloadEvidence
	// CostlyCores is the highest limit that the exporters found too low, or 0.
	CostlyCores float64
	// MayLower is true if the demand was known for the whole week.
	MayLower bool
	// IsExempt is true if the container has no limit of its own, or accepts any throttling.
	IsExempt bool
}

// Judge returns the problem that the week shows at a limit, or "". While a finding is active, lower thresholds keep it
// from flapping.
func (w *Week) Judge(cores float64, active v1alpha1.Finding) (_ v1alpha1.Finding, startupOnly bool) {
	e := &w.Evidence
	if cores == 0 || w.IsExempt || e.NeededCPULimitCores == nil {
		return "", false
	}

	wasTooHigh := active == v1alpha1.LimitTooHigh
	if !limit.TooLow(cores, *e.NeededCPULimitCores, active != "" && !wasTooHigh) {
		if w.MayLower && limit.TooHigh(cores, *e.NeededCPULimitCores, wasTooHigh) {
			return v1alpha1.LimitTooHigh, false
		}
		return "", false
	}

	// The exporters have decided whether throttling is costly. A slow start is not, unless the run ends with it.
	const isActive = false
	isCostly := w.CostlyCores >= cores || event.SameLimit(w.CostlyCores, cores)
	fitsAfterStartup := e.StartupCPULimitCores != nil && !limit.TooLow(cores, ptr.Deref(e.RunningCPULimitCores, 0), isActive)
	if !isCostly && !fitsAfterStartup {
		return "", false
	}
	return v1alpha1.LimitTooLow, !isCostly
}

func (w *Week) isFresh(now time.Time) bool { return now.Sub(w.ReadAt) < RenewAfter+grace }

// addValues adds what the pods can't know. w may be nil.
func (w *Week) addValues(to *v1alpha1.WorkloadEvidence) {
	from := ptr.Deref(w, Week{}).Evidence

	to.ObservedHours = from.ObservedHours
	to.WeekCovered = from.WeekCovered
	to.RecentCPUUsageCores = from.RecentCPUUsageCores
	to.EarlierCPUUsageCores = from.EarlierCPUUsageCores
	to.CPURequestCores = from.CPURequestCores
	to.NeededCPURequestCores = from.NeededCPURequestCores
	to.CPUWaitPercentage = from.CPUWaitPercentage
	to.MemoryLimitBytes = from.MemoryLimitBytes
	to.NeededMemoryLimitBytes = from.NeededMemoryLimitBytes
	to.NeededMemoryRequestBytes = from.NeededMemoryRequestBytes
	to.MemoryLimitHits = from.MemoryLimitHits
}

// chooseWeek returns the week that counts, or nil. An outage of Prometheus ends no finding, and neither does the loss of
// its data until it has a day again. The stored values then count.
func (in Input) chooseWeek(podsAreLive bool) *Week {
	if !in.wasActive() {
		if in.Week == nil || in.Week.IsUnknown {
			return nil
		}
		return in.Week
	}

	stored := recallWeek(in.Previous)
	switch week := in.Week; {
	case !in.Polled && !podsAreLive && in.Now.Sub(LastSeen(in.Previous)) < weekOutlastsPrometheus:
		return stored
	case week == nil:
		return nil
	case week.IsUnknown, hasLostData(week, stored):
		return stored
	}
	return in.Week
}

// recallWeek returns the values of the week in an active finding. Its need is the week's only if the finding says so.
func recallWeek(w *v1alpha1.WorkloadWhisper) *Week {
	week := &Week{Evidence: w.Spec.Evidence, MayLower: w.Spec.Finding == v1alpha1.LimitTooHigh && w.Spec.Evidence.WeekCovered}
	e := &week.Evidence
	e.NeededCPULimitCores = cmp.Or(e.NeededCPULimitCores, e.NextCPULimitCores)
	e.NextCPULimitCores = nil

	switch {
	case !wasFromWeek(w):
		e.NeededCPULimitCores = nil
	case !e.StartupOnly && w.Spec.Finding != v1alpha1.LimitTooHigh:
		week.CostlyCores = ptr.Deref(e.CPULimitCores, 0)
	}
	return week
}

func hasLostData(week, stored *Week) bool {
	const hoursPerDay = 24
	requiredHours := min(ptr.Deref(stored.Evidence.ObservedHours, 0), hoursPerDay) - 1
	needsLess := ptr.Deref(week.Evidence.NeededCPULimitCores, 0) <= ptr.Deref(stored.Evidence.NeededCPULimitCores, 0)

	return stored.Evidence.NeededCPULimitCores != nil && !week.IsExempt && needsLess && ptr.Deref(week.Evidence.ObservedHours, 0) < requiredHours
}

// wasFromWeek reports whether a stored finding has its limit from the week. Earlier releases also took it from alerts.
func wasFromWeek(w *v1alpha1.WorkloadWhisper) bool {
	reason := w.Status.Reason()
	return reason != v1alpha1.ReasonPodFindings && reason != v1alpha1.ReasonResizedInPlace
}

// judgeWeek returns the problem that the week shows at the current limit, or nil.
func (s state) judgeWeek() *v1alpha1.Observation {
	if s.week == nil || s.limit == nil {
		return nil
	}

	week := *s.week
	var active v1alpha1.Finding
	switch {
	case !s.wasActive() || !wasFromWeek(s.Previous):
	case s.awaitsMeasurement() && week.CostlyCores > 0:
		week.CostlyCores = max(week.CostlyCores, *s.limit) // A limit below the week's need counts as too low until it has been tried.
	default:
		active = s.Previous.Spec.Finding
	}

	found, startupOnly := week.Judge(*s.limit, active)
	isUnsafe := found == v1alpha1.LimitTooHigh && (s.PodIsThrottled || s.hasOtherBudget(week.Evidence))
	if found == "" || isUnsafe {
		return nil
	}

	o := &v1alpha1.Observation{Source: v1alpha1.ObservedByPrometheus, Finding: found, Reporter: event.Operator, Evidence: week.Evidence}
	o.Evidence.CPULimitCores = s.limit
	o.Evidence.StartupOnly = startupOnly
	if week.ReadAt.IsZero() { // The stored finding stands in for the week.
		o.Reporter = s.Previous.Status.Reporter
		o.Unverified = s.Previous.Spec.Unverified
	}
	return o
}

func (s state) weekNeedsMore() bool {
	return s.ofWeek != nil && s.ofWeek.Finding != v1alpha1.LimitTooHigh
}

// awaitsMeasurement reports whether no pod has run at the current limit for long, and that limit is no measured need.
func (s state) awaitsMeasurement() bool {
	c := LastChange(s.Previous)
	if !event.SameLimit(*s.limit, ptr.Deref(LastLimit(s.Previous), *s.limit)) {
		return true
	}

	return c != nil && c.MeasuredPercentage == nil && (s.awaitsNextRun() || s.Now.Sub(c.ObservedAt.Time) < finalAfter)
}

// hasOtherBudget reports whether a need is not for the workload's budget. The exporters apply a budget only while a
// container is throttled.
func (in Input) hasOtherBudget(e v1alpha1.WorkloadEvidence) bool {
	return in.BudgetPercentage > 0 && in.BudgetPercentage != ptr.Deref(e.BudgetPercentage, 100*limit.Budget)
}
