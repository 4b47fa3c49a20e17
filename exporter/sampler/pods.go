package sampler

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// joinNames sets a group's Kubernetes names and resource requests. It reports whether the group should
// be shown.
func (s *Sampler) joinNames(st *state, now time.Time) bool {
	out := &st.out
	g := out.Group
	if s.Pods == nil || (g.PodUID == "" && g.ContainerID == "") {
		out.Container = pathName(g)
		out.PodUID = g.PodUID
		return true
	}

	if g.Kind == cgroup.KindPod {
		if p, ok := s.Pods.ByPodUID(g.PodUID); ok {
			out.Namespace = p.Namespace
			out.Pod = p.Pod
			out.PodUID = p.PodUID
			out.Labels = p.Labels
			out.Team = p.Labels[s.TeamLabel]
			st.knownToKubernetes = true
			out.Request = p.CPURequestCores
			out.Workload = p.Workload
			st.running = p.Running
			st.hasSpecLimit = p.CPULimitCores != nil
		}

		return st.knownToKubernetes
	}

	if c, ok := s.Pods.ByContainerID(g.ContainerID); ok {
		out.Namespace = c.Namespace
		out.Pod = c.Pod
		out.Container = c.Container
		out.PodUID = c.PodUID
		st.knownToKubernetes = true
		out.Request = c.CPURequestCores
		st.hasSpecLimit = c.CPULimitCores != nil
		out.Labels = c.Labels
		out.Team = c.Labels[s.TeamLabel]
		out.Sidecar = c.Sidecar
		out.Workload = c.Workload
		out.Restart = c.Restart
		out.ProbesPerSecond = c.ProbesPerSecond
		st.requests.indirectProbesPerSecond = c.IndirectProbesPerSecond
		out.Lifecycle = c.Lifecycle
		st.quota.probes = c.ExecProbes
		if !c.Started.IsZero() {
			st.started = c.Started
		}

		st.wasReady = st.wasReady || !c.Unready
		out.AwaitsReadiness = !st.wasReady && now.Sub(st.started) < limit.Startup
	}

	if st.knownToKubernetes { // in this sample or in an earlier sample
		return true
	}
	if _, ok := s.Pods.ByPodUID(g.PodUID); ok {
		return false // the pod's sandbox, or a container that the API server does not report yet
	}

	out.Container = pathName(g)
	out.PodUID = g.PodUID
	// A container of an unknown pod stays hidden for a while, because its name may still arrive.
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
	hasContainerLimit bool // a container has a CPU limit
	namedContainerRan bool // a named container has used CPU
	anyContainerRan   bool // any container has used CPU, the unnamed sandbox included
	running           bool // the API server reports a running container
	hasNamedContainer bool // a named container exists
	podCgroupRan      bool // the pod's cgroup has used CPU, and is old enough that its containers should exist
}

// noteGroup records a group in its pod's entry. The group must already have been read and named.
func (p podGroups) noteGroup(st *state, now time.Time) {
	c := &st.out
	pod := p[c.Group.PodUID]
	switch c.Group.Kind {
	case cgroup.KindPod:
		pod.running = st.running
		pod.podCgroupRan = now.Sub(c.Group.Seen) > nameGrace && c.CPU != nil && c.CPU.Usage > 0
	case cgroup.KindContainer:
		// Check the spec too, because a container that the runtime failed to create may have no quota
		// in its cgroup.
		_, limited := c.LimitCores()
		pod.hasContainerLimit = pod.hasContainerLimit || limited || st.hasSpecLimit

		mayHaveRun := c.CPU == nil || !c.CPU.HasUsage || c.CPU.Usage > 0
		if mayHaveRun {
			pod.namedContainerRan = pod.namedContainerRan || st.shown
			pod.anyContainerRan = true
		}
		pod.hasNamedContainer = pod.hasNamedContainer || st.shown
	default:
		return
	}

	p[c.Group.PodUID] = pod
}

// isSandboxed reports whether the containers run on a separate kernel (gVisor, Kata). That kernel
// runs in the cgroup of the pod or of its sandbox, and the containers' cgroups are empty or don't
// exist.
func (p podGroup) isSandboxed() bool {
	ranOutsideContainers := p.podCgroupRan && !p.namedContainerRan
	// An ordinary pod looks the same while it starts, when only its pause container has run.
	mayBeStarting := p.anyContainerRan && !p.running

	return ranOutsideContainers && !mayBeStarting
}

// chooseShown drops each pod's cgroup, because it only adds up its containers. There are three exceptions:
//   - The pod has a pod-level limit; see Container.PodLevel.
//   - The pod is sandboxed, so its cgroup has all the counters. The containers are dropped instead.
//   - Only the pod's cgroup has a quota, so the kernel throttles the pod
//     and not the container. This can be decided only once a container exists. On a slow node,
//     the kernel throttles the creation of the sandbox, seconds before the container has its
//     cgroup and its limit.
func (p podGroups) chooseShown(groups []*Container) []*Container {
	return slices.DeleteFunc(groups, func(c *Container) bool {
		pod := p[c.Group.PodUID]
		switch c.Group.Kind {
		case cgroup.KindPod:
			_, limited := c.LimitCores()
			onlyPodHasQuota := limited && pod.hasNamedContainer && !pod.hasContainerLimit
			showPod := c.PodLevel || pod.isSandboxed() || onlyPodHasQuota
			return !showPod
		case cgroup.KindContainer:
			return c.Group.PodUID != "" && pod.isSandboxed()
		}

		return false
	})
}

// keepNewestPerName sorts the containers by name and keeps one container for each name. For a restarted
// container, it keeps the new cgroup and drops the removed cgroup. The new container inherits the signal
// that killed its predecessor, and the limit that its predecessor needed.
func keepNewestPerName(containers []*Container) []*Container {
	removed := func(c *Container) int {
		if c.Group.Gone.IsZero() {
			return 0
		}
		return 1
	}

	slices.SortStableFunc(containers, func(a, b *Container) int {
		if order := compareNames(a, b); order != 0 {
			return order
		}
		liveFirst := cmp.Compare(removed(a), removed(b))
		newestFirst := b.Group.Seen.Compare(a.Group.Seen)
		return cmp.Or(liveFirst, newestFirst)
	})

	inheritNeeds(containers)
	inheritSignals(containers)
	return slices.CompactFunc(containers, func(a, b *Container) bool { return compareNames(a, b) == 0 })
}

func compareNames(a, b *Container) int {
	return cmp.Or(strings.Compare(a.Namespace, b.Namespace), strings.Compare(a.Pod, b.Pod), strings.Compare(a.Container, b.Container))
}
