package scenario

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/cluster"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
)

// withoutInstallation is the name of a scenario that runs alone and first, because it needs a
// cluster without kernel-gossip's CRDs.
const withoutInstallation = "estimates without an installation"

// estimated is a row in the output of `kubectl gossip -o json`.
type estimated struct {
	Name       string
	Limit      float64 `json:"cpuLimitCores"`
	Percentage float64 `json:"throttlePercentage"`
	Estimate   float64 `json:"estimatedCPULimitCores"`
	Pods       []struct{ Counters survey.Counts }
}

// testWithoutInstallation runs ten trials with deploy/busy-loop.yaml: one as the README describes,
// four on an otherwise idle node, and five on a busy node. In each trial, the plugin must list the
// sample first, and the test then applies the estimated limit. With COMPARE_ESTIMATES=1, each trial
// also tries a limit that the plain formula computes from the container's own counters.
func testWithoutInstallation(t *testing.T, e *env) {
	require.NotContains(t, e.kubectl(t, "get", "crd"), "kernel-gossip")
	passed := e.sampleAmongNeighbors(t)

	e = e.in(t, "trials")
	passed += e.trySamples(t, "idle", 4, nil)
	passed += e.trySamples(t, "busy", 5, e.deploymentOf("spinner", 1, unlimited("100m", "-threads=2", "-busy=1h")))

	note(t, "%d of 10 estimates were enough", passed)
	assert.GreaterOrEqual(t, passed, 8)
}

// sampleAmongNeighbors runs the README's command, and returns 1 if the estimated limit for the
// sample is high enough.
func (e *env) sampleAmongNeighbors(t *testing.T) int {
	neighbors := []client.Object{
		e.deploymentOf("checkout", 2, load("app", "400m", "-shape=single-burst")),
		e.deploymentOf("catalog", 1, load("app", "2", "-calm")),
		e.deploymentOf("cache", 1, unlimited("5m", "-calm")),
	}
	for _, d := range neighbors {
		e.create(t, d)
	}
	for _, d := range neighbors {
		e.runningOf(t, d.(*appsv1.Deployment))
	}
	inDefault := e.in(t, "default")
	sample := inDefault.sample(t, "sample")
	began := time.Now()
	e.create(t, sample)
	e.runningOf(t, sample)

	var table string
	var tableErr error
	var command sync.WaitGroup
	command.Go(func() { table, tableErr = e.Shell(ctx, root, "kubectl gossip -A") })
	rows := e.estimates(t)
	command.Wait()
	took := time.Since(began)
	require.NoError(t, tableErr)
	t.Logf("kubectl gossip -A\n%s", table)
	note(t, "the sample is listed %.0f s after it was created", took.Seconds())
	assert.Regexp(t, `^kernel-gossip is not installed\..*\n\nNAMESPACE .*\ndefault +deployment/sample +app +1 +200m .* ~\d+m\n`, table, "the first run lists a new pod")
	assert.NotRegexp(t, "catalog|cache|Could not measure", table)
	assert.Contains(t, e.kubectl(t, "gossip", "show", "deploy/cache", "-n", e.Namespace), "Container app has no CPU limit")

	e.remove(t, neighbors...)
	return inDefault.tryEstimates(t, []*appsv1.Deployment{sample}, rows)
}

// sample returns a copy of deploy/busy-loop.yaml.
func (e *env) sample(t T, name string) *appsv1.Deployment {
	var original appsv1.Deployment
	require.NoError(t, yaml.Unmarshal(must(os.ReadFile(filepath.Join(root, "deploy", "busy-loop.yaml")))(t), &original))
	d := e.deploymentOf(name, 1, original.Spec.Template.Spec.Containers[0])
	d.Spec.Template.Spec.TerminationGracePeriodSeconds = new(int64)
	return d
}

func (e *env) estimates(t T) (rows []estimated) {
	out := must(e.Shell(ctx, root, "kubectl gossip -A -o json 2>/dev/null"))(t)
	require.NoError(t, json.Unmarshal([]byte(out), &rows), out)
	return rows
}

