package event

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"
)

// PodCreation reports how a pod started. A pod starts only once. If two events have the same pod
// UID, the later event replaces the earlier event only if the later event is more complete.
type PodCreation struct {
	Head
	Birth
}

// Birth is the evidence of PodCreation.
type Birth struct {
	TotalSyscalls uint64 `json:"total_syscalls"`
	NamespaceOps  uint64 `json:"namespace_ops"` // namespaces created or entered
	CgroupWrites  uint64 `json:"cgroup_writes"`
	DurationNs    uint64 `json:"duration_ns" max:"604800000000000"`
	Timeline      []Step `json:"timeline,omitempty" max:"256"`
	// Syscalls may also be a list of plain names. Each occurrence of a name counts once.
	Syscalls []Syscall `json:"syscalls,omitempty" max:"512"`

	// SetupSyscalls is TotalSyscalls without housekeeping calls for threads, signals, memory and
	// waiting. In Go programs, the number of those calls varies with the load.
	SetupSyscalls *uint64 `json:"setup_syscalls,omitempty"`
	// SharedSyscalls counts the calls that daemons made while this pod was starting. These calls
	// cannot be attributed to one pod, so TotalSyscalls excludes them.
	SharedSyscalls *uint64 `json:"shared_syscalls,omitempty"`
	SharedBy       *uint64 `json:"shared_by,omitempty" min:"1"` // pods that started in that time, including this one
	// Complete is false if part of the start was not observed. IncompleteReasons then lists the
	// reasons.
	Complete          *bool    `json:"complete,omitempty"`
	IncompleteReasons []string `json:"incomplete_reasons,omitempty" max:"16" items:"1024"`
	// Failed reports that a container never reached its entrypoint. Failure is the reason.
	Failed  bool   `json:"failed,omitempty"`
	Failure string `json:"failure,omitempty" max:"1024"`

	Mounts     *uint64          `json:"mounts,omitempty"` // successful calls of mount, move_mount and the like
	Execs      *uint64          `json:"execs,omitempty"`
	Namespaces []Namespaces     `json:"namespaces,omitempty" max:"8"` // one entry per kind
	Network    *BirthNetwork    `json:"network,omitempty"`
	Containers []BirthContainer `json:"containers,omitempty" max:"64"` // one entry per name
	Roles      []Role           `json:"roles,omitempty" max:"128"`
	// IptablesRules is a shorthand for Network.FirewallRules.
	IptablesRules *uint64 `json:"iptables_rules,omitempty"`
}

// These are the size limits of a Birth, for senders that must truncate it. They equal the values in
// the field tags above.
const (
	MaxTimeline     = 256
	MaxDetailsBytes = 1024
	MaxReasons      = 16
	MaxContainers   = 64
	MaxRoles        = 128
)

// Duration returns DurationNs as a time.Duration.
func (b *Birth) Duration() time.Duration {
	return time.Duration(min(b.DurationNs, math.MaxInt64))
}

// Step is one stage of a pod's start.
type Step struct {
	// TimestampMs is the time in milliseconds since the pod began to start on the node. It is
	// negative for earlier steps, such as scheduling. Values that are large enough to be Unix times
	// are converted to offsets from the first step.
	TimestampMs float64 `json:"timestamp_ms" min:"-604800000" max:"604800000"`
	// PrecisionMs is how much later than TimestampMs the step may have happened. It is 1000 for
	// times from the API server, which are truncated to the second. It is absent if the time is
	// exact.
	PrecisionMs *float64 `json:"precision_ms,omitempty" max:"604800000"`
	// DurationMs is absent if the step is instantaneous or its end was not observed.
	DurationMs *float64 `json:"duration_ms,omitempty" max:"604800000"`
	Actor      string   `json:"actor" max:"64"` // scheduler, kubelet, runtime, cni or kernel
	Action     string   `json:"action" max:"256"`
	Details    string   `json:"details,omitempty" max:"1024"`
	Container  string   `json:"container,omitempty" is:"label"` // empty if the step concerns the whole pod
}

