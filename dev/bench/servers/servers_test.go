// Package servers runs real servers under CPU limits, and compares what their clients measure with
// what kernel-gossip reports. Run it with make bench-servers. The tests replay the run that is
// published in testdata.
//
// The programs are Debian's packages, and all run at the same time in the cgroups of pods. One exporter
// reports to two operators, each with its own API server, and one of them uses Prometheus. The benchmark
// takes the place of the kubelet. The alert needs 15 minutes to fire, so the benchmark reads the record
// from which the alert takes its delay.
//
// Requests arrive at random, and do not wait for earlier responses. For most servers, 2% to 4% of the
// requests are large. The rate is calibrated to use 35% to 65% of the initial limit, but the real usage can
// be much higher.
//
// Each server runs for 320 seconds at its initial limit, for 150 seconds at the limit that the plugin lists,
// and for 90 seconds without a limit. Three more steps search for the lowest limit that is enough, by
// bisection. All steps begin with the same 90 seconds of requests, which each p99 covers. The client's delay
// is the time that the initial limit adds to the slowest 1% of requests.
//
// The servers compete for the CPUs with each other and with the machine's other work. Steal time raises
// their usage and their latency, and varies between the steps.
package servers

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"runtime/debug"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/procfs"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/kernel-gossip/kernel-gossip/dev/bench/performance"
)

const (
	root      = "../../../"
	outputDir = root + "bin/servers"

	initialLength     = 320 * time.Second
	recommendedLength = 150 * time.Second
	// commonLength is the length of the other steps. All steps begin with the same requests.
	commonLength = 90 * time.Second
	searchSteps  = 3
)

var (
	seed  = flag.Uint64("seed", 1, "seed of the requests")
	scale = flag.Float64("scale", 1, "factor for the length of each step")
)

func scaled(length time.Duration) time.Duration { return time.Duration(*scale * float64(length)) }

// bench is one run of the benchmark.
type bench struct {
	*monitoring
	pods    []*pod
	servers []*pod // the pods that have a client
	results results
}

func BenchmarkServers(b *testing.B) {
	ctx := untilSignal(b)
	run := setUp(ctx, b, apps)
	defer run.results.save(b)
	busySince := watchMachine(b)

	run.observeInitialLimits(ctx, b)
	run.applyRecommendations(ctx, b)
	run.removeLimits(ctx, b)
	run.searchLowestLimits(ctx, b)

	run.results.BusyRatio, run.results.StolenRatio = busySince()
	fmt.Println(run.results.limitTable())
	fmt.Println(run.results.findingTable())
	fmt.Println(run.results.changeTable())
	fmt.Println(run.results.checkTable())
}

// untilSignal returns a context that ends at an interrupt, so that the cleanup removes the cgroups.
func untilSignal(b *testing.B) context.Context {
	ctx, stop := signal.NotifyContext(b.Context(), os.Interrupt, syscall.SIGTERM)
	b.Cleanup(stop)
	return ctx
}

func setUp(ctx context.Context, b *testing.B, apps []app) *bench {
	require.NoError(b, os.MkdirAll(outputDir, 0o755))
	debug.SetGCPercent(800) // The client shares the CPUs with the servers.

	log.Print("Starting the servers")
	r := &bench{monitoring: startClusters(ctx, b), results: results{Machine: performance.Machine()}}
	parent := takePrecedence(b)
	for _, a := range apps {
		p := startPod(b, a, parent, r.deploy(ctx, b, a))
		r.pods = append(r.pods, p)
		r.results.Programs = append(r.results.Programs, p.result)
	}
	r.servers = slices.DeleteFunc(slices.Clone(r.pods), func(p *pod) bool { return !p.hasClient() })

	inParallel(b, r.servers, func(p *pod) error { return p.warm(ctx) })
	inParallel(b, r.servers, func(p *pod) error { return p.calibrate(ctx) })
	inParallel(b, r.servers, func(p *pod) error { return p.setLimit(p.limit) })
	r.start(ctx, b, r.pods)
	return r
}

