package bpf

import "strings"

// FixForEveryCall is the fix for a probe that had to hook every system call.
const FixForEveryCall = "Use a kernel that allows fentry or kprobes, and list only system calls that the kernel has in --syscalls.names. " +
	"Otherwise, avoid the cost with --no-collector.syscalls and --no-collector.security."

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
