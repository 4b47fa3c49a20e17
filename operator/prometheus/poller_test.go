package prometheus

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

// mock responds as Prometheus does, with the metrics of one Deployment.
type mock struct {
	limit, enough, hours float64 // A limit of 0 means that Prometheus has no data.
	status               int     // HTTP status of the response
	warning              string
	rules                string
}

func (m *mock) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if m.status != 0 {
		w.WriteHeader(m.status)
		return
	}
	if strings.HasSuffix(r.URL.Path, "/rules") {
		fmt.Fprint(w, m.rules)
		return
	}
	type sample struct {
		Metric map[string]string `json:"metric"`
		Value  [2]any            `json:"value"`
	}
	result := []sample{}
	put := func(v float64, more ...string) {
		l := map[string]string{"namespace": "shop", "workload": "web", "workload_kind": "Deployment", "container": "app"}
		for i := 0; i < len(more); i += 2 {
			l[more[i]] = more[i+1]
		}
		result = append(result, sample{l, [2]any{1, fmt.Sprint(v)}})
	}
	switch q := r.FormValue("query"); {
	case m.limit == 0:
	case strings.HasPrefix(q, "count by"):
		put(3)
	case strings.Contains(q, "_limit_enough_"):
		put(m.enough, "budget", "0.01")
	case strings.Contains(q, "_limit_costly_"):
		put(0.2)
	case strings.Contains(q, "_untold_periods_total"):
		put(0)
	case strings.Contains(q, ":ended"):
	case strings.HasPrefix(q, "min by"):
		put(m.limit)
	case strings.Contains(q, "observed_hours") && !strings.Contains(q, "week_covered"):
		put(m.hours)
	case strings.HasPrefix(q, "ALERTS") && !strings.Contains(m.rules, "alerts"):
		put(1, "alertname", "CPUThrottlingHigh", "pod", "web-0", "alertstate", "firing")
	}
	answer := map[string]any{"status": "success", "data": map[string]any{"resultType": "vector", "result": result}}
	if m.warning != "" {
		answer["warnings"] = []string{m.warning}
	}
	_ = json.NewEncoder(w).Encode(answer)
}

// bed polls a mock Prometheus once per simulated interval, and counts the changes of the only
// finding.
type bed struct {
	*testing.T
	mock
	poller  *Poller
	dir     *store.Directory
	now     time.Time
	phase   string
	changes int
	alerts  []Alert
}

func newBed(t *testing.T) *bed {
	b := &bed{T: t, now: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)}
	b.mock = mock{limit: 0.2, enough: 1, hours: 30, rules: `{"status":"success","data":{"groups":[]}}`}
	var err error
	b.dir, err = store.OpenDirectory(t.Context(), t.TempDir(), store.Options{Now: func() time.Time { return b.now }})
	require.NoError(t, err)
	t.Cleanup(func() { _ = b.dir.Close() })
	b.start()
	return b
}

// start creates a new Poller, as a restart of the operator does.
func (b *bed) start() {
	server := httptest.NewServer(&b.mock)
	b.Cleanup(server.Close)
	client, err := NewClient(server.URL, "")
	require.NoError(b, err)
	client.client.(*requester).pause = 0 // the minutes are simulated
	b.poller = New(Options{
		Client: client, Workloads: b.workloads, Registerer: prometheus.NewRegistry(), Logger: slog.New(slog.DiscardHandler), Now: func() time.Time { return b.now },
		Alerts: func(_ context.Context, firing []Alert) error { b.alerts = firing; return nil },
	})
	b.dir.UseWeeks(b.poller.Week)
}

func (b *bed) workloads(ctx context.Context) ([]*v1alpha1.WorkloadWhisper, error) {
	f, err := b.dir.Findings(ctx)
	return f.Workloads, err
}

// pass polls for the given number of minutes. If the callback step is not nil, it is called once
// per minute.
func (b *bed) pass(minutes int, step func(minute int)) {
	for i := range minutes {
		if step != nil {
			step(i)
		}
		if b.now.Truncate(b.poller.Interval).Equal(b.now) {
			b.poller.Poll(b.Context(), func(c finding.Container) {
				_, err := b.dir.ReconcileWorkload(b.Context(), c)
				require.NoError(b, err)
			})
		}
		require.NoError(b, b.dir.Reconcile(b.Context(), finding.Retention{}))
		b.now = b.now.Add(time.Minute)
		phase := ""
		if w := b.finding(); w != nil {
			phase = string(w.Spec.Finding) + " " + string(w.Status.Phase)
		}
		if phase != b.phase {
			b.phase, b.changes = phase, b.changes+1
		}
	}
}

func (b *bed) finding() *v1alpha1.WorkloadWhisper {
	all, err := b.workloads(b.Context())
	require.NoError(b, err)
	if len(all) == 0 {
		return nil
	}
	return all[0]
}

