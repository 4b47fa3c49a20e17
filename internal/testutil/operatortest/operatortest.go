// Package operatortest runs the operator in memory. Its intake, sinks, poller, store and metrics are real. The API server
// is modeled, and has no Events. The test takes the controller's place, and decides when each step runs.
package operatortest

import (
	"bytes"
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/apitest"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/exporterstest"
	"github.com/kernel-gossip/kernel-gossip/operator/controller"
	"github.com/kernel-gossip/kernel-gossip/operator/enrich"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
	poll "github.com/kernel-gossip/kernel-gossip/operator/prometheus"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
)

// Options has the operator's clock, and its optional sources of data.
type Options struct {
	Now        func() time.Time
	Prometheus http.RoundTripper
	Records    exporterstest.Reader
}

// Operator is one run of the operator. To restart the operator, call Start again with the same API server.
type Operator struct {
	// Gatherer has the operator's metrics.
	prometheus.Gatherer

	t           *testing.T
	api         *apitest.Server
	store       *store.Kubernetes
	annotations *controller.BatchFilter
	intake      http.Handler
	poller      *poll.Poller // nil without Prometheus
}

// Start returns an operator that runs until the test ends.
func Start(t *testing.T, api *apitest.Server, options Options) *Operator {
	now := options.Now
	log := slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
	registry := prometheus.NewRegistry()
	o := &Operator{Gatherer: registry, t: t, api: api}

	o.store = store.NewKubernetes(t.Context(), api, store.Options{TeamLabel: owner.TeamLabel, Metrics: store.NewMetrics(registry), Now: now, Logger: log})
	o.store.UseCache(api)
	if options.Records != nil {
		o.store.UseExporters(options.Records.Visit)
	}

	o.annotations = &controller.BatchFilter{Next: o.store, API: api, TeamLabel: owner.TeamLabel, Now: now, Logger: log}
	o.store.UseBudgets(o.annotations.BudgetOf)
	o.store.UseLatencySensitivity(o.annotations.IsLatencySensitive)
	o.store.UseTeams(o.annotations.TeamOf)

	restarts := enrich.NewRestarts(o.annotations, nil, now, registry, log)
	o.intake = intake.New(restarts, intake.Options{Reported: o.store.Reported, Now: now, Logger: log}).Handler()

	if options.Prometheus != nil {
		o.poller = o.newPoller(options, log)
		o.store.UseWeeks(o.poller.Week)
	}
	return o
}

// newPoller returns a poller that ignores the firing alerts, so that a test can tell both routes apart.
func (o *Operator) newPoller(options Options, log *slog.Logger) *poll.Poller {
	client, err := poll.NewClientWithOptions("http://prometheus.test", poll.ClientOptions{Transport: options.Prometheus, Timeout: time.Hour})
	require.NoError(o.t, err)

	return poll.New(poll.Options{
		Client: client, Now: options.Now, Logger: log,
		Alerts: func(context.Context, []poll.Alert) error { return nil },
		Workloads: func(ctx context.Context) ([]*v1alpha1.WorkloadWhisper, error) {
			found, err := o.store.Findings(ctx)
			return found.Workloads, err
		},
	})
}

// ReceiveEvent accepts an event that is not part of a report.
func (o *Operator) ReceiveEvent(e event.Event) {
	body, err := json.Marshal(e)
	require.NoError(o.t, err)
	o.post(intake.PathEBPF, body)
}

// ReceiveAlerts accepts the body of a request that Prometheus sends to an Alertmanager.
func (o *Operator) ReceiveAlerts(body []byte) { o.post(intake.PathPrometheus, body) }

func (o *Operator) post(path string, body []byte) {
	response := o.serve(path, body)
	require.Less(o.t, response.Code, http.StatusMultipleChoices, response.Body.String())
}

func (o *Operator) serve(path string, body []byte) *httptest.ResponseRecorder {
	request := httptest.NewRequestWithContext(o.t.Context(), http.MethodPost, path, bytes.NewReader(body))
	request.Header.Set("Content-Type", "application/json")

	response := httptest.NewRecorder()
	o.intake.ServeHTTP(response, request)
	return response
}

// Poll reads the workloads' metrics from Prometheus, and updates the findings whose values have changed.
func (o *Operator) Poll() { Poll(o.t, o.poller, o.store) }

// Reconcile updates the finding about a workload's container, and returns the time until the next check.
func (o *Operator) Reconcile(c finding.Container) time.Duration {
	wait, err := o.store.ReconcileWorkload(o.t.Context(), c)
	require.NoError(o.t, err)
	return wait
}

// Findings returns all stored findings.
func (o *Operator) Findings() store.Findings {
	found, err := o.store.Findings(o.t.Context())
	require.NoError(o.t, err)
	return found
}

// Settle does what the controllers do after a change. It updates the findings of the workloads that have a finding
// about a pod, and copies their limits into the findings of the replicas.
func (o *Operator) Settle() {
	done := map[finding.Container]bool{}
	for _, w := range o.Findings().Whispers {
		if c, ok := finding.LimitedIn(w); ok && !done[c] {
			done[c] = true
			o.Reconcile(c)
		}
	}

	for _, w := range o.Findings().Whispers {
		changed, err := o.store.ShareLimit(o.t.Context(), w)
		require.NoError(o.t, err)
		if changed {
			require.NoError(o.t, o.store.ApplyStatus(o.t.Context(), w))
		}
	}
}