// trySamples estimates the limits of n samples at once, and returns how many estimates are high
// enough. It deletes the neighbor before it applies the limits, because a thread that waits for a
// CPU is rarely throttled.
func (e *env) trySamples(t *testing.T, prefix string, n int, neighbor *appsv1.Deployment) int {
	var samples []*appsv1.Deployment
	for i := range n {
		samples = append(samples, e.sample(t, fmt.Sprintf("%s-%d", prefix, i)))
		e.create(t, samples[i])
	}
	if neighbor != nil {
		e.create(t, neighbor)
		e.runningOf(t, neighbor)
	}
	for _, d := range samples {
		e.runningOf(t, d)
	}
	rows := e.estimates(t)
	if neighbor != nil {
		e.remove(t, neighbor)
	}
	return e.tryEstimates(t, samples, rows)
}

// tryEstimates applies the estimated limits and returns how many were high enough. It tries as many
// samples at a time as the test machine has CPUs, and then deletes them.
func (e *env) tryEstimates(t *testing.T, samples []*appsv1.Deployment, rows []estimated) (passed int) {
	const cpus = 2
	first := rows[:min(len(rows), len(samples))]
	for pair := range slices.Chunk(samples, cpus) {
		with, without := map[*appsv1.Deployment]float64{}, map[*appsv1.Deployment]float64{}
		for _, d := range pair {
			i := slices.IndexFunc(first, func(r estimated) bool { return r.Name == d.Name && r.Estimate > 0 })
			if i < 0 {
				note(t, "%s is not among the first rows with an estimate: %+v", d.Name, rows)
				continue
			}
			r, c := first[i], first[i].Pods[0].Counters
			require.NotNil(t, c.ThrottledSeconds)
			require.NotNil(t, c.PodThrottledSeconds)
			alone, _ := limit.Counters{Limit: r.Limit, Periods: c.Periods, ThrottledPeriods: c.ThrottledPeriods, ThrottledSeconds: *c.ThrottledSeconds}.Estimate(cpus)
			with[d], without[d] = r.Estimate, alone.Cores
			note(t, "%s: %.0f%% of %.0f periods throttled, the container for %.1f s and the pod for %.1f s: %s, or %s by the plain formula",
				d.Name, r.Percentage, c.Periods, *c.ThrottledSeconds, *c.PodThrottledSeconds, limit.Format(with[d]), limit.Format(without[d]))
		}
		if os.Getenv("COMPARE_ESTIMATES") != "" {
			e.tryLimits(t, without)
		}
		passed += e.tryLimits(t, with)
		for _, d := range pair {
			e.remove(t, d)
		}
	}
	return passed
}

// tryLimits applies CPU limits, and returns how many Deployments are then throttled in at most 5%
// of periods.
func (e *env) tryLimits(t *testing.T, limits map[*appsv1.Deployment]float64) (enough int) {
	for d, cores := range limits {
		e.kubectl(t, "-n", d.Namespace, "set", "resources", "deployment/"+d.Name, "--limits=cpu="+limit.Format(cores))
	}
	for d, cores := range limits {
		var container, pod map[string]float64
		e.until(t, time.Minute, "60 periods of "+d.Name+" at its new limit", func(t T) {
			names, _ := e.runningOf(t, d)
			var p corev1.Pod
			e.get(t, names[0], &p)
			require.True(t, p.Spec.Containers[0].Resources.Limits.Cpu().Equal(resource.MustParse(limit.Format(cores))))
			container, pod = kernelCounters(t, &p)
			require.GreaterOrEqual(t, container["nr_periods"], 60.0)
		})
		share := max(container["nr_throttled"], pod["nr_throttled"]) / container["nr_periods"]
		note(t, "%s at %s: %.1f%% of %.0f periods throttled", d.Name, limit.Format(cores), 100*share, container["nr_periods"])
		if share <= 0.05 {
			enough++
		}
	}
	return enough
}

// kernelCounters reads two cpu.stat files of a Burstable pod: the file of its only container, and
// the file of the pod's cgroup.
func kernelCounters(t T, p *corev1.Pod) (container, pod map[string]float64) {
	require.Len(t, p.Status.ContainerStatuses, 1)
	_, id, _ := strings.Cut(p.Status.ContainerStatuses[0].ContainerID, "://")
	dir := filepath.Join(strings.Replace(cluster.Group(), "/cpuacct/", "/cpu/", 1), "kubepods", "burstable", "pod"+string(p.UID))
	stat := func(dir string) map[string]float64 {
		return must(parseCgroup(string(must(os.ReadFile(filepath.Join(dir, "cpu.stat")))(t))))(t)
	}
	return stat(filepath.Join(dir, id)), stat(dir)
}
