package plugin

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey/surveytest"
)

// bareCluster is a cluster without kernel-gossip. Its node named "down" is unreachable.
type bareCluster struct {
	client.Client
	parts                *withParts
	loads                []surveytest.Load
	installed, forbidden bool
}

func newBareCluster(t *testing.T) *bareCluster {
	t.Helper()
	scheme := runtime.NewScheme()
	require.NoError(t, errors.Join(corev1.AddToScheme(scheme), batchv1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)))
	parts := &withParts{Client: fake.NewClientBuilder().WithScheme(scheme).Build()}
	c := &bareCluster{Client: parts, parts: parts, loads: []surveytest.Load{
		{Deployment: "db", Node: "n1", Limit: 0.6, Usage: 0.41, Share: 0.25, Wanted: 1.1},
		{Deployment: "web", Node: "n1", Limit: 0.2, Usage: 0.09, Share: 0.8, Wanted: 1},
		{Deployment: "web", Node: "n2", Limit: 0.2, Usage: 0.09, Share: 0.8, Wanted: 1, Replica: 1},
		{Deployment: "calm", Node: "n2", Limit: 2, Usage: 0.016},
		{Deployment: "free", Node: "n3", Usage: 0.3},
		{Deployment: "lost", Node: "down", Limit: 1},
	}}
	require.NoError(t, c.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}))
	for i := range c.loads {
		c.loads[i].Namespace, c.loads[i].Started = "shop", time.Now().Add(-time.Hour)
		require.NoError(t, c.Create(t.Context(), c.loads[i].Pod()))
	}
	return c
}

func (c *bareCluster) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	switch list.(type) {
	case *v1alpha1.KernelWhisperList, *v1alpha1.WorkloadWhisperList:
		if !c.installed {
			return &meta.NoKindMatchError{}
		}
	}
	return c.Client.List(ctx, list, opts...)
}

func (c *bareCluster) get(_ context.Context, path string) (io.ReadCloser, error) {
	if path == "/version" {
		return io.NopCloser(strings.NewReader(`{"gitVersion": "v1.37.0"}`)), nil
	}
	if path == "/apis/metrics.k8s.io/v1beta1/namespaces/shop/pods" {
		return io.NopCloser(strings.NewReader(`{"items": [
			{"metadata": {"name": "free-5d4f-0"}, "containers": [{"name": "app", "usage": {"cpu": "300123456n"}}]},
			{"metadata": {"name": "calm-5d4f-0"}, "containers": [{"name": "app", "usage": {"cpu": "17m"}}]}]}`)), nil
	}
	node := strings.Split(path, "/")[4]
	switch {
	case c.forbidden:
		return nil, apierrors.NewForbidden(schema.GroupResource{Resource: "nodes"}, node, errors.New("no"))
	case node == "down" || node == "n3": // n3 has no container with a limit, and must not be read
		return nil, errors.New("connection refused")
	}
	var page bytes.Buffer
	return io.NopCloser(&page), surveytest.WritePage(&page, time.Now(), 8, slices.DeleteFunc(slices.Clone(c.loads), func(l surveytest.Load) bool { return l.Node != node }))
}

func (c *bareCluster) run(t *testing.T, line string) (stdout, stderr string, err error) {
	t.Helper()
	app, o := newApp()
	command, err := app.Parse(strings.Fields(line))
	require.NoError(t, err)
	var out, errOut strings.Builder
	o.cluster.Namespace, o.cluster.Get, o.cluster.Stderr = "shop", c.get, &errOut
	err = o.run(t.Context(), command, c, &out)
	return out.String(), errOut.String(), err
}

func (c *bareCluster) output(t *testing.T, line string) string {
	t.Helper()
	out, _, err := c.run(t, line)
	require.NoError(t, err, line)
	return out
}

