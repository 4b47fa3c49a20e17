package rules_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/prometheus/model/rulefmt"
	"github.com/prometheus/prometheus/promql"
	promrules "github.com/prometheus/prometheus/rules"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	polled "github.com/kernel-gossip/kernel-gossip/operator/prometheus"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

const workloadRules = "kernel-gossip-workload.rules.yml"

// state is what an exporter measures for a container at one time. A zero value means that the gauge
// is absent.
type state struct {
	limit, recommended, startup, running float64
	droppedDatagrams                     float64
	step, backlog                        bool
	// These are rates per second.
	periods, throttledPeriods, throttledSeconds, used float64
}

// afterStart returns the limit that the running phase needs, or 0 if only the startup was measured.
func (s state) afterStart() float64 {
	if s.startup > 0 {
		return s.running
	}
	return cmp.Or(s.running, s.recommended)
}

// costsTime models the exporter's verdict.
func (s state) costsTime(budget string) bool {
	share, _ := strconv.ParseFloat(budget, 64)
	exceedsBudget := s.throttledPeriods > share*s.periods && (share < limit.Budget || !limit.Negligible(s.throttledSeconds, s.used))

	return exceedsBudget || s.droppedDatagrams > 0
}

// busy returns a container that runs in every period. In the given share of its periods, the
// container is throttled for 50 ms.
func busy(limit, recommended, share float64) state {
	return state{limit: limit, recommended: recommended, periods: 10, throttledPeriods: 10 * share, throttledSeconds: share / 2, used: limit / 2}
}

func always(s state) func(time.Duration) state { return func(time.Duration) state { return s } }

// until returns a state function that switches from the first state to the second at the given age.
func until(age time.Duration, before, after state) func(time.Duration) state {
	return func(at time.Duration) state {
		if at < age {
			return before
		}
		return after
	}
}

// story simulates a cluster with one workload, shop/web. It consists of the workload's series, the
// shipped rules, and the operator's poller.
type story struct {
	kind        string           // default: Deployment
	scrape, end time.Duration    // default scrape interval: 15 s
	poll        time.Duration    // default: a minute
	quiet       [2]time.Duration // The operator does not poll between these two times, so that long simulations run faster.
	budget      string
	noRules     bool
	moreRules   []string                                 // further rule files
	template    func(at time.Duration) workload.Template // may be nil
	more        string                                   // further series to load

	series map[string][]string
}

