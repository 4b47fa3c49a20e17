package view

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"math"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kernel-gossip/kernel-gossip/exporter/verdict"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/record"
	"github.com/kernel-gossip/kernel-gossip/exporter/reported"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/live"
)

var pageStart = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// sample returns the sample taken n seconds after start. It has four containers: one that is
// throttled but looks idle, one that is not throttled, one without values, and one that was
// removed.
func sample(n int) *sampler.Snapshot {
	at := pageStart.Add(time.Duration(n) * time.Second)
	limit := &cgroup.CPULimit{Quota: 50 * time.Millisecond, Period: 100 * time.Millisecond}
	return &sampler.Snapshot{
		At: at, Window: time.Minute, SyscallNames: []string{"read", "futex", "other"},
		Probes: []bpf.Status{{Probe: bpf.ProbeThrottle, Reason: "no BTF", Lost: "the durations"}},
		Containers: []sampler.Container{
			{Namespace: "shop", Pod: "cart-1", Container: "app", Group: cgroup.Group{ID: 1, Path: "/kubepods/it's"}, CPUs: 2,
				CPU: &cgroup.CPUStat{At: at, HasUsage: true, HasBandwidth: true, Usage: time.Duration(n) * 480 * time.Millisecond,
					Periods: uint64(10 * n), Throttled: uint64(9 * n), ThrottledTime: time.Duration(n) * time.Second},
				Limit: limit, Throttling: &sampler.Throttling{Window: time.Minute, Periods: 600, Throttled: 552, ThrottledTime: time.Minute},
				Reported: []reported.Usage{{Source: reported.SourceKubelet, Cores: 0.24, At: at.Add(-7 * time.Second), Window: 15 * time.Second}},
				Gap:      &sampler.GapParts{Used: new(0.25), Demand: new(1.2)}, Syscalls: []uint64{3, 1234, 0},
				Memory: sampler.Memory{
					Stat: &cgroup.MemoryStat{WorkingSet: 96 << 20, Usage: 3 << 30, Limit: 512},
					Counts: &cgroup.MemoryCounts{Group: cgroup.MemoryEvents{
						Count: [cgroup.MemoryEventKinds]uint64{cgroup.EventMax: 41}, Known: [cgroup.MemoryEventKinds]bool{cgroup.EventMax: true}}},
					Pressure: &cgroup.Pressure{IO: cgroup.Stall{Some: 1234 * time.Millisecond, HasSome: true}},
				},
				Security: &sampler.Security{Security: bpf.Security{
					Counts: [bpf.SecurityEvents]uint64{bpf.SecurityPtrace: 3},
					Last: map[bpf.SecurityEvent]bpf.SecurityEvidence{bpf.SecurityPtrace: {
						PID: 77, Comm: "gdb", Binary: "/usr/bin/gdb", Ancestry: []string{"sh", "<b>"}, Detail: "ATTACH to 1"}},
				}},
				Network: &sampler.Network{HasOverflows: true, Network: bpf.Network{
					SegmentsSent: 2000, Retransmits: 146, Connections: 30, AcceptOverflows: 10, Drops: [bpf.DropReasonCount]uint64{3: 77}}},
				Denied: &bpf.Histogram{Buckets: [bpf.HistogramBuckets]uint64{17: 1, 18: 9}, Sum: time.Second}},
			{Namespace: "shop", Pod: "web-1", Container: "app", Group: cgroup.Group{ID: 2}, Limit: limit,
				CPU:      &cgroup.CPUStat{At: at, HasUsage: true, HasBandwidth: true},
				Reported: []reported.Usage{{Source: reported.SourceKubelet, Cores: 0.3}},
				Gap:      &sampler.GapParts{Used: new(0.3), Demand: new(0.31)}},
			{Namespace: "shop", Pod: "unknown-1", Container: "app", Group: cgroup.Group{ID: 3}},
			{Namespace: "shop", Pod: "gone-1", Container: "app", Group: cgroup.Group{ID: 4, Gone: at}},
		},
	}
}

// server is a test server that serves the current Snapshot. Its tick method publishes the next
// sample.
type server struct {
	*httptest.Server
	page *Page
	snap atomic.Pointer[sampler.Snapshot]
	n    int
	stop func() // ends the live views
}

