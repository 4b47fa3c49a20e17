package threads

import (
	"slices"
	"strings"
	"unicode"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
)

// runtimeName is the name of a command until runc has executed the command's program.
const runtimeName = "runc"

// group identifies an event.QuotaGroup.
type group struct {
	kind, name string
}

// groupOf returns the group under which a sample's CPU time is reported. s.Entered is nonzero for a
// command from outside of the container, such as kubectl exec.
func groupOf(s *bpf.ThreadSample) group {
	switch {
	case s.Entered != 0 && hasPrefix(s.Process, "runc:["):
		return group{event.QuotaExec, runtimeName}
	case s.Entered != 0:
		return group{event.QuotaExec, s.Process}
	case s.Thread == s.Process: // digits in a program's name, as in python3, are not masked
		return group{event.QuotaThreads, s.Thread}
	case hasPrefix(s.Thread, "C1 Compiler", "C2 Compiler"):
		return group{kind: event.QuotaJVMCompiler}
	case isCollector(s.Thread):
		return group{kind: event.QuotaJVMGC}
	}
	return group{event.QuotaThreads, maskNumbers(s.Thread)}
}

// isCollector recognizes the threads of HotSpot's garbage collectors. The serial collector runs in
// the VM thread.
func isCollector(thread string) bool {
	return hasPrefix(thread, "GC Thread#", "G1 ", "VM Thread", "ZWorker", "ZDriver", "XWorker", "XDriver", "Shenandoah ")
}

func hasPrefix(name string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// maskNumbers gives the threads of a pool one name, such as worker-*.
func maskNumbers(name string) string {
	inNumber := false
	return strings.Map(func(r rune) rune {
		wasInNumber := inNumber
		inNumber = unicode.IsDigit(r)
		switch {
		case !inNumber:
			return r
		case wasInNumber:
			return -1 // strings.Map drops the digit
		}
		return '*'
	}, name)
}
