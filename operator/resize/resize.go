// Package resize decides whether to raise a container's CPU limit in place (KEP-1287) as its
// finding recommends, and whether to roll that change back. A decision depends only on its input.
//
// A step is one increase of a limit. These safeguards apply:
//
//   - only the exporters' reports raise a limit or undo a step;
//   - pods or namespaces must opt in, and a pod cannot override its namespace's opt-out or
//     maximum limit;
//   - limits are raised within the configured bounds, and lowered only for a rollback;
//   - a Guaranteed container with whole CPUs keeps whole CPUs;
//   - each step is verified, and the next step waits for the cool-down;
//   - replicas of a workload are resized one after another, and resizing stops after a
//     rollback;
//   - a step that does not reduce the share of throttled periods is rolled back, and no
//     further step follows.
package resize

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
)

// Annotations of a pod or of its namespace.
const (
	// Annotation enables resizing if it is "true". If it is "false" on the pod or on its namespace,
	// the pod is not resized.
	Annotation = "kernel-gossip.dev/resize-cpu-limit"
	// MaxAnnotation is the highest allowed limit in cores, e.g. "1.5". If both the pod and its
	// namespace have this annotation, the lower value applies.
	MaxAnnotation = "kernel-gossip.dev/max-cpu-limit"
)

const (
	// maxEvidenceAge is the maximum age of evidence. The exporter repeats its report every five minutes.
	maxEvidenceAge = 10 * time.Minute
	// maxShareAfterStep defines an improvement. After a step, the share of throttled periods must be at most
	// this fraction of the share before the step.
	maxShareAfterStep = 0.9
	// pollInterval is how often a pod is checked during a step.
	pollInterval = time.Minute

	unverifiedMessage = "the last report did not come with an exporter's ServiceAccount token; only the exporters' reports raise limits"
)

// Config has the operator's limits for resizing.
type Config struct {
	MaxMilli  int64         // highest limit, in millicores
	MaxFactor float64       // maximum factor of one step
	CoolDown  time.Duration // minimum time between two steps
	Verify    time.Duration // maximum wait for the effect of a step
}

// Validate reports invalid values.
func (c Config) Validate() error {
	switch {
	case c.MaxMilli <= 0:
		return fmt.Errorf("the maximum limit must be above 0, got %dm", c.MaxMilli)
	case !(c.MaxFactor > 1) || math.IsInf(c.MaxFactor, 1):
		return fmt.Errorf("the maximum factor must be above 1, got %g", c.MaxFactor)
	case c.CoolDown <= 0 || c.Verify <= 0:
		return fmt.Errorf("the cool-down (%s) and the verification time (%s) must be above 0", c.CoolDown, c.Verify)
	}
	return nil
}

// Phase is the progress of a step. The values are those of status.resize.phase.
type Phase string

// The phases.
const (
	Applying    Phase = "Applying"    // The step is recorded, but may not be applied yet.
	Applied     Phase = "Applied"     // The pod's spec has the new limit.
	Kept        Phase = "Kept"        // The throttling decreased.
	RollingBack Phase = "RollingBack" // The rollback is recorded, but may not be applied yet.
	RolledBack  Phase = "RolledBack"  // The old limit is restored.
	Unverified  Phase = "Unverified"  // No measurement of the effect arrived.
	Superseded  Phase = "Superseded"  // Someone else changed the limit.
	Refused     Phase = "Refused"     // The API server rejected the new limit.
)

// State describes the last step.
type State struct {
	Phase    Phase
	At       time.Time
	From, To int64   // limits in millicores
	Before   float64 // share of throttled periods before the step
}

// Container holds the relevant fields of the pod's spec. Milli is the CPU limit in millicores, or 0
// if there is no limit.
type Container struct {
	Milli    int64
	Restarts bool // The container's resizePolicy requires a restart.
	// Guaranteed is true if the pod's QoS class is Guaranteed. A whole number of CPUs must then
	// stay whole, because the static CPU manager gives exclusive cores only to such containers.
	Guaranteed bool
}

// Pending is the kubelet's status of a resize in progress.
type Pending string

