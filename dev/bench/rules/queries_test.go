package rules_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	promrules "github.com/prometheus/prometheus/rules"
	"github.com/prometheus/prometheus/storage"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/play"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/rules"
)

var checkout = flag.String("checkout", "", "the checkout of another version, whose Overview and poller are measured in the same run")

// graphPoints is the width of a graph in pixels. Grafana requests at most one point per pixel.
const graphPoints = 720

// version holds the queries of a checkout.
type version struct {
	name     string
	overview []panel
	poller   string // the path of dev/bench/cmd/poll
}

type panel struct {
	Title   string
	Targets []struct {
		Expr, Interval string
		Instant        bool
	}
}

func loadVersion(b *testing.B, name, dir string) version {
	b.Helper()
	file, err := os.ReadFile(filepath.Join(dir, "dashboards", "kernel-gossip-lying.json"))
	require.NoError(b, err)
	var dashboard struct{ Panels []panel } // The panels of collapsed rows are nested, and Grafana does not load them.
	require.NoError(b, json.Unmarshal(file, &dashboard))

	poller := filepath.Join(b.TempDir(), "poll")
	require.NoError(b, program.Run(exec.Command("go", "-C", filepath.Join(dir, "dev"), "build", "-o", poller, "./bench/cmd/poll")))

	return version{name, dashboard.Panels, poller}
}

// query is a query that ends at the end of the data. An instant query has no span.
type query struct {
	expr       string
	span, step time.Duration
}

// queries returns what Grafana requests for a panel if all variables have their defaults.
func (p panel) queries(b *testing.B, span time.Duration) (all []query) {
	b.Helper()
	timeRange := play.Recording{Interval: 15 * time.Second, Scrapes: int(span.Milliseconds()/scrape) + 1}
	defaults := map[string]string{"cluster": "", "instance": ".+", "namespace": ".*", "workload": ".*"}

	for _, t := range p.Targets {
		q := query{expr: timeRange.Fill(t.Expr, defaults)}
		if !t.Instant {
			q.span = span
			q.step = max(timeRange.Interval, span/graphPoints)
		}
		if t.Interval != "" {
			minStep, err := time.ParseDuration(t.Interval)
			require.NoError(b, err)
			q.step = max(q.step, minStep)
		}
		all = append(all, q)
	}
	return all
}

func (q query) inputs(b *testing.B) history {
	b.Helper()
	expr, err := parser.NewParser(parser.Options{}).ParseExpr(q.expr)
	assert.NoError(b, err)
	return inputsOf(expr, q.span)
}

// listReads returns how far back the dashboards and the pollers read each metric.
func listReads(b *testing.B, groups []*promrules.Group, versions []version) history {
	b.Helper()
	// A poller's queries depend on its results, so this is an estimate. meter.run checks it.
	reads := history{}
	coversAWeek := regexp.MustCompile(`^workload:.*(max1h|max_ratio1h|periods:increase1h|max4m|ended)$`)
	for _, g := range groups {
		for _, r := range g.Rules() {
			if coversAWeek.MatchString(r.Name()) {
				reads[r.Name()] = 7 * day
			}
		}
	}

	for _, v := range versions {
		for _, p := range v.overview {
			for _, q := range p.queries(b, 24*time.Hour) {
				for name, back := range q.inputs(b) {
					reads[name] = max(reads[name], back)
				}
			}
		}
	}
	return reads
}

// cost is what some queries cost Prometheus.
type cost struct {
	queries      int
	cpu, slowest time.Duration
	samples      int64
}

func (c *cost) add(other cost) {
	c.queries += other.queries
	c.cpu += other.cpu
	c.slowest = max(c.slowest, other.slowest)
	c.samples += other.samples
}

// meter runs queries, and writes their costs into a table.
type meter struct {
	b      *testing.B
	engine *promql.Engine
	data   storage.Queryable
	stored history
	table  *tabwriter.Writer
}

