package reported

import "time"

// target identifies a container by the kubelet's labels.
type target struct{ namespace, pod, container string }

// sample is one cumulative point reported by the kubelet.
type sample struct {
	at     time.Time
	cpu    float64   // core-seconds since start
	memory *float64  // working set in bytes; nil if not reported
	start  time.Time // zero if not reported
}

// windows holds the last two points of each container and computes the usage from these points. It
// follows metrics-server's rules (pkg/storage/pod.go).
type windows struct{ last, prev map[target]sample }

// storePoints replaces all points with the points of a new response, and returns each container's usage
// since its previous point. Containers that are not in the response are dropped.
func (w *windows) storePoints(points map[target]sample) map[target]Usage {
	windowStarts := make(map[target]sample, len(points))
	usages := make(map[target]Usage, len(points))
	for t, current := range points {
		age := current.at.Sub(current.start)
		last, known := w.last[t]
		switch {
		case !current.start.IsZero() && age >= MinWindow && age < Resolution:
			// The container is new, so its start serves as the first point.
			windowStarts[t] = sample{at: current.start, start: current.start}
		case !known, !current.start.Before(last.at), current.cpu < last.cpu:
			// The container is new or was restarted, and one point is not enough for a value.
		case current.at.After(last.at):
			windowStarts[t] = last
		default:
			// The kubelet has no new reading, so keep the previous value.
			if before, ok := w.prev[t]; ok && before.at.Before(current.at) {
				windowStarts[t] = before
			}
		}

		if before, ok := windowStarts[t]; ok && current.at.After(before.at) {
			window := current.at.Sub(before.at)
			usages[t] = Usage{
				Source:      SourceKubelet,
				Cores:       (current.cpu - before.cpu) / window.Seconds(),
				MemoryBytes: current.memory,
				At:          current.at,
				Window:      window,
			}
		}
	}

	w.last = points
	w.prev = windowStarts
	return usages
}
