package birth

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

const (
	innerUID = "5f0c9a3e-4b7d-4c53-9a51-0d6c1f2b3a4d"
	outerUID = "11111111-2222-3333-4444-555555555555"
	kindPod  = "/kubelet.slice/kubelet-kubepods.slice/kubelet-kubepods-burstable.slice/kubelet-kubepods-burstable-pod5f0c9a3e_4b7d_4c53_9a51_0d6c1f2b3a4d.slice"
	k3sPod   = "/kubepods/burstable/pod" + innerUID
)

var (
	appID  = strings.Repeat("a", 64)
	nodeID = strings.Repeat("b", 64)
)

// idleKernel counts no system calls. The test advances its clock.
type idleKernel struct {
	Kernel
	now time.Duration
}

func (k *idleKernel) Now() time.Duration           { return k.now }
func (*idleKernel) Count(bool) error               { return nil }
func (*idleKernel) Counts(func(trace.Count)) error { return nil }
func (*idleKernel) Forget(func(uint64) bool) error { return nil }
func (*idleKernel) Losses() (trace.Losses, error)  { return trace.Losses{}, nil }

type playedStart struct {
	reports                      []event.PodCreation
	complete, incomplete, failed uint64
	log                          string
}

// playStart gives a Follower the events of a healthy pod start, and then waits until any start has ended.
func playStart(known Pods, podPath, containerName string) playedStart {
	var played playedStart
	var log bytes.Buffer
	kernel := &idleKernel{}
	follower := NewFollower(FollowerConfig{
		Kernel: kernel, Pods: known, Node: "node-1", Namespace: "default", Log: slog.New(slog.NewTextHandler(&log, nil)),
		Report: func(e event.Event) { played.reports = append(played.reports, e.(event.PodCreation)) },
	})

	containerPath := podPath + "/" + containerName
	for _, e := range []trace.Event{
		{Kind: trace.Mkdir, Path: podPath},
		{Kind: trace.Exec, Image: 1, PID: 20, Root: 20, File: "/usr/sbin/runc", Arguments: "runc\x00create\x00" + appID + "\x00"},
		{Kind: trace.Fork, Image: 1, PID: 20, Root: 20, Child: 2, ChildPID: 21},
		{Kind: trace.Mkdir, Path: containerPath},
		{Kind: trace.Attach, Task: 21, Path: containerPath},
		{Kind: trace.Exec, Image: 3, Previous: 2, PID: 21, Root: 20, File: "/app", Entrypoint: true},
		{Kind: trace.Returned, Image: 3, PID: 21, Root: 20},
		{Kind: trace.Exit, Image: 1, PID: 20, Root: 20},
	} {
		kernel.now += time.Millisecond
		e.At = kernel.now
		e.Path = e.Path[:min(len(e.Path), cgroup.MaxTracedPathBytes)]
		follower.handle(&e)
	}
	for kernel.now < 3*time.Minute {
		kernel.now += birthTick
		follower.tick(kernel.now)
	}

	totals := follower.Totals()
	played.complete = totals.Complete
	played.incomplete = totals.Incomplete
	played.failed = totals.Failed
	played.log = log.String()
	return played
}

func TestPodStartsOnNestedNodes(t *testing.T) {
	scope := "cri-containerd-" + appID + ".scope"
	for name, tc := range map[string]struct{ pod, container string }{
		"kind":                    {"/docker/" + nodeID + kindPod, scope},
		"kind with systemd":       {"/system.slice/docker-" + nodeID + ".scope" + kindPod, scope},
		"kind on rootless Podman": {"/user.slice/user-1000.slice/user@1000.service/user.slice/libpod-" + nodeID + ".scope/container" + kindPod, scope},
		"kind in a pod":           {"/kubepods/pod" + outerUID + "/" + strings.Repeat("c", 64) + "/docker/" + nodeID + kindPod, scope},
		"k3d":                     {"/system.slice/docker-" + nodeID + ".scope" + k3sPod, appID},
		"k3s in LXC":              {"/lxc.payload.node" + k3sPod, appID},
	} {
		t.Run(name, func(t *testing.T) {
			own := playStart(pods.Nested{NodeSource: onePod{uid: innerUID, id: appID}}, tc.pod, tc.container)
			require.Len(t, own.reports, 1)
			assert.Equal(t, innerUID, own.reports[0].PodUID)
			require.Len(t, own.reports[0].Containers, 1)
			assert.Equal(t, "/app", own.reports[0].Containers[0].Entrypoint)
			assert.EqualValues(t, 1, own.complete, own.reports[0].IncompleteReasons)

			other := playStart(pods.Nested{NodeSource: onePod{uid: "another"}}, tc.pod, tc.container)
			assert.Zero(t, other, "another node neither reports, counts nor logs the start")
		})
	}
}

func TestHostIgnoresThePodsOfANodeInAPod(t *testing.T) {
	node := "/kubepods/pod" + outerUID + "/" + nodeID
	assert.Zero(t, playStart(onePod{uid: outerUID, id: nodeID}, node+k3sPod, appID))
}

func TestTooLongCgroupPathIsReported(t *testing.T) {
	known := pods.Nested{NodeSource: onePod{uid: innerUID, id: appID}}
	podPath := func(length int) string { return "/" + strings.Repeat("x", length-len(k3sPod)-1) + k3sPod }

	t.Run("the container's ID is truncated", func(t *testing.T) {
		played := playStart(known, podPath(cgroup.MaxTracedPathBytes-10), appID)
		require.Len(t, played.reports, 1)
		require.Len(t, played.reports[0].IncompleteReasons, 1)
		assert.Contains(t, played.reports[0].IncompleteReasons[0], "cgroup path is too long")
		assert.EqualValues(t, 1, played.incomplete)
		assert.Zero(t, played.failed)
	})

	t.Run("the pod's UID is truncated", func(t *testing.T) {
		played := playStart(known.NodeSource, podPath(cgroup.MaxTracedPathBytes+10), appID)
		assert.Empty(t, played.reports)
		assert.Zero(t, played.failed)
		assert.Equal(t, 1, strings.Count(played.log, "cgroup path is too long"))
	})
}
