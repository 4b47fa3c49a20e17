package modeled

import (
	"maps"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

const serverID = 2

// kernel is a node with one container. It implements the sampler's Clock, Tree and Tracer, and pods.Index.
type kernel struct {
	now       time.Time
	container pods.Container
	cpu       cgroup.CPUStat
	limit     cgroup.CPULimit
	periods   map[uint64][]trace.Period
	requests  map[uint64]bpf.Requests
	traced    bool
	probeRuns uint64
}

func (k *kernel) Now() time.Time         { return k.now }
func (k *kernel) Elapsed() time.Duration { return k.now.Sub(k.container.Started) }
func (k *kernel) Used() time.Duration    { return 0 }

func (k *kernel) ByContainerID(string) (pods.Container, bool) { return k.container, true }
func (k *kernel) ByPodUID(string) (pods.Container, bool)      { return pods.Container{}, false }

func (k *kernel) Groups() []cgroup.Group {
	identity := cgroup.Identity{Kind: cgroup.KindContainer, PodUID: k.container.PodUID, ContainerID: "app"}
	return []cgroup.Group{{ID: serverID, Path: "/kubepods/pod/app", Seen: k.container.Started, Identity: identity}}
}

func (k *kernel) Owner(id cgroup.ID) (cgroup.ID, bool)         { return id, true }
func (k *kernel) CPU(cgroup.Group) (cgroup.CPUStat, error)     { return k.cpu, nil }
func (k *kernel) CPUTime(cgroup.Group) (cgroup.CPUStat, error) { return k.cpu, nil }
func (k *kernel) Rested(cgroup.Group) (cgroup.CPUStat, bool)   { return k.cpu, false }
func (k *kernel) Limit(cgroup.Group) (cgroup.CPULimit, error)  { return k.limit, nil }
func (k *kernel) CPUs(cgroup.Group) (int, error)               { return 2, nil }
func (k *kernel) Stats() cgroup.Stats                          { return cgroup.Stats{Groups: 1} }

func (k *kernel) Status() []bpf.Status {
	return []bpf.Status{{Probe: bpf.ProbeThrottle, Attached: true}, {Probe: bpf.ProbeDemand, Attached: true}, {Probe: bpf.ProbeRequests, Attached: true}}
}

func (k *kernel) Programs() []bpf.ProgramStats {
	return []bpf.ProgramStats{{Probe: bpf.ProbeRequests, Runs: k.probeRuns}}
}

func (k *kernel) Demand() (map[uint64][]trace.Period, error) {
	periods := k.periods
	k.periods = nil
	return periods, nil
}

func (k *kernel) Requests() (map[uint64]bpf.Requests, error) { return maps.Clone(k.requests), nil }

func (k *kernel) FollowRequests(ids []uint64) error {
	k.traced = len(ids) > 0
	return nil
}

// The model has none of the remaining measurements.

func (*kernel) Memory(cgroup.Group) (_ cgroup.MemoryStat, _ bool, _ error)  { return }
func (*kernel) MemoryCounts(cgroup.Group) (_ cgroup.MemoryCounts, _ error)  { return }
func (*kernel) Pressure(cgroup.Group) (_ cgroup.Pressure, _ error)          { return }
func (*kernel) Syscalls() (_ map[uint64][]uint64, _ error)                  { return }
func (*kernel) ThrottleDurations() (_ map[uint64]bpf.Histogram, _ error)    { return }
func (*kernel) RunqueueWait() (_ map[uint64]bpf.RunqueueWait, _ error)      { return }
func (*kernel) ThrottledIdle() (_ map[uint64]time.Duration, _ error)        { return }
func (*kernel) WaitedFor() (_ map[uint64]map[uint64]time.Duration, _ error) { return }
func (*kernel) Charged(uint64) (_ trace.Charge, _ bool)                     { return }
func (*kernel) ReclaimStalls() (_ map[uint64]bpf.ReclaimStalls, _ error)    { return }
func (*kernel) OOMKills() (_ map[uint64]bpf.OOMKills, _ error)              { return }
func (*kernel) Network() (_ map[uint64]bpf.Network, _ error)                { return }
func (*kernel) Security() (_ map[uint64]bpf.Security, _ error)              { return }
func (*kernel) Kills() (_ map[uint64]bpf.Kill, _ error)                     { return }
func (*kernel) ThreadSamples() (_ []bpf.ThreadSample, _ error)              { return }
func (*kernel) Overflows() (_ map[uint64][]bpf.Overflow, _ error)           { return }
func (*kernel) NonTCPRequests() (_ map[uint64]bpf.Requests, _ error)        { return }
func (*kernel) OpenRequests() (_ map[uint64]time.Duration, _ error)         { return }
func (*kernel) SyscallNames() []string                                      { return nil }
func (*kernel) OverflowsCounted() bool                                      { return false }
func (*kernel) Maps() []bpf.MapStats                                        { return nil }
func (*kernel) Forget(...uint64)                                            {}