func newServer(t *testing.T) *server {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	s := &server{stop: stop}
	var err error
	s.page, err = NewPage(ctx, PageConfig{Snapshot: s.snap.Load, MetricsPath: "/metrics", Node: "node-1", CgroupMount: "/sys/fs/cgroup", Log: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	s.page.live.Every = 0
	s.Server = httptest.NewServer(s.page)
	t.Cleanup(s.Close)
	return s
}

func (s *server) tick() {
	s.n++
	s.set(sample(s.n))
}

func (s *server) set(snap *sampler.Snapshot) {
	new(verdict.Judge).Decide(snap)
	s.snap.Store(snap)
	s.page.Observe(snap)
}

func (s *server) ask(path, accept string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(http.MethodGet, path, http.NoBody), httptest.NewRecorder()
	r.Header.Set("Accept", accept)
	s.page.ServeHTTP(w, r)
	return w
}

func (s *server) get(path string) string { return s.ask(path, "text/html").Body.String() }

func TestListIsCompleteWithoutScript(t *testing.T) {
	s := newServer(t)
	assert.Contains(t, s.get("/"), "Nothing has been sampled yet.")
	for range 3 {
		s.tick()
	}
	body := s.get("/")
	assert.Equal(t, s.page.live.Policy(), s.ask("/", "").Header().Get("Content-Security-Policy"))
	assert.NotContains(t, s.page.live.Policy(), "unsafe")
	for _, want := range []string{"node-1", "92%", "250m", "960ms/s", "3 of 3 containers", "the durations: no BTF", `http-equiv="refresh"`, "container?container=app&amp;namespace=shop&amp;pod=cart-1"} {
		assert.Contains(t, body, want)
	}
	assert.NotContains(t, body, "gone-1")
	for path, status := range map[string]int{
		"/": 200, "/page.css": 200, "/page.js": 200, "/container?namespace=shop&pod=cart-1&container=app": 200,
		"/list.html": 404, "/container/x": 404, "/container?container=none": 404, "/nothing": 404,
	} {
		assert.Equal(t, status, s.ask(path, "").Code, path)
	}
	assert.HTTPStatusCode(t, s.page.ServeHTTP, http.MethodPost, "/", nil, http.StatusMethodNotAllowed)
}

func TestPageSort(t *testing.T) {
	s := newServer(t)
	s.tick()
	for query, want := range map[string][]string{
		"":                          {"cart-1", "web-1", "unknown-1"}, // by impact
		"sort=gap&order=asc":        {"web-1", "cart-1", "unknown-1"}, // the container without a value stays last
		"sort=share":                {"web-1", "cart-1", "unknown-1"},
		"sort=name":                 {"cart-1", "unknown-1", "web-1"},
		"sort=name&order=desc":      {"web-1", "unknown-1", "cart-1"},
		"sort=%3Cscript%3E&order=x": {"cart-1", "web-1", "unknown-1"}, // invalid parameters select the default order
	} {
		body := s.get("/?" + query)
		var at []int
		for _, pod := range want {
			at = append(at, strings.Index(body, pod+" <b>"))
		}
		assert.IsIncreasing(t, at, query)
		assert.NotContains(t, at, -1, query)
		assert.Equal(t, 1, strings.Count(body, "aria-sort="), query)
		assert.NotContains(t, body, "<script>")
	}
}

// The table shortens a container's ID. The URL and the evidence page use the full ID.
func TestLongNames(t *testing.T) {
	s := newServer(t)
	snap, path := sample(1), "/docker/"+strings.Repeat("0123456789ab", 6)[:64]
	snap.Containers = []sampler.Container{{Container: path, Group: cgroup.Group{ID: 100}}}
	s.set(snap)
	body := s.get("/")
	assert.Contains(t, body, "<b>/docker/0123456789ab</b>")
	address := "container?container=" + url.QueryEscape(path)
	assert.Contains(t, body, address)
	assert.Contains(t, s.get("/"+address), "<h1>"+path+"</h1>")
}

// The server is throttled far less than cart-1, but its requests are delayed.
func TestPagesBeginWithTheImpact(t *testing.T) {
	s := newServer(t)
	snap := sample(1)
	web := &snap.Containers[1]
	web.Throttling = &sampler.Throttling{Window: time.Minute, Periods: 100, Throttled: 12}
	web.RequestsHarmed = true
	web.Latency = &sampler.Latency{Requests: event.Requests{SlowestSeconds: new(0.17), SlowestThrottledSeconds: new(0.129)}}
	s.set(snap)

	assert.Regexp(t, `(?s)3 containers, 2 throttled, 1 harmed.*web-1.*class="hot">latency &#43;129ms.*cart-1.*none measured`, s.get("/"))
	assert.Regexp(t, `<main id="live">\s*<p class="verdict"><b class="hot">Impact: latency &#43;129ms.*slowest 1%`, s.get("/container?namespace=shop&pod=web-1&container=app"))
}

func TestNoLowerLimitIsSuggested(t *testing.T) {
	lower := whatif.Prediction{Outcome: whatif.Predicted, Cores: 0.3}
	s := limitSection(&sampler.Container{
		WhatIf: &whatif.Result{Outcome: whatif.Predicted, Cores: 2, Recommended: 0.3, AtRecommended: lower, At: []whatif.Prediction{lower}},
		Needed: &sampler.LimitNeeded{Phases: whatif.Phases{Startup: 0.3, Running: 0.1}},
	})

	require.Len(t, s.Facts, 1)
	assert.Equal(t, "at 2000m", s.Facts[0].Name)
}

func TestRound(t *testing.T) {
	for want, d := range map[string]time.Duration{
		"0 ns": 0, "970 ns": 973, "1.23 µs": 1234, "20 ms": 20 * time.Millisecond, "24.87 ms": 24871 * time.Microsecond,
		"1 s": time.Second, "100.5 s": 100500 * time.Millisecond, "2 min 5 s": 125 * time.Second, "3 h 12 min": 3*time.Hour + 12*time.Minute + 40*time.Second, "2 d 1 h": 49 * time.Hour,
	} {
		assert.Equal(t, want, formatDuration(d))
	}
}

func TestManyContainers(t *testing.T) {
	s := newServer(t)
	snap := sample(1)
	for i := range 2 * maxRows {
		snap.Containers = append(snap.Containers, sampler.Container{Container: "/" + strings.Repeat("x", i+1), Group: cgroup.Group{ID: cgroup.ID(100 + i)}})
	}
	s.set(snap)
	body := s.get("/?sort=name")
	assert.Equal(t, maxRows, strings.Count(body, `scope="row"`))
	assert.Contains(t, body, "./?all=1&amp;order=asc&amp;sort=name")
	assert.Equal(t, 2*maxRows+3, strings.Count(s.get("/?all=1"), `scope="row"`))
}

func TestEvidence(t *testing.T) {
	s := newServer(t)
	for range 4 {
		s.tick()
	}
	body := s.get("/container?namespace=shop&pod=cart-1&container=app")
	for _, want := range []string{
		"Reported usage is 48% of the limit.", "throttled in 92% of its CPU periods", "552 of 600 periods", "nr_periods 40, nr_throttled 36",
		"kubelet, mean of 15 s that ended 7 s before this sample", "1200m", "futex", "1234",
		`cat &#39;/sys/fs/cgroup/kubepods/it&#39;\&#39;&#39;s/cpu.stat&#39;`, "peak 480m", "has no cpu.stat.local",
		"96.0 MiB", "3.0 GiB", "512 B", "<dt>event max</dt><dd>41 ", "1.23 s <small>io.pressure",
		"<dd>146 <small>7.3% of those sent", "<dd>10 <small>25.0% of the connections", "packets dropped, socket_rcvbuff",
		"<dt>ptrace</dt><dd>3 ", "last by /usr/bin/gdb (gdb, pid 77, uid 0), child of sh of &lt;b&gt;: ATTACH to 1", "executed no file on an overlayfs", "<dd>0 <small>0.0% of the connections",
	} {
		assert.Contains(t, body, want)
	}
	assert.Less(t, strings.Index(body, "futex"), strings.Index(body, "<dt>read"), "the most frequent call comes first")

	assert.NotContains(t, body, "event oom", "the kernel does not report it")
	assert.NotContains(t, body, "io, all")

	body = s.get("/container?namespace=shop&pod=unknown-1&container=app")
	for _, want := range []string{"cpu.max could not be read", "cpu.stat could not be read", "the first value takes", "memory: the", "network: the", "security: the", "pressure: this requires"} {
		assert.Contains(t, body, want)
	}
	assert.Contains(t, s.get("/container?container=none"), "does not exist on this machine")
}

// viewer is one live view.
type viewer struct {
	status int
	header http.Header
	events *bufio.Reader
	leave  func()
}

func (s *server) stream(t *testing.T, path string) viewer {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.URL+path, http.NoBody)
	require.NoError(t, err)
	req.Header.Set("Accept", "text/event-stream")
	resp, err := http.DefaultClient.Do(req)
	require.NoError(t, err)
	leave := func() { resp.Body.Close() }
	t.Cleanup(leave)
	return viewer{resp.StatusCode, resp.Header, bufio.NewReader(resp.Body), leave}
}

// readEvent returns the data of the next event.
func readEvent(t *testing.T, r *bufio.Reader) string {
	t.Helper()
	var data []string
	for {
		line, err := r.ReadString('\n')
		require.NoError(t, err)
		line = strings.TrimSuffix(line, "\n")
		if line == "" {
			return strings.Join(data, "\n")
		}
		if d, ok := strings.CutPrefix(line, "data: "); ok {
			data = append(data, d)
		}
	}
}

func TestStream(t *testing.T) {
	s := newServer(t)
	s.tick()
	v := s.stream(t, "/?sort=used")
	assert.Equal(t, "text/event-stream", v.header.Get("Content-Type"))
	first := readEvent(t, v.events)
	assert.Contains(t, first, "03:04:06")
	assert.NotContains(t, first, "<!doctype", "only the part that changes")
	s.tick()
	assert.Contains(t, readEvent(t, v.events), "03:04:07")
}

func TestStreamsAreBounded(t *testing.T) {
	s := newServer(t)
	s.tick()
	open := make([]viewer, live.MaxViewers)
	for i := range open {
		open[i] = s.stream(t, "/")
		require.Equal(t, http.StatusOK, open[i].status)
		readEvent(t, open[i].events)
	}
	refused := s.stream(t, "/")
	assert.Equal(t, http.StatusServiceUnavailable, refused.status)
	assert.NotEmpty(t, refused.header.Get("Retry-After"))
	assert.Contains(t, s.get("/"), "cart-1", "the static page has no bound")

	// When a viewer disconnects, a new viewer can connect.
	open[0].leave()
	assert.Eventually(t, func() bool { return s.stream(t, "/").status == http.StatusOK }, 30*time.Second, 10*time.Millisecond)
}

func TestStreamsEndWithTheServer(t *testing.T) {
	s := newServer(t)
	events := s.stream(t, "/").events
	readEvent(t, events)
	s.stop()
	_, err := events.ReadByte()
	assert.ErrorIs(t, err, io.EOF)
}

// A container name must not be able to break out of its HTML element.
func FuzzHostileNames(f *testing.F) {
	for _, name := range []string{"<script>alert(1)</script>", `" onload="x`, "a\nevent: view\ndata: x", "a\rb", "\r\n\r\n", "javascript:alert(1)", "\x00", "日本"} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		if strings.TrimSpace(name) == "" || len(name) > 500 {
			return
		}
		name = strings.ToValidUTF8(name, "\uFFFD") // the sampler does the same with cgroup names
		snap := sample(1)
		snap.Containers = []sampler.Container{{Container: name, Group: cgroup.Group{ID: 1, Path: "/" + name}, Syscalls: []uint64{1}}}
		p, err := NewPage(t.Context(), PageConfig{Snapshot: func() *sampler.Snapshot { return snap }, CgroupMount: "/x", Log: slog.New(slog.DiscardHandler)})
		require.NoError(t, err)
		for _, path := range []string{"/", "/container?" + url.Values{"container": {name}}.Encode()} {
			r := httptest.NewRequest(http.MethodGet, path, nil)
			w := httptest.NewRecorder()
			p.ServeHTTP(w, r)
			body := w.Body.String()
			require.Equal(t, http.StatusOK, w.Code)
			assert.Equal(t, 1, strings.Count(body, "<script"), "only our own")
			assert.NotContains(t, body, "javascript:alert(1)\"")
		}
	})
}

