package collector

func newExporter(m *families) update {
	attached := m.perNode(gauge, "exporter_probe_attached",
		"1 if the probe is attached, 0 if the kernel rejected it; the log and the doctor command show the reason.", "probe")
	unsupported := m.perNode(gauge, "exporter_probe_unsupported",
		"1 if the probe is not attached because the kernel lacks a feature that only this probe needs. Otherwise absent.", "probe")
	costly := m.perNode(gauge, "exporter_probe_costly",
		"1 while a probe falls back to a mode that slows down every packet or every system call; the doctor command shows the fix. Otherwise absent.", "probe")
	unmeasured := m.perNode(gauge, "exporter_events_unmeasured",
		"1 for each system call or security event that a probe does not see, because the kernel can't hook single system calls. --collector.security restores them by hooking every call. Otherwise absent.", "probe", "event")
	paused := m.perNode(gauge, "exporter_probe_paused",
		"1 while a probe is paused because one of its BPF programs took too long (--bpf.max-run-time). The probe's metrics are absent during the pause.", "probe")
	runTime := m.perNode(counter, "exporter_bpf_run_seconds_total",
		"CPU time in seconds spent in a BPF program, extrapolated from one run in a thousand. Divide it by exporter_bpf_runs_total to get the average time of a run.", "probe", "program")
	runs := m.perNode(counter, "exporter_bpf_runs_total",
		"Runs of a BPF program.", "probe", "program")
	entries := m.perNode(gauge, "exporter_map_entries",
		"Entries in a BPF map. Most maps have one entry per cgroup. The birth probe's maps count processes, traced programs, and bytes of the event ring buffer. In the security probe, the map \"evidences\" counts events and the map \"runtimes\" counts processes.", "map")
	capacity := m.perNode(gauge, "exporter_map_capacity",
		"Capacity of a BPF map, in the unit of exporter_map_entries.", "map")
	lost := m.perNode(counter, "exporter_events_lost_total",
		"Events that a probe could not count. map_full: the map had no room for the cgroup; ring_full: events arrived faster than they were read; skipped: the kernel did not run the program because it was already running on that CPU (5.12+).", "probe", "reason")
	sampleTime := m.perNode(gauge, "exporter_last_sample_timestamp_seconds",
		"Time of the last sample, in seconds since the epoch.")
	sampleDuration := m.perNode(gauge, "exporter_sample_duration_seconds",
		"Duration of the last sample of all cgroups, in seconds.")
	fileInterval := m.perNode(gauge, "exporter_file_interval_seconds",
		"Time between the last two readings of the cgroups' files, in seconds. It exceeds one second if reading is slow, because the exporter then waits ten times as long as the read took.")
	sampleErrors := m.perNode(counter, "exporter_sample_errors_total",
		"Failed reads, by reader. A removed cgroup is not an error.", "reader")
	groups := m.perNode(gauge, "exporter_cgroups",
		"Cgroups of containers, pods and services: alive, or gone (removed within the grace period).", "state")
	hidden := m.perNode(gauge, "exporter_cgroups_hidden",
		"1 if the exporter sees no cgroup but its own, as in a container without the host's /sys/fs/cgroup. Otherwise absent.")
	unowned := m.perNode(gauge, "exporter_unowned_cgroups",
		"Cgroups with kernel counters that belong to no container or service. They have no series.")
	walks := m.perNode(counter, "exporter_cgroup_walks_total",
		"Full walks of the cgroup tree.")
	overflows := m.perNode(counter, "exporter_cgroup_watch_overflows_total",
		"Overflows of the kernel's queue of cgroup changes. Each one triggers a full walk.")

	return func(out *Exposition) {
		snap := out.Snapshot
		for _, p := range snap.Probes {
			out.addForNode(attached, boolToFloat(p.Attached || p.Paused), string(p.Probe))
			if p.Attached || p.Paused {
				out.addForNode(paused, boolToFloat(p.Paused), string(p.Probe))
			}
			if p.Unsupported {
				out.addForNode(unsupported, 1, string(p.Probe))
			}
			if p.Attached && p.Overhead != "" {
				out.addForNode(costly, 1, string(p.Probe))
			}
			for _, event := range p.Missing {
				out.addForNode(unmeasured, 1, string(p.Probe), event)
			}
		}

		type lossKey struct{ probe, reason string }
		missed := make(map[lossKey]uint64)
		for _, p := range snap.Programs {
			missed[lossKey{string(p.Probe), "skipped"}] += p.Missed
			out.addForNode(runs, float64(p.Runs), string(p.Probe), p.Program)
			if p.RunTime > 0 { // 0 means that no run has been timed yet
				out.addForNode(runTime, p.RunTime.Seconds(), string(p.Probe), p.Program)
			}
		}

		for _, m := range snap.Maps {
			out.addForNode(entries, float64(m.Entries), m.Map)
			out.addForNode(capacity, float64(m.Capacity), m.Map)
			reason := "map_full"
			if m.Ring {
				reason = "ring_full"
			}
			missed[lossKey{string(m.Probe), reason}] += m.Lost
		}

		for key, n := range missed {
			out.addForNode(lost, float64(n), key.probe, key.reason)
		}

		out.addForNode(sampleTime, float64(snap.At.UnixNano())/1e9)
		out.addForNode(sampleDuration, snap.Took.Seconds())
		if snap.FilesSpaced > 0 {
			out.addForNode(fileInterval, snap.FilesSpaced.Seconds())
		}

		for reader, n := range snap.Errors {
			out.addForNode(sampleErrors, float64(n), reader)
		}

		if snap.Probes != nil {
			out.addForNode(unowned, float64(snap.Unowned))
		}

		if t := snap.Tree; t != nil {
			out.addForNode(groups, float64(t.Groups), "alive")
			out.addForNode(groups, float64(t.Tombstones), "gone")
			out.addForNode(walks, float64(t.Walks))
			out.addForNode(overflows, float64(t.Overflows))
			if t.Isolated {
				out.addForNode(hidden, 1)
			}
		}
	}
}

func boolToFloat(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
