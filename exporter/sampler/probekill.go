package sampler

import (
	"slices"
	"syscall"
	"time"

	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

const (
	// The container must have been throttled in mostlyThrottledShare of the time in which its probe failed, and in
	// stillThrottledShare of the finalSpan before the kubelet's decision. A loop that sleeps between retries is throttled for less.
	mostlyThrottledShare = 0.75
	finalSpan            = 4 * time.Second
	stillThrottledShare  = 0.4
	// timingError covers the sampling interval, and the kubelet's timestamps in whole seconds.
	timingError = 3 * time.Second
)

// ProbeKill describes a run that a failed probe may have ended.
type ProbeKill struct {
	Probe   pods.Probe
	Started time.Time
	// The kubelet decided to kill the container between Earliest and Latest. Whatever follows is the shutdown.
	Earliest, Latest time.Time
	// Throttled returns the total length of the throttled periods in a span.
	Throttled func(from, to time.Time) time.Duration
}

// minGrace is the least time that the kubelet leaves between the stop signal and SIGKILL.
const minGrace = 2 * time.Second

// KillDecisionRange returns the earliest and the latest time at which the kubelet may have decided to kill a container that got
// its first fatal signal at the given time. After that decision, the kubelet runs the preStop hook and sends the stop signal.
// The kernel discards that signal if PID 1 has no handler, so the first signal can be the SIGKILL that ends the grace period.
func KillDecisionRange(signal syscall.Signal, at time.Time, grace time.Duration, hook pods.PreStop) (earliest, latest time.Time) {
	grace = max(grace, minGrace)
	if signal == syscall.SIGKILL {
		return at.Add(-grace), at.Add(-grace)
	}

	shortestHook, longestHook := hook.Duration(grace)
	return at.Add(-longestHook), at.Add(-shortestHook)
}

// ThrottledUntilFailure reports whether the container used its quota without a pause until the probe failed, and when
// that was. It is false for a container that has booted, and then waits for something else, such as its database.
func (k ProbeKill) ThrottledUntilFailure() (time.Time, bool) {
	times := k.possibleDecisions()
	i := slices.IndexFunc(times, k.wasThrottledUntil)
	if i < 0 {
		return time.Time{}, false
	}
	return times[i], true
}

// possibleDecisions returns the latest time, and the time by which a probe that never passes has certainly given up.
func (k ProbeKill) possibleDecisions() []time.Time {
	deadline := k.Started.Add(k.Probe.Delay + k.Probe.TimeToFail())
	firstPossible := deadline.Add(-k.Probe.Interval() - timingError)

	switch {
	case k.Latest.Before(firstPossible):
		return nil
	case k.Latest.Before(deadline):
		return []time.Time{k.Latest}
	case k.Earliest.After(deadline):
		return []time.Time{k.Earliest, k.Latest}
	}
	return []time.Time{deadline, k.Latest}
}

func (k ProbeKill) wasThrottledUntil(decision time.Time) bool {
	failingFor := min(k.Probe.TimeToFail(), decision.Sub(k.Started))
	wasMostlyThrottled := k.throttledShare(decision, failingFor) >= mostlyThrottledShare
	wasStillThrottled := k.throttledShare(decision, min(finalSpan, failingFor)) >= stillThrottledShare

	return wasMostlyThrottled && wasStillThrottled
}

// ThrottledEachCommand reports whether every failed run of an exec probe can have been throttled until its timeout.
// It omits the last of several runs, because the container can end before the next sample.
func (k ProbeKill) ThrottledEachCommand() bool {
	const minShareOfTimeout = 0.8 // A sample can cut off the end of a run.

	runs := time.Duration(max(k.Probe.Failures, 1))
	return k.Probe.IsExec && slices.ContainsFunc(k.possibleDecisions(), func(decision time.Time) bool {
		for run := min(1, runs-1); run < runs; run++ {
			end := decision.Add(-run * k.Probe.Interval())
			if k.Throttled(end.Add(-k.Probe.Interval()), end).Seconds() < minShareOfTimeout*max(k.Probe.Timeout.Seconds(), 1) {
				return false
			}
		}
		return true
	})
}

func (k ProbeKill) throttledShare(end time.Time, length time.Duration) float64 {
	return k.Throttled(end.Add(-length), end).Seconds() / length.Seconds()
}
