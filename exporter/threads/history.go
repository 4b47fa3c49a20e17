// Package threads turns samples of threads into shares of a container's CPU time in throttled
// periods. Package cheaper describes those shares.
package threads

import (
	"slices"
	"sync"
	"time"
	"unsafe"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

const (
	// maxTallies bounds the memory of a container that runs many different programs, to about 200 KiB.
	maxTallies = 2000
	// keptUnthrottled is how much history a container has when it is first throttled again.
	keptUnthrottled = 2 * time.Minute
)

// History holds the recent samples of one container, summed in steps of event.RecordStep. It is safe
// for concurrent use.
type History struct {
	mu     sync.Mutex
	probes []pods.ExecProbe
	steps  []step
	// These maps index the last step.
	currentTallies map[source]*tally
	seenThreads    map[thread]bool
}

type step struct {
	start   time.Time
	tallies []*tally
}

// source is a group of the container's own threads, or one program of a command from outside.
type source struct {
	group
	commandStart time.Duration // the start of the command, or 0
}

type thread struct {
	tally *tally
	id    uint32
}

// tally is the sum of a source's samples in one step.
type tally struct {
	source
	cpu              time.Duration
	throttledCPU     time.Duration
	throttledSamples uint32
	threads          uint32
	terminal         bool
}

// SetProbes sets the exec probes that the kubelet runs in the container.
func (h *History) SetProbes(probes []pods.ExecProbe) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.probes = probes
}

// Shrink frees what only further samples need, and returns the remaining size in bytes. h may be nil.
func (h *History) Shrink() int {
	if h == nil {
		return 0
	}

	h.mu.Lock()
	defer h.mu.Unlock()
	h.currentTallies = nil
	h.seenThreads = nil

	const pointerAndName = 8 + 16
	size := int(unsafe.Sizeof(*h)) + cap(h.steps)*int(unsafe.Sizeof(step{}))
	for _, s := range h.steps {
		size += len(s.tallies) * (int(unsafe.Sizeof(tally{})) + pointerAndName)
	}
	return size
}

// addSample adds a sample to the step that contains the given time. It returns the tally of the sample's
// source, which the caller passes to countThrottled if the period turns out to be throttled.
func (h *History) addSample(s *bpf.ThreadSample, at time.Time) *tally {
	h.mu.Lock()
	defer h.mu.Unlock()

	start := at.Truncate(event.RecordStep)
	if len(h.steps) == 0 || !h.steps[len(h.steps)-1].start.Equal(start) {
		h.dropOldSteps(start)
		h.steps = append(h.steps, step{start: start})
		h.currentTallies = nil
	}
	if h.currentTallies == nil {
		h.currentTallies = map[source]*tally{}
		h.seenThreads = map[thread]bool{}
	}

	from := source{groupOf(s), s.Entered}
	t := h.currentTallies[from]
	if t == nil {
		t = &tally{source: from}
		h.currentTallies[from] = t
		last := &h.steps[len(h.steps)-1]
		last.tallies = append(last.tallies, t)
	}

	t.cpu += s.CPU
	t.terminal = t.terminal || s.Terminal
	if id := (thread{t, s.TID}); !h.seenThreads[id] {
		h.seenThreads[id] = true
		t.threads++
	}

	return t
}

func (h *History) countThrottled(t *tally, cpu time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	t.throttledCPU += cpu
	t.throttledSamples++
}

// dropOldSteps keeps the newest steps that are within both the retention time and maxTallies.
func (h *History) dropOldSteps(now time.Time) {
	kept := keptUnthrottled
	if slices.ContainsFunc(h.steps, step.wasThrottled) {
		kept = event.RecordKept
	}

	tallies := 0
	for i, s := range slices.Backward(h.steps) {
		tallies += len(s.tallies)
		if tallies > maxTallies || now.Sub(s.start) > kept {
			h.steps = slices.Delete(h.steps, 0, i+1)
			return
		}
	}
}

func (s step) wasThrottled() bool {
	return slices.ContainsFunc(s.tallies, func(t *tally) bool { return t.throttledSamples > 0 })
}