// The statuses.
const (
	Nothing    Pending = ""
	UnderWay   Pending = "UnderWay"
	Infeasible Pending = "Infeasible" // the node does not have the capacity
)

// Change is the measured effect of a changed limit.
type Change struct {
	At       time.Time
	Cores    float64
	Measured float64
}

// Input is the state that a decision is based on.
type Input struct {
	Now            time.Time
	Pod, Namespace map[string]string // annotations
	Mirror         bool              // The pod is the mirror of a static pod.
	Container      *Container        // nil if the pod has no container of that name
	Pending        Pending

	// The following fields come from the KernelWhisper.
	Active     bool
	IsLight    bool // the throttling does no measured harm, and affects few periods
	Verified   bool // the pod's last report came with an exporter's token
	Detected   time.Time
	LimitCores float64 // the limit observed in the kernel; 0 if unknown
	Modelled   bool    // Target comes from the pod's prediction or from the workload's finding.
	Sure       bool    // The confidence in Target is medium or high.
	Target     int64   // recommended limit in millicores; 0 if there is none
	Ratio      float64 // share of throttled periods that Target is based on
	Changes    []Change
	Ended      time.Time // when the throttling ended; zero if it has not ended

	Last *State // the last step; nil if there was none

	// Trying and Failed are names of other pods of the workload. Trying is a pod whose step is in
	// progress, and Failed is a pod whose step was rolled back. Each field is empty if there is no
	// such pod.
	Trying, Failed string
}

// Do is an action.
type Do string

// The actions.
const (
	Wait     Do = ""         // nothing to do now
	Raise    Do = "Raise"    // set the limit to Milli
	RollBack Do = "RollBack" // set the limit back to Milli
	Settle   Do = "Settle"   // record that the last step reached Phase
)

// Decision is an action with its reason.
type Decision struct {
	Do    Do
	Milli int64
	Phase Phase // set only if Do is Settle
	// Reason and Message become the KernelWhisper's Resized condition. If they are empty, the
	// condition is unchanged.
	Reason, Message string
	// Again is the longest time until the next check. If it is 0, the next check happens when the
	// KernelWhisper changes.
	Again time.Duration
}

// Wanted reports whether the pod has opted in to resizing. The pod's annotation overrides the
// namespace's annotation, except that "false" on the namespace always wins.
func Wanted(pod, namespace map[string]string) bool {
	optIn, setOnPod := pod[Annotation]
	if !setOnPod {
		optIn = namespace[Annotation]
	}
	return optIn == "true" && namespace[Annotation] != "false"
}

// Decide returns the next action. Unexpected input results in Wait. The zero Decision is a Wait that
// leaves the Resized condition unchanged.
func Decide(cfg Config, in Input) Decision {
	if in.Container == nil {
		if in.Last == nil && !Wanted(in.Pod, in.Namespace) {
			return Decision{}
		}
		return waitBecause("NoSuchContainer", "the pod has no resizable container of that name")
	}

	if in.Last != nil {
		switch in.Last.Phase {
		case Applying:
			return resumeRaise(in)
		case RollingBack:
			return resumeRollback(in)
		case Applied:
			return verifyStep(cfg, in)
		case RolledBack:
			return Decision{} // The existing Resized condition remains valid.
		case Kept, Unverified, Superseded, Refused:
		}
	}

	return decideNextStep(cfg, in)
}

// resumeRaise continues a step that is recorded, but may not be applied yet.
func resumeRaise(in Input) Decision {
	step := *in.Last
	switch {
	case in.Container.Milli == step.To:
		return settleAs(Applied, describeStep(step)+"; its effect is measured next")
	case in.Container.Milli != step.From:
		return settleAsSuperseded(in)
	case !Wanted(in.Pod, in.Namespace):
		return settleAs(Superseded, "resizing was disabled for this pod")
	case !in.Verified:
		return Decision{Do: Settle, Phase: Superseded, Reason: "UnverifiedReporter", Message: unverifiedMessage}
	}

	return Decision{Do: Raise, Milli: step.To, Reason: string(Applying), Message: describeStep(step)}
}

