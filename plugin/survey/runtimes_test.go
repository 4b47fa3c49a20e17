package survey

import (
	"context"
	"io"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/plugin/survey/surveytest"
)

func measurePod(t *testing.T, pod *corev1.Pod, page func() string) []*Row {
	t.Helper()
	k := &Kubelets{Window: DefaultWindow, Get: func(context.Context, string) (io.ReadCloser, error) {
		return io.NopCloser(strings.NewReader(page())), nil
	}}
	all := ContainersOf(pod)
	_, err := k.Measure(t.Context(), all)
	require.NoError(t, err)
	return Rows(all)
}

// With Docker as the runtime, cAdvisor reports a container's cgroup with all its counters, but only
// the label id is set. The pod's cgroup keeps the labels namespace and pod.
func TestDockerRuntime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := web()
		pod := l.Pod()
		status := &pod.Status.ContainerStatuses[0]
		status.ContainerID = strings.Replace(status.ContainerID, "containerd://", "docker://", 1)
		labels := regexp.MustCompile(`container="[^"]*",id="([^"]*)/cri-containerd-([^"]*)",name="[^"]*",namespace="[^"]*",pod="[^"]*"`)
		rows := measurePod(t, pod, func() string {
			return labels.ReplaceAllString(page(time.Now(), 8, l), `container="",id="$1/docker-$2",name="",namespace="",pod=""`)
		})
		assert.Empty(t, rows[0].Replicas[0].Problem)
		assert.Equal(t, Throttled.String(), rows[0].Verdict.String())
	})
}

// The kubelet gives a container without a limit of its own the quota of the pod-level limit. The two
// cgroups then share the throttled time, exactly as they do if the limit is written on the container.
func TestPodLevelLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := web()
		l.Share, l.PodShare = 0.3, 0.4
		counters := func() string { return page(time.Now(), 8, l) }
		onContainer := measurePod(t, l.Pod(), counters)

		pod := l.Pod()
		app := &pod.Spec.Containers[0]
		pod.Spec.Resources, app.Resources = app.Resources.DeepCopy(), corev1.ResourceRequirements{}
		onPod := measurePod(t, pod, counters)
		assert.Equal(t, onContainer[0].Estimate.Cores, onPod[0].Estimate.Cores)
	})
}

// The counters of the pod's cgroup include the time in which an init container ran.
func TestThrottledInitContainer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		app := web()
		app.Share, app.Usage, app.PeriodsPerSecond = 0, 0.01, 2
		whole := app // The init container added 600 throttled periods to the 7,200 periods of the app.
		whole.Share, whole.PodShare, whole.PeriodsPerSecond = 600.0/7800, 1, 7800.0/3600
		frozen := without(`container="app"`, page(time.Now(), 8, whole))
		pod := app.Pod()
		pod.Spec.InitContainers = []corev1.Container{{Name: "migrate", Resources: pod.Spec.Containers[0].Resources}}
		rows := measurePod(t, pod, func() string { return frozen + without(`container=""`, page(time.Now(), 8, app)) })
		assert.Equal(t, NotThrottled.String(), rows[0].Verdict.String())
		assert.Zero(t, *rows[0].LifetimeShare)
	})
}

// One container works for 800 ms every 4.8 s, and a quiet container runs in every period. The pod's
// cgroup is then throttled in only 17% of its periods.
func TestPodLevelLimitHasTheShareOfItsBusiestContainer(t *testing.T) {
	for name, own := range map[string]float64{"the pod's cgroup runs out first": 0, "either cgroup runs out first": 0.4} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				whole := web()
				whole.Limit, whole.Started = 0.15, time.Now().Add(-3*time.Minute)
				app, log := whole, whole
				whole.Usage, whole.Share, whole.PodShare = 0.04, 8.0/48, 1-own/2
				app.Usage, app.Share, app.PeriodsPerSecond = 0.025, own, 10/4.8
				log.Usage, log.Share, log.Started = 0.015, 0, log.Started.Add(time.Second)
				pod := app.Pod()
				pod.Spec.Resources, pod.Spec.Containers = &pod.Spec.Containers[0].Resources, []corev1.Container{{Name: "app"}, {Name: "log"}}
				pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, log.Pod().Status.ContainerStatuses...)
				pod.Status.ContainerStatuses[1].Name = "log"
				rows := measurePod(t, pod, func() string {
					of := func(l surveytest.Load) string { return without(`container=""`, page(time.Now(), 2, l)) }
					return without(`container="app"`, page(time.Now(), 2, whole)) + of(app) + strings.ReplaceAll(of(log), `container="app"`, `container="log"`)
				})
				require.Len(t, rows, 1)
				assert.Equal(t, WholePod, rows[0].Container)
				assert.InDelta(t, 0.8, *rows[0].Share, 0.03)
				assert.InDelta(t, 0.04, *rows[0].Usage, 1e-6)
				require.NotNil(t, rows[0].Estimate)
				assert.InDelta(t, 1, rows[0].Estimate.Cores, 1e-9)
			})
		})
	}
}

// A busy container with a limit of 50m is killed by its probe after 40 s, again and again.
func TestCrashLoops(t *testing.T) {
	const none = time.Hour
	// Each case has the age of the running instance at each reading, or none during the back-off.
	for name, ages := range map[string][2]time.Duration{
		"restarts during the window":  {20 * time.Second, 18 * time.Second},
		"has only just restarted":     {38 * time.Second, time.Second},
		"first seen as it starts":     {time.Second / 2, 40*time.Second + time.Second/2},
		"ends during the window":      {30 * time.Second, none},
		"starts during the window":    {none, 15 * time.Second},
		"waits for the entire window": {none, none},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				whole := web()
				whole.Limit, whole.Usage, whole.Share, whole.Started = 0.05, 0.05, 0.98, time.Now().Add(-3*time.Minute)
				instance := func(age time.Duration) surveytest.Load {
					l := whole
					l.Started = time.Now().Add(-age)
					return l
				}
				pod := instance(ages[0]).Pod()
				status := &pod.Status.ContainerStatuses[0]
				status.RestartCount = 3
				status.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{
					StartedAt: metav1.NewTime(time.Now().Add(-80 * time.Second)), FinishedAt: metav1.NewTime(time.Now().Add(-40 * time.Second)),
				}
				if ages[0] == none {
					status.State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
				}
				whole.PodShare = 0.5
				began, reading := time.Now(), -1
				rows := measurePod(t, pod, func() string {
					reading++
					podAt := time.Now()
					if ages == [2]time.Duration{none, none} {
						podAt = began // the counters do not rise
					}
					text := without(`container="app"`, page(podAt, 2, whole))
					text = regexp.MustCompile(`(?m) \d+$`).ReplaceAllString(without("machine_", text), "") + "machine_cpu_cores 2\n"
					if ages[reading] != none {
						text += without(`container=""`, page(time.Now(), 2, instance(ages[reading])))
					}
					return text
				})
				assert.True(t, rows[0].Restarting)
				assert.GreaterOrEqual(t, rows[0].Restarts, 3)
				require.NotNil(t, rows[0].Estimate)
				assert.GreaterOrEqual(t, rows[0].Estimate.Cores, 1.0)
			})
		})
	}
}
