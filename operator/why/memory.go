package why

import (
	"cmp"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

// memoryTotal holds the memory values of one container's steps.
type memoryTotal struct {
	stallSeconds, refaultedBytes, workingSetBytes, oomKills evidence.Number

	stallSecondsByScope [evidence.ScopeNode + 1]float64
	lastKillAt          time.Time
	lastKillScope       evidence.MemoryScope
}

func (m *memoryTotal) add(s *event.RecordedStep, fraction float64) {
	stalled := evidence.Optional(s.MemoryStallSeconds).Times(fraction)
	kills := evidence.Optional(s.OOMKills)
	scope := evidence.ParseMemoryScope(s.MemoryShortage)

	m.stallSeconds = m.stallSeconds.Plus(stalled)
	m.refaultedBytes = m.refaultedBytes.Plus(evidence.Optional(s.RefaultedBytes).Times(fraction))
	m.workingSetBytes = m.workingSetBytes.Max(evidence.Optional(s.WorkingSetBytes))
	m.oomKills = m.oomKills.Plus(kills)

	m.stallSecondsByScope[scope] += stalled.Or(0)
	if kills.Or(0) > 0 && s.Start.After(m.lastKillAt) {
		m.lastKillAt = s.Start
		m.lastKillScope = scope
	}
}

// scope returns whose memory ran out in the last OOM kill, or else in most of the stalled time.
func (m *memoryTotal) scope() evidence.MemoryScope {
	if !m.lastKillAt.IsZero() {
		return m.lastKillScope
	}

	seconds := m.stallSecondsByScope[:]
	return evidence.MemoryScope(slices.Index(seconds, slices.Max(seconds)))
}

func (t *total) memoryEvidence() evidence.Memory {
	seconds := evidence.Measured(t.seconds)
	m := evidence.Memory{
		SomePressurePercent:     percent(t.memory.stallSeconds, seconds),
		WorkingSetBytes:         t.memory.workingSetBytes,
		LimitBytes:              evidence.Optional(t.limits.MemoryLimitBytes),
		OOMKills:                t.memory.oomKills,
		RefaultedBytesPerSecond: t.memory.refaultedBytes.Over(seconds),
	}
	return m.WithShortage(t.memory.scope())
}

// worstMemory returns the evidence of the container that lacked memory most, with the OOM kills of all containers.
func worstMemory(totals []*total) evidence.Memory {
	var kills evidence.Number
	all := make([]evidence.Memory, len(totals))
	for i, t := range totals {
		all[i] = t.memoryEvidence()
		kills = kills.Plus(t.memory.oomKills)
	}

	worst := slices.MaxFunc(prefer(all, lacksMemory), func(a, b evidence.Memory) int {
		return cmp.Or(
			cmp.Compare(a.OOMKills.Or(0), b.OOMKills.Or(0)),
			cmp.Compare(a.SomePressurePercent.Or(-1), b.SomePressurePercent.Or(-1)),
			cmp.Compare(a.WorkingSetBytes.Or(-1), b.WorkingSetBytes.Or(-1)),
		)
	})
	worst.OOMKills = kills
	return worst
}

func lacksMemory(m evidence.Memory) bool {
	const notablePercent = 1
	isStalled := m.SomePressurePercent.Or(0) >= notablePercent && !m.EvictsOnlyUnusedCache()

	return isStalled || m.OOMKills.Or(0) > 0
}
