// Package advice derives insights, a severity and recommendations from a signal. The results depend
// only on the signal, so equal signals produce equal texts.
//
// The severity of throttling depends on the share of CFS periods that were throttled:
//
//	critical  80% and more; the application is starved
//	warning   50% and more, 25% while metrics report less than 60%, or any share that delays requests
//	info      less; also if throttling costs almost no time or may occur only at startup
//
// The load of other workloads on the node affects neither the severity nor the first
// recommendation.
//
// The severity of CPU starvation depends on the share of time that runnable threads waited for a
// CPU. It is critical at 80% or more, warning at 50% or more, and info otherwise.
//
// The severity of memory pressure depends on the share of time that the container was stalled on
// memory. It is critical at 60% or more, or after an OOM kill. It is warning at 10% or more, and
// info otherwise.
//
// The severity of a pod start is warning if a container never reached its entrypoint, or if the
// start took 30 s or more. Otherwise, it is info.
package advice

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// These are aliases of the API's types. In a Recommendation, SuggestedValue is empty if the
// evidence supports no value. Predicted is nil if there is no prediction, and Command is empty if
// the running pod can't be changed.
type (
	Severity       = v1alpha1.Severity
	Confidence     = v1alpha1.Confidence
	Recommendation = v1alpha1.Recommendation
	Predicted      = v1alpha1.PredictedRatio
)

// The severities.
const (
	Info     Severity = "info"
	Warning  Severity = "warning"
	Critical Severity = "critical"
)

// The confidence levels.
const (
	High   Confidence = "high"
	Medium Confidence = "medium"
	Low    Confidence = "low"
)

// The actions.
const (
	IncreaseCPULimits      = "increase_cpu_limits"
	ReviewResourceRequests = "review_resource_requests"
	ReduceParallelism      = "reduce_parallelism"
	AllowBurst             = "allow_burst"
	RemoveCPULimit         = "remove_cpu_limit"
	RaiseAndRemeasure      = "raise_and_remeasure"
	DecreaseCPULimits      = "decrease_cpu_limits"
	SpreadLoad             = "spread_load"
	ReviewDisk             = "review_disk"
	ReviewPodQuota         = "review_pod_quota"
)

// These are short names for thresholds.
const (
	starving = limit.CriticalPercent
	severe   = limit.WarningPercent
	notable  = limit.NotablePercent
	healthy  = limit.HealthyUsagePercent
	busy     = limit.BusyUsagePercent
)

const starvation = "Application experiencing severe resource starvation"

// Advice is the interpretation of a finding.
type Advice struct {
	Insights        []string
	Severity        Severity
	Recommendations []Recommendation
	// ReportedPercent is the usage that the cluster's metrics report, in percent of the limit. If
	// the limit is unknown, the usage is in percent of one core. The field is nil if no usage is
	// reported.
	ReportedPercent *float64
	// ReportedPercentOfLimit is nil if the limit is unknown.
	ReportedPercentOfLimit *float64
}

// For returns the advice for a finding. It never fails, but gives less advice if the evidence is
// sparse. A resolved finding gets no recommendation. No limit is ever lowered, because a pod's
// evidence covers less than a week. Advice on an unverified report is marked as unverified and has no commands.
func For(f Finding) Advice {
	a := interpret(f)
	a.ReportedPercent, a.ReportedPercentOfLimit = round(a.ReportedPercent, 2), round(a.ReportedPercentOfLimit, 2)
	return shown(a, f.Unverified)
}

func interpret(f Finding) Advice {
	switch {
	case f.AlertName != "" && !f.Resolved:
		return alert(f)
	case f.SignalType == event.TypeCPUThrottle && f.Evidence.ThrottlePercentage != nil:
		return throttle(f)
	case f.Resolved:
		return Advice{Severity: Info, Insights: []string{"The problem has ended"}}
	case f.SignalType == event.TypeCPUStarvation:
		return starved(f)
	case f.SignalType == event.TypeMemoryPressure:
		return memory(f)
	case f.SignalType == event.TypeNetworkIssue:
		return network(f)
	case f.SignalType == event.TypeSecurityEvent:
		return security(f)
	case f.SignalType == event.TypeContainerRestart:
		return restarted(f)
	}
	return Advice{Severity: Info}
}

