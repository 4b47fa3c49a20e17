// Package record keeps the last half hour of kernel measurements for each container on the node,
// including terminated containers. A step covers one second while a container is delayed, and ten
// seconds otherwise. The operator requests the steps when a user asks why a pod was slow, or when
// an alert arrives. An alert often arrives 15 minutes after its cause.
package record

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/internal/quotause"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

const (
	// maxBytes limits the total size of all containers' steps. Above this size, the oldest steps
	// are deleted.
	maxBytes = 12 << 20
	// gap is the threshold for a gap in the record. If two samples are at least this far apart, the
	// time between them counts as not recorded.
	gap = 5 * time.Second
	// settling is the time after a container's start during which the runtime may still be setting
	// its limits.
	settling = 10 * time.Second
	// maxEarlier is the number of earlier limits that are kept.
	maxEarlier = 8
)

// Recorder stores the recent measurements of all containers. It is safe for concurrent use.
type Recorder struct {
	node string

	mu         sync.Mutex
	covered    []event.Span
	containers map[cgroup.ID]*container
	bytes      int // total size of all containers' blocks
}

// container is the record of one cgroup.
type container struct {
	behind    []sampler.Culprit     // the neighbors in the current ten-second step
	described bool                  // describe was called
	about     event.ContainerRecord // metadata only; the steps are in blocks
	blocks    []*block
	quotaUse  *quotause.History
	// The fields second and ten hold the unfinished one-second step and the unfinished ten-second
	// step. The field mark is the position in the last block at which the current ten seconds
	// begin. If the container was not delayed in those ten seconds, their one-second steps are
	// replaced by a single step.
	second, ten interval
	mark        mark
	delayed     bool
	last        counters
	seen        time.Time
	// limited and bounded report whether the CPU limit and the memory limit, respectively, are
	// known.
	limited, bounded bool
}

// interval is an unfinished step. It holds the start time and the counters at that time.
type interval struct {
	begin    time.Time
	base     counters
	requests *event.RecordedRequests // since the start time
}

// New returns an empty Recorder.
func New(node string) *Recorder {
	return &Recorder{node: node, containers: map[cgroup.ID]*container{}}
}

// Observe records a sample. It must be called with every sample.
func (r *Recorder) Observe(snap *sampler.Snapshot) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.cover(snap.At)
	for i := range snap.Containers {
		c := &snap.Containers[i]
		if c.Pod == "" || c.Container == "" {
			continue // skip pod cgroups, which only sum up their containers
		}
		known := r.containers[c.Group.ID]
		if known != nil && known.about.Ended != nil {
			if !c.Group.Gone.IsZero() {
				continue
			}
			known.about.Ended = nil // the container was only missing from some samples
			known.interrupt()
		}
		now := countersOf(c)
		if known == nil {
			if !c.Group.Gone.IsZero() {
				continue
			}
			known = &container{last: now, second: interval{begin: snap.At, base: now}}
			if since := c.Group.Seen; since.After(snap.Since) && snap.At.Sub(since) < time.Minute {
				// The container started while the exporter was running, so its counters began at 0.
				// The exception is the OOM kill counter, which is kept per container name.
				known.about.Started = new(since.UTC())
				known.second = interval{begin: since, base: counters{has: now.has}}
				known.second.base.values[oomKills] = now.values[oomKills]
			}
			known.ten = known.second
			r.containers[c.Group.ID] = known
			r.replace(c, now.values[oomKills])
		}
		known.describe(c, snap.At)
		known.quotaUse = c.QuotaUse
		known.second.requests = sumRequests(known.second.requests, c.Served)
		known.ten.requests = sumRequests(known.ten.requests, c.Served)
		if c.ByPod {
			known.throttledByPod(snap.At)
		}
		known.last, known.seen = now, snap.At
		if c.Group.Gone.IsZero() {
			r.close(known, snap.At, c.Behind)
			continue
		}
		r.end(known, c.Group.Gone)
	}
	for _, c := range r.containers {
		if c.about.Ended == nil && !c.seen.Equal(snap.At) {
			r.end(c, snap.At) // a new container has taken over its name
		}
	}
	if snap.At.Sub(r.covered[0].Start) > event.RecordKept {
		r.forget(snap.At.Add(-event.RecordKept))
	}
	for r.bytes > maxBytes {
		r.forget(r.covered[0].Start.Add(blockLength))
	}
}

