package collector

import "github.com/kernel-gossip/kernel-gossip/exporter/cgroup"

func newMemory(m *families) update {
	usage := m.perContainer(gauge, "memory_usage_bytes",
		"Memory charged to the container in bytes, page cache included (memory.current or memory.usage_in_bytes).")
	workingSet := m.perContainer(gauge, "memory_working_set_bytes",
		"Memory charged to the container minus inactive file pages, in bytes: the kubelet's working set, read from the kernel.")
	limit := m.perContainer(gauge, "memory_limit_bytes",
		"Memory limit in bytes that the kernel enforces (memory.max or memory.limit_in_bytes). Absent without a limit.")
	reported := m.perContainer(gauge, "memory_reported_bytes",
		"Working set in bytes as the source reports it, such as the value in kubectl top.", "source")
	events := m.perContainer(counter, "memory_events_total",
		"Memory events of the container: throttled at memory.high (high), limit reached (max), out of memory (oom), process killed (oom_kill); on cgroup v1 only oom_kill and failcnt. scope=own: the cgroup itself (memory.events.local); scope=group: child cgroups included (memory.events), present only if scope=own differs or is not available.", "event", "scope")
	kills := m.perContainer(counter, "oom_kills_total",
		"Processes of the container selected by the OOM killer since the exporter attached, including selections before a restart of the container (BPF, oom_kill_process or mark_victim). With memory.oom.group, one selection can kill all processes.")
	faults := m.perContainer(counter, "memory_page_faults_total",
		"Page faults: kind=all is all of them, kind=major those that waited for a disk (pgfault and pgmajfault of memory.stat).", "kind")
	refaults := m.perContainer(counter, "memory_refaults_total",
		"Page faults on recently evicted pages that were still in use (workingset_refault of memory.stat). Absent if the kernel does not count them by cgroup.")
	stall := m.perContainer(histogram, "memory_reclaim_stall_seconds",
		"Time that each allocation of the container spent on reclaiming memory, in seconds. memcg: at its own limit or an ancestor's; direct: because the node was short of memory (BPF, mm_vmscan tracepoints). Absent until the first stall.", "kind")

	return func(out *Exposition) {
		for _, c := range out.Containers {
			if stat := c.Memory.Stat; stat != nil {
				out.addFor(c, usage, float64(stat.Usage))
				out.addFor(c, workingSet, float64(stat.WorkingSet))
				if stat.Limit > 0 {
					out.addFor(c, limit, float64(stat.Limit))
				}

				out.addFor(c, faults, float64(stat.Faults), "all")
				out.addFor(c, faults, float64(stat.Major), "major")
				if stat.HasRefaults {
					out.addFor(c, refaults, float64(stat.Refaults))
				}
			}

			for _, u := range c.Reported {
				if u.MemoryBytes != nil {
					out.addFor(c, reported, *u.MemoryBytes, u.Source)
				}
			}

			if counts := c.Memory.Counts; counts != nil {
				for event := range cgroup.MemoryEventKinds {
					own := counts.Own.Count[event]
					group := counts.Group.Count[event]
					if counts.Own.Known[event] {
						out.addFor(c, events, float64(own), event.String(), "own")
					}
					if counts.Group.Known[event] && (!counts.Own.Known[event] || own != group) {
						out.addFor(c, events, float64(group), event.String(), "group")
					}
				}
			}

			if oom := c.Memory.OOM; oom != nil {
				out.addFor(c, kills, float64(oom.Count))
			}

			if reclaim := c.Memory.Reclaim; reclaim != nil {
				if reclaim.Memcg.Count() > 0 {
					out.addDurations(c, stall, &reclaim.Memcg, "memcg")
				}
				if reclaim.Direct.Count() > 0 {
					out.addDurations(c, stall, &reclaim.Direct, "direct")
				}
			}
		}
	}
}
