package bpf

import (
	"math"
	"os"
	"strings"
	"time"

	"github.com/cilium/ebpf"
	"github.com/cilium/ebpf/btf"
	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

//go:generate ./object -target bpfel oom oom.bpf.c

// ProbeOOM records the victims of the OOM killer.
const ProbeOOM Probe = "oom"

func oomProbe() definition {
	return definition{
		name:   ProbeOOM,
		load:   loadOom,
		ways:   func(h host) []variant { return oomVariants(victimIsTask(h.types)) },
		groups: []string{oomMapOoms},
		lost:   "the victim of each OOM kill and the process that triggered it; counts still come from memory.events",
		needs:  "the function oom_kill_process for fentry, or a mark_victim tracepoint with a task argument (about Linux 6.9)",
		prepare: func(spec *ebpf.CollectionSpec, _ *settings) error {
			return set(spec, oomVarNoLimit, noLimit(os.Getpagesize()))
		},
	}
}

func oomVariants(victimIsTask bool) []variant {
	all := []variant{{mode: "fentry", programs: []string{oomProgKillProcess}}}
	if victimIsTask {
		const lost = "for some kills, whether the node or a cgroup ran out of memory, which requires fentry"
		all = append(all,
			variant{mode: "tp_btf", programs: []string{oomProgMarkVictim}, lost: lost},
			variant{mode: "raw_tp", programs: []string{oomProgMarkVictimRaw}, lost: lost})
	}
	return all
}

// victimIsTask reports whether the tracepoint mark_victim provides the victim's task_struct and not
// only its PID. This is the case since about 6.9, and in some older stable kernels (see oom.bpf.c).
func victimIsTask(types *btf.Cache) bool {
	params := tracepoint(types, "mark_victim")
	if len(params) == 0 {
		return false
	}
	_, ok := btf.UnderlyingType(params[0].Type).(*btf.Pointer)
	return ok
}

// noLimit returns the number of pages by which the kernel represents "no memory limit"
// (PAGE_COUNTER_MAX).
func noLimit(pageSize int) uint64 { return math.MaxInt64 / uint64(pageSize) }

// OOMScope is the scope that ran out of memory.
type OOMScope string

// The possible scopes. If the probe uses the tracepoint mark_victim, the scope is inferred from the
// cgroups' usage, and can be OOMUnknown.
const (
	OOMUnknown OOMScope = ""
	OOMCgroup  OOMScope = "cgroup"
	OOMNode    OOMScope = "node"
)

// OOMKills describes the victims that the OOM killer chose in a cgroup since the probe was
// attached.
type OOMKills struct {
	Count uint64
	Last  OOMKill
}

// OOMKill describes one victim at the time of the kill.
type OOMKill struct {
	At       time.Duration // CLOCK_MONOTONIC
	Scope    OOMScope
	PID      uint32
	Comm     string
	RSSBytes uint64 // anonymous, file and shared pages; 0 if the thread had no memory left
	// LimitBytes is the limit of the cgroup that ran out of memory. If the scope is not OOMCgroup,
	// it is the smallest limit of the victim's cgroup and its ancestors. It is 0 if there is no
	// limit.
	LimitBytes uint64
	// OwnLimitBytes and OwnUsageBytes describe the victim's own cgroup. A limit of 0 means none.
	OwnLimitBytes, OwnUsageBytes uint64
	// Shortage relates the reached limit to the victim's container. The sampler sets it.
	Shortage evidence.MemoryScope
	// TriggerPID and TriggerComm identify the process whose allocation triggered the kill.
	TriggerPID  uint32
	TriggerComm string
}

// OOMKills returns the kills since the probe was attached, keyed by the victim's cgroup. In fentry
// mode, it counts the OOM killer's decisions rather than killed processes. These numbers differ if
// memory.oom.group is set, because one decision then kills the whole cgroup.
func (t *Tracer) OOMKills() (map[uint64]OOMKills, error) {
	page := uint64(os.Getpagesize())
	return readGroups(t, ProbeOOM, oomMapOoms, func(_ uint64, v []oomKills) OOMKills {
		k := &v[0]
		return OOMKills{Count: k.Count, Last: OOMKill{
			At: time.Duration(k.At), Scope: oomScope(k.Scope),
			PID: k.Victim, Comm: comm(k.VictimComm[:]), RSSBytes: page * k.RssPages, LimitBytes: page * k.LimitPages,
			OwnLimitBytes: page * k.OwnLimitPages, OwnUsageBytes: page * k.OwnUsagePages,
			TriggerPID: k.Trigger, TriggerComm: comm(k.TriggerComm[:]),
		}}
	})
}

// oomScope converts a SCOPE_* value from oom.bpf.c to an OOMScope.
func oomScope(n uint32) OOMScope {
	return [...]OOMScope{OOMUnknown, OOMCgroup, OOMNode}[min(n, 2)]
}

// comm returns a task's name up to the first NUL, as valid UTF-8.
func comm(b []int8) string {
	return strings.ToValidUTF8(unix.ByteSliceToString(bytesOf(b)), "\uFFFD")
}