// replace copies the OOM kill count from a new container to the previous container of the same
// name. The previous container's record then includes the OOM kill that terminated it.
func (r *Recorder) replace(by *sampler.Container, kills float64) {
	for id, c := range r.containers {
		if a := &c.about; id != by.Group.ID && a.Ended == nil && a.PodUID == by.PodUID && a.PodName == by.Pod && a.ContainerName == by.Container {
			c.last.values[oomKills] = kills
		}
	}
}

// cover adds the time since the last sample to the covered time.
func (r *Recorder) cover(at time.Time) {
	if n := len(r.covered); n > 0 {
		if since := at.Sub(r.covered[n-1].End); since >= 0 && since < gap {
			r.covered[n-1].End = at
			return
		}
		// The samples have a gap. The counters may have grown at any time during that gap.
		for _, c := range r.containers {
			c.interrupt()
		}
	}
	r.covered = append(r.covered, event.Span{Start: at, End: at})
}

// interrupt discards the unfinished steps, so that the time until the next sample is not recorded.
func (c *container) interrupt() { c.second, c.ten = interval{}, interval{} }

// end closes the record of a container.
func (r *Recorder) end(c *container, at time.Time) {
	r.close(c, at, nil)
	at = at.UTC()
	c.about.Ended = &at
}

// close ends the current one-second step and begins the next. The last argument lists the neighbors
// that ran while the container waited.
func (r *Recorder) close(c *container, at time.Time, behind []sampler.Culprit) {
	if s, ok := c.second.until(at, &c.last); ok {
		b := r.block(c, s.start)
		r.bytes -= len(b.data)
		s.behind, c.behind = behind, addBehind(c.behind, behind)
		b.add(&s)
		c.delayed = c.delayed || s.delayed()
		if at.Sub(c.ten.begin) >= event.RecordStep {
			if ten, ok := c.ten.until(at, &c.last); ok && !c.delayed {
				b.cut(c.mark)
				ten.behind = c.behind
				b.add(&ten)
			}
			c.ten = interval{}
		}
		r.bytes += len(b.data)
	}
	c.second = interval{begin: at, base: c.last}
	if c.ten.begin.IsZero() {
		c.ten, c.delayed, c.behind = c.second, false, nil
		if n := len(c.blocks); n > 0 {
			c.mark = c.blocks[n-1].mark()
		}
	}
}

// block returns the block that a step belongs in. A new block begins only at the start of a
// ten-second step.
func (r *Recorder) block(c *container, start time.Time) *block {
	n := len(c.blocks)
	if n > 0 && (!c.ten.begin.Equal(start) || start.Sub(c.blocks[n-1].begin) < blockLength) {
		return c.blocks[n-1]
	}
	if n > 0 {
		last := c.blocks[n-1]
		last.data, last.names = slices.Clone(last.data), slices.Clone(last.names) // drop the spare capacity
	}
	b := &block{begin: start}
	c.blocks, c.mark = append(c.blocks, b), mark{}
	r.bytes += blockBytes
	return b
}

// forget drops blocks that ended before the given time.
func (r *Recorder) forget(before time.Time) {
	for id, c := range r.containers {
		old := 0
		for old < len(c.blocks) && c.blocks[old].end.Before(before) {
			r.bytes -= len(c.blocks[old].data) + blockBytes
			old++
		}
		c.blocks = slices.Delete(c.blocks, 0, old)
		if len(c.blocks) == 0 && c.about.Ended != nil {
			delete(r.containers, id)
		}
	}
	for len(r.covered) > 1 && r.covered[0].End.Before(before) {
		r.covered = r.covered[1:]
	}
	if r.covered[0].Start.Before(before) {
		r.covered[0].Start = before
	}
}

// describe updates the container's names and limits. Both can arrive late, and both can change.
func (c *container) describe(s *sampler.Container, at time.Time) {
	a := &c.about
	a.Namespace, a.PodName, a.PodUID, a.ContainerName, a.ContainerID = s.Namespace, s.Pod, s.PodUID, s.Container, s.Group.ContainerID
	a.Revision, a.CPULimitInherited = owner.Revision(s.Labels), s.Inherits
	if s.Workload != nil {
		a.Workload = strings.ToLower(s.Workload.Kind) + "/" + s.Workload.Name
	}
	var request float64
	if s.Request != nil {
		request = *s.Request
	}
	switch {
	case !c.described:
		a.CPURequest, c.described = new(request), true
	case a.CPURequest != nil && *a.CPURequest != request:
		a.CPURequest = nil
	}
	before := event.RecordedLimits{Until: at.UTC(), CPULimit: a.CPULimit, MemoryLimitBytes: a.MemoryLimitBytes}
	if s.Limit != nil {
		cores, _ := s.LimitCores()
		a.CPULimit = limit(a.CPULimit, cores)
	}
	if s.Memory.Stat != nil {
		a.MemoryLimitBytes = limit(a.MemoryLimitBytes, float64(s.Memory.Stat.Limit))
	}
	if c.limited && before.CPULimit != a.CPULimit || c.bounded && before.MemoryLimitBytes != a.MemoryLimitBytes {
		a.Earlier = append(slices.Clone(a.Earlier), before) // clone, because earlier responses share the old slice
		a.Earlier = a.Earlier[max(0, len(a.Earlier)-maxEarlier):]
	}
	settled := at.Sub(s.Group.Seen) >= settling
	c.limited, c.bounded = c.limited || settled && s.Limit != nil, c.bounded || settled && s.Memory.Stat != nil
}

