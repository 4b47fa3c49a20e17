package cause

import (
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// This file decides why a container was restarted. It performs no I/O and produces no text.
// Package advice turns a Diagnosis into sentences.
//
// The kernel's measurements can rule out the CPU limit, but they can't prove that the limit made a
// probe fail. A container that hangs in a busy loop is throttled just like an overloaded container.
// So the CPU limit and CPU contention from neighbors are reported only as likely causes. The
// application is blamed only if both are ruled out.

// OfRestart is why a container was restarted. The values are used in the cause
// label of the restart counter.
type OfRestart string

// The causes.
const (
	CPULimit    OfRestart = "cpu_limit"     // a probe failed while the container was throttled
	Neighbor    OfRestart = "neighbour"     // a probe failed while the container waited for a CPU
	Probe       OfRestart = "probe"         // a probe failed for another or an unknown reason
	OutOfMemory OfRestart = "out_of_memory" // the OOM killer ended the container
	Kubelet     OfRestart = "kubelet"       // the container's definition or the pod's sandbox changed
	Signal      OfRestart = "signal"        // another process sent a signal
	Exit        OfRestart = "exit"          // the container's process exited or crashed
	StartFailed OfRestart = "start_failed"  // the runtime could not start the process, or the postStart hook failed
	Unknown     OfRestart = "unknown"       // the evidence does not show how the container ended
)

// Role describes how much throttling, or waiting for a CPU, contributed to the failure of a probe.
type Role uint8

// The roles.
const (
	Unmeasured Role = iota
	RuledOut
	Contributed // the delay is too small to explain the failure alone, but too large to be ruled out
	Explains
)

// These are short names for thresholds.
const (
	explainsPercent       = limit.ExplainsRestartPercent
	negligiblePercent     = limit.ContributesToRestartPercent
	negligibleWaitPercent = limit.WaitContributesToRestartPercent
)

// Diagnosis is the conclusion from the evidence about a restart.
type Diagnosis struct {
	Cause OfRestart
	// Inferred reports that the probe failure is deduced from other evidence, because no kubelet
	// Event confirms it.
	Inferred bool
	// ProbeNotRuledOut reports that a failed probe may have ended the container, although Cause is
	// not a probe failure.
	ProbeNotRuledOut bool
	// Throttling and CPUWait are set if a probe failed.
	Throttling, CPUWait Role
	// SidecarSuspected reports that the throttling of another container of the pod can explain the failed
	// probe. It does not change Cause, because the path of the probe is unknown.
	SidecarSuspected bool
	// MemoryStalled reports that stalls on memory may have made the probe fail.
	MemoryStalled bool
	// ExitedWhileThrottled reports that the container exited by itself right after heavy throttling. It does not
	// change Cause, because only the container's logs show why it exited.
	ExitedWhileThrottled bool
}

// ProbeFailed reports whether the kubelet killed the container because a probe failed.
func (d Diagnosis) ProbeFailed() bool {
	return d.Cause == CPULimit || d.Cause == Neighbor || d.Cause == Probe
}

// NeedsHigherLimit reports whether a higher CPU limit is the next thing to try.
func (d Diagnosis) NeedsHigherLimit() bool {
	throttlingContributed := d.Cause == Probe && d.Throttling == Contributed
	return d.Cause == CPULimit || throttlingContributed
}

// ApplicationAtFault reports whether the application is to blame for a failed probe. That is the
// case if the measurements show that the kernel did not delay the container.
func (d Diagnosis) ApplicationAtFault() bool {
	return d.Cause == Probe && d.Throttling == RuledOut && d.CPUWait == RuledOut && !d.MemoryStalled && !d.SidecarSuspected
}

// DiagnoseRestart determines the cause of a restart from the evidence.
func DiagnoseRestart(r evidence.Restart) Diagnosis {
	killedByProbe := r.Probe.Killed == evidence.Yes

	// Runtimes report OOMKilled after any OOM kill in the container, even if the main process
	// survived that kill.
	survivedOOMKill := killedByProbe && r.ExitCode.Known() && !r.ExitCode.Is(exitCode(sigkill))

	switch {
	case r.StartFailed == evidence.Yes:
		return Diagnosis{Cause: StartFailed}
	case r.OutOfMemory == evidence.Yes && !survivedOOMKill:
		return Diagnosis{Cause: OutOfMemory}
	case killedByProbe:
		return diagnoseProbeFailure(r)
	case r.PostStartFailed == evidence.Yes:
		return Diagnosis{Cause: StartFailed}
	case r.DefinitionChanged == evidence.Yes, r.SandboxChanged == evidence.Yes, r.AllRestarted == evidence.Yes:
		return Diagnosis{Cause: Kubelet}
	case likelyKilledByProbe(r):
		d := diagnoseProbeFailure(r)
		d.Inferred = true
		return d
	}

	return diagnoseOtherExit(r)
}

// probeMayHaveKilled reports whether the container had a probe, and the evidence neither confirms
// nor rules out a kill by that probe.
func probeMayHaveKilled(r evidence.Restart) bool {
	hasProbe := r.Probe.FailureThreshold.Known() || r.Probe.Failed.AtLeast(1) == evidence.Yes
	return hasProbe && r.Probe.Killed == evidence.Unknown
}

// likelyKilledByProbe infers a probe failure if the kubelet's Killing Event is missing. The
// kubelet's rate limit drops that Event after a few restarts.
func likelyKilledByProbe(r evidence.Restart) bool {
	if !probeMayHaveKilled(r) {
		return false
	}
	// The kubelet kills a container through the runtime, which by default sends SIGTERM first.
	if r.Signal.Known() {
		return r.RuntimeSignal == evidence.Yes
	}
	if r.ExitCode.Is(exitCode(sigterm)) {
		return true
	}

	probeFailed := r.Probe.Failed.AtLeast(1) == evidence.Yes
	return probeFailed && looksTerminated(r)
}

// looksTerminated reports whether the exit code is unknown, or is typical of a termination by the
// kubelet.
func looksTerminated(r evidence.Restart) bool {
	return !r.ExitCode.Known() || r.ExitCode.Is(0) || r.ExitCode.Is(exitCode(sigterm)) || r.ExitCode.Is(exitCode(sigkill))
}

func diagnoseProbeFailure(r evidence.Restart) Diagnosis {
	d := Diagnosis{
		Cause:            Probe,
		Throttling:       roleOfThrottling(r),
		CPUWait:          roleOfCPUWait(r.Failing),
		SidecarSuspected: isSidecarSuspected(r.Failing),
		MemoryStalled:    r.Failing.MemoryStallPercent.AtLeast(negligiblePercent) == evidence.Yes,
	}

	switch {
	case d.Throttling == Explains:
		d.Cause = CPULimit
	case d.CPUWait == Explains:
		d.Cause = Neighbor
	}

	return d
}

// roleOfThrottling returns how much throttling contributed to the failure of a probe.
func roleOfThrottling(r evidence.Restart) Role {
	percent, known := r.Failing.ThrottledPercent.Get()
	switch {
	case MayHaveWaitedAfterBoot(r):
		return Unmeasured
	case percent >= explainsPercent:
		return Explains
	case percent >= negligiblePercent:
		return Contributed
	case !known, r.PodCPULimit.Known(): // throttling by the pod's limit is not in the container's counters
		return Unmeasured
	}

	return RuledOut
}

// MayHaveWaitedAfterBoot reports whether a container was throttled while its probe failed, but may have been waiting
// for something else. Its retries look like throttled runs of the probe, unless the kubelet has reported timeouts.
func MayHaveWaitedAfterBoot(r evidence.Restart) bool {
	wasThrottled := r.Failing.ThrottledPercent.Or(0) >= negligiblePercent
	return wasThrottled && r.PausedBootSeconds.Known() && r.Probe.TimedOut.AtLeast(1) != evidence.Yes
}

// isSidecarSuspected reports whether another container was throttled enough to make the probe fail. A
// sidecar that was throttled as much while the probe passed is no suspect.
func isSidecarSuspected(f evidence.Failing) bool {
	sidecar := evidence.Failing{ThrottledPercent: f.SidecarThrottledPercent, ThrottledBeforePercent: f.SidecarThrottledBeforePercent}
	return sidecar.ThrottledPercent.Or(0) >= explainsPercent && ThrottledAsBefore(sidecar) != evidence.Yes
}

// roleOfCPUWait returns how much waiting for a CPU contributed to the failure of a probe.
func roleOfCPUWait(f evidence.Failing) Role {
	// CPUWaitPercent is a share of the threads' runnable time. This value is a share of the wall-clock
	// time, summed over threads.
	summedWaitPercent := f.CPUWaitSeconds.Over(f.Seconds).Times(100)
	switch {
	case WaitedAsBefore(f): // The probe passed despite this waiting, so something else changed.
		return Contributed
	case f.CPUWaitPercent.AtLeast(explainsPercent) == evidence.Yes:
		return Explains
	case f.CPUWaitPercent.AtLeast(negligibleWaitPercent) == evidence.Yes,
		summedWaitPercent.AtLeast(negligibleWaitPercent) == evidence.Yes:
		return Contributed
	case f.CPUWaitPercent.Known(), summedWaitPercent.Known():
		return RuledOut
	}

	return Unmeasured
}

// diagnoseOtherExit diagnoses the remaining restarts, for which the evidence points to neither the
// kubelet nor the OOM killer.
func diagnoseOtherExit(r evidence.Restart) Diagnosis {
	d := Diagnosis{Cause: Exit, ProbeNotRuledOut: probeMayHaveKilled(r) && !r.Signal.Known()}
	_, signaledFromOutside := r.Signal.Positive()
	mayBeProbeKill := d.ProbeNotRuledOut && looksTerminated(r)

	switch {
	case signaledFromOutside:
		d.Cause = Signal
	case !r.ExitCode.Known(), mayBeProbeKill:
		d.Cause = Unknown
	case sentByProcesses(ExitSignal(r)):
		d.Cause = Signal
	default:
		d.ExitedWhileThrottled = r.FinalThrottledPercent.AtLeast(explainsPercent) == evidence.Yes
	}

	return d
}

// ThrottledAsBefore reports whether the throttling was about the same before and during the probe
// failure.
func ThrottledAsBefore(f evidence.Failing) evidence.Truth {
	before, knownBefore := f.ThrottledBeforePercent.Get()
	during, known := f.ThrottledPercent.Get()
	if !known || !knownBefore {
		return evidence.Unknown
	}

	// Throttling counts as changed if it was negligible before, or if the container's unthrottled
	// time fell below a third of its earlier value. Values above 90% are treated as 90%.
	// Differences in that range only reflect the number of CPUs on which the threads were
	// throttled.
	unthrottledBefore := 100 - before
	unthrottledDuring := max(100-during, 10)
	wasThrottled := before >= negligiblePercent
	notMuchWorse := 3*unthrottledDuring >= unthrottledBefore

	return evidence.TruthOf(wasThrottled && notMuchWorse)
}

// WaitedAsBefore reports whether the container waited for a CPU for much of its runnable time while the
// probe failed, but about as much while the probe still passed.
func WaitedAsBefore(f evidence.Failing) bool {
	before, knownBefore := f.CPUWaitBeforePercent.Get()
	during := f.CPUWaitPercent.Or(0)
	if !knownBefore || during < explainsPercent {
		return false
	}

	// From 80% to 90%, the wait per second of CPU time goes from 4 to 9 seconds. Near 100%, that
	// ratio is mostly noise.
	const noisePercent = 5
	waitDoubled := during*(100-before) > 2*before*(100-during)

	return !waitDoubled || during-before <= noisePercent
}
