package view

import (
	"fmt"

	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

func memorySection(c *sampler.Container) section {
	s := section{Title: "Memory"}
	for _, r := range c.Reported {
		if r.MemoryBytes != nil {
			s.add("reported", formatBytes(*r.MemoryBytes), r.Source+", working set")
		}
	}

	if m := c.Memory.Stat; m != nil {
		s.add("working set", formatBytes(float64(m.WorkingSet)), "usage minus inactive_file of memory.stat")
		s.add("usage", formatBytes(float64(m.Usage)), "memory.current, or memory.usage_in_bytes; page cache included")
		if m.Limit > 0 {
			s.add("limit", formatBytes(float64(m.Limit)), "memory.max, or memory.limit_in_bytes")
		}

		s.add("page faults that waited for a disk", fmt.Sprint(m.Major), "pgmajfault of memory.stat")
		if m.HasRefaults {
			s.add("pages evicted while in use", fmt.Sprint(m.Refaults), "workingset_refault of memory.stat")
		}
	}

	if counts := c.Memory.Counts; counts != nil {
		events := counts.Own
		from := "memory.events.local"
		if events.Known == [cgroup.MemoryEventKinds]bool{} { // no local counter is available, as on cgroup v1
			events = counts.Group
			from = "memory.events, or memory.oom_control and memory.failcnt"
		}

		for event := range cgroup.MemoryEventKinds {
			if events.Known[event] {
				s.add("event "+event.String(), fmt.Sprint(events.Count[event]), from)
			}
		}
	}

	if k := c.Memory.OOM; k != nil {
		s.add("processes chosen by the OOM killer", fmt.Sprint(k.Count), "BPF, since the exporter attached")
	}

	return s
}

// reclaimSections shows how long allocations waited for memory reclaim. It has one section for
// waits at a memory limit, and one for waits because the node was short of memory.
func reclaimSections(c *sampler.Container) []section {
	r := c.Memory.Reclaim
	if r == nil {
		return nil
	}
	return []section{
		histogramSection("How long allocations waited at the memory limit", "BPF, mm_vmscan_memcg_reclaim; the container's own limit or an ancestor's", &r.Memcg),
		histogramSection("How long allocations waited because the "+hostNoun(c)+" was short of memory", "BPF, mm_vmscan_direct_reclaim", &r.Direct),
	}
}

func pressureSection(c *sampler.Container) section {
	s := section{Title: "Pressure", Note: "time in which some or all of the container's tasks were stalled (PSI), since the container started"}
	p := c.Memory.Pressure
	if p == nil {
		return s
	}

	for _, r := range []struct {
		name string
		cgroup.Stall
	}{{"cpu", p.CPU}, {"memory", p.Memory}, {"io", p.IO}} {
		if r.HasSome {
			s.add(r.name+", some", formatDuration(r.Some), r.name+".pressure")
		}
		if r.HasFull {
			s.add(r.name+", all", formatDuration(r.Full), r.name+".pressure")
		}
	}

	return s
}

// formatBytes formats a size in binary units (KiB, MiB, …), which memory limits also use.
func formatBytes(b float64) string {
	unit := "B"
	for _, u := range []string{"KiB", "MiB", "GiB", "TiB"} {
		if b < 1024 {
			break
		}
		b /= 1024
		unit = u
	}

	if unit == "B" {
		return fmt.Sprintf("%.0f B", b)
	}

	return fmt.Sprintf("%.1f %s", b, unit)
}
