package whatif

import "slices"

const (
	// spikeEpisode is a number of consecutive throttled periods that a queue of short requests hardly
	// ever reaches by chance.
	spikeEpisode = 30
	// spikeFactor is the factor by which spikes must raise the needed limit to count as determining it.
	spikeFactor = 1.5
)

// isSpike reports whether an episode is too long to be chance. A spike is either one large job, which uses
// all of its threads at once, or a surge of requests, which needs little more than the present limit. The
// periods of both look the same. The recommended limit covers the job.
func (e episode) isSpike() bool { return e.to-e.from-1 >= spikeEpisode }

// surgeDemand returns the demand if every spike is a surge, whose work arrived about as fast as it ran.
func (t *timeline) surgeDemand(demand []float64) []float64 {
	spread := slices.Clone(demand)
	for _, e := range t.episodes() {
		if !e.isSpike() {
			continue
		}
		for i := e.from; i < e.to; i++ {
			spread[i] = t.slots[i].used
		}
	}
	return spread
}

// estimateSurges adds the limits that the periods needed if every spike is a surge.
func (o *Observation) estimateSurges(t *timeline, r replayer, demand []float64) {
	o.surgeNeeded = o.Needed
	if !o.Backlog && slices.ContainsFunc(t.episodes(), episode.isSpike) {
		o.surgeNeeded = r.histogram(t.surgeDemand(demand), t.meanUsage, t.countedPeriods)
	}
}

// dependsOnSpikes reports whether a much lower limit is enough if the phase's spikes are surges.
func (p *phase) dependsOnSpikes(allowedShare float64) bool {
	forJobs, _ := p.needed.Enough(allowedShare)
	forSurges, _ := p.surgeNeeded.Enough(allowedShare)

	return forJobs > spikeFactor*forSurges
}
