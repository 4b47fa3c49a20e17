package why

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

// times holds the values from which the series node:kernel_gossip_cpu_contention:ratio is computed.
type times struct {
	waited, used time.Duration
	foreign      time.Duration // time spent waiting for programs that are not part of the test
}

func (t times) ratio() float64 { return t.waited.Seconds() / (t.waited + t.used).Seconds() }

func (t times) String() string {
	return fmt.Sprintf("waited %s, and %s for other work on this machine; ran %s", t.waited, t.foreign, t.used)
}

// over returns how much two counters of a container increase during the given time:
// kernel_gossip_cpu_wait_by_seconds_total and kernel_gossip_cpu_usage_seconds_total. It handles
// counter resets as PromQL's rate() does.
func (n *node) over(length time.Duration, pod string) (t times) {
	before := map[string]time.Duration{}
	for began := time.Now(); time.Since(began) < length; time.Sleep(500 * time.Millisecond) {
		snap := n.sampler.Snapshot()
		i := slices.IndexFunc(snap.Containers, func(c sampler.Container) bool { return c.Pod == pod })
		if i < 0 || snap.Containers[i].CPU == nil {
			continue
		}
		c, first := &snap.Containers[i], len(before) == 0
		add := func(name string, now time.Duration, to *time.Duration) {
			last := before[name]
			if now < last {
				last = 0 // The counter was reset, because it was not listed for a while.
			}
			if !first {
				*to += now - last
			}
			before[name] = now
		}
		add("", c.CPU.Usage, &t.used)
		for _, by := range c.WaitedFor {
			to := &t.waited
			if by.Pod != pod {
				to = &t.foreign
			}
			add(by.String(), by.Time, to)
		}
	}
	return t
}

// scheduled returns how long a process's threads waited for a CPU and how long they ran, according
// to schedstat.
func scheduled(t *testing.T, pid int) (s times) {
	t.Helper()
	files, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid))
	require.NoError(t, err)
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		var ran, waited time.Duration
		_, err = fmt.Sscan(string(text), &ran, &waited)
		require.NoError(t, err)
		s.used += ran
		s.waited += waited
	}
	return s
}

// Throttling by a pod's own limit does not count as contention. If several threads share a CPU, the
// contention matches the kernel's schedstat.
func TestContention(t *testing.T) {
	const length = 6 * time.Second
	n := newNode(t, names{id(1): pods.Container{Namespace: "shop", Pod: "limited", Container: "app"}, id(2): pods.Container{Namespace: "shop", Pod: "full", Container: "app"}})
	const tolerance = 0.02
	// measure calls the function compare once in each round, and returns the median of the results. If
	// the first two results are within the tolerance, it returns the worse one, which the median can't exceed.
	measure := func(number int, pod, does string, quota time.Duration, compare func(ours, kernels times) float64) float64 {
		c := start(t, number, does, quota, 0)
		defer c.end()
		n.awaitSamples(pod)
		c.begin()
		n.over(12*time.Second, pod) // After this time, the sampler lists the pod's neighbors by name.
		var results []float64
		for range rounds {
			before := scheduled(t, c.cmd.Process.Pid)
			ours := n.over(length, pod)
			after := scheduled(t, c.cmd.Process.Pid)
			kernels := times{waited: after.waited - before.waited, used: after.used - before.used}
			t.Logf("%s: %s; by schedstat it %s", pod, ours, kernels)
			results = append(results, compare(ours, kernels))
			if worst := slices.Max(results); len(results) > rounds/2 && worst <= tolerance {
				return worst
			}
		}
		slices.Sort(results)
		return results[rounds/2]
	}
	assert.LessOrEqual(t, measure(1, "limited", "loop", 20*time.Millisecond, func(ours, _ times) float64 { return ours.ratio() }), tolerance,
		"contention of a pod that only its limit delays")
	assert.LessOrEqual(t, measure(2, "full", "spin:5", 0, func(ours, kernels times) float64 {
		ours.waited += ours.foreign
		return math.Abs(kernels.ratio() - ours.ratio())
	}), tolerance, "difference from schedstat on a saturated CPU")
}
