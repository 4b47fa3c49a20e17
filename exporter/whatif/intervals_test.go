package whatif

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// throttledUntil returns a period at a limit of 200m, at whose end the given number of CPUs had
// been throttled for the given time.
func throttledUntil(end, length time.Duration, cpus int) trace.Period {
	return trace.Period{
		Start: end - limit.Period, Length: limit.Period, Quota: cpuTime(0.2), Used: cpuTime(0.2),
		Throttled: true, ThrottledFor: length, Denied: time.Duration(cpus) * length,
	}
}

// The pod's periods end 50 ms after the container's. The busy threads are throttled for the rest of
// each period, but the two cgroups divide that time in different ways.
func TestRecommendationDoesNotDependOnTheCgroupThatThrottles(t *testing.T) {
	for name, c := range map[string]struct {
		threads        int
		container, pod time.Duration // the lengths of the throttled intervals
		want           string
	}{
		"one thread, at the same time":      {1, 80 * ms, 30 * ms, "1000m"},
		"one thread, the pod for longer":    {1, 30 * ms, 80 * ms, "1000m"},
		"one thread, one after the other":   {1, 40 * ms, 40 * ms, "1000m"},
		"two threads, at the same time":     {2, 90 * ms, 40 * ms, "2000m"},
		"two threads, one after the other":  {2, 45 * ms, 45 * ms, "2000m"},
		"two threads that also wait a lot":  {2, 30 * ms, 30 * ms, "2000m"},
		"two threads, mostly by one cgroup": {2, 2 * ms, 90 * ms, "2000m"},
	} {
		var n Needs
		for i := range time.Duration(610) {
			end := (i + 1) * limit.Period
			p := throttledUntil(end, c.container, c.threads)
			n.AddInterval(p)
			n.Add(p, false, Bounds{CPUs: 16})
			n.AddPod(throttledUntil(end-50*ms, c.pod, c.threads))
		}
		assert.Equal(t, c.want, limit.Format(n.Recommended()), name)
		assert.Less(t, len(n.throttledIntervals), 30, "%s: the intervals of the closed window are released", name)
	}
}

// The reference takes the highest number of throttled CPUs in each millisecond.
func TestUnionOfRandomIntervals(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var all intervals
		var cpusAt [600]int
		for range random.IntN(12) {
			end, length, cpus := 100+random.IntN(500), 1+random.IntN(100), 1+random.IntN(4)
			all.add(throttledUntil(time.Duration(end)*ms, time.Duration(length)*ms, cpus))
			for at := end - length; at < end; at++ {
				cpusAt[at] = max(cpusAt[at], cpus)
			}
		}
		sorted, start, want := all.take(0), random.IntN(500), 0
		for _, cpus := range cpusAt[start : start+100] {
			want += cpus
		}
		got := sorted.deniedDuring(trace.Period{Start: time.Duration(start) * ms, Length: limit.Period})
		assert.InDelta(t, want, got/float64(ms), 0.001)
	}
}
