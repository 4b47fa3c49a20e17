package bpf

import (
	"cmp"
	"runtime"
	"slices"
	"strings"

	"github.com/cilium/ebpf/btf"
)

// entry is a kernel function to which the system call table points, such as __x64_sys_mount. Its
// only argument is the caller's registers. Like the tracepoint sys_enter, it runs after seccomp, and
// before the call checks any argument or permission.
type entry struct {
	function string
	reason   int // why the security probe watches the call: its group in watchedCalls, from 1
}

// nativeEntry returns the entry function of a system call of 64-bit programs. If BTF lacks the
// function, fentry fails, but a kprobe may still find it.
func (h host) nativeEntry(call string) string {
	// The functions that have the names of these calls implement older versions of the calls.
	renamed := map[string]string{
		"stat": "newstat", "lstat": "newlstat", "fstat": "newfstat", "uname": "newuname", "umount2": "umount", "sendfile": "sendfile64",
	}
	// On x86, the entry of a call without arguments is an alias. BTF lists its target, or neither.
	prefixes := []string{"__x64_sys_", "__do_sys_"}
	if runtime.GOARCH == "arm64" {
		prefixes = []string{"__arm64_sys_"}
		renamed["fadvise64"], renamed["personality"] = "fadvise64_64", "arm64_personality"
	}
	name := cmp.Or(renamed[call], call)
	if found := h.firstFunction(name, prefixes...); found != nil {
		return found[0]
	}
	return prefixes[0] + name
}

// compatEntries returns the entry functions of a system call of 32-bit programs. The kernel may
// have none. On arm64, most calls share the entry of the native call.
func (h host) compatEntries(call string) []string {
	name, wide := strings.CutSuffix(call, "32")
	if !wide && strings.HasSuffix(name, "uid") {
		name += "16" // the call has 16-bit IDs
	}
	if runtime.GOARCH == "arm64" {
		return h.firstFunction(name, "__arm64_compat_sys_", "__arm64_sys_")
	}
	x32 := h.firstFunction(name, "__x64_compat_sys_", "__x32_compat_sys_")
	return slices.Concat(h.firstFunction(name, "__ia32_compat_sys_", "__ia32_sys_"), x32)
}

// withDispatcher replaces the entries of 32-bit x86 programs with the one function that calls them all.
// It returns nil if there are no such entries, or if the kernel lacks the function.
func (h host) withDispatcher(all []entry) []entry {
	const (
		dispatcher = "ia32_sys_call"
		byNumber   = 255 // BY_NUMBER in security.bpf.c
	)

	rest := slices.DeleteFunc(slices.Clone(all), func(e entry) bool { return strings.HasPrefix(e.function, "__ia32_") })
	if len(rest) == len(all) || !h.hasEntry(dispatcher) {
		return nil
	}
	return slices.Insert(rest, 0, entry{dispatcher, byNumber}) // first, because some kernels refuse to hook it
}

// firstFunction returns the first prefixed name that is a kernel function, or nil.
func (h host) firstFunction(name string, prefixes ...string) []string {
	for _, prefix := range prefixes {
		if h.hasEntry(prefix + name) {
			return []string{prefix + name}
		}
	}
	return nil
}

// hasEntry reports whether the kernel has an entry function. For an optional call such as bpf, the BTF
// of some kernels also lists the weak stub that the function replaced (kernel/sys_ni.c), and the loader
// refuses an ambiguous name. The kernel finds the one symbol by its name, so hasEntry hides the
// duplicates in this process's copy of the BTF.
func (h host) hasEntry(name string) bool {
	if h.types == nil {
		return false
	}
	kernel, err := h.types.Kernel()
	if err != nil {
		return false
	}
	all, _ := kernel.AnyTypesByName(name) // The list is empty after an error.
	found := false
	for _, t := range all {
		if function, ok := t.(*btf.Func); ok {
			if found {
				function.Name = ""
			}
			found = true
		}
	}
	return found
}

// countedEntries returns the entries of the calls that ProbeSyscalls counts. Calls of 32-bit
// programs are never counted by name.
func countedEntries(s *settings) []entry {
	var all []entry
	for _, call := range s.slots.names {
		all = append(all, entry{function: s.host.nativeEntry(call)})
	}
	return all
}

// watchedEntries returns the entries of the calls that ProbeSecurity watches.
func watchedEntries(s *settings) []entry {
	var all []entry
	for i, calls := range watchedCalls() {
		for _, c := range calls {
			functions := s.host.compatEntries(c.name)
			if KnownSyscall(c.name) {
				functions = append(functions, s.host.nativeEntry(c.name))
			}
			for _, function := range functions {
				if e := (entry{function, i + 1}); !slices.Contains(all, e) {
					all = append(all, e)
				}
			}
		}
	}
	return all
}
