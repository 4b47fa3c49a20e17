package prometheus

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/prometheus/common/model"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// This file reads the requests of single replicas. The recording rules combine all replicas, so
// the healthy replicas dilute their delay.

// The highest valid values. The lower bound of the delay can't exceed the longest CFS period.
const (
	maxBoundSeconds      = 1
	maxRequestSeconds    = 24 * 60 * 60
	maxRequestsPerSecond = 1e9
)

// onlyServers keeps the replicas that are servers. It drops a replica that was just resized, because its averages
// still include the earlier limit.
func (s selection) onlyServers(series string) string {
	return "(" + series + " and on (" + byPod + ") " + s.replicaRecord("is_server:bool") + " unless on (" + byPod + ") " + s.replicaRecord("server_resized:info") + ")"
}

// serverBounds returns the lower bound of each server's delay. Like the rules, it omits servers with held responses.
func (s selection) serverBounds() string {
	held := "last_over_time(" + s.metric("requests_withheld", `reason="held"`) + rangeSelector(delay.Window) + ") unless on (" + byPod + ") " +
		s.metric("requests_withheld", `reason="multiplexed"`)

	return s.onlyServers(s.replicaRecord("cpu_throttle_delay_lower_bound_seconds:median5m") + " unless on (" + byPod + ") (" + held + ")")
}

// requestLoad returns each replica's requests per second of traced time. That time excludes the gaps of the
// exporter's sampling, and the part of the window before the replica's first request.
func (s selection) requestLoad() string {
	measured := ratesInWindow(s.metric("requests_slower_total", `than="0"`), delay.Window)
	skipped := ratesInWindow(s.metric("requests_skipped_total"), delay.Window)
	gaps := ratesInWindow(s.metric("requests_gap_seconds_total"), delay.Window)

	rate := fmt.Sprintf("sum by (%s) (avg_over_time(%s) or avg_over_time(%s))", byPod, measured, skipped)
	steps := fmt.Sprintf("max by (%s) (count_over_time(%s) or count_over_time(%s))", byPod, measured, skipped)
	tracedShare := fmt.Sprintf("1 - sum by (%s) (sum_over_time(%s)) / %s", byPod, gaps, steps)

	return fmt.Sprintf("(%s / (%s > 0) or %[1]s)", rate, tracedShare)
}

// requestRate returns the rate of one of the exporter's counters of requests.
func (s selection) requestRate(counter string, matchers ...string) string {
	return "rate(" + s.metric(counter, matchers...) + rangeSelector(delay.Window) + ")"
}

// approximateDelays approximates the throttled time of each server's slowest 1% of requests. It is the highest mean
// of the requests above any duration. If those are fewer than 1%, the rest count as not delayed.
func (s selection) approximateDelays() string {
	throttled := s.requestRate("requests_slower_seconds_total", `spent="throttled"`)
	all := " / on (" + byPod + ") group_left () (max by (" + byPod + ") (" + s.replicaRecord("requests_measured:rate5m") + ") > 0)"
	share := "clamp_min(" + s.requestRate("requests_slower_total") + all + ", 0.01)"

	return s.onlyServers("max by (" + byPod + ") (" + throttled + all + " / ignoring (spent) " + share + ")")
}

// latencyQueries returns the queries for the latency of the candidates. The argument pods is a matcher.
func (s selection) latencyQueries(pods string) []query {
	unrepresentative := fmt.Sprintf("%s > %g * %s", s.replicaRecord("requests_skipped:rate5m"), delay.MaxSkippedShare, s.replicaRecord("requests:rate5m"))
	counts := s.requestRate("requests_slower_total", pods) + " unless on (" + byPod + ") " + unrepresentative
	times := s.requestRate("requests_slower_seconds_total", pods, `spent=~"all|throttled"`)
	takeSlower := func(c *candidate, v *model.Sample) { c.slower.add(v) }

	return []query{
		s.queryCandidates("slowest requests", counts, takeSlower),
		s.queryCandidates("slowest requests", times, takeSlower),
		s.queryCandidates("lower bound of the delay", s.serverBounds(), func(c *candidate, v *model.Sample) {
			c.ThrottleDelayLowerBoundSeconds = roundedInRange(v, maxBoundSeconds)
		}),
	}
}

// slowerRequests maps a duration in seconds to the totals of the requests that took longer.
type slowerRequests map[float64]event.RequestGroup

// tallySeconds turns rates into totals. It is so long that whole counts lose no precision.
const tallySeconds = 1e6

// add stores the rate of a counter with the label "than".
func (s slowerRequests) add(v *model.Sample) {
	than, err := strconv.ParseFloat(string(v.Metric["than"]), 64)
	if err != nil || roundedInRange(v, maxRequestsPerSecond) == nil {
		return
	}

	group := s[than]
	switch total := tallySeconds * float64(v.Value); v.Metric["spent"] {
	case "all":
		group.Seconds = total
	case "throttled":
		group.ThrottledSeconds = total
	default:
		group.Count = uint64(math.Round(total))
	}
	s[than] = group
}

// addSlowestTo computes the slowest 1% of requests as the exporter does. r is nil unless the replica is a server.
func (s slowerRequests) addSlowestTo(r *v1alpha1.Requests) {
	recorded := &event.RecordedRequests{TracedSeconds: tallySeconds}
	var longer event.RequestGroup
	for _, than := range slices.Backward(slices.Sorted(maps.Keys(s))) {
		group := s[than]
		if group.Count <= longer.Count || group.Seconds <= longer.Seconds {
			continue
		}

		recorded.Measured = append(recorded.Measured, event.RequestGroup{
			Count:            group.Count - longer.Count,
			Seconds:          group.Seconds - longer.Seconds,
			ThrottledSeconds: max(0, group.ThrottledSeconds-longer.ThrottledSeconds),
		})
		longer = group
	}

	var tally delay.Tally
	tally.Add(recorded)
	if slowest := tally.Requests(); slowest != nil && r != nil {
		r.SlowestSeconds = roundIfInRange(*slowest.SlowestSeconds, maxRequestSeconds)
		r.SlowestThrottledSeconds = roundIfInRange(*slowest.SlowestThrottledSeconds, maxRequestSeconds)
	}
}
