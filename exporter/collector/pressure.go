package collector

import "github.com/kernel-gossip/kernel-gossip/exporter/cgroup"

func newPressure(m *families) update {
	seconds := m.perContainer(counter, "pressure_seconds_total",
		"Time in seconds in which some (kind=some) or all (kind=full) of the container's non-idle tasks waited for a resource (PSI: cpu.pressure, memory.pressure and io.pressure). Absent on cgroup v1 and on kernels without CONFIG_PSI.", "resource", "kind")
	return func(out *Exposition) {
		for _, c := range out.Containers {
			if c.Memory.Pressure == nil {
				continue
			}

			for _, r := range []struct {
				name string
				cgroup.Stall
			}{{"cpu", c.Memory.Pressure.CPU}, {"memory", c.Memory.Pressure.Memory}, {"io", c.Memory.Pressure.IO}} {
				if r.HasSome {
					out.addFor(c, seconds, r.Some.Seconds(), r.name, "some")
				}
				if r.HasFull {
					out.addFor(c, seconds, r.Full.Seconds(), r.name, "full")
				}
			}
		}
	}
}
