package survey

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey/surveytest"
)

// web returns a single-threaded container with a limit of 200m. The container started an hour ago,
// and is throttled in 80% of its periods.
func web() surveytest.Load {
	return surveytest.Load{Namespace: "shop", Deployment: "web", Node: "n1", Started: time.Now().Add(-time.Hour), Limit: 0.2, Usage: 0.17, Share: 0.8, Wanted: 1}
}

func page(at time.Time, cpus int, loads ...surveytest.Load) string {
	var b strings.Builder
	_ = surveytest.WritePage(&b, at, cpus, loads) // a Builder does not fail
	return b.String()
}

func without(pattern, page string) string {
	return regexp.MustCompile(`(?m)^.*(`+pattern+`).*\n`).ReplaceAllString(page, "")
}

// measure surveys one pod whose kubelet serves page(0) and then page(1).
func measure(t *testing.T, l surveytest.Load, page func(reading int) string) *Container {
	t.Helper()
	reading := -1
	k := &Kubelets{Window: DefaultWindow, Get: func(_ context.Context, path string) (io.ReadCloser, error) {
		assert.Equal(t, "/api/v1/nodes/n1/proxy/metrics/cadvisor", path)
		reading++
		return io.NopCloser(strings.NewReader(page(reading))), nil
	}}
	all := ContainersOf(l.Pod())
	failed, err := k.Measure(t.Context(), all)
	require.NoError(t, err)
	require.Empty(t, failed)
	return all[0]
}

func TestEstimateFromKubelet(t *testing.T) {
	type load = surveytest.Load
	for name, c := range map[string]struct {
		change  func(*load)
		cpus    int
		verdict Verdict
		want    limit.Estimate
	}{
		"one thread":                       {func(*load) {}, 8, Throttled, limit.Estimate{Cores: 1.0}},
		"the pod's cgroup takes half":      {func(l *load) { l.PodShare = 0.5 }, 8, Throttled, limit.Estimate{Cores: 1.0}},
		"one thread on a busy node":        {func(l *load) { l.Wanted = 0.55 }, 8, Throttled, limit.Estimate{Cores: 1.0}},
		"short bursts":                     {func(l *load) { l.Share, l.Wanted = 0.3, 0.55 }, 8, Throttled, limit.Estimate{Cores: 0.7}},
		"bounded by a small node":          {func(l *load) { l.Limit, l.Wanted = 0.5, 2 }, 2, Throttled, limit.Estimate{Cores: 2.0}},
		"a thread pool on a large node":    {func(l *load) { l.Limit, l.Wanted = 2.7, 60 }, 64, Throttled, limit.Estimate{Cores: 8.1, Step: true}},
		"too few periods in the window":    {func(l *load) { l.PeriodsPerSecond = 1 }, 8, Throttled, limit.Estimate{Cores: 1.0}},
		"too few periods since the start":  {func(l *load) { l.PeriodsPerSecond, l.Started = 1, time.Now().Add(-time.Second) }, 8, BrieflyThrottled, limit.Estimate{Cores: 1.0}},
		"under 5%":                         {func(l *load) { l.Share = 0.03 }, 8, SlightlyThrottled, limit.Estimate{}},
		"throttling that costs no time":    {func(l *load) { l.Share, l.Wanted = 0.1, 0.201 }, 8, SlightlyThrottled, limit.Estimate{}},
		"not throttled":                    {func(l *load) { l.Share = 0 }, 8, NotThrottled, limit.Estimate{}},
		"idle, without a period to report": {func(l *load) { l.Share, l.Usage, l.PeriodsPerSecond = 0, 0, 1.0/3000 }, 8, NotThrottled, limit.Estimate{}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := web()
				c.change(&l)
				got := measure(t, l, func(int) string { return page(time.Now(), c.cpus, l) })
				estimate, _ := got.Estimate()
				assert.Equal(t, c.want, estimate)
				assert.Equal(t, c.verdict, got.Verdict())
				assert.InDelta(t, l.Usage, *got.Recent.Usage(), 1e-9)
			})
		})
	}
}

