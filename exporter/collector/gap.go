package collector

func newGap(m *families) update {
	reported := m.perContainer(gauge, "cpu_reported_cores",
		"CPU usage in cores as the source reports it: the value in kubectl top, or its emulation if no kubelet can be read.", "source")
	age := m.perContainer(gauge, "cpu_reported_age_seconds",
		"Age of the reported CPU usage in seconds: time since the end of its averaging window.", "source")
	gap := m.perContainer(gauge, "cpu_gap_cores",
		"Waiting time that the reported CPU usage does not show, in seconds per second. It is not CPU that the container would use without a limit. It covers only the window of the reported value, about 15 seconds (the trailing window if nothing is reported). For five minutes, query container:kernel_gossip_cpu_gap_cores:rate5m. kind=accounting: the kernel's value minus the reported one, can be negative. kind=throttled: throttled CPU time per second, summed over CPUs. kind=contended: run-queue wait not explained by throttling, at most the unused CPUs. kind=averaging: busiest second minus mean; it is not part of the gap, so exclude it from sums.", "kind")
	demand := m.perContainer(gauge, "cpu_demand_cores",
		"CPU usage plus waiting time, in seconds per second: the sum of used time, throttled time and, if measured, time spent waiting for a CPU. It can be many times what the container would use without a limit. It covers the same window as cpu_gap_cores. It is capped at the number of CPUs that the container may run on. See https://github.com/kernel-gossip/kernel-gossip/blob/main/docs/concepts.md for details.")

	return func(out *Exposition) {
		for _, c := range out.Containers {
			for _, u := range c.Reported {
				out.addFor(c, reported, u.Cores, u.Source)
				out.addFor(c, age, out.Snapshot.At.Sub(u.At).Seconds(), u.Source)
			}

			if c.Gap == nil {
				continue
			}

			for _, part := range []struct {
				kind  string
				cores *float64
			}{
				{"accounting", c.Gap.Accounting}, {"averaging", c.Gap.Averaging},
				{"throttled", c.Gap.Throttled}, {"contended", c.Gap.Contended},
			} {
				if part.cores != nil {
					out.addFor(c, gap, *part.cores, part.kind)
				}
			}

			if c.Gap.Demand != nil {
				out.addFor(c, demand, *c.Gap.Demand)
			}
		}
	}
}
