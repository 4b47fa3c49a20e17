// Package delay compares the delay that the exporter reports for a throttled gRPC server with the
// latency that the server's client measures.
package delay

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program/programtest"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
)

var window = flag.Duration("window", 0, "measure each limit for this long, as root")

// call describes one request: when it is sent, relative to the start, and how many steps the server
// computes for it.
type call struct {
	at    time.Duration
	steps int64
}

// poisson returns calls that arrive at random times, 100 per second. Each call needs 2 ms of CPU
// time on average.
func poisson() (calls []call) {
	random, speed := rand.New(rand.NewPCG(1, 1)), stepsPerMillisecond()
	for at := time.Duration(0); at < *window; at += time.Duration(random.ExpFloat64() * float64(10*time.Millisecond)) {
		calls = append(calls, call{at, int64(2 * speed * random.ExpFloat64())})
	}
	return calls
}

func invoke(t *testing.T, conn *grpc.ClientConn, steps int64) {
	assert.NoError(t, conn.Invoke(t.Context(), "/Load/Compute", wrapperspb.Int64(steps), new(wrapperspb.Int64Value)))
}

// send makes each call at its scheduled time, without waiting for earlier calls, and returns the
// 99th percentile of the latency.
func send(t *testing.T, conn *grpc.ClientConn, calls []call) time.Duration {
	latencies, began := make([]time.Duration, len(calls)), time.Now()
	var all sync.WaitGroup
	for i, c := range calls {
		time.Sleep(time.Until(began.Add(c.at)))
		all.Go(func() {
			sent := time.Now()
			invoke(t, conn, c.steps)
			latencies[i] = time.Since(sent)
		})
	}
	all.Wait()
	slices.Sort(latencies)
	return latencies[len(latencies)*99/100]
}

// lowerBound returns the exporter's lower bound on a cgroup's delay, and checks that the exporter
// withholds the request metrics.
func lowerBound(t *testing.T, exporter *program.Program, g *throttled.Group) time.Duration {
	t.Helper()
	metrics, err := program.Scrape(t.Context(), exporter.URL+"/metrics")
	require.NoError(t, err)
	for _, name := range []string{"request_duration_seconds", "requests_slower_total", "requests_slower_seconds_total", "requests_throttled_total"} {
		assert.Nil(t, metrics.Find("kernel_gossip_"+name, "container", g.Path()), name)
	}
	assert.NotNil(t, metrics.Find("kernel_gossip_requests_withheld", "container", g.Path(), "reason", "multiplexed"))
	bound := metrics.Find("kernel_gossip_cpu_throttle_delay_lower_bound_seconds", "container", g.Path())
	require.NotNil(t, bound)
	return time.Duration(program.Value(bound) * float64(time.Second))
}

// The test sends the same concurrent calls to the server four times: once without a CPU limit, and
// once at each of three limits. The reference value is how much a limit adds to the 99th percentile
// of the client's latency.
func TestGRPC(t *testing.T) {
	if *window == 0 {
		t.Skip("measures only with -window=25s, on a quiet machine")
	}
	exporter := programtest.Start(t, programtest.Build(t, "exporter"), "--kubernetes=off", "--throttle.window="+window.String(),
		"--no-collector.syscalls", "--no-collector.birth", "--no-collector.security")
	calls, g := poisson(), preferredGroup(t)
	conn := startServer(t, g)
	invoke(t, conn, 0)
	usage := g.Dirs()[len(g.Dirs())-1]
	free := send(t, conn, calls)
	used, err := throttled.CPUTime(usage)
	require.NoError(t, err)
	cores := used.Seconds() / window.Seconds()
	fmt.Printf("Without a limit: %.0fm used, 99th percentile %d ms\n", 1000*cores, free.Milliseconds())

	var ratios []float64
	for _, multiple := range []float64{1.3, 1.15, 1.05} {
		require.NoError(t, g.Limit(time.Duration(multiple*cores*float64(throttled.Period))))
		before, err := g.Stat()
		require.NoError(t, err)
		truth := send(t, conn, calls) - free
		bound := lowerBound(t, exporter, g)
		after, err := g.Stat()
		require.NoError(t, err)
		ratio := bound.Seconds() / truth.Seconds()
		fmt.Printf("| %.0fm | %d%% | %d ms | %d ms | %.2f |\n", 1000*multiple*cores,
			100*(after.Throttled-before.Throttled)/(after.Periods-before.Periods), truth.Milliseconds(), bound.Milliseconds(), ratio)
		assert.LessOrEqual(t, bound, truth+max(15*time.Millisecond, truth*15/100), "the bound contradicts the client")
		if truth >= 20*time.Millisecond {
			ratios = append(ratios, ratio)
		}
	}
	require.NotEmpty(t, ratios, "no limit added 20 ms")
	slices.Sort(ratios)
	median := (ratios[(len(ratios)-1)/2] + ratios[len(ratios)/2]) / 2
	assert.GreaterOrEqual(t, median, 0.4)
	assert.LessOrEqual(t, median, 1.15)

	// The exporter also withholds request metrics if calls never overlap, because HTTP/2 control
	// frames would count as fast requests.
	for began := time.Now(); time.Since(began) < *window+*window/5; {
		invoke(t, conn, calls[0].steps)
	}
	lowerBound(t, exporter, g)
}
