package bpf

import (
	"cmp"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"
	"unsafe"

	"github.com/cilium/ebpf/features"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// refuse installs a seccomp filter that fails a system call of this thread with EPERM.
func refuse(number uint32) {
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // the call's number
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: number, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	_, _, err := unix.RawSyscall(unix.SYS_PRCTL, unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER, uintptr(unsafe.Pointer(&program)))
	failsWith(err, 0)
}

// watchedPrograms returns one program for each watched call of an ABI. If a user with CAP_SETUID runs
// the programs, each of them causes exactly one security event.
func watchedPrograms(t *testing.T, a abi) []string {
	t.Helper()
	setuid := a.program(t, "")
	require.NoError(t, os.Chmod(setuid, 0o755|os.ModeSetuid))
	const none = math.MaxInt32 // neither a file descriptor nor a process
	arguments := map[string][]uint32{
		"setns": {none}, "unshare": {unix.CLONE_NEWUTS}, "fsmount": {none}, "open_tree": {none, 0, unix.OPEN_TREE_CLONE},
		"ptrace": {unix.PTRACE_SEIZE, none}, "finit_module": {none}, "bpf": {1000},
		"execve": {textAt}, "execveat": {none, textAt},
		"open": {textAt, unix.O_WRONLY}, "openat": {none, textAt, unix.O_WRONLY}, "openat2": {none, textAt, howAt}, "creat": {textAt},
	}
	var programs []string
	for _, c := range slices.Concat(watchedCalls()...) {
		call, text := rawCall{a.number(c)}, "/there/is/no/release_agent"
		copy(call[1:], arguments[c.name])
		if strings.HasPrefix(c.name, "exec") {
			text = setuid
		}
		if call[0] != 0 {
			programs = append(programs, a.program(t, text, call))
		}
	}
	return programs
}

// countedNames returns calls that cover each kind of name of an entry function. The BTF of Debian's
// Linux 6.1 lists the entry of fadvise64 twice.
func countedNames() []string {
	return []string{"unshare", "clone", "execve", "getppid", "uname", "fstat", "umount2", "sendfile", "fadvise64", "personality"}
}

// openInMode opens both probes with one kind of hook on single calls, and with all capabilities.
func openInMode(t *testing.T, mode string) *Tracer {
	t.Helper()
	s := defaultSettings()
	s.slots, _ = newSlotTable(countedNames())
	s.slots.dropOther()
	tracer := &Tracer{log: slog.New(slog.DiscardHandler), slots: s.slots}
	t.Cleanup(func() { assert.NoError(t, tracer.Close()) })
	for _, name := range []Probe{ProbeSyscalls, ProbeSecurity} {
		p := newProbe(name)
		all := p.single.variants(s)
		require.NoError(t, p.try(all[slices.IndexFunc(all, func(v variant) bool { return v.mode == mode })], s))
		tracer.probes = append(tracer.probes, p)
	}
	return tracer
}

// Hooks on single calls must see the same calls as the hook on all calls. The test uses the hooks that
// the exporter chooses with the chart's capabilities. Plain kprobes need more on the kernels of the
// matrix, so the test also tries them with all capabilities if the kernel has no fprobe.
func TestSingleSyscallsEqualAllSyscalls(t *testing.T) {
	chosen := attachAll(t, Config{SyscallNames: countedNames(), SingleSyscalls: true, MayHookAllSyscalls: true}, ProbeSyscalls, ProbeSecurity)
	require.Equal(t, countedNames(), chosen.SyscallNames())
	// On arm64 before Linux 6.4, only plain kprobes can hook single calls.
	onlyKprobes := runtime.GOARCH == "arm64" && must(features.LinuxVersionCode()) < 6<<16|4<<8
	for _, p := range chosen.probes {
		if onlyKprobes && guest() {
			require.Equal(t, everyCall, p.status.Overhead)
			continue
		}
		if p.status.Overhead != "" && !guest() {
			t.Skip("this kernel has neither fentry nor kprobes")
		}
		require.Empty(t, p.status.Overhead)
		require.NotEmpty(t, p.calls.entries)
	}
	all := attachAll(t, Config{SyscallNames: countedNames()}, ProbeSyscalls, ProbeSecurity)
	tracers := []*Tracer{chosen}
	if guest() && !examine("/proc").hasKprobeMulti() {
		tracers = append(tracers, openInMode(t, "kprobe"))
	}

	g, p := container(t)
	native, compat := abis()
	programs := watchedPrograms(t, native)
	if compat.runs(t) {
		programs = append(programs, watchedPrograms(t, compat)...)
	}
	var calls []rawCall
	for i, name := range countedNames()[3:] {
		number, _ := syscallNumber(name)
		calls = append(calls, slices.Repeat([]rawCall{{uint32(number), math.MaxUint32}}, 1+i)...)
	}
	p.do(t, "call 1") // Wait until the child has started.
	before := reading(t, all.Security)[g.id].Counts
	p.do(t, "capable 1 %s %s", native.program(t, "", calls...), strings.Join(programs, " "))
	p.do(t, "refused 1")

	wantCalls, want := reading(t, all.Syscalls)[g.id][:len(countedNames())], reading(t, all.Security)[g.id]
	assert.NotContains(t, wantCalls, uint64(0))
	var events uint64
	for e, n := range want.Counts {
		events += n - before[e]
	}
	assert.EqualValues(t, len(programs), events, "one event for each program, and none for the call that seccomp refused")
	for _, tracer := range tracers {
		mode, got := tracer.Status()[0].Mode, reading(t, tracer.Security)[g.id]
		assert.Equal(t, wantCalls, reading(t, tracer.Syscalls)[g.id], mode)
		assert.Equal(t, want.Counts, got.Counts, mode)
		for e, last := range want.Last {
			last.At = got.Last[e].At
			assert.Equal(t, last, got.Last[e], "%s with %s", e, mode)
		}
		t.Logf("compared %s: %d events, and the calls %v", mode, events, wantCalls)
	}
}

// If the kernel lacks a counted call, only the hook on all calls can see the attempts.
func TestSingleSyscallsFallBack(t *testing.T) {
	tracer := attachAll(t, Config{SyscallNames: []string{"getppid", "arch_specific_syscall", "tuxcall"}, SingleSyscalls: true, MayHookAllSyscalls: true}, ProbeSyscalls)
	assert.Equal(t, everyCall, tracer.Status()[0].Overhead)
	g := newGroup(t)
	g.start(t).do(t, "call 100")
	assert.Len(t, tracer.SyscallNames(), 2, "each architecture has one of the two numbers that no kernel implements")
	assert.InDelta(t, 100, reading(t, tracer.Syscalls)[g.id][0], float64(tracer.Programs()[0].Missed))
}

// By default, a kernel that can't hook a single call gets no hook on all calls.
func TestUnhookedSyscallsAreAbsent(t *testing.T) {
	tracer := attachAll(t, Config{SyscallNames: []string{"mount", "clone", "arch_specific_syscall", "tuxcall"}, SingleSyscalls: true}, ProbeSyscalls)

	status := tracer.Status()[0]
	assert.Empty(t, status.Overhead)
	assert.Contains(t, status.Missing, "mount")
	assert.Equal(t, []string{"clone"}, tracer.SyscallNames())
	for _, p := range tracer.Programs() {
		assert.NotContains(t, p.Program, "sys_enter")
	}
}

// openUnhooked opens both probes as on a kernel that can't hook single calls.
func openUnhooked(t *testing.T, names []string) *Tracer {
	t.Helper()
	s := defaultSettings()
	s.slots, _ = newSlotTable(names)
	s.slots.dropOther()
	tracer := &Tracer{log: slog.New(slog.DiscardHandler)}
	t.Cleanup(func() { assert.NoError(t, tracer.Close()) })

	for _, name := range []Probe{ProbeSyscalls, ProbeSecurity} {
		p := newProbe(name)
		asTheChart(t, func() { require.NoError(t, p.try(p.single.unhooked(s), s)) })
		tracer.probes = append(tracer.probes, p)
	}
	tracer.slots = s.slots
	require.Nil(t, s.host.relay)
	return tracer
}

// The tracepoints must count what the hook on all calls counts, except for what they declare as missing.
func TestTracepointsEqualAllSyscalls(t *testing.T) {
	names := []string{"clone", "execve"}
	all := attachAll(t, Config{SyscallNames: names}, ProbeSyscalls, ProbeSecurity)
	unhooked := openUnhooked(t, names)
	setuid := filepath.Join(openDir(t), "setuid")
	copyOfThis(t, setuid, 0o755|os.ModeSetuid)

	g, p := container(t)
	p.do(t, "clone 2")
	p.do(t, "memfd 1")
	p.do(t, "as_user 3 %s", setuid)
	p.do(t, "lowered 1 %s", setuid)
	p.do(t, "mount 1")

	wantCalls := reading(t, all.Syscalls)[g.id]
	gotCalls := reading(t, unhooked.Syscalls)[g.id]
	assert.GreaterOrEqual(t, gotCalls[0], uint64(7))
	assert.GreaterOrEqual(t, gotCalls[1], uint64(7))
	if all.Status()[0].Lost == "" { // otherwise the hook on all calls may have missed some
		assert.InDelta(t, wantCalls[0], gotCalls[0], 1, "the runtime may be starting a thread")
		assert.Equal(t, wantCalls[1], gotCalls[1])
	}

	want := [SecurityEvents]uint64{SecurityClone: 2, SecurityExecOutsideImage: 1, SecurityPrivilegeGain: 3, SecurityMount: 1}
	got := reading(t, unhooked.Security)[g.id]
	for e := range SecurityEvents {
		if slices.Contains(unhooked.Status()[1].Missing, e.String()) {
			want[e] = 0
		}
		assert.Equal(t, want[e], got.Counts[e], e)
	}
}

func TestTracepointShowsALoadedModule(t *testing.T) {
	const module = "bridge" // The guest has loaded this module at boot.
	files, _ := filepath.Glob("/modules/*-" + module + ".ko")
	if !guest() || len(files) == 0 {
		t.Skip("runs only in the kernel matrix, because it reloads a module")
	}
	attachAll(t, Config{}, ProbeSecurity) // skips a kernel without BTF
	tracer := openUnhooked(t, nil)
	require.NoError(t, unix.DeleteModule(module, 0))

	g, p := container(t)
	p.do(t, "load_module 1 %s", files[0])

	got := reading(t, tracer.Security)[g.id]
	assert.EqualValues(t, 1, got.Counts[SecurityModuleLoad])
	assert.Equal(t, module, got.Last[SecurityModuleLoad].Detail)
}

const timedCalls = 100

// timeCalls returns the nanoseconds that timedCalls system calls take. Their arguments are invalid.
func timeCalls(number uintptr) int {
	began := time.Now()
	for range timedCalls {
		_, _, _ = unix.RawSyscall(number, math.MaxInt32, 0, 0)
	}
	return int(time.Since(began))
}

// BenchmarkSyscallHooks measures a call that is not hooked, a counted call, and a read-only open, which
// the security probe watches. It reports the fastest round, which no interrupt has disturbed. In the
// kernel matrix, a nanosecond is an instruction.
func BenchmarkSyscallHooks(b *testing.B) {
	needRoot(b)
	_, p := container(b)
	fastest := map[string]float64{}
	for _, hooks := range []string{"none", "single", "all"} {
		b.Run("hooks="+hooks, func(b *testing.B) {
			if hooks != "none" {
				tracer := attachAll(b, Config{SyscallNames: []string{"getpgid"}, SingleSyscalls: hooks == "single", MayHookAllSyscalls: true}, ProbeSyscalls, ProbeSecurity, ProbeBirth)
				b.Log(tracer.Status()[0].Mode)
			}
			for b.Loop() {
				for name, number := range map[string]int{"other": unix.SYS_GETSID, "counted": unix.SYS_GETPGID, "open": unix.SYS_OPENAT} {
					took, key := float64(p.do(b, "timed %d", number))/timedCalls, hooks+name
					fastest[key] = min(cmp.Or(fastest[key], took), took)
					b.ReportMetric(fastest[key], name+"-ns/call")
				}
			}
			if hooks == "single" && guest() {
				assert.Less(b, fastest["singleother"], fastest["noneother"]+0.5, "instructions of a call that is not hooked")
			}
		})
	}
}