// cAdvisor's counters are up to 20 seconds old, so dividing the CPU time by the time between the
// two requests would give a wrong usage.
func TestUsageUsesTheTimestampsOfSamples(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := web()
		c := measure(t, l, func(reading int) string { return page(time.Now().Add(-time.Duration(reading)*19*time.Second), 8, l) })
		assert.InDelta(t, 21, c.Recent.Seconds, 1e-9)
		assert.InDelta(t, l.Usage, *c.Recent.Usage(), 1e-9)
	})
}

// If the pod's cgroup runs out of quota first, the container's own counters show almost no throttling.
func TestThrottlingThatOnlyThePodCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pod, container := web(), web()
		pod.PodShare, container.Share = 1, 0.02
		c := measure(t, pod, func(int) string {
			return without(`container="app"`, page(time.Now(), 8, pod)) + without(`container=""`, page(time.Now(), 8, container))
		})
		row := Rows([]*Container{c})[0]
		assert.InDelta(t, 0.8, *row.Share, 1e-9)
		assert.InDelta(t, 0.8, *row.LifetimeShare, 1e-9)
		assert.Equal(t, 1.0, row.Estimate.Cores)
	})
}

func TestShorterCPUPeriod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := web()
		l.PeriodsPerSecond, l.Wanted = 100, 0.28 // 8 ms of each throttled period
		c := measure(t, l, func(int) string { return strings.ReplaceAll(page(time.Now(), 8, l), "} 100000 ", "} 10000 ") })
		estimate, _ := c.Estimate()
		assert.Equal(t, 1.0, estimate.Cores)
	})
}

func TestProblemsAreNeverZero(t *testing.T) {
	type load = surveytest.Load
	second := func(change func(*load)) func(load, int) string {
		return func(l load, reading int) string {
			if reading == 1 {
				change(&l)
			}
			return page(time.Now(), 8, l)
		}
	}
	for name, c := range map[string]struct {
		page func(l load, reading int) string
		want Problem
	}{
		"restarted": {second(func(l *load) { l.Started = time.Now().Add(-time.Second) }), Restarted},
		"restarted, and the old instance is still shown": {func(l load, reading int) string {
			next := l
			next.Started = time.Now().Add(-time.Duration(reading) * time.Second)
			return without(`container=""`, page(time.Now(), 8, next, l))
		}, Restarted},
		"counters fell":          {second(func(l *load) { l.PeriodsPerSecond = 1 }), Restarted},
		"ended":                  {second(func(l *load) { l.Deployment = "other" }), Restarted},
		"resized":                {second(func(l *load) { l.Limit, l.Wanted = 0.5, 2 }), LimitChanged},
		"started":                {func(l load, reading int) string { return strings.Repeat(page(time.Now(), 8, l), reading) }, JustStarted},
		"no series":              {func(load, int) string { return "<html>Not a kubelet</html>" }, NoCounters},
		"no periods":             {func(l load, _ int) string { return without("cfs_", page(time.Now(), 8, l)) }, NoCounters},
		"no throttled periods":   {func(l load, _ int) string { return without("throttled_periods", page(time.Now(), 8, l)) }, NoCounters},
		"no quota":               {func(l load, _ int) string { return without("cfs_|quota", page(time.Now(), 8, l)) }, NotEnforced},
		"stale":                  {func(l load, _ int) string { return page(l.Started.Add(time.Minute), 8, l) }, StaleCounters},
		"constant zeros":         {func(l load, _ int) string { l.PeriodsPerSecond = 1e-9; return page(time.Now(), 8, l) }, NoCounters},
		"the zeros of a sandbox": {func(l load, _ int) string { l.Usage, l.PeriodsPerSecond = 0, 1e-9; return page(time.Now(), 8, l) }, NoCounters},
		"negative values":        {func(l load, _ int) string { l.Share = -1; return page(time.Now(), 8, l) }, NoCounters},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := web()
				got := measure(t, l, func(reading int) string { return c.page(l, reading) })
				assert.Equal(t, c.want, got.Problem)
				assert.NotEmpty(t, got.Problem.Reason())
				row := Rows([]*Container{got})[0]
				assert.Nil(t, row.Share)
				assert.Nil(t, row.Usage)
				if c.want == Restarted || c.want == JustStarted || c.want == StaleCounters { // one reading has the counters since the start
					assert.True(t, row.SinceStart)
					assert.Equal(t, Throttled, row.Verdict)
					assert.Equal(t, &limit.Estimate{Cores: 1.0}, row.Estimate)
				} else {
					assert.Nil(t, row.Estimate)
				}
			})
		})
	}
}

