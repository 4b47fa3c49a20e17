package bpf

import "strings"

// FixForEveryCall is the fix for a probe that had to hook every system call.
const FixForEveryCall = "Use a kernel that allows fentry or kprobes, and list only system calls that the kernel has in --syscalls.names. " +
	"Otherwise, avoid the cost by removing --collector.security, --syscalls.names and --profile=full."

// FixForMissing is the fix for Status.Missing.
const FixForMissing = "This kernel can't hook single system calls. To hook all of them instead, pass --collector.security " +
	"(exporter.collectors.security=true in the chart). A saturated server can then lose 10% of its throughput."

// FixForFullMap returns the fix for a probe that has lost updates to a full map. It also returns the probe's fullest
// map, because the maps of a probe share one count of losses.
func FixForFullMap(probe Probe, all []MapStats) (fullest MapStats, fix string) {
	for _, m := range all {
		if m.Probe == probe && !m.Ring && m.Entries*fullest.Capacity >= fullest.Entries*m.Capacity {
			fullest = m
		}
	}
	isFull := 10*fullest.Entries >= 9*fullest.Capacity

	switch {
	case isFull && fullest.Map == requestsMapConns:
		return fullest, "Raise --requests.max-connections."
	case !isFull && (probe == ProbeRequests || probe == ProbeNetwork):
		return fullest, "If the loss continues, raise --requests.max-connections and --bpf.max-cgroups."
	case !isFull:
		return fullest, "If the loss continues, raise --bpf.max-cgroups."
	case fullest.Map == birthMapProcesses:
		return fullest, "Start fewer pods at once."
	}

	return fullest, "Raise --bpf.max-cgroups."
}

// FixForFailure returns the fix for a probe that is not attached for the given reason.
func FixForFailure(reason string) string {
	switch {
	case strings.Contains(reason, "CAP_BPF"):
		return "Run as root, or grant CAP_BPF and CAP_PERFMON (in Kubernetes, with securityContext.capabilities.add)."
	case strings.Contains(reason, "BTF"):
		return "Use a kernel built with CONFIG_DEBUG_INFO_BTF. Most distribution kernels since 5.10 have this option."
	case strings.Contains(reason, "locked down"):
		return "Boot with lockdown=integrity or without lockdown."
	case strings.Contains(reason, "seccomp"):
		return "Allow the bpf system call in the seccomp profile and the LSM policy. On kernels before 5.11, also raise RLIMIT_MEMLOCK."
	case strings.Contains(reason, "memory"):
		return "Lower --bpf.max-cgroups."
	}

	return "Use a kernel that supports this probe. The other probes work without it."
}
