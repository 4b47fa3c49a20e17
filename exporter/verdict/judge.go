// Package verdict decides for each container who is harmed, by how much, and which limit ends that. It combines the
// sampler's judgments of single signals into one [event.Verdict], which everything else only reads.
package verdict

import (
	"maps"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/reported"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

const (
	// eventLasts is how long a single event, such as an OOM kill, counts as harm. A scrape of every minute sees it.
	eventLasts = 90 * time.Second
	// eventShows is how long the views show such an event. It outlasts the kubelet's longest back-off.
	eventShows = 10 * time.Minute
)

// Judge remembers what a Snapshot lacks, such as earlier counters and the worst harm. The zero value is ready for use.
// It is not safe for concurrent use.
type Judge struct {
	containers map[reported.Key]*history
}

// history follows a container through its restarts.
type history struct {
	counterHistory
	limit   limitHistory
	restart limitRestart
	onset   onset
}

// Decide sets the verdict of each container. It must be called with every sample, before that sample is published.
func (j *Judge) Decide(snap *sampler.Snapshot) {
	if j.containers == nil {
		j.containers = map[reported.Key]*history{}
	}

	for i := range snap.Containers {
		c := &snap.Containers[i]
		h := j.containers[c.Key()]
		if h == nil {
			h = &history{}
			j.containers[c.Key()] = h
		}

		c.Verdict = h.decide(c, snap.At)
		if c.Verdict != nil {
			c.Verdict.ByPodLimit = c.Inherits || (c.ByPod && hasPodLevelLimit(snap, c.PodUID))
			c.Verdict.IsEarly = snap.IsEarly()
		}
	}
	j.blameParents(snap)

	maps.DeleteFunc(j.containers, func(_ reported.Key, h *history) bool {
		absentFor := snap.At.Sub(h.latest.at)
		return absentFor > eventShows || (absentFor > 0 && h.hasEnded)
	})
}

func hasPodLevelLimit(snap *sampler.Snapshot, podUID string) bool {
	return slices.ContainsFunc(snap.Containers, func(c sampler.Container) bool { return c.PodLevel && c.PodUID == podUID })
}

// draft collects the parts of a verdict.
type draft struct {
	harms []event.Harm
	other *v1alpha1.Impact
}

// add records harm whose size has the unit of its threshold. Hysteresis and lower bounds keep harm below that threshold.
func (d *draft) add(kind event.HarmKind, size, threshold float64) {
	d.harms = append(d.harms, event.Harm{Kind: kind, Multiple: max(1, size/threshold)})
}

// addEvent records harm without a size, if it occurred recently.
func (d *draft) addEvent(kind event.HarmKind, age time.Duration) {
	if age <= eventLasts {
		d.add(kind, 1, 1)
	}
}

func (d *draft) show(i *v1alpha1.Impact) { d.other = harm.Worst(d.other, i) }

// decide returns nil for a container without any problem, which most containers are.
func (h *history) decide(c *sampler.Container, now time.Time) *event.Verdict {
	h.add(c, now)
	h.limit.follow(c, now)

	var d draft
	var ofLimit, ofWaiting, ofMemory, ofConnections *v1alpha1.Impact
	if c.Group.Gone.IsZero() {
		ofLimit = impactOfLimit(c)
		d.addHarmByLimit(c, ofLimit)
		ofWaiting = d.judgeWaiting(c)
		ofMemory = d.judgeMemory(&h.counterHistory)
		ofConnections = d.judgeConnections(&h.counterHistory)
		d.show(harm.Worst(ofWaiting, harm.Worst(ofMemory, ofConnections)))
	}
	d.judgeEvents(h, c, now)
	c.IsNewlyThrottled = h.onset.follow(ofLimit != nil, now)

	if harm.IsHarm(ofLimit) {
		h.limit.rememberHarm(ofLimit, loadOf(c), now.Add(-c.HarmTime.Age))
	}
	peak := h.limit.peakAt(now)
	neededCores := h.neededCores(c, now)
	if len(d.harms) == 0 && d.other == nil && ofLimit == nil && peak == nil && neededCores == 0 {
		return nil
	}

	v := &event.Verdict{Harms: d.harms, OfLimit: harm.ToEvent(ofLimit), Peak: peak, Other: harm.ToEvent(d.other)}
	v.OfWaiting = harm.ToEvent(ofWaiting)
	v.OfMemory = harm.ToEvent(ofMemory)
	v.OfConnections = harm.ToEvent(ofConnections)
	if peak != nil {
		v.AtPeak = new(h.limit.load.ofPeak)
	}
	if neededCores > 0 {
		v.LimitCores = h.limit.cores
		v.NeededCores = neededCores
	}
	return v
}