func TestListWithoutInstallation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newBareCluster(t)
		assert.Equal(t, `kernel-gossip is not installed. Measured for 40s with the counters of 2 kubelets.

NAMESPACE  WORKLOAD        CONTAINER  PODS  LIMIT  USAGE  THROTTLED  LIMIT TO TRY
shop       deployment/web  app        2     200m   90m    80%        1000m
shop       deployment/db   app        1     600m   410m   25%        1000m

LIMIT TO TRY is an estimate. For the details, add -o wide or use `+"`kubectl gossip show`"+`.
Not listed: 1 container with little or no throttling, and 1 container without a CPU limit.
Could not measure 1 container because the node did not respond.
`, c.output(t, "-A"))
		assert.Contains(t, c.output(t, "-o markdown"), "|\n| shop | deployment/db | app | 1 | 600m | 410m | 25% | 25% | 1000m | - |\n\nLIMIT TO TRY is")
		assert.Regexp(t, `(?s) 1000m +- +db-5d4f-0 +n1 +-\n.*The error for down: connection refused.*The kernel-gossip exporter`, c.output(t, "-o wide"))
		assert.Contains(t, c.output(t, "-l app=calm"), "No measured container in namespace shop is significantly throttled.")
		assert.Contains(t, c.output(t, "-l app=none"), "No pods found in namespace shop.")
		assert.Contains(t, c.output(t, "--window 5s"), " ~1000m\n")
		assert.Regexp(t, `(?s)~1000m .* \(since start\)\n.*\n\(since start\) The measurement`, c.output(t, "--window 5s -o wide"))
		assert.Contains(t, c.output(t, "--prometheus-url http://prometheus.test"), "Prometheus was not queried because the kubelets responded.")
	})
}

func TestShowWithoutInstallationChecksWhetherTheLimitMayBeRemoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newBareCluster(t)
		require.NoError(t, errors.Join(appsv1.AddToScheme(c.Scheme()), autoscalingv2.AddToScheme(c.Scheme())))
		db := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "db"}}
		db.Spec.Template.Spec = c.loads[0].Pod().Spec
		require.NoError(t, c.Create(t.Context(), db))
		assert.Regexp(t, `(?s)about 1000m.*Remove the limit`, c.output(t, "show deployment/db"))

		defaults := &corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "defaults"}}
		defaults.Spec.Limits = []corev1.LimitRangeItem{{Type: corev1.LimitTypeContainer, Default: db.Spec.Template.Spec.Containers[0].Resources.Limits}}
		require.NoError(t, c.Create(t.Context(), defaults))
		assert.NotContains(t, c.output(t, "show deployment/db"), "Remove")
	})
}

func TestListOrderAndSize(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newBareCluster(t)
		add := func(name string, share float64, change func(*corev1.Pod)) {
			load := surveytest.Load{Namespace: "shop", Deployment: name, Node: "n1", Limit: 0.05, Usage: 0.04, Share: share, Wanted: 4, Started: time.Now().Add(-time.Minute)}
			pod := load.Pod()
			change(pod)
			c.loads = append(c.loads, load)
			require.NoError(t, c.Create(t.Context(), pod))
		}
		add("migrate", 1, func(p *corev1.Pod) {
			p.OwnerReferences[0].Kind = "Job"
			p.Spec.RestartPolicy = corev1.RestartPolicyNever
		})
		add("crashing", 0.2, func(p *corev1.Pod) {
			p.Status.ContainerStatuses[0].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{StartedAt: metav1.Now(), FinishedAt: metav1.Now()}
		})
		add("node-exporter", 0.5, func(*corev1.Pod) {})
		add("pending", 0, func(p *corev1.Pod) { p.Spec.NodeName = "" })

		out := c.output(t, "-A")
		assert.Regexp(t, `(?s)/crashing .*/web .*/node-exporter .*/db .*job/migrate`, out)
		assert.Contains(t, out, "Could not measure 2 containers, 1 of them because")
		assert.NotContains(t, out, "(")
		assert.NotRegexp(t, `.{121}`, out)
		assert.Regexp(t, `^.*\n\n(.+\n){6}\n(.+\n){1,4}$`, out)

		assert.Regexp(t, `(?s)"crashing".*"migrate-5d4f".*"web"`, c.output(t, "-o json"), "JSON keeps its order")
		assert.Regexp(t, `(?s)job/migrate.*/web .*/crashing `, c.output(t, "--sort throttling"))
	})
}

func TestEstimateHasItsOwnField(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newBareCluster(t)
		out, warnings, err := c.run(t, "-o json")
		require.NoError(t, err)
		assert.Contains(t, out, `"estimatedCPULimitCores": 1,`)
		assert.NotContains(t, out, "setCPULimitTo")
		assert.Contains(t, warnings, "warning: Could not measure 1 container because the node did not respond")
		var all []source.Workload
		require.NoError(t, json.Unmarshal([]byte(out), &all))
		require.Len(t, all, 3)
		assert.Equal(t, []source.SurveyedPod{{Name: "lost-5d4f-0", Node: "down", NotMeasured: "NodeUnreachable"}}, all[2].Pods)
		assert.Nil(t, all[2].ThrottlePercentage)

		require.NoError(t, yaml.Unmarshal([]byte(c.output(t, "-o yaml")), &all))
		assert.Equal(t, 1.0, *all[0].EstimatedLimitCores)
		assert.Equal(t, "[]\n", c.output(t, "-o json -l app=calm"))
	})
}

