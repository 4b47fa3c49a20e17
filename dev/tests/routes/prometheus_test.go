package routes_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strconv"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/textparse"
	"github.com/prometheus/prometheus/model/value"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/rules"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/util/teststorage"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// monitoring is Prometheus's storage and engine, with the rules of the set "workload".
type monitoring struct {
	t       *testing.T
	storage storage.AppendableV2
	query   rules.QueryFunc
	groups  []*rules.Group
	scraped map[string]labels.Labels
	unsent  []sentAlert
}

// sentAlert is an alert in Alertmanager's API.
type sentAlert struct {
	Labels      labels.Labels `json:"labels"`
	Annotations labels.Labels `json:"annotations"`
	StartsAt    time.Time     `json:"startsAt"`
	EndsAt      time.Time     `json:"endsAt"`
}

func newMonitoring(t *testing.T) *monitoring {
	db := teststorage.New(t)
	db.DisableCompactions()
	engine := promql.NewEngine(promql.EngineOpts{MaxSamples: 50_000_000, Timeout: time.Hour, EnableAtModifier: true})
	m := &monitoring{t: t, storage: db, query: rules.EngineQueryFunc(engine, db)}

	manager := rules.NewManager(&rules.ManagerOptions{
		ExternalURL: &url.URL{}, QueryFunc: m.query, AppendableV2: db, Context: t.Context(),
		Parser: parser.NewParser(parser.Options{}), NotifyFunc: m.notify,
	})
	for _, file := range []string{"requests", "workload", "alerts"} {
		groups, errs := manager.LoadGroups(time.Minute, labels.EmptyLabels(), "", nil, false, "../../../rules/by-workload/kernel-gossip-"+file+".rules.yml")
		require.Empty(t, errs)
		for _, key := range slices.Sorted(maps.Keys(groups)) {
			m.groups = append(m.groups, groups[key])
			for _, alert := range groups[key].AlertingRules() {
				alert.SetRestored(true) // Otherwise, the rule does not write ALERTS.
			}
		}
	}

	return m
}

func (m *monitoring) notify(_ context.Context, _ string, all ...*rules.Alert) {
	for _, a := range all {
		endsAt := a.ValidUntil
		if !a.ResolvedAt.IsZero() {
			endsAt = a.ResolvedAt
		}
		m.unsent = append(m.unsent, sentAlert{a.Labels, a.Annotations, a.FiredAt, endsAt})
	}
}

// scrape stores the exporter's metrics, and marks the missing series as stale.
func (m *monitoring) scrape(families []*dto.MetricFamily, now time.Time) {
	var text bytes.Buffer
	for _, f := range families {
		_, err := expfmt.MetricFamilyToText(&text, f)
		require.NoError(m.t, err)
	}

	appender := m.storage.AppenderV2(m.t.Context())
	store := func(series labels.Labels, v float64) {
		_, err := appender.Append(0, series, 0, now.UnixMilli(), v, nil, nil, storage.AOptions{})
		require.NoError(m.t, err)
	}

	missing := m.scraped
	m.scraped = map[string]labels.Labels{}
	lines := textparse.NewPromParser(text.Bytes(), labels.NewSymbolTable(), false)
	for entry, err := lines.Next(); !errors.Is(err, io.EOF); entry, err = lines.Next() {
		require.NoError(m.t, err)
		if entry != textparse.EntrySeries {
			continue
		}

		var exposed labels.Labels
		lines.Labels(&exposed)
		series := labels.NewBuilder(exposed).Set("instance", node).Labels()
		_, _, v := lines.Series()

		store(series, v)
		m.scraped[series.String()] = series
		delete(missing, series.String())
	}

	for _, series := range missing {
		store(series, math.Float64frombits(value.StaleNaN))
	}
	require.NoError(m.t, appender.Commit())
}

// evaluateRules returns the alerts to send.
func (m *monitoring) evaluateRules(now time.Time) []sentAlert {
	m.unsent = nil
	for _, group := range m.groups {
		if now.Sub(start)%group.Interval() != 0 {
			continue
		}
		group.Eval(m.t.Context(), now)
		for _, r := range group.Rules() {
			require.NoError(m.t, r.LastError(), r.Name())
		}
	}
	return m.unsent
}

// RoundTrip responds to instant queries.
func (m *monitoring) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	if r.URL.Path != "/api/v1/query" {
		http.NotFound(w, r)
		return w.Result(), nil
	}

	seconds, err := strconv.ParseInt(r.FormValue("time"), 10, 64)
	assert.NoError(m.t, err)
	found, err := m.query(r.Context(), r.FormValue("query"), time.Unix(seconds, 0))
	assert.NoError(m.t, err, r.FormValue("query"))

	result, err := json.Marshal(append(promql.Vector{}, found...))
	fmt.Fprintf(w, `{"status":"success","data":{"resultType":"vector","result":%s}}`, result)

	return w.Result(), err
}
