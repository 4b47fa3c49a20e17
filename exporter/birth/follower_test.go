package birth

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

// crowd returns a synthetic birth certificate with the given numbers of steps, roles, containers
// and reasons for missing data.
func crowd(steps, roles, containers, unseen int) *Certificate {
	c := &Certificate{PodUID: "uid-1", Namespace: "shop", Pod: "cart-1", Duration: time.Minute}
	for i := range steps {
		c.Steps = append(c.Steps, Step{Offset: time.Duration(i) * time.Millisecond, Actor: ActorKernel, Action: fmt.Sprint("step ", i)})
	}
	for i := range roles {
		c.Roles = append(c.Roles, Role{Name: fmt.Sprint("cni ", i), Syscalls: 1})
	}
	for i := range containers {
		c.Containers = append(c.Containers, Container{ID: fmt.Sprintf("%064x", i)})
	}
	for i := range unseen {
		c.Incomplete = append(c.Incomplete, fmt.Sprint("reason ", i))
	}
	return c
}

// If a birth certificate omits entries, it reports the omission and is marked as incomplete.
func TestCertificateReportsOmittedEntries(t *testing.T) {
	now := time.Now()
	wall := func(at time.Duration) time.Time { return now.Add(at - time.Minute) }
	for _, tc := range []struct {
		name                             string
		steps, roles, containers, unseen int
		kubernetes                       bool // adds two steps
		want                             []string
	}{
		{name: "all fits", steps: event.MaxTimeline, roles: event.MaxRoles, containers: event.MaxContainers},
		{name: "steps", steps: event.MaxTimeline + 44, want: []string{"44 further steps are not listed"}},
		{name: "with the API server's", steps: event.MaxTimeline, kubernetes: true, want: []string{"2 further steps are not listed"}},
		{name: "roles", roles: event.MaxRoles + 1, want: []string{"1 further roles are not listed"}},
		{name: "containers", containers: event.MaxContainers + 3, want: []string{"3 further containers are not listed"}},
		{name: "in addition to unseen ones", steps: event.MaxTimeline + 1, unseen: 2, want: []string{"reason 0", "reason 1", "1 further steps are not listed"}},
		{name: "reasons fit", unseen: event.MaxReasons, want: crowd(0, 0, 0, event.MaxReasons).Incomplete},
		{name: "reasons", unseen: event.MaxReasons + 1, want: append(crowd(0, 0, 0, event.MaxReasons-1).Incomplete, "2 further reasons are not listed")},
		{name: "everything", steps: 300, roles: 200, containers: 100, unseen: 20, want: append(crowd(0, 0, 0, 12).Incomplete,
			"44 further steps are not listed", "72 further roles are not listed", "36 further containers are not listed", "8 further reasons are not listed")},
	} {
		t.Run(tc.name, func(t *testing.T) {
			b := &Follower{FollowerConfig: FollowerConfig{Node: "node-1", Namespace: "default"}}
			if tc.kubernetes {
				b.Pods = onePod{uid: "uid-1", accepted: wall(time.Second)}
			}
			c := crowd(tc.steps, tc.roles, tc.containers, tc.unseen)
			e := b.event(c, wall)
			assert.Equal(t, tc.want, e.IncompleteReasons)
			assert.Equal(t, new(len(tc.want) == 0), e.Complete)
			assert.LessOrEqual(t, len(e.Timeline), event.MaxTimeline)
			assert.LessOrEqual(t, len(e.Roles), event.MaxRoles)
			assert.LessOrEqual(t, len(e.Containers), event.MaxContainers)
			assert.LessOrEqual(t, len(e.IncompleteReasons), event.MaxReasons)
			assert.Equal(t, crowd(0, 0, 0, tc.unseen).Incomplete, c.Incomplete, "the original certificate is unchanged")
		})
	}
}

