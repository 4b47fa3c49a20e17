package sampler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

// throttledOncePerSecond describes a cgroup that is throttled once per second, at the end of a
// period. If each throttled interval has length D, the slowest 1% of the work is delayed by at
// least D - 10 ms.
type throttledOncePerSecond struct {
	id                   uint64
	quota, phase, length time.Duration
}

func (s sampling) throttle(seconds int, all ...throttledOncePerSecond) *Snapshot {
	for range seconds {
		s.m.periods = map[uint64][]trace.Period{}
		for _, c := range all {
			s.m.periods[c.id] = append(s.m.periods[c.id], trace.Period{Start: s.m.elapsed + c.phase, Length: 100 * time.Millisecond, Quota: c.quota, Used: c.quota, Throttled: true, ThrottledFor: c.length})
			s.m.run(cgroup.ID(c.id), 0.02, 1, 1)
		}
		s.next()
	}
	return s.Snapshot()
}

func TestDelayLowerBoundOfEachLimit(t *testing.T) {
	const ms, quota = time.Millisecond, 20 * time.Millisecond
	const pod, app, nested, otherPod = 1, 2, 3, 4
	for name, c := range map[string]struct {
		limits []throttledOncePerSecond
		want   *time.Duration
	}{
		"never throttled":                           {nil, nil},
		"the container's limit":                     {[]throttledOncePerSecond{{app, quota, 0, 50 * ms}}, new(40 * ms)},
		"the pod's limit":                           {[]throttledOncePerSecond{{pod, quota, 0, 50 * ms}}, new(40 * ms)},
		"both limits overlap":                       {[]throttledOncePerSecond{{app, quota, 0, 40 * ms}, {pod, quota, 20 * ms, 30 * ms}}, new(50 * ms)},
		"crun's nested limit":                       {[]throttledOncePerSecond{{nested, quota, 0, 50 * ms}}, new(40 * ms)},
		"a nested limit on a part of the container": {[]throttledOncePerSecond{{nested, quota / 2, 0, 50 * ms}}, nil},
		"the limit of another pod":                  {[]throttledOncePerSecond{{otherPod, quota, 0, 50 * ms}}, nil},
		"less than 1% of the time":                  {[]throttledOncePerSecond{{app, quota, 0, 9 * ms}}, new(0 * ms)},
	} {
		m := newMachine()
		m.containers["c1"] = pods.Container{Namespace: "shop", Pod: "web-0", PodUID: "uid-1", Container: "web"}
		m.inPod(pod, "uid-1", "")
		m.inPod(app, "uid-1", "c1")
		m.inPod(otherPod, "uid-2", "")
		m.owners[nested], m.limit[app] = app, cgroup.CPULimit{Quota: quota, Period: 100 * ms}
		m.run(app, 0.1, 0, 0)
		s := m.sampler(Config{Tracer: m, Pods: m})
		s.Sample()
		assert.Equal(t, c.want, find(t, s.throttle(90, c.limits...), "web").DelayLowerBound, name)
	}
}

func TestDelayLowerBoundOverTime(t *testing.T) {
	const ms = time.Millisecond
	m := newMachine()
	m.group(1, "/a")
	s := m.sampler(Config{Tracer: m})
	s.Sample()
	bound := func(seconds int, length time.Duration) *time.Duration {
		return find(t, s.throttle(seconds, throttledOncePerSecond{1, m.limit[1].Quota, 0, length}), "/a").DelayLowerBound
	}
	assert.Nil(t, bound(9, 80*ms), "the observation is too short")
	assert.Equal(t, new(70*ms), bound(1, 80*ms), "the window is the time of the observation")

	m.limit[1] = cgroup.CPULimit{Quota: 40 * ms, Period: 100 * ms}
	assert.Equal(t, new(20*ms), bound(20, 30*ms), "intervals at the old limit are dropped")

	m.detached[bpf.ProbeDemand] = true
	assert.Nil(t, bound(1, 30*ms), "the probe is not attached")
	m.detached[bpf.ProbeDemand] = false
	assert.Equal(t, new(20*ms), bound(20, 30*ms))

	assert.Equal(t, new(0*ms), bound(70, 0), "the throttling has ended")
	m.pass(time.Hour)
	assert.Nil(t, bound(1, 0), "the series ends after an hour")
}
