package collector

import "github.com/kernel-gossip/kernel-gossip/exporter/cgroup"

func newSyscalls(m *families) update {
	total := m.perContainer(counter, "syscalls_total",
		"System calls entered by the container since the exporter attached, by name. In the full profile, calls that are not in --syscalls.names are counted as \"other\" (BPF).", "syscall")
	return func(out *Exposition) {
		for _, c := range out.Containers {
			if c.Group.Kind == cgroup.KindPod {
				continue // a pod's own cgroup has no threads
			}
			for slot, n := range c.Syscalls {
				out.addFor(c, total, float64(n), out.Snapshot.SyscallNames[slot])
			}
		}
	}
}
