package whisper

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// State holds the latest events about a node's lasting problems, and turns them into reports. It is safe for
// concurrent use.
type State struct {
	node string
	// capacity limits the problems that have ended, and that the operator has not stored yet.
	capacity int

	mu       sync.Mutex
	problems map[subject]problem
	unknown  []string
	at       time.Time // of the latest sample
	version  uint64    // counts the events
}

// problem has the events that describe one problem, in their order. Each may be nil.
type problem struct {
	// harmful stays until the operator has stored it, so that harm during the operator's outage leaves a finding.
	harmful, active, resolved event.Event

	version  uint64
	isStored bool
}

func (p problem) events() (all []event.Event) {
	for _, e := range []event.Event{p.harmful, p.active, p.resolved} {
		if e != nil {
			all = append(all, e)
		}
	}
	return all
}

// NewState returns the state of a node without problems.
func NewState(node string, capacity int) *State {
	return &State{node: node, capacity: capacity, problems: map[subject]problem{}, unknown: event.LastingTypes()}
}

// Change describes the effect of a sample on a State.
type Change struct {
	// OneOff has the events that belong in no report.
	OneOff []event.Event
	// IsDue is true if the state differs from the last report.
	IsDue bool

	superseded, overflowed int
}

// Update applies the results of an Engine for the sample of the given time.
func (s *State) Update(at time.Time, events []event.Event, unknown []string) (c Change) {
	s.mu.Lock()
	defer s.mu.Unlock()

	c.IsDue = s.at.IsZero() || !slices.Equal(s.unknown, unknown)
	s.at = at
	s.unknown = unknown

	for _, e := range events {
		if !slices.Contains(event.LastingTypes(), e.About().Type) {
			c.OneOff = append(c.OneOff, e)
			continue
		}

		c.IsDue = true
		if s.add(e) {
			c.superseded++
		}
	}

	if c.IsDue {
		c.overflowed = s.dropOldestEnded()
	}
	return c
}

// add reports whether the event has replaced an event that the operator has not stored.
func (s *State) add(e event.Event) (supersedes bool) {
	p, exists := s.problems[subjectOf(e)]
	isPending := exists && !p.isStored

	switch {
	case e.About().Resolved:
		p.resolved = e
	case e.About().ShowsHarm():
		p = problem{active: e}
	case isPending && p.active != nil && p.active.About().ShowsHarm():
		p = problem{harmful: p.active, active: e}
	default:
		p = problem{harmful: p.harmful, active: e}
	}

	s.version++
	p.version = s.version
	p.isStored = false
	s.problems[subjectOf(e)] = p

	return isPending
}

func (s *State) dropOldestEnded() (dropped int) {
	if len(s.problems) <= s.capacity {
		return 0
	}

	var ended []subject
	for key, p := range s.problems {
		if p.resolved != nil {
			ended = append(ended, key)
		}
	}
	slices.SortFunc(ended, func(a, b subject) int { return cmp.Compare(s.problems[a].version, s.problems[b].version) })

	dropped = max(0, len(ended)-s.capacity)
	for _, key := range ended[:dropped] {
		delete(s.problems, key)
	}
	return dropped
}

// Report is one request about a State.
type Report struct {
	event.Report
	Events []event.Event

	versions map[subject]uint64
}

// Reports returns the state in parts of about batch events. There is no report before the first sample.
func (s *State) Reports(batch int) []Report {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.at.IsZero() {
		return nil
	}

	total := 0
	for _, p := range s.problems {
		total += len(p.events())
	}
	parts := uint64(1 + total/batch)

	reports := make([]Report, parts)
	for i := range parts {
		header := event.Report{Type: event.TypeNodeReport, NodeName: s.node, Timestamp: s.at.UTC(), Unknown: s.unknown, Part: i, Parts: parts}
		reports[i] = Report{Report: header, versions: map[subject]uint64{}}
	}

	for key, p := range s.problems {
		r := &reports[event.PartOf(key.Subject, parts)]
		r.Events = append(r.Events, p.events()...)
		r.versions[key] = p.version
	}
	return reports
}

// Body returns the report as JSON. An event with a NaN is reduced to its head, which the operator rejects alone.
func (r Report) Body() ([]byte, error) {
	items := []any{r.Report}
	for _, e := range r.Events {
		if encoded, err := json.Marshal(e); err == nil {
			items = append(items, json.RawMessage(encoded))
		} else {
			items = append(items, e.About())
		}
	}

	return json.Marshal(items)
}

// Acknowledge notes that the operator has stored a report, except for the events with the indexes in pending. It
// returns the latest event of each problem that the operator did not have before.
func (s *State) Acknowledge(r Report, pending []int) (delivered []event.Event) {
	s.mu.Lock()
	defer s.mu.Unlock()

	stored := maps.Clone(r.versions)
	for i, e := range r.Events {
		if slices.Contains(pending, i) {
			delete(stored, subjectOf(e))
		}
	}

	for key, version := range stored {
		p := s.problems[key]
		if p.version != version || p.isStored {
			continue
		}

		if p.resolved != nil {
			delivered = append(delivered, p.resolved)
			delete(s.problems, key)
			continue
		}

		delivered = append(delivered, p.active)
		s.problems[key] = problem{active: p.active, version: version, isStored: true}
	}
	return delivered
}

// countPending returns the number of problems whose latest event the operator has not stored.
func (s *State) countPending() (n int) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, p := range s.problems {
		if !p.isStored {
			n++
		}
	}
	return n
}
