package whisper

import (
	"cmp"
	"slices"
	"syscall"
	"time"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/threads"
	"github.com/kernel-gossip/kernel-gossip/internal/cause"
)

const (
	// usualBaselineLength is the usual length of the interval that is used for comparison. That interval ends
	// when the probe begins to fail.
	usualBaselineLength = time.Minute
	// defaultCPUPeriod is assumed for a pod's other containers if the restarted container has no limit.
	defaultCPUPeriod = 100 * time.Millisecond
)

// addProbeFailure extends the event with the probe whose failure may have ended the instance. It
// also adds the kernel's measurements for the time in which that probe would have failed. history
// covers the whole pod.
func (i *instance) addProbeFailure(out *event.ContainerRestart, restart *pods.Restart, history event.Record) {
	probe, startup := i.activeProbe(restart)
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
	cpuPeriod := cmp.Or(i.cpuPeriod, defaultCPUPeriod)
	out.FinalThrottledPercent = life.throttledPercentBefore(ended, cpuPeriod)

	if probe == nil { // no probe can have caused the restart, so describe the last minute
		lastMinute := life.between(ended.Add(-maxTrailSpan), ended)
		out.PeriodSeconds = new(maxTrailSpan.Seconds())
		out.StoppedPercent = lastMinute.throttledPercentAt(cpuPeriod)
		out.RunqueueWaitPercent = lastMinute.waitPercent()
		lastMinute.addContention(out)
	} else {
		began := ended.Add(-restart.Lived)
		if recorded.Started != nil && restart.Lived == 0 {
			began = *recorded.Started
		}

		f := probeFailure{
			probe:          probe,
			isStartupProbe: startup,
			history:        life,
			quotaUse:       i.quotaUse,
			cpuPeriod:      cpuPeriod,
			bootedFrom:     began,
			startedAt:      began,
			firstRunAt:     began.Add(probe.Delay),
			endedAt:        ended,
			lastSampledAt:  i.lastAliveAt,
		}

		// The liveness probe runs only after the startup probe has passed.
		if i.startupPassedAt.After(began) {
			f.startedAt = i.startupPassedAt
			f.firstRunAt = laterOf(f.firstRunAt, i.startupPassedAt)
		}

		f.earliestKill, f.latestKill = i.killDecisionRange(restart, ended, probe.Grace)
		f.addMeasurements(out)
		f.addThrottledSidecar(out, history.Containers)
	}

	if i.unlimited && out.StoppedPercent == nil {
		out.StoppedPercent = new(0.0) // without a limit, report no throttling instead of an unknown value
	}
}

// killDecisionRange returns the earliest and the latest time at which the kubelet may have decided to kill the instance.
func (i *instance) killDecisionRange(restart *pods.Restart, endedAt time.Time, grace time.Duration) (earliest, latest time.Time) {
	if signal := i.fatalSignal(restart); signal != nil {
		return sampler.KillDecisionRange(syscall.Signal(signal.Signal), i.signaledAt, grace, restart.PreStop)
	}

	earliest, _ = sampler.KillDecisionRange(syscall.SIGKILL, endedAt, grace, restart.PreStop) // Only the end is known.
	return earliest, endedAt
}

// probeFailure locates the failed runs of a probe in a container's record.
type probeFailure struct {
	probe          *pods.Probe
	isStartupProbe bool
	history        steps
	quotaUse       *threads.History
	cpuPeriod      time.Duration
	bootedFrom     time.Time // the container's start
	// startedAt is when the container started or, if there is a startup probe, when that
	// probe passed.
	startedAt, firstRunAt, endedAt time.Time
	// lastSampledAt is when the counters were last read. They vanish with the cgroup.
	lastSampledAt time.Time
	// These two times bound the moment at which the probe's last run failed.
	earliestKill, latestKill time.Time
	// baseline has the steps just before the probe began to fail. It is empty if the probe never passed.
	baseline steps
}

