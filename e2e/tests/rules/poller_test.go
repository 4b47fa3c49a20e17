package rules_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/prometheus/promql"
	promrules "github.com/prometheus/prometheus/rules"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	polled "github.com/kernel-gossip/kernel-gossip/operator/prometheus"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// A pod that always has backlog at 200m is replaced by one at 1000m, which has none until minute 40.
func TestBacklogAtAnEarlierLimitIsNotReported(t *testing.T) {
	load := "load 1m\n"
	add := func(pod, values string, limit, recommended float64, untold, known string) {
		of := fmt.Sprintf(`namespace="shop",pod=%q,container="app",instance="node-1"`, pod)
		workload := of + `,workload="web",workload_kind="Deployment"`
		load += fmt.Sprintf("  kernel_gossip_container_info{%s} "+values+"\n", workload, 1.0)
		load += fmt.Sprintf("  kernel_gossip_cpu_limit_cores{%s} "+values+"\n", of, limit)
		load += fmt.Sprintf("  kernel_gossip_cpu_recommended_limit_cores{%s} "+values+"\n", of, recommended)
		load += fmt.Sprintf("  kernel_gossip_cpu_limit_untold_periods_total{%s,phase=\"running\"} %s\n", workload, untold)
		load += fmt.Sprintf("  kernel_gossip_cpu_limit_needed_cores_count{%s,phase=\"running\"} %s\n", workload, known)
	}
	add("old", "%gx19 stale", 0.2, 1, "0+600x19 stale", "0x19 stale")
	add("new", "_x20 %gx40", 1, 1.2, "_x20 0x19 0+600x20", "_x20 0+600x19 12000x20")

	var now time.Time
	var query func(string) promql.Vector
	stored := &findings{}
	poller := polled.New(polled.Options{
		Client: serve(t, func(_ context.Context, expr string) (promql.Vector, error) { return query(expr), nil }),
		Window: time.Hour, Registerer: prometheus.NewRegistry(), Logger: slog.New(slog.DiscardHandler), Now: func() time.Time { return now }, Store: stored,
		Workloads: func(context.Context) ([]*v1alpha1.WorkloadWhisper, error) { return *stored, nil },
		Alerts:    func(context.Context, []polled.Alert) error { return nil },
	})
	found := map[int]v1alpha1.Finding{}
	replayWith(t, load, time.Minute, 50*time.Minute, func(a *promrules.Alert) string { return a.Labels.Get("alertname") }, func(at time.Duration, q func(string) promql.Vector) {
		now, query = time.Unix(0, 0).Add(at), q
		poller.Poll(t.Context())
		for _, w := range *stored {
			found[int(at.Minutes())] = w.Spec.Finding
		}
	}, "kernel-gossip-workload.rules.yml")

	for minute, want := range map[int]v1alpha1.Finding{19: v1alpha1.LimitUntold, 24: v1alpha1.LimitTooLow, 39: v1alpha1.LimitTooLow, 50: v1alpha1.LimitUntold} {
		assert.Equal(t, want, found[minute], "minute %d", minute)
	}
}

// serve returns the operator's client of a Prometheus API that answers by query.
func serve(tb testing.TB, query func(ctx context.Context, expr string) (promql.Vector, error)) *polled.Client {
	tb.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasSuffix(r.URL.Path, "/query") {
			http.NotFound(w, r)
			return
		}
		found, err := query(r.Context(), r.FormValue("query"))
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

// findings is a store of the latest finding about each workload.
type findings []*v1alpha1.WorkloadWhisper

func (f *findings) AcceptWorkload(_ context.Context, r workload.Report) error {
	w := &v1alpha1.WorkloadWhisper{Spec: v1alpha1.WorkloadWhisperSpec{WorkloadKind: r.Kind, WorkloadName: r.Name, ContainerName: r.Container, Finding: r.Finding, Evidence: r.Evidence}}
	w.Namespace, w.Status.Phase, w.Status.LastSeen = r.Namespace, v1alpha1.Active, &metav1.Time{Time: r.Started}
	w.Spec.DetectedAt = w.Status.LastSeen
	*f = append(slices.DeleteFunc(*f, func(x *v1alpha1.WorkloadWhisper) bool { return x.Spec.WorkloadName == r.Name }), w)
	return nil
}
