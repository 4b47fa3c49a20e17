package rules_test

import (
	"context"
	"fmt"
	"log/slog"
	"math"
	"net/url"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/histogram"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/promql/promqltest"
	promrules "github.com/prometheus/prometheus/rules"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/tsdb"
	"github.com/prometheus/prometheus/util/teststorage"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	polled "github.com/kernel-gossip/kernel-gossip/operator/prometheus"
)

const (
	// Each workload has two containers. A quarter of the workloads is throttled, and another
	// quarter waits for a CPU.
	costContainers = 2000
	costScrapes    = 150 // one every 30 s
)

// crowd returns a storage that holds, for each container, the series that the rules read.
func crowd(b *testing.B) *teststorage.TestStorage {
	b.Helper()
	all := promqltest.LoadedStorage(b, "", func(o *tsdb.Options) {
		o.MinBlockDuration = (30 * 24 * time.Hour).Milliseconds() // Rules also write samples at earlier times.
		o.MaxBlockDuration = o.MinBlockDuration
	})
	type series struct {
		labels.Labels
		start, step float64
		needed      int32 // the first bucket of a native histogram, or 0 for a float series
		ref         storage.SeriesRef
	}
	var each []*series
	for i := range costContainers {
		name, throttled := fmt.Sprintf("w%d", i/2), i/2%4 == 0
		own := []string{"namespace", fmt.Sprintf("ns%d", i/2%50), "pod", fmt.Sprintf("%s-%d", name, i), "container", "app", "instance", fmt.Sprintf("node-%d", i%8), "job", "kernel-gossip"}
		add := func(metric string, start, step float64, more ...string) *series {
			s := &series{Labels: labels.FromStrings(append(append([]string{model.MetricNameLabel, "kernel_gossip_" + metric}, own...), more...)...), start: start, step: step}
			each = append(each, s)
			return s
		}
		cut, limit, need := 0.0, 1.0, int32(-20)
		if throttled {
			cut, limit, need = 240, 0.2, 1
		}
		of := []string{"workload", name, "workload_kind", "Deployment"}
		add("container_info", 1, 0, append(of, "uid", fmt.Sprint(i))...)
		add("cpu_periods_total", 0, 300)
		add("cpu_throttled_periods_total", 0, cut)
		add("cpu_throttled_seconds_total", 0, cut/20)
		add("cpu_throttled_idle_seconds_total", 0, cut/25)
		add("cpu_usage_seconds_total", 0, 3)
		add("cpu_limit_cores", limit, 0)
		add("cpu_request_cores", 0.1, 0)
		add("cpu_recommended_limit_cores", 1, 0)
		add("cpu_reported_cores", 0.1, 0, "source", "kubelet")
		add("cpu_reported_age_seconds", 20, 0, "source", "kubelet")
		for n := range 3 {
			add("cpu_wait_by_seconds_total", 0, 0.1, "by_namespace", "x", "by_pod", fmt.Sprint(n), "by_container", "app")
		}
		add("memory_working_set_bytes", 1e8, 0)
		add("memory_limit_bytes", 2e8, 0)
		add("cpu_limit_untold_periods_total", 0, 0, append(of, "phase", "running")...)
		waited := 1.0
		if i/2%4 < 2 {
			waited = 100
		}
		add("cpu_runqueue_wait_seconds", 0, waited).needed = -40
		add("cpu_limit_needed_cores", 0, 300, append(of, "phase", "running")...).needed = need
	}
	for n := range costScrapes {
		appender := all.Appender(b.Context())
		at := int64(n) * 30_000
		for _, s := range each {
			var err error
			value := s.start + float64(n)*s.step
			if s.needed == 0 {
				s.ref, err = appender.Append(s.ref, s.Labels, at, value)
			} else {
				h := &histogram.Histogram{Schema: 3, ZeroThreshold: math.Exp2(-7), Count: uint64(value), Sum: value, PositiveSpans: []histogram.Span{{Offset: s.needed, Length: 10}}, PositiveBuckets: make([]int64, 10)}
				h.PositiveBuckets[0], h.Count = int64(value/10), 10*uint64(value/10)
				s.ref, err = appender.AppendHistogram(s.ref, s.Labels, at, h, nil)
			}
			require.NoError(b, err)
		}
		require.NoError(b, appender.Commit())
	}
	return all
}

