package plugin_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program/programtest"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey/surveytest"
)

// startPrometheus runs Prometheus with a configuration, and returns its URL. The argument history
// may hold samples in the OpenMetrics format, which Prometheus then has from the start.
func startPrometheus(t *testing.T, config, history string) string {
	t.Helper()
	dir := t.TempDir()
	path := func(name string) string { return filepath.Join(dir, name) }
	require.NoError(t, os.WriteFile(path("prometheus.yml"), []byte(config), 0o600))
	if history != "" {
		require.NoError(t, os.WriteFile(path("history"), []byte(history+"# EOF\n"), 0o600))
		require.NoError(t, program.Run(exec.CommandContext(t.Context(), programtest.Server(t, "promtool"), "tsdb", "create-blocks-from", "openmetrics", "--max-block-duration=100h", path("history"), path("data"))))
	}
	address, err := program.FreeAddress()
	require.NoError(t, err)
	server := program.NewProcess(dir, "prometheus", programtest.Server(t, "prometheus"), nil, "--config.file="+path("prometheus.yml"), "--storage.tsdb.path="+path("data"), "--web.listen-address="+address)
	require.NoError(t, server.Start())
	t.Cleanup(func() { _ = server.Kill() })
	require.Eventually(t, func() bool { _, err := program.Get(t.Context(), "http://"+address+"/-/ready"); return err == nil }, 2*time.Minute, 50*time.Millisecond)
	return "http://" + address
}

// scrapeLikeTheStack returns a configuration that scrapes kubelets with kube-prometheus-stack's
// default relabeling. The relabeling drops container_spec_*. As in the test cluster, it also drops
// the counter of throttled seconds.
func scrapeLikeTheStack(t *testing.T, kubelets map[string]string) string {
	t.Helper()
	objects, err := os.ReadFile("../../testbed/cluster/stack/objects.yaml")
	require.NoError(t, err)
	dropped := regexp.MustCompile(`regex: (container_cpu_\(.*\))}`).FindSubmatch(objects)
	require.NotNil(t, dropped)
	var targets []string
	for node, address := range kubelets {
		targets = append(targets, fmt.Sprintf("{targets: [%q], labels: {node: %s}}", address, node))
	}
	return fmt.Sprintf(`scrape_configs:
  - job_name: kubelet
    scrape_interval: 1s
    scheme: https
    metrics_path: /metrics/cadvisor
    honor_labels: true
    tls_config: {insecure_skip_verify: true}
    static_configs: [%s]
    metric_relabel_configs:
      - {action: drop, source_labels: [__name__], regex: %q}
      - {action: drop, source_labels: [__name__], regex: container_spec.*}
`, strings.Join(targets, ", "), dropped[1])
}

// record returns a load's samples, one per minute, up to the given time. The load is throttled only
// during the interval [from, until], whose bounds are given in hours before that time.
func record(l surveytest.Load, now time.Time, from, until float64, labels string) string {
	var out strings.Builder
	begin, end := now.Add(-time.Duration(from*float64(time.Hour))), now.Add(-time.Duration(until*float64(time.Hour)))
	for at := l.Started.Add(time.Minute); !at.After(now); at = at.Add(time.Minute) {
		busyFor := max(0, min(at.Sub(begin), end.Sub(begin)))
		busy := l.Series(l.Started.Add(busyFor))
		for i, s := range l.Series(at) {
			if strings.Contains(s.Metric, "throttled") {
				s.Value = busy[i].Value
			}
			fmt.Fprintf(&out, "%s{%s%s} %g %d\n", s.Metric, s.Labels, labels, s.Value, at.Unix())
		}
	}
	return out.String()
}

// addEarlierPods creates a Deployment and an idle CronJob. It returns samples in which only their
// earlier pods are throttled.
func addEarlierPods(t *testing.T, b *bed, now time.Time) string {
	t.Helper()
	const labels = `,cluster="eu"`
	ended := now.Add(-2 * time.Hour)
	old := surveytest.Load{Namespace: "earlier", Deployment: "replaced", Replica: 10000, Node: "n1", Started: ended.Add(-time.Hour), Limit: 0.2, Usage: 0.18, Share: 0.8, Wanted: 1}
	current, run := old, old
	current.Replica, current.Started = 10001, ended
	run.Deployment, run.Share, run.Started = "nightly", 0.9, ended.Add(-20*time.Minute)
	b.addPods(t, []surveytest.Load{current}, true)

	job := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Namespace: run.Namespace, Name: run.Deployment}, Spec: batchv1.CronJobSpec{Schedule: "@daily"}}
	job.Spec.JobTemplate.Spec.Template.Spec = corev1.PodSpec{Containers: run.Pod().Spec.Containers, RestartPolicy: corev1.RestartPolicyNever}
	require.NoError(t, b.api.Create(t.Context(), job))
	return record(old, ended, 1, 0, labels) + record(current, now, 0, 0, labels) +
		strings.ReplaceAll(record(run, ended, 1.0/3, 0, labels), run.Name(), "nightly-29000000-abcde")
}

