package main

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
)

// platform describes the kernel, the processors and the cgroup version.
func platform() string {
	release, err := os.ReadFile("/proc/sys/kernel/osrelease")
	if err != nil {
		release = []byte("of unknown version")
	}
	return fmt.Sprintf("Linux %s, %d CPUs, cgroup v%d", strings.TrimSpace(string(release)), runtime.NumCPU(), throttled.Version())
}

// missingProbes returns the eBPF probes that the demo uses, and that the exporter could not attach.
func (s *servers) missingProbes(ctx context.Context) (names []string, err error) {
	metrics, err := program.Scrape(ctx, "http://"+s.exporter+"/metrics")
	if err != nil {
		return nil, err
	}

	for _, probe := range []string{"requests", "demand", "syscalls"} {
		attached := metrics.Find("kernel_gossip_exporter_probe_attached", "probe", probe)
		if attached != nil && program.Value(attached) == 0 {
			names = append(names, probe)
		}
	}
	return names, nil
}