// resumeRollback continues a rollback that is recorded, but may not be applied yet.
func resumeRollback(in Input) Decision {
	switch in.Container.Milli {
	case in.Last.From:
		return Decision{Do: Settle, Phase: RolledBack}
	case in.Last.To:
		return Decision{Do: RollBack, Milli: in.Last.From}
	}
	return settleAsSuperseded(in)
}

// verifyStep decides whether an applied step is kept or rolled back. It waits up to cfg.Verify for a
// measurement at the new limit. Only the exporters' reports count as measurements.
func verifyStep(cfg Config, in Input) Decision {
	step := *in.Last
	if in.Container.Milli != step.To {
		return settleAsSuperseded(in)
	}
	if in.Pending == Infeasible {
		return rollBackTo(step.From, fmt.Sprintf("the node has no room for %dm: set back to %dm", step.To, step.From))
	}

	for _, c := range in.Changes {
		measuresStep := c.At.After(step.At) && event.SameLimit(c.Cores, toCores(step.To))
		if in.Verified && measuresStep {
			return keepOrRollBack(step, c.Measured)
		}
	}

	endedAfterStep := !in.Active && in.Ended.After(step.At)
	if in.Verified && endedAfterStep {
		return settleAs(Kept, fmt.Sprintf("the throttling ended at %dm, after %.1f%% of periods at %dm",
			step.To, 100*step.Before, step.From))
	}

	timeLeft := cfg.Verify - in.Now.Sub(step.At)
	if timeLeft > 0 {
		return Decision{Again: min(timeLeft, pollInterval)}
	}
	if in.Pending != Nothing {
		return rollBackTo(step.From, fmt.Sprintf("the node did not apply %dm within %s: set back to %dm",
			step.To, cfg.Verify, step.From))
	}

	return settleAs(Unverified, fmt.Sprintf("no measurement arrived within %s after the change to %dm; the new limit stays",
		cfg.Verify, step.To))
}

// keepOrRollBack judges a step by the share of throttled periods that was measured at the new limit.
func keepOrRollBack(step State, measured float64) Decision {
	if measured <= maxShareAfterStep*step.Before {
		return settleAs(Kept, fmt.Sprintf("%.1f%% of periods are throttled at %dm, compared with %.1f%% at %dm",
			100*measured, step.To, 100*step.Before, step.From))
	}

	message := fmt.Sprintf("%.1f%% of periods are still throttled at %dm, compared with %.1f%% at %dm: set back to %dm; "+
		"the limit is not raised again while this KernelWhisper exists",
		100*measured, step.To, 100*step.Before, step.From, step.From)

	return rollBackTo(step.From, message)
}

// decideNextStep decides whether to raise the limit.
func decideNextStep(cfg Config, in Input) Decision {
	if !Wanted(in.Pod, in.Namespace) || !in.Active || in.IsLight {
		return Decision{}
	}

	current := in.Container.Milli
	switch {
	case in.Now.Sub(in.Detected) > maxEvidenceAge:
		return waitBecause("StaleEvidence", "the evidence is older than "+maxEvidenceAge.String())
	case !in.Verified:
		return waitBecause("UnverifiedReporter", unverifiedMessage)
	case !in.Modelled || in.Target == 0:
		return waitBecause("NoPrediction", "neither the workload's finding nor the exporter recommends a higher limit yet")
	case !in.Sure:
		return waitBecause("LowConfidence", "the recommendation has low confidence; change the limit manually if you agree")
	case in.Mirror:
		return waitBecause("StaticPod", "a static pod can only be changed in its manifest on the node")
	case in.Container.Restarts:
		return waitBecause("NeedsRestart", "the container's resizePolicy requires a restart; change the limit manually")
	case current == 0:
		return waitBecause("NoLimit", "the container has no CPU limit; it is throttled by the pod's limit")
	case in.Pending != Nothing || !event.SameLimit(in.LimitCores, toCores(current)):
		return waitBecause("LimitChanging", fmt.Sprintf("the evidence does not match the current limit of %dm", current))
	case in.Target <= current:
		return waitBecause("AtRecommendation", fmt.Sprintf("%dm is recommended, and the limit is %dm", in.Target, current))
	case in.Failed != "":
		return waitBecause("OtherReplicaRolledBack", "a higher limit did not help "+in.Failed+", a pod of the same workload")
	case in.Trying != "":
		return Decision{
			Again:   pollInterval,
			Reason:  "OtherReplicaFirst",
			Message: "replicas are resized one at a time; waiting for " + in.Trying,
		}
	}

	if last := in.Last; last != nil {
		coolDownLeft := last.At.Add(cfg.CoolDown).Sub(in.Now)
		switch {
		case coolDownLeft > 0 && last.Phase == Refused:
			return Decision{Again: coolDownLeft} // The Resized condition already states the reason.
		case coolDownLeft > 0:
			message := fmt.Sprintf("the limit was last changed at %s; the next change is possible after %s",
				last.At.UTC().Format(time.RFC3339), cfg.CoolDown)
			return Decision{Again: coolDownLeft, Reason: "CoolingDown", Message: message}
		}
	}

	return raiseWithinBounds(cfg, in)
}

