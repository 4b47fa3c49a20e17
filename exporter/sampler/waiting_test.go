package sampler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

// waitLoad describes a container on two CPUs whose threads wait for five seconds per second.
type waitLoad struct {
	ownPercent, podsPercent, systemPercent int
	cores                                  float64
	isServer, lacksProbe                   bool
	// requestWaitSeconds is 0 if requests are not measured.
	requestWaitSeconds float64
	threshold          delay.Threshold
}

// isHarmlessAfter applies a load for some minutes.
func (w *recentWaits) isHarmlessAfter(minutes int, l waitLoad) bool {
	share := func(percent int) time.Duration { return time.Duration(percent) * 50 * time.Millisecond }
	c := &Container{CPUs: 2, Trailing: &Throttling{Window: time.Minute, Waited: 5 * time.Minute, Used: time.Duration(l.cores * float64(time.Minute))}}
	if l.isServer {
		c.Latency = &Latency{}
	}
	c.RequestWait = RequestWait{IsKnown: l.requestWaitSeconds > 0, Seconds: l.requestWaitSeconds}
	c.Threshold = l.threshold

	for range 60 * minutes {
		groups := w.last
		groups.Own += share(l.ownPercent)
		groups.Pods += share(l.podsPercent)
		groups.System += share(l.systemPercent)
		groups.Unknown += share(100 - l.ownPercent - l.podsPercent - l.systemPercent)
		w.add(groups, w.sampledAt+time.Second)
		w.judge(c, !l.lacksProbe, w.sampledAt)
	}
	return w.sampledAt < w.harmlessUntil
}

func TestThreadsThatWaitForEachOther(t *testing.T) {
	for name, l := range map[string]waitLoad{
		"a build on a busy node":                {ownPercent: 38, podsPercent: 42, systemPercent: 15, cores: 0.1},
		"a browser with many short waits":       {ownPercent: 31, podsPercent: 35, systemPercent: 17, cores: 0.1},
		"a build that never pauses":             {ownPercent: 95, cores: 2},
		"a server that fans out":                {ownPercent: 47, podsPercent: 25, systemPercent: 20, cores: 0.1, isServer: true},
		"waits that are too short to attribute": {ownPercent: 15, podsPercent: 5, cores: 0.1, isServer: true},
	} {
		assert.True(t, new(recentWaits).isHarmlessAfter(5, l), name)
	}

	for name, l := range map[string]waitLoad{
		"many threads behind a neighbor":                 {ownPercent: 40, podsPercent: 60, cores: 0.1},
		"that browser behind a neighbor":                 {ownPercent: 31, podsPercent: 47, systemPercent: 5, cores: 0.1},
		"many threads behind a service":                  {ownPercent: 40, systemPercent: 45, cores: 0.1},
		"a server that overloads its CPUs":               {ownPercent: 99, cores: 1.9, isServer: true},
		"a server that overloads what a neighbor leaves": {ownPercent: 45, podsPercent: 45, cores: 0.9, isServer: true},
		"overloaded CPUs without the request probe":      {ownPercent: 99, cores: 1.9, lacksProbe: true},
		"neighbors double a server's latency":            {ownPercent: 38, podsPercent: 40, systemPercent: 22, cores: 0.1, isServer: true},
		"the same without the request probe":             {ownPercent: 38, podsPercent: 40, systemPercent: 22, cores: 0.1, lacksProbe: true},
		"no known cause":                                 {cores: 0.1},
	} {
		assert.False(t, new(recentWaits).isHarmlessAfter(5, l), name)
	}
}

// The shares and the shortest wait are from Node.js with 16 threads, beside 30 other pods on two CPUs.
func TestOnlyTheNeighborsShareOfARequestsWaitIsHarm(t *testing.T) {
	strict := delay.Threshold{MaxSeconds: 0.02, IsStated: true}
	for name, c := range map[string]struct {
		change     func(*waitLoad)
		isHarmless bool
	}{
		"half of a short wait":     {func(*waitLoad) {}, true},
		"half of a long wait":      {func(l *waitLoad) { l.requestWaitSeconds = 0.12 }, false},
		"a strict threshold":       {func(l *waitLoad) { l.threshold = strict }, false},
		"unmeasured, as with gRPC": {func(l *waitLoad) { l.requestWaitSeconds = 0 }, false},
		"overloaded CPUs":          {func(l *waitLoad) { l.cores = 0.9 }, false},
		"few of its own threads":   {func(l *waitLoad) { l.ownPercent = 10 }, false},
	} {
		l := waitLoad{ownPercent: 47, podsPercent: 23, systemPercent: 27, cores: 0.03, isServer: true, requestWaitSeconds: 0.055}
		c.change(&l)
		assert.Equal(t, c.isHarmless, new(recentWaits).isHarmlessAfter(5, l), name)
	}
}

func TestALastingNeighborEndsTheExcuse(t *testing.T) {
	var w recentWaits
	behindNeighbor := waitLoad{ownPercent: 10, podsPercent: 90, cores: 0.1}

	assert.True(t, w.isHarmlessAfter(30, waitLoad{ownPercent: 90, cores: 0.1}))
	assert.True(t, w.isHarmlessAfter(2, behindNeighbor))
	assert.False(t, w.isHarmlessAfter(3, behindNeighbor))
}

// Only tracing shows whether a container with overloaded CPUs is a server.
func TestOverloadedCPUsStartTracing(t *testing.T) {
	for cores, want := range map[float64][]uint64{0.5: nil, 3.9: {5}} {
		m := newMachine()
		m.group(5, "/a")
		s := m.sampler(Config{Tracer: m})
		for i := range 30 {
			m.run(5, cores, 0, 0)
			m.waits[5] = bpf.RunqueueWait{Histogram: bpf.Histogram{Sum: time.Duration(i) * 8 * time.Second}}
			m.ran = map[uint64]map[uint64]time.Duration{5: {5: 8 * time.Second}}
			s.next()
		}

		assert.True(t, find(t, s.Snapshot(), "/a").WaitIsHarmless)
		assert.ElementsMatch(t, want, m.traced)
	}
}
