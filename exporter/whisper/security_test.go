package whisper

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

// counts maps the name of a security event to its number of occurrences.
type counts = map[string]uint64

func did(events counts) sampler.Container {
	c := cart()
	c.Security = &sampler.Security{Security: bpf.Security{Last: map[bpf.SecurityEvent]bpf.SecurityEvidence{
		bpf.SecurityPtrace: {Binary: "/usr/bin/gdb", Comm: "gdb", PID: 7, Ancestry: []string{"sh"}, Detail: "ATTACH to 1"},
	}}}
	for e := range bpf.SecurityEvents {
		c.Security.Counts[e] = events[e.String()]
	}
	return c
}

func TestSecurity(t *testing.T) {
	traced := func(times uint64) sampler.Container { return did(counts{"ptrace": times}) }
	gained := func(all, routine uint64) sampler.Container {
		c := did(counts{"privilege_gain": all})
		c.Security.RoutineGains = routine
		return c
	}
	flood := func(s int) []sampler.Container { return one(traced(1_000_000 * uint64(s+1))) }
	play(t, DefaultConfig(), []scenario{
		{"nothing", 60, inTurn(did(nil)), nil},
		{"one event, at once, and over in ten minutes", 700, phases{0: did(nil), 5: traced(1)}.at, []string{"5s ptrace", "10m5s resolved"}},
		{"a flood of one kind, each five minutes", 650, flood, []string{"0s ptrace", "5m0s ptrace", "10m0s ptrace"}},
		{"a new kind, soon, by the most severe", 40,
			phases{0: did(counts{"bpf": 1}), 3: did(counts{"bpf": 1, "module_load": 1}), 4: did(counts{"bpf": 1, "module_load": 1, "ptrace": 1})}.at,
			[]string{"0s bpf", "10s module_load"}},
		{"a short life", 620, phases{0: traced(2), 1: gone}.at, []string{"0s ptrace", "10m0s resolved"}},
		{"a new kind just before the end", 20, phases{0: traced(2), 1: did(counts{"ptrace": 2, "module_load": 1}), 2: gone}.at,
			[]string{"0s ptrace", "10s module_load"}},
		{"more of the same before the end", 400, until(5, flood), []string{"0s ptrace"}},
		{"another life counts from 0", 400, phases{0: traced(5), 310: traced(2)}.at, []string{"0s ptrace", "5m10s ptrace"}},
		{"a second time", 1400, phases{0: traced(1), 700: traced(4)}.at, []string{"0s ptrace", "10m0s resolved", "11m40s ptrace", "21m40s resolved"}},
		{"a server that may bind port 80", 60, phases{0: gained(1, 1), 20: gained(4, 4)}.at, nil},
		{"sudo beside that server", 60, phases{0: gained(1, 1), 20: gained(4, 3)}.at, []string{"20s privilege_gain"}},
		{"what is allowed", 60, func(s int) []sampler.Container {
			c := traced(uint64(s))
			c.Security.Allowed[bpf.SecurityPtrace] = true
			return []sampler.Container{c}
		}, nil},
	})
}

func TestSecurityEvidence(t *testing.T) {
	cfg := DefaultConfig()
	cfg.Node = "node-1"
	_, events := observe(cfg, 20, phases{0: did(counts{"ptrace": 2, "clone": 9}), 15: did(counts{"ptrace": 2, "clone": 12, "unshare": 1})}.at)
	require.Len(t, events, 2)
	ev := events[1].(event.SecurityEvent)
	assert.Equal(t, "ptrace", ev.Event)
	assert.Equal(t, new(uint64(2)), ev.Count)
	assert.Equal(t, map[string]uint64{"ptrace": 2, "clone": 12, "unshare": 1}, ev.Events)
	assert.Equal(t, new(15.0), ev.PeriodSeconds)
	assert.Equal(t, []string{"/usr/bin/gdb", "gdb", "ATTACH to 1", "node-1"}, []string{ev.Binary, ev.Comm, ev.Detail, ev.NodeName})
	assert.Equal(t, new(uint64(7)), ev.PID)
	assert.Equal(t, []string{"sh"}, ev.Ancestry)
}

// A container causes only a few reports, regardless of how many kinds of events occur and in which
// order.
func TestAFloodIsBounded(t *testing.T) {
	sent, _ := observe(DefaultConfig(), 3600, func(s int) []sampler.Container {
		c := did(nil)
		for i := range min(len(c.Security.Counts), 1+s/3) {
			c.Security.Counts[i] = uint64(s + 1)
		}
		return []sampler.Container{c}
	})
	assert.LessOrEqual(t, len(sent), 3600/300+int(bpf.SecurityEvents))
}

// The operator uses the same order of severity.
func TestSeverity(t *testing.T) {
	ranks := []advice.Severity{advice.Critical, advice.Warning, advice.Info}
	var got []int
	seen := map[bpf.SecurityEvent]bool{}
	for _, e := range bySeverity() {
		signal := event.Signal{Head: event.Head{Type: event.TypeSecurityEvent}, Values: map[string]float64{e.String(): 1}}
		got = append(got, slices.Index(ranks, advice.For(advice.Of(signal)).Severity))
		seen[e] = true
	}
	assert.True(t, slices.IsSorted(got), "%v", got)
	assert.Len(t, seen, int(bpf.SecurityEvents))
}
