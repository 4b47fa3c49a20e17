package bpf

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/cilium/ebpf"
	"github.com/cilium/ebpf/asm"
	"github.com/cilium/ebpf/btf"
	"github.com/cilium/ebpf/link"
)

// singleCalls describes how a probe hooks only the system calls that it needs. While any program is
// attached to sys_enter, every system call on the machine takes a slower path. Hooks on the calls'
// entry functions leave all other calls unchanged.
type singleCalls struct {
	fentry, kprobe string   // the program for each kind of hook
	others         []string // the probe's programs on other hooks
	entries        func(*settings) []entry
	// unhooked returns the variant for a kernel that can't hook single calls. That variant hooks no call.
	unhooked func(*settings) variant
}

// withoutCalls is the mode of the variants that hook no system call.
const withoutCalls = "raw_tp without system calls"

// everyCall is the overhead of a probe that could not hook single calls, and was allowed to hook all calls.
const everyCall = "hooks every system call on the node, which adds 0.1 to 0.2 µs to each call and can cost a saturated server 10% of its throughput"

// openSingle attaches the probe to the entry functions of single system calls.
func (p *probe) openSingle(s *settings) error {
	var errs []error
	for _, v := range p.single.variants(s) {
		err := p.try(v, s)
		if err == nil {
			return nil
		}
		errs = append(errs, fmt.Errorf("%s: %w", v.mode, err))
	}
	return errors.Join(errs...)
}

// variants returns the ways to hook the entries, in order of preference. fentry is the fastest hook,
// but the kernel detaches it from one function at a time, and waits up to 0.2 s for each. With
// kprobe.multi, the kernel waits once. Also, fentry programs can be preempted (see syscalls.bpf.c).
func (c *singleCalls) variants(s *settings) []variant {
	h := s.host
	entries := c.entries(s)

	var multi []variant
	if h.hasKprobeMulti() {
		multi = []variant{{mode: "kprobe.multi", programs: c.others, calls: callHooks{c.kprobe, entries}, multi: true}}
	}
	kprobe := []variant{{mode: "kprobe", programs: c.others, calls: callHooks{c.kprobe, entries}}}
	fentry := c.fentryVariants(h, entries)

	if h.preemptsSyscallPrograms {
		return slices.Concat(multi, kprobe, fentry)
	}
	return slices.Concat(multi, fentry, kprobe)
}

// fentryVariants returns the variant with the fewest hooks first.
func (c *singleCalls) fentryVariants(h host, entries []entry) []variant {
	each := variant{mode: "fentry", programs: c.others, calls: callHooks{c.fentry, entries}}
	if h.preemptsSyscallPrograms {
		each.lost = "system calls" + h.lostIfPreempted()
	}

	fewer := each
	fewer.calls.entries = h.withDispatcher(entries)
	if fewer.calls.entries == nil {
		return []variant{each}
	}
	return []variant{fewer, each}
}

func (h host) hasKprobeMulti() bool { return kernelType(h.types, "register_fprobe", new(*btf.Func)) }

// callHooks is a program and the entry functions that it runs on. The zero value hooks nothing.
type callHooks struct {
	program string
	entries []entry
}

// reasonPlaceholder is the constant in security.bpf.c that stands for entry.reason.
const reasonPlaceholder = 0x7265_6173_6f6e

// copyName returns the name of the fentry program for an entry. All copies share the run statistics
// of the first copy, which keeps the program's name.
func (c callHooks) copyName(i int) string {
	if i == 0 {
		return c.program
	}
	return c.program + "@" + c.entries[i].function
}

// specialize copies an fentry program for each entry, because the kernel binds such a program to
// one function when it loads the program.
func (c callHooks) specialize(spec *ebpf.CollectionSpec) {
	original := spec.Programs[c.program]
	if original == nil || original.Type != ebpf.Tracing {
		return
	}
	for i, e := range c.entries {
		program := original.Copy()
		program.AttachTo = e.function
		for j, ins := range program.Instructions {
			if ins.IsConstantLoad(asm.DWord) && ins.Constant == reasonPlaceholder {
				program.Instructions[j].Constant = int64(e.reason)
			}
		}
		spec.Programs[c.copyName(i)] = program
	}
}

// attachCalls attaches the probe's hooks on single calls.
func (p *probe) attachCalls() error {
	var functions []string
	for _, e := range p.calls.entries {
		functions = append(functions, e.function)
	}
	program, spec := p.coll.Programs[p.calls.program], p.specs[p.calls.program]
	for i, function := range functions {
		var l io.Closer
		var err error
		switch {
		case spec.Type == ebpf.Tracing:
			l, err = link.AttachTracing(link.TracingOptions{Program: p.coll.Programs[p.calls.copyName(i)]})
		case spec.AttachType != ebpf.AttachTraceKprobeMulti:
			l, err = link.Kprobe(function, program, nil)
		case i == 0:
			l, err = link.KprobeMulti(program, link.KprobeMultiOptions{Symbols: functions})
		default:
			return nil // the first link covers all functions
		}
		if err != nil {
			return fmt.Errorf("attaching to %s: %w", function, err)
		}
		p.links = append(p.links, l)
	}
	return nil
}

// missed returns the number of runs that the kernel skipped of a program and its copies.
func (p *probe) missed(name string) uint64 {
	var sum uint64
	for key, program := range p.coll.Programs {
		if original, _, _ := strings.Cut(key, "@"); original == name {
			sum += misses(program)
		}
	}
	return sum
}