// cpuSeconds returns the CPU time of this process, or of this thread.
func cpuSeconds(b *testing.B, who int) float64 {
	b.Helper()
	var used unix.Rusage
	require.NoError(b, unix.Getrusage(who, &used))
	return float64(used.Utime.Nano()+used.Stime.Nano()) / 1e9
}

// spent reports the CPU time per iteration. Unlike the elapsed time, the CPU time hardly depends on
// other load on the machine.
func spent(b *testing.B, do func(i int)) {
	b.Helper()
	before, n := cpuSeconds(b, unix.RUSAGE_SELF), 0
	for b.Loop() {
		do(n)
		n++
	}
	b.ReportMetric((cpuSeconds(b, unix.RUSAGE_SELF)-before)/float64(n), "CPU-s/op")
}

// BenchmarkCost evaluates each rule group for 2,000 containers, and runs the operator's queries
// about their workloads. Run it with: go test -run '^$' -bench Cost -benchtime 5x ./tests/rules
func BenchmarkCost(b *testing.B) {
	all := crowd(b)
	engine := promqltest.NewTestEngine(b, false, 5*time.Minute, 50_000_000)
	query := promrules.EngineQueryFunc(engine, all)
	manager := promrules.NewManager(&promrules.ManagerOptions{
		ExternalURL: &url.URL{Scheme: "http", Host: "prometheus"}, QueryFunc: query, AppendableV2: all, Queryable: all, Context: b.Context(),
		Parser: parser.NewParser(parser.Options{}), NotifyFunc: func(context.Context, string, ...*promrules.Alert) {},
	})
	files, err := filepath.Glob("../../../rules/*.rules.yml")
	require.NoError(b, err)
	groups, errs := manager.LoadGroups(30*time.Second, labels.EmptyLabels(), "", nil, false, files...)
	require.Empty(b, errs)
	end := time.Unix(costScrapes*30, 0)
	for range 2 { // Evaluate twice, because some groups read series that other groups record.
		for _, group := range groups {
			group.Eval(b.Context(), end)
		}
		end = end.Add(30 * time.Second)
	}
	for _, group := range groups {
		b.Run(group.Name(), func(b *testing.B) {
			spent(b, func(int) {
				group.Eval(b.Context(), end)
				end = end.Add(time.Second)
			})
			for _, rule := range group.Rules() {
				require.NoError(b, rule.LastError(), rule.Name())
			}
		})
	}

	answering := 0.0 // This is the CPU time of the queries, which the operator sends one at a time.
	client := serve(b, func(ctx context.Context, expr string, at time.Time) (promql.Vector, error) {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		defer func(before float64) { answering += cpuSeconds(b, unix.RUSAGE_THREAD) - before }(cpuSeconds(b, unix.RUSAGE_THREAD))
		return query(ctx, expr, at)
	})
	registry := prometheus.NewRegistry()
	alerts, found := 0, &findings{now: &end}
	poller := polled.New(polled.Options{
		Client: client, Window: time.Hour, Registerer: registry, Logger: slog.New(slog.DiscardHandler), Now: func() time.Time { return end }, Store: found,
		Workloads: func(context.Context) ([]*v1alpha1.WorkloadWhisper, error) { return found.all, nil },
		Alerts:    func(_ context.Context, firing []polled.Alert) error { alerts = len(firing); return nil },
	})
	round := func(b *testing.B) {
		before, n := answering, 0.0
		spent(b, func(int) { poller.Poll(b.Context()); n++ })
		b.ReportMetric((answering-before)/n, "answers-CPU-s/op")
	}
	b.Run("a round in which all findings begin", round)
	end = end.Add(2 * time.Minute)
	poller.Poll(b.Context())
	b.Run("a later round", round)
	families, err := registry.Gather()
	require.NoError(b, err)
	for _, f := range families {
		require.NotContains(b, f.GetName(), "failures", "%v", f.GetMetric())
	}
	require.Len(b, found.all, costContainers/2/4, "a quarter of the workloads")
	b.Logf("%d alerts fire", alerts)
}
