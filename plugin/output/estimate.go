package output

import (
	"cmp"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
)

func limitToTry(w *source.Workload) string {
	switch {
	case w.EstimatedLimitCores != nil:
		return "about " + formatCores(w.EstimatedLimitCores)
	case hasFirstStep(w):
		return "about " + formatCores(w.Row.FirstStep)
	case w.LimitLowerBoundCores != nil:
		return "more than " + formatCores(w.LimitLowerBoundCores)
	}
	return ""
}

// caveat qualifies an estimate, or explains why there is no estimate. The label appears in the
// wide table, and the text appears below that table and in the answer about one workload.
type caveat struct{ label, text string }

func listCaveats(w *source.Workload) []caveat {
	var all []caveat
	add := func(applies bool, label, text string) {
		if applies {
			all = append(all, caveat{label, text})
		}
	}

	r := w.Row
	earlier := w.Row.Verdict == survey.ThrottledEarlier
	add(r.Restarting, "(restarts)",
		"The container is restarting. Throttling can cause that, because it makes probes time out.")
	add(earlier, "(earlier)",
		"The container was throttled outside of the measurement, perhaps only during its startup.")
	add(r.SinceStart && !earlier, "(since start)",
		"The measurement is incomplete or has too few CPU periods, so the estimate uses the counters since the start, including the startup.")
	add(r.DuringStartup && !r.SinceStart, "(startup)",
		"The measurement includes the container's first five minutes. The container may need less CPU later.")
	add(r.Verdict == survey.BrieflyThrottled, "(few periods)",
		fmt.Sprintf("The container ran in fewer than %d CPU periods, so the values are rough.", limit.EstimateMinPeriods))
	add(r.ShortHistory, "(short history)", shortHistory+".")
	add(r.PodOnly, "(lower bound)",
		"Only the pod's cgroup has counters for this time. The container may be throttled more, and may need more than the estimate.")
	add(r.Summed, "(sum)",
		"The values are for all containers of the pod together. The counters do not show which container needs the higher limit.")
	add(w.EstimateIsStep, "(step)",
		"The estimate is capped, and may not be enough. Measure again after you raise the limit.")
	add(r.RequestEqualsLimit, "(request)",
		"The CPU request equals the limit. Keep the request, because a higher request needs room on the node. A Guaranteed pod then becomes Burstable.")
	add(r.AbovePodLimit, "(pod limit)",
		"The estimate exceeds the pod-level CPU limit. Raise that limit in spec.resources too.")
	add(r.AboveNode, "(node)",
		"The estimate exceeds the node's allocatable CPUs, so a pod that requests as much cannot be scheduled there.")
	add(r.NodeUnknown, "(node unknown)",
		"The node's number of CPUs is unknown, so the estimate may exceed that number.")
	poolCaveat := limit.PoolCaveat(r.Limit, ptr.Deref(w.EstimatedLimitCores, ptr.Deref(r.FirstStep, 0)))
	add(poolCaveat != "", "(threads)", poolCaveat)
	add(r.LargeShare, "(large)", "The estimate is at least half of the node's CPUs.")
	add(hasFirstStep(w), "(missing metric)",
		"This limit is a step, so measure again after you set it. Above 50% throttling, an estimate needs container_cpu_cfs_throttled_seconds_total, which kube-prometheus-stack drops by default.")
	return all
}

// hasRoughEstimate reports whether the limit to try is a step, or is based on little or untypical data.
func hasRoughEstimate(w *source.Workload) bool {
	if w.EstimatedLimitCores == nil {
		return hasFirstStep(w)
	}

	r := w.Row
	littleData := r.Verdict == survey.BrieflyThrottled || r.ShortHistory || r.PodOnly || r.Summed
	untypical := r.Restarting || r.SinceStart || r.DuringStartup

	return w.EstimateIsStep || littleData || untypical
}

// hasFirstStep reports whether the row has a provisional limit instead of an estimate, because the metric of
// throttled seconds is missing.
func hasFirstStep(w *source.Workload) bool { return w.Row.FirstStep != nil }

const shortHistory = "Prometheus has at most 12 hours of data about the current limit, so a daily peak may be missing"

const aboutEstimates = "is an estimate from cAdvisor's counters. It is usually enough, and often more than is needed."

// surveyHeadline says in one line whether the container is throttled.
func surveyHeadline(w *source.Workload) string {
	usage := ""
	if w.UsageCores != nil {
		usage = ", usage " + formatCores(w.UsageCores)
	}

	state := "is throttled in " + formatPercent(w.ThrottlePercentage) + " of CPU periods"
	if w.ThrottlingIsLowerBound {
		state = "is throttled in at least " + formatPercent(w.ThrottlePercentage) + " of CPU periods"
	}
	if isListedForItsPast(w) {
		state = "was throttled in " + formatPercent(w.ThrottlePercentageSinceStart) + " of CPU periods since its start"
	}
	if w.Row.Restarting && w.Row.Restarts > 0 {
		state += " and has had " + printable.Count(w.Row.Restarts, "restart")
	}

	switch w.Row.Verdict {
	case survey.Unlimited:
		return fmt.Sprintf("Container %s has no CPU limit%s.", w.Container, usage)
	case survey.NotThrottled:
		state = "is not throttled"
	case survey.SlightlyThrottled:
		state = "is only slightly throttled"
	case survey.Unknown:
		state = "was not measured"
		if len(w.Pods) == 0 {
			state = "is not running"
		}
	}

	return fmt.Sprintf("Container %s %s, limit %s%s.", w.Container, state, formatCores(w.LimitCores), usage)
}

func surveyFacts(w *source.Workload, fixes cheaper.List) []fact {
	var estimate []string
	if w.HasEstimate() || hasFirstStep(w) {
		estimate = append(estimate, limitToTry(w))
	}
	if w.EstimatedLimitCores != nil {
		estimate = append(estimate, "This "+aboutEstimates)
	}

	var notes []string
	for _, c := range listCaveats(w) {
		notes = append(notes, c.text)
	}

	return []fact{
		{label: "Limit to try", lines: estimate},
		tryFact(fixes),
		{label: "Measured", lines: describeCounters(w)},
		{label: "Notes", lines: append(notes, w.Notes...)},
	}
}

// describeCounters returns a line for each of the first measured pods, and a line about the source.
func describeCounters(w *source.Workload) []string {
	var measured []string
	for _, p := range w.Pods {
		if c := p.Counters; c != nil {
			line := fmt.Sprintf("%s: %.0f of %.0f periods throttled", cmp.Or(c.EarlierPod, p.Name), c.Throttled(), c.Periods)
			if !c.LengthUnknown {
				line += " in " + duration.HumanDuration(time.Duration(c.Seconds)*time.Second)
			}
			// Counts from Prometheus are for the worst hour of the last day, which may be long ago.
			if time.Since(c.End) > 30*time.Minute && w.Source == source.FromPrometheus {
				line += " until " + c.End.Local().Format(timeLayout)
			}
			measured = append(measured, line)
		}
	}

	if n := len(measured) - printable.MaxExamples; n > 0 {
		measured = append(measured[:printable.MaxExamples], "and "+printable.Count(n, "more pod"))
	}
	if len(measured) > 0 {
		measured = append(measured, "Source: cAdvisor's counters, from "+cmp.Or(w.Store, "the kubelets")+".")
	}

	return measured
}
