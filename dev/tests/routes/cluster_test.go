package routes_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/collector"
	"github.com/kernel-gossip/kernel-gossip/exporter/record"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/whisper"
	"github.com/kernel-gossip/kernel-gossip/internal/impact"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/summary"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/memoryapi"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
	"github.com/kernel-gossip/kernel-gossip/operator/prometheus"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
)

const (
	namespace = "shop"
	node      = "node-1"
	// step is the longest time between two samples that leaves no gap in the records.
	step = 4 * time.Second
)

var start = time.Date(2026, 3, 2, 8, 0, 0, 0, time.UTC)

// cluster has the Deployment web with one pod. The route connects its exporter with its operator.
type cluster struct {
	t     *testing.T
	route route
	now   time.Time
	api   *memoryapi.Server
	pod   *pod

	snapshot   *sampler.Snapshot
	engine     *whisper.Engine
	recorder   *record.Recorder
	collectors *collector.Set
	monitoring *monitoring // nil if the route needs no Prometheus

	store  *store.Kubernetes
	intake http.Handler
	poller *prometheus.Poller
}

func newCluster(t *testing.T, r route) *cluster {
	c := &cluster{t: t, route: r, now: start, api: memoryapi.New(), engine: whisper.NewEngine(whisper.DefaultConfig()), recorder: record.New(node)}
	now := func() time.Time { return c.now }
	logger := slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))

	c.pod = &pod{name: "web-abc-1", id: 2, created: start.Add(-time.Hour), limit: lowLimit}
	c.deploy()

	c.store = store.NewKubernetes(t.Context(), c.api, store.Options{Polled: c.uses(polls), Now: now, Logger: logger})
	c.store.UseCache(c.api)
	c.intake = intake.New(c.store, intake.Options{Workloads: c.store, Now: now, Logger: logger}).Handler()

	if c.uses(records) {
		c.store.UseRecords(c.readRecords)
	}
	if c.uses(polls) || c.uses(alerts) {
		c.startPrometheus(now, logger)
	}
	return c
}

func (c *cluster) uses(r route) bool { return c.route == r || c.route == together }

func (c *cluster) startPrometheus(now func() time.Time, logger *slog.Logger) {
	app := kingpin.New("exporter", "")
	selection := collector.Flags(app)
	_, err := app.Parse([]string{"--profile=production"})
	require.NoError(c.t, err)
	c.collectors = collector.New(selection, func() *sampler.Snapshot { return c.snapshot }, now, logger)

	c.monitoring = newMonitoring(c.t)
	client, err := prometheus.NewClientWithOptions("http://prometheus.test", prometheus.ClientOptions{Transport: c.monitoring, Timeout: time.Hour})
	require.NoError(c.t, err)

	c.poller = prometheus.New(prometheus.Options{
		Client: client, Window: time.Hour, Store: c.store, Now: now, Logger: logger,
		Alerts: func(context.Context, []prometheus.Alert) error { return nil },
		Workloads: func(ctx context.Context) ([]*v1alpha1.WorkloadWhisper, error) {
			found, err := c.store.Findings(ctx)
			return found.Workloads, err
		},
	})
}

// deploy stores the Deployment and its pod. Like the garbage collector, it deletes the findings of other pods.
func (c *cluster) deploy() {
	labels := map[string]string{"app": "web", "pod-template-hash": "abc"}
	spec := corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{Name: "app", Resources: corev1.ResourceRequirements{
		Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m")},
		Limits:   corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(fmt.Sprint(c.pod.limit))},
	}}}}

	c.api.Put(&appsv1.Deployment{
		TypeMeta:   metav1.TypeMeta{APIVersion: "apps/v1", Kind: "Deployment"},
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "web", UID: "web"},
		Spec: appsv1.DeploymentSpec{
			Replicas: new(int32(1)),
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: spec},
		},
	})

	for _, old := range memoryapi.Stored[*corev1.Pod](c.api, namespace) {
		c.api.Remove(old)
	}
	c.api.Put(&corev1.Pod{Spec: spec, Status: corev1.PodStatus{Phase: corev1.PodRunning}, ObjectMeta: metav1.ObjectMeta{
		Namespace: namespace, Name: c.pod.name, UID: types.UID(c.pod.name), Labels: labels, CreationTimestamp: metav1.NewTime(c.pod.created),
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: "web-abc", Controller: new(true)}},
	}})

	for _, w := range memoryapi.Stored[*v1alpha1.KernelWhisper](c.api, namespace) {
		if w.Spec.PodName != c.pod.name {
			c.api.Remove(w)
		}
	}
}

