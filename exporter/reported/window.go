package reported

import "time"

// target identifies a container by the kubelet's labels.
type target struct{ namespace, pod, container string }

// sample is one cumulative point reported by the kubelet.
type sample struct {
	at          time.Time
	cpuSeconds  float64   // core-seconds since start
	memoryBytes *float64  // working set in bytes; nil if not reported
	startedAt   time.Time // zero if not reported
}

// windows holds the last two points of each container and computes the usage from these points. It
// follows metrics-server's rules (pkg/storage/pod.go).
type windows struct{ lastPoints, windowStarts map[target]sample }

// storePoints replaces all points with the points of a new response, and returns each container's usage
// since its previous point. Containers that are not in the response are dropped.
func (w *windows) storePoints(points map[target]sample) map[target]Usage {
	windowStarts := make(map[target]sample, len(points))
	usages := make(map[target]Usage, len(points))
	for t, current := range points {
		before, ok := w.windowStart(t, current)
		if !ok {
			continue
		}

		windowStarts[t] = before
		if current.at.After(before.at) {
			window := current.at.Sub(before.at)
			usages[t] = Usage{
				Source:      SourceKubelet,
				Cores:       (current.cpuSeconds - before.cpuSeconds) / window.Seconds(),
				MemoryBytes: current.memoryBytes,
				At:          current.at,
				Window:      window,
			}
		}
	}

	w.lastPoints = points
	w.windowStarts = windowStarts
	return usages
}

// windowStart returns the earlier point from which a container's CPU rate is computed, by metrics-server's
// rules. It returns false if there is no such point yet.
func (w *windows) windowStart(t target, current sample) (sample, bool) {
	age := current.at.Sub(current.startedAt)
	justStarted := !current.startedAt.IsZero() && age >= MinWindow && age < Resolution
	if justStarted {
		return sample{at: current.startedAt, startedAt: current.startedAt}, true // the counter was 0 at the start
	}

	last, known := w.lastPoints[t]
	restarted := !current.startedAt.Before(last.at) || current.cpuSeconds < last.cpuSeconds
	if !known || restarted {
		return sample{}, false
	}
	if current.at.After(last.at) {
		return last, true
	}

	// The kubelet has no new reading, so keep the previous window.
	before, ok := w.windowStarts[t]
	return before, ok && before.at.Before(current.at)
}