func throttle(f Finding) Advice {
	e := &f.Evidence
	v := viewOf(e)
	a := Advice{Severity: Info, ReportedPercent: v.reported, ReportedPercentOfLimit: v.reportedOfLimit}
	isOver := v.throttled == 0 && !delaysRequests(e) // Requests are judged over a longer time.
	if f.Resolved || isOver {
		a.Insights = append([]string{fmt.Sprintf("CPU throttling has ended: %.1f%% throttled", v.throttled)}, changed(f.LimitChange)...)
		return a
	}
	a.Insights = append(delayed(e), fmt.Sprintf("CPU throttling detected: %.1f%% throttled", v.throttled))
	switch {
	case v.reported == nil, v.reportedOfLimit != nil && *v.reportedOfLimit >= busy:
	case v.reportedOfLimit == nil && *v.reported > 100:
		a.Insights = append(a.Insights, fmt.Sprintf("Metrics show %.2f cores in use, kernel shows %.0f%% throttled", *e.ReportedCPUCores, v.throttled))
	default:
		a.Insights = append(a.Insights, fmt.Sprintf("Metrics show %.0f%% usage, kernel shows %.0f%% throttled", *v.reported, v.throttled))
	}
	a.Insights = append(a.Insights, PodLimitInsights(e.PodLimit)...)
	a.Insights = append(a.Insights, secondOpinions(e, v)...)
	a.Insights = append(a.Insights, changed(f.LimitChange)...)
	switch {
	case e.Starting:
		a.Insights = append(a.Insights, "The container is starting. This becomes a warning if the throttling continues after the start, or if the container restarts.")
	case v.throttled < starving && delaysRequests(e):
		a.Severity = Warning
	case v.denied != nil && *v.denied > 0 && v.used != nil && limit.Negligible(*v.denied, *v.used):
		a.Insights = append(a.Insights, "The throttling costs almost no time")
	case v.throttled >= starving:
		a.Severity = Critical
		a.Insights = append(a.Insights, starvation)
	case v.throttled >= severe,
		v.throttled >= notable && v.reported != nil && *v.reported < healthy:
		a.Severity = Warning
	}
	if v.denied != nil && *v.denied > 0 {
		a.Insights = append(a.Insights, fmt.Sprintf("Threads were throttled for %.1f s in %.0f s, summed over CPUs", *e.ThrottledSeconds, *e.PeriodSeconds))
	}
	a.Insights = append(a.Insights, unmeasuredDelay(e)...)
	a.Insights = append(a.Insights, idle(e)...)
	if v.throttled >= notable && enoughInThePast(e) {
		a.Insights = append(a.Insights, limit.RecentThrottlingReason)
	}
	a.Recommendations = limits(f, v)

	// Report CPU waits only if the throttling is light, because heavy throttling itself causes
	// waits.
	if wait := e.RunqueueWaitPercent; wait != nil && *wait >= severe && v.throttled < notable {
		a.Insights = append(a.Insights, waitShare(*wait))
		if !slices.ContainsFunc(a.Recommendations, func(r Recommendation) bool { return r.Action == SpreadLoad }) {
			a.Recommendations = append(a.Recommendations, spread())
		}
	}
	return a
}

// idle returns an insight about whether other workloads used the CPU while the container was
// throttled.
func idle(e *v1alpha1.Evidence) []string {
	switch {
	case e.ThrottledIdlePercent == nil:
		return nil
	case nodeIsBusy(e):
		return []string{fmt.Sprintf("Other workloads used the CPU for %.0f%% of the throttled time", 100-*e.ThrottledIdlePercent)}
	}
	return []string{fmt.Sprintf("The CPU was idle for %.0f%% of the throttled time", *e.ThrottledIdlePercent)}
}

// nodeIsBusy reports whether other workloads used the CPU for most of the throttled time.
func nodeIsBusy(e *v1alpha1.Evidence) bool {
	return e.ThrottledIdlePercent != nil && *e.ThrottledIdlePercent < event.NeedlessPercent
}

// limits returns the recommendations against throttling. A higher limit comes first, regardless of
// the load on the node.
func limits(f Finding, v view) []Recommendation {
	e := &f.Evidence
	if f.inherits() {
		return []Recommendation{{Action: IncreaseCPULimits, Confidence: Medium, Reason: InheritedLimit}}
	}
	if f.throttledByPod() {
		return []Recommendation{{Action: ReviewPodQuota, Confidence: Medium, Reason: podQuota}}
	}
	var all []Recommendation
	if d := f.decide(nil); d.origin != sufficient {
		all = append(all, f.raise(d))
	}
	all = append(all, recommendFewerThreads(f, v)...)
	all = append(all, bursts(f, v)...)
	// A cgroup outside of pods has no requests. Usage under throttling is only a lower bound, so it
	// never justifies a lower request.
	if f.CgroupPath == "" && (v.kernelUsed == 0 || limit.Fine(v.kernelUsed) >= *cmp.Or(e.CPURequestCores, new(0.0))) {
		all = append(all, requests(e))
	}
	if nodeIsBusy(e) {
		all = append(all, spread())
	}
	return all
}

