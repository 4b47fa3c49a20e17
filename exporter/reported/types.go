// Package reported provides the usage that the cluster reports for a container: the value that
// `kubectl top` shows, with its timestamp and window.
package reported

import (
	"context"
	"time"
)

// The values of the "source" label.
const (
	SourceKubelet   = "kubelet"             // the node's own kubelet
	SourceMetrics   = "metrics-api"         // metrics.k8s.io
	SourceEmulation = "emulated-15s-window" // without a kubelet, from the kernel's counters
)

// Key identifies a container in the same way as the source of the reported usage does. In a
// cluster, it holds the pod's UID and the container's name. Outside a cluster, only Container is
// set, and holds the cgroup path.
type Key struct {
	PodUID    string
	Namespace string
	Pod       string
	Container string
}

// Usage is one reported value.
type Usage struct {
	Source string
	Cores  float64
	// MemoryBytes is the working set at about the time At, or nil if not reported.
	MemoryBytes *float64
	// At is the end of the averaging window, by the reporter's clock. Window is its length.
	At     time.Time
	Window time.Duration
}

// Source provides the reported usage of containers. Implementations are safe for concurrent use.
// Usage does no I/O.
type Source interface {
	// Usage returns the latest value. It returns false if the container has not been reported, or
	// if the value is so old that the source counts as failed. Any more recent value is returned,
	// and Usage.At shows its age.
	Usage(Key) (Usage, bool)
	// Run fetches values until ctx ends, and then returns nil. Failures are logged, counted and
	// retried.
	Run(ctx context.Context) error
}
