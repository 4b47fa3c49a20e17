package sampler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/reported"
)

// activity is what a cgroup does in each second. Times are in ms. The field own is the throttled time
// in cpu.stat, and the field local is the time for which any quota throttled the cgroup's threads.
type activity struct {
	periods, throttled uint64
	used, own, local   time.Duration
}

// member is a cgroup of the test pod. The pod's own cgroup has no name. Limits are in cores.
type member struct {
	name        string
	spec, quota float64
	activity
}

// kernel describes what the exporter can learn about throttling by an ancestor.
type kernel struct{ local, bpf bool }

// samplePod runs a pod for 40 seconds, and returns its rows by container name.
func samplePod(k kernel, kubernetes bool, members ...member) map[string]Container {
	m := newMachine()
	cfg := Config{Window: 10 * time.Second, Needed: true, Reporters: []Reporter{m}}
	if k.bpf {
		cfg.Tracer = m
	}
	if kubernetes {
		cfg.Pods = m
	}
	for i, c := range members {
		m.inPod(cgroup.ID(i+1), "uid", c.name)
		m.limit[cgroup.ID(i+1)] = cgroup.CPULimit{Quota: seconds(c.quota / 10), Period: 100 * time.Millisecond}
		spec := pods.Container{Namespace: "shop", Pod: "web", PodUID: "uid", Container: c.name}
		if c.spec > 0 {
			spec.CPULimitCores = &c.spec
		}
		if c.name == "" {
			m.podUIDs["uid"] = spec
			continue
		}
		m.containers[c.name] = spec
		m.usage[reported.Key{PodUID: "uid", Namespace: "shop", Pod: "web", Container: c.name}] = reported.Usage{Cores: float64(c.used) / 1000}
	}
	s := m.sampler(cfg)
	for range 40 {
		for i, c := range members {
			cpu, waits := m.cpu[cgroup.ID(i+1)], m.waits[uint64(i+1)]
			counted := c.own
			if k.local {
				counted = c.local
			}
			m.cpu[cgroup.ID(i+1)] = cgroup.CPUStat{
				Usage: cpu.Usage + c.used*time.Millisecond, Periods: cpu.Periods + c.periods, Throttled: cpu.Throttled + c.throttled,
				ThrottledTime: cpu.ThrottledTime + counted*time.Millisecond, Hierarchical: k.local,
			}
			m.waits[uint64(i+1)] = bpf.RunqueueWait{Throttled: waits.Throttled + c.local*time.Millisecond}
		}
		s.next()
	}
	rows := map[string]Container{}
	for _, c := range s.Snapshot().Containers {
		rows[c.Group.ContainerID] = c
	}
	return rows
}

func share(t *testing.T, c Container) float64 {
	t.Helper()
	ratio, ok := c.Trailing.Ratio()
	require.True(t, ok)
	return ratio
}

func TestEffectiveThrottlingOfALoneContainer(t *testing.T) {
	for name, c := range map[string]struct {
		container, pod activity
		want           float64
		time           time.Duration // per second
	}{
		"only the pod counts":       {activity{10, 0, 230, 0, 150}, activity{10, 3, 230, 150, 150}, 0.3, 150},
		"only the container counts": {activity{10, 3, 230, 150, 150}, activity{10, 0, 230, 0, 0}, 0.3, 150},
		"both count the same":       {activity{10, 3, 230, 150, 150}, activity{10, 3, 230, 150, 150}, 0.3, 150},
		"the pod has more periods":  {activity{5, 1, 230, 50, 400}, activity{10, 8, 230, 400, 400}, 1, 400},
		"no throttling":             {activity{10, 0, 230, 0, 0}, activity{10, 0, 230, 0, 0}, 0, 0},
	} {
		for _, k := range []kernel{{true, true}, {true, false}, {false, true}, {false, false}} {
			rows := samplePod(k, true, member{"", 0, 0.5, c.pod}, member{"app", 0.5, 0.5, c.container})
			require.Len(t, rows, 1, name)
			app := rows["app"]
			assert.InDelta(t, c.want, share(t, app), 0.011, "%s, %+v", name, k)
			assert.Equal(t, 10*c.time*time.Millisecond, app.Trailing.ThrottledTime, "%s, %+v", name, k)
			assert.Equal(t, 40*c.container.throttled, app.CPU.Throttled, "the raw counter matches cpu.stat")
			assert.Equal(t, c.container.throttled, app.Uncounted, "the first second was before the exporter's first sample")
			assert.False(t, app.ByPod || app.Inherits, name)
			assert.NotNil(t, app.Needed, name)
		}
	}
}

