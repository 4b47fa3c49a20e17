package delay

import (
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
)

const (
	// SaturatedSeconds is the highest estimate of a queue time. A higher value means saturation, such as the 60 in
	// stored objects.
	SaturatedSeconds = 30

	// MissedQueueFactor is how many times as long as the slowest traced requests work must queue before
	// the duration of those requests no longer counts as the latency.
	MissedQueueFactor = 2
)

// Queue is what a source reports about the work that waits behind a CPU limit. Read it through its methods,
// because Seconds can be above SaturatedSeconds.
type Queue struct {
	Seconds   *float64
	Saturated bool
}

// IsReported reports whether the source has a queue time or saturation.
func (q Queue) IsReported() bool { return q.Saturated || q.Seconds != nil }

// IsSaturated reports whether the container uses its whole quota, so that the wait is unknown.
func (q Queue) IsSaturated() bool {
	return q.Saturated || (q.Seconds != nil && *q.Seconds > SaturatedSeconds)
}

// Estimate returns the queue time in seconds, or nil if that time is unknown.
func (q Queue) Estimate() *float64 {
	if q.IsSaturated() {
		return nil
	}
	return q.Seconds
}

// Matters reports whether the queue is worth a finding. Set wasHarmed if the queue was already reported.
func (q Queue) Matters(threshold Threshold, wasHarmed bool) bool {
	return q.IsSaturated() || (q.Seconds != nil && *q.Seconds > hysteresisFactor(wasHarmed)*threshold.Notable().Seconds())
}

// MissesQueue reports whether work may have queued for much longer than the slowest traced requests took.
// Requests that wait in a client's connection pool have not reached the server, so the traced duration may then
// be a small part of the latency. slowestSeconds may be nil.
func MissesQueue(slowestSeconds *float64, q Queue) bool {
	const wasHarmed = false
	if slowestSeconds == nil || !q.Matters(Threshold{}, wasHarmed) {
		return false
	}
	return q.IsSaturated() || *q.Seconds > MissedQueueFactor**slowestSeconds
}

// QueueRecord is the last state of a container's queue at one limit.
type QueueRecord struct {
	Queue
	// MeasuredAt is zero if the time is unknown, and SaturatedAt is zero if no saturation is known.
	MeasuredAt, SaturatedAt time.Time
}

// RecordedQueue returns the last state of the queue at the limits that applied at the given time.
func RecordedQueue(c *event.ContainerRecord, at time.Time) QueueRecord {
	r := QueueRecord{Queue: Queue{Seconds: c.QueueSeconds}, MeasuredAt: c.QueueMeasuredAt, SaturatedAt: c.SaturatedAt}
	if i := slices.IndexFunc(c.Earlier, func(l event.RecordedLimits) bool { return at.Before(l.Until) }); i >= 0 {
		l := c.Earlier[i]
		r = QueueRecord{Queue: Queue{Seconds: l.QueueSeconds}, MeasuredAt: l.Until, SaturatedAt: l.SaturatedAt}
	}

	r.Saturated = !r.SaturatedAt.IsZero() && r.MeasuredAt.Sub(r.SaturatedAt).Abs() < Step
	return r
}
