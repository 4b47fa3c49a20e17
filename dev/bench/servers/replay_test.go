package servers

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/dev/bench/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/markdown"
)

func readPublished(t *testing.T) *results {
	t.Helper()
	return readResults(t, "testdata")
}

func readResults(t *testing.T, dir string) *results {
	t.Helper()
	content, err := os.ReadFile(dir + "/results.json")
	require.NoError(t, err)

	var r results
	require.NoError(t, json.Unmarshal(content, &r))
	return &r
}

func readPeriods(t *testing.T, dir string) whatif.Traces {
	t.Helper()
	traces, err := whatif.ReadDir(dir)
	require.NoError(t, err)
	require.NotEmpty(t, traces.Runs)
	return traces
}

// The replay's windows begin at other times than the exporter's did. That can change the limit of a
// nearly overloaded server, so only the mean is compared with the published limits.
func TestReplayedLimitsAreEnoughAndDoNotGrow(t *testing.T) {
	published := readPublished(t)
	traces := readPeriods(t, "testdata")

	var growth whatif.Sizes
	for _, run := range traces.Runs {
		server := published.find(run.Shape)
		_, enough := server.bracket()

		// The exporter had completed only the windows of the first five minutes.
		run.Trace = slices.DeleteFunc(run.Trace, func(p trace.Period) bool { return p.Start >= 5*time.Minute })
		replayed := toMillicores(run.Recommended(traces.CPUs))
		assertCovers(t, run, traces.CPUs, float64(enough)/1000)
		growth = append(growth, float64(replayed)/float64(cmp.Or(server.ExporterLimit, server.Recommended.Limit)))
	}
	assert.LessOrEqual(t, growth.Mean(), 1.1)
}

func replayBound(periods []trace.Period) (seconds float64) {
	var intervals delay.Intervals
	for _, p := range periods {
		intervals.Add(p, 0)
	}
	return delay.LowerBound(initialLength, intervals).Seconds()
}

func TestReplayedBoundIsBelowTheClientsDelay(t *testing.T) {
	published := readPublished(t)

	for _, run := range readPeriods(t, "testdata").Runs {
		if server := published.find(run.Shape); server.isHarmed() {
			bound := replayBound(slices.Concat(run.Trace, run.Pod))
			assert.Positive(t, bound, server.Name)
			assert.Less(t, bound, server.clientDelay(), server.Name)
		}
	}
}

func TestReplayedGatewayIsNotHarmed(t *testing.T) {
	gateway := readPublished(t).find("gateway")
	require.False(t, gateway.isHarmed())

	var periods []trace.Period
	for _, run := range readPeriods(t, "testdata").Runs {
		if run.Shape == gateway.Name {
			periods = slices.Concat(run.Trace, run.Pod)
		}
	}
	bound := replayBound(periods)
	require.Greater(t, bound, delay.HarmfulBoundSeconds, "the bound would harm a fast server")

	for _, e := range []delay.Evidence{{SlowestSeconds: &gateway.Initial.All.Slowest}, {Held: true}} {
		e.LowerBoundSeconds = &bound
		_, harmful := e.Harm(true)
		assert.False(t, harmful)
	}
}

// replayQueues returns the exporter's queue after each step of a run.
func replayQueues(run *whatif.Run) (steps []delay.Queue) {
	isRedis := run.Shape == "redis"

	var history delay.QueueHistory
	for end := delay.Step; end <= initialLength; end += delay.Step {
		start := max(0, end-time.Minute)

		var usage delay.Usage
		for _, p := range run.Trace {
			if p.Start < end {
				usage.Add(p, time.Minute)
			}
		}

		var intervals delay.Intervals
		for _, p := range slices.Concat(run.Trace, run.Pod) {
			if p.Start >= start && p.Start < end {
				intervals.Add(p, 0)
			}
		}
		window := delay.Throttling{Window: end - start, Usage: usage, Limits: []delay.Intervals{intervals}, Traced: isRedis, Pooled: isRedis}
		history.Add(window, len(intervals) > 0)
		steps = append(steps, history.Typical())
	}
	return steps
}

