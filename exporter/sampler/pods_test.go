package sampler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

// A runtime with a separate kernel runs all containers in the pod's cgroup, so the CPU usage and
// the throttling appear on the pod.
func TestPodsOfSandboxedRuntimes(t *testing.T) {
	pod := pods.Container{Namespace: "shop", Pod: "web-0", PodUID: "uid-1", Running: true}
	web := pod
	web.Container, web.CPULimitCores = "web", new(0.2)
	for name, test := range map[string]struct {
		used map[string]float64 // CPU usage of each cgroup inside the pod's cgroup
		want string
	}{
		"gVisor: the container's cgroup is empty": {map[string]float64{"c1": 0}, "shop/web-0"},
		"Kata: the container has no cgroup":       {nil, "shop/web-0"},
		"Kata in the sandbox's scope":             {map[string]float64{"pause": 0.2}, "shop/web-0"},
		"runc":                                    {map[string]float64{"c1": 0.2, "pause": 0.001}, "shop/web-0/web"},
	} {
		m := newMachine()
		m.containers["c1"], m.podUIDs["uid-1"] = web, pod
		m.inPod(1, "uid-1", "")
		for container := range test.used {
			m.inPod(cgroup.ID(len(m.groups)+1), "uid-1", container)
		}
		m.limit[1] = cgroup.CPULimit{Quota: 20 * time.Millisecond, Period: 100 * time.Millisecond}
		s := m.sampler(Config{Pods: m})
		for range nameGrace/time.Second + slowEvery + 1 {
			m.run(1, 0.2, 10, 10)
			for _, g := range m.groups[1:] {
				m.run(g.ID, test.used[g.ContainerID], 0, 0)
			}
			s.next()
		}
		require.Equal(t, []string{test.want}, names(s.Snapshot()), name)
		got := s.Snapshot().Containers[0].Throttling
		assert.Equal(t, got.Periods, got.Throttled, name)
	}
}

func TestMemoryOfAPodIsReadOnceItIsShown(t *testing.T) {
	m := newMachine()
	m.inPod(1, "pod1", "")
	m.inPod(2, "pod1", "a")
	m.run(2, 1, 0, 0)
	m.memory[1] = cgroup.MemoryStat{Usage: 100}
	s := m.sampler(Config{Memory: true, Pressure: true})
	s.after(idleEvery)
	assert.Zero(t, s.groups[1].out.Memory)

	m.limit[1] = cgroup.CPULimit{Quota: time.Millisecond, Period: time.Second}
	for range idleEvery {
		if len(s.next().Containers) == 2 {
			break
		}
	}
	want := Memory{Stat: new(m.memory[1]), Counts: &cgroup.MemoryCounts{}, Pressure: &cgroup.Pressure{}}
	assert.Equal(t, want, find(t, s.Snapshot(), "/kubepods/pod1").Memory)
}

// If the cpu controller is not enabled for a cgroup, the BPF programs count its events for an
// ancestor.
func TestWithoutTheCPUControllerCountsAreAbsent(t *testing.T) {
	m := newMachine()
	m.group(1, "/system.slice/app.service")
	m.cpu[1] = cgroup.CPUStat{NoController: true}
	m.rested = true
	s := m.sampler(Config{Tracer: m, Memory: true})
	for range 5 {
		m.run(1, 0.5, 0, 0)
		s.next()
	}
	c := find(t, s.Snapshot(), "/system.slice/app.service")
	assert.Equal(t, 2500*time.Millisecond, c.CPU.Usage, "the cgroup is read in each sample, because no probe shows whether it ran")
	assert.Nil(t, c.Syscalls)
	assert.Nil(t, c.Runqueue)
	assert.Nil(t, c.Durations)
	assert.Nil(t, c.Denied)
	assert.Nil(t, c.Security)
	assert.Nil(t, c.Memory.Reclaim)
	assert.Nil(t, c.Memory.OOM)
	assert.NotNil(t, c.Network, "network counters use the socket's cgroup, which needs no cpu controller")
}

func TestOnlyTheFirstReadinessEndsTheBoot(t *testing.T) {
	for name, c := range map[string]struct {
		age     time.Duration
		unready []bool // in each sample
		want    bool
	}{
		"not ready yet": {time.Minute, []bool{true, true}, true},
		"ready":         {time.Minute, []bool{true, false}, false},
		"unready again": {time.Minute, []bool{true, false, true}, false},
		"never ready":   {time.Hour, []bool{true, true}, false},
	} {
		m := newMachine()
		m.inPod(1, "uid-1", "c1")
		s := m.sampler(Config{Pods: m})
		web := pods.Container{Namespace: "shop", Pod: "web-0", PodUID: "uid-1", Container: "web", Started: m.wall.Add(-c.age)}

		for _, web.Unready = range c.unready {
			m.containers["c1"] = web
			m.run(1, 0.2, 10, 10)
			s.next()
		}
		assert.Equal(t, c.want, find(t, s.Snapshot(), "web").AwaitsReadiness, name)
	}
}
