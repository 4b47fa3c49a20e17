package bpf

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cilium/ebpf/btf"
)

// host describes the features of the machine that probes depend on.
type host struct {
	procfs string
	types  *btf.Cache // the kernel's types, decoded once for all probes
	btf    bool
	bpf    bool // the process has CAP_BPF and CAP_PERFMON, or CAP_SYS_ADMIN
	// preemptsSyscallPrograms is true if the kernel can preempt programs on the system call
	// tracepoints, which is the case since about Linux 7.0. See syscalls.bpf.c.
	preemptsSyscallPrograms bool
	kprobeNeeds             string // the requirement to report as missing if the kernel rejects a kprobe
	cgroupV1                bool   // the cpu controller is on cgroup v1
	taskStorage             bool   // programs in the scheduler may create task storage: see storageIsSafe
	relay                   *relay // if nil, the kernel calls each system call program separately
}

func examine(procfs string) host {
	h := host{procfs: procfs, types: btf.NewCache()}
	_, err := os.Stat(btfPath)
	h.btf = err == nil
	status, _ := os.ReadFile(filepath.Join(procfs, "self", "status"))
	h.bpf = mayTrace(status)
	paranoid, _ := os.ReadFile(filepath.Join(procfs, "sys/kernel/perf_event_paranoid"))
	h.kprobeNeeds = kprobeNeeds(paranoid, status)
	h.preemptsSyscallPrograms = kernelType(h.types, faultableCaller, new(*btf.Func))
	h.cgroupV1 = cpuOnV1(procfs)
	h.taskStorage = storageIsSafe(h.types)
	return h
}

// storageAllocator is a kernel function that exists since Linux 6.4. Kernels that have it allocate
// task storage from memory that is reserved for BPF programs.
const storageAllocator = "bpf_mem_cache_alloc_flags"

// storageIsSafe reports whether a program may create task storage while the run queue is locked.
// Kernels before 6.4 call the page allocator to create the storage. If memory is low, the allocator
// wakes kswapd. That wake-up also needs a run queue's lock, so the machine hangs. On kernels with
// PREEMPT_RT, the allocation may fail in that context.
func storageIsSafe(types *btf.Cache) bool {
	return kernelType(types, storageAllocator, new(*btf.Func)) && !realtime(types)
}

// realtime reports whether the kernel is built with PREEMPT_RT, where a spinlock_t is a mutex.
func realtime(types *btf.Cache) bool {
	var spinlock *btf.Struct
	return kernelType(types, "spinlock", &spinlock) &&
		slices.ContainsFunc(spinlock.Members, func(m btf.Member) bool { return m.Name == "lock" })
}

// faultableCaller is a kernel function (kernel/trace/bpf_trace.c). If it exists, the kernel can
// preempt programs on the system call tracepoints.
const faultableCaller = "trace_call_bpf_faultable"

// kernelType looks up a type by name in the kernel's BTF and stores the type through the pointer in
// the last argument. It reports whether the type exists.
func kernelType(types *btf.Cache, name string, into any) bool {
	if types == nil {
		return false
	}
	kernel, err := types.Kernel()
	return err == nil && kernel.TypeByName(name, into) == nil
}

// tracepoint returns the parameters of a tracepoint, or nil if the kernel lacks the tracepoint.
func tracepoint(types *btf.Cache, name string) []btf.FuncParam {
	var callback *btf.Typedef
	if !kernelType(types, "btf_trace_"+name, &callback) {
		return nil
	}
	pointer, ok := btf.UnderlyingType(callback).(*btf.Pointer)
	if !ok {
		return nil
	}
	proto, ok := pointer.Target.(*btf.FuncProto)
	if !ok || len(proto.Params) == 0 {
		return nil
	}
	return proto.Params[1:] // the first parameter is the tracepoint's private data
}

// cpuOnV1 reports whether /proc/PID/cgroup lists the cpu controller. The unified hierarchy lists no
// controllers there.
func cpuOnV1(procfs string) bool {
	file, _ := os.ReadFile(filepath.Join(procfs, "self", "cgroup"))
	for line := range strings.Lines(string(file)) {
		fields := strings.SplitN(line, ":", 3) // hierarchy, controllers, path
		if len(fields) == 3 && slices.Contains(strings.Split(fields[1], ","), "cpu") {
			return true
		}
	}
	return false
}
