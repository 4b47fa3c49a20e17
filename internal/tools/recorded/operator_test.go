package recorded

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/summary"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/memoryapi"
	"github.com/kernel-gossip/kernel-gossip/operator/controller"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
	"github.com/kernel-gossip/kernel-gossip/operator/restart"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
)

// operator has the real intake and store, without Prometheus and the kubelet's Events. The API server and the controllers' queues are modeled.
type operator struct {
	t      *testing.T
	api    *memoryapi.Server
	store  *store.Kubernetes
	intake http.Handler
}

func startOperator(t *testing.T, owners Owners, log *slog.Logger) *operator {
	o := &operator{t: t, api: newAPIServer(owners)}
	o.store = store.NewKubernetes(t.Context(), o.api, store.Options{Now: time.Now, Logger: log})
	o.store.UseCache(o.api)

	annotations := &controller.BatchFilter{Next: o.store, API: o.api, Logger: log, Now: time.Now}
	o.store.UseLatencySensitivity(annotations.IsLatencySensitive)

	restarts := restart.New(annotations, nil, time.Now, prometheus.NewRegistry(), log)
	o.intake = intake.New(restarts, intake.Options{Now: time.Now, Logger: log}).Handler()
	return o
}

func newAPIServer(owners Owners) *memoryapi.Server {
	api := memoryapi.New()
	for _, d := range owners.Deployments {
		d.TypeMeta = metav1.TypeMeta{APIVersion: "apps/v1", Kind: "Deployment"}
		api.Put(&d)
	}
	for _, s := range owners.StatefulSets {
		s.TypeMeta = metav1.TypeMeta{APIVersion: "apps/v1", Kind: "StatefulSet"}
		api.Put(&s)
	}
	for _, c := range owners.CronJobs {
		c.TypeMeta = metav1.TypeMeta{APIVersion: "batch/v1", Kind: "CronJob"}
		api.Put(&c)
	}
	for _, j := range owners.Jobs {
		j.TypeMeta = metav1.TypeMeta{APIVersion: "batch/v1", Kind: "Job"}
		api.Put(&j)
	}
	return api
}

func (o *operator) updatePod(v PodVersion) {
	if v.Deleted {
		o.api.Remove(v.Pod)
	} else {
		o.api.Put(v.Pod)
	}
}

// receive accepts an event, and updates the findings about its pod's workload.
func (o *operator) receive(e event.Event) {
	body, err := json.Marshal(e)
	require.NoError(o.t, err)
	request := httptest.NewRequest(http.MethodPost, intake.PathEBPF, bytes.NewReader(body))
	request.Header.Set("Content-Type", "application/json")

	response := httptest.NewRecorder()
	o.intake.ServeHTTP(response, request)
	require.Equal(o.t, http.StatusOK, response.Code, response.Body.String())

	o.reconcile(func(pod string) bool { return pod == e.About().PodName })
}

// reconcile updates the findings about the workloads of the selected pods, as the controller does.
func (o *operator) reconcile(isSelected func(pod string) bool) {
	for _, w := range o.findings().Whispers {
		if isSelected(w.Spec.PodName) && w.Spec.SignalType == event.TypeCPUThrottle {
			_, err := o.store.ReconcileWorkload(o.t.Context(), finding.ContainerIn(w), finding.Retention{})
			require.NoError(o.t, err)
		}
	}
}

func (o *operator) findings() store.Findings {
	found, err := o.store.Findings(o.t.Context())
	require.NoError(o.t, err)
	return found
}

func (o *operator) list() []*summary.Summary {
	found := o.findings()
	return summary.All(found.Whispers, found.Workloads)
}