// throttledByPod notes that the pod's quota throttled the container in the second before a sample.
func (c *container) throttledByPod(at time.Time) {
	const maxSpans = 8
	all := slices.Clone(c.about.ThrottledByPod) // clone, because earlier responses share the old slice
	if n := len(all); n == 0 || at.Sub(all[n-1].End) > event.RecordStep {
		all = append(all[max(0, n+1-maxSpans):], event.Span{Start: at.Add(-time.Second).UTC()})
	}
	all[len(all)-1].End = at.UTC()
	c.about.ThrottledByPod = all
}

// limit returns a pointer to the current value of a limit. If the value has not changed, it returns
// the previous pointer. It returns nil for 0, which means no limit.
func limit(last *float64, now float64) *float64 {
	switch {
	case now == 0:
		return nil
	case last != nil && *last == now:
		return last
	}
	return &now
}

// Query selects containers and a time range. An empty field does not restrict the selection.
type Query struct {
	Namespace, Pod, PodUID, Workload, Container string
	Start, End                                  time.Time
	// Step is the shortest length of a step; default: event.RecordStep.
	Step time.Duration
}

func (q *Query) selects(c *container) bool {
	for _, x := range [][2]string{
		{q.Namespace, c.about.Namespace}, {q.Pod, c.about.PodName}, {q.PodUID, c.about.PodUID}, {q.Workload, c.about.Workload}, {q.Container, c.about.ContainerName},
	} {
		if x[0] != "" && x[0] != x[1] {
			return false
		}
	}
	return true
}

// Record returns the selected data, the most recently seen containers first.
func (r *Recorder) Record(q Query) event.Record {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := event.Record{Node: r.node, Covered: []event.Span{}, Containers: []event.ContainerRecord{}}
	for _, s := range r.covered {
		if s.Start.Before(q.Start) {
			s.Start = q.Start
		}
		if !q.End.IsZero() && q.End.Before(s.End) {
			s.End = q.End
		}
		if s.End.After(s.Start) {
			out.Covered = append(out.Covered, event.Span{Start: s.Start.UTC(), End: s.End.UTC()})
		}
	}
	var found []*container
	for _, c := range r.containers {
		if q.selects(c) {
			found = append(found, c)
		}
	}
	slices.SortFunc(found, func(a, b *container) int { return b.seen.Compare(a.seen) })
	q.Step = cmp.Or(q.Step, event.RecordStep)
	for _, c := range found {
		record := c.about
		record.Steps = c.between(&q)
		if len(record.Steps) > 0 && (q.Namespace == "" || len(out.Containers) < event.MaxRecordContainers) {
			record.QuotaUse = c.quotaUse.Between(q.Start, q.End)
			out.Containers = append(out.Containers, record)
		}
	}
	return out
}

// between returns the steps that overlap the time range. Consecutive short steps are merged.
func (c *container) between(q *Query) []event.RecordedStep {
	var out []event.RecordedStep
	var sum step
	add := func() {
		if sum.length > 0 {
			out = append(out, sum.recorded())
		}
	}
	for _, b := range c.blocks {
		if b.end.Before(q.Start) || !q.End.IsZero() && !b.begin.Before(q.End) {
			continue
		}
		for s := range b.steps() {
			switch {
			case !s.end().After(q.Start) || !q.End.IsZero() && !s.start.Before(q.End):
			case sum.length > 0 && sum.length+s.length/2 < q.Step && sum.has == s.has && s.start.Sub(sum.end()) < time.Second:
				sum.add(&s)
			default:
				add()
				sum = s
			}
		}
	}
	add()
	return out
}
