package whisper

import (
	"slices"
	"syscall"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

const (
	// baseline is the usual length of the interval that is used for comparison. That interval ends
	// when the probe begins to fail.
	baseline = time.Minute
	// minGrace is the least time that the kubelet leaves between the stop signal and SIGKILL.
	minGrace = 2 * time.Second
)

// addProbeFailure extends the event with the probe whose failure may have ended the instance. It
// also adds the kernel's measurements for the time in which that probe would have failed.
func (i *instance) addProbeFailure(out *event.ContainerRestart, end *pods.Restart, history event.Record) {
	probe, startup := i.activeProbe(end)
	if probe != nil {
		out.ProbeTimeoutSeconds = new(probe.Timeout.Seconds())
		out.ProbeFailures = new(uint64(max(probe.Failures, 0)))
		out.StartupProbe = oneIf(startup)
	}

	index := slices.IndexFunc(history.Containers, func(c event.ContainerRecord) bool {
		return c.Ended != nil && c.ContainerID == i.group.ContainerID
	})
	if index < 0 {
		return
	}

	recorded := &history.Containers[index]
	life := steps(recorded.Steps)
	ended := *recorded.Ended
	if probe == nil {
		lastMinute := life.between(ended.Add(-maxTrail), ended)
		out.PeriodSeconds = new(maxTrail.Seconds())
		out.StoppedPercent = lastMinute.throttledPercent(i.cpus)
		out.RunqueueWaitPercent = lastMinute.waitPercent()
		lastMinute.addContention(out)
	} else {
		began := ended.Add(-end.Lived)
		if recorded.Started != nil && end.Lived == 0 {
			began = *recorded.Started
		}

		f := probeFailure{
			probe:    probe,
			startup:  startup,
			life:     life,
			cpus:     i.cpus,
			began:    began,
			firstRun: began.Add(probe.Delay),
			ended:    ended,
		}

		// The liveness probe runs only after the startup probe has passed.
		if i.startupPassedAt.After(began) {
			f.began = i.startupPassedAt
			f.firstRun = laterOf(f.firstRun, i.startupPassedAt)
		}

		f.earliest, f.latest = i.killDecisionRange(end, ended, probe.Grace)
		f.addMeasurements(out)
	}

	if i.unlimited && out.StoppedPercent == nil {
		out.StoppedPercent = new(0.0) // without a limit, report no throttling instead of an unknown value
	}
}

// killDecisionRange returns the earliest and the latest time at which the kubelet may have decided to
// kill the instance. After that decision, the kubelet runs the preStop hook and sends the stop
// signal. It sends SIGKILL at the end of the grace period.
func (i *instance) killDecisionRange(end *pods.Restart, ended time.Time, grace time.Duration) (earliest, latest time.Time) {
	grace = max(grace, minGrace)
	signal := i.fatalSignal(end)
	switch at := i.signaledAt; {
	case signal == nil: // no fatal signal was seen, so only the end is known
		return ended.Add(-grace), ended
	case syscall.Signal(signal.Signal) == syscall.SIGKILL:
		return at.Add(-grace), at.Add(-grace)
	case end.HasPreStop && end.PreStopSleep == 0: // the duration of the hook is unknown
		return at.Add(-grace), at
	default:
		at = at.Add(-min(end.PreStopSleep, grace))
		return at, at
	}
}

// probeFailure locates the failed runs of a probe in a container's record.
type probeFailure struct {
	probe   *pods.Probe
	startup bool
	life    steps
	cpus    int
	// The field "began" is when the container started or, if there is a startup probe, when that
	// probe passed.
	began, firstRun, ended time.Time
	// These two times bound the moment at which the probe's last run failed.
	earliest, latest time.Time
}

// addMeasurements adds to the event what the kernel measured while the probe was failing.
func (f *probeFailure) addMeasurements(out *event.ContainerRestart) {
	f.addThrottlingInFailedRuns(out)

	from := f.earliest.Add(-failureTime(f.probe))
	neverPassed := f.startup || from.Sub(f.firstRun) <= probeInterval(f.probe)
	if neverPassed {
		// If the container starts slowly, every run of the probe fails, no matter when the
		// container was throttled. So measure from the container's start.
		from = f.began
		f.addThrottlingSinceStart(out)
	} else {
		f.addBaseline(out, from)
	}

	failing := f.life.between(from, f.latest)
	out.PeriodSeconds = positiveOrNil(f.latest.Sub(from).Seconds())
	out.RunqueueWaitSeconds = failing.waitSeconds()
	out.MemoryStallPercent = failing.stalledOnMemory()
	f.addLongWaits(out, from)
}

// addThrottlingInFailedRuns reports the throttling in the least throttled of the probe's failed runs. The last
// run failed between f.earliest and f.latest, so times in that range are tried, and the highest result is
// kept. A value that is too low would wrongly rule out the limit as the cause.
func (f *probeFailure) addThrottlingInFailedRuns(out *event.ContainerRestart) {
	const maxCandidates = 60

	step := max(time.Second, f.latest.Sub(f.earliest)/maxCandidates)
	for end := f.latest; !end.Before(f.earliest) && end.After(f.began); end = end.Add(-step) {
		perRun := f.throttledInRuns(end.Add(-failureTime(f.probe)), end)
		if len(perRun) > 0 {
			out.StoppedPercent = higherOf(out.StoppedPercent, new(slices.Min(perRun)))
		}
	}
}

// addThrottlingSinceStart reports the mean throttling up to the probe's failure, if that is higher.
func (f *probeFailure) addThrottlingSinceStart(out *event.ContainerRestart) {
	shortestFailure := failureTime(f.probe) - probeInterval(f.probe) // from the first failed run to the last
	for _, end := range []time.Time{f.earliest, f.latest} {
		if end.Sub(f.began) >= shortestFailure {
			sinceStart := f.life.between(f.began, end)
			out.StoppedPercent = higherOf(out.StoppedPercent, sinceStart.throttledPercent(f.cpus))
		}
	}
}

// addBaseline adds the measurements from the time in which the probe still passed.
func (f *probeFailure) addBaseline(out *event.ContainerRestart, firstFailure time.Time) {
	passedFor := firstFailure.Sub(f.firstRun)
	length := min(passedFor, max(baseline, failureTime(f.probe)))
	start := firstFailure.Add(-length)

	out.AnsweredSeconds = new(passedFor.Seconds())
	out.RunqueueWaitBeforePercent = f.life.between(start, firstFailure).waitPercent()

	if perRun := f.throttledInRuns(start, firstFailure); len(perRun) > 0 {
		slices.Sort(perRun)
		median := perRun[(len(perRun)-1)/2]
		out.StoppedBeforePercent = &median
	}
}

// addLongWaits reports waits for a CPU that were long enough to make the probe time out.
func (f *probeFailure) addLongWaits(out *event.ContainerRestart, from time.Time) {
	// A run-queue wait is counted only when it ends, which may be long after the probe timed out.
	untilEnd := f.life.between(from, f.ended)
	if !untilEnd.waitedLong() {
		return
	}

	// An idle container waits for a CPU only while it is probed. Those waits can be a small share of
	// the total time.
	timeouts := time.Duration(f.probe.Failures) * f.probe.Timeout
	minSeconds := min(minWaiting*f.ended.Sub(from).Seconds(), timeouts.Seconds()/2)
	out.RunqueueWaitPercent = untilEnd.waitPercentAbove(minSeconds)
	untilEnd.addContention(out)
}

// higherOf returns the higher value, and ignores nil.
func higherOf(a, b *float64) *float64 {
	if a == nil {
		return b
	}
	if b != nil && *b > *a {
		return b
	}
	return a
}

func laterOf(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// probeInterval returns the time from one run of a probe to the next, assuming that the runs time out.
func probeInterval(probe *pods.Probe) time.Duration {
	return max(probe.Period, probe.Timeout, time.Second)
}

// failureTime returns how long a probe must keep failing before the kubelet kills the container.
func failureTime(probe *pods.Probe) time.Duration {
	return time.Duration(max(probe.Failures, 1)) * probeInterval(probe)
}

// throttledInRuns returns one value for each run of the probe in a time range. The value is the
// percentage of the run in which the container may have been throttled. The exact times of the runs
// are unknown. Each run is therefore assumed to last one timeout, and to fall on the most throttled
// part of its probe interval. An average over the interval would miss an idle container that
// exceeds its limit only while it answers the probe.
func (f *probeFailure) throttledInRuns(from, to time.Time) (perRun []float64) {
	if len(f.life) == 0 {
		return nil
	}

	interval := probeInterval(f.probe)
	for end := to; !end.Add(-interval).Before(from) && end.After(f.life[0].Start); end = end.Add(-interval) {
		inInterval := f.life.between(end.Add(-interval), end)
		// Slide a window of one timeout over the interval. The record was requested in steps of one second.
		stepsPerRun := max(1, min(int(f.probe.Timeout.Seconds()), len(inInterval)))

		var worst *float64
		for i := stepsPerRun; i <= len(inInterval); i++ {
			worst = higherOf(worst, inInterval[i-stepsPerRun:i].throttledPercent(f.cpus))
		}

		if worst != nil {
			perRun = append(perRun, *worst)
		}
	}

	return perRun
}