func TestTrail(t *testing.T) {
	tr := newTrail()
	for n := range 70 {
		tr.observe(sample(n))
	}
	points := tr.pointsOf(1)
	require.Len(t, points, 60)
	assert.InDelta(t, 0.48, points[0].usedCores, 1e-9)
	assert.InDelta(t, 0.9, points[0].throttledShare, 1e-9)
	assert.InDelta(t, 0.24, points[0].reportedCores, 1e-9)
	assert.Empty(t, tr.pointsOf(3), "never read")
	assert.Empty(t, tr.pointsOf(4), "gone")

	c := drawChart(tr.pointsOf(2), nil, sample(69).At)
	assert.Empty(t, c.Throttled)
	assert.Empty(t, c.Limit, "a container without a limit has no limit line")

	// The cgroup is recreated, so its counters restart.
	recreated := sample(1)
	recreated.At = sample(70).At
	tr.observe(recreated)
	last := tr.pointsOf(1)[59]
	assert.True(t, math.IsNaN(last.usedCores), "not measured")
	c = drawChart(tr.pointsOf(1), nil, recreated.At)
	assert.Equal(t, 1, strings.Count(c.Used, "M"), "the line ends before the gap")
	assert.NotContains(t, c.Used+c.Area+c.Throttled+c.Reported, "NaN")

	tr.observe(sample(2))
	assert.Len(t, tr.pointsOf(1), 1, "the clock was set back")
}

