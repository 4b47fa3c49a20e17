package cgroup

import (
	"bytes"
	"math"
	"time"
)

// MemoryStat holds the memory usage in bytes and the page fault counts of a cgroup, including its
// descendants. On v2 it is read from memory.current, memory.max and memory.stat. On v1 it is read
// from memory.usage_in_bytes, memory.limit_in_bytes and the totals in memory.stat
// (mm/memcontrol.c).
type MemoryStat struct {
	At    time.Time
	Usage uint64
	// WorkingSet is the usage minus the inactive file pages. The kubelet uses the same definition.
	WorkingSet uint64
	Anon       uint64
	Limit      uint64 // the cgroup's own limit; 0 means no limit
	// Faults counts all page faults. Major counts the page faults that had to wait for a disk.
	Faults, Major uint64
	// Refaults counts faults on pages that had been evicted while in use.
	Refaults uint64
	// HasRefaults is false on v1 kernels that don't count refaults per cgroup.
	HasRefaults bool
}

// MemoryEvent is an event type in memory.events or its equivalent on cgroup v1.
type MemoryEvent int

// The memory events. EventHigh means that the cgroup was throttled at memory.high. EventMax means
// that the cgroup reached memory.max, and EventOOM means that it ran out of memory. EventOOMKill
// means that the OOM killer killed a process. EventFailcnt is memory.failcnt on cgroup v1, which
// also counts each retry of a charge.
const (
	EventHigh MemoryEvent = iota
	EventMax
	EventOOM
	EventOOMKill
	EventFailcnt
	MemoryEventKinds
)

// String returns the event's name in the kernel's file.
func (e MemoryEvent) String() string {
	return [...]string{"high", "max", "oom", "oom_kill", "failcnt"}[e]
}

// MemoryEvents counts events since the cgroup was created. Known is true for the events that this
// kernel counts.
type MemoryEvents struct {
	Count [MemoryEventKinds]uint64
	Known [MemoryEventKinds]bool
}

// MemoryCounts holds the memory events of a cgroup. Group includes the events of the cgroup's
// descendants, and Own excludes them.
type MemoryCounts struct {
	Group MemoryEvents // memory.events, or v1's memory.oom_control and memory.failcnt
	Own   MemoryEvents // memory.events.local (since Linux 5.2)
}

// Stall is the time in which some or all of the non-idle tasks waited for a resource (PSI,
// kernel/sched/psi.c).
type Stall struct {
	Some, Full       time.Duration
	HasSome, HasFull bool // the CPU has a "full" value only since Linux 5.13
}

// Pressure holds the totals of cpu.pressure, memory.pressure and io.pressure. HasSome and HasFull are false
// for resources without data (cgroup v1, no PSI).
type Pressure struct {
	CPU, Memory, IO Stall
}

// Memory reads the cgroup's memory use. It returns false if the memory controller does not cover
// the cgroup.
func (r *Reader) Memory(g Group) (MemoryStat, bool, error) {
	if r.mounts.Memory == "" {
		return MemoryStat{}, false, nil
	}

	files := r.lockFiles(g)
	defer r.mu.Unlock()

	usage, hasUsage := readValue(files, fileMemory, parseNumber)
	limit, hasLimit := readValue(files, fileMemoryMax, parseNumber) // the root cgroup of v2 has no limit file
	if limit >= unlimited && r.mayNest(g) {
		limit, _ = readValue(files, fileNestedMemoryMax, parseNumber)
	}

	m := MemoryStat{At: time.Now(), Usage: usage, Limit: limit}
	inactive, hasStat := readValue(files, fileMemoryStat, func(b []byte) (uint64, error) {
		return parseMemoryStat(b, r.mounts.Version, &m)
	})
	if !hasUsage || !hasLimit || !hasStat {
		return MemoryStat{}, false, files.err
	}

	if m.Limit >= unlimited {
		m.Limit = 0
	}

	// The files are read one after the other, so the inactive pages can exceed the usage.
	m.WorkingSet = m.Usage - min(inactive, m.Usage)
	return m, true, nil
}

// unlimited is the smallest value that means "no limit". Without a limit, v1 reports the largest
// multiple of the page size (PAGE_COUNTER_MAX), and v2 reports "max".
const unlimited = 1 << 62

