// Package churn measures the operator in a cluster with 1,000 Deployments and 2,000 Jobs an hour, after
// three hours and after a week. The operator, the API server and the PromQL engine are real. Run it
// with make bench-churn.
package churn

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/storage"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/e2e/testbed/apiserver"
	"github.com/kernel-gossip/kernel-gossip/e2e/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/e2e/testbed/program/programtest"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

var binary = flag.String("operator", "", "the operator to measure, instead of the one in this checkout")

const (
	// warmUp is the time in which the Deployments get their findings.
	warmUp = 5*time.Minute + 30*time.Second
	// polls covers two rounds of the periodic checks.
	polls = 10
)

// Both clusters run at the same time, so that they meet the same noise.
func BenchmarkChurn(b *testing.B) {
	if *binary == "" {
		*binary = programtest.Build(b, "cmd/kernel-gossip-operator")
	}
	clusters := map[string]*cluster{"3h": newCluster(b, 3*time.Hour), "week": newCluster(b, 7*24*time.Hour)}
	for _, c := range clusters {
		c.operator = programtest.Start(b, *binary, "--kubeconfig="+c.kubeconfig, "--prometheus.url="+c.serve(b))
	}
	run := func(d time.Duration) {
		for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Second) {
			for _, c := range clusters {
				c.runJobs(b)
			}
		}
	}

	run(warmUp)
	before := map[string]float64{}
	for name, c := range clusters {
		before[name] = c.scrape(b)["process_cpu_seconds_total"]
	}
	for b.Loop() {
		run(polls * time.Minute)
	}

	for name, c := range clusters {
		after := c.scrape(b)
		b.ReportMetric((after["process_cpu_seconds_total"]-before[name])/float64(polls*b.N), name+"-cpu-sec/poll")
		b.ReportMetric(c.peakMebibytes(b), name+"-peak-MiB")
		assert.Zero(b, after["kernel_gossip_operator_prometheus_query_failures_total"])

		active := c.countActive(b)
		b.ReportMetric(float64(active["Job"]), name+"-findings-of-jobs")
		assert.Equal(b, 3*deployments/10, active["Deployment"])
	}
}

// cluster has the objects of the model that the operator may read. It lacks the pods and Jobs that are not throttled.
type cluster struct {
	model
	api        client.Client
	kubeconfig string
	operator   *program.Program
	jobs       map[int][]client.Object
}

func newCluster(b *testing.B, age time.Duration) *cluster {
	b.Helper()
	server, err := apiserver.Start(b.Context(), apiserver.Options{CRDs: []string{"../../../deploy/crds"}})
	require.NoError(b, err)
	b.Cleanup(func() { assert.NoError(b, server.Stop()) })

	c := &cluster{model: model{storage.NoopQuerier(), time.Now().Add(-age)}, kubeconfig: server.Kubeconfig(), jobs: map[int][]client.Object{}}
	c.api, err = server.Client()
	require.NoError(b, err)

	namespaces := map[string]bool{"kernel-gossip": true, "ci": true}
	for i := range deployments {
		namespaces[c.deployment(i).namespace] = true
	}
	for name := range namespaces {
		require.NoError(b, c.api.Create(b.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}))
	}
	for i := range deployments {
		c.create(b, c.deployment(i))
	}

	return c
}

func (c *cluster) create(b *testing.B, w modeled) []client.Object {
	b.Helper()
	name := metav1.ObjectMeta{Namespace: w.namespace, Name: w.name}
	selector := &metav1.LabelSelector{MatchLabels: map[string]string{"app": w.name, "pod-template-hash": "abc"}}
	resources := corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("500m")}}
	template := corev1.PodTemplateSpec{
		ObjectMeta: metav1.ObjectMeta{Labels: selector.MatchLabels},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "app", Image: "app", Resources: resources}}},
	}

	all := []client.Object{&appsv1.Deployment{ObjectMeta: name, Spec: appsv1.DeploymentSpec{Selector: selector, Template: template}}}
	parent := metav1.OwnerReference{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: w.name + "-abc", UID: "1", Controller: new(true)}
	if w.kind == "Job" {
		template.Spec.RestartPolicy = corev1.RestartPolicyNever
		all[0] = &batchv1.Job{ObjectMeta: name, Spec: batchv1.JobSpec{ManualSelector: new(true), Selector: selector, Template: template}}
		parent = metav1.OwnerReference{APIVersion: "batch/v1", Kind: "Job", Name: w.name, UID: "1", Controller: new(true)}
	}
	for i := 0; i < w.pods && w.throttled; i++ {
		all = append(all, &corev1.Pod{Spec: template.Spec, ObjectMeta: metav1.ObjectMeta{
			Namespace: w.namespace, Name: w.podName(i), Labels: selector.MatchLabels, OwnerReferences: []metav1.OwnerReference{parent},
		}})
	}

	for _, o := range all {
		require.NoError(b, c.api.Create(b.Context(), o.DeepCopyObject().(client.Object)))
	}

	return all
}

// runJobs creates the Jobs that have started, and deletes those that have ended.
func (c *cluster) runJobs(b *testing.B) {
	b.Helper()
	first := c.lastJob(time.Now().Add(-jobLength))
	for i := first; i <= c.lastJob(time.Now()); i++ {
		if w := c.job(i); w.throttled && c.jobs[i] == nil {
			c.jobs[i] = c.create(b, w)
		}
	}

	for i, objects := range c.jobs {
		if i >= first {
			continue
		}
		for _, o := range objects {
			require.NoError(b, c.api.Delete(b.Context(), o, client.PropagationPolicy(metav1.DeletePropagationBackground)))
		}
		delete(c.jobs, i)
	}
}

func (c *cluster) scrape(b *testing.B) map[string]float64 {
	b.Helper()
	found, err := program.Scrape(b.Context(), c.operator.URL+"/metrics")
	require.NoError(b, err)
	return found.Sums()
}

func (c *cluster) peakMebibytes(b *testing.B) float64 {
	b.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", c.operator.PID()))
	require.NoError(b, err)

	var kibibytes float64
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	_, err = fmt.Sscan(peak, &kibibytes)
	require.NoError(b, err)

	return kibibytes / 1024
}

// countActive returns the number of active findings by kind.
func (c *cluster) countActive(b *testing.B) map[string]int {
	b.Helper()
	var list v1alpha1.WorkloadWhisperList
	require.NoError(b, c.api.List(b.Context(), &list))

	counts := map[string]int{}
	for i := range list.Items {
		if w := &list.Items[i]; w.Status.Phase == v1alpha1.Active {
			counts[w.Spec.WorkloadKind]++
		}
	}

	return counts
}
