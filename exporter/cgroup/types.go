package cgroup

import "time"

// ID is the kernel's ID of a cgroup in the cpu controller's hierarchy. It is kernfs_node.id, which
// is the inode number of the cgroup's directory (fs/kernfs, 64-bit ino_t). The BPF programs use it
// as the map key on both cgroup v1 and v2.
type ID uint64

// Kind is what a cgroup contains, such as a container or a pod.
type Kind string

// The kinds. KindPod is the parent cgroup of a pod's containers.
const (
	KindContainer Kind = "container"
	KindPod       Kind = "pod"
	KindService   Kind = "service"
	KindOther     Kind = "other" // has processes or a quota, but no known name
)

// QoS is the Kubernetes quality-of-service class, taken from the path.
type QoS string

// The QoS classes. The value is empty outside Kubernetes.
const (
	QoSGuaranteed QoS = "guaranteed"
	QoSBurstable  QoS = "burstable"
	QoSBestEffort QoS = "besteffort"
)

// Identity is the information contained in a cgroup's path.
type Identity struct {
	Kind        Kind
	PodUID      string // as in the path, with underscores replaced by dashes; for static pods the config hash
	ContainerID string // 64 hex digits, no prefix
	QoS         QoS
}

// Group is a cgroup that is listed: a container, pod, service or other cgroup with processes or a
// quota.
type Group struct {
	ID   ID
	Path string // relative to the cpu controller's root, with a leading slash
	Identity
	Seen time.Time // when it was first found
	Gone time.Time // when it was removed; zero while it exists. Tombstones remain for a grace period
}

// CPUStat holds one reading of cpu.stat and, if the kernel has it, cpu.stat.local. Usage includes
// the cgroup's descendants. The period counts refer only to the cgroup's own quota. Sources:
// cpu_cfs_stat_show and cpu_cfs_local_stat_show (since Linux 6.6) in kernel/sched/core.c.
type CPUStat struct {
	At        time.Time     // wall and monotonic time of the read
	Usage     time.Duration // usage_usec, or cpuacct.usage; hierarchical
	HasUsage  bool          // false on v1 if the cgroup does not exist in the cpuacct hierarchy
	Periods   uint64        // nr_periods
	Throttled uint64        // nr_throttled
	// ThrottledTime is the time for which a limit throttled the threads, summed over CPUs. It is
	// throttled_usec (v2) or throttled_time (v1) from cpu.stat.local, or from cpu.stat before Linux
	// 6.6.
	ThrottledTime time.Duration
	// Hierarchical reports that ThrottledTime includes throttling by the limits of ancestors, such
	// as the pod's. On Linux 6.4 and later, the periods of a pod and its container begin at
	// different times. The pod's quota therefore often throttles the container for longer than the
	// container's quota does.
	Hierarchical bool
	HasBandwidth bool // the nr_* fields exist (cpu controller enabled)
	// NoController reports that the cpu controller is enabled only in an ancestor. The scheduler
	// has no task group for this cgroup, so BPF maps have no entry for it either.
	NoController bool
}

// CPULimit holds cpu.max and cpu.max.burst, or cfs_quota_us, cfs_period_us and cfs_burst_us.
type CPULimit struct {
	Quota  time.Duration // 0: no limit
	Period time.Duration
	Burst  time.Duration
}

// Cores returns quota / period, and false if there is no limit.
func (l CPULimit) Cores() (float64, bool) {
	if l.Quota <= 0 || l.Period <= 0 {
		return 0, false
	}
	return float64(l.Quota) / float64(l.Period), true
}

// Rounds reports whether l results from rounding the given limit up to a multiple of 1% of a CPU.
// systemd accepts no finer limit, so crun sets the rounded limit on the systemd scope and the exact
// limit on the cgroup inside the scope.
func (l CPULimit) Rounds(exact CPULimit) bool {
	if exact.Quota <= 0 || l.Period != exact.Period {
		return false
	}

	onePercent := l.Period / 100
	return l.Quota >= exact.Quota && l.Quota-exact.Quota < onePercent
}

// Stats holds statistics about the tree.
type Stats struct {
	Groups     int // groups that still exist
	Tombstones int
	Walks      uint64
	Overflows  uint64 // inotify queue overflows
	// Isolated reports that the host's tree is hidden, and that the visible part has no group but its root.
	Isolated bool
}
