package sampler

import (
	"math"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/cause"
)

const (
	// waitDecay is the time constant of recentWaits. It spans several bursts of a periodic load.
	waitDecay = 2 * time.Minute
	// harmlessHold bridges a moment in which a neighbor runs too. It is shorter than the delay of any warning.
	harmlessHold = 3 * time.Minute
)

// recentWaits holds the sums from which a container's waiting for a CPU is judged. The sums decay exponentially.
type recentWaits struct {
	last      WaitGroups
	sampledAt time.Duration

	waitSeconds float64
	groups      event.RecordedGroups

	// overloadsCPUs reports that the container's own threads keep a queue on its CPUs.
	overloadsCPUs bool
	harmlessUntil time.Duration
}

// judgeWaits decides for each container whether its waiting for a CPU is harmless.
func (s *Sampler) judgeWaits() {
	canTraceRequests := s.isAttached(bpf.ProbeRequests)
	for _, st := range s.active {
		c := &st.out
		if c.Trailing != nil && c.Trailing.Window > 0 {
			st.recentWaits.add(c.WaitedForGroups, s.elapsed)
			st.recentWaits.judge(c, canTraceRequests, s.elapsed)
		}
		c.WaitIsHarmless = s.elapsed < st.recentWaits.harmlessUntil
	}
}

func (w *recentWaits) add(current WaitGroups, now time.Duration) {
	fade := math.Exp(-(now - w.sampledAt).Seconds() / waitDecay.Seconds())

	w.waitSeconds = fade*w.waitSeconds + (current.total() - w.last.total()).Seconds()
	w.groups.OwnSeconds = fade*w.groups.OwnSeconds + (current.Own - w.last.Own).Seconds()
	w.groups.PodsSeconds = fade*w.groups.PodsSeconds + (current.Pods - w.last.Pods).Seconds()
	w.groups.SystemSeconds = fade*w.groups.SystemSeconds + (current.System - w.last.System).Seconds()

	w.last = current
	w.sampledAt = now
}

// judge excuses threads that wait for each other, unless clients may be waiting for neighbors or for overloaded CPUs.
func (w *recentWaits) judge(c *Container, canTraceRequests bool, now time.Duration) {
	w.overloadsCPUs = false
	if !c.Trailing.mostlyWaits() {
		return
	}

	var tally cause.WaitTally
	tally.Add(w.waitSeconds, w.groups)
	causes := cause.AttributeWaiting(cause.Waiter{}, tally.Contention())
	if !causes.WaitsLargelyForItself() {
		return
	}

	usedCores := c.Trailing.Used.Seconds() / c.Trailing.Window.Seconds()
	w.overloadsCPUs = causes.Overloads(usedCores, c.CPUs)
	mayHaveClients := c.IsServer() || !canTraceRequests
	wouldDelayClients := w.overloadsCPUs || c.mayLoseTimeToOthers(causes)
	if !mayHaveClients || !wouldDelayClients {
		w.harmlessUntil = now + harmlessHold
	}
}

// mayLoseTimeToOthers reports whether other processes may noticeably delay the clients of a server that waits largely for
// itself. A request's wait includes the time behind the server's own threads, so only the others' share of it counts.
func (c *Container) mayLoseTimeToOthers(causes cause.Attribution) bool {
	losesLittle := c.RequestWait.IsKnown && c.RequestWait.Seconds*(1-causes.OwnShare()) <= c.Threshold.Seconds()
	return !causes.WaitsMostlyForItself() && !losesLittle
}

// mostlyWaits reports whether threads wait long enough for an alert. Like the alert, it includes throttled time.
func (t *Throttling) mostlyWaits() bool {
	waited := t.Waited + t.WaitedThrottled
	return waited >= t.Used && waited.Seconds() >= cause.MinWaitPerSecond*t.Window.Seconds()
}
