package sampler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

// The files of an unthrottled container are read every ten seconds, but its CPU time and periods are known
// every second.
func TestFilesOfUnthrottledContainersAreReadLessOften(t *testing.T) {
	const period = 100 * time.Millisecond
	m := newMachine()
	m.group(1, "/a")
	m.limit[1] = cgroup.CPULimit{Quota: 10 * time.Millisecond, Period: period}
	m.charges = map[uint64]trace.Charge{}
	s := m.sampler(Config{Tracer: m, Needed: true})
	seconds := uint64(0)
	second := func(p trace.Period) Container {
		seconds++
		m.pass(time.Second)
		// The kernel's file and the probe report the same values.
		m.cpu[1] = cgroup.CPUStat{Usage: time.Duration(seconds) * time.Millisecond, Periods: 10 * seconds, Throttled: m.cpu[1].Throttled}
		m.charges[1] = trace.Charge{Used: time.Duration(seconds) * time.Millisecond, Periods: uint32(10 * seconds)}
		m.waits[1] = bpf.RunqueueWait{Histogram: bpf.Histogram{Sum: time.Duration(seconds)}}
		p.Start, p.Length = m.elapsed, period
		if p.Quota == 0 {
			p.Quota = 10 * time.Millisecond
		}
		if p.Throttled {
			cpu := m.cpu[1]
			cpu.Throttled++
			m.cpu[1] = cpu
		}
		m.periods = map[uint64][]trace.Period{1: {p}}
		return find(t, s.Sample(), "/a")
	}
	for range 20 {
		second(trace.Period{})
	}
	clear(m.reads)
	m.limitReads = 0
	for range 10 * 60 {
		c := second(trace.Period{})
		require.Equal(t, m.cpu[1].Usage, c.CPU.Usage)
		require.Equal(t, m.cpu[1].Periods, c.CPU.Periods)
	}
	assert.Equal(t, 60, m.reads[1])
	assert.LessOrEqual(t, m.limitReads, 20)
	require.Zero(t, second(trace.Period{}).Throttling.Throttled)

	// The periods that the kernel counts after the container's last run appear only in the files.
	m.pass(time.Second)
	cpu := m.cpu[1]
	cpu.Periods += 2
	m.cpu[1], m.periods = cpu, nil
	require.Equal(t, cpu.Periods, find(t, s.Sample(), "/a").CPU.Periods)

	// Throttling that begins between two reads appears in the counters at once, and so does a new
	// limit.
	for second(trace.Period{}); (s.ticks+1)%slowEvery != 5; {
		second(trace.Period{})
	}
	c := second(trace.Period{Throttled: true, Denied: period / 2})
	assert.EqualValues(t, 1, c.CPU.Throttled)
	assert.EqualValues(t, 1, c.Throttling.Throttled)
	assert.EqualValues(t, 1, c.Denied.Count())
	m.limit[1] = cgroup.CPULimit{Quota: 20 * time.Millisecond, Period: period}
	assert.Equal(t, 20*time.Millisecond, second(trace.Period{Quota: 20 * time.Millisecond}).Limit.Quota)
	m.waits[1] = bpf.RunqueueWait{}

	// Throttling by the pod's limit shows in the container's run-queue waits, and also causes a read.
	second(trace.Period{})
	clear(m.reads)
	m.waits[1] = bpf.RunqueueWait{Histogram: bpf.Histogram{Sum: time.Hour}, Throttled: time.Second}
	s.next()
	assert.Equal(t, 1, m.reads[1])
}

