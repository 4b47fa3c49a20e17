// Package effect measures how a workload runs after a change of its CPU limit. It reads the exporters'
// records, because pods that are no longer throttled send no events and have no metrics about requests.
package effect

import (
	"cmp"
	"math"
	"time"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

const (
	// Interval is the time between two measurements.
	Interval = time.Minute
	// finalAfter is the age of a change at which its measurement is final.
	finalAfter = 10 * time.Minute
	// minSeconds is how long the container must have run at the new limit, summed over replicas.
	minSeconds = 30
)

// Effect is a measurement at the new limit.
type Effect struct {
	v1alpha1.Performance
	LimitCores         float64
	ThrottlePercentage *float64
	// StopSeconds is the mean throttled time of a throttled period, or nil.
	StopSeconds *float64
	Final       bool
}

// IsDue reports whether a change is still being measured. If no pod has been measured yet, as between the
// runs of a CronJob, the attempts continue for longer. c may be nil.
func IsDue(c *v1alpha1.WorkloadChange, now time.Time) bool {
	if c == nil {
		return false
	}

	age := now.Sub(c.ObservedAt.Time)
	if IsRecorded(c) {
		return age < finalAfter+2*Interval
	}
	return age < event.RecordKept
}

// IsRecorded reports whether the values after a change come from the exporters' records. Only that source counts
// restarts, so a count of restarts identifies it.
func IsRecorded(c *v1alpha1.WorkloadChange) bool { return c.After.Restarts != nil }

// PerformanceOf converts a finding's evidence. Both arguments may be nil.
func PerformanceOf(r *v1alpha1.Requests, usageCores *float64) v1alpha1.Performance {
	p := v1alpha1.Performance{CPUUsageCores: usageCores}
	if r == nil {
		return p
	}

	p.SlowestRequestsSeconds = r.SlowestSeconds
	if r.PerSecond > 0 {
		p.RequestsPerSecond = new(r.PerSecond)
	}

	return p
}

// Measure sums up the recorded intervals at a change's new limit. It returns nil if they cover less than
// minSeconds. The records have one container of a workload, or all containers if the change is about a pod-level
// limit.
func Measure(records []event.Record, c v1alpha1.WorkloadChange, now time.Time) *Effect {
	byName := map[string]*total{}
	for _, r := range records {
		for i := range r.Containers {
			run := &r.Containers[i]
			if !event.SameLimit(ptr.Deref(run.CPULimit, 0), c.LimitCores) {
				continue
			}
			if byName[run.ContainerName] == nil {
				byName[run.ContainerName] = &total{runs: map[string]int64{}}
			}
			byName[run.ContainerName].addRun(run, now)
		}
	}

	e := &Effect{LimitCores: c.LimitCores}
	var seconds float64
	for _, t := range byName {
		e.addContainer(t)
		seconds = max(seconds, t.seconds)
	}
	if seconds < minSeconds {
		return nil
	}
	e.Final = now.Sub(c.ObservedAt.Time) >= finalAfter && seconds >= delay.Window.Seconds()

	return e
}

// total has the sums of one container over all replicas.
type total struct {
	runs                                        map[string]int64 // by pod
	seconds                                     float64
	periods, throttledPeriods, throttledSeconds evidence.Number

	// These fields cover only the last minutes, so that the final values exclude the startup.
	recentSeconds, cpuSeconds evidence.Number
	requests                  delay.Tally
}

// addRun adds one run of a container, which lasts from a start to the next exit. Only the intervals (Steps)
// since the last in-place resize count.
func (t *total) addRun(run *event.ContainerRecord, now time.Time) {
	t.runs[cmp.Or(run.PodUID, run.PodName)]++

	var lastResize time.Time
	if n := len(run.Earlier); n > 0 { // Earlier lists the previous limits, the oldest first.
		lastResize = run.Earlier[n-1].Until
	}

	for i := range run.Steps {
		s := &run.Steps[i]
		if s.Start.Before(lastResize) {
			continue
		}
		t.seconds += s.Seconds
		t.periods = t.periods.Plus(evidence.Optional(s.Periods))
		t.throttledPeriods = t.throttledPeriods.Plus(evidence.Optional(s.ThrottledPeriods))
		t.throttledSeconds = t.throttledSeconds.Plus(evidence.Optional(s.ThrottledSeconds))

		// Usage and requests cover only the last minutes, so that their final values exclude the startup.
		if now.Sub(s.Start) <= delay.Window {
			t.recentSeconds = t.recentSeconds.Plus(evidence.Measured(s.Seconds))
			t.cpuSeconds = t.cpuSeconds.Plus(evidence.Optional(s.CPUSeconds))
			t.requests.Add(s.Requests)
		}
	}
}

// addContainer adds up the usage of containers that share a limit, and keeps the worst of their other values.
func (e *Effect) addContainer(t *total) {
	for _, runs := range t.runs {
		// Each run after a pod's first run is a restart.
		e.Restarts = new(max(ptr.Deref(e.Restarts, 0), runs-1))
	}
	e.CPUUsageCores = round(t.cpuSeconds.Over(t.recentSeconds).Plus(evidence.Optional(e.CPUUsageCores)))

	const unknown = -1 // lower than any measured percentage
	throttled := t.throttledPeriods.Over(t.periods).Times(100).Clamp(0, 100)
	if throttled.Or(unknown) > ptr.Deref(e.ThrottlePercentage, unknown) {
		e.ThrottlePercentage = round(throttled)
		e.StopSeconds = round(t.throttledSeconds.Over(t.throttledPeriods))
	}

	if r := t.requests.Requests(); r != nil && ptr.Deref(r.SlowestSeconds, 0) >= ptr.Deref(e.SlowestRequestsSeconds, 0) {
		e.RequestsPerSecond = round(evidence.Measured(r.PerSecond))
		e.SlowestRequestsSeconds = round(evidence.Optional(r.SlowestSeconds))
	}
}

// round returns a value with the precision of stored objects. It returns nil if the value is unknown or negative.
func round(n evidence.Number) *float64 {
	if value, known := n.Get(); known && value >= 0 {
		return new(math.Round(value*1e4) / 1e4)
	}
	return nil
}
