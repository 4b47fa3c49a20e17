package cause

import (
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// ContinueLoop returns the evidence to show when a new report arrives for a crash-looping container. If
// the report is inconclusive and does not contradict the earlier diagnosis, the earlier evidence is
// kept. Continue then returns that evidence with the new restart count, and true.
func ContinueLoop(earlier, report evidence.Restart) (shown evidence.Restart, kept bool) {
	earlierCertainty := certaintyOf(earlier)
	newCertainty := certaintyOf(report)

	earlierWasCarriedOver := earlier.DiagnosedAt.Known()
	if SameRestart(earlier, report) && !earlierWasCarriedOver {
		// The same restart was reported again. Keep the more certain version, because the kubelet's
		// Events may have been unavailable the second time.
		if newCertainty < earlierCertainty {
			return earlier, true
		}
		return report, false
	}

	onlyEarlierIsConclusive := newCertainty == inconclusive && earlierCertainty != inconclusive
	if !onlyEarlierIsConclusive || !mayHaveSameCause(earlier, report) {
		return report, false
	}

	// DiagnosedAt keeps the number of the restart that the evidence is about, while Count moves on.
	earlier.DiagnosedAt = earlier.DiagnosedAt.Else(earlier.Count)
	earlier.Count = report.Count
	return earlier, true
}

// KeepLimit keeps the recommended CPU limit stable during a crash loop, whose short runs give varying
// estimates. It returns the report with the earlier recommendation, and true. If the limit has changed or
// the report recommends much more, it returns the report as it is, and false.
func KeepLimit(earlier, report evidence.Restart) (evidence.Restart, bool) {
	earlierRecommendation, known := earlier.RecommendedCPULimit.Positive()
	if !known || !DiagnoseRestart(earlier).NeedsHigherLimit() {
		return report, false
	}

	limitChanged := !event.SameLimit(earlier.CPULimit.Or(0), report.CPULimit.Or(0))
	recommendsMuchMore := report.RecommendedCPULimit.Or(0) > limit.NewEstimateFactor*earlierRecommendation
	if limitChanged || recommendsMuchMore {
		return report, false
	}

	report.RecommendedCPULimit = earlier.RecommendedCPULimit
	return report, true
}

// SameRestart reports whether two reports about a container are about the same restart.
func SameRestart(a, b evidence.Restart) bool {
	count, ok := a.Count.Positive()
	return ok && b.Count.Is(count)
}

// These levels describe how well the evidence supports a diagnosis.
const (
	inconclusive = iota
	inferred
	confirmed
)

// certaintyOf returns how well the evidence supports its diagnosis.
func certaintyOf(r evidence.Restart) int {
	d := DiagnoseRestart(r)
	runtimeMayHaveSignaled := r.RuntimeSignal == evidence.Yes || !r.Signal.Known()

	switch {
	case d.Cause == Unknown, d.ProbeNotRuledOut:
		return inconclusive
	case d.Cause == Signal && r.Probe.Killed == evidence.Unknown && runtimeMayHaveSignaled:
		return inconclusive // the signal may have been sent on behalf of the kubelet
	case d.Cause == Probe && d.Throttling == Unmeasured:
		return inconclusive
	case d.Inferred:
		return inferred
	}

	return confirmed
}

// mayHaveSameCause reports whether an inconclusive report may have the same cause as the earlier report.
func mayHaveSameCause(earlier, report evidence.Restart) bool {
	earlierDiagnosis := DiagnoseRestart(earlier)
	earlierLimit, hadLimit := earlier.CPULimit.Get()
	currentLimit, hasLimit := report.CPULimit.Get()
	limitChanged := hadLimit && hasLimit && !event.SameLimit(earlierLimit, currentLimit)
	// A missing limit may just be unknown. It counts as removed only if the container was measured.
	limitRemoved := hadLimit && !hasLimit && report.Failing.ThrottledPercent.Known()

	switch {
	case earlierDiagnosis.Cause == Kubelet: // a changed definition or sandbox explains only one restart
		return false
	case limitChanged, limitRemoved:
		return false
	case DiagnoseRestart(report).ProbeFailed():
		return earlierDiagnosis.ProbeFailed()
	case earlierDiagnosis.ProbeFailed() && looksTerminated(report):
		return true
	}

	return !report.ExitCode.Known() || report.ExitCode == earlier.ExitCode
}
