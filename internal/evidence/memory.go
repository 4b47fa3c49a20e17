package evidence

// Memory is the evidence of a memory_pressure finding. See event.MemoryPressure.
type Memory struct {
	PeriodSeconds       Number `key:"period_seconds"`
	SomePressurePercent Number `key:"some_pressure_percent"`
	FullPressurePercent Number `key:"full_pressure_percent"`
	ReclaimStallPercent Number `key:"reclaim_stall_percent"`
	WorkingSetBytes     Number `key:"working_set_bytes"`
	ReportedBytes       Number `key:"reported_memory_bytes"`
	LimitBytes          Number `key:"memory_limit_bytes"`
	RefaultedBytes      Number `key:"refaulted_bytes"`
	GrowthBytesPerHour  Number `key:"growth_bytes_per_hour"`
	// RefaultedBytesPerSecond replaces RefaultedBytes in a Window, which has no PeriodSeconds.
	RefaultedBytesPerSecond Number `key:"refaulted_bytes_per_second"`

	AtOwnLimit    Truth `key:"at_own_memory_limit"`
	AtParentLimit Truth `key:"at_parent_memory_limit"`
	NodeIsShort   Truth `key:"node_short_of_memory"`

	OOMKills          Number `key:"oom_kills"`
	OOMVictimPID      Number `key:"oom_victim_pid"`
	OOMVictimRSSBytes Number `key:"oom_victim_rss_bytes"`
	OOMTriggerPID     Number `key:"oom_trigger_pid"`
	OOMLimitBytes     Number `key:"oom_limit_bytes"`
	NodeOutOfMemory   Truth  `key:"oom_node"`
}

// DecodeMemory reads the values of a memory_pressure finding.
func DecodeMemory(values map[string]float64) Memory { return decodeFields[Memory](values) }

// StalledPercent returns the share of the time in which the container was stalled on memory. It
// uses PSI if the kernel provides PSI for cgroups, and otherwise the time that threads spent in
// reclaim.
func (m Memory) StalledPercent() Number {
	return m.SomePressurePercent.Else(m.ReclaimStallPercent).Clamp(0, 100)
}

// Shortage returns whose memory ran out. Without an exporter's verdict, only a usage near the limit is evidence.
func (m Memory) Shortage() MemoryScope {
	peak := m.WorkingSetBytes.Max(m.ReportedBytes).Max(m.OOMVictimRSSBytes)

	switch {
	case m.NodeIsShort == Yes, m.NodeOutOfMemory == Yes:
		return ScopeNode
	case m.AtParentLimit == Yes:
		return ScopeParent
	case m.AtOwnLimit == Yes, peak.Over(m.LimitBytes).AtLeast(MemoryFullRatio) == Yes:
		return ScopeContainer
	}
	return ScopeUnknown
}

// WithShortage returns the evidence with an exporter's verdict.
func (m Memory) WithShortage(scope MemoryScope) Memory {
	switch scope {
	case ScopeContainer:
		m.AtOwnLimit = Yes
	case ScopeParent:
		m.AtParentLimit = Yes
	case ScopeNode:
		m.NodeIsShort = Yes
	case ScopeUnknown:
	}
	return m
}

const (
	// FewRefaultsPerSecond is a rate of pages that is too low to explain a stall, even on a slow disk.
	FewRefaultsPerSecond = 10

	pageBytes = 4096
)

// EvictsOnlyUnusedCache reports whether reclaim only drops file data that the container does not read again,
// as in a backup. Such data fills any limit, so the stalls show no lack of memory. KernelGossipShortOfMemory has
// the same rule.
func (m Memory) EvictsOnlyUnusedCache() bool {
	rereadPerSecond := m.RefaultedBytes.Over(m.PeriodSeconds).Else(m.RefaultedBytesPerSecond)

	hadKill := m.OOMKills.AtLeast(1) == Yes
	atOwnLimit := m.Shortage() == ScopeContainer
	workingSetFits := m.WorkingSetBytes.Over(m.LimitBytes).AtLeast(MemoryFullRatio) == No
	rarelyRereads := rereadPerSecond.AtLeast(FewRefaultsPerSecond*pageBytes) == No

	return atOwnLimit && workingSetFits && rarelyRereads && !hadKill
}