func TestShowAnswersForEveryWorkload(t *testing.T) {
	for installed, flag := range map[bool]string{false: "", true: " --from kubelets"} {
		synctest.Test(t, func(t *testing.T) {
			c := newBareCluster(t)
			c.installed = installed
			nightly := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "nightly"}}
			nightly.Spec.JobTemplate.Spec.Template.Spec = c.loads[0].Pod().Spec
			require.NoError(t, c.Create(t.Context(), nightly))
			for name, want := range map[string]struct {
				headline string
				takes    time.Duration
			}{
				"deploy/calm":     {"Container app is not throttled, limit 2000m, usage 16m.", 0},
				"pod/calm-5d4f-0": {"Container app is not throttled, limit 2000m, usage 16m.", 0},
				"rs/calm-5d4f -A": {"Container app is not throttled, limit 2000m, usage 16m.", 0},
				"deploy/free":     {"Container app has no CPU limit, usage 300m.", 0},
				"deploy/lost":     {"Container app was not measured, limit 1000m.", 0},
				"cronjob/nightly": {"Container app is not running, limit 600m.", 0},
				"deploy/web":      {"Container app is throttled in 80% of CPU periods, limit 200m, usage 90m.", 40 * time.Second},
			} {
				began := time.Now()
				headline, _, _ := strings.Cut(c.output(t, "show "+name+flag), "\n")
				assert.Equal(t, want.headline, headline, name)
				assert.Equal(t, want.takes, time.Since(began), name)
			}
			out := c.output(t, "show deploy/db"+flag)
			assert.Contains(t, out, "Limit to try  about 1000m\n              This is an estimate")
			assert.Contains(t, out, "db-5d4f-0: 100 of 400 periods throttled in 40s")
			assert.NotContains(t, out, "kubectl set resources")
		})
	}
}

func TestShowSeveralContainers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newBareCluster(t)
		pod := c.loads[0].Pod()
		require.NoError(t, c.Delete(t.Context(), pod))
		pod.Spec.Containers = append([]corev1.Container{{Name: "agent"}}, pod.Spec.Containers...)
		require.NoError(t, c.Create(t.Context(), pod))
		assert.Regexp(t, `(?s)^Container app is throttled.*Others +Container agent has no CPU limit.\n$`, c.output(t, "show deploy/db"))
		assert.Equal(t, "Container agent has no CPU limit.\n", c.output(t, "show deploy/db -c agent"))
	})
}

func TestSurveyErrors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newBareCluster(t)
		for line, want := range map[string]string{
			"-l app=lost":                 "no kubelet responded. Node down: connection refused.\nTried Prometheus instead",
			"-l ==":                       "--selector: ",
			"--sort cost":                 "--sort cost needs kernel-gossip's findings",
			"--from prometheus":           "found no Service of Prometheus",
			"-l app=lost --from kubelets": "use --from prometheus instead",
			"--from prometheus --prometheus-http-config f":   "needs --prometheus-url",
			"--prometheus-service a/b:80 --prometheus-url u": "can't be combined",
			"--window 0s":              "--window must be positive",
			"patch deploy/web":         "there is no patch for deploy/web because kernel-gossip is not installed",
			"show deploy/none":         "deploy/none not found in namespace shop",
			"show deploy/web -c nginx": `deploy/web has no container "nginx", only ["app"]`,
		} {
			_, _, err := c.run(t, line)
			assert.ErrorContains(t, err, want, line)
		}

		c.forbidden = true
		const sentence = `you lack the permission "get nodes/proxy", which is needed to read the kubelets' counters.
Tried Prometheus instead, but found no Service of Prometheus, Thanos or VictoriaMetrics; set --prometheus-service NAMESPACE/NAME:PORT or --prometheus-url`
		out, _, err := c.run(t, "list")
		require.EqualError(t, err, sentence)
		assert.Empty(t, out)
		assert.Equal(t, "Container app was not measured, limit 2000m, usage 17m.\n\nNotes  Throttling was not measured: "+strings.ReplaceAll(sentence, "\n", " ")+".\n", c.output(t, "show deploy/calm"))
	})
}