// run adds a container that exists during the interval [from, to]. The given function returns the
// container's state at each age.
func (s *story) run(pod string, from, to time.Duration, state func(age time.Duration) state) {
	s.scrape, s.kind = cmp.Or(s.scrape, 15*time.Second), cmp.Or(s.kind, "Deployment")
	if s.series == nil {
		s.series = map[string][]string{}
	}
	counters := map[string]float64{}
	var costlyCores float64 // The exporter remembers that a limit has cost time.
	for at := (from/s.scrape + 1) * s.scrape; at <= min(to, s.end); at += s.scrape {
		now := state(at - from)
		owner := fmt.Sprintf(`,workload="web",workload_kind=%q`, s.kind)
		gauge := func(metric, labels string, v float64) {
			name := fmt.Sprintf(`kernel_gossip_%s{namespace="shop",pod=%q,container="app",instance="node-1"%s}`, metric, pod, labels)
			if s.series[name] == nil {
				s.series[name] = make([]string, s.end/s.scrape+1)
			}
			s.series[name][at/s.scrape] = strconv.FormatFloat(v, 'f', -1, 64)
		}
		counter := func(metric, labels string, rate float64) {
			counters[metric] += rate * min(s.scrape, at-from).Seconds()
			gauge(metric, labels, counters[metric])
		}
		gauge("container_info", fmt.Sprintf(`%s,container_id="%d"`, owner, from), 1)
		counter("cpu_usage_seconds_total", "", now.used)
		if now.limit == 0 {
			continue
		}
		known, unknown := now.periods, 0.0
		if now.backlog {
			known, unknown = 0, now.periods
		}
		counter("cpu_periods_total", "", now.periods)
		counter("cpu_throttled_periods_total", "", now.throttledPeriods)
		counter("cpu_throttled_seconds_total", "", now.throttledSeconds)
		counter("cpu_limit_untold_periods_total", owner+`,phase="running"`, unknown)
		counter("cpu_limit_needed_cores_count", owner+`,phase="running"`, known)
		gauge("cpu_limit_cores", "", now.limit)
		if now.recommended > 0 {
			gauge("cpu_recommended_limit_cores", "", now.recommended)
		}
		if now.step {
			gauge("cpu_recommended_limit_is_step", "", 1)
		}

		budget := cmp.Or(s.budget, "0.01")
		gauge("container_settings_info", fmt.Sprintf(`%s,budget=%q,latency_sensitive="false"`, owner, budget), 1)
		if budget == "off" {
			continue
		}
		for phase, cores := range map[string]float64{"startup": now.startup, "running": now.afterStart()} {
			step := ""
			if now.step && cores >= now.recommended {
				step = `,step="true"`
			}
			if cores > 0 {
				gauge("cpu_recommended_limit_by_phase_cores", fmt.Sprintf("%s,phase=%q,budget=%q%s", owner, phase, budget, step), cores)
			}
		}
		if now.droppedDatagrams > 0 {
			gauge("harm", owner+`,kind="datagrams"`, now.droppedDatagrams/delay.HarmfulDropsPerSecond)
			gauge("cpu_throttle_dropped_datagrams_per_second", owner, now.droppedDatagrams)
		}
		if now.costsTime(budget) {
			costlyCores = now.limit
		}
		if costlyCores == now.limit && limit.TooLow(now.limit, now.afterStart(), false) {
			gauge("cpu_limit_to_raise_cores", owner, now.recommended)
			gauge("cpu_limit_too_low_cores", owner, now.limit)
		}
	}
}

// load returns the series in the format of Prometheus's tests. A series goes stale when it is missing from a scrape.
func (s *story) load() string {
	var b strings.Builder
	fmt.Fprintf(&b, "load %.0fs\n%s", s.scrape.Seconds(), s.more)
	for _, name := range slices.Sorted(maps.Keys(s.series)) {
		b.WriteString("  " + name)
		previous := ""
		for _, v := range s.series[name] {
			missing := "_"
			if previous != "" {
				missing = "stale"
			}
			b.WriteString(" " + cmp.Or(v, missing))
			previous = v
		}
		b.WriteString("\n")
	}
	return b.String()
}

// moment is what users see after a poll.
type moment struct {
	whisper  *v1alpha1.WorkloadWhisper // nil if there is no finding
	recorded float64                   // the recommended limit on dashboards and in alerts
	isTooLow bool                      // the condition of KernelGossipCPULimitLow holds
	queries  int
}

// String returns the finding's severity and limit. It returns "Resolved" for a resolved finding,
// and "" if there is no finding.
func (m moment) String() string {
	switch w := m.whisper; {
	case w == nil:
		return ""
	case w.Status.Phase == v1alpha1.Resolved:
		return "Resolved"
	default:
		return fmt.Sprintf("%s %s %s", w.Spec.Finding, w.Spec.Severity, w.Status.Columns.SetTo)
	}
}

func (m moment) advice() *v1alpha1.Recommendation {
	return v1alpha1.ForCPULimit(m.whisper.Status.Recommendations)
}

// timeline holds what users see after each poll, keyed by minute.
type timeline map[int]moment

// holds asserts that every poll in the given range of minutes shows the expected finding.
func (l timeline) holds(t *testing.T, from, to int, want string) {
	t.Helper()
	require.Contains(t, l, to)
	for minute := from; minute <= to; minute++ {
		if m, polled := l[minute]; polled && !assert.Equal(t, want, m.String(), "minute %d", minute) {
			return
		}
	}
}

// wasTooLow reports whether the rules found the limit too low at any time.
func (l timeline) wasTooLow() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(l)), func(m moment) bool { return m.isTooLow })
}