// The operator rejects a birth certificate with overlong text or control characters. Long text can
// occur because a step lists up to 16 addresses and routes. Control characters can occur because
// the runtime's user chooses the container ID.
func TestCertificateWithAnyTextIsAccepted(t *testing.T) {
	now := time.Now()
	c := crowd(1, 1, 1, 1)
	const address = "2001:db8:1234:5678:9abc:def0:1234:0/112"
	c.Steps[0].Details = (&Network{Addresses: slices.Repeat([]string{address}, 16), Routes: slices.Repeat([]string{address + " via fe80::1"}, 16)}).String()
	c.Containers[0].ID = "\x1b[2J" + strings.Repeat("x", 300)
	e := (&Follower{FollowerConfig: FollowerConfig{Node: "node-1", Namespace: "default"}}).event(c, func(at time.Duration) time.Time { return now.Add(at - time.Minute) })
	assert.NoError(t, event.Validate(e, now))
}

// Outside Kubernetes, a container's name is derived from its ID, which can be any string.
func TestContainersAreNamedByTheirIDs(t *testing.T) {
	hash := strings.Repeat("0123456789abcdef", 4)
	c := &Certificate{}
	want := map[string]string{
		"Web_1": "web-1", "web.1": "web-1-2", hash: "0123456789ab", strings.Repeat("_", 64): "container",
		"abc" + strings.Repeat("_", 61): "abc", strings.Repeat("x", 70): strings.Repeat("x", 63),
	}
	for _, id := range slices.Sorted(maps.Keys(want)) {
		c.Containers = append(c.Containers, Container{ID: id})
	}
	assert.Equal(t, want, (&Follower{}).containerNames(c))
}

// withoutIDs knows a pod's containers, but none of their IDs.
type withoutIDs struct {
	pods.Index
	containers []pods.ContainerBirth
}

func (withoutIDs) ByContainerID(string) (pods.Container, bool) { return pods.Container{}, false }
func (w withoutIDs) Birth(string) (pods.Birth, bool) {
	return pods.Birth{Containers: w.containers}, true
}

func TestNameOfAContainerWhoseIDWasNeverPublished(t *testing.T) {
	restarted := pods.ContainerBirth{Name: "app", Restarts: 1}
	for name, c := range map[string]struct {
		containers []pods.ContainerBirth
		sandbox    bool
		want       map[string]string
	}{
		"the only container":      {[]pods.ContainerBirth{restarted}, true, map[string]string{"a1": "sandbox", "b2": "app"}},
		"one of two containers":   {[]pods.ContainerBirth{restarted, {Name: "proxy"}}, true, map[string]string{"a1": "sandbox", "b2": "b2"}},
		"no restart":              {[]pods.ContainerBirth{{Name: "app"}}, true, map[string]string{"a1": "sandbox", "b2": "b2"}},
		"an unrecognized sandbox": {[]pods.ContainerBirth{restarted}, false, map[string]string{"a1": "a1", "b2": "b2"}},
	} {
		follower := &Follower{FollowerConfig: FollowerConfig{Pods: withoutIDs{containers: c.containers}}}
		started := &Certificate{Containers: []Container{{ID: "a1", Sandbox: c.sandbox}, {ID: "b2"}}}
		assert.Equal(t, c.want, follower.containerNames(started), name)
	}
}

// Sending a birth certificate causes a write to the API server, which takes CPU time. Certificates
// therefore wait while other pods are starting.
func TestCertificatesWaitForOtherBirths(t *testing.T) {
	b := &Follower{waiting: []unsent{{*crowd(1, 0, 0, 0), time.Minute}}}
	assert.Empty(t, b.due(time.Minute+maxReportDelay-1, 1), "another birth is in flight")
	b.waiting = append(b.waiting, unsent{*crowd(2, 0, 0, 0), time.Minute + time.Second})
	due := b.due(time.Minute+maxReportDelay, 1)
	require.Len(t, due, 1, "a certificate waits at most maxReportDelay")
	assert.Len(t, due[0].Steps, 1)
	due = b.due(time.Minute+maxReportDelay, 0)
	require.Len(t, due, 1, "no birth is in flight")
	assert.Len(t, due[0].Steps, 2)

	b.Pods = onePod{uid: "another"}
	b.waiting = []unsent{{*crowd(1, 0, 0, 0), 0}}
	assert.Empty(t, b.due(maxReportDelay-1, 0), "the API server does not know the pod yet")
	assert.Len(t, b.due(maxReportDelay, 0), 1)
	assert.Empty(t, b.waiting)
}

