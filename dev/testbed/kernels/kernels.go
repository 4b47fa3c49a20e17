// Package kernels boots Debian's kernels in QEMU and runs a static Go test
// binary in each, on two emulated CPUs and 1 GiB.
//
// QEMU runs in software emulation (TCG), so KVM is not needed. Under emulation, counts and the
// agreement between measurements are meaningful, but timing is not. If the emulator crashes or
// makes the guest hang, the boot is repeated. The result reports every failed attempt.
package kernels

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/bpf"
)

// Newest selects the newest kernel that the Debian suites offer.
const Newest = "newest"

// Arch is the name of a CPU architecture, as Go and Debian spell it.
type Arch string

// The architectures of the matrix.
const (
	AMD64 Arch = "amd64"
	ARM64 Arch = "arm64"
)

// TestModules returns the kernel modules that the tests need: for a container's file system, a link
// with packet loss, a bridge, and a disk.
func TestModules() []string { return []string{"overlay", "veth", "sch_netem", "bridge", "brd"} }

// Boot is one kernel in one configuration.
type Boot struct {
	Name string
	// Kernel is major.minor, such as 6.1, or Newest. The suffix -16k selects 16 KiB pages, and -rt
	// selects PREEMPT_RT.
	Kernel string
	Arch   Arch
	V1     bool      // V1 puts the cpu, cpuacct and memory controllers on cgroup v1, and mounts cgroup v2 without controllers.
	NoBTF  bool      // NoBTF hides /sys/kernel/btf under an empty mount. The kernel itself still has its BTF.
	Tagged bool      // Tagged adds the type tags of a kernel that was built with Clang to the BTF.
	Lacks  bpf.Probe // Lacks is a probe that this kernel does not support.
	Load   Load      // If Load is the zero value, the tests of package bpf run.
}

// Matrix lists every boot. The oldest kernel comes first, and the stress tests come last.
var Matrix = append([]Boot{
	{Name: "5.10", Kernel: "5.10", Arch: AMD64},
	{Name: "5.10-cgroup-v1", Kernel: "5.10", Arch: AMD64, V1: true},
	{Name: "6.1", Kernel: "6.1", Arch: AMD64},
	{Name: "6.1-no-btf", Kernel: "6.1", Arch: AMD64, NoBTF: true},
	{Name: "6.1-arm64", Kernel: "6.1", Arch: ARM64, Lacks: bpf.ProbeThrottle},
	{Name: "6.12", Kernel: "6.12", Arch: AMD64},
	{Name: "6.12-clang-tags", Kernel: "6.12", Arch: AMD64, Tagged: true},
	{Name: "6.12-arm64", Kernel: "6.12", Arch: ARM64},
	{Name: "6.18", Kernel: "6.18", Arch: AMD64},
	{Name: Newest, Kernel: Newest, Arch: AMD64},
}, loadBoots()...)

// Select returns the boots in a list of names, in the order of Matrix. Spaces or commas separate
// the names. An empty list selects all boots. The names "oldest", "middle" and "newest" select the
// matrix's amd64 kernels by age, so they stay valid when the matrix changes. Kernels outside of the
// matrix, such as 6.17, 6.17-arm64, 6.12-16k-arm64 and 6.12-rt, are also accepted and come last.
func Select(list string) ([]Boot, error) {
	names := strings.FieldsFunc(list, func(r rune) bool { return r == ' ' || r == ',' })
	if len(names) == 0 {
		return Matrix, nil
	}
	plain := slices.DeleteFunc(slices.Clone(Matrix), func(b Boot) bool { return b.V1 || b.NoBTF || b.Tagged || b.Load != Load{} || b.Arch != AMD64 })
	known := map[string]Boot{"oldest": plain[0], "middle": plain[len(plain)/2]}
	for _, boot := range Matrix {
		known[boot.Name] = boot
	}
	var boots, others []Boot
	for _, name := range names {
		kernel, load := cutLoad(name)
		boot, ok := known[kernel]
		other := series.FindStringSubmatch(kernel)
		if !ok && other != nil {
			boot = Boot{Name: kernel, Kernel: other[1], Arch: cmp.Or(Arch(other[2]), AMD64)}
		}
		if load != (Load{}) {
			boot.Name, boot.Load = boot.Name+"-"+load.Name, load
		}
		switch {
		case slices.Contains(Matrix, boot):
			boots = append(boots, boot)
		case ok || other != nil:
			others = append(others, boot)
		default:
			return nil, fmt.Errorf("kernel %q is not one of %s, nor a series such as 6.17 or 6.17-arm64", name, strings.Join(slices.Sorted(maps.Keys(known)), ", "))
		}
	}
	slices.SortStableFunc(boots, func(a, b Boot) int { return slices.Index(Matrix, a) - slices.Index(Matrix, b) })
	return slices.Compact(append(boots, others...)), nil
}

var series = regexp.MustCompile(`^((?:\d+\.\d+|newest)(?:-16k|-rt)?)(?:-(arm64))?$`)

// Cgroup returns the version of the hierarchy that has the cpu controller.
func (b Boot) Cgroup() string {
	if b.V1 {
		return "v1"
	}
	return "v2"
}
