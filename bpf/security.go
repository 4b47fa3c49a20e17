package bpf

import (
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/cilium/ebpf"
)

//go:generate ./object -target amd64,arm64 security security.bpf.c

// ProbeSecurity counts security-relevant actions that are unusual in containers.
const ProbeSecurity Probe = "security"

func securityProbe() definition {
	return definition{
		onDemand: []string{securityMapRuntimes, securityMapEvidences},
		name:     ProbeSecurity,
		load:     loadSecurity,
		ways:     securityVariants,
		single: &singleCalls{
			fentry: securityProgSysEnterFentry, kprobe: securityProgSysEnterKprobe, entries: watchedEntries,
			others: processPrograms(), unhooked: watchTracepoints,
		},
		groups:  []string{securityMapSecurities},
		more:    []string{securityMapEvidences, securityMapRuntimes},
		next:    1, // SECURITY in headers/relay.h
		lost:    "security events: namespaces, mounts, ptrace, kernel modules, BPF, executables from outside the image, and privilege gains",
		needs:   "one of the tracepoints sys_enter (CONFIG_FTRACE_SYSCALLS), task_newtask, sched_process_exec, sched_process_free and cgroup_attach_task (CONFIG_CGROUPS)",
		prepare: prepareSecurity,
		forget:  forgetEvidence,
	}
}

// SecurityEvent is a kind of action that few containers perform after their start.
type SecurityEvent int

// The events, in the order of security.bpf.c. System calls are counted when attempted, whether or
// not the kernel allows them. Clone, ExecOutsideImage and privileges gained by execve are counted
// when they succeed.
const (
	SecuritySetns            SecurityEvent = iota
	SecurityUnshare                        // unshare of namespaces
	SecurityClone                          // a child is created in new namespaces
	SecurityMount                          // mount, fsmount, or open_tree with OPEN_TREE_CLONE
	SecurityPtrace                         // start of a trace: TRACEME, ATTACH, SEIZE
	SecurityModuleLoad                     // init_module, finit_module
	SecurityBPF                            // the bpf system call
	SecurityExecOutsideImage               // execution of an unnamed file, or of a file in overlayfs' upper layer
	SecurityPrivilegeGain                  // a process gains UID 0 or capabilities, except in a new user namespace
	SecurityReleaseAgent                   // a cgroup's release_agent is opened for writing
	SecurityCorePattern
	SecurityEvents // number of events
)

func (e SecurityEvent) String() string {
	names := [SecurityEvents]string{
		"setns", "unshare", "clone", "mount", "ptrace", "module_load", "bpf", "exec_outside_image", "privilege_gain",
		"release_agent_write", "core_pattern_write",
	}
	if e < 0 || e >= SecurityEvents {
		return "unknown"
	}
	return names[e]
}

// Security holds the actions of a cgroup's processes since the probe was attached. The container
// runtime's actions are excluded.
type Security struct {
	Counts [SecurityEvents]uint64
	// RoutineGains is the part of Counts[SecurityPrivilegeGain] in which a file granted only
	// CAP_NET_BIND_SERVICE or CAP_NET_RAW. Last omits these events.
	RoutineGains uint64
	// ImageKnown reports whether the cgroup has executed a file from an overlayfs. Files outside
	// the image can be recognized only in that case.
	ImageKnown bool
	// Last is the last event of each kind that occurred.
	Last map[SecurityEvent]SecurityEvidence
}

// SecurityEvidence describes one event at the time when it happened. The process itself controls
// the strings, so they are truncated. Non-printable characters are escaped with Go's syntax, such
// as \x07.
type SecurityEvidence struct {
	At     time.Duration // CLOCK_MONOTONIC
	PID    uint32        // in the host's PID namespace
	UID    uint32        // in the host's user namespace
	Comm   string
	Binary string // the executable's path within its mount; starts with … if truncated
	// Ancestry holds the names of the process's ancestors, starting with the parent.
	Ancestry []string
	Detail   string // details of the action
}

func securityVariants(h host) []variant {
	all := onTracepoints(
		securityProgSchedProcessFree, securityProgTaskNewtask, securityProgCgroupAttachTask, securityProgSchedProcessExec, securityProgSysEnter,
	)
	return h.withKprobe(all, "security events", securityProgSysEnterKprobe, securityProgSysEnterEmpty)
}

// processPrograms returns the programs that track the creation, the moves and the end of processes.
func processPrograms() []string {
	return []string{securityProgSchedProcessFreeRaw, securityProgTaskNewtaskRaw, securityProgCgroupAttachTaskRaw, securityProgSchedProcessExecRaw}
}

