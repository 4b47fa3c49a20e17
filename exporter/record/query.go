package record

import (
	"cmp"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// Query selects containers and a time range. An empty field does not restrict the selection, but only
// its cgroup's path in Container selects a service.
type Query struct {
	Namespace, Pod, PodUID, Workload, Container string
	Start, End                                  time.Time
	// Step is the shortest length of a step; default: event.RecordStep.
	Step time.Duration
}

func (q *Query) selectsContainer(c *container) bool {
	matches := func(wanted, actual string) bool { return wanted == "" || wanted == actual }

	if isService := c.metadata.PodName == ""; isService {
		return q.Pod == "" && q.Container == c.metadata.ContainerName
	}
	return matches(q.Namespace, c.metadata.Namespace) &&
		matches(q.Pod, c.metadata.PodName) &&
		matches(q.PodUID, c.metadata.PodUID) &&
		matches(q.Workload, c.metadata.Workload) &&
		matches(q.Container, c.metadata.ContainerName)
}

// endsBy reports whether the time range ends at or before the given time.
func (q *Query) endsBy(at time.Time) bool { return !q.End.IsZero() && !at.Before(q.End) }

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
		if q.selectsContainer(c) {
			found = append(found, c)
		}
	}

	slices.SortFunc(found, func(a, b *container) int { return b.seenAt.Compare(a.seenAt) })
	q.Step = cmp.Or(q.Step, event.RecordStep)
	for _, c := range found {
		record := c.metadata
		record.Steps = c.selectSteps(&q)
		// A query without a namespace asks for the whole node, so its result is not capped.
		hasRoom := q.Namespace == "" || len(out.Containers) < event.MaxRecordContainers
		if hasRoom && len(record.Steps) > 0 {
			record.QuotaUse = c.quotaUse.Between(q.Start, q.End)
			out.Containers = append(out.Containers, record)
		}
	}

	return out
}

// selectSteps returns the steps that overlap the time range. Consecutive short steps are merged.
func (c *container) selectSteps(q *Query) []event.RecordedStep {
	var selected []event.RecordedStep
	var merged step
	flush := func() {
		if merged.length > 0 {
			selected = append(selected, merged.toRecordedStep())
		}
	}

	for _, b := range c.blocks {
		if b.end.Before(q.Start) || q.endsBy(b.begin) {
			continue
		}

		for s := range b.decodeSteps() {
			if !s.end().After(q.Start) || q.endsBy(s.start) {
				continue
			}

			// Merge only if that brings the length closer to q.Step, and both steps measured the same
			// fields.
			isTooShort := merged.length > 0 && merged.length+s.length/2 < q.Step
			isAdjacent := s.start.Sub(merged.end()) < time.Second
			if isTooShort && isAdjacent && merged.measuredBits == s.measuredBits {
				merged.add(&s)
			} else {
				flush()
				merged = s
			}
		}
	}

	flush()
	return selected
}
