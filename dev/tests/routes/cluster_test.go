package routes_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/promtest"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/record"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/verdict"
	"github.com/kernel-gossip/kernel-gossip/exporter/whisper"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/setting"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/apitest"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/operatortest"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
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
	t          *testing.T
	route      route
	annotation string
	team       string // the pod's label
	now        time.Time
	api        *apitest.Server
	pod        *pod

	snapshot   *sampler.Snapshot
	judge      verdict.Judge
	engine     *whisper.Engine
	reporter   *operatortest.Reporter
	recorder   *record.Recorder
	collectors prometheus.Gatherer

	prometheus *promtest.Prometheus // nil if the route needs no Prometheus
	operator   *operatortest.Operator
}

func newCluster(t *testing.T, r route, annotation string) *cluster {
	c := &cluster{
		t: t, route: r, annotation: annotation, now: start, api: apitest.NewServer(),
		engine: whisper.NewEngine(whisper.DefaultConfig()), reporter: operatortest.NewReporter(""), recorder: record.New(node),
	}
	now := func() time.Time { return c.now }

	c.pod = &pod{name: "web-abc-1", id: 2, created: start.Add(-time.Hour), limit: lowLimit}
	c.deploy()

	if c.route == together {
		c.collectors = promtest.NewCollectors(t, func() *sampler.Snapshot { return c.snapshot }, now)
		c.prometheus = promtest.New(t)
	}

	options := operatortest.Options{Now: now}
	if c.route == together {
		options.Prometheus = c.prometheus
	}
	if c.route != events {
		options.Records = c.readRecords
	}
	c.operator = operatortest.Start(t, c.api, options)

	return c
}

// deploy stores the Deployment and its pod. Like the garbage collector, it deletes the findings of other pods.
func (c *cluster) deploy() {
	labels := map[string]string{"app": "web", "pod-template-hash": "abc"}
	annotations := map[string]string{setting.SensitivityName: cmp.Or(c.annotation, "false")}
	spec := corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{Name: "app", Resources: corev1.ResourceRequirements{
		Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m")},
		Limits:   corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(fmt.Sprint(c.pod.limit))},
	}}, {Name: "logs"}}}

	c.api.Put(&appsv1.Deployment{
		TypeMeta:   metav1.TypeMeta{APIVersion: "apps/v1", Kind: "Deployment"},
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "web", UID: "web", Annotations: annotations},
		Spec: appsv1.DeploymentSpec{
			Replicas: new(int32(1)),
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: spec},
		},
	})

	for _, old := range apitest.Stored[*corev1.Pod](c.api, namespace) {
		c.api.Remove(old)
	}
	labels = maps.Clone(labels)
	labels[owner.TeamLabel] = c.team
	c.api.Put(&corev1.Pod{Spec: spec, Status: corev1.PodStatus{Phase: corev1.PodRunning}, ObjectMeta: metav1.ObjectMeta{
		Namespace: namespace, Name: c.pod.name, UID: types.UID(c.pod.name), Labels: labels, CreationTimestamp: metav1.NewTime(c.pod.created),
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: "web-abc", Controller: new(true)}},
	}})

	for _, w := range apitest.Stored[*v1alpha1.KernelWhisper](c.api, namespace) {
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
		c.snapshot.Containers[0].Team = c.team
		c.snapshot.Containers[0].Settings = &sampler.Settings{
			Team: c.team, Budget: setting.DefaultBudget, LatencySensitive: c.annotation == "true" || strings.Contains(c.annotation, "app"),
		}
		c.judge.Decide(c.snapshot)
		c.recorder.Observe(c.snapshot)

		c.sendEvents(l)
		if c.now.Sub(start)%time.Minute == 0 {
			c.runOperator()
		}
	}
}

func (c *cluster) sendEvents(l load) {
	events := c.engine.Observe(c.snapshot)
	c.reporter.Send(c.operator, c.now, events, c.engine.Unknown())
	if l.restartsEvery > 0 && c.now.Sub(start)%l.restartsEvery == 0 {
		c.operator.ReceiveEvent(c.pod.restart(c.now))
	}
}

func (c *cluster) runOperator() {
	if c.prometheus != nil {
		c.runPrometheus()
	}
	c.operator.Reconcile(finding.Container{Workload: owner.NewRef(namespace, "Deployment", "web"), Name: "app"})
}

func (c *cluster) runPrometheus() {
	c.prometheus.Scrape(node, c.collectors, c.now)
	c.prometheus.Scrape("operator", c.operator, c.now)
	firing := c.prometheus.EvaluateRules(c.now)

	c.operator.Poll()
	if len(firing) > 0 {
		body, err := json.Marshal(firing)
		require.NoError(c.t, err)
		c.operator.ReceiveAlerts(body)
	}
}

// readRecords is an exporterstest.Reader. The record passes through JSON, as it does on the network.
func (c *cluster) readRecords(_ context.Context, of finding.Container, podName string, span event.Span) ([]event.Record, error) {
	query := record.Query{Namespace: namespace, Workload: of.Workload.String(), Pod: podName, Start: span.Start, End: span.End}
	body, err := json.Marshal(c.recorder.Record(query))
	require.NoError(c.t, err)

	var r event.Record
	err = json.Unmarshal(body, &r)
	return []event.Record{r}, err
}

func (c *cluster) workloadFindings() []*v1alpha1.WorkloadWhisper {
	return apitest.Stored[*v1alpha1.WorkloadWhisper](c.api, namespace)
}

func (c *cluster) summarize(workloads []*v1alpha1.WorkloadWhisper) *summary.Summary {
	all := summary.All(apitest.Stored[*v1alpha1.KernelWhisper](c.api, namespace), workloads)
	if len(all) == 0 {
		return &summary.Summary{}
	}

	require.Len(c.t, all, 1)
	return all[0]
}

// row marks an impact that is harm because of the annotation.
func (c *cluster) row() string {
	found := c.summarize(c.workloadFindings()).Impact
	if harm.IsSensitive(found) {
		return harm.Cell(found) + awaited
	}
	return harm.Cell(found)
}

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
