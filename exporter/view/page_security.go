package view

import (
	"fmt"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

// securitySection lists the container's security events, each with the last process that caused it.
func securitySection(c *sampler.Container, probes []bpf.Status) section {
	s := section{Title: "Security", Note: "after the container started, since the exporter attached"}
	if c.Security == nil {
		return s
	}
	for e, n := range c.Security.Counts {
		event := bpf.SecurityEvent(e)
		if n == 0 {
			continue
		}
		from := "BPF"
		if last, ok := c.Security.Last[event]; ok {
			from = fmt.Sprintf("last by %s (%s, pid %d, uid %d)", last.Binary, last.Comm, last.PID, last.UID)
			if len(last.Ancestry) > 0 {
				from += ", child of " + strings.Join(last.Ancestry, " of ")
			}
			if last.Detail != "" {
				from += ": " + last.Detail
			}
		}
		if c.Security.Allowed[e] {
			from = "allowed; " + from
		}
		s.add(event.String(), fmt.Sprint(n), from)
	}
	if len(s.Facts) == 0 {
		s.add("events", "0", "BPF")
	}
	for _, p := range probes {
		if p.Probe == bpf.ProbeSecurity && p.Missing != nil {
			s.add(strings.Join(p.Missing, ", "), "unknown", bpf.FixForMissing)
		}
	}
	if !c.Security.ImageKnown {
		s.add("executables", "unknown", "The container has executed no file on an overlayfs, so the exporter cannot tell which files belong to the image. It detects only executables without a file name.")
	}
	return s
}
