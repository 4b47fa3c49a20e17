package record

import (
	"cmp"
	"slices"
	"time"
	"unsafe"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

const (
	// maxEndedBytes limits the records of ended containers. It is enough for about 3,000 short jobs, or for 200
	// containers that ran for half an hour.
	maxEndedBytes = 4 << 20
	// namesBytes allows for a record's names, its limits and its entry in the map.
	namesBytes = 448
	// calmAging is how many times faster a record ages if its container was never delayed.
	calmAging = 4
)

// endRecord closes the record of a container, and counts it toward maxEndedBytes.
func (r *Recorder) endRecord(c *container, at time.Time) {
	r.closeStep(c, at, nil)
	c.metadata.Ended = new(at.UTC())
	c.openSteps = nil
	if n := len(c.blocks); n > 0 {
		c.blocks[n-1].dropSpareCapacity()
	}

	c.otherBytes = int(unsafe.Sizeof(*c)) + namesBytes + c.quotaUse.Shrink() +
		len(c.metadata.Earlier)*int(unsafe.Sizeof(event.RecordedLimits{})) +
		len(c.metadata.ThrottledByPod)*int(unsafe.Sizeof(event.Span{}))
	r.bytes -= c.blockBytes()
	r.endedBytes += c.blockBytes() + c.otherBytes
}

// resumeRecord reverts endRecord.
func (r *Recorder) resumeRecord(c *container) {
	c.metadata.Ended = nil
	c.openSteps = &openSteps{}

	r.bytes += c.blockBytes()
	r.endedBytes -= c.blockBytes() + c.otherBytes
}

func (c *container) blockBytes() (total int) {
	for _, b := range c.blocks {
		total += b.size()
	}
	return total
}

func (r *Recorder) deleteEnded(id cgroup.ID) {
	c := r.containers[id]
	r.endedBytes -= c.blockBytes() + c.otherBytes
	delete(r.containers, id)
}

// dropEnded deletes the least useful records of ended containers. It leaves some room, so that it seldom runs.
func (r *Recorder) dropEnded(now time.Time) {
	type candidate struct {
		id   cgroup.ID
		rank int // the earlier runs of a pod explain its restarts, so they go last
		age  time.Duration
	}
	const podEnded, podMayRestart, podRuns = 0, 1, 2

	runningPods := sets.New[string]()
	for _, c := range r.containers {
		if c.metadata.Ended == nil {
			runningPods.Insert(c.metadata.PodUID)
		}
	}

	var ended []candidate
	for id, c := range r.containers {
		if c.metadata.Ended == nil {
			continue
		}

		e := candidate{id: id, rank: podMayRestart, age: now.Sub(*c.metadata.Ended)}
		switch {
		case runningPods.Has(c.metadata.PodUID):
			e.rank = podRuns
		case c.podEnded:
			e.rank = podEnded
		}
		if !c.everDelayed {
			e.age *= calmAging
		}
		ended = append(ended, e)
	}

	slices.SortFunc(ended, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(b.age, a.age), cmp.Compare(a.id, b.id))
	})
	for _, e := range ended {
		if r.endedBytes <= maxEndedBytes-maxEndedBytes/16 {
			return
		}
		r.deleteEnded(e.id)
	}
}
