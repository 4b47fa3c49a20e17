package sampler

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

func TestSecurityEventsAreSummedOverNestedGroups(t *testing.T) {
	m := newMachine()
	m.groups = []cgroup.Group{
		{ID: 3, Path: "/a", Seen: m.wall}, {ID: 2, Path: "/quiet", Seen: m.wall},
		{ID: 4, Path: "/system.slice/x.service", Seen: m.wall, Identity: cgroup.Identity{Kind: cgroup.KindService}},
	}
	m.owners[3], m.owners[11], m.owners[2], m.owners[4] = 3, 3, 2, 4
	one := bpf.Security{Last: map[bpf.SecurityEvent]bpf.SecurityEvidence{
		bpf.SecurityPtrace: {At: 5, Comm: "early"}, bpf.SecurityMount: {At: 6, Comm: "mount"},
	}}
	one.Counts[bpf.SecurityPtrace], one.Counts[bpf.SecurityMount] = 2, 1
	nested := bpf.Security{ImageKnown: true, Last: map[bpf.SecurityEvent]bpf.SecurityEvidence{bpf.SecurityPtrace: {At: 7, Comm: "late"}}}
	nested.Counts[bpf.SecurityPtrace] = 4
	nested.Counts[bpf.SecurityPrivilegeGain], nested.RoutineGains = 5, 3
	m.security = map[uint64]bpf.Security{3: one, 11: nested, 4: nested}
	s := m.sampler(Config{Tracer: m})
	snap := s.Sample()
	got := find(t, snap, "/a").Security
	assert.EqualValues(t, 6, got.Counts[bpf.SecurityPtrace])
	assert.EqualValues(t, 1, got.Counts[bpf.SecurityMount])
	assert.EqualValues(t, 3, got.RoutineGains)
	assert.True(t, got.ImageKnown)
	assert.Equal(t, "late", got.Last[bpf.SecurityPtrace].Comm)
	assert.Equal(t, "mount", got.Last[bpf.SecurityMount].Comm)
	assert.Equal(t, &Security{}, find(t, snap, "/quiet").Security, "zero events are reported as 0, not as absent")
	assert.Nil(t, find(t, snap, "/system.slice/x.service").Security, "a service of the host")

	// A nested cgroup's counts and evidence survive its removal.
	delete(m.security, 11)
	delete(m.owners, 11)
	got = find(t, s.next(), "/a").Security
	assert.EqualValues(t, 6, got.Counts[bpf.SecurityPtrace])
	assert.Equal(t, "late", got.Last[bpf.SecurityPtrace].Comm)

	m.groups = m.groups[1:]
	delete(m.owners, 3)
	s.Sample()
	assert.NotContains(t, s.security.owned, cgroup.ID(3))
}

func TestAContainerHasItsPodsLabels(t *testing.T) {
	m := newMachine()
	m.groups = []cgroup.Group{{ID: 1, Path: "/a", Seen: m.wall, Identity: cgroup.Identity{Kind: cgroup.KindContainer, PodUID: "u", ContainerID: "c"}}}
	m.containers["c"] = pods.Container{Namespace: "shop", Pod: "web", Container: "app", Labels: map[string]string{"app": "web"}}
	s := m.sampler(Config{Pods: m, Tracer: m, Allowed: func(namespace string, labels map[string]string) (allowed [bpf.SecurityEvents]bool) {
		allowed[bpf.SecurityMount] = namespace == "shop" && labels["app"] == "web"
		return allowed
	}})
	got := find(t, s.Sample(), "app")
	assert.Equal(t, map[string]string{"app": "web"}, got.Labels)
	assert.True(t, got.Security.Allowed[bpf.SecurityMount])
	assert.False(t, got.Security.Allowed[bpf.SecurityBPF])
}

func TestDaemonsOfANodeWithoutSystemdHaveNoSecurityEvents(t *testing.T) {
	const path = "/podruntime/runtime"
	identity, _ := cgroup.Identify(path)
	m := newMachine()
	m.groups = []cgroup.Group{{ID: 3, Path: path, Seen: m.wall, Identity: identity}}

	assert.Nil(t, find(t, m.sampler(Config{Tracer: m, Pods: m}).Sample(), path).Security)
	assert.NotNil(t, find(t, m.sampler(Config{Tracer: m}).Sample(), path).Security, "outside of Kubernetes, the cgroup may be a container")
}
