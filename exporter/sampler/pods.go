package sampler

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

// name sets a group's Kubernetes names and resource requests. It reports whether the group should
// be shown.
func (s *Sampler) name(st *state, now time.Time) bool {
	out := &st.out
	g := out.Group
	if s.Pods == nil || (g.PodUID == "" && g.ContainerID == "") {
		out.Container, out.PodUID = pathName(g), g.PodUID
		return true
	}
	if g.Kind == cgroup.KindPod {
		if p, ok := s.Pods.ByPodUID(g.PodUID); ok {
			out.Namespace, out.Pod, out.PodUID, out.Labels, st.named = p.Namespace, p.Pod, p.PodUID, p.Labels, true
			out.Request, out.Workload, st.running, st.specLimit = p.CPURequestCores, p.Workload, p.Running, p.CPULimitCores != nil
		}
		return st.named
	}
	if c, ok := s.Pods.ByContainerID(g.ContainerID); ok {
		out.Namespace, out.Pod, out.Container, out.PodUID, st.named = c.Namespace, c.Pod, c.Container, c.PodUID, true
		out.Request, st.specLimit = c.CPURequestCores, c.CPULimitCores != nil
		out.Labels, out.Sidecar, out.Workload, out.Restart = c.Labels, c.Sidecar, c.Workload, c.Restart
		out.ProbesPerSecond, out.Lifecycle = c.ProbesPerSecond, c.Lifecycle
		st.quota.probes = c.ExecProbes
		if !c.Started.IsZero() {
			st.started = c.Started
		}
	}
	if st.named {
		return true
	}
	if _, ok := s.Pods.ByPodUID(g.PodUID); ok {
		return false // the pod's sandbox, or a container that the API server does not report yet
	}
	out.Container, out.PodUID = pathName(g), g.PodUID
	return g.PodUID == "" || now.Sub(g.Seen) > nameGrace
}

// pathName returns a group's path as a label value. A label value must be valid UTF-8, but a
// directory name need not be.
func pathName(g cgroup.Group) string {
	if utf8.ValidString(g.Path) { // several times faster than ToValidUTF8
		return g.Path
	}
	return strings.ToValidUTF8(g.Path, "\uFFFD")
}

// podGroups holds one entry per pod UID. The entry is used to decide whether the pod's cgroup or
// its containers' cgroups are shown.
type podGroups map[string]podGroup

type podGroup struct {
	limited    bool // a container has a CPU limit
	used       bool // a named container has used CPU
	otherUsed  bool // any container has used CPU, the unnamed sandbox included
	running    bool // the API server reports a running container
	containers bool // a named container exists
	ran        bool // the pod's cgroup has used CPU, and is old enough that its containers should exist
}

// note records a group in its pod's entry. The group must already have been read and named.
func (p podGroups) note(st *state, now time.Time) {
	c := &st.out
	pod := p[c.Group.PodUID]
	switch c.Group.Kind {
	case cgroup.KindPod:
		pod.running = st.running
		pod.ran = now.Sub(c.Group.Seen) > nameGrace && c.CPU != nil && c.CPU.Usage > 0
	case cgroup.KindContainer:
		// Check the spec too, because a container that the runtime failed to create may have no quota
		// in its cgroup.
		_, limited := c.LimitCores()
		pod.limited = pod.limited || limited || st.specLimit
		if c.CPU == nil || !c.CPU.HasUsage || c.CPU.Usage > 0 {
			pod.used, pod.otherUsed = pod.used || st.shown, true
		}
		pod.containers = pod.containers || st.shown
	default:
		return
	}
	p[c.Group.PodUID] = pod
}

// sandboxed reports whether the containers run on a separate kernel (gVisor, Kata). That kernel
// runs in the cgroup of the pod or of its sandbox, and the containers' cgroups are empty or don't
// exist.
func (p podGroup) sandboxed() bool { return p.ran && !p.used && (p.running || !p.otherUsed) }

// choose drops each pod's cgroup, because it only adds up its containers. There are three exceptions:
//   - The pod has a pod-level limit; see Container.PodLevel.
//   - The pod is sandboxed, so its cgroup has all the counters. The containers are dropped instead.
//   - Only the pod's cgroup has a quota, so the kernel throttles the pod
//     and not the container. This can be decided only once a container exists. On a slow node,
//     the kernel throttles the creation of the sandbox, seconds before the container has its
//     cgroup and its limit.
func (p podGroups) choose(cs []*Container) []*Container {
	return slices.DeleteFunc(cs, func(c *Container) bool {
		pod := p[c.Group.PodUID]
		switch c.Group.Kind {
		case cgroup.KindPod:
			_, limited := c.LimitCores()
			return !pod.sandboxed() && !c.PodLevel && (!limited || pod.limited || !pod.containers)
		case cgroup.KindContainer:
			return c.Group.PodUID != "" && pod.sandboxed()
		}
		return false
	})
}

// unique sorts the containers by name and keeps one container for each name. For a restarted
// container, it keeps the new cgroup and drops the removed cgroup.
func unique(cs []*Container) []*Container {
	removed := func(c *Container) int {
		if c.Group.Gone.IsZero() {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(cs, func(a, b *Container) int {
		if order := compareNames(a, b); order != 0 {
			return order
		}
		return cmp.Or(cmp.Compare(removed(a), removed(b)), b.Group.Seen.Compare(a.Group.Seen))
	})
	inherit(cs)
	return slices.CompactFunc(cs, func(a, b *Container) bool { return compareNames(a, b) == 0 })
}

func compareNames(a, b *Container) int {
	return cmp.Or(strings.Compare(a.Namespace, b.Namespace), strings.Compare(a.Pod, b.Pod), strings.Compare(a.Container, b.Container))
}