// testHistory reads a day of history from Prometheus. This Prometheus keeps the counter of
// throttled seconds, and scrapes each kubelet twice.
func testHistory(t *testing.T, b *bed) {
	now := time.Now().Truncate(time.Minute)
	load := func(name string, hoursAgo time.Duration) surveytest.Load {
		return surveytest.Load{Namespace: "history", Deployment: name, Node: "n1", Started: now.Add(-hoursAgo * time.Hour), Limit: 0.2, Usage: 0.1, Share: 0.8, Wanted: 1, PodShare: 0.5}
	}
	noon, resized, before, recreated, absent := load("noon", 9), load("resized", 3), load("recreated", 3), load("recreated", 1), load("absent", 3)
	recreated.Limit = 2
	b.addPods(t, []surveytest.Load{noon, resized, recreated, absent}, true)
	var history string
	for _, job := range []string{`,cluster="eu",job="a"`, `,cluster="eu",job="b"`} {
		history += record(noon, now, 7, 4, job) + record(resized, now, 3, 0, job) + record(recreated, now, 0, 0, job) + record(before, now.Add(-time.Hour), 2, 0, job)
	}
	history += record(absent, now, 3, 0, `,cluster="us"`)
	young := load("young", 0)
	young.Namespace = "young"
	young.Started = now.Add(-time.Minute)
	b.addPods(t, []surveytest.Load{young}, true)
	history += record(young, now, 1.0/60, 0, `,cluster="eu"`)
	history += addEarlierPods(t, b, now)
	source := " --from prometheus --prometheus-url " + startPrometheus(t, "global: {}\n", history)
	flags := " -n history -o wide" + source

	_, _, err := b.run(t, b.Kubeconfig(), flags)
	require.ErrorContains(t, err, "several clusters: eu, us: select one with --prometheus-cluster")
	flags += " --prometheus-cluster eu"
	out := b.output(t, flags)
	assert.ElementsMatch(t, []string{"deployment/noon", "deployment/resized"}, column(out, "WORKLOAD"), out)
	assert.Equal(t, []string{"80%", "80%"}, column(out, "THROTTLED"))
	assert.Equal(t, []string{"100m", "100m"}, column(out, "USAGE"))
	assert.Equal(t, []string{"~1000m", "~1000m"}, column(out, "LIMIT TO TRY"))
	assert.Regexp(t, `worst hour\.\n.*\n.* in only (9|10) of the last 24 hours`, out)
	assert.Contains(t, b.output(t, "show deploy/noon"+flags), "of the last 24 hours")
	assert.Contains(t, out, "Could not measure 1 container because the throttling counters are missing: history/absent-5d4f-0 (app).")
	assert.Contains(t, b.output(t, "show deploy/recreated"+flags), "Container app is not throttled, limit 2000m, usage 100m.", "an earlier pod of that name had another limit")

	out = b.output(t, "-n earlier -o wide --prometheus-cluster eu"+source)
	assert.Equal(t, []string{"deployment/replaced", "cronjob/nightly"}, column(out, "WORKLOAD"), out)
	assert.Equal(t, []string{"replaced-5d4f-10000", "nightly-29000000-abcde"}, column(out, "WORST POD"), out)
	assert.Equal(t, 2, strings.Count(out, "  ~1000m"), out)

	out = b.output(t, "-n young --prometheus-cluster eu"+source)
	assert.Equal(t, []string{"-"}, column(out, "USAGE"), "one sample does not show the usage")

	hasResize, err := b.AtLeast(33)
	require.NoError(t, err)
	if !hasResize {
		return
	}
	require.NoError(t, b.api.SubResource("resize").Patch(t.Context(), resized.Pod(),
		client.RawPatch(types.StrategicMergePatchType, []byte(`{"spec": {"containers": [{"name": "app", "resources": {"limits": {"cpu": "1000m"}}}]}}`))))
	out = b.output(t, flags)
	assert.Equal(t, []string{"deployment/noon"}, column(out, "WORKLOAD"), out)
	assert.Contains(t, out, "because the CPU limit has just changed: history/resized-5d4f-0 (app).")
}
