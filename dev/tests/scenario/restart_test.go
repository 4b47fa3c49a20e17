package scenario

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/event"
)

const (
	restarted = event.TypeContainerRestart
	// batchSize is how many containers are terminated at the same time for the same cause. A larger
	// batch would leave no CPU time for the other containers.
	batchSize = 5
	// minCorrectShare is the share of findings that must report the correct cause.
	minCorrectShare = 0.95
)

// testRestarts makes containers terminate for each known cause. After the kubelet restarts a
// container, its KernelWhisper must report the cause. A pod that is deleted must get no
// KernelWhisper.
func testRestarts(t *testing.T, e *env) {
	runs := max(*runs, 2)
	var all []*ended
	// After an API server outage, the kubelet and the exporter learn of new pods late, so wait
	// until both have seen a pod.
	early := pod("before-restarts", load("app", "100m", "-calm"))
	e.start(t, early)
	e.counts(t, early.Name, "app")
	e.remove(t, early)
	for first := 0; first < runs; first += batchSize {
		var batch []*ended
		for _, cause := range ends() {
			for i := first; i < min(first+batchSize, runs); i++ {
				batch = append(batch, &ended{end: cause, pod: pod(fmt.Sprintf("%s-%d", cause.name, i), cause.container(i))})
			}
		}
		each(t, batch, e.endContainer)
		all = append(all, batch...)
	}
	judge(t, append(all, e.starved(t, runs)...))
}

// end is a way in which a container terminates.
type end struct {
	name, says string // The field says holds a part of the finding's first sentence, or "" if no finding is expected.
	container  func(i int) corev1.Container
	do         func(t T, e *env, p *corev1.Pod) // nil if the container terminates by itself
}

// ended holds a pod whose container terminates, and the diagnosis of that termination.
type ended struct {
	end
	pod   *corev1.Pod
	found string
}

// served returns a workload container with an HTTP liveness probe.
func served(limit string, args ...string) corev1.Container {
	c := load("app", limit, append(args, "-serve=:8080")...)
	c.LivenessProbe = &corev1.Probe{
		ProbeHandler:   corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Path: "/", Port: intstr.FromInt32(8080)}},
		TimeoutSeconds: 1, PeriodSeconds: 5, FailureThreshold: 3, InitialDelaySeconds: 10,
	}
	return c
}

func ends() []end {
	sometime := func(name string) string { return fmt.Sprintf("-%s=%ds", name, 30+rand.IntN(30)) }
	return []end{
		{"throttled", "the CPU limit is the likely cause", func(i int) corev1.Container {
			return served("20m", [][]string{
				{"-busy=1h", "-threads=16", "-answer=40ms"},
				{"-calm", "-rest=1h", "-answer=50ms"}, // The liveness probe alone needs more CPU time than the limit allows.
				{"-busy=1h", "-threads=16", "-rest=1s", sometime("wake")},
			}[i%3]...)
		}, nil},
		// testCrashLoops covers a deadlock in a container that is always throttled.
		{"deadlocked", "the cause is in the application", func(int) corev1.Container { return served("100m", "-calm", sometime("hang")) }, nil},
		{"leaking", "Killed for lack of memory", func(int) corev1.Container { return served("200m", "-calm", sometime("leak")) }, nil},
		{"exiting", "exit code 1", func(int) corev1.Container { return load("app", "200m", "-shape=unknown") }, nil},
		{"killed", "Killed by SIGKILL from another process", func(int) corev1.Container { return served("200m", "-calm") }, func(t T, e *env, p *corev1.Pod) {
			// The exporter can report the signal's sender only after it knows the container's name.
			e.counts(t, p.Name, "app")
			require.NoError(t, e.Kill(string(p.UID), "load"))
		}},
		{"deleted", "", func(int) corev1.Container { return served("200m", "-calm") }, func(t T, e *env, p *corev1.Pod) {
			e.end(t, p)
		}},
	}
}

// endContainer runs a pod, makes its container terminate, and stores the diagnosis in p.found.
func (e *env) endContainer(t *testing.T, p *ended) {
	e.create(t, e.place(p.pod))
	if p.do != nil {
		e.running(t, p.pod)
		p.do(t, e, p.pod)
	}
	if p.says == "" {
		p.found = strings.Join(e.findingEvents(t, p.pod.Name), "; ")
	} else {
		e.whyRestarted(t, p)
	}
}

// findingEvents returns the Events about the findings of all pods whose names have the given
// prefix. It reads Events because they outlive a pod, whereas findings do not.
func (e *env) findingEvents(t T, pods string) (messages []string) {
	e.asked(t, "Events about "+pods, func(t T) {
		var all corev1.EventList
		require.NoError(t, e.API.List(ctx, &all, client.InNamespace(e.Namespace)))
		messages = nil
		for _, one := range all.Items {
			// Ignore CPU findings, because other scenarios may starve these pods of CPU.
			if one.Reason == "KernelWhisper" && strings.HasPrefix(one.InvolvedObject.Name, pods) && !strings.HasPrefix(one.Message, "CPU ") {
				messages = append(messages, one.InvolvedObject.Name+": "+one.Message)
			}
		}
	})
	return messages
}

