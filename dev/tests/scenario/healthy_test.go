package scenario

import (
	"context"
	"encoding/json"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	promv1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/impact"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/recorded"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

const (
	fullHealthySpan = 30 * time.Minute
	faultyNamespace = "faulty"
	harmfulAlert    = "KernelGossipCPULimitHarmful"
)

// controls are the Deployments with real faults, and what each of them must get.
var controls = []struct {
	name    string
	finding v1alpha1.SignalType
	alert   string
}{
	{"storefront", throttle, harmfulAlert},
	{"throttled-php", throttle, harmfulAlert},
	{"throttled-dns", throttle, harmfulAlert},
	{"full-queue", networkIssue, "KernelGossipDroppingConnections"},
	{"full-deferred-queue", networkIssue, "KernelGossipDroppingConnections"},
	{"out-of-memory", memoryPressure, "KernelGossipShortOfMemory"},
}

// testHealthy runs popular programs under a light load, beside a few real faults. Only the faults may get a
// warning, or a finding above info.
func testHealthy(t *testing.T, e *env) {
	e = e.in(t, "healthy")
	faulty := e.in(t, faultyNamespace)
	apps := readApps(t, appsDir+"/programs.yaml")
	faults := readApps(t, appsDir+"/faults.yaml")
	require.NoError(t, e.Import(ctx, appsImage(t)))

	recorder := e.startTape(t, "healthy")
	stopWatching := e.watchAlarms(t)
	defer stopWatching()
	slowWorkload := faulty.startSlowReplica(t)
	faulty.startApps(t, faults)
	e.startApps(t, apps)

	end := time.Now().Add(*healthySpan)
	time.Sleep(*healthySpan / 3)
	t.Run("a rollout", func(t *testing.T) {
		for _, name := range []string{"deployment/apache", "deployment/nginx"} {
			e.kubectl(t, "-n", e.Namespace, "rollout", "restart", name)
			e.kubectl(t, "-n", e.Namespace, "rollout", "status", name, "--timeout=5m")
		}
	})
	time.Sleep(time.Until(end))

	var served, delays map[string]string
	t.Run("the programs served their load", func(t *testing.T) { served = e.checkServed(t, apps) })
	t.Run("the jobs succeeded", e.checkJobs)
	t.Run("the counters match the kernel's", func(t *testing.T) { e.compareCounters(t, append(e.runningPods(t), faulty.runningPods(t)...)) })
	t.Run("one slow replica has one delay", func(t *testing.T) { faulty.checkOneDelay(t, slowWorkload) })
	t.Run("the delay behind a Unix socket matches the client's", func(t *testing.T) { delays = faulty.checkDelayOfPHP(t) })
	t.Run("threads waited for each other", e.checkThreadsWaited)
	note(t, "kubectl gossip -A prints:\n%s", e.kubectl(t, "gossip", "-A"))

	faults = append(faults, app{Name: slowWorkload, HarmedBy: recorded.ByLimit})
	recorder.save(t, slices.Concat(describeApps(e.Namespace, apps, served), describeApps(faultyNamespace, faults, delays)))

	seen := stopWatching()
	for _, c := range controls {
		assert.True(t, seen[alarm{faultyNamespace, "deployment/" + c.name, string(c.finding)}], "%s got no %s finding above info", c.name, c.finding)
		assert.True(t, seen[alarm{faultyNamespace, "deployment/" + c.name, c.alert}], "%s did not fire for %s", c.alert, c.name)
	}
}

// An alarm is a finding or a firing alert with a severity above info.
type alarm struct {
	namespace, workload string
	name                string // of the alert, or of the finding's type
}

// watchAlarms logs each new alarm at once, and marks the test as failed unless the alarm is about the faults.
// The returned function ends the watch.
func (e *env) watchAlarms(t *testing.T) (stop func() map[alarm]bool) {
	began := time.Now()
	seen := map[alarm]bool{}
	report := func(a alarm, severity, text string) {
		if severity == "info" || seen[a] {
			return
		}
		seen[a] = true

		line := fmt.Sprintf("after %s, %s/%s has %s (%s): %s", time.Since(began).Round(time.Second), a.namespace, a.workload, a.name, severity, text)
		if a.namespace == faultyNamespace {
			t.Log("control:", line)
		} else {
			t.Error("FALSE ALARM:", line)
		}
	}

	watching, cancel := context.WithCancel(t.Context())
	var watcher sync.WaitGroup
	watcher.Go(func() {
		lastSuccess := began
		for tick := time.Tick(5 * time.Second); watching.Err() == nil; <-tick {
			if err := e.readAlarms(report); err != nil {
				assert.Less(t, time.Since(lastSuccess), time.Minute, "the watch has a gap: %v", err)
				continue
			}
			lastSuccess = time.Now()
		}
	})

	return func() map[alarm]bool {
		cancel()
		watcher.Wait()
		return seen
	}
}

// readAlarms reports the findings and our firing alerts, in all namespaces.
func (e *env) readAlarms(report func(a alarm, severity, text string)) error {
	var ofPods v1alpha1.KernelWhisperList
	if err := e.API.List(ctx, &ofPods); err != nil {
		return err
	}
	for _, w := range ofPods.Items {
		if w.Spec.CgroupPath != "" { // The exporter also sees the machine's cgroups outside of the cluster.
			continue
		}
		report(alarm{w.Namespace, w.Spec.Workload, string(w.Spec.SignalType)}, string(w.Spec.Severity), strings.Join(w.Spec.Insights, ". "))
	}

	var ofWorkloads v1alpha1.WorkloadWhisperList
	if err := e.API.List(ctx, &ofWorkloads); err != nil {
		return err
	}
	for _, w := range ofWorkloads.Items {
		workload := strings.ToLower(w.Spec.WorkloadKind + "/" + w.Spec.WorkloadName)
		report(alarm{w.Namespace, workload, string(w.Spec.Finding)}, string(w.Spec.Severity), strings.Join(w.Spec.Insights, ". "))
	}

	alerts, err := e.Prometheus.Alerts(ctx)
	for _, a := range alerts.Alerts {
		name := string(a.Labels["alertname"])
		workload := strings.ToLower(string(a.Labels["workload_kind"] + "/" + a.Labels["workload"]))
		if a.State == promv1.AlertStateFiring && strings.HasPrefix(name, "KernelGossip") {
			report(alarm{string(a.Labels["namespace"]), workload, name}, string(a.Labels["severity"]), string(a.Annotations["description"]))
		}
	}
	return err
}

// checkServed checks that the programs were really healthy and in use.
func (e *env) checkServed(t *testing.T, apps []app) (clientSaw map[string]string) {
	for _, p := range e.runningPods(t) {
		assertReady(t, p)
	}

	var totals map[string]struct {
		Served, Failed int
		LastError      string
	}
	line := e.kubectl(t, "-n", e.Namespace, "logs", "--tail=1", "deployment/client")
	require.NoError(t, json.Unmarshal([]byte(line), &totals), line)

	clientSaw = map[string]string{}
	for _, a := range apps {
		hasClients := a.Port != 0 && a.Name != "idle-mesh"
		if !hasClients {
			continue
		}
		total := totals[a.Name]
		clientSaw[a.Name] = fmt.Sprintf("%d served, %d failed", total.Served, total.Failed)
		note(t, "%s: %s", a.Name, clientSaw[a.Name])
		assert.Zero(t, total.Failed, "%s: %s", a.Name, total.LastError)
		assert.Greater(t, float64(total.Served), 0.8*healthySpan.Seconds(), "%s must serve about one request per second", a.Name)
	}
	return clientSaw
}

// checkDelayOfPHP compares the warning's delay with what the client gains from a server without a limit.
func (e *env) checkDelayOfPHP(t *testing.T) (clientSaw map[string]string) {
	var slowest map[string]float64
	line := e.kubectl(t, "-n", e.Namespace, "logs", "--tail=1", "deployment/visitors")
	require.NoError(t, json.Unmarshal([]byte(line), &slowest), line)
	require.Len(t, slowest, 3, "a server never responded: %s", line)

	gain := slowest["throttled-php"] - slowest["unlimited-php"]
	stated := e.alertedDelay(t, "throttled-php")
	note(t, "the delay of PHP-FPM is %.3f s in the alert, and its client gains %.3f s", stated, gain)
	assert.LessOrEqual(t, max(stated, gain), 2*min(stated, gain))

	clientSaw = map[string]string{}
	for name, seconds := range slowest {
		clientSaw[name] = "slowest 1% " + impact.FormatSeconds(seconds)
	}
	return clientSaw
}

// checkThreadsWaited checks that the parallel workloads waited long enough to need their exception.
func (e *env) checkThreadsWaited(t *testing.T) {
	if runtime.NumCPU() > 2 {
		note(t, "with more than two CPUs, the parallel workloads may not wait")
		return
	}

	for _, name := range []string{"build", "fanout"} {
		query := fmt.Sprintf(`last_over_time(kernel_gossip_cpu_wait_harmless{namespace=%q,pod=~"%s-.+"}[15m])`, e.Namespace, name)
		assert.NotEmpty(t, instant(t, e.Prometheus, query), name)
	}
}

func (e *env) checkJobs(t *testing.T) {
	var cronJobs batchv1.CronJobList
	require.NoError(t, e.API.List(ctx, &cronJobs, client.InNamespace(e.Namespace)))
	require.NotEmpty(t, cronJobs.Items)
	for _, c := range cronJobs.Items {
		assert.NotNil(t, c.Status.LastSuccessfulTime, "CronJob %s never succeeded", c.Name)
	}

	var jobs batchv1.JobList // A CronJob keeps its last failed Job.
	require.NoError(t, e.API.List(ctx, &jobs, client.InNamespace(e.Namespace)))
	for _, j := range jobs.Items {
		assert.Zero(t, j.Status.Failed, "Job %s failed", j.Name)
	}
}
