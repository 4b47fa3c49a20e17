package dashboards_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/textparse"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/modeled"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/play"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/exporter/whisper"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/operatortest"
	findings "github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/prometheus"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
)

const fleetMinutes = 60

// phase applies from a minute of the hour.
type phase struct {
	modeled.Load
	from             int
	burstEvery       int // Requests are slow only for 4 seconds in this many minutes.
	restartsExporter bool
}

func (p phase) pausesAt(minute, second int) bool {
	return p.burstEvery > 0 && (minute%p.burstEvery != 1 || second >= 4)
}

// replicas are equal pods, each on its own node.
type replicas struct {
	count, from, until int
	phases             []phase
}

// fleet connects modeled servers to the real sampler, collectors, events, rules, poller and store.
type fleet struct {
	t       *testing.T
	scraper *modeled.Scraper
	series  map[string]play.Series
	events  []event.Event

	now    time.Time
	player *play.Player
	poller *prometheus.Poller
	store  *store.Directory
}

func recordFleet(t *testing.T, seed uint64, workloads map[string][]replicas) *fleet {
	scraper, err := modeled.NewScraper("production")
	require.NoError(t, err)

	f := &fleet{t: t, scraper: scraper, series: map[string]play.Series{}}
	for workload, groups := range workloads {
		for g, group := range groups {
			for i := range group.count {
				pod := fmt.Sprintf("%s-%d-%d", workload, g, i)
				random := rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(pod)))))
				f.runReplica(modeled.NewServer(workload, pod, atMinute(group.from), random), group)
			}
		}
	}
	slices.SortStableFunc(f.events, func(a, b event.Event) int { return a.About().Timestamp.Compare(b.About().Timestamp) })

	return f
}

func atMinute(minute int) time.Time { return time.Unix(60*int64(minute), 0).UTC() }

func (f *fleet) runReplica(server *modeled.Server, r replicas) {
	engine := whisper.NewEngine(whisper.DefaultConfig())
	current := r.phases[0]
	for minute := r.from; minute < cmp.Or(r.until, fleetMinutes); minute++ {
		if i := slices.IndexFunc(r.phases, func(p phase) bool { return p.from == minute }); i > 0 {
			current = r.phases[i]
			if current.restartsExporter {
				server.RestartExporter()
				engine = whisper.NewEngine(whisper.DefaultConfig())
			}
		}

		var snapshot *sampler.Snapshot
		for second := range 60 {
			load := current.Load
			if current.pausesAt(minute, second) {
				load.SlowShare = 0
			}
			snapshot = server.Serve(load)
			if second%10 == 9 {
				f.events = append(f.events, engine.Observe(withNeed(snapshot))...)
			}
		}
		f.scrape(withNeed(snapshot).Containers[0], minute+1)
	}
}

var isFleetMetric = regexp.MustCompile(`^kernel_gossip_(container_|cpu_|requests_|harm)`).MatchString

// withNeed adds a recommended limit, because the model has no demand from which the exporter could compute one.
func withNeed(snapshot *sampler.Snapshot) *sampler.Snapshot {
	const neededCores = 1.1

	c := snapshot.Containers[0]
	c.Needed = &sampler.LimitNeeded{Recommended: neededCores, Phases: whatif.Phases{Running: neededCores}}
	if cores, _ := c.LimitCores(); c.Verdict != nil && cores < neededCores {
		verdict := *c.Verdict
		verdict.LimitCores = cores
		verdict.NeededCores = neededCores
		c.Verdict = &verdict
	}

	completed := *snapshot
	completed.Containers = []sampler.Container{c}
	return &completed
}

func (f *fleet) scrape(c sampler.Container, minute int) {
	samples, err := f.scraper.Scrape(textparse.ParserOptions{}, time.Duration(minute)*time.Minute, c)
	require.NoError(f.t, err)

	for _, s := range samples {
		name := s.Metric.Get("__name__")
		if s.H != nil || !isFleetMetric(name) {
			continue
		}

		set := labels.NewBuilder(s.Metric).Set("instance", c.Pod).Labels()
		key := set.String()
		if _, known := f.series[key]; !known {
			f.series[key] = play.Series{Labels: set, Values: slices.Repeat([]parser.SequenceValue{{Omitted: true}}, fleetMinutes+1)}
		}
		f.series[key].Values[minute] = parser.SequenceValue{Value: s.F}
	}
}