func (s *story) play(t *testing.T) timeline {
	t.Helper()
	if testing.Short() && s.end > 4*time.Hour {
		t.Skip("replays more than four hours")
	}
	var (
		now     time.Time
		query   promrules.QueryFunc
		queries int
	)
	stored := &findings{now: &now, template: s.template}
	poller := polled.New(polled.Options{
		Client: serve(t, func(ctx context.Context, expr string, at time.Time) (promql.Vector, error) {
			queries++
			found, err := query(ctx, expr, at)
			assert.NoError(t, err, expr)
			return found, err
		}),
		Registerer: prometheus.NewRegistry(), Logger: slog.New(slog.DiscardHandler), Now: func() time.Time { return now },
		Workloads: func(context.Context) ([]*v1alpha1.WorkloadWhisper, error) { return stored.all, nil },
		Alerts:    func(context.Context, []polled.Alert) error { return nil },
	})
	files := append([]string{workloadRules}, s.moreRules...)
	if s.noRules {
		files = nil
	}

	// The other rules in the file of alerts would only slow the stories down.
	shipped := allRules(t)
	toRaise := shipped[slices.IndexFunc(shipped, func(r rulefmt.Rule) bool { return r.Record == "workload:kernel_gossip_cpu_limit_to_raise_cores:max" })].Expr

	all := timeline{}
	replayQuerying(t, s.load(), cmp.Or(s.poll, time.Minute), s.end, nil, func(at time.Time, q promrules.QueryFunc) {
		if elapsed := at.Sub(time.Unix(0, 0)); elapsed > s.quiet[0] && elapsed < s.quiet[1] {
			return
		}
		now, query, queries = at, q, 0
		poller.Poll(t.Context(), func(c finding.Container) { stored.reconcile(c, poller.Week(c)) })
		for _, w := range stored.all {
			stored.reconcile(finding.ContainerIn(w), poller.Week(finding.ContainerIn(w)))
		}

		tooLow, err := q(t.Context(), toRaise, at)
		require.NoError(t, err)
		m := moment{queries: queries, isTooLow: len(tooLow) > 0}
		if len(stored.all) > 0 {
			m.whisper = stored.all[0]
		}
		found, err := q(t.Context(), "workload:kernel_gossip_cpu_limit_enough_cores:max7d", at)
		require.NoError(t, err)
		for _, v := range found {
			m.recorded = max(m.recorded, v.F)
		}
		all[int(at.Unix()/60)] = m
	}, files...)
	return all
}

// serve returns the operator's client for a fake Prometheus API. The fake API answers each request
// with the given query function.
func serve(tb testing.TB, query func(ctx context.Context, expr string, at time.Time) (promql.Vector, error)) *polled.Client {
	tb.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		seconds, err := strconv.ParseFloat(r.FormValue("time"), 64)
		if err != nil || !strings.HasSuffix(r.URL.Path, "/query") {
			http.NotFound(w, r)
			return
		}
		assertNoFragileJoin(tb, r.FormValue("query"))
		found, err := query(r.Context(), r.FormValue("query"), time.UnixMilli(int64(math.Round(1000*seconds))))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		if found == nil {
			found = promql.Vector{}
		}
		_ = json.NewEncoder(w).Encode(map[string]any{"status": "success", "data": map[string]any{"resultType": "vector", "result": found}})
	}))
	tb.Cleanup(server.Close)
	client, err := polled.NewClient(server.URL, "")
	require.NoError(tb, err)
	return client
}

// findings is an in-memory store.
type findings struct {
	all      []*v1alpha1.WorkloadWhisper
	now      *time.Time
	template func(at time.Duration) workload.Template // may be nil
}

func (f *findings) reconcile(c finding.Container, week *verdict.Week) {
	var template workload.Template
	if f.template != nil {
		template = f.template(f.now.Sub(time.Unix(0, 0)))
	}

	id := c.ID()
	in := verdict.Input{Polled: true, Week: week, Now: *f.now}
	if i := slices.IndexFunc(f.all, func(w *v1alpha1.WorkloadWhisper) bool { return finding.ContainerIn(w) == c }); i >= 0 {
		in.Previous = f.all[i]
		f.all = slices.Concat(f.all[:i], f.all[i+1:])
	}
	if w, _ := workload.Next(id, in, template); w != nil {
		f.all = append(f.all, w)
	}
}
