package reported

import (
	"maps"
	"time"
)

const (
	// Resolution is metrics-server's --metric-resolution, as set in its manifests.
	Resolution = 15 * time.Second
	// MinWindow is the shortest window that metrics-server publishes for a new container
	// (freshContainerMinMetricsResolution).
	MinWindow = 10 * time.Second
	// emulationKeep is how long a value is kept after the last call to Observe for its key.
	emulationKeep = 2 * time.Minute
)

// Emulation computes the values that `kubectl top` would show, if no kubelet can be
// read. It takes two readings of the cumulative CPU counter at 15 s steps of the wall clock, and
// divides their difference by the time between them. The value stays the same until the next step.
// The sampler supplies the readings. Emulation is not safe for concurrent use.
//
// The emulated values are more recent than real values. The kubelet reads its counters about every
// 10 s, not exactly at the step, so real values are up to 10 s older.
type Emulation struct {
	containers map[Key]*emulatedContainer
	step       int64 // the last observed step, for pruning
}

type emulatedContainer struct {
	windowStart point // reading at the last step, or the first reading
	last        point
	usage       Usage // zero before the first window
}

type point struct {
	at  time.Time
	cpu time.Duration
}

// step returns the number of whole Resolution intervals between the Unix epoch and the reading.
func (p point) step() int64 { return p.at.UnixNano() / int64(Resolution) }

// NewEmulation returns an empty Emulation.
func NewEmulation() *Emulation { return &Emulation{containers: map[Key]*emulatedContainer{}} }

// Observe adds a reading of a container's cumulative CPU time. Call it once per sample. Like metrics-server,
// it computes a new usage only once per 15 s step of the wall clock.
func (e *Emulation) Observe(key Key, at time.Time, cumulative time.Duration) {
	reading := point{at, cumulative}
	if step := reading.step(); step != e.step { // once per step, forget the containers that are gone
		e.step = step
		maps.DeleteFunc(e.containers, func(_ Key, container *emulatedContainer) bool {
			return at.Sub(container.last.at) > emulationKeep
		})
	}

	container, ok := e.containers[key]
	if !ok || cumulative < container.last.cpu || at.Before(container.last.at) {
		// Start over, because the container is new or was restarted, or the clock was set back.
		e.containers[key] = &emulatedContainer{windowStart: reading, last: reading}
		return
	}

	container.last = reading
	if reading.step() == container.windowStart.step() {
		return
	}

	// Even if a window is too short to publish, its last reading starts the next window.
	// metrics-server does the same.
	if window := at.Sub(container.windowStart.at); window >= MinWindow {
		container.usage = Usage{
			Source: SourceEmulation,
			Cores:  float64(cumulative-container.windowStart.cpu) / float64(window),
			At:     at,
			Window: window,
		}
	}

	container.windowStart = reading
}

// Usage returns the container's mean usage in the last completed window. It returns false before the first
// window.
func (e *Emulation) Usage(key Key) (Usage, bool) {
	container, ok := e.containers[key]
	if !ok {
		return Usage{}, false
	}
	return container.usage, container.usage.Window > 0
}
