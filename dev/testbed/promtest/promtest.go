// Package promtest runs Prometheus's storage and engine inside a test, with the recommended rules. The test decides
// when Prometheus scrapes, and when it evaluates the rules.
package promtest

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/rules"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/util/teststorage"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// rulesDir is relative to a package in dev/tests.
const rulesDir = "../../../rules"

// Prometheus is also an http.RoundTripper, which responds to instant queries.
type Prometheus struct {
	// Storage accepts series that no collector exposes.
	Storage storage.AppendableV2
	// Schedule has a time of evaluation for some groups of rules, by name. The other groups are due at multiples of their interval.
	Schedule map[string]time.Time

	t       *testing.T
	query   rules.QueryFunc
	groups  []*rules.Group
	targets map[string]target // by instance
	unsent  []Alert
}

// Alert is an alert in Alertmanager's API.
type Alert struct {
	Labels      labels.Labels `json:"labels"`
	Annotations labels.Labels `json:"annotations"`
	StartsAt    time.Time     `json:"startsAt"`
	EndsAt      time.Time     `json:"endsAt"`
}

// New returns a Prometheus without data.
func New(t *testing.T) *Prometheus {
	db := teststorage.New(t)
	db.DisableCompactions()
	engine := promql.NewEngine(promql.EngineOpts{MaxSamples: 50_000_000, Timeout: time.Hour, EnableAtModifier: true})
	p := &Prometheus{Storage: db, t: t, query: rules.EngineQueryFunc(engine, db), targets: map[string]target{}}

	manager := rules.NewManager(&rules.ManagerOptions{
		ExternalURL: &url.URL{}, QueryFunc: p.query, AppendableV2: db, Context: t.Context(),
		Parser: parser.NewParser(parser.Options{}), NotifyFunc: p.notify,
	})
	for _, file := range listRuleFiles(t) {
		groups, errs := manager.LoadGroups(time.Minute, labels.EmptyLabels(), "", nil, false, file)
		require.Empty(t, errs)

		for _, key := range slices.Sorted(maps.Keys(groups)) {
			p.groups = append(p.groups, groups[key])
			for _, alert := range groups[key].AlertingRules() {
				alert.SetRestored(true) // Otherwise, the rule does not write ALERTS.
			}
		}
	}

	return p
}

// listRuleFiles puts the alerts last, because they read the records of all other files.
func listRuleFiles(t *testing.T) []string {
	alerts := filepath.Join(rulesDir, "kernel-gossip-alerts.rules.yml")
	files, err := filepath.Glob(filepath.Join(rulesDir, "*.rules.yml"))
	require.NoError(t, err)

	records := slices.DeleteFunc(files, func(file string) bool { return file == alerts })
	return append(records, alerts)
}

func (p *Prometheus) notify(_ context.Context, _ string, all ...*rules.Alert) {
	for _, a := range all {
		endsAt := a.ValidUntil
		if !a.ResolvedAt.IsZero() {
			endsAt = a.ResolvedAt
		}
		p.unsent = append(p.unsent, Alert{a.Labels, a.Annotations, a.FiredAt, endsAt})
	}
}

// EvaluateRules evaluates the groups that are due in this second, and returns the alerts to send.
func (p *Prometheus) EvaluateRules(now time.Time) []Alert {
	p.unsent = nil
	for _, group := range p.groups {
		secondsSinceScheduled := now.Unix() - p.Schedule[group.Name()].Unix()
		if secondsSinceScheduled%int64(group.Interval().Seconds()) != 0 {
			continue
		}

		group.Eval(p.t.Context(), now)
		for _, r := range group.Rules() {
			require.NoError(p.t, r.LastError(), r.Name())
		}
	}
	return p.unsent
}

// Query evaluates an instant query.
func (p *Prometheus) Query(expr string, at time.Time) promql.Vector {
	found, err := p.query(p.t.Context(), expr, at)
	assert.NoError(p.t, err, expr)
	return found
}

func (p *Prometheus) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	if r.URL.Path != "/api/v1/query" {
		http.NotFound(w, r)
		return w.Result(), nil
	}

	seconds, err := strconv.ParseInt(r.FormValue("time"), 10, 64)
	assert.NoError(p.t, err)
	found := p.Query(r.FormValue("query"), time.Unix(seconds, 0))

	result, err := json.Marshal(append(promql.Vector{}, found...))
	fmt.Fprintf(w, `{"status":"success","data":{"resultType":"vector","result":%s}}`, result)

	return w.Result(), err
}
