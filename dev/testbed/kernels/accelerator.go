package kernels

import (
	"os"
	"regexp"
	"runtime"
)

// Accelerator says how QEMU runs a guest's CPUs. It is the value of QEMU's option -accel.
type Accelerator string

const (
	KVM            Accelerator = "kvm"
	MultiThreaded  Accelerator = "tcg,thread=multi"
	SingleThreaded Accelerator = "tcg,thread=single"
)

var virtualizationFlag = regexp.MustCompile(`(?m)^flags\s*:.* (vmx|svm)( |$)`)

// HasKVM reports whether this user can run guests of an architecture with KVM.
func HasKVM(arch Arch) bool {
	if arch != AMD64 || runtime.GOARCH != string(AMD64) {
		return false
	}

	// Without the CPU's support, /dev/kvm may still exist, but runs only paravirtualized kernels.
	cpus, err := os.ReadFile("/proc/cpuinfo")
	if err != nil || !virtualizationFlag.Match(cpus) {
		return false
	}

	device, err := os.OpenFile("/dev/kvm", os.O_RDWR, 0)
	if err != nil {
		return false
	}
	return device.Close() == nil
}

// accelerators returns the accelerator for each attempt at a boot. The first is the fastest, and the
// others are the most reliable.
func (r *Runner) accelerators(boot Boot) []Accelerator {
	countsInstructions := r.Bench != "" || boot.Load.countsInstructions()

	first := SingleThreaded
	switch {
	case countsInstructions: // No other accelerator can count them.
	case r.KVM:
		first = KVM
	case !r.Single:
		first = MultiThreaded
	}
	return []Accelerator{first, SingleThreaded, SingleThreaded}
}
