package sampler

import "github.com/kernel-gossip/kernel-gossip/internal/delay"

// explanation says which work a container's latest throttling has hit. The zero value means unknown work.
type explanation struct {
	requestDelaySeconds *float64 // see delay.Tally.TypicalDelay; nil unless requests explain the throttling
	wasServer           bool     // when the requests were last examined
	byExecProbes        bool
	reachesThresholds   bool // see judgeRareDelay
}

// explainThrottling sets Container.RareRequestDelaySeconds and Container.ThrottlingExplained. An explanation stays
// during a pause in the throttling, because findings outlast such a pause too.
func (s *Sampler) explainThrottling() {
	for _, st := range s.active {
		out := &st.out
		e := &st.explanation
		switch {
		case !s.wasThrottledRecently(st), s.isDraining(st):
			*e = explanation{}
		case out.Trailing.wasThrottled() && s.isDueEvery(st, fullEvery):
			s.explainByRequests(st)
			e.byExecProbes = len(st.quota.probes) > 0 && st.queue != nil && s.runsOnlyCommands(st)
		}

		isKnownWork := e.requestDelaySeconds != nil || e.byExecProbes
		out.ThrottlingExplained = isKnownWork && !st.verdict.isHarmed && !out.KeepsQueuing

		// The explanation can be older than the container's current role. A delay from the time as a server does
		// not become the delay of rare requests when the traffic pauses.
		hasRareRequests := !e.wasServer && !out.IsServer()
		out.RareRequestDelaySeconds = nil
		if hasRareRequests && !st.verdict.isHarmed {
			out.RareRequestDelaySeconds = e.requestDelaySeconds
		}
		s.judgeRareDelay(st)
	}

	for _, pod := range s.podStates {
		if pod.out.PodLevel {
			pod.adoptExplanations()
		}
	}
}

func (s *Sampler) explainByRequests(st *state) {
	e := &st.explanation
	if st.latency == nil {
		e.requestDelaySeconds = nil
		return
	}

	tally, throttledShare := st.latency.addUp()
	if e.requestDelaySeconds != nil {
		throttledShare *= delay.ContinuingFactor
	}

	e.wasServer = st.out.IsServer()
	switch typical := tally.TypicalDelay(); {
	case typical >= delay.MinStatedSeconds && tally.ExplainsThrottling(throttledShare) && tally.MeetsThrottling(throttledShare):
		e.requestDelaySeconds = &typical
	case !s.mayHaveMissedRequests(st):
		e.requestDelaySeconds = nil
	}
}

// adoptExplanations is like adoptWorstLatency. The pod gets the worst delay of rare requests.
func (st *state) adoptExplanations() {
	pod := &st.out
	for _, m := range st.members {
		if !m.out.isLimitedByPod() {
			continue
		}

		if m.out.ThrottlingExplained && !pod.RequestsHarmed && !pod.KeepsQueuing {
			pod.ThrottlingExplained = true
		}
		if m.out.hasWorseRareDelay(pod) {
			pod.RareRequestDelaySeconds = m.out.RareRequestDelaySeconds
			pod.RareDelayIsHarmless = m.out.RareDelayIsHarmless
		}
	}
}