// These are the factors by which a queue time may differ from the client's delay.
const (
	quietFactor = 2
	busyFactor  = 4
)

func TestReplayedQueueTimesAgainstTheClientsDelay(t *testing.T) {
	published := readPublished(t)

	var rows [][]string
	compare := func(name string, run *whatif.Run, clientSeconds, factor float64) {
		steps := replayQueues(run)
		require.False(t, steps[len(steps)-1].Saturated, name)
		seconds := *steps[len(steps)-1].Seconds
		assert.True(t, withinFactor(factor, seconds, clientSeconds), "%s: the replay gives %.3f s", name, seconds)
		rows = append(rows, []string{name, fmt.Sprintf("%.2f", seconds/clientSeconds)})
	}

	for _, run := range readPeriods(t, "testdata").Runs {
		if server := published.find(run.Shape); server.isHarmed() && !server.isTraced() {
			compare(server.Name, run, server.clientDelay(), quietFactor)
		}
	}

	const nearLimitClientSeconds = 1.536
	compare("sidekiq, at 75% of its limit", readPeriods(t, "testdata/near-limit").Runs[0], nearLimitClientSeconds, quietFactor)

	busy := readResults(t, busyDir)
	for _, run := range readPeriods(t, busyDir).Runs {
		compare(run.Shape+", on the busy node", run, busy.find(run.Shape).clientDelay(), busyFactor)
	}

	table := markdown.Table([]string{"server", "queue time, as a multiple of the client's delay"}, rows)
	assert.NoError(t, markdown.Check(page, "queue", table, *update))
}

// The recording is from a cluster. A neighbor used both CPUs about once per second, which paused the client.
// In every minute, the slowest 1% of requests took over 13 seconds.
func TestAPausingClientDoesNotHideSaturation(t *testing.T) {
	const firstMinute = 6
	for step, q := range replayQueues(readPeriods(t, "testdata/pausing-client").Runs[0])[firstMinute:] {
		assert.True(t, q.Saturated, step)
	}
}

// Responses of gRPC can't be matched to requests, so only the lower bound may be stated.
func TestPublishedGRPCServerGetsOnlyABound(t *testing.T) {
	etcd := readPublished(t).find("etcd")

	for _, s := range []statement{etcd.With, etcd.Without} {
		assert.True(t, s.Impact.LowerBound)
		assert.Less(t, s.Impact.DelaySeconds, etcd.clientDelay())
		assert.Nil(t, s.Change.Before.SlowestRequestsSeconds)
	}
}

// The rule for short requests was tuned on these recordings. Each covers one minute on a quiet machine.
func TestQuietServersGetTightLimits(t *testing.T) {
	// These are the lowest tested limits that met the budget, in cores.
	enough := map[string]float64{"django": 1.02, "etcd": 0.43, "haproxy": 0.3, "node": 0.4, "php": 0.65, "prometheus": 1.1, "tomcat": 0.37}
	traces := readPeriods(t, "testdata/quiet")

	var sizes whatif.Sizes
	for _, run := range traces.Runs {
		sizes = append(sizes, run.Recommended(traces.CPUs)/enough[run.Shape])
		assertCovers(t, run, traces.CPUs, enough[run.Shape])
	}
	assert.LessOrEqual(t, slices.Max(sizes), 2.0)
	assert.LessOrEqual(t, sizes.Mean(), 1.5)
}

// assertCovers accepts a step to one core for a server that needs at most 10% more, because no margin may cross that core.
func assertCovers(t *testing.T, run *whatif.Run, cpus int, enough float64) {
	t.Helper()

	next := whatif.Advisors()[0].Next(run, cpus)
	lacksOnlyMargin := next.Step && next.Cores == 1 && enough <= 1.1
	assert.True(t, next.Cores >= enough || lacksOnlyMargin, "%s needs %g cores, and gets %+v", run.Shape, enough, next)
}