// With the systemd cgroup driver, systemd creates the cgroups and moves the processes into them.
// However, the systemd process does not belong to any pod start. CRI-O starts the runtime through
// conmon.
func TestBirthBySystemd(t *testing.T) {
	const uid, underscored = "5f0c9a3e-4b7d-4c53-9a51-0d6c1f2b3a4d", "5f0c9a3e_4b7d_4c53_9a51_0d6c1f2b3a4d"
	slice := "/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod" + underscored + ".slice"
	id, sandbox := strings.Repeat("0123456789abcdef", 4), strings.Repeat("5", 64)
	for _, tc := range []struct {
		name, scope, daemon, shim, sandbox string
		arguments                          []string
	}{
		{"containerd", "cri-containerd-", "containerd", "/usr/bin/containerd-shim-runc-v2", sandbox, []string{"-namespace", "k8s.io", "-id", sandbox, "start"}},
		{"CRI-O", "crio-", "crio", "/usr/libexec/crio/conmon", "", []string{"-b", "/run", "-c", id, "-n", "k8s_app"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			a := New(Config{PodsOnly: true, Identify: identifyPod, Expect: func(pod string) (int, bool) { return 1, pod == uid }})
			at := time.Duration(0)
			feed := func(e trace.Event) {
				at += time.Millisecond
				e.At = at
				a.Event(&e)
			}
			words := func(all ...string) string { return strings.Join(all, "\x00") + "\x00" }
			feed(trace.Event{Kind: trace.Exec, Image: 1, PID: 100, Root: 100, Daemon: true, File: tc.daemon})
			feed(trace.Event{Kind: trace.Mkdir, PID: 1, Path: slice})
			require.True(t, a.Counting(), "from the pod's slice on")
			a.Counted(true, at)
			feed(trace.Event{Kind: trace.Fork, Image: 1, PID: 100, Root: 100, Daemon: true, Child: 2, ChildPID: 20})
			feed(trace.Event{Kind: trace.Exec, Image: 3, Previous: 2, PID: 20, Root: 20, File: tc.shim, Arguments: words(append([]string{tc.shim}, tc.arguments...)...)})
			if tc.sandbox != "" {
				feed(trace.Event{Kind: trace.Mkdir, PID: 1, Path: slice + "/" + tc.scope + tc.sandbox + ".scope"})
			}
			feed(trace.Event{Kind: trace.Fork, Image: 3, PID: 20, Root: 20, Child: 4, ChildPID: 21})
			feed(trace.Event{Kind: trace.Exec, Image: 5, Previous: 4, PID: 21, Root: 20, File: "/usr/sbin/runc", Arguments: words("runc", "--systemd-cgroup", "create", id)})
			feed(trace.Event{Kind: trace.Fork, Image: 5, PID: 21, Root: 20, Child: 6, ChildPID: 22})
			feed(trace.Event{Kind: trace.Mkdir, PID: 1, Path: slice + "/" + tc.scope + id + ".scope"})
			feed(trace.Event{Kind: trace.Attach, PID: 1, Task: 22, Path: slice + "/" + tc.scope + id + ".scope"})
			feed(trace.Event{Kind: trace.Call, Image: 6, PID: 22, Root: 20, Name: "mount"})
			feed(trace.Event{Kind: trace.Exec, Image: 7, Previous: 6, PID: 22, Root: 20, File: "/app", Entrypoint: true})
			feed(trace.Event{Kind: trace.Returned, Image: 7, PID: 22, Root: 20})
			feed(trace.Event{Kind: trace.Exit, Image: 5, PID: 21, Root: 20})
			all := a.Tick(at+time.Minute, func() []trace.Count {
				return []trace.Count{{Image: 3, Name: "openat", N: 10, First: at}, {Image: 5, Name: "openat", N: 20, First: at}, {Image: 6, Name: "mount", N: 1, First: at}}
			}, trace.Losses{})
			require.Len(t, all, 1)
			c := all[0]
			assert.Equal(t, uid, c.PodUID)
			assert.Empty(t, c.Failure)
			assert.Empty(t, c.Incomplete)
			require.Len(t, c.Containers, 1)
			assert.Equal(t, id, c.Containers[0].ID)
			assert.Equal(t, "/app", c.Containers[0].Entrypoint)
			assert.EqualValues(t, 31, c.Total, "the shim's, the runtime's and the container's")
			assert.EqualValues(t, 1, c.Mounts)
		})
	}
}