func (r *bench) observeInitialLimits(ctx context.Context, b *testing.B) {
	log.Print("Measuring at the initial limits")
	periods := recordPeriods(ctx, b)
	stopRecording := poll(ctx, 2*time.Second, func() { periods.poll(b) })
	defer stopRecording()

	start := time.Now()
	stopPolling := poll(ctx, 10*time.Second, func() {
		with := r.with.listFindings(ctx, b)
		without := r.without.listFindings(ctx, b)
		for _, p := range r.pods {
			p.result.noteQuotaUse(with.quotaUses(p.name))
			p.result.With.update(with.active(p.name), time.Since(start))
			p.result.Without.update(without.active(p.name), time.Since(start))
		}
	})
	defer stopPolling()

	inParallel(b, r.pods, func(p *pod) (err error) {
		p.result.Initial, err = p.measure(ctx, p.limit, scaled(initialLength))
		return err
	})
	stopRecording()
	stopPolling()

	for _, p := range r.pods {
		p.result.AlertDelay = r.query(ctx, b, "workload:kernel_gossip_harmful_delay_seconds:max5m", p.name)
		if p.result.With.Impact.Type != "" {
			p.result.ShowBefore = r.with.runPlugin(ctx, b, "show", p.workload())
		}
	}
	r.results.List = r.with.runPlugin(ctx, b, "--namespace="+namespace)
	periods.save(b, r.servers)
	r.saveProgress(ctx, b, "initial")
}

func (r *bench) applyRecommendations(ctx context.Context, b *testing.B) {
	log.Print("Measuring at the recommended limits")
	listed := findListedLimits(r.results.List)
	require.NotEmpty(b, listed, "the list recommends no limit:\n%s", r.results.List)

	limits := map[*pod]millicores{}
	for _, p := range r.servers {
		recommended := toMillicores(r.query(ctx, b, "kernel_gossip_cpu_recommended_limit_cores", p.name))
		require.NotZero(b, recommended, "the exporter recommends no limit for %s", p.name)
		p.result.ExporterLimit = max(recommended, p.limit)

		// A server without a row keeps its limit.
		limits[p] = cmp.Or(listed[p.name], p.limit)
		r.with.resize(ctx, b, p.app, limits[p])
		r.without.resize(ctx, b, p.app, limits[p])
	}

	inParallel(b, r.servers, func(p *pod) (err error) {
		p.result.Recommended, err = p.measure(ctx, limits[p], scaled(recommendedLength))
		return err
	})

	with := r.with.listFindings(ctx, b)
	without := r.without.listFindings(ctx, b)
	for _, p := range r.servers {
		p.result.With.Change = with.comparison(p.name)
		p.result.Without.Change = without.comparison(p.name)
		if p.result.ShowBefore != "" {
			p.result.ShowAfter = r.with.runPlugin(ctx, b, "show", p.workload())
		}
	}
	r.saveProgress(ctx, b, "recommended")
}

func (r *bench) removeLimits(ctx context.Context, b *testing.B) {
	log.Print("Measuring without limits")
	inParallel(b, r.servers, func(p *pod) (err error) {
		p.result.Unlimited, err = p.measure(ctx, unlimited, scaled(commonLength))
		return err
	})
}

func (r *bench) searchLowestLimits(ctx context.Context, b *testing.B) {
	log.Print("Searching for the lowest limits that meet the budget")
	for range searchSteps {
		inParallel(b, r.servers, func(p *pod) error {
			s, err := p.measure(ctx, p.result.nextLimitToTry(), scaled(commonLength))
			p.result.Search = append(p.result.Search, s)
			return err
		})
	}
}

func (r *bench) saveProgress(ctx context.Context, b *testing.B, step string) {
	r.with.saveFindings(ctx, b, step+"-with-prometheus")
	r.without.saveFindings(ctx, b, step+"-without-prometheus")
	r.results.save(b)
}

func inParallel(b *testing.B, pods []*pod, do func(*pod) error) {
	var all errgroup.Group
	for _, p := range pods {
		all.Go(func() error {
			if err := do(p); err != nil {
				return fmt.Errorf("%s: %w", p.name, err)
			}
			return nil
		})
	}
	require.NoError(b, all.Wait())
}

// poll calls check after each interval, until stop is called.
func poll(ctx context.Context, interval time.Duration, check func()) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var polling sync.WaitGroup
	polling.Go(func() {
		for ctx.Err() == nil {
			sleep(ctx, interval)
			check()
		}
	})

	return func() {
		cancel()
		polling.Wait()
	}
}

// watchMachine returns a function that reports which shares of the CPUs' time were busy and stolen since this call.
func watchMachine(b *testing.B) func() (busy, stolen float64) {
	proc, err := procfs.NewDefaultFS()
	require.NoError(b, err)
	start := time.Now()
	before, err := proc.Stat()
	require.NoError(b, err)

	return func() (busy, stolen float64) {
		after, err := proc.Stat()
		require.NoError(b, err)
		idle := after.CPUTotal.Idle - before.CPUTotal.Idle
		steal := after.CPUTotal.Steal - before.CPUTotal.Steal
		total := time.Since(start).Seconds() * float64(len(after.CPU))
		return 1 - idle/total, steal / total
	}
}