// MemoryCounts reads the cgroup's events. Without a memory controller the result is empty.
func (r *Reader) MemoryCounts(g Group) (counts MemoryCounts, err error) {
	if r.mounts.Memory == "" {
		return counts, nil
	}

	files := r.lockFiles(g)
	defer r.mu.Unlock()

	counts.Group, _ = readValue(files, fileMemoryEvents, parseMemoryEvents)
	if r.mounts.Version == 1 {
		counts.Group.Count[EventFailcnt], counts.Group.Known[EventFailcnt] = readValue(files, fileFailcnt, parseNumber)
		if r.mayNest(g) { // On cgroup v1, these counters exclude nested cgroups.
			nested, _ := readValue(files, fileNestedMemoryEventsLocal, parseMemoryEvents)
			nestedFailures, _ := readValue(files, fileNestedFailcnt, parseNumber)
			counts.Group.Count[EventOOMKill] += nested.Count[EventOOMKill]
			counts.Group.Count[EventFailcnt] += nestedFailures
		}
		return counts, files.err
	}

	counts.Own, _ = readValue(files, fileMemoryEventsLocal, parseMemoryEvents)
	if r.mayNest(g) {
		nested, _ := readValue(files, fileNestedMemoryEventsLocal, parseMemoryEvents)
		for kind, n := range nested.Count {
			counts.Own.Count[kind] += n
		}
	}

	return counts, files.err
}

// Pressure reads the cgroup's PSI totals. cgroup v1 has none.
func (r *Reader) Pressure(g Group) (p Pressure, err error) {
	if r.mounts.Version == 1 {
		return p, nil
	}

	files := r.lockFiles(g)
	defer r.mu.Unlock()

	p.CPU, _ = readValue(files, fileCPUPressure, parsePressure)
	p.Memory, _ = readValue(files, fileMemoryPressure, parsePressure)
	p.IO, _ = readValue(files, fileIOPressure, parsePressure)
	return p, files.err
}

// parseNumber parses a file that contains one number or "max".
func parseNumber(b []byte) (uint64, error) {
	line, err := parseSingleLine(b)
	if err != nil {
		return 0, err
	}
	if string(line) == "max" {
		return math.MaxUint64, nil
	}
	return parseUint("value", line)
}

// parseKeyed calls visit for each line "key value" of a flat-keyed file.
func parseKeyed(b []byte, visit func(key, value []byte) error) error {
	if len(b) > 0 && b[len(b)-1] != '\n' {
		return errTruncated
	}

	for line := range bytes.Lines(b) {
		key, value, _ := bytes.Cut(line[:len(line)-1], []byte{' '})
		if err := visit(key, value); err != nil {
			return err
		}
	}

	return nil
}

// parseMemoryStat parses memory.stat into m. It returns the inactive file pages, which are not part
// of the working set.
func parseMemoryStat(b []byte, version int, m *MemoryStat) (inactive uint64, err error) {
	prefix := ""
	anon := "anon"
	if version == 1 {
		prefix = "total_" // on v1, values without this prefix exclude the descendants
		anon = "rss"
	}

	var refaults, anonRefaults, fileRefaults uint64
	fields := []field{
		{name: prefix + "inactive_file", number: &inactive},
		{name: prefix + "pgfault", number: &m.Faults},
		{name: prefix + "pgmajfault", number: &m.Major},
		{name: prefix + anon, number: &m.Anon},
		{name: prefix + "workingset_refault", number: &refaults}, // before Linux 5.9
		{name: prefix + "workingset_refault_anon", number: &anonRefaults},
		{name: prefix + "workingset_refault_file", number: &fileRefaults},
	}
	requiredFields := fields[:2]
	refaultFields := fields[4:]

	if err := parseFields(b, fields); err != nil {
		return 0, err
	}

	m.Refaults = refaults + anonRefaults + fileRefaults
	m.HasRefaults = anyFound(refaultFields)
	return inactive, requireFields(requiredFields)
}

// parseMemoryEvents parses memory.events, memory.events.local or v1's memory.oom_control.
func parseMemoryEvents(b []byte) (e MemoryEvents, err error) {
	var fields [MemoryEventKinds]field
	for kind := range MemoryEventKinds {
		fields[kind] = field{name: kind.String(), number: &e.Count[kind]}
	}

	err = parseFields(b, fields[:])
	for kind, f := range fields {
		e.Known[kind] = f.found
	}

	return e, err
}

// parsePressure parses the totals of a pressure file, which are in µs. The file has a line "some
// avg10=0.00 avg60=0.00 avg300=0.00 total=0" and a similar line for "full"
// (Documentation/accounting/psi.rst).
func parsePressure(b []byte) (s Stall, err error) {
	err = parseKeyed(b, func(kind, averages []byte) (err error) {
		_, total, _ := bytes.Cut(averages, []byte("total="))
		switch string(kind) {
		case "some":
			s.HasSome = true
			s.Some, err = parseDuration("total of some", total, time.Microsecond)
		case "full":
			s.HasFull = true
			s.Full, err = parseDuration("total of full", total, time.Microsecond)
		}

		return err
	})

	return s, err
}