func TestOneNamespace(t *testing.T) {
	s := newServer(t)
	snap := sample(1)
	snap.Containers = append(snap.Containers, sampler.Container{Namespace: "bank", Pod: "vault-1", Container: "app", Group: cgroup.Group{ID: 5}})
	s.set(snap)
	assert.Contains(t, s.get("/"), "vault-1")
	for _, accept := range []string{"text/html", "application/json"} {
		body := s.ask("/?namespace=shop", accept).Body.String()
		assert.Contains(t, body, "cart-1", accept)
		assert.NotContains(t, body, "vault-1", accept)
	}
	assert.Contains(t, s.get("/?namespace=shop"), "namespace=shop&amp;order=asc", "the column links keep the namespace")
	assert.Len(t, snap.Containers, 5, "the sample is unchanged")
}

// The evidence page shows the container's last half hour.
func TestHistory(t *testing.T) {
	s := newServer(t)
	const path = "/container?namespace=shop&pod=cart-1&container=app"
	recorded := record.New("node-1")
	s.page.Record = recorded.Record
	s.tick()
	recorded.Observe(sample(1))
	body := s.get(path)
	assert.NotContains(t, body, "Last 30 minutes", "nothing is recorded yet")
	for n := range 40 {
		recorded.Observe(sample(n + 2))
	}
	s.set(sample(42))
	body = s.get(path)
	assert.Contains(t, body, "Last 30 minutes in steps of 10 s: throttled in 4 of 4 steps, waited for a CPU in 0.")
	assert.Contains(t, body, `<path class="throttled" d="M234`)
	assert.NotContains(t, body, "NaN")
	assert.Contains(t, s.get("/container?namespace=shop&pod=web-1&container=app"), "throttled in 0 of 4")
}