// secondOpinions compares the average CPU usage from other sources with the cluster's metrics. It
// returns an insight for each source that differs by more than 10%. If the cluster's metrics report
// no usage, every source gets an insight.
func secondOpinions(e *v1alpha1.Evidence, v view) []string {
	var lines []string
	for _, r := range e.Reported {
		if e.ReportedCPUCores != nil && math.Abs(r.CPUCores-*e.ReportedCPUCores) <= 0.1*max(r.CPUCores, *e.ReportedCPUCores) {
			continue
		}
		line := fmt.Sprintf("%s shows %.2f cores", observer(r.Source), r.CPUCores)
		if v.limit != nil {
			line += fmt.Sprintf(" (%.0f%% of the limit)", 100*r.CPUCores / *v.limit)
		}
		if r.PeriodSeconds != nil {
			line += fmt.Sprintf(" over %.0f s", *r.PeriodSeconds)
		}
		if e.ReportedCPUCores != nil {
			line += fmt.Sprintf(", metrics show %.2f", *e.ReportedCPUCores)
		}
		lines = append(lines, fmt.Sprintf("%s, kernel shows %.0f%% throttled", line, v.throttled))
	}
	return lines
}

func observer(source v1alpha1.Source) string {
	if event.Source(source) == event.SourcePixie {
		return "Pixie"
	}
	return string(source)
}

// view holds values that are derived from the evidence. A nil value is unknown.
type view struct {
	throttled       float64  // % of periods
	limit           *float64 // cores
	reported        *float64 // reported usage in % of the limit, or of one core if the limit is unknown
	reportedOfLimit *float64
	used            *float64 // usage in cores: the kernel's measurement if there is one, otherwise the reported usage
	kernelUsed      float64  // usage in cores as the kernel measured it; 0 if unknown
	denied          *float64 // throttled seconds per second, summed over CPUs
}

func viewOf(e *v1alpha1.Evidence) view {
	v := view{throttled: *e.ThrottlePercentage, limit: e.CPULimitCores, used: cmp.Or(e.ActualCPUCores, e.ReportedCPUCores), reportedOfLimit: e.ReportedPercentOfLimit}
	v.kernelUsed = *cmp.Or(e.ActualCPUCores, new(0.0))
	if v.limit == nil && e.ReportedCPUCores != nil && e.ReportedPercentOfLimit != nil && *e.ReportedPercentOfLimit > 0 && *e.ReportedCPUCores > 0 {
		v.limit = new(*e.ReportedCPUCores / *e.ReportedPercentOfLimit * 100)
	}
	if v.reportedOfLimit == nil && v.limit != nil && e.ReportedCPUCores != nil {
		v.reportedOfLimit = new(100 * *e.ReportedCPUCores / *v.limit)
	}
	v.reported = v.reportedOfLimit
	if v.reported == nil && e.ReportedCPUCores != nil {
		v.reported = new(100 * *e.ReportedCPUCores)
	}
	if e.ThrottledSeconds != nil && e.PeriodSeconds != nil && *e.PeriodSeconds > 0 {
		v.denied = new(*e.ThrottledSeconds / *e.PeriodSeconds)
	}
	return v
}

func requests(e *v1alpha1.Evidence) Recommendation {
	r := Recommendation{Action: ReviewResourceRequests, Confidence: Low,
		Reason: "The CPU request determines where the pod is scheduled, and how much CPU it gets on a busy node. Compare the request with the usage that the kernel measures, because throttling lowers the average."}
	if e.ActualCPUCores != nil && *e.ActualCPUCores > 0 {
		r.SuggestedValue, r.Confidence = Quantity(*e.ActualCPUCores), Medium
		r.Reason = fmt.Sprintf("The CPU request determines where the pod is scheduled, and how much CPU it gets on a busy node. Request at least %s, because the container uses %s while it is throttled.",
			r.SuggestedValue, limit.Format(*e.ActualCPUCores))
	}
	return r
}

// counted formats n with the singular or plural form of a noun.
func counted(n float64, one, more string) string {
	if n == 1 {
		more = one
	}
	return fmt.Sprintf("%.0f %s", n, more)
}

// named returns generic advice that lists the evidence's values by name.
func named(what string, values map[string]float64) Advice {
	const most = 8 // an insight should fit on one line
	var parts []string
	for i, name := range slices.Sorted(maps.Keys(values)) {
		if i == most {
			parts = append(parts, fmt.Sprintf("and %d more", len(values)-most))
			break
		}
		parts = append(parts, fmt.Sprintf("%s %.6g", strings.ReplaceAll(name, "_", " "), values[name]))
	}
	return Advice{Severity: Warning, Insights: []string{what + ": " + strings.Join(parts, ", ")}}
}

// Quantity formats a recommended CPU limit or request. Values below 100m are rounded up to a
// multiple of 10m, and larger values to a multiple of 50m.
func Quantity(cores float64) string { return limit.FineQuantity(cores) }
