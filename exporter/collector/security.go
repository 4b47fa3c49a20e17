package collector

import (
	"strconv"

	"github.com/kernel-gossip/kernel-gossip/bpf"
)

func newSecurity(m *families) update {
	events := m.perContainer(counter, "security_events_total",
		"Unusual actions that the container's processes performed or attempted after the container started (BPF). The label event is setns, unshare or clone (namespace operations), mount, ptrace (attaching to a process), module_load, bpf, exec_outside_image (running a file that is in the upper layer of overlayfs or has no name), privilege_gain (becoming root or gaining capabilities), release_agent_write or core_pattern_write (opening a file with that name for writing). The label allowed is true if a default rule or --security.allow-file allows the event for the pod. The series of an event is absent until the event first occurs.", "event", "allowed")
	return func(out *Exposition) {
		for _, g := range out.Containers {
			if g.Security == nil {
				continue
			}
			for e, n := range g.Security.Counts {
				if n > 0 {
					out.addFor(g, events, float64(n), bpf.SecurityEvent(e).String(), strconv.FormatBool(g.Security.Allowed[e]))
				}
			}
		}
	}
}
