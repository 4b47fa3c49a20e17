package pixie

import (
	"context"
	"sync"
	"time"

	"k8s.io/utils/lru"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
)

// This file combines the CPU usage that other observers report, such as
// Pixie's average, with the kernel's measurements of the same container.
//
// Usage is reported for every container of the cluster, but few containers are throttled. A usage
// value is therefore kept in memory. It is written to the store only while its container is
// throttled. The replicas of the operator do not share these values. If a value is lost, the next
// report replaces it.

// These constants limit how many values are kept, and for how long.
const (
	MaxContainers = 20_000
	// Fresh is the maximum age of a value that is combined with a kernel report.
	Fresh = 5 * time.Minute
	// Whispering is how long a container counts as throttled after the kernel's last report about
	// it.
	Whispering = time.Hour
)

// Joiner combines reports and passes all signals on to the next sink.
type Joiner struct {
	next intake.Sink
	now  func() time.Time

	mu         sync.Mutex
	containers *lru.Cache // maps event.Subject to *container
}

type container struct {
	usage       map[event.Source]event.Reported
	throttledAt time.Time // when the last throttling report arrived; zero if the throttling has ended
}

// NewJoiner returns a Joiner that passes signals on to the next sink.
func NewJoiner(next intake.Sink, now func() time.Time) *Joiner {
	return &Joiner{next: next, now: now, containers: lru.New(MaxContainers)}
}

// Accept remembers a CPUReported signal, and passes it on only while its container is throttled. To
// a CPUThrottle signal, Accept adds the usage that other sources reported recently (see Fresh).
// Other signals are passed on unchanged.
func (j *Joiner) Accept(ctx context.Context, s event.Signal) error {
	switch s.Type {
	case event.TypeCPUReported:
		if !j.rememberUsage(s) {
			return nil
		}
	case event.TypeCPUThrottle:
		s = j.attachUsage(s)
	}

	return j.next.Accept(ctx, s)
}

// rememberUsage stores the signal's CPU usage, unless a newer value from the same source is known. It reports
// whether the container counts as throttled, which lasts for the duration Whispering after a throttling report.
func (j *Joiner) rememberUsage(s event.Signal) bool {
	j.mu.Lock()
	defer j.mu.Unlock()

	c := j.containerOf(s)
	old := c.usage[s.Source]
	if isOlder := s.Reported.Observed.Before(old.Observed) && !old.Observed.After(j.now()); !isOlder {
		c.usage[s.Source] = *s.Reported
	}

	return !c.throttledAt.IsZero() && j.now().Sub(c.throttledAt) < Whispering
}

// attachUsage notes whether the container is throttled, and adds other sources' recent usage to s.
func (j *Joiner) attachUsage(s event.Signal) event.Signal {
	j.mu.Lock()
	defer j.mu.Unlock()

	c := j.containerOf(s)
	if s.Resolved {
		c.throttledAt = time.Time{}
		return s
	}

	c.throttledAt = j.now()
	if s.CPU == nil {
		return s
	}

	cpu := *s.CPU
	for _, source := range []event.Source{event.SourcePixie, event.SourceAlertmanager, event.SourceManual} {
		if usage, known := c.usage[source]; known && j.now().Sub(usage.Observed) < Fresh {
			cpu.Others = append(cpu.Others, usage)
		}
	}

	s.CPU = &cpu
	return s
}

// containerOf returns the container's entry, creating it if necessary.
func (j *Joiner) containerOf(s event.Signal) *container {
	if c, known := j.containers.Get(s.Subject()); known {
		return c.(*container)
	}
	c := &container{usage: map[event.Source]event.Reported{}}
	j.containers.Add(s.Subject(), c)
	return c
}