// addMeasurements adds to the event what the kernel measured while the probe was failing.
func (f *probeFailure) addMeasurements(out *event.ContainerRestart) {
	f.addThrottlingInFailedRuns(out)

	failingSince := f.earliestKill.Add(-f.probe.TimeToFail())
	failedFromFirstRun := failingSince.Sub(f.firstRunAt) <= f.probe.Interval()
	neverPassed := f.isStartupProbe || failedFromFirstRun
	if neverPassed {
		// If the container starts slowly, every run of the probe fails, even a run that was not
		// throttled. So measure from the container's start.
		failingSince = f.startedAt
		f.addThrottlingSinceStart(out)
	} else {
		f.addBaseline(out, failingSince)
	}

	failing := f.history.between(failingSince, f.latestKill)
	out.PeriodSeconds = positiveOrNil(f.latestKill.Sub(failingSince).Seconds())
	out.RunqueueWaitSeconds = failing.waitSeconds()
	out.MemoryStallPercent = failing.stalledOnMemory()
	f.addLongWaits(out, failingSince)
}

// addThrottlingInFailedRuns sets out.StoppedPercent (the throttled share of the time). The limit explains the
// kill only if every failed probe run was throttled, so the least throttled run counts.
func (f *probeFailure) addThrottlingInFailedRuns(out *event.ContainerRestart) {
	const maxCandidates = 60

	// The time of the kill decision is uncertain. Try the possible times and keep the highest result, because a
	// result that is too low would wrongly rule out the limit.
	step := max(time.Second, f.latestKill.Sub(f.earliestKill)/maxCandidates)
	for killAt := f.latestKill; !killAt.Before(f.earliestKill) && killAt.After(f.startedAt); killAt = killAt.Add(-step) {
		perRun := f.throttledInRuns(killAt.Add(-f.probe.TimeToFail()), killAt)
		if lastRunIsCut := killAt.After(f.lastSampledAt); lastRunIsCut && len(perRun) > 1 {
			perRun = perRun[1:]
		}
		if len(perRun) > 0 {
			leastThrottled := slices.Min(perRun)
			out.StoppedPercent = higherOf(out.StoppedPercent, &leastThrottled)
		}
	}
}

// addThrottlingSinceStart raises out.StoppedPercent (the throttled share of the time) to the mean between the
// container's start and the kubelet's decision to kill it. If the throttling had paused by then, it reports the boot instead.
func (f *probeFailure) addThrottlingSinceStart(out *event.ContainerRestart) {
	kill := sampler.ProbeKill{Probe: *f.probe, Started: f.bootedFrom, Earliest: f.earliestKill, Latest: f.latestKill, Throttled: f.throttledPeriodsBetween}

	if killAt, neverPaused := kill.ThrottledUntilFailure(); neverPaused {
		sinceStart := f.history.between(f.startedAt, killAt)
		out.StoppedPercent = higherOf(out.StoppedPercent, sinceStart.throttledPercentAt(f.cpuPeriod))
		return
	}
	if !f.throttledUntilTimeout(kill) {
		out.PausedBootSeconds = positiveOrNil(f.throttledPeriodsBetween(f.startedAt, f.latestKill).Seconds())
	}
}

// throttledUntilTimeout reports whether the kernel shows that the throttling hit the probe, and not only the retries of a
// container that waits for something else. The exporter does not read the kubelet's Events, which also show a timeout.
func (f *probeFailure) throttledUntilTimeout(kill sampler.ProbeKill) bool {
	const mostPercent = 50

	failingSince := laterOf(f.firstRunAt, f.earliestKill.Add(-f.probe.TimeToFail()))
	if f.probe.IsExec {
		return kill.ThrottledEachCommand() && f.quotaUse.Between(failingSince, time.Time{}).CommandPercent() >= mostPercent
	}
	return f.history.between(failingSince, f.endedAt).throttledRequestFor(f.probe.Timeout)
}

// throttledPeriodsBetween returns the total length of the throttled periods in a span.
func (f *probeFailure) throttledPeriodsBetween(from, to time.Time) (total time.Duration) {
	for _, s := range f.history.between(from, to) {
		total += time.Duration(ptr.Deref(s.ThrottledPeriods, 0)) * f.cpuPeriod
	}
	return total
}

// addBaseline adds the throttling and CPU waits from just before the probe began to fail, for comparison.
func (f *probeFailure) addBaseline(out *event.ContainerRestart, firstFailure time.Time) {
	passedFor := firstFailure.Sub(f.firstRunAt)
	wantedLength := max(usualBaselineLength, f.probe.TimeToFail())
	length := min(wantedLength, passedFor)
	start := firstFailure.Add(-length)

	out.AnsweredSeconds = new(passedFor.Seconds())
	f.baseline = f.history.between(start, firstFailure)
	out.RunqueueWaitBeforePercent = f.baseline.waitPercent()

	if perRun := f.throttledInRuns(start, firstFailure); len(perRun) > 0 {
		slices.Sort(perRun)
		median := perRun[(len(perRun)-1)/2]
		out.StoppedBeforePercent = &median
	}
}

