package why

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

// minExplainedShare is the share of the slow requests' time below which the kernel is not their cause.
const minExplainedShare = 0.25

// sumRequests returns the requests of the steps, or nil if too few were traced. A delayed request is always enough.
func sumRequests(steps []event.RecordedStep) *event.Requests {
	var tally delay.Tally
	for i := range steps {
		tally.Add(steps[i].Requests)
	}

	if tally.LongestDelay() > delay.HarmfulSeconds {
		r := tally.Summarize()
		r.HiddenDelaySeconds = findHiddenDelay(steps)
		return r
	}
	return tally.Requests()
}

// findHiddenDelay returns the delay that the slowest requests of the steps do not show. It returns 0 unless the exporter
// has reported harm, because the delayed requests could be scrapes.
func findHiddenDelay(steps []event.RecordedStep) float64 {
	if !slices.ContainsFunc(steps, func(s event.RecordedStep) bool { return s.RequestsHarmed }) {
		return 0
	}

	var requests delay.Steps
	for i := range steps {
		requests = append(requests, steps[i].Requests)
	}
	return requests.DelayBesideSlowest()
}

// hasOnlyTimedCauses reports whether the kernel's delays can be weighed against a latency. OOM kills and network
// problems have no duration.
func hasOnlyTimedCauses(f advice.Finding) bool {
	_, cpuIsUnmeasured := advice.Unmeasured(f)
	_, wasKilled := evidence.DecodeMemory(f.Evidence.Values).OOMKills.Positive()
	blamesNetwork := slices.ContainsFunc(advice.Causes(f), func(c advice.Cause) bool { return c.Name == advice.ByNetwork })

	return !cpuIsUnmeasured && !wasKilled && !blamesNetwork
}

// delaysExplainLittle reports whether the slow requests would have been slow without the kernel's delays. It
// charges each request with all delays during that request, because an average would hide a single long stall.
func (a *Answer) delaysExplainLittle() bool {
	if a.Requests == nil || a.Requests.HiddenDelaySeconds > 0 || ptr.Deref(a.Requests.SlowestSeconds, 0) < delay.HarmfulSeconds {
		return false
	}
	slowSeconds := *a.Requests.SlowestSeconds / 2

	var took, explained float64
	for i := range a.Steps {
		for _, g := range ptr.Deref(a.Steps[i].Requests, event.RecordedRequests{}).Measured {
			count := float64(g.Count)
			if count == 0 || g.Seconds/count < slowSeconds {
				continue
			}
			stalled := count * sumStalls(a.Steps[:i+1], g.Seconds/count)
			took += g.Seconds
			explained += min(g.Seconds, g.ThrottledSeconds+stalled)
		}
	}

	return explained < minExplainedShare*took
}

// sumStalls returns the waiting for a CPU, memory or a disk in the seconds that a request can have touched. The
// request ended in the last step. Exporters merge only calm seconds, so a longer step counts in proportion.
func sumStalls(steps []event.RecordedStep, requestSeconds float64) (seconds float64) {
	remaining := math.Ceil(requestSeconds) + 1
	for _, s := range slices.Backward(steps) {
		if remaining <= 0 {
			break
		}
		stalled := ptr.Deref(s.RunqueueWaitSeconds, 0) + ptr.Deref(s.MemoryStallSeconds, 0) + ptr.Deref(s.IOStallSeconds, 0)
		seconds += stalled * min(1, remaining/s.Seconds)
		remaining -= s.Seconds
	}
	return seconds
}

func (a *Answer) describeTimeElsewhere() string {
	return fmt.Sprintf("The time went elsewhere, because the kernel's delays explain little of the %s that the slowest 1%% of requests took. "+
		"Look in the application or in something that it depends on.", delay.Format(a.Requests.SlowestSeconds))
}

// queueEvidence says whether the traced requests of a span may be only a part of their clients' latency.
type queueEvidence struct {
	// missed is set if work may have queued for much longer than the traced requests took.
	missed delay.Queue
	// isUnknown is true if the span was throttled, but its queue time is no longer recorded.
	isUnknown bool
}

// findQueue reads the queue time of a throttled span. A record has only the last queue time at each limit, which
// describes the last five minutes at that limit.
func (p *containerHistory) findQueue(r *event.Requests, causes []advice.Cause, span Span) (found queueEvidence) {
	wasThrottled := slices.ContainsFunc(causes, func(c advice.Cause) bool { return c.Name == advice.ByLimit })
	if r == nil || !wasThrottled {
		return found
	}

	for i := range p.Containers {
		run := &p.Containers[i]
		throttledAt, ok := findLastThrottling(run, span)
		if !ok {
			continue
		}

		recorded := delay.RecordedQueue(run, throttledAt)
		// The exporter notices the end of saturation up to two steps late.
		saturatedLater := recorded.SaturatedAt.After(span.End.Add(2 * delay.Step))
		switch {
		case recorded.SaturatedAt.After(span.Start) && !saturatedLater:
			return queueEvidence{missed: delay.Queue{Saturated: true}}
		case saturatedLater, recorded.MeasuredAt.Sub(throttledAt) > delay.Window:
			found.isUnknown = true
		case delay.MissesQueue(r.SlowestSeconds, recorded.Queue):
			return queueEvidence{missed: recorded.Queue}
		}
	}

	return found
}

func findLastThrottling(run *event.ContainerRecord, span Span) (at time.Time, found bool) {
	for i := range slices.Backward(run.Steps) {
		if s := &run.Steps[i]; span.shareOfStep(s) > 0 && ptr.Deref(s.ThrottledPeriods, 0) >= delay.MinQueuingPeriods {
			return s.Start, true
		}
	}
	return at, false
}

// caveat returns the sentences that follow the duration of the requests, or "".
func (q queueEvidence) caveat() string {
	switch {
	case q.missed.IsReported():
		return " " + delay.DescribeMissedQueue(q.missed) + "."
	case q.isUnknown:
		return " " + delay.PoolCaveat + "."
	}
	return ""
}

// describeRequests returns sentences to append, or "" if the latency is unknown.
func describeRequests(r *event.Requests, queue queueEvidence) string {
	if r == nil {
		return ""
	}

	text := describeSlowest(r, queue)
	if r.HiddenDelaySeconds > 0 {
		text += " The most affected 1% of requests lost at least " + delay.Format(&r.HiddenDelaySeconds) + " to the CPU limit."
	}
	return text
}

func describeSlowest(r *event.Requests, queue queueEvidence) string {
	if r.SlowestSeconds == nil {
		return ""
	}

	received := fmt.Sprintf(" The container served %.1f requests per second", r.PerSecond)
	if r.PerSecond < 0.1 {
		received = fmt.Sprintf(" The container served %.1f requests per minute", 60*r.PerSecond)
	}

	// Format returns "" for less than 1 ms, and for nil.
	took := cmp.Or(delay.Format(r.SlowestSeconds), "less than 1 ms")
	throttled := delay.Format(r.SlowestThrottledSeconds)

	caveat := queue.caveat()
	if caveat != "" {
		took += " in the server"
	}

	if throttled == "" {
		return fmt.Sprintf("%s, and the slowest 1%% took %s.%s", received, took, caveat)
	}
	return fmt.Sprintf("%s. The slowest 1%% took %s until their response began, of which the CPU limit caused %s.%s", received, took, throttled, caveat)
}
