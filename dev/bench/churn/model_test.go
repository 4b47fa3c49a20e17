package churn

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	promrules "github.com/prometheus/prometheus/rules"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/util/annotations"
)

const (
	deployments          = 1000
	throttledDeployments = 3 * deployments / 10
	replicas             = 3
	jobEvery             = time.Hour / 2000
	jobLength            = 4 * time.Minute
)

// modeled is a workload. All containers have a limit of 500m.
type modeled struct {
	namespace, kind, name string
	pods                  int
	throttled             bool
	from, until           time.Time
}

// model is the storage of a Prometheus that has run since a given time. It computes the selected series
// on demand, so a query that reaches back a week gets all Jobs of that week.
type model struct {
	storage.Querier
	since time.Time
}

func (m model) deployment(i int) modeled {
	return modeled{fmt.Sprint("team-", i/20), "Deployment", fmt.Sprint("web-", i), replicas, i%10 < 3, m.since, m.since.AddDate(1, 0, 0)}
}

func (m model) job(i int) modeled {
	from := m.since.Add(time.Duration(i) * jobEvery)
	return modeled{"ci", "Job", fmt.Sprintf("build-%08x", i), 1, i%10 == 0, from, from.Add(jobLength)}
}

// lastJob returns the number of the last Job that has started at a time.
func (m model) lastJob(at time.Time) int { return max(0, int(at.Sub(m.since)/jobEvery)) }

// metric has the value of a gauge, or the rate of a counter.
type metric struct {
	calm, throttled float64
	labels          []string
}

var metrics = map[string]metric{
	"kernel_gossip_container_info":              {1, 1, nil},
	"kernel_gossip_cpu_limit_cores":             {0.5, 0.5, nil},
	"kernel_gossip_cpu_recommended_limit_cores": {0.45, 1.1, nil},
	"kernel_gossip_cpu_periods_total":           {10, 10, nil},
	"kernel_gossip_cpu_throttled_periods_total": {0, 6, nil},
	"kernel_gossip_cpu_throttled_seconds_total": {0, 0.3, nil},
	"kernel_gossip_cpu_usage_seconds_total":     {0.1, 0.4, nil},

	"workload:kernel_gossip_cpu_limit_cores:min":                   {0.5, 0.5, nil},
	"workload:kernel_gossip_cpu_limit_cores:ended":                 {0.5, 0.5, nil},
	"workload:kernel_gossip_cpu_usage_cores:max1h":                 {0.1, 0.4, nil},
	"workload:kernel_gossip_cpu_limit_known_periods:increase1h":    {36000, 36000, nil},
	"workload:kernel_gossip_observed_hours:count7d":                {1, 1, nil},
	"workload:kernel_gossip_cpu_limit_costly_cores:max7d":          {0, 0.5, []string{"run", "long"}},
	"workload:kernel_gossip_cpu_limit_enough_by_phase_cores:max7d": {0.45, 1.1, []string{"budget", "0.01", "source", "replicas", "phase", "running"}},
}

// Select implements storage.Querier.
func (m model) Select(_ context.Context, _ bool, hints *storage.SelectHints, matchers ...*labels.Matcher) storage.SeriesSet {
	name := matchers[slices.IndexFunc(matchers, func(x *labels.Matcher) bool { return x.Name == "__name__" })].Value
	if _, exists := metrics[name]; !exists {
		return storage.EmptySeriesSet()
	}

	set := &seriesSet{}
	from := time.UnixMilli(hints.Start)
	until := time.UnixMilli(hints.End)
	add := func(w modeled) {
		for _, l := range w.series(name) {
			if !slices.ContainsFunc(matchers, func(x *labels.Matcher) bool { return !x.Matches(l.Get(x.Name)) }) {
				set.left = append(set.left, promql.Series{Metric: l, Floats: w.samples(name, from, until)})
			}
		}
	}

	for i := range deployments {
		add(m.deployment(i))
	}
	excludesJobs := slices.ContainsFunc(matchers, func(x *labels.Matcher) bool { return x.Name == "workload_kind" && !x.Matches("Job") })
	for i := m.lastJob(from.Add(-jobLength)); i <= m.lastJob(until) && !excludesJobs; i++ {
		add(m.job(i))
	}

	return set
}

func (w modeled) series(name string) (all []labels.Labels) {
	common := append([]string{"__name__", name, "namespace", w.namespace, "container", "app"}, metrics[name].labels...)
	isRecord := strings.HasPrefix(name, "workload:")
	if isRecord || name == "kernel_gossip_container_info" {
		common = append(common, "workload", w.name, "workload_kind", w.kind)
	}
	if isRecord {
		return []labels.Labels{labels.FromStrings(common...)}
	}

	for i := range w.pods {
		all = append(all, labels.FromStrings(append([]string{"instance", "node", "pod", w.podName(i)}, common...)...))
	}

	return all
}

func (w modeled) podName(i int) string { return fmt.Sprint(w.name, "-", i) }

func (w modeled) samples(name string, from, until time.Time) (all []promql.FPoint) {
	value := metrics[name].calm
	if w.throttled {
		value = metrics[name].throttled
	}
	if strings.HasSuffix(name, ":ended") {
		return []promql.FPoint{{T: w.until.UnixMilli(), F: value}}
	}

	step := time.Minute
	if strings.HasSuffix(name, "1h") {
		step = time.Hour
	}
	for age := max(0, from.Sub(w.from)).Truncate(step); age <= min(until.Sub(w.from), w.until.Sub(w.from)); age += step {
		p := promql.FPoint{T: w.from.Add(age).UnixMilli(), F: value}
		switch {
		case strings.HasSuffix(name, "_total"):
			p.F *= age.Seconds()
		case strings.HasSuffix(name, ":count7d"):
			p.F = math.Floor(age.Hours())
		}
		all = append(all, p)
	}

	return all
}

type seriesSet struct {
	left    []promql.Series
	current promql.Series
}

func (s *seriesSet) Next() bool {
	if len(s.left) == 0 {
		return false
	}
	s.current = s.left[0]
	s.left = s.left[1:]
	return true
}

func (s *seriesSet) At() storage.Series              { return promql.NewStorageSeries(s.current) }
func (*seriesSet) Err() error                        { return nil }
func (*seriesSet) Warnings() annotations.Annotations { return nil }

// serve answers instant queries with Prometheus's engine, and returns the URL.
func (m model) serve(b *testing.B) string {
	b.Helper()
	// The short lookback replaces staleness markers.
	engine := promql.NewEngine(promql.EngineOpts{MaxSamples: 50e6, Timeout: time.Minute, LookbackDelta: 70 * time.Second})
	queryable := storage.QueryableFunc(func(_, _ int64) (storage.Querier, error) { return m, nil })
	query := promrules.EngineQueryFunc(engine, queryable)

	mux := http.NewServeMux()
	mux.HandleFunc("/api/v1/query", func(w http.ResponseWriter, r *http.Request) {
		seconds, _ := strconv.ParseFloat(r.FormValue("time"), 64)
		found, err := query(r.Context(), r.FormValue("query"), time.UnixMilli(int64(1000*seconds)))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		text, _ := json.Marshal(append(promql.Vector{}, found...))
		fmt.Fprintf(w, `{"status":"success","data":{"resultType":"vector","result":%s}}`, text)
	})
	server := httptest.NewServer(mux)
	b.Cleanup(server.Close)

	return server.URL
}
