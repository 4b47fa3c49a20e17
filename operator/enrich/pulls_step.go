package enrich

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// resolution is the precision of an Event's time, which is truncated to the second.
const resolution = time.Second

// pulled matches the kubelet's message from pkg/kubelet/images/image_manager.go. The message
// includes the image size since Kubernetes 1.30.
var pulled = regexp.MustCompile(`^Successfully pulled image "([^"]+)" in (\S+)(?: \((\S+) including waiting\))?(?:\. Image size: (\d+) bytes)?`)

// stepOf converts an image pull to a stage of a pod start. The second argument is the time at which
// the start began. stepOf returns false if the image was already present.
func stepOf(e *corev1.Event, began time.Time) (event.Step, bool) {
	m := pulled.FindStringSubmatch(e.Message)
	if m == nil {
		return event.Step{}, false
	}
	took, err := time.ParseDuration(m[2])
	if err != nil || took < 0 {
		return event.Step{}, false
	}
	whole, err := time.ParseDuration(m[3])
	if err != nil || whole < took {
		whole = took
	}
	ended := e.LastTimestamp.Time
	if ended.IsZero() {
		ended = e.EventTime.Truncate(resolution)
	}
	precision, length := event.Milliseconds(resolution), event.Milliseconds(whole)
	step := event.Step{
		TimestampMs: event.Milliseconds(ended.Add(-whole).Sub(began)), PrecisionMs: &precision, DurationMs: &length,
		Actor: "kubelet", Action: "pulled the image", Details: m[1], Container: containerOf(e),
	}
	if size, err := strconv.ParseUint(m[4], 10, 64); err == nil {
		step.Details += ", " + megabytes(size)
	}
	if waited := whole - took; waited >= 100*time.Millisecond {
		step.Details += fmt.Sprintf(", after waiting for %s", waited)
	}
	step.Details = event.Truncate(step.Details, event.MaxDetailsBytes)
	return step, true
}

// containerOf returns the container that an Event is about, or "".
func containerOf(e *corev1.Event) string {
	// The field path has the form spec.containers{app} or spec.initContainers{app}.
	_, name, _ := strings.Cut(e.InvolvedObject.FieldPath, "ontainers{")
	return strings.TrimSuffix(name, "}")
}

// megabytes formats a size in decimal units, as image registries do.
func megabytes(n uint64) string {
	const mega, kilo = 1e6, 1e3
	if n < mega {
		return fmt.Sprintf("%.1f kB", float64(n)/kilo)
	}
	return fmt.Sprintf("%.1f MB", float64(n)/mega)
}