// A finding ends only after a successful query has shown the change.
func TestFindings(t *testing.T) {
	b := newBed(t)
	b.pass(1, nil)
	assert.Equal(t, "LimitTooLow Active", b.phase)

	b.changes = 0
	b.pass(200, func(int) { b.status = http.StatusBadGateway })
	b.status = 0
	b.pass(30, func(int) { b.limit = 0 }) // Prometheus has lost its data.
	b.limit = 0.2
	b.pass(10, nil)
	b.pass(30, func(int) { b.warning, b.limit = "a store is unreachable", 5 })
	b.warning, b.limit = "", 0.2
	b.pass(30, func(i int) { b.enough = []float64{0.23, 0.21}[i%2] })                             // The value oscillates around the threshold.
	b.pass(30, func(i int) { b.enough, b.hours = []float64{1, 0.1}[i%2], []float64{30, 1}[i%2] }) // Two replicas of Prometheus respond in turn, and one has only an hour of data.
	b.enough, b.hours = 1, 30
	b.start()
	b.pass(10, nil)
	assert.Zero(t, b.changes)
	assert.Equal(t, "LimitTooLow Active", b.phase)

	b.enough = 0.2 // The load has decreased.
	b.pass(1, nil)
	assert.Equal(t, "LimitTooLow Resolved", b.phase)
}

func TestLimitComesFromExporters(t *testing.T) {
	b := newBed(t)
	b.pass(5, nil)
	assert.Equal(t, "1000m", b.finding().Status.Columns.SetTo)

	b.limit = 1
	b.pass(1, nil)
	assert.Equal(t, "LimitTooLow Resolved", b.phase)
	require.Len(t, b.finding().Status.Changes, 1)

	b.limit = 2
	b.pass(1, nil)
	assert.Len(t, b.finding().Status.Changes, 1, "Prometheus is not queried for a resolved finding")
}

// A server without rules provides its alerts as the series ALERTS. A failed query resolves no
// alert. An alert that is pending again after a restart of Prometheus still counts as firing.
func TestAlerts(t *testing.T) {
	b := newBed(t)
	b.pass(1, nil)
	require.Len(t, b.alerts, 1)
	assert.Equal(t, "CPUThrottlingHigh", b.alerts[0].Labels["alertname"])
	assert.NotContains(t, b.alerts[0].Labels, "alertstate")

	rule := `{"status":"success","data":{"groups":[{"rules":[{"alerts":[{"state":%q,"activeAt":"2026-03-01T11:00:00Z","labels":{"alertname":"Slow","pod":"web-0"}}]}]}]}}`
	b.rules = fmt.Sprintf(rule, "pending")
	b.pass(1, nil)
	assert.Empty(t, b.alerts)
	b.rules = fmt.Sprintf(rule, "firing")
	b.pass(1, nil)
	require.Len(t, b.alerts, 1)
	assert.Equal(t, 11, b.alerts[0].Since.Hour())
	b.status = http.StatusBadGateway
	b.pass(5, nil)
	assert.Len(t, b.alerts, 1)
	b.status, b.rules = 0, fmt.Sprintf(rule, "pending")
	b.pass(1, nil)
	assert.Len(t, b.alerts, 1)
	b.rules = `{"status":"success","data":{"groups":[{"rules":[{"alerts":[]}]}]}}`
	b.pass(1, nil)
	assert.Empty(t, b.alerts)
}

func TestMissingSeriesResolveAFindingOnlyAfterHours(t *testing.T) {
	c := finding.Container{Workload: owner.NewRef("shop", "Deployment", "web"), Name: "app"}
	began := time.Now()
	w := weeks{c: {&verdict.Week{}, began}}

	w.keepMissing(c, w[c], began)
	w.keepMissing(c, w[c], began.Add(goneAfter-time.Minute))
	assert.True(t, w[c].IsUnknown)

	w.keepMissing(c, w[c], began.Add(goneAfter))
	assert.Nil(t, w[c].Week)
}

// An earlier release recommended a lower limit after a day. Such a finding ends with the first poll.
func TestALowerLimitWithoutAWeekIsWithdrawn(t *testing.T) {
	b := newBed(t)
	b.limit, b.enough = 4, 1
	b.dir.UseWeeks(func(finding.Container) *verdict.Week {
		return &verdict.Week{ReadAt: b.now, Kind: "Deployment", MayLower: true, Evidence: v1alpha1.WorkloadEvidence{CPULimitCores: new(4.0), NeededCPULimitCores: new(1.0), ObservedHours: new(25.0)}}
	})
	_, err := b.dir.ReconcileWorkload(t.Context(), finding.Container{Workload: owner.NewRef("shop", "Deployment", "web"), Name: "app"})
	require.NoError(t, err)

	b.start()
	b.pass(1, nil)
	assert.Equal(t, "LimitTooHigh Resolved", b.phase)
	b.pass(5, nil)
	assert.Equal(t, "LimitTooHigh Resolved", b.phase)
}
