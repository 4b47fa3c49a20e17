package pixie

import (
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/lru"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// These constants limit how many received rows are remembered.
const (
	maxSubjects = 20_000
	maxTimes    = 64 // timestamps per set of value names; overlapping windows repeat far fewer
	// fresh is how long a value may still be combined with newer values from other scripts.
	fresh = 2 * time.Minute
)

// seen remembers received rows, so that duplicates count once. It also keeps the latest values of
// each subject, so that the values from several scripts can be combined.
//
// This state is local to the process. If another replica accepted the first copy of a row, the
// store detects the duplicate through event.Signal.Once.
type seen struct {
	mu       sync.Mutex
	subjects *lru.Cache // maps a kind and a subject to *memory
}

type memory struct {
	times  map[string][]uint64 // timestamps of received rows, keyed by row.what
	values map[string]remembered
}

type remembered struct {
	value float64
	nanos uint64
}

func newSeen() *seen { return &seen{subjects: lru.New(maxSubjects)} }

// claim reports whether the row is new, and marks it as received.
func (s *seen) claim(r *row) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	m, what := s.get(r), r.what()
	times := m.times[what]
	if slices.Contains(times, r.nanos) {
		return false
	}
	if len(times) == maxTimes {
		times = times[1:]
	}
	m.times[what] = append(times, r.nanos)
	if len(m.times) > maxTimes { // Bound the map, because a sender may use any number of names.
		m.times = map[string][]uint64{what: m.times[what]}
	}
	return true
}

// release undoes claim for a row that was not stored, because the sender will send the row again.
func (s *seen) release(r *row) {
	s.mu.Lock()
	defer s.mu.Unlock()
	m, what := s.get(r), r.what()
	m.times[what] = slices.DeleteFunc(m.times[what], func(t uint64) bool { return t == r.nanos })
}

// combined returns the row's values together with recent values from other rows about the same
// subject. It also remembers the row's values.
func (s *seen) combined(r *row) map[string]float64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	m := s.get(r)
	maps.DeleteFunc(m.values, func(_ string, old remembered) bool {
		return old.nanos < r.nanos && r.nanos-old.nanos > uint64(fresh)
	})
	all := maps.Clone(r.values)
	for name, old := range m.values {
		if _, has := all[name]; !has && old.nanos <= r.nanos && len(all) < event.MaxValues {
			all[name] = old.value
		}
	}
	for name, v := range r.values {
		if old, known := m.values[name]; (!known || old.nanos <= r.nanos) && len(m.values) < 2*event.MaxValues {
			m.values[name] = remembered{v, r.nanos}
		}
	}
	return all
}

func (s *seen) get(r *row) *memory {
	k := rowKey{kind: r.kind, subject: r.subject}
	if m, known := s.subjects.Get(k); known {
		return m.(*memory)
	}
	m := &memory{times: map[string][]uint64{}, values: map[string]remembered{}}
	s.subjects.Add(k, m)
	return m
}