// addLongWaits reports waits for a CPU that were long enough to make the probe time out.
func (f *probeFailure) addLongWaits(out *event.ContainerRestart, from time.Time) {
	// A run-queue wait is counted only when it ends, which may be long after the probe timed out.
	untilEnd := f.history.between(from, f.endedAt)
	if !untilEnd.waitedLong() {
		return
	}

	// The waits count if they exceed either threshold. The second is for an idle container, which waits for a
	// CPU only while it is probed.
	starvationSeconds := cause.MinWaitPerSecond * f.endedAt.Sub(from).Seconds()
	allTimeouts := time.Duration(f.probe.Failures) * f.probe.Timeout
	minSeconds := min(starvationSeconds, allTimeouts.Seconds()/2)

	out.RunqueueWaitPercent = untilEnd.waitPercentAbove(minSeconds)
	untilEnd.addContention(out)

	// If such short waits count now, then similar waits count for the baseline too.
	if out.RunqueueWaitPercent != nil && out.RunqueueWaitBeforePercent == nil {
		halfAsMuch := untilEnd.waitPerSecond() / 2
		out.RunqueueWaitBeforePercent = f.baseline.waitPercentAbove(halfAsMuch * f.baseline.totalSeconds())
	}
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

// throttledInRuns estimates how much each run of the probe in a time range was throttled, newest first. The
// exact times of the runs are unknown, so it takes the peak of each probe interval. An average would miss an
// idle container that exceeds its limit only while it is probed.
func (f *probeFailure) throttledInRuns(from, to time.Time) (perRun []float64) {
	if len(f.history) == 0 {
		return nil
	}

	interval := f.probe.Interval()
	for end := to; !end.Add(-interval).Before(from) && end.After(f.history[0].Start); end = end.Add(-interval) {
		inInterval := f.history.between(end.Add(-interval), end)
		if worst := inInterval.peakThrottledPercent(f.probe.Timeout, f.cpuPeriod); worst != nil {
			perRun = append(perRun, max(*worst, f.splitBurstPercent(inInterval)))
		}
	}

	return perRun
}

// splitBurstPercent returns the throttled share of a probe's run that began in the middle of a step. If a
// run of one second is split over two steps, each step shows only a part of its throttling. The run
// therefore gets the throttled time of both steps, less what is usual for the rest of those steps.
func (f *probeFailure) splitBurstPercent(interval steps) (peak float64) {
	timeout := max(f.probe.Timeout.Seconds(), 1)
	windowSteps := int(timeout) + 1
	usualPercent := interval.medianThrottledPercent(f.cpuPeriod)

	for start := 0; start+windowSteps <= len(interval); start++ {
		window := interval[start : start+windowSteps]
		var seconds, burstSeconds float64
		for _, s := range window {
			seconds += s.Seconds
			burstSeconds += float64(ptr.Deref(s.ThrottledPeriods, 0)) * f.cpuPeriod.Seconds()
		}

		percent := ptr.Deref(window.throttledPercentAt(f.cpuPeriod), 0)
		inBurst := percent*seconds - usualPercent*(seconds-timeout)
		peak = max(peak, inBurst/max(timeout, burstSeconds)) // A longer burst does not fit into one run.
	}

	return min(peak, 100)
}

// medianThrottledPercent returns the throttled share of a typical step. There must be at least one step.
func (all steps) medianThrottledPercent(cpuPeriod time.Duration) float64 {
	percents := make([]float64, len(all))
	for i := range all {
		percents[i] = ptr.Deref(all[i:i+1].throttledPercentAt(cpuPeriod), 0)
	}

	slices.Sort(percents)
	return percents[len(percents)/2]
}

// peakThrottledPercent slides a window over one-second steps, and returns the highest percentage of throttled
// time in that window. It returns nil if throttling was not measured.
func (all steps) peakThrottledPercent(window time.Duration, cpuPeriod time.Duration) (peak *float64) {
	windowSteps := min(int(window.Seconds()), len(all))
	windowSteps = max(windowSteps, 1)

	for start := 0; start+windowSteps <= len(all); start++ {
		peak = higherOf(peak, all[start:start+windowSteps].throttledPercentAt(cpuPeriod))
	}

	return peak
}