// A container can run after the sampler has read the probes but before it reads the container's files.
// That work must be counted once. Work that the probe never sees must still be counted.
func TestExtrapolatedUsageEqualsTheFile(t *testing.T) {
	const perSecond = time.Millisecond
	tests := []struct {
		name         string
		betweenReads time.Duration // CPU time that the probe reports one sample after the file
		unseen       time.Duration // CPU time that only the file counts
		wantReads    int
	}{
		{name: "the probe agrees with the file", wantReads: 6},
		{name: "work between the two reads", betweenReads: 260 * time.Microsecond, wantReads: 6},
		{name: "unseen work that is too long to fit between the reads", unseen: time.Second, wantReads: 6},
		{name: "unseen work that would fit between the reads", unseen: 4 * perSecond, wantReads: 12},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			m := newMachine()
			m.group(1, "/a")
			m.fileDelay = 5 * time.Millisecond
			s := m.sampler(Config{Tracer: m})

			var charged, unseen time.Duration
			second := func(betweenReads time.Duration) {
				charged += perSecond
				m.charges = map[uint64]trace.Charge{1: {Used: charged}}
				m.cpu[1] = cgroup.CPUStat{Usage: charged + unseen + betweenReads}
				m.waits[1] = bpf.RunqueueWait{Histogram: bpf.Histogram{Sum: charged}}
				m.periods = map[uint64][]trace.Period{1: {{Start: m.elapsed, Quota: m.limit[1].Quota, Length: m.limit[1].Period}}}
				require.Equal(t, m.cpu[1].Usage, find(t, s.next(), "/a").CPU.Usage)
			}
			for range 2*slowEvery - 1 { // The next sample reads the files.
				second(0)
			}

			clear(m.reads)
			for range 6 {
				unseen += tt.unseen
				second(tt.betweenReads)
				for range slowEvery - 1 {
					second(0)
				}
			}
			assert.Equal(t, tt.wantReads, m.reads[1])
		})
	}
}

// A container on many CPUs can do more work between the two reads than the sampler corrects for.
// Values that are extrapolated from these two readings are then higher than the next reading
// of the files. The counters must still not decrease, because a decrease would restart the window.
func TestCountersNeverDecrease(t *testing.T) {
	m := newMachine()
	m.group(1, "/a")
	m.charges = map[uint64]trace.Charge{}
	s := m.sampler(Config{Tracer: m})
	var last time.Duration
	for i := range 100 {
		m.pass(time.Second)
		used := time.Duration(i) * 100 * time.Millisecond
		m.charges[1] = trace.Charge{Used: used, Periods: uint32(10 * i)}
		m.cpu[1] = cgroup.CPUStat{Usage: used, Periods: uint64(10 * i)}
		if i%(2*slowEvery) < slowEvery {
			m.cpu[1] = cgroup.CPUStat{Usage: used + 150*time.Millisecond, Periods: uint64(10*i + 1)}
		}
		m.waits[1] = bpf.RunqueueWait{Histogram: bpf.Histogram{Sum: time.Duration(i)}}
		m.periods = map[uint64][]trace.Period{1: {{Start: m.elapsed, Quota: m.limit[1].Quota, Length: m.limit[1].Period}}}
		c := find(t, s.Sample(), "/a")
		require.GreaterOrEqual(t, c.CPU.Usage, last)
		last = c.CPU.Usage
		if i > 60 {
			require.InDelta(t, 60, c.Trailing.Window.Seconds(), 1)
		}
	}
}

// The demand probe does not count CPU time for a group without a limit, so the usage file is read
// each second.
func TestWithoutALimitOnlyTheTimeIsReadEachSecond(t *testing.T) {
	m := newMachine()
	m.group(1, "/a")
	m.limit[1] = cgroup.CPULimit{}
	s := m.sampler(Config{Tracer: m})
	for i := range 20 + 60 {
		if i == 20 {
			clear(m.reads)
			m.timeReads = 0
		}
		m.run(1, 0.1, 0, 0)
		m.waits[1] = bpf.RunqueueWait{Histogram: bpf.Histogram{Sum: time.Duration(i)}}
		assert.Equal(t, m.cpu[1].Usage, find(t, s.next(), "/a").CPU.Usage)
	}
	assert.Equal(t, 6, m.reads[1])
	assert.Equal(t, 54, m.timeReads)
}
