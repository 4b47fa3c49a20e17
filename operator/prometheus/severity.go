package prometheus

import (
	"fmt"
	"time"

	"github.com/prometheus/common/model"

	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// This file finds the highest severity of a workload's replicas. The most throttled replica can be an idle standby,
// so the most severe replica needs a nomination of its own.

// likelySevere returns the share of throttled periods of each replica that seems to deserve more than info. The result only
// nominates a candidate, which package harm then rates.
func (s selection) likelySevere(window time.Duration) string {
	perPod := func(series string) string { return "max by (" + byPod + ") (" + series + ")" }
	rate := func(counter string) string { // A longer range would understate the rates of a new pod.
		return perPod("rate(" + s.metric(counter) + rangeSelector(delay.Window) + ")")
	}
	phase := func(name string) string {
		return perPod(s.metric("cpu_recommended_limit_by_phase_cores", fmt.Sprintf("phase=%q", name)))
	}

	shares := s.continuingPercentages(window)
	limits := perPod(s.metric("cpu_limit_cores"))
	used := rate("cpu_usage_seconds_total")

	// The threshold is lower if the usage looks healthy.
	threshold := fmt.Sprintf("%d - %d * (100 * %s < bool %d * %s)", limit.WarningPercent, limit.WarningPercent-limit.NotablePercent, used, limit.HealthyUsagePercent, limits)
	onlyStart := fmt.Sprintf("%s unless %s > %g * %s", phase("startup"), phase("running"), limit.TooLowFactor, limits)
	almostNoTime := fmt.Sprintf("%s > 0 < %g <= %g * %s", rate("cpu_throttled_seconds_total"), limit.NegligibleThrottledShare, limit.NegligibleSlowdown, used)
	nearlyIdle := fmt.Sprintf("%s < %g * %s", used, limit.NearlyIdleShare, limits)
	rareRequests := perPod(s.metric("requests_rare_delay_seconds"))

	return fmt.Sprintf("%s >= (%s) unless (%s) unless (%s) unless (%s) unless (%s)", shares, threshold, onlyStart, almostNoTime, nearlyIdle, rareRequests)
}

// continuingPercentages returns the share of throttled periods of each replica that is still throttled at a constant
// limit. Unlike throttlePercentages, it ignores upgrades of the exporter, so that the query fits into a URL.
func (s selection) continuingPercentages(window time.Duration) string {
	increase := func(counter string, over time.Duration) string {
		return fmt.Sprintf("max by (%s) (increase(%s%s) or increase(%s%[3]s))", byPod, s.metric("cpu_effective_"+counter), rangeSelector(over), s.metric("cpu_"+counter))
	}

	percentages := "100 * " + increase("throttled_periods_total", window) + " / " + increase("periods_total", window)
	continues := fmt.Sprintf("%s >= %d", increase("throttled_periods_total", delay.Window), strayPeriods)

	return "(" + percentages + " and " + continues + " unless on (" + byPod + ") " + s.resizedReplicas(window) + ")"
}

// excuseQueries returns the queries for the evidence that a candidate's throttling is harmless. The argument pods is a matcher.
func (s selection) excuseQueries(window time.Duration, pods string) []query {
	throttled := rateWhilePresent(s.metric("cpu_throttled_seconds_total", pods), window)

	return []query{
		s.queryCandidates("throttled time", throttled, func(c *candidate, v *model.Sample) { c.throttledCores = float64(v.Value) }),
		s.queryCandidates("recommended limit", s.metric("cpu_recommended_limit_by_phase_cores"), func(c *candidate, v *model.Sample) {
			if v.Metric["phase"] == "startup" {
				c.StartupCPULimitCores = roundedInRange(v, workload.MaxCores)
			} else {
				c.RunningCPULimitCores = roundedInRange(v, workload.MaxCores)
			}
		}),
	}
}

// rateReplicas returns the highest severity of the replicas. It must be called after judge.
func (m *measurements) rateReplicas() (highest v1alpha1.Severity) {
	if m.WorstPod == "" { // No running replica speaks for the workload.
		return m.throttlingOfAllRuns().Severity()
	}

	for _, c := range m.finalists {
		highest = harm.MaxSeverity(highest, m.throttlingOf(c).Severity())
	}
	return highest
}

func (m *measurements) throttlingOf(c *candidate) harm.Throttling {
	const stillWarning = false
	e := c.WorkloadEvidence
	e.CPULimitCores = m.CPULimitCores

	t := harm.ThrottlingOfWorkload(e)
	t.Batch = m.batch
	t.Last = m.lastSeverity
	t.ThrottledCores = c.throttledCores
	t.OnlyAtStart = m.StartupOnly || m.slowsOnlyStartup(e, t.LimitCores, stillWarning)

	return t
}

// throttlingOfAllRuns has the usage in the periods in which a replica ran, because the time between runs does not count.
func (m *measurements) throttlingOfAllRuns() harm.Throttling {
	t := harm.ThrottlingOfWorkload(m.WorkloadEvidence)
	t.Batch = m.batch
	t.Last = m.lastSeverity
	if c := m.counts; c.usedSeconds != nil && c.periods > 0 {
		t.UsedCores = new(*c.usedSeconds / (c.periods * limit.Period.Seconds()))
	}

	return t
}
