package bpf

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/cilium/ebpf"
	"github.com/cilium/ebpf/btf"
	"golang.org/x/sys/unix"
)

const btfPath = "/sys/kernel/btf/vmlinux"

var (
	errUnknownProbe = errors.New("no such probe")
	errNoBTF        = errors.New("no kernel BTF")
)

// lockedHelper matches the verifier's message under lockdown, which withholds the helpers that read kernel
// memory. The file that shows the lockdown mode is not mounted in a container.
var lockedHelper = regexp.MustCompile(`(unknown func|cannot use helper) bpf_probe_read(_kernel)?(_str)?#`)

// explain returns a sentence that states the unmet requirement behind err, and the value of
// Status.Unsupported.
func (h host) explain(p definition, err error) (reason string, unsupported bool) {
	var rejected *ebpf.VerifierError
	byVerifier := errors.As(err, &rejected)
	// EACCES does not always mean missing permissions, because the verifier also returns it.
	denied := errors.Is(err, unix.EPERM) || errors.Is(err, os.ErrPermission) && (!byVerifier || len(rejected.Log) == 0)
	fentry := p.ways != nil && !slices.ContainsFunc(p.ways(h), func(v variant) bool { return v.mode != "fentry" })
	noTracepoint := errors.Is(err, unix.ENOENT) && !byVerifier

	switch {
	case errors.Is(err, errUnknownProbe):
		return "there is no such probe", false
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return "startup was interrupted", false
	case errors.Is(err, errNoBTF):
		return "there is no kernel BTF at " + btfPath + "; the kernel needs CONFIG_DEBUG_INFO_BTF", false
	case errors.Is(err, unix.ENOSYS):
		return "this kernel has no bpf system call; it needs CONFIG_BPF_SYSCALL", false
	case denied && !h.bpf:
		return "the bpf system call is denied; it needs CAP_BPF and CAP_PERFMON, or CAP_SYS_ADMIN", false
	case byVerifier && slices.ContainsFunc(rejected.Log, lockedHelper.MatchString):
		return "the kernel is locked down (confidentiality), so BPF programs may not read its memory", false
	case denied && fentry:
		return "this kernel denies fentry programs (EPERM) although the exporter has the required capabilities", true
	case denied:
		return "the bpf system call is denied (EPERM) although the exporter has the required capabilities; the cause is a seccomp profile, an LSM or RLIMIT_MEMLOCK", false
	case errors.Is(err, unix.ENOMEM):
		return "the kernel could not allocate memory for the BPF maps, whose size depends on the maximum number of cgroups", false
	case errors.Is(err, btf.ErrNotFound), noTracepoint:
		return fmt.Sprintf("this kernel lacks what the %s probe attaches to: %s", p.name, p.needs), true
	case errors.Is(err, ebpf.ErrNotSupported) && fentry:
		return "this kernel cannot attach fentry programs; it needs CONFIG_DYNAMIC_FTRACE_WITH_DIRECT_CALLS, which arm64 supports since Linux 6.4", true
	case errors.Is(err, ebpf.ErrNotSupported):
		return fmt.Sprintf("this kernel does not support the probe: %s", firstLine(err)), true
	case errors.Is(err, errShortPointer), errors.Is(err, errRingMaySleep):
		return firstLine(err), true
	case byVerifier:
		return fmt.Sprintf("the kernel's verifier rejected the program: %s", firstLine(rejected)), false
	}
	return firstLine(err), false
}

func firstLine(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}

// mayTrace reports whether the effective capabilities in /proc/PID/status allow loading tracing
// programs. If the capabilities can't be read, it returns true.
func mayTrace(status []byte) bool {
	return hasCapability(status, unix.CAP_SYS_ADMIN) || hasCapability(status, unix.CAP_BPF) && hasCapability(status, unix.CAP_PERFMON)
}

func hasCapability(status []byte, capability uint) bool {
	_, rest, ok := strings.Cut(string(status), "\nCapEff:")
	if !ok {
		return true
	}
	line, _, _ := strings.Cut(rest, "\n")
	all, err := strconv.ParseUint(strings.TrimSpace(line), 16, 64)
	return err != nil || all&(1<<capability) != 0
}

// kprobeNeeds returns the requirement that is reported as missing if the kernel rejects a kprobe.
// Debian and Ubuntu support kernel.perf_event_paranoid levels above 2. At those levels,
// perf_event_open needs CAP_SYS_ADMIN.
func kprobeNeeds(paranoid, status []byte) string {
	level, err := strconv.Atoi(strings.TrimSpace(string(paranoid)))
	if err == nil && level > 2 && !hasCapability(status, unix.CAP_SYS_ADMIN) {
		return fmt.Sprintf("sysctl kernel.perf_event_paranoid=2 (it is %d) or CAP_SYS_ADMIN", level)
	}
	return "CONFIG_KPROBE_EVENTS"
}
