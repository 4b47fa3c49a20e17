package verdict

import (
	"context"
	"time"

	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// This file measures how a workload runs after a change of its CPU limit. It reads the exporters'
// records, because pods that are no longer throttled have no finding.

const (
	// EffectInterval is the time between two measurements.
	EffectInterval = time.Minute
	// finalAfter is the age of a change at which its measurement is final.
	finalAfter = 10 * time.Minute
	// proofWait is how long a change waits for the load that can prove its limit.
	proofWait = 24 * time.Hour
	// noticeDelay is how long a change can go unnoticed.
	noticeDelay = 2 * time.Minute
)

// Effect is a measurement of the replica that is worst off at one limit.
type Effect struct {
	v1alpha1.Replica
	// StopSeconds is the mean throttled time of a throttled period, or nil.
	StopSeconds *float64
	// Unmeasured is the number of running replicas without a measurement at this limit.
	Unmeasured int64
	// Seconds is the measured time, summed over replicas.
	Seconds float64
	// Need covers all measured replicas.
	Need Need
	// Before has values from the earlier limit, if they were read.
	Before v1alpha1.Performance

	hiddenDelaySeconds float64 // see delay.Steps.DelayBesideSlowest
}

// useHiddenDelay replaces the delay of the slowest requests if other requests have lost more, and reports whether they have.
func (e *Effect) useHiddenDelay() bool {
	if e.hiddenDelaySeconds <= ptr.Deref(e.DelaySeconds, 0) {
		return false
	}

	e.DelaySeconds = new(e.hiddenDelaySeconds)
	e.DelayIsLowerBound = true
	return true
}

// KeepLowerBound marks a delay if the delay before the change was a lower bound. The records do not
// show whether a server streams its responses.
func (e *Effect) KeepLowerBound(before v1alpha1.Performance) {
	if before.DelayIsLowerBound && ptr.Deref(e.DelaySeconds, 0) >= delay.MinStatedSeconds {
		e.DelayIsLowerBound = true
	}
}

// IsFinal reports whether a change has been measured for long enough.
func (e *Effect) IsFinal(c *v1alpha1.WorkloadChange, now time.Time) bool {
	return now.Sub(c.ObservedAt.Time) >= finalAfter && e.Seconds >= delay.Window.Seconds()
}

// DropIncomparable removes the values that say nothing about a change. The records have a queue time for
// every throttled container, and the latency of health checks.
func (e *Effect) DropIncomparable(before v1alpha1.Performance) {
	if before.DelayIsLowerBound { // A new pod's verdict takes minutes, in which the delay must not seem to have ended.
		e.useHiddenDelay()
	}
	e.KeepLowerBound(before)
	if !harm.TracesWork(before, e.Performance) {
		e.SlowestRequestsSeconds = nil
		e.DelaySeconds = nil
		e.DelayIsLowerBound = false
	}
	if before.RareRequestDelaySeconds == nil {
		e.RareRequestDelaySeconds = nil
	}
	if before.DroppedDatagramsPerSecond == 0 {
		e.LostDatagramsPerSecond = nil
	}
	if !harm.QueueOf(before).IsReported() && !harm.MissesQueue(e.Performance) {
		e.QueueSeconds = nil
		e.Saturated = false
	}
}

// RecordQuery selects records of a workload's container.
type RecordQuery struct {
	Workload  owner.Ref
	Container string
	// Pod is empty for all pods.
	Pod string
	// Nodes are the nodes to ask, unless AllNodes is true.
	Nodes    []string
	AllNodes bool
	Span     event.Span
}

// RecordReader passes each node's record to visit, one at a time. After an error, some nodes are missing.
type RecordReader func(ctx context.Context, q RecordQuery, visit func(event.Record)) error

// IsEffectDue reports whether a change is still being measured. If no pod has been measured yet, as between the
// runs of a CronJob, the attempts continue for longer. c may be nil.
func IsEffectDue(c *v1alpha1.WorkloadChange, now time.Time) bool {
	if c == nil {
		return false
	}

	age := now.Sub(c.ObservedAt.Time)
	if IsRecorded(c) {
		return age < finalAfter+2*EffectInterval
	}
	return age < event.RecordKept
}

// IsRecorded reports whether the values after a change come from the exporters' records. Only that source counts
// restarts, so a count of restarts identifies it.
func IsRecorded(c *v1alpha1.WorkloadChange) bool { return c.After.Restarts != nil }

// MeetsBudget reports whether the final measurement of a change shows almost no throttling.
func MeetsBudget(c v1alpha1.WorkloadChange) bool {
	throttled := time.Duration(ptr.Deref(c.MeasuredStopSeconds, 0) * float64(time.Second))
	isBrief := throttled > 0 && limit.IsBrief(c.LimitCores, throttled, limit.Period)

	return c.MeasuredPercentage != nil && (isBrief || whatif.Enough(*c.MeasuredPercentage/100, throttled))
}

// AwaitsProof reports whether a recent change seems to be enough, but has not been measured in all replicas
// or under the peak load. c may be nil.
func AwaitsProof(c *v1alpha1.WorkloadChange, now time.Time) bool {
	if c == nil || !MeetsBudget(*c) || now.Sub(c.ObservedAt.Time) >= proofWait {
		return false
	}

	return !harm.IsRepresentative(*c) || (canHaveFinalLimit(*c) && !hasFinalNeed(*c))
}

// AwaitsRun reports whether a change has no final measurement although that is overdue, as between the runs of a
// CronJob. c may be nil.
func AwaitsRun(c *v1alpha1.WorkloadChange, now time.Time) bool {
	return c != nil && c.MeasuredPercentage == nil && !IsEffectDue(c, now) && now.Sub(c.ObservedAt.Time) < history
}

// SpanAfter returns the time in which to measure the new limit. A later proof covers only the last
// minutes, so that the quiet time before a peak does not dilute the throttling.
func SpanAfter(c *v1alpha1.WorkloadChange, now time.Time) event.Span {
	if IsEffectDue(c, now) {
		return event.Span{Start: c.ObservedAt.Add(-noticeDelay), End: now}
	}
	if AwaitsRun(c, now) {
		return event.Span{Start: now.Add(-event.RecordKept), End: now}
	}
	return event.Span{Start: now.Add(-delay.Window - EffectInterval), End: now}
}

// SpanBefore returns the time in which to measure the old limit.
func SpanBefore(c *v1alpha1.WorkloadChange) event.Span {
	return event.Span{Start: c.ObservedAt.Add(-noticeDelay - delay.Window), End: c.ObservedAt.Time}
}