// run passes the result of a query to a callback. It does not stop the benchmark, because a server calls it.
func (m *meter) run(q query, use func(parser.Value)) cost {
	m.b.Helper()
	for name, back := range q.inputs(m.b) {
		assert.LessOrEqual(m.b, m.stored.since(name), max(start, end-back), "the model has too little history of %s", name)
	}

	before := cpuTime(m.b)
	at := time.UnixMilli(end)
	var prepared promql.Query
	var err error
	if q.span == 0 {
		prepared, err = m.engine.NewInstantQuery(m.b.Context(), m.data, nil, q.expr, at)
	} else {
		prepared, err = m.engine.NewRangeQuery(m.b.Context(), m.data, nil, q.expr, at.Add(-q.span), at, q.step)
	}
	if !assert.NoError(m.b, err, q.expr) {
		return cost{}
	}
	defer prepared.Close()

	result := prepared.Exec(m.b.Context())
	spent := cpuTime(m.b) - before
	assert.NoError(m.b, result.Err, q.expr)
	use(result.Value)

	return cost{1, spent, spent, prepared.Stats().Samples.SamplesRead}
}

func (m *meter) print(name string, c cost) {
	fmt.Fprintf(m.table, "%s\t%d\t%.2f\t%.2f\t%.2f\n", name, c.queries, c.cpu.Seconds(), c.slowest.Seconds(), float64(c.samples)/1e6)
}

// warmUp maps the blocks into memory, which the first version would otherwise pay for.
func (m *meter) warmUp(v version) {
	for _, p := range v.overview {
		for _, q := range p.queries(m.b, time.Hour) {
			m.run(q, func(parser.Value) {})
		}
	}
}

func (m *meter) loadOverview(v version, span time.Duration) {
	var total cost
	for _, p := range v.overview {
		var ofPanel cost
		for _, q := range p.queries(m.b, span) {
			ofPanel.add(m.run(q, func(parser.Value) {}))
		}
		if ofPanel.queries > 0 {
			m.print("    "+p.Title, ofPanel)
		}
		total.add(ofPanel)
	}
	m.print(fmt.Sprintf("  the Overview for %.0fh", span.Hours()), total)
}

// poll answers the queries of a poller from the end of the data, whatever time they ask for.
func (m *meter) poll(v version) {
	var mu sync.Mutex
	var total cost

	api := http.NewServeMux()
	api.HandleFunc("/api/v1/query", func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		total.add(m.run(query{expr: r.FormValue("query")}, func(result parser.Value) {
			vector, _ := result.(promql.Vector)
			text, err := json.Marshal(append(promql.Vector{}, vector...))
			assert.NoError(m.b, err)
			fmt.Fprintf(w, `{"status": "success", "data": {"resultType": "vector", "result": %s}}`, text)
		}))
	})
	api.HandleFunc("/situation", func(_ http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		m.print("  "+r.FormValue("name"), total)
		total = cost{}
	})
	server := httptest.NewServer(api)
	defer server.Close()

	assert.NoError(m.b, program.Run(exec.Command(v.poller, "-url", server.URL, "-time", fmt.Sprint(end/1000))))
}

// BenchmarkQueries measures the dashboard Overview and the operator's polls, in the cluster and in a tenth of it.
func BenchmarkQueries(b *testing.B) {
	versions := []version{loadVersion(b, "this version", "../../..")}
	if *checkout != "" {
		versions = append(versions, loadVersion(b, *checkout, *checkout))
	}
	groups := load(b, "workload", "../../../rules/"+rules.Pattern).groups
	original := newOriginal(b, groups, listReads(b, groups, versions))
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // Otherwise, the garbage collector also uses all idle CPUs.

	for _, copies := range []int{(countCopies(b) + 9) / 10, countCopies(b)} {
		b.Run(fmt.Sprint(copies*modelContainers, "-containers"), func(b *testing.B) {
			var text strings.Builder
			m := meter{b, newEngine(), original.cluster(b, copies), original.read, tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)}
			for _, v := range versions {
				m.warmUp(v)
			}

			for b.Loop() {
				for _, v := range versions {
					fmt.Fprintf(m.table, "%s\tqueries\tCPU seconds\tslowest\tmillion samples\n", v.name)
					m.loadOverview(v, time.Hour)
					m.loadOverview(v, 24*time.Hour)
					m.poll(v)
				}
			}
			require.NoError(b, m.table.Flush())
			fmt.Print("\n", text.String()) // b.Log would truncate the table.
		})
	}
}