// watchTracepoints returns the variant that hooks no system call.
func watchTracepoints(s *settings) variant {
	v := variant{mode: withoutCalls, programs: processPrograms()}
	missing := []SecurityEvent{SecuritySetns, SecurityUnshare, SecurityMount, SecurityPtrace, SecurityBPF, SecurityReleaseAgent, SecurityCorePattern}
	partly := []string{"failed attempts of module_load"}

	// A kernel without this tracepoint can't load modules.
	if tracepoint(s.host.types, "module_load") != nil {
		v.programs = append(v.programs, securityProgModuleLoadRaw)
	}

	if tracepoint(s.host.types, "sched_prepare_exec") != nil {
		v.programs = append(v.programs, securityProgSchedPrepareExecRaw)
		partly = append(partly, "privilege_gain by setuid calls")
	} else {
		missing = append(missing, SecurityPrivilegeGain)
	}

	for _, event := range missing {
		v.missing = append(v.missing, event.String())
	}
	v.lost = "the security events " + strings.Join(slices.Concat(v.missing, partly), ", ")
	return v
}

// watchedCall is a watched system call, with the numbers that 32-bit programs use for it
// (arch/x86/entry/syscalls/syscall_32.tbl, arch/arm/tools/syscall.tbl).
type watchedCall struct {
	name     string
	x86, arm int
}

// watchedCalls returns the watched system calls, grouped by purpose, in the order of
// security.bpf.c. Only 32-bit programs have calls whose names end with 32.
func watchedCalls() [][]watchedCall {
	return [][]watchedCall{
		{{"setns", 346, 375}},
		{{"unshare", 310, 337}},
		{{"mount", 21, 21}},
		{{"fsmount", 432, 432}},
		{{"open_tree", 428, 428}},
		{{"ptrace", 26, 26}},
		{{"init_module", 128, 128}},
		{{"finit_module", 350, 379}},
		{{"bpf", 357, 386}},
		{{"execve", 11, 11}, {"execveat", 358, 387}},
		{{"open", 5, 5}},
		{{"openat", 295, 322}},
		{{"openat2", 437, 437}},
		{{"creat", 8, 8}},
		{{"setuid", 23, 23}, {"setuid32", 213, 213}},
		{{"setresuid", 164, 164}, {"setresuid32", 208, 208}, {"setreuid", 70, 70}, {"setreuid32", 203, 203}},
	}
}

// watchTable maps each system call number to the call's group in watchedCalls. Groups are numbered
// from 1. The low byte of an entry applies to native programs, and the high byte applies to 32-bit
// programs.
func watchTable() (table [watchedNumbers]uint16) {
	for i, calls := range watchedCalls() {
		for _, c := range calls {
			if n, ok := syscallNumber(c.name); ok {
				table[n] |= uint16(i + 1)
			}
			compat := c.x86
			if runtime.GOARCH == "arm64" {
				compat = c.arm
			}
			table[compat] |= uint16(i+1) << 8
		}
	}
	if runtime.GOARCH == "amd64" {
		// The x32 ABI has its own numbers for these calls (arch/x86/entry/syscalls/syscall_64.tbl).
		for n, name := range map[int]string{520: "execve", 521: "ptrace", 545: "execveat"} {
			native, _ := syscallNumber(name)
			table[n] |= table[native] & 0xff
		}
	}
	return table
}

const watchedNumbers = 1024 // NUMBERS in security.bpf.c

func prepareSecurity(spec *ebpf.CollectionSpec, s *settings) error {
	// Few containers ever cause such an event, and even fewer cause many kinds.
	spec.Maps[securityMapEvidences].MaxEntries = uint32(max(64, s.maxGroups/2))
	return set(spec, securityVarWatched, watchTable())
}

// Security returns the actions of each cgroup since the probe was attached.
func (t *Tracer) Security() (map[uint64]Security, error) {
	p, err := t.attached(ProbeSecurity)
	if err != nil {
		return nil, err
	}
	last := make(map[uint64]map[SecurityEvent]SecurityEvidence)
	// Read the evidence before the counts, so that each event with evidence is also counted.
	err = readMap(p.coll, securityMapEvidences, func(key uint64, v []securityEvidence) {
		id, event := key>>4, SecurityEvent(key&15)
		if event >= SecurityEvents {
			return
		}
		if last[id] == nil {
			last[id] = make(map[SecurityEvent]SecurityEvidence)
		}
		last[id][event] = evidenceOf(event, &v[0])
	})
	if err != nil {
		return nil, fmt.Errorf("reading the evidence of security events: %w", err)
	}
	return readGroups(t, ProbeSecurity, securityMapSecurities, func(id uint64, v []securityCounts) Security {
		counts := v[0].N
		counts[SecurityPrivilegeGain] += v[0].RoutineGains
		return Security{Counts: counts, RoutineGains: v[0].RoutineGains, ImageKnown: v[0].OnOverlay > 0, Last: last[id]}
	})
}