func TestPageJSON(t *testing.T) {
	s := newServer(t)
	assert.Equal(t, http.StatusServiceUnavailable, s.ask("/", "application/json").Code)
	s.tick()
	want, err := json.Marshal(rankOf(sample(1)))
	require.NoError(t, err)
	assert.JSONEq(t, string(want), s.ask("/", "application/json").Body.String())
}

func TestPagesOfANamespaceHideOtherPods(t *testing.T) {
	snap := sample(1)
	cart := &snap.Containers[0]
	cart.Throttling.Waited = time.Minute
	cart.WaitedForGroups.Pods = time.Minute
	cart.WaitedFor = []sampler.Culprit{
		{Neighbour: sampler.Neighbour{Namespace: "bank", Pod: "vault-0", Container: "app"}, Time: 40 * time.Second},
		{Neighbour: sampler.Neighbour{Namespace: "shop", Pod: "reports-0", Container: "app"}, Time: 20 * time.Second},
	}
	page, err := NewPage(t.Context(), PageConfig{Snapshot: func() *sampler.Snapshot { return snap }, Log: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	get := func(target string) string {
		r := httptest.NewRequest(http.MethodGet, target, http.NoBody)
		r.Header.Set("Accept", "application/json")
		w := httptest.NewRecorder()
		page.ServeHTTP(w, r)
		return w.Body.String()
	}

	container := get("/container?namespace=shop&pod=cart-1&container=app")
	assert.Contains(t, container, "shop/reports-0/app")
	for _, text := range []string{container, get("/?namespace=shop")} {
		assert.Contains(t, text, "a pod in another namespace")
		assert.NotContains(t, text, "vault")
	}
	assert.Contains(t, get("/"), "bank/vault-0/app")
}

func TestVerdict(t *testing.T) {
	throttled := func(idle time.Duration, total *time.Duration) sampler.Container {
		return sampler.Container{Throttling: &sampler.Throttling{Periods: 100, Throttled: 92, ThrottledTime: 50 * time.Second, Idle: idle}, ThrottledIdle: total}
	}
	waiting := func(n sampler.Neighbour) sampler.Container {
		return sampler.Container{Throttling: &sampler.Throttling{}, WaitedFor: []sampler.Culprit{{Neighbour: n, Time: time.Minute}}, WaitedForGroups: sampler.WaitGroups{Pods: 80 * time.Second}}
	}
	const throttledSentence = "The container was throttled in 92% of its CPU periods."
	for _, tc := range []struct {
		name string
		of   sampler.Container
		want []string
	}{
		{"idle CPU", throttled(47*time.Second, new(time.Minute)), []string{throttledSentence, "The CPU was idle for 94% of the throttled time."}},
		{"in part", throttled(20*time.Second, new(time.Minute)), []string{throttledSentence, "Other workloads used the CPU for 60% of the throttled time."}},
		{"busy CPU", throttled(0, new(time.Minute)), []string{throttledSentence, "Other workloads used the CPU for 100% of the throttled time."}},
		{"not measured", throttled(0, nil), []string{throttledSentence}},
		{"a neighbour", waiting(sampler.Neighbour{Namespace: "ci", Pod: "build-1", Container: "make"}), []string{"The container has waited for a CPU. Most of the waiting (75%) was caused by a pod in another namespace."}},
		{"the node", waiting(sampler.Neighbour{Container: sampler.NodeNeighbour}), []string{"The container has waited for a CPU. Most of the waiting (75%) was caused by the node's own threads."}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			assert.Equal(t, tc.want, append(describeThrottling(&tc.of), describeNeighbors(&tc.of)...))
		})
	}
}

func TestThrottlingAtOtherLimits(t *testing.T) {
	predicted := func(cores, ratio float64) whatif.Prediction {
		return whatif.Prediction{Outcome: whatif.Predicted, Cores: cores, Ratio: ratio}
	}
	s := limitSection(&sampler.Container{WhatIf: &whatif.Result{
		Outcome: whatif.Predicted, Cores: 0.5, Measured: 0.3, Recommended: 1, AtRecommended: predicted(1, 0.01),
		At: []whatif.Prediction{{Outcome: whatif.KnifeEdge, Cores: 0.25}, predicted(0.75, 0.08), predicted(1, 0.01)},
	}})
	var got []string
	for _, f := range s.Facts {
		got = append(got, f.Name+": "+f.Value)
	}
	assert.Equal(t, []string{
		"recommended: 1000m", "at 500m: 30% of periods throttled", "at 750m: 8% of periods throttled", "at 1000m: 1% of periods throttled",
	}, got)
}

func TestTheReasonOfTheRecommendedLimit(t *testing.T) {
	for want, c := range map[string]sampler.Container{
		"is a step":             {WhatIf: &whatif.Result{Outcome: whatif.Saturated, Cores: 1, Recommended: 3.2, Step: true}},
		"higher than needed":    {WhatIf: &whatif.Result{Outcome: whatif.Saturated, Cores: 0.2, Recommended: 1.1}},
		"and 250m once it runs": {WhatIf: &whatif.Result{Recommended: 1.1}, Needed: &sampler.LimitNeeded{Phases: whatif.Phases{Startup: 1.1, Running: 0.25}}},
		"at most 1% of periods": {WhatIf: &whatif.Result{Outcome: whatif.Predicted, Cores: 0.2, Recommended: 0.4}},
	} {
		assert.Contains(t, fmt.Sprint(limitSection(&c).Facts), want)
	}
}