// whyRestarted waits for the finding about a restart. If no finding appears, the function judge
// counts that as a wrong diagnosis.
func (e *env) whyRestarted(t *testing.T, p *ended) {
	for end := time.Now().Add(time.Duration(e.Patience) * time.Minute); time.Now().Before(end); time.Sleep(poll) {
		if all := e.signalsOf(t, p.pod.Name, restarted); len(all) == 1 && len(all[0].Spec.Insights) > 0 {
			p.found = all[0].Spec.Insights[0]
			return
		}
	}
}

// starved runs pods without a CPU request. Their neighbors use all CPUs until the kubelet has
// killed the starved containers.
func (e *env) starved(t *testing.T, runs int) (all []*ended) {
	var pods []*corev1.Pod
	for i := range runs {
		c := served("1", "-calm", "-rest=1h", "-answer=50ms") // A response needs 50 ms of work, or the scheduler would not delay it.
		c.Resources = corev1.ResourceRequirements{}
		pods = append(pods, pod(fmt.Sprintf("starved-%d", i), c))
		all = append(all, &ended{end: end{name: "starved", says: "waited for a CPU"}, pod: pods[i]})
	}
	e.start(t, pods...)
	var greedy []*corev1.Pod
	for i := range 2 {
		c := load("app", "500m", "-busy=1h", "-threads=4")
		c.Resources.Requests[corev1.ResourceCPU] = c.Resources.Limits[corev1.ResourceCPU]
		delete(c.Resources.Limits, corev1.ResourceCPU)
		greedy = append(greedy, pod(fmt.Sprintf("greedy-%d", i), c))
	}
	e.start(t, greedy...)
	e.until(t, time.Minute, "the end of all starved containers", func(t T) {
		killed := e.kubectl(t, "-n", e.Namespace, "get", "events", "--field-selector=reason=Killing", "-o", "jsonpath={.items[*].involvedObject.name}")
		for _, p := range pods {
			require.Contains(t, strings.Fields(killed), p.Name)
		}
	})
	e.remove(t, greedy[0], greedy[1])
	each(t, all, e.whyRestarted)
	return all
}

// judge requires nearly all diagnoses of each cause to be correct. A deadlock must never be blamed
// on the CPU limit.
func judge(t *testing.T, all []*ended) {
	tried, right, example := map[string]float64{}, map[string]float64{}, map[string]string{}
	for _, p := range all {
		tried[p.name]++
		if strings.Contains(p.found, p.says) && (p.says != "" || p.found == "") {
			right[p.name]++
			example[p.name] = p.found
			continue
		}
		note(t, "%s has a wrong diagnosis: %q", p.pod.Name, p.found)
		if p.name == "deadlocked" {
			assert.NotContains(t, p.found, "CPU limit")
		}
	}
	for cause, n := range tried {
		note(t, "%s: %g of %g diagnoses are correct, for example %q", cause, right[cause], n, example[cause])
		assert.GreaterOrEqual(t, right[cause], minCorrectShare*n, cause)
	}
}

// testOrdinary checks that a normal container termination causes no finding. It uses a CronJob, the
// rollout of a Deployment, and a node drain.
func testOrdinary(t *testing.T, e *env) {
	job := e.place(pod("", load("app", "200m", "-print", "/proc/self/stat")))
	job.Spec.RestartPolicy = corev1.RestartPolicyOnFailure
	cron := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Name: "each-minute", Namespace: e.Namespace}, Spec: batchv1.CronJobSpec{
		Schedule: "* * * * *", JobTemplate: batchv1.JobTemplateSpec{Spec: batchv1.JobSpec{Template: corev1.PodTemplateSpec{Spec: job.Spec}}},
	}}
	e.create(t, cron)
	count := min(3*max(*runs, 2), 30)
	d := e.deploymentOf("rolled-out", int32(count), served("100m", "-calm"))
	e.create(t, d)
	e.runningOf(t, d)
	e.kubectl(t, "-n", e.Namespace, "rollout", "restart", "deployment/"+d.Name)
	e.kubectl(t, "-n", e.Namespace, "rollout", "status", "deployment/"+d.Name, "--timeout=5m")
	e.runningOf(t, d)
	e.until(t, 3*time.Minute, "two runs of the CronJob", func(t T) {
		var jobs batchv1.JobList
		require.NoError(t, e.API.List(ctx, &jobs, client.InNamespace(e.Namespace)))
		done := slices.DeleteFunc(jobs.Items, func(j batchv1.Job) bool { return !strings.HasPrefix(j.Name, cron.Name) || j.Status.Succeeded == 0 })
		require.True(t, len(done) > 1 || len(done) > 0 && *runs == 0, "%d Jobs have succeeded", len(done))
	})
	defer e.kubectl(t, "uncordon", e.NodeName)
	e.kubectl(t, "drain", e.NodeName, "--pod-selector=app="+d.Name, "--timeout=5m")
	for _, pods := range []string{cron.Name, d.Name} {
		require.Empty(t, e.findingEvents(t, pods))
	}
	note(t, "there is no finding about the CronJob's pods, the %d pods that a rollout replaced, or the %d evicted pods", count, count)
	e.remove(t, d)
}
