package threads

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

// container produces samples as the kernel does, with one sample per period.
type container struct {
	History
	period                    Period
	periods, throttledPeriods uint32
}

func timeOf(period uint32) time.Time {
	return time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC).Add(time.Duration(period) * 100 * time.Millisecond)
}

func (c *container) run(periods int, s bpf.ThreadSample) {
	for range periods {
		s.Periods = c.periods
		s.ThrottledPeriods = c.throttledPeriods
		s.CPU = 5 * time.Millisecond
		c.period.Add(&c.History, &s, timeOf(c.periods))
		c.periods++
	}
}

func (c *container) runThrottled(periods int, s bpf.ThreadSample) {
	for range periods {
		c.run(1, s)
		c.throttledPeriods++
	}
}

func (c *container) summarize() *event.QuotaUse { return c.Between(time.Time{}, time.Time{}) }

func TestSharesCoverOnlyThrottledPeriods(t *testing.T) {
	var c container
	for i := range uint32(12) {
		c.runThrottled(5, bpf.ThreadSample{Thread: fmt.Sprint("pool-1-", i), TID: i})
	}
	c.runThrottled(25, bpf.ThreadSample{Thread: "GC Thread#0"})
	c.runThrottled(10, bpf.ThreadSample{Thread: "C2 CompilerThre"})
	c.runThrottled(5, bpf.ThreadSample{Thread: "fourth"})
	c.run(400, bpf.ThreadSample{Thread: "calm"})

	assert.Equal(t, &event.QuotaUse{Samples: 100, GCPercent: 5, Groups: []event.QuotaGroup{
		{Kind: event.QuotaThreads, Name: "pool-*-*", Percent: 60, Threads: 12},
		{Kind: event.QuotaJVMGC, Percent: 25, Threads: 1},
		{Kind: event.QuotaJVMCompiler, Percent: 10, Threads: 1},
	}}, c.summarize())
	assert.Nil(t, c.Between(timeOf(100), time.Time{}), "after the throttling")
	assert.Nil(t, c.Between(time.Time{}, timeOf(0)), "before the throttling")
}

func TestHistoryIsBounded(t *testing.T) {
	var steady, forking, calm container
	for i := range time.Duration(36_000) {
		steady.runThrottled(1, bpf.ThreadSample{})
		forking.runThrottled(1, bpf.ThreadSample{Entered: i})
		calm.run(1, bpf.ThreadSample{})
	}

	assert.Len(t, steady.steps, 181)
	assert.Len(t, forking.steps, maxTallies/100+1)
	assert.Len(t, calm.steps, 13)
}

func TestProbesAreRecognizedByTheirSchedule(t *testing.T) {
	type run struct {
		start    float64 // seconds
		periods  int
		terminal bool
	}
	random := rand.New(rand.NewPCG(1, 2))
	every := func(seconds, jitter float64, r run) (runs []run) {
		for at := 1 + r.start; at < 300; at += seconds {
			runs = append(runs, run{at + jitter*random.Float64(), cmp.Or(r.periods, 10), r.terminal})
		}
		return runs
	}
	both := []pods.ExecProbe{{Name: "liveness", Period: 10 * time.Second}, {Name: "readiness", Period: 10 * time.Second}}
	one := both[:1]
	unequal := []pods.ExecProbe{both[0], {Name: "readiness", Period: 7 * time.Second}}

	for name, x := range map[string]struct {
		probes  []pods.ExecProbe
		runs    []run
		percent float64
		names   []string
	}{
		"a probe":                       {one, every(10, 0.4, run{}), 100, []string{"liveness"}},
		"two probes with one period":    {both, append(every(10, 0.1, run{}), every(10, 0.1, run{start: 3})...), 100, []string{"liveness", "readiness"}},
		"one of two probes":             {unequal, every(7, 0.1, run{}), 100, []string{"readiness"}},
		"no probe in the spec":          {nil, every(10, 0, run{}), 0, nil},
		"three runs":                    {one, every(10, 0, run{})[:3], 0, nil},
		"a terminal":                    {one, every(10, 0, run{terminal: true}), 0, nil},
		"a loop that sleeps one period": {both, every(10.3, 0.05, run{}), 0, nil},
		"watch":                         {both, every(2.5, 0, run{}), 0, nil},
		"a job every minute":            {one, every(60, 0, run{}), 0, nil},
		"random commands":               {both, every(5, 30, run{}), 0, nil},
		"a long command on a tick":      {one, append(every(10, 0, run{periods: 1}), run{start: 101.1, periods: 270}), 10, []string{"liveness"}},
	} {
		t.Run(name, func(t *testing.T) {
			var c container
			c.SetProbes(x.probes)
			slices.SortFunc(x.runs, func(a, b run) int { return cmp.Compare(a.start, b.start) })
			for _, r := range x.runs {
				entered := time.Duration(r.start * float64(time.Second))
				c.run(1, bpf.ThreadSample{Entered: entered, Process: "runc:[2:INIT]"})
				c.runThrottled(r.periods, bpf.ThreadSample{Entered: entered, Process: "ruby", Terminal: r.terminal})
			}

			use := c.summarize()
			assert.InDelta(t, x.percent, use.ProbePercent, 0)
			assert.Equal(t, x.names, use.Probes)
			assert.Equal(t, "ruby", use.Groups[0].Name)
		})
	}
}

// A container must not be able to make the operator reject an event or a node's record.
func FuzzNamesAreValid(f *testing.F) {
	for _, name := range []string{"", " ", "a\nb\x1b[2J", "\xe2\x82", "\u202e1", string(slices.Repeat([]byte{1}, 16))} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		name = name[:min(len(name), 16)]
		var c container
		c.runThrottled(minSamples, bpf.ThreadSample{Thread: name})
		c.runThrottled(minSamples, bpf.ThreadSample{Process: name, Entered: 1})

		require.Len(t, c.summarize().Groups, 2)
		assert.NoError(t, event.Validate(c.summarize(), timeOf(0)))
	})
}
