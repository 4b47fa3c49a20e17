package threads

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

const (
	// minSamples is reached after about ten throttled periods.
	minSamples = 20
	maxGroups  = 3
)

// Between returns what used the CPU time in the steps that overlap a time range. If end is zero, the
// range has no end. The result is nil if h is nil or has too few samples in throttled periods.
func (h *History) Between(start, end time.Time) *event.QuotaUse {
	if h == nil {
		return nil
	}
	h.mu.Lock()
	defer h.mu.Unlock()

	commands := h.findCommands()
	sum := total{groups: map[group]groupTotal{}, cpuByProbe: map[string]time.Duration{}}
	for _, s := range h.steps {
		tooEarly := !s.start.Add(event.RecordStep).After(start)
		tooLate := !end.IsZero() && !s.start.Before(end)
		if tooEarly || tooLate {
			continue
		}
		for _, t := range s.tallies {
			sum.add(t, commands[t.commandStart])
		}
	}
	if sum.throttledSamples < minSamples {
		return nil
	}

	return &event.QuotaUse{
		Samples:      sum.throttledSamples,
		Groups:       sum.listLargestGroups(),
		ProbePercent: percent(sum.probeCPU, sum.throttledCPU),
		Probes:       sum.listMainProbes(),
		GCPercent:    percent(sum.gcCPU, sum.cpu),
	}
}

// total is the sum of the tallies in a time range.
type total struct {
	cpu, gcCPU time.Duration

	// These fields cover only throttled periods.
	throttledSamples       uint64
	throttledCPU, probeCPU time.Duration
	groups                 map[group]groupTotal
	cpuByProbe             map[string]time.Duration
}

type groupTotal struct {
	cpu     time.Duration
	threads uint32 // the most in any step
}

// add adds a tally. The command is nil for the container's own threads.
func (sum *total) add(t *tally, c *command) {
	key := t.group
	threads := t.threads
	if c != nil {
		key = c.group()
		threads = 0
		for _, name := range c.probes {
			sum.cpuByProbe[name] += t.throttledCPU
		}
	}

	before := sum.groups[key]
	sum.groups[key] = groupTotal{before.cpu + t.throttledCPU, max(before.threads, threads)}
	sum.cpu += t.cpu
	sum.throttledCPU += t.throttledCPU
	sum.throttledSamples += uint64(t.throttledSamples)

	switch key.kind {
	case event.QuotaExecProbe:
		sum.probeCPU += t.throttledCPU
	case event.QuotaJVMGC:
		sum.gcCPU += t.cpu
	}
}

func (sum *total) listLargestGroups() []event.QuotaGroup {
	keys := slices.SortedFunc(maps.Keys(sum.groups), func(a, b group) int {
		return cmp.Or(cmp.Compare(sum.groups[b].cpu, sum.groups[a].cpu), cmp.Compare(a.name, b.name), cmp.Compare(a.kind, b.kind))
	})

	var groups []event.QuotaGroup
	for _, key := range keys[:min(len(keys), maxGroups)] {
		g := sum.groups[key]
		share := percent(g.cpu, sum.throttledCPU)
		if share == 0 && len(groups) > 0 {
			break
		}

		// The kernel cuts a name after 15 bytes, even within a character.
		name := printable.Line(strings.ToValidUTF8(key.name, "?"))
		groups = append(groups, event.QuotaGroup{Kind: key.kind, Name: name, Percent: share, Threads: uint64(g.threads)})
	}

	return groups
}

// listMainProbes returns the exec probes that used over a fifth of all probes' CPU time. This omits a
// cheap probe that runs beside an expensive probe.
func (sum *total) listMainProbes() (names []string) {
	for name, cpu := range sum.cpuByProbe {
		if cpu > sum.probeCPU/5 {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func percent(part, whole time.Duration) float64 {
	return math.Round(100 * part.Seconds() / whole.Seconds())
}
