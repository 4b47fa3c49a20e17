package sampler

import (
	"cmp"
	"path"
	"time"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

const (
	// shortageHold is how long a shortage explains stalls. It covers the windows of findings and pages.
	shortageHold = 2 * time.Minute
	// fullAncestorRatio is higher than evidence.MemoryFullRatio, because file cache keeps many nodes almost full.
	fullAncestorRatio = 0.98
)

// reclaimTimes holds how long threads reclaimed memory at the limit of any cgroup, and for the whole machine.
type reclaimTimes struct{ memcg, direct time.Duration }

func (r reclaimTimes) isNotable() bool { return r.memcg+r.direct >= notableWait }

// reclaimSinceRead returns a group's reclaim since its memory files were last read.
func (s *Sampler) reclaimSinceRead(st *state) (r reclaimTimes) {
	current := s.reclaimStallsOf(st)
	if current == nil {
		return r
	}

	r = reclaimTimes{memcg: current.Memcg.Sum, direct: current.Direct.Sum}
	if last := st.reclaimsAtLastRead; last != nil {
		r.memcg -= last.Memcg.Sum
		r.direct -= last.Direct.Sum
	}
	return r
}

// hasUnexplainedStall reports whether the memory files are needed at once, so that the first event has a cause.
func (s *Sampler) hasUnexplainedStall(st *state) bool {
	return s.Memory && st.out.Memory.Shortage == evidence.ScopeUnknown && s.reclaimSinceRead(st).isNotable()
}

// judgeShortage decides whose memory is short, after a group's memory files were read.
//
// The kernel's count of limit hits is not enough. It stays 0 if the pod has the same limit and reaches it
// first, or if cgroup v1 also limits memory plus swap.
func (s *Sampler) judgeShortage(st *state, reclaim reclaimTimes, earlier *cgroup.MemoryCounts) {
	m := &st.out.Memory
	if s.elapsed-st.shortageSeenAt > shortageHold {
		m.Shortage = evidence.ScopeUnknown
	}
	if m.Stat == nil {
		return
	}

	hitOwnLimit := earlier != nil && m.Counts != nil && countLimitHits(m.Counts) > countLimitHits(earlier)
	// The usage can fall between two readings, for example when the container deletes files.
	wasAtOwnLimit := m.Shortage == evidence.ScopeContainer

	var found evidence.MemoryScope
	switch {
	case reclaim.isNotable() && reclaim.direct > reclaim.memcg:
		found = evidence.ScopeNode
	case hitOwnLimit, isFull(*m.Stat, evidence.MemoryFullRatio):
		found = evidence.ScopeContainer
	case reclaim.isNotable() && !wasAtOwnLimit:
		found = s.findFullAncestor(st)
	}

	if found != evidence.ScopeUnknown {
		m.Shortage = found
		st.shortageSeenAt = s.elapsed
	}
}

func countLimitHits(c *cgroup.MemoryCounts) uint64 {
	return c.Own.Count[cgroup.EventMax] + c.Group.Count[cgroup.EventFailcnt]
}

func isFull(stat cgroup.MemoryStat, ratio float64) bool {
	return stat.Limit > 0 && float64(stat.Usage) >= ratio*float64(stat.Limit)
}

func (s *Sampler) findFullAncestor(st *state) evidence.MemoryScope {
	return s.findAncestor(st, func(stat cgroup.MemoryStat) bool { return isFull(stat, fullAncestorRatio) })
}

// findAncestor returns the scope of a group's nearest ancestor whose memory matches.
func (s *Sampler) findAncestor(st *state, matches func(cgroup.MemoryStat) bool) evidence.MemoryScope {
	g := st.out.Group
	for dir := path.Dir(g.Path); len(dir) > 1; dir = path.Dir(dir) {
		stat, ok, err := s.Tree.Memory(cgroup.Group{Path: dir})
		if s.readFailed(st, readerMemory, err) || !ok || !matches(stat) {
			continue
		}

		isPod := g.Kind == cgroup.KindContainer && dir == path.Dir(g.Path)
		if isPod || g.PodUID == "" {
			return evidence.ScopeParent
		}
		return evidence.ScopeNode
	}
	return evidence.ScopeUnknown
}

// judgeKill decides whose memory ran out. The victim ran in the cgroup victimID, which is the group's own cgroup
// or a nested cgroup. The group's files may be gone or outdated, so the limits from the probe come first.
func (s *Sampler) judgeKill(st *state, victimID cgroup.ID, kill bpf.OOMKill) evidence.MemoryScope {
	if kill.Scope == bpf.OOMNode {
		return evidence.ScopeNode
	}
	if kill.Scope == bpf.OOMUnknown {
		return evidence.ScopeUnknown
	}

	hasLimitOfKill := func(stat cgroup.MemoryStat) bool { return stat.Limit == kill.LimitBytes }
	victim := cgroup.MemoryStat{Usage: kill.OwnUsageBytes, Limit: kill.OwnLimitBytes}
	own := victim
	if victimID != st.out.Group.ID || victim.Limit == 0 {
		own = ptr.Deref(st.out.Memory.Stat, victim)
	}
	if !hasLimitOfKill(own) {
		return s.findAncestor(st, hasLimitOfKill)
	}

	// Containers inherit a pod-level limit, and can fill it together.
	if hasLimitOfKill(victim) && !isFull(victim, evidence.MemoryFullRatio) {
		return cmp.Or(s.findAncestor(st, hasLimitOfKill), evidence.ScopeContainer)
	}
	return evidence.ScopeContainer
}
