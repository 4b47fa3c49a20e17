package verdict

import (
	"time"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

// incidentGap is the pause after which harm belongs to another incident.
const incidentGap = 10 * time.Minute

// incidentLoad keeps the load of an incident's worst minute. The delay is often longest later, when the load has faded.
type incidentLoad struct {
	ofLatest, ofPeak event.PeakLoad
	latestHasPeak    bool
}

func loadOf(c *sampler.Container) (load event.PeakLoad) {
	if t := c.Throttling; t != nil && t.Window > 0 {
		ratio, _ := t.Ratio()
		load.ThrottlePercentage = 100 * min(ratio, 1)
		load.CPUUsageCores = t.Used.Seconds() / t.Window.Seconds()
	}

	if l := c.Latency; l != nil && !delay.MissesWork(l.Requests.SlowestSeconds, l.LowerBoundSeconds) {
		load.RequestsPerSecond = new(l.Requests.PerSecond)
		load.SlowestRequestsSeconds = l.Requests.SlowestSeconds
	}
	return load
}

// add takes a harmful sample, which follows the previous harm after a pause.
func (l *incidentLoad) add(sample event.PeakLoad, pause time.Duration, isPeak bool) {
	if pause > incidentGap {
		l.ofLatest = sample
		l.latestHasPeak = false
	}

	worst := &l.ofLatest
	if sample.CPUUsageCores > worst.CPUUsageCores {
		worst.CPUUsageCores = sample.CPUUsageCores
		worst.ThrottlePercentage = sample.ThrottlePercentage
	}
	if ptr.Deref(sample.RequestsPerSecond, 0) > ptr.Deref(worst.RequestsPerSecond, 0) {
		worst.RequestsPerSecond = sample.RequestsPerSecond
	}
	if isPeak {
		worst.SlowestRequestsSeconds = sample.SlowestRequestsSeconds
		l.latestHasPeak = true
	}

	if l.latestHasPeak {
		l.ofPeak = l.ofLatest
	}
}
