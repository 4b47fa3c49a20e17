package sampler

import (
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// Thresholds finds the annotation with the delay that a workload tolerates.
type Thresholds interface {
	// Of does no I/O. The threshold is zero without an annotation. isKnown is false until the annotation was read.
	Of(workload owner.Ref) (t delay.Threshold, isKnown bool)
}

// keepThresholdFor outlasts every verdict about a container's last throttling.
const keepThresholdFor = delay.Window + time.Minute

// updateThreshold sets Container.Threshold and Container.HasThreshold, and reports whether the threshold has changed. It
// asks only about throttled containers, because each workload costs requests to the API server.
func (s *Sampler) updateThreshold(st *state) (hasChanged bool) {
	out := &st.out
	if out.Trailing.wasThrottled() || out.RequestsHarmed {
		st.needsThresholdUntil = s.elapsed + keepThresholdFor
	}
	if s.elapsed >= st.needsThresholdUntil {
		out.HasThreshold = false
		return false
	}

	current, isKnown := s.findThreshold(out)
	out.HasThreshold = isKnown
	if !isKnown || current == out.Threshold {
		return false
	}

	out.Threshold = current
	st.restartVerdicts()
	return true
}

func (s *Sampler) findThreshold(c *Container) (t delay.Threshold, isKnown bool) {
	if s.Thresholds == nil || c.Workload == nil {
		return s.DefaultThreshold, true
	}

	stated, isKnown := s.Thresholds.Of(c.Workload.In(c.Namespace))
	if !stated.IsStated {
		return s.DefaultThreshold, isKnown
	}
	return stated, true
}

// restartVerdicts forgets the harm under an earlier threshold, so that no hysteresis prolongs that harm.
func (st *state) restartVerdicts() {
	st.out.RequestsHarmed = false
	st.explanation.reachesThresholds = false
	st.verdict.delays = recurrence{}
	if st.latency == nil {
		return
	}

	for _, slot := range st.latency.slots {
		if slot.isDelayed(st.out.Threshold) {
			st.verdict.delays.add(slot.began)
		}
	}
}

// ToleratedDelay returns the delay of a server's requests if only a threshold above the default makes it harmless.
// Otherwise, it returns the zero value.
func (c *Container) ToleratedDelay() delay.Delay {
	added := c.Latency.Evidence().Delay()
	if c.RequestsHarmed || !c.IsServer() || !c.Threshold.Tolerates(added) {
		return delay.Delay{}
	}
	return added
}

// MaxDelaySeconds returns the threshold that applies to the container, or 0 unless HasThreshold is true.
func (c *Container) MaxDelaySeconds() float64 {
	if !c.HasThreshold {
		return 0
	}
	return c.Threshold.Seconds()
}
