package whatif

import (
	"math"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// recommendation is a limit in cores, or 0 if unknown. If the field step is set, the limit may
// still be too low.
type recommendation struct {
	cores float64
	step  bool
}

// higher returns the higher of two recommendations.
func (r recommendation) higher(o recommendation) recommendation {
	if o.cores > r.cores {
		return o
	}
	if o.step && o.cores == r.cores {
		r.step = true
	}
	return r
}

// phase accumulates the windows of either a container's startup or the time after the startup. Its
// period counts decay over time.
type phase struct {
	// The field covering counts the periods that had no backlog, by the limit that they needed. See
	// Observation.covering.
	covering Needed
	// wholeCores is the highest Observation.wholeCores. It caps the limit that is derived from the
	// histogram above, because the histogram's buckets don't end at whole numbers of cores.
	wholeCores float64
	// These fields count periods. `periods` counts all of them. If a window was throttled more than
	// the budget allows, its demand is an estimate, and `estimated` counts its periods.
	// `estimatedThrottled` counts the throttled periods of such windows. `uncertain` counts the
	// periods of windows whose estimate may be too low.
	periods, estimated, estimatedThrottled, uncertain float64
	// parallelThrottled counts the throttled periods of the windows with more than one busy thread.
	parallelThrottled float64

	backlogPeriods float64
	backlog        recommendation // the highest recommendation among the windows with backlog

	present tally
}

// tally counts the periods at one limit.
type tally struct {
	cores                     float64 // 0: no limit
	periods, throttled, brief float64
}

// withinBudget reports whether the limit was enough. Brief throttling at a limit of whole cores
// does not count.
func (t tally) withinBudget() bool { return t.throttled-t.brief <= Target*t.periods }

// add adds a window. It first multiplies the weight of the earlier windows by the given decay
// factor.
func (p *phase) add(o *Observation, keep float64) {
	p.decay(keep)

	periods := float64(o.Periods)
	p.periods += periods

	if !event.SameLimit(p.present.cores, o.Cores) {
		p.present = tally{}
	}
	p.present.cores = o.Cores
	p.present.periods += periods
	p.present.throttled += math.Round(o.Measured * periods)
	p.present.brief += float64(o.brief)

	if o.Backlog {
		p.backlogPeriods += periods
		p.backlog = p.backlog.higher(recommendation{cores: limit.Cover(o.granted), step: o.uncertain})
		return
	}

	p.covering = p.covering.plus(o.covering, 1)
	p.wholeCores = max(p.wholeCores, o.wholeCores)
	if o.uncertain {
		p.uncertain += periods
	}
	if !o.Enough {
		p.estimated += periods
		p.estimatedThrottled += o.Measured * periods
	}
	if o.parallel {
		p.parallelThrottled += o.Measured * periods
	}
}

// decay multiplies all counts of periods by the given factor.
func (p *phase) decay(keep float64) {
	p.covering = Needed{}.plus(p.covering, keep)
	p.periods *= keep
	p.estimated *= keep
	p.estimatedThrottled *= keep
	p.uncertain *= keep
	p.parallelThrottled *= keep
	p.backlogPeriods *= keep
	p.present.periods *= keep
	p.present.throttled *= keep
	p.present.brief *= keep
}

// withEstimateMargin adds a margin to an estimate of the needed limit. The second argument is the
// share of throttled periods in the windows behind the estimate. The margin is 0 if that share
// equals Target, and grows to 30% as the share reaches the constant tolerable. The margin never
// raises the limit above two cores, because the estimate tends to be too high for more than two
// threads.
func withEstimateMargin(needed, throttled float64) float64 {
	const (
		margin = 0.3
		upTo   = 2
	)
	weight := min(1, max(0, throttled-Target)/(tolerable-Target))
	return max(needed, min(needed*(1+margin*weight), upTo))
}

// recommend returns the limit that throttles at most the given share of the phase's periods. If the
// present limit keeps throttling within the budget, the result is at most the present limit plus
// the margin for whole cores.
func (p *phase) recommend(allowedShare float64) (r recommendation) {
	if needed, _ := p.covering.Enough(allowedShare); needed > 0 && allowedShare < 1 {
		ceiling := p.wholeCores
		singleThreaded := needed <= 1 && p.parallelThrottled <= allowedShare*p.periods
		if singleThreaded {
			ceiling = min(ceiling, 1) // One unusual window must not let the margin exceed what one thread can use.
		}
		if p.estimated > 0 && !p.present.withinBudget() {
			needed = withEstimateMargin(needed, p.estimatedThrottled/p.estimated)
		}
		mostlyUncertain := p.uncertain > p.estimated/2
		r = recommendation{cores: limit.WithMargin(min(needed, ceiling)), step: mostlyUncertain}
	}

	// Periods with backlog are not in the histogram. They count only if they alone exceed the allowed
	// share.
	if p.backlogPeriods > allowedShare*p.periods {
		r = r.higher(p.backlog)
	}

	if present := p.present; present.cores > 0 && present.withinBudget() {
		enough := present.cores
		oftenBrieflyThrottled := present.throttled > Target*present.periods
		if oftenBrieflyThrottled {
			enough = limit.Cover(present.cores)
		}
		r = recommendation{cores: min(r.cores, enough)}
	}
	return r
}