func TestPodLevelLimit(t *testing.T) {
	bursts, steady := activity{5, 1, 25, 60, 330}, activity{10, 0, 15, 0, 80}
	for _, kubernetes := range []bool{true, false} {
		rows := samplePod(kernel{true, true}, kubernetes,
			member{"", 0.15, 0.15, activity{10, 4, 40, 320, 320}}, member{"log", 0, 0.15, steady}, member{"app", 0, 0.15, bursts})
		pod, app, log := rows[""], rows["app"], rows["log"]
		require.True(t, pod.PodLevel)
		assert.InDelta(t, 0.8, share(t, pod), 0.021, "the pod's own counters have 40%")
		assert.InDelta(t, 0.8, share(t, app), 0.021)
		assert.InDelta(t, 0.2, share(t, log), 0.011)
		assert.Equal(t, app.Container, pod.Busiest)
		assert.Equal(t, []string{log.Container}, pod.Victims)
		assert.Equal(t, app.Container, log.Busiest)
		assert.True(t, app.Inherits && log.Inherits && log.ByPod)
		assert.NotNil(t, pod.Needed)
		assert.Nil(t, app.Needed)
		assert.Nil(t, log.Needed)
		if kubernetes {
			assert.InDelta(t, 0.04, pod.Reported[0].Cores, 1e-9)
		}
	}
}

func TestWhichLimitIsResponsible(t *testing.T) {
	idle, byOwn, byPod := activity{10, 0, 5, 0, 0}, activity{10, 10, 200, 800, 800}, activity{10, 0, 100, 0, 800}
	podIdle, podBusy := activity{10, 0, 205, 0, 0}, activity{10, 10, 200, 800, 800}
	for name, c := range map[string]struct {
		pod, a, b   member
		podShare    float64 // -1: the pod has no row
		recommended []string
	}{
		"a pod-level limit that covers both limits": {member{"", 1, 1, podIdle}, member{"a", 0.2, 0.2, byOwn}, member{"b", 0.2, 0.2, idle}, -1, []string{"a", "b"}},
		"a pod-level limit below both limits":       {member{"", 0.2, 0.2, podBusy}, member{"a", 0.2, 0.2, byPod}, member{"b", 0.2, 0.2, byPod}, 1, []string{""}},
		"an own limit below a pod-level limit":      {member{"", 1, 1, podIdle}, member{"a", 0.2, 0.2, byOwn}, member{"b", 0, 1, idle}, 0, []string{"", "a"}},
		"a quiet sidecar in an ordinary pod":        {member{"", 0, 0.21, podBusy}, member{"a", 0.2, 0.2, byOwn}, member{"b", 0.01, 0.01, activity{10, 0, 5, 0, 200}}, -1, []string{"a"}},
	} {
		rows := samplePod(kernel{true, true}, true, c.pod, c.a, c.b)
		var recommended []string
		for name, row := range rows {
			if row.Needed != nil {
				recommended = append(recommended, name)
			}
		}
		assert.ElementsMatch(t, c.recommended, recommended, name)
		pod, shown := rows[""]
		if assert.Equal(t, c.podShare >= 0, shown, name) && shown {
			assert.InDelta(t, c.podShare, share(t, pod), 0.011, name)
		}
	}
}

// Before Linux 6.6, the throttled time comes from the threads' waits, which grow with the number of threads.
func TestThrottledTimeDoesNotGrowWithThreads(t *testing.T) {
	for _, threads := range []time.Duration{1, 2, 8} {
		for _, own := range []time.Duration{0, 50, 150} {
			pod := member{"", 0, 0.5, activity{10, 3, 230, 150, 150}}
			app := member{"app", 0.5, 0.5, activity{10, uint64(own / 50), 230, own, threads * 150}}

			rows := samplePod(kernel{bpf: true}, true, pod, app)
			assert.Equal(t, 1500*time.Millisecond, rows["app"].Trailing.ThrottledTime, "%d threads, %d ms in cpu.stat", threads, own)
		}
	}
}