// nodes returns one throttled container on each of n nodes, and a Kubelets value that reads their
// counters. A request fails if the given function returns an error.
func nodes(n int, fault func(ctx context.Context, node string) error) ([]*Container, *Kubelets) {
	var all []*Container
	loads := map[string]surveytest.Load{}
	for i := range n {
		l := web()
		l.Replica, l.Node = i, fmt.Sprint("n", i)
		all, loads[l.Node] = append(all, ContainersOf(l.Pod())...), l
	}
	return all, &Kubelets{Window: DefaultWindow, Get: func(ctx context.Context, path string) (io.ReadCloser, error) {
		node := strings.Split(path, "/")[4]
		if err := fault(ctx, node); err != nil {
			return nil, err
		}
		return io.NopCloser(strings.NewReader(page(time.Now(), 8, loads[node]))), nil
	}}
}

func forbidden(node string) error {
	return apierrors.NewForbidden(schema.GroupResource{Resource: "nodes"}, node, errors.New("no"))
}

func TestFailingNodesDoNotHideTheOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		all, k := nodes(5, func(ctx context.Context, node string) error {
			switch {
			case node == "n0":
				<-ctx.Done()
				return ctx.Err()
			case node == "n1":
				return forbidden(node)
			case node == "n2": // the kubelet rejects the API server, whatever the user's permissions are
				return apierrors.NewGenericServerResponse(http.StatusForbidden, "get", schema.GroupResource{}, "", "Forbidden", 0, true)
			case node == "n3" && time.Since(began) > 0:
				return errors.New("connection refused")
			}
			return nil
		})
		failed, err := k.Measure(t.Context(), all)
		require.NoError(t, err)
		require.Len(t, failed, 4)
		assert.EqualError(t, failed[0].Err, "no response within 15s")
		for i, want := range []Problem{NodeUnreachable, Forbidden, NodeUnreachable, NodeUnreachable, ""} {
			assert.Equal(t, want, all[i].Problem, i)
		}
		assert.InDelta(t, 0.8, *Rows(all)[0].Share, 0.01)
		assert.Equal(t, DefaultWindow, time.Since(began))
	})
}

func TestMissingPermissionEndsEarly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var requests atomic.Int64
		all, k := nodes(1000, func(_ context.Context, node string) error { requests.Add(1); return forbidden(node) })
		began := time.Now()
		_, err := k.Measure(t.Context(), all)
		var missing *PermissionError
		require.ErrorAs(t, err, &missing)
		assert.Equal(t, "get nodes/proxy", missing.Permission)
		assert.Less(t, requests.Load(), int64(2*Concurrency))
		assert.Zero(t, time.Since(began))
	})
}

func TestManySlowNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slots := make(chan struct{}, Concurrency)
		all, k := nodes(200, func(context.Context, string) error {
			select {
			case slots <- struct{}{}:
			default:
				return errors.New("too many concurrent requests")
			}
			<-time.After(2 * time.Second)
			<-slots
			return nil
		})
		began := time.Now()
		failed, err := k.Measure(t.Context(), all)
		require.NoError(t, err)
		assert.Empty(t, failed)
		assert.Equal(t, 68*time.Second, time.Since(began))
		assert.Equal(t, 400, k.Requests())
	})
}

func TestInterruption(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all, k := nodes(3, func(context.Context, string) error { return nil })
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		began := time.Now()
		_, err := k.Measure(ctx, all)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		assert.Equal(t, time.Second, time.Since(began))
	})
}

func FuzzParseReading(f *testing.F) {
	f.Add([]byte(page(time.Now(), 8, web())))
	f.Add([]byte(`container_cpu_cfs_periods_total{container="a\"",pod="p"} NaN -1` + "\nmachine_cpu_cores +Inf\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		r, err := parseReading(bytes.NewReader(text), time.Now())
		if err != nil {
			return
		}
		assert.GreaterOrEqual(t, r.cpus, 0)
		for _, s := range r.samples {
			if counts := s.counts(s.at, 1); counts != nil {
				assert.True(t, counts.Share() >= 0 && counts.Share() <= 1, "share %g", counts.Share())
			}
		}
	})
}
