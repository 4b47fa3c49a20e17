package why

import (
	"fmt"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// minCompared is how long a workload must have run with each of two requests for a comparison, summed
// over its pods.
const minCompared = 20 * time.Second

// RequestChange compares a container's waiting before and after a change of its CPU request. It uses
// the waiting per second of CPU time, because the share of the runnable time hides large gains: 96%
// and 87% are 24 and 7 seconds.
type RequestChange struct {
	// FromCores and ToCores are the requests. They are 0 if there is no request.
	FromCores float64 `json:"fromCores"`
	ToCores   float64 `json:"toCores"`
	Before    float64 `json:"waitSecondsPerCPUSecondBefore"`
	After     float64 `json:"waitSecondsPerCPUSecondAfter"`
}

// Sentences describes the comparison. It gives no verdict, because a rollout also changes the neighbors.
func (c *RequestChange) Sentences() string {
	request := func(cores float64) string {
		if cores == 0 {
			return "none"
		}
		return limit.Format(cores)
	}
	return fmt.Sprintf("The CPU request changed from %s to %s. For each second of CPU time, the container waited %.2f s before the change and %.2f s after it. The new pods may have other neighbors.",
		request(c.FromCores), request(c.ToCores), c.Before, c.After)
}

// requestRuns holds the totals of all runs of a container that had the same CPU request.
type requestRuns struct {
	cores, seconds, cpuSeconds, waitSeconds float64
	latestStart                             time.Time // when the newest run started
}

// requestChange compares the two latest CPU requests of p's container, over all pods of its workload.
// It returns nil if the request did not change, or if the records are too short.
func requestChange(p *containerHistory, workload []event.Record, span Span) *RequestChange {
	byRequest := map[float64]*requestRuns{}
	for _, r := range workload {
		for i := range r.Containers {
			c := &r.Containers[i]
			sameWorkload := c.Namespace == p.namespace && c.Workload != "" && c.Workload == p.Containers[0].Workload
			if !sameWorkload || c.ContainerName != p.container || c.CPURequest == nil {
				continue
			}
			if byRequest[*c.CPURequest] == nil {
				byRequest[*c.CPURequest] = &requestRuns{cores: *c.CPURequest}
			}
			byRequest[*c.CPURequest].add(c, span)
		}
	}

	before, after := findLatestTwo(byRequest)
	if before == nil || !after.latestStart.After(before.latestStart) {
		return nil
	}

	tooShort := min(before.seconds, after.seconds) < minCompared.Seconds()
	usedNoCPU := min(before.cpuSeconds, after.cpuSeconds) <= 0
	if tooShort || usedNoCPU {
		return nil
	}

	return &RequestChange{
		FromCores: before.cores,
		ToCores:   after.cores,
		Before:    before.waitSeconds / before.cpuSeconds,
		After:     after.waitSeconds / after.cpuSeconds,
	}
}

// findLatestTwo returns the runs with the previous and with the latest request. Either can be nil.
func findLatestTwo(byRequest map[float64]*requestRuns) (before, after *requestRuns) {
	for _, runs := range byRequest {
		switch {
		case after == nil || runs.latestStart.After(after.latestStart):
			before = after
			after = runs
		case before == nil || runs.latestStart.After(before.latestStart):
			before = runs
		}
	}
	return before, after
}

// add adds one run of a container. Each step counts with the fraction that lies within the span, but only if
// both its CPU time and its waiting were measured.
func (r *requestRuns) add(c *event.ContainerRecord, span Span) {
	if c.Started != nil {
		r.latestStart = later(r.latestStart, *c.Started)
	}
	for i := range c.Steps {
		if s := &c.Steps[i]; s.CPUSeconds != nil && s.RunqueueWaitSeconds != nil {
			share := span.shareOfStep(s)
			r.seconds += share * s.Seconds
			r.cpuSeconds += share * *s.CPUSeconds
			r.waitSeconds += share * *s.RunqueueWaitSeconds
		}
	}
}
