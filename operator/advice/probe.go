package advice

import (
	"fmt"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/internal/cause"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

// explainProbeFailure explains a restart after a failed liveness or startup probe. It describes what the
// kubelet did, what the kernel measured while the probe was failing, and what follows from that.
func explainProbeFailure(f Finding, r evidence.Restart, d cause.Diagnosis) Advice {
	a := Advice{Severity: harm.SeverityOfRestart(d)}
	sidecar := describeSidecar(f.Evidence.ThrottledSidecar, r.Failing)
	var verdict, caveat string
	switch {
	case d.Cause == cause.CPULimit:
		fix, clause := raiseForProbe(f)
		verdict = fmt.Sprintf("%s, so the CPU limit is the likely cause: %s", describeThrottlingDuringProbe(r), clause)
		caveat, fix.Confidence = hangCaveat(r)
		a.Recommendations = []Recommendation{fix}
	case d.Cause == cause.Neighbor:
		verdict = fmt.Sprintf("The container waited for a CPU %.0f%% of the time that it was runnable, so CPU contention is the likely cause", r.Failing.CPUWaitPercent.Or(0))
		verdict = joinSentences(verdict, f.Waiting().Sentence())
		if before, known := r.Failing.CPUWaitBeforePercent.Get(); known {
			caveat = fmt.Sprintf("While the probe still passed, the container waited for a CPU %.0f%% of the time that it was runnable. If it restarts on an idle node too, look for a hang in the application", before)
		}
		a.Recommendations = adviseOnStarvation(f).Recommendations
	case d.Throttling == cause.Contributed:
		fix, clause := raiseForProbe(f)
		verdict = fmt.Sprintf("%s, so the CPU limit likely contributed but may not be the only cause. To rule it out, %s", describeThrottlingDuringProbe(r), clause)
		caveat, _ = hangCaveat(r)
		a.Recommendations = []Recommendation{fix}
	case d.SidecarSuspected:
		verdict = sidecar + ". If the probe passes through that container or depends on it, that container's CPU limit is the likely cause: raise that limit"
		caveat = "If the probe does not involve that container, look for a hang in the application. " + previousLogsHint
		sidecar = "" // It needs no insight of its own.
	case d.ApplicationAtFault():
		verdict = "The container was neither throttled nor waiting for a CPU long enough to explain the failure, so the cause is in the application or in something that it depends on. " + previousLogsHint
	case cause.WaitedAsBefore(r.Failing) && d.Throttling == cause.RuledOut && !d.MemoryStalled:
		verdict = fmt.Sprintf("The cause is unknown. The container waited about as much for a CPU while the probe still passed (%.0f%% of its runnable time, and then %.0f%%). Look for a hang in the application. %s",
			r.Failing.CPUWaitBeforePercent.Or(0), r.Failing.CPUWaitPercent.Or(0), previousLogsHint)
	default:
		verdict = "The cause is unknown. " + strings.Join(openQuestions(r, d), ". ")
	}

	a.Insights = []string{describeKill(r.Probe, d) + ". " + verdict}
	if caveat != "" {
		a.Insights = append(a.Insights, caveat)
	}
	if sidecar != "" {
		a.Insights = append(a.Insights, sidecar+". If the probe passes through that container, check its CPU limit too")
	}
	if d.Inferred {
		a.Insights = append(a.Insights, "The probe failure is inferred from how the container was stopped. The kubelet's Event is missing, which is normal in a crash loop because Events are rate-limited")
	}

	return a
}

// describeKill returns a text such as "Killed by the kubelet. Its liveness probe (1 s) failed 3 times". The
// duration is the probe's timeout.
func describeKill(p evidence.Probe, d cause.Diagnosis) string {
	timeout, settingsKnown := p.TimeoutSeconds.Positive()
	probe := "probe"
	if p.Startup == evidence.Yes {
		probe = "startup probe"
	} else if settingsKnown {
		probe = "liveness probe"
	}

	if settingsKnown {
		probe += fmt.Sprintf(" (%g s)", timeout)
	}

	probe += " failed"
	if failures, ok := p.FailureThreshold.Positive(); ok {
		probe += " " + formatCount(failures, "time", "times")
	}
	if d.Inferred {
		return "Stopped, likely because its " + probe
	}

	return "Killed by the kubelet. Its " + probe
}

func describeThrottlingDuringProbe(r evidence.Restart) string {
	return fmt.Sprintf("The container was throttled %.0f%% of the time while the probe failed", r.Failing.ThrottledPercent.Or(0))
}

// describeSidecar describes the throttling of another container of the pod, or returns "" if there was none.
func describeSidecar(name string, f evidence.Failing) string {
	during, throttled := f.SidecarThrottledPercent.Positive()
	if !throttled {
		return ""
	}

	text := fmt.Sprintf("The pod's container %s was throttled %.0f%% of the time while the probe failed", name, during)
	if before, known := f.SidecarThrottledBeforePercent.Get(); known {
		text += fmt.Sprintf(", and %.0f%% before", before)
	}
	return text
}

// raiseForProbe returns the recommendation for a container whose probe failed while it was throttled,
// and the same advice as a clause. The clause has no number, because the limit of the workload may
// replace the pod's.
func raiseForProbe(f Finding) (fix Recommendation, clause string) {
	f = f.withRestartLimits()
	if f.Evidence.PodLimit == nil {
		return f.recommendLimit(f.decideLimit(nil)), "raise the CPU limit"
	}

	// Only the workload's finding has a value, so that nobody takes it for the container's limit.
	fix = Recommendation{Action: IncreaseCPULimits, Confidence: Low, Reason: raisePodLimit + " " + describeProbeChange(&f)}
	return fix, "raise the pod-level CPU limit"
}

// describeProbeChange says whether changing the probe is an alternative to a higher limit.
func describeProbeChange(f *Finding) string {
	if evidence.DecodeRestart(f.Evidence.Values).Probe.Startup == evidence.Yes {
		return "A higher limit shortens the start. If a slow start is acceptable, raise the startup probe's failureThreshold instead."
	}
	return "A longer probe timeout would keep the container running, but its users would still get slow responses."
}

// hangCaveat returns a caveat, because a busy container that hangs can look like a throttled
// container. It also returns the confidence that throttling is the cause.
func hangCaveat(r evidence.Restart) (string, Confidence) {
	const nextStep = "If the restarts continue at the higher limit, look for a hang in the application"
	before := r.Failing.ThrottledBeforePercent.Or(0)
	switch wasAlreadyThrottled := cause.ThrottledAsBefore(r.Failing); {
	case wasAlreadyThrottled == evidence.Yes:
		return fmt.Sprintf("The container was already throttled %.0f%% of the time while the probe still passed, so the throttling does not rule out a deadlock. %s", before, nextStep), Low
	case r.Probe.Startup == evidence.Yes:
		return "The container did not finish starting before the probe gave up. " + nextStep, Medium
	case wasAlreadyThrottled == evidence.Unknown:
		return "The container may have started so slowly that the probe never passed. " + nextStep, Medium
	}

	return fmt.Sprintf("While the probe still passed, the container was throttled %.0f%% of the time. %s", before, nextStep), Medium
}

// openQuestions returns sentences that explain why the cause can't be attributed to the
// application.
func openQuestions(r evidence.Restart, d cause.Diagnosis) (sentences []string) {
	switch {
	case d.Throttling == cause.RuledOut:
		sentences = append(sentences, "Throttling is ruled out")
	case cause.MayHaveWaitedAfterBoot(r):
		sentences = append(sentences, fmt.Sprintf("The boot was throttled for %.0f s, but with pauses, so the container may have waited for something else. %s",
			r.PausedBootSeconds.Or(0), previousLogsHint))
	case r.PodCPULimit.Known():
		sentences = append(sentences, "Throttling by the pod-level CPU limit was not measured")
	default:
		sentences = append(sentences, "Throttling was not measured")
	}

	switch d.CPUWait {
	case cause.Unmeasured:
		sentences = append(sentences, "Waiting for a CPU was not measured")
	case cause.Contributed:
		waited := "The container's threads waited for a CPU"
		if seconds, ok := r.Failing.CPUWaitSeconds.Positive(); ok {
			waited += fmt.Sprintf(" for %.1f s in total", seconds)
		}
		sentences = append(sentences, waited+", which may have contributed")
	case cause.RuledOut, cause.Explains:
	}

	if d.MemoryStalled {
		sentences = append(sentences, fmt.Sprintf("The container was stalled on memory %.0f%% of the time, which may have contributed", r.Failing.MemoryStallPercent.Or(0)))
	}

	return sentences
}