// forgetEvidence deletes the evidence of a cgroup.
func forgetEvidence(p *probe, id uint64) (errs []error) {
	if err := p.coll.Maps[securityMapSecurities].Lookup(id, new(securityCounts)); err != nil { // most cgroups have no events, and so no evidence
		return []error{err}
	}
	for e := range SecurityEvents {
		errs = append(errs, p.coll.Maps[securityMapEvidences].Delete(id<<4|uint64(e)))
	}
	return errs
}

func evidenceOf(event SecurityEvent, e *securityEvidence) SecurityEvidence {
	out := SecurityEvidence{
		At: time.Duration(e.At), PID: e.Pid, UID: e.Uid, Comm: printable(e.Comm[:]),
		Detail: securityDetail(event, e),
	}
	for i := range e.Ancestors {
		if name := printable(e.Ancestors[i][:]); name != "" {
			out.Ancestry = append(out.Ancestry, name)
		}
	}
	out.Binary = binary(e)
	return out
}

// binary joins the elements of the executable's path, which are stored in reverse order. The last
// element is the mount's root, unless the path was truncated.
func binary(e *securityEvidence) string {
	var path string
	for i := range e.Binary {
		name := printable(e.Binary[i][:])
		if name == "" || name == "/" {
			return path
		}
		path = "/" + name + path
	}
	return "…" + path
}

func securityDetail(event SecurityEvent, e *securityEvidence) string {
	text, from := printable(e.Text[:]), printable(e.From[:])
	switch event {
	case SecuritySetns, SecurityUnshare, SecurityClone:
		if kinds := namespaceKinds(e.Flags); kinds != "" {
			return kinds
		}
		return "namespace unknown"
	case SecurityMount:
		switch {
		case text != "" && from != "":
			return from + " on " + text
		case text != "":
			return "on " + text
		case from != "":
			return from
		}
		return "by fsmount"
	case SecurityPtrace:
		switch e.Flags {
		case 0:
			return "TRACEME"
		case 16:
			return fmt.Sprintf("ATTACH to %d", e.Number)
		}
		return fmt.Sprintf("SEIZE of %d", e.Number)
	case SecurityModuleLoad:
		if text == "" {
			return "from memory"
		}
		return text
	case SecurityBPF:
		return bpfCommand(e.Number)
	case SecurityPrivilegeGain:
		return gain(e, text)
	default:
		return text
	}
}

// printable returns the text before the first NUL with non-printable characters escaped. The
// process controls this text, and it must be safe in logs and terminals.
func printable(b []int8) string {
	var out strings.Builder
	for _, r := range comm(b) {
		if unicode.IsPrint(r) {
			out.WriteRune(r)
			continue
		}
		quoted := strconv.QuoteRune(r)
		out.WriteString(quoted[1 : len(quoted)-1])
	}
	return out.String()
}

func gain(e *securityEvidence, file string) string {
	var parts []string
	if e.Number != 0 {
		parts = append(parts, fmt.Sprintf("from uid %d", e.Number))
	}
	if e.Flags != 0 {
		parts = append(parts, fmt.Sprintf("capabilities %#x", e.Flags))
	}
	if file != "" {
		parts = append(parts, "by "+file)
	}
	return strings.Join(parts, ", ")
}

// namespaceKinds converts CLONE_NEW… flags (include/uapi/linux/sched.h) to the names that
// /proc/PID/ns uses.
func namespaceKinds(flags uint64) string {
	kinds := []struct {
		flag uint64
		name string
	}{
		{0x00020000, "mnt"}, {0x02000000, "cgroup"}, {0x04000000, "uts"}, {0x08000000, "ipc"},
		{0x10000000, "user"}, {0x20000000, "pid"}, {0x40000000, "net"}, {0x00000080, "time"},
	}
	var names []string
	for _, k := range kinds {
		if flags&k.flag != 0 {
			names = append(names, k.name)
		}
	}
	return strings.Join(names, ",")
}

// bpfCommand returns the name of a bpf command (enum bpf_cmd in include/uapi/linux/bpf.h). For a
// less important command, it returns the number.
func bpfCommand(n uint32) string {
	names := map[uint32]string{
		0: "MAP_CREATE", 1: "MAP_LOOKUP_ELEM", 2: "MAP_UPDATE_ELEM", 3: "MAP_DELETE_ELEM", 4: "MAP_GET_NEXT_KEY",
		5: "PROG_LOAD", 6: "OBJ_PIN", 7: "OBJ_GET", 8: "PROG_ATTACH", 9: "PROG_DETACH", 10: "PROG_TEST_RUN",
		13: "PROG_GET_FD_BY_ID", 14: "MAP_GET_FD_BY_ID", 15: "OBJ_GET_INFO_BY_FD", 17: "RAW_TRACEPOINT_OPEN",
		18: "BTF_LOAD", 28: "LINK_CREATE",
	}
	if name, ok := names[n]; ok {
		return name
	}
	return fmt.Sprintf("command %d", n)
}
