package advice

import (
	"cmp"
	"fmt"
	"math"

	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

// Actions on memory.
const (
	IncreaseMemoryLimits = "increase_memory_limits"
	FindMemoryLeak       = "find_memory_leak"
)

// These thresholds apply to the percentage of time that a container is stalled on memory.
const (
	warningStallPercent = 10
)

// memoryMarginFactor is the factor between the estimated working set and the suggested limit.
const memoryMarginFactor = 1.2

const (
	mebibyte = 1 << 20
	gibibyte = 1 << 30
)

// adviseOnMemory interprets the evidence of memory_pressure (see event.MemoryPressure). The severity is
// critical after an OOM kill, or if the container was stalled for at least 60% of the time. It is
// warning at 10% or more, and info otherwise or if only unused file cache is evicted.
func adviseOnMemory(f Finding) Advice {
	m := evidence.DecodeMemory(f.Evidence.Values)
	stalledPercent, known := m.StalledPercent().Get()
	kills := orZero(m.OOMKills)
	limit := orZero(m.LimitBytes)
	usedBytes := cmp.Or(orZero(m.ReportedBytes), orZero(m.WorkingSetBytes)) // Prefer the cluster's metrics to the kernel's value.
	inPod := f.isInPod()
	cause := m.Shortage().Clause(inPod)

	a := Advice{Severity: Info}
	if limit > 0 && usedBytes > 0 {
		percent := 100 * usedBytes / limit
		a.ReportedPercent = &percent
		a.ReportedPercentOfLimit = &percent
	}

	if known && m.EvictsOnlyUnusedCache() {
		a.Insights = []string{fmt.Sprintf("The container spent %.1f%% of the time evicting cached files that it did not read again. Its working set fits within the limit", stalledPercent)}
		return a
	}

	if known {
		line := fmt.Sprintf("Memory pressure detected: stalled %.1f%% of the time while reclaiming memory", stalledPercent)
		if kills == 0 && m.Shortage() != evidence.ScopeUnknown {
			line += ", because " + cause
		}
		a.Insights = append(a.Insights, line)
		if p := a.ReportedPercentOfLimit; p != nil && stalledPercent >= warningStallPercent {
			a.Insights = append(a.Insights, fmt.Sprintf("Reported usage is %.0f%% of the limit, but the container spent %.0f%% of the time reclaiming memory", *p, stalledPercent))
		}
	}

	a.Severity = f.rate(harm.Problem{Impact: f.impact(), Percent: stalledPercent, CriticalPercent: harm.CriticalStallPercent})

	if kills > 0 {
		a.Insights = append(a.Insights, describeOOMKills(m, kills, cause))
	}
	if refaulted := orZero(m.RefaultedBytes); refaulted >= mebibyte {
		line := fmt.Sprintf("%s of pages were evicted while in use and had to be read again", formatBytes(refaulted))
		if period := orZero(m.PeriodSeconds); period > 0 {
			line += fmt.Sprintf(", in %.0f s", period)
		}
		a.Insights = append(a.Insights, line)
	}
	if len(a.Insights) == 0 {
		return listValues("Memory pressure", f.Evidence.Values)
	}

	a.addMemoryFixes(m, inPod)
	return a
}

// addMemoryFixes adds the recommendations for whoever ran out of memory.
func (a *Advice) addMemoryFixes(m evidence.Memory, inPod bool) {
	scope := m.Shortage()

	var fix string
	switch {
	case scope == evidence.ScopeNode && !inPod:
		fix = "Find out what uses the machine's memory. Limit that usage, or add memory."
	case scope == evidence.ScopeNode:
		fix = "Requests decide how many pods share a node and which are killed first (oom_score_adj). Request what the pods really use, or spread them."
	case scope == evidence.ScopeParent && inPod:
		fix = "The pod's containers and memory-backed volumes share that limit. Raise it, or reduce their usage."
	case scope == evidence.ScopeParent:
		fix = "Raise that limit, for example with MemoryMax of the systemd slice, or reduce the usage of the cgroups that share it."
	default:
		a.addContainerMemoryFixes(m, inPod)
		return
	}

	a.Recommendations = append(a.Recommendations, Recommendation{
		Action:     memoryReviewAction(inPod),
		Confidence: Medium,
		Reason:     fmt.Sprintf("The container's own limit is not the cause, because %s. %s", scope.Clause(inPod), fix),
	})
}

// addContainerMemoryFixes adds the recommendations about the container itself, and an insight if its memory leaks.
func (a *Advice) addContainerMemoryFixes(m evidence.Memory, inPod bool) {
	kills := orZero(m.OOMKills)
	growth := orZero(m.GrowthBytesPerHour)
	limit := orZero(m.LimitBytes)
	atOwnLimit := m.Shortage() == evidence.ScopeContainer

	switch {
	case growth > 0:
		a.Insights = append(a.Insights, fmt.Sprintf("The working set grows steadily, by %s per hour", formatBytes(growth)))
		a.Recommendations = append(a.Recommendations, Recommendation{
			Action:     FindMemoryLeak,
			Confidence: Medium,
			Reason:     fmt.Sprintf("The working set grew steadily by %s per hour, so a higher limit would only delay the next OOM kill. Check heap profiles, unbounded caches, and files on tmpfs.", formatBytes(growth)),
		})
	case limit > 0 && atOwnLimit:
		a.Recommendations = append(a.Recommendations, increaseMemory(m, limit, kills))
	default:
		a.Recommendations = append(a.Recommendations, recommendFindingShortage(m, limit, kills, inPod))
		return
	}

	// Consider the OOM victim too, because its memory is not part of the working set after the
	// kill.
	peak := max(orZero(m.WorkingSetBytes), orZero(m.OOMVictimRSSBytes))
	if kills > 0 && peak > 0 && atOwnLimit {
		peak = max(peak, limit)
	}
	if peak > 0 && inPod {
		a.Recommendations = append(a.Recommendations, Recommendation{
			Action:         ReviewResourceRequests,
			SuggestedValue: memoryQuantity(peak),
			Confidence:     Medium,
			Reason:         "Requests decide where the pod is scheduled and which pods are evicted first when the node runs out of memory. Request at least the container's peak usage.",
		})
	}
}

// recommendFindingShortage has no value and no command, because a higher limit could make a full node worse.
func recommendFindingShortage(m evidence.Memory, limit, kills float64, inPod bool) Recommendation {
	check := "If the container reached a memory limit of its own, raise that limit."
	if limit > 0 {
		check = fmt.Sprintf("If the container's usage, including file cache, reached its limit of %s, raise that limit to %s.",
			formatBytes(limit), increaseMemory(m, limit, kills).SuggestedValue)
	}

	reason := "It is unknown whether the container, its pod or the node ran out of memory. " + check + " Otherwise, check the requests of the node's pods."
	if !inPod {
		reason = "It is unknown whether the container, a parent cgroup or the machine ran out of memory. " + check + " Otherwise, check what uses the machine's memory."
	}

	return Recommendation{Action: memoryReviewAction(inPod), Confidence: Low, Reason: reason}
}

// memoryReviewAction returns the action for memory that others use too. Only pods have requests.
func memoryReviewAction(inPod bool) string {
	if inPod {
		return ReviewResourceRequests
	}
	return reviewOtherWorkloads
}

// orZero returns 0 for an unknown or negative value.
func orZero(n evidence.Number) float64 { return max(0, n.Or(0)) }

func describeOOMKills(m evidence.Memory, kills float64, cause string) string {
	line := "The kernel killed a process because " + cause
	last := ". The process"
	if kills > 1 {
		line = fmt.Sprintf("The kernel killed %.0f processes because %s", kills, cause)
		last = ". The last process"
	}

	if rss := orZero(m.OOMVictimRSSBytes); rss > 0 {
		line += last + " used " + formatBytes(rss)
		if limit := orZero(m.OOMLimitBytes); limit > 0 && m.Shortage() != evidence.ScopeNode {
			line += " under a limit of " + formatBytes(limit)
		}

		victim := orZero(m.OOMVictimPID)
		trigger := orZero(m.OOMTriggerPID)
		if victim > 0 && trigger > 0 {
			line += fmt.Sprintf(" (pid %.0f, triggered by pid %.0f)", victim, trigger)
		}
	}

	return line
}

// increaseMemory recommends a memory limit that covers the estimated working set plus a margin. The
// estimate is the memory in use plus the pages that were evicted and read again, because a larger
// limit would have kept those pages. One step at most doubles the limit, because pages may be
// counted repeatedly and the demand of a killed process is unknown.
func increaseMemory(m evidence.Memory, limit, kills float64) Recommendation {
	workingSet := orZero(m.WorkingSetBytes)
	refaulted := orZero(m.RefaultedBytes)
	r := Recommendation{Action: IncreaseMemoryLimits, Confidence: Low}
	refaultsMeasured := m.RefaultedBytes.Known()
	estimate := max(workingSet, orZero(m.OOMVictimRSSBytes)) + refaulted
	target := memoryMarginFactor * estimate

	switch {
	case kills > 0 || target <= limit:
		// The demand exceeded the limit by an unknown amount.
		target = max(target, 1.5*limit)
		r.Reason = fmt.Sprintf("The container needed more than its limit of %s, by an unknown amount. Raise the limit, then measure again.", formatBytes(limit))
	default:
		r.Reason = fmt.Sprintf("This limit covers the %s in use, plus the %s that was evicted and read again, plus a 20%% margin. The current limit is %s.", formatBytes(workingSet), formatBytes(refaulted), formatBytes(limit))
		if refaultsMeasured && target <= 2*limit {
			r.Confidence = Medium
		}
	}

	if target > 2*limit {
		target = 2 * limit
		r.Reason += " A recommendation is capped at twice the current limit, so measure again after the change."
	}

	r.SuggestedValue = memoryQuantity(target)
	return r
}

// memoryQuantity rounds up to a multiple of 16Mi, or to a multiple of 64Mi for 1Gi and more.
func memoryQuantity(bytes float64) string {
	step := 16.0
	if bytes >= gibibyte {
		step = 64
	}
	return fmt.Sprintf("%.0fMi", math.Ceil(bytes/mebibyte/step)*step)
}

func formatBytes(bytes float64) string {
	switch {
	case bytes >= gibibyte:
		return fmt.Sprintf("%.1f GiB", bytes/gibibyte)
	case bytes >= mebibyte:
		return fmt.Sprintf("%.0f MiB", bytes/mebibyte)
	}
	return fmt.Sprintf("%.0f KiB", bytes/1024)
}