// play evaluates rules, and starts an operator that reads their results.
func (f *fleet) play(files []string) {
	t := f.t
	r := play.Recording{Interval: time.Minute, Scrapes: fleetMinutes + 1}
	for _, s := range f.series {
		r.Series = append(r.Series, s)
	}
	player, err := play.OpenAtIntervals(t.Context(), r, files, time.Minute)
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, player.Close()) })
	f.player = player

	now := func() time.Time { return f.now }
	f.store, err = store.OpenDirectory(t.Context(), t.TempDir(), store.Options{Now: now})
	require.NoError(t, err)

	client, err := prometheus.NewClientWithOptions("http://prometheus.test", prometheus.ClientOptions{Transport: f, Timeout: time.Hour})
	require.NoError(t, err)
	f.poller = prometheus.New(prometheus.Options{
		Client: client, Now: now, Logger: slog.New(slog.DiscardHandler),
		Alerts: func(context.Context, []prometheus.Alert) error { return nil },
		Workloads: func(ctx context.Context) ([]*v1alpha1.WorkloadWhisper, error) {
			found, err := f.store.Findings(ctx)
			return found.Workloads, err
		},
	})
}

// RoundTrip responds to instant queries. It ignores deadlines, so that a slow machine changes no result.
func (f *fleet) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	if r.URL.Path != "/api/v1/query" {
		http.NotFound(w, r)
		return w.Result(), nil
	}

	seconds, err := strconv.ParseInt(r.FormValue("time"), 10, 64)
	assert.NoError(f.t, err)
	found, err := f.player.InstantAt(context.WithoutCancel(r.Context()), r.FormValue("query"), time.Unix(seconds, 0))
	assert.NoError(f.t, err, r.FormValue("query"))

	result, err := json.Marshal(found)
	fmt.Fprintf(w, `{"status":"success","data":{"resultType":"vector","result":%s}}`, result)

	return w.Result(), err
}

// runOperator delivers the events until a minute, polls once, and returns the impacts in the plugin's list.
func (f *fleet) runOperator(minute int) map[string]*v1alpha1.Impact {
	ctx := f.t.Context()
	for ; len(f.events) > 0 && !f.events[0].About().Timestamp.After(atMinute(minute)); f.events = f.events[1:] {
		e := f.events[0].(event.CPUThrottle)
		f.now = e.Timestamp
		require.NoError(f.t, f.store.Accept(ctx, f.poller.OmitOutlier(ctx, event.Signal{Head: e.Head, Source: event.SourceEBPF, CPU: &e.CPU})))

		if e.Resolved { // The controller reacts to the end of a pod's finding.
			c := findings.Container{Workload: owner.NewRef(e.Namespace, e.WorkloadKind, e.WorkloadName), Name: e.ContainerName}
			_, err := f.store.ReconcileWorkload(ctx, c)
			require.NoError(f.t, err)
		}
	}

	f.now = atMinute(minute)
	operatortest.Poll(f.t, f.poller, f.store)
	require.NoError(f.t, f.store.Reconcile(ctx, findings.Retention{}))
	found, err := f.store.Findings(ctx)
	require.NoError(f.t, err)

	list := map[string]*v1alpha1.Impact{}
	for _, s := range summary.All(found.Whispers, found.Workloads) {
		list[s.Name] = s.Impact
	}
	return list
}

// query returns the highest value of each workload.
func (f *fleet) query(expr string, minute int) map[string]float64 {
	found, err := f.player.InstantAt(f.t.Context(), "max by (workload) ("+expr+")", atMinute(minute))
	require.NoError(f.t, err)

	byWorkload := map[string]float64{}
	for _, s := range found {
		byWorkload[s.Metric.Get("workload")] = s.F
	}
	return byWorkload
}