// raiseLimit rolls out a new pod, unless the route needs a resize in place.
func (c *cluster) raiseLimit() {
	if c.route == events {
		c.pod.limit = neededLimit
		c.pod.resizedAt = c.now
	} else {
		c.pod = &pod{name: "web-abc-2", id: 3, created: c.now, limit: neededLimit}
	}
	c.deploy()
}

func (c *cluster) run(l load, span time.Duration) {
	for range span / step {
		c.now = c.now.Add(step)
		c.snapshot = &sampler.Snapshot{At: c.now, Since: start, Window: time.Minute, Containers: []sampler.Container{c.pod.sample(l, c.now)}}
		c.recorder.Observe(c.snapshot)

		if c.uses(events) || c.uses(records) {
			c.sendEvents(l)
		}
		if c.now.Sub(start)%time.Minute == 0 {
			c.runOperator()
		}
	}
}

func (c *cluster) sendEvents(l load) {
	for _, e := range c.engine.Observe(c.snapshot) {
		post(c, intake.PathEBPF, e)
	}
	if l.restartsEvery > 0 && c.now.Sub(start)%l.restartsEvery == 0 {
		post(c, intake.PathEBPF, c.pod.restart(c.now))
	}
}

func (c *cluster) runOperator() {
	if c.monitoring != nil {
		families, err := c.collectors.Gather()
		require.NoError(c.t, err)
		c.monitoring.scrape(families, c.now)

		firing := c.monitoring.evaluateRules(c.now)
		if c.uses(polls) {
			c.poller.Poll(c.t.Context())
		}
		if c.uses(alerts) && len(firing) > 0 {
			post(c, intake.PathPrometheus, firing)
		}
	}

	container := finding.Container{Workload: owner.NewRef(namespace, "Deployment", "web"), Name: "app"}
	_, err := c.store.ReconcileWorkload(c.t.Context(), container, finding.Retention{Polled: c.uses(polls)})
	require.NoError(c.t, err)
}

func post[T any](c *cluster, path string, payload T) {
	body, err := json.Marshal(payload)
	require.NoError(c.t, err)

	request := httptest.NewRequest(http.MethodPost, path, bytes.NewReader(body))
	request.Header.Set("Content-Type", "application/json")
	response := httptest.NewRecorder()
	c.intake.ServeHTTP(response, request)
	require.Less(c.t, response.Code, http.StatusMultipleChoices, response.Body.String())
}

// readRecords is a store.RecordReader. The record passes through JSON, as it does on the network.
func (c *cluster) readRecords(_ context.Context, of finding.Container, podName string, span event.Span) ([]event.Record, error) {
	query := record.Query{Namespace: namespace, Workload: of.Workload.String(), Pod: podName, Start: span.Start, End: span.End}
	body, err := json.Marshal(c.recorder.Record(query))
	require.NoError(c.t, err)

	var r event.Record
	err = json.Unmarshal(body, &r)
	return []event.Record{r}, err
}

func (c *cluster) workloadFindings() []*v1alpha1.WorkloadWhisper {
	return memoryapi.Stored[*v1alpha1.WorkloadWhisper](c.api, namespace)
}

func (c *cluster) summarize(workloads []*v1alpha1.WorkloadWhisper) *summary.Summary {
	all := summary.All(memoryapi.Stored[*v1alpha1.KernelWhisper](c.api, namespace), workloads)
	if len(all) == 0 {
		return &summary.Summary{}
	}

	require.Len(c.t, all, 1)
	return all[0]
}

func (c *cluster) row() string { return impact.Cell(c.summarize(c.workloadFindings()).Impact) }

func (c *cluster) result() string {
	workloads := c.workloadFindings()
	if c.route == events {
		workloads = nil
	}

	if sentences := c.summarize(workloads).Result(); len(sentences) > 0 {
		return sentences[0]
	}
	return ""
}