// Milliseconds converts a duration to the unit of the events.
func Milliseconds(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// Duration converts a number of milliseconds to a duration.
func Duration(ms float64) time.Duration { return time.Duration(ms * float64(time.Millisecond)) }

// Namespaces counts the namespaces of one kind that were created and entered.
type Namespaces struct {
	Kind    string `json:"kind" is:"mnt|net|pid|uts|ipc|user|cgroup|time"` // as in /proc/PID/ns
	Created uint64 `json:"created"`                                        // clone, clone3, unshare
	Entered uint64 `json:"entered"`                                        // setns
}

// BirthNetwork is the configuration of the pod's network namespace.
type BirthNetwork struct {
	Interfaces []string `json:"interfaces,omitempty" max:"64" items:"64"`  // names
	Addresses  []string `json:"addresses,omitempty" max:"256" items:"256"` // in CIDR notation
	Routes     []string `json:"routes,omitempty" max:"256" items:"256"`    // as printed by ip route
	// FirewallRules is the number of iptables and nftables rules added for the pod.
	FirewallRules *uint64 `json:"firewall_rules,omitempty"`
}

// BirthContainer is the start of one container. Times are in milliseconds since the pod's start
// began. A time is absent if that stage was not reached or not observed.
type BirthContainer struct {
	Name        string   `json:"name" is:"label"`
	ContainerID string   `json:"container_id,omitempty" max:"253"`
	Init        bool     `json:"init,omitempty"`
	CreatedMs   *float64 `json:"created_ms,omitempty" max:"604800000"` // the runtime began to create the container
	StartedMs   *float64 `json:"started_ms,omitempty" max:"604800000"` // the runtime began to start the container
	// EntrypointMs is when the container's own program was executed.
	EntrypointMs  *float64 `json:"entrypoint_ms,omitempty" max:"604800000"`
	Entrypoint    string   `json:"entrypoint,omitempty" max:"4096"` // path of that program
	Failure       string   `json:"failure,omitempty" max:"1024"`    // why the entrypoint was not reached
	Syscalls      *uint64  `json:"syscalls,omitempty"`
	SetupSyscalls *uint64  `json:"setup_syscalls,omitempty"`
}

// Role is a program that took part in a pod's start, such as containerd-shim, runc create, runc
// init, or a CNI plugin.
type Role struct {
	Role      string `json:"role" max:"64"`
	Container string `json:"container,omitempty" is:"label"` // empty if the program worked for the whole pod
	Syscalls  uint64 `json:"syscalls"`
}

// Syscall holds how often one syscall was called, and when it was first called.
type Syscall struct {
	Name      string    `json:"name" is:"name"`
	Timestamp time.Time `json:"timestamp,omitzero"`
	Count     uint64    `json:"count,omitempty"` // defaults to 1 if absent
}

// unixMs is the smallest value that is interpreted as a Unix time in milliseconds. As a Unix time,
// this value is a date in 1973.
const unixMs = 1e11

// normalize converts the shorthand forms that senders may use to the canonical form.
func (b *Birth) normalize() {
	b.makeTimelineRelative()
	b.mergeUntimedSyscalls()
	b.moveIptablesRules()
}

// makeTimelineRelative converts Unix times to the time since the earliest step.
func (b *Birth) makeTimelineRelative() {
	start := math.Inf(1)
	for _, s := range b.Timeline {
		start = min(start, s.TimestampMs)
	}
	if start < unixMs {
		return
	}

	for i := range b.Timeline {
		b.Timeline[i].TimestampMs -= start
	}
}

// mergeUntimedSyscalls adds up the entries that have the same name and no timestamp. An entry without a
// count stands for one call.
func (b *Birth) mergeUntimedSyscalls() {
	indexByName := map[string]int{}
	merged := b.Syscalls[:0]
	for _, c := range b.Syscalls {
		c.Count = max(c.Count, 1)

		switch i, seen := indexByName[c.Name]; {
		case !c.Timestamp.IsZero():
			merged = append(merged, c)
		case seen:
			merged[i].Count += c.Count
		default:
			indexByName[c.Name] = len(merged)
			merged = append(merged, c)
		}
	}

	b.Syscalls = merged
}

// moveIptablesRules replaces IptablesRules with Network.FirewallRules, which takes precedence.
func (b *Birth) moveIptablesRules() {
	if b.IptablesRules == nil {
		return
	}

	b.Network = cmp.Or(b.Network, &BirthNetwork{})
	b.Network.FirewallRules = cmp.Or(b.Network.FirewallRules, b.IptablesRules)
	b.IptablesRules = nil
}

// consistent checks fields that depend on each other, which tags can't express.
func (b *Birth) consistent() error {
	if err := partOf("setup_syscalls", b.SetupSyscalls, &b.TotalSyscalls); err != nil {
		return err
	}
	switch {
	case len(b.IncompleteReasons) > 0 && b.Complete != nil && *b.Complete:
		return invalidField("incomplete_reasons", "must be empty if complete is true")
	case b.Failure != "" && !b.Failed:
		return invalidField("failure", "must be empty unless failed is true")
	}
	for i, n := range b.Namespaces {
		if slices.ContainsFunc(b.Namespaces[:i], func(x Namespaces) bool { return x.Kind == n.Kind }) {
			return invalidField(fmt.Sprintf("namespaces[%d].kind", i), "%s is listed twice", n.Kind)
		}
	}
	for i := range b.Containers {
		c, place := &b.Containers[i], fmt.Sprintf("containers[%d]", i)
		if slices.ContainsFunc(b.Containers[:i], func(x BirthContainer) bool { return x.Name == c.Name }) {
			return invalidField(place+".name", "%s is listed twice", c.Name)
		}
		if err := partOf(place+".setup_syscalls", c.SetupSyscalls, c.Syscalls); err != nil {
			return err
		}
	}
	return nil
}

func partOf(field string, part, whole *uint64) error {
	if part != nil && whole != nil && *part > *whole {
		return invalidField(field, "must not exceed the total number of syscalls, %d; got %d", *whole, *part)
	}
	return nil
}

// HookAction begins the action of a Step that is an OCI hook. The name of the program follows.
const HookAction = "hook "