// raiseWithinBounds raises the limit as far toward the recommended limit as one step may go. All
// limits are in millicores.
func raiseWithinBounds(cfg Config, in Input) Decision {
	current := in.Container.Milli
	highest, err := highestAllowedLimit(cfg, in)
	if err != nil {
		return waitBecause("BadAnnotation", err.Error())
	}
	highest = min(highest, int64(float64(current)*cfg.MaxFactor))

	next := min(in.Target, highest)
	needsWholeCPUs := in.Container.Guaranteed && current%1000 == 0
	if needsWholeCPUs {
		highestWhole := highest / 1000 * 1000
		next = min(change.WholeCPUs(in.Target), highestWhole)
	}

	switch {
	case next <= current && needsWholeCPUs:
		return waitBecause("WholeCPUs", fmt.Sprintf("%dm is recommended, but the Guaranteed pod must keep a whole number of CPUs of at most %dm",
			in.Target, highest))
	case next <= current:
		return waitBecause("AtBound", fmt.Sprintf("%dm is recommended, but the highest allowed limit is %dm", in.Target, highest))
	}

	message := describeStep(State{From: current, To: next, Before: in.Ratio})
	if next < in.Target {
		message += fmt.Sprintf("; %dm is recommended, but exceeds what one resize or the bounds allow", in.Target)
	}

	return Decision{Do: Raise, Milli: next, Reason: string(Applying), Message: message}
}

// highestAllowedLimit returns the highest allowed limit, in millicores.
func highestAllowedLimit(cfg Config, in Input) (int64, error) {
	maxMillicores := float64(cfg.MaxMilli)
	for _, annotations := range []map[string]string{in.Pod, in.Namespace} {
		text, set := annotations[MaxAnnotation]
		if !set {
			continue
		}
		cores, err := strconv.ParseFloat(text, 64)
		if err != nil || !(cores > 0) || math.IsInf(cores, 1) {
			return 0, fmt.Errorf("the annotation %s is %.40q: want cores, e.g. \"1.5\"", MaxAnnotation, text)
		}
		maxMillicores = min(maxMillicores, 1000*cores)
	}

	return int64(maxMillicores), nil
}

func waitBecause(reason, message string) Decision { return Decision{Reason: reason, Message: message} }

// settleAs returns the decision to record that the last step reached a phase.
func settleAs(phase Phase, message string) Decision {
	return Decision{Do: Settle, Phase: phase, Reason: string(phase), Message: message}
}

func rollBackTo(milli int64, message string) Decision {
	return Decision{Do: RollBack, Milli: milli, Reason: string(RolledBack), Message: message}
}

func settleAsSuperseded(in Input) Decision {
	return settleAs(Superseded, fmt.Sprintf("the limit was changed to %dm by someone else", in.Container.Milli))
}

func describeStep(s State) string {
	return fmt.Sprintf("from %dm to %dm, because %.1f%% of periods are throttled", s.From, s.To, 100*s.Before)
}

func toCores(milli int64) float64 { return float64(milli) / 1000 }
