package birth

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// event converts a birth certificate to the operator's format. The function wall converts a
// CLOCK_MONOTONIC value to wall-clock time.
func (b *Follower) event(c *Certificate, wall func(time.Duration) time.Time) event.PodCreation {
	e := event.PodCreation{
		Head: event.Head{
			Type: event.TypePodCreation, Namespace: b.Namespace, PodName: event.HostPod(b.Node, "/"+c.Container), NodeName: b.Node,
			PodUID: c.PodUID, Timestamp: wall(c.Begin + c.Duration),
		},
		Birth: event.Birth{TotalSyscalls: c.Total, SetupSyscalls: &c.Setup, SharedSyscalls: &c.Shared, SharedBy: new(uint64(max(c.SharedBy, 1))),
			CgroupWrites: c.CgroupWrites, DurationNs: uint64(max(c.Duration, 0)),
			Failed: c.Failure != "", Failure: c.Failure,
			Mounts: &c.Mounts, Execs: &c.Execs},
	}
	if c.PodUID != "" {
		e.Namespace, e.PodName = c.Namespace, c.Pod
		if b.Pods != nil {
			if pod, ok := b.Pods.ByPodUID(c.PodUID); ok {
				e.Namespace, e.PodName, e.PodUID = pod.Namespace, pod.Pod, pod.PodUID
			}
		}
		if e.PodName == "" {
			e.Namespace, e.PodName = b.Namespace, event.HostPod(b.Node, "/pod"+c.PodUID)
		}
	}
	for _, n := range c.Namespaces {
		e.Namespaces = append(e.Namespaces, event.Namespaces{Kind: n.Kind, Created: n.Created, Entered: n.Entered})
		e.NamespaceOps += n.Created + n.Entered
	}
	if n := c.Network; len(n.Interfaces)+len(n.Addresses)+len(n.Routes) > 0 || n.Rules != nil && *n.Rules > 0 {
		e.Network = &event.BirthNetwork{Interfaces: n.Interfaces, Addresses: n.Addresses, Routes: n.Routes, FirewallRules: n.Rules}
	}
	names := b.containerNames(c)
	var known pods.Birth
	if b.Pods != nil {
		known, _ = b.Pods.Birth(c.PodUID)
		e.Timeline = known.Steps(wall(c.Begin))
	}
	for _, s := range c.Steps {
		step := event.Step{TimestampMs: event.Milliseconds(max(s.Offset, 0)), Actor: s.Actor, Action: s.Action, Details: event.Truncate(s.Details, event.MaxDetailsBytes), Container: names[s.Container]}
		if s.Duration > 0 {
			step.DurationMs = new(event.Milliseconds(s.Duration))
		}
		e.Timeline = append(e.Timeline, step)
	}
	slices.SortStableFunc(e.Timeline, func(x, y event.Step) int { return cmp.Compare(x.TimestampMs, y.TimestampMs) })
	var left []string
	e.Timeline = atMost(event.MaxTimeline, e.Timeline, "steps", &left)
	for _, s := range c.Syscalls {
		e.Syscalls = append(e.Syscalls, event.Syscall{Name: s.Name, Count: s.N, Timestamp: wall(c.Begin + s.First)})
	}
	for _, r := range atMost(event.MaxRoles, c.Roles, "roles", &left) {
		e.Roles = append(e.Roles, event.Role{Role: event.Truncate(r.Name, 64), Container: names[r.Container], Syscalls: r.Syscalls})
	}
	containers := atMost(event.MaxContainers, c.Containers, "containers", &left)
	for i := range containers {
		x := &containers[i]
		out := event.BirthContainer{
			Name: names[x.ID], ContainerID: event.Truncate(printable.Line(x.ID), 253), CreatedMs: sinceBegin(x.Created), StartedMs: sinceBegin(x.Started),
			EntrypointMs: sinceBegin(x.Entered), Entrypoint: x.Entrypoint, Syscalls: &x.Syscalls, SetupSyscalls: &x.Setup,
		}
		if x.Failed && c.Failure != "" {
			out.Failure = "it never reached its entrypoint: " + event.Truncate(x.Cause, 512)
		}
		for _, k := range known.Containers {
			if k.Name == out.Name {
				out.Init = k.Init
				if x.Failed && k.Problem != "" {
					out.Failure = event.Truncate(k.Problem, 1024)
				}
			}
		}
		e.Containers = append(e.Containers, out)
	}
	e.IncompleteReasons = reasons(c.Incomplete, left)
	e.Complete = new(len(e.IncompleteReasons) == 0)
	return e
}

// atMost truncates a list to the maximum length that the operator accepts. If it drops elements, it
// appends a note to *left.
func atMost[T any](most int, all []T, what string, left *[]string) []T {
	if n := len(all) - most; n > 0 {
		*left = append(*left, fmt.Sprintf("%d further %s are not listed", n, what))
		return all[:most]
	}
	return all
}

// reasons returns the reasons for missing data, followed by the notes about dropped entries. If
// there are too many reasons, it drops some and adds a note about that too.
func reasons(unseen, left []string) []string {
	if most := event.MaxReasons - len(left); len(unseen) > most {
		unseen = atMost(most-1, unseen, "reasons", &left)
	}
	return slices.Concat(unseen, left)
}

// containerNames returns a unique name for each container ID. It uses the Kubernetes name if one is
// known, and otherwise the runtime's ID.
func (b *Follower) containerNames(c *Certificate) map[string]string {
	names, taken := map[string]string{}, map[string]bool{}
	for _, x := range c.Containers {
		name := label(x.ID)
		if x.Sandbox {
			name = "sandbox"
		}
		if b.Pods != nil {
			if known, ok := b.Pods.ByContainerID(x.ID); ok && known.Container != "" {
				name = known.Container
			} else if !x.Sandbox {
				name = cmp.Or(b.soleRestarted(c), name)
			}
		}
		plain := name
		for i := 2; taken[name]; i++ {
			name = plain[:min(len(plain), 59)] + "-" + strconv.Itoa(i)
		}
		taken[name] = true
		names[x.ID] = name
	}
	return names
}

// soleRestarted returns the name of the pod's only container if that container has restarted, and
// otherwise "". A busy kubelet merges status updates, so it may never publish the ID of a container
// that crashed at once.
func (b *Follower) soleRestarted(c *Certificate) string {
	pod, _ := b.Pods.Birth(c.PodUID)
	// An unknown ID could also belong to a sandbox that was not recognized.
	hasSandbox := slices.ContainsFunc(c.Containers, func(x Container) bool { return x.Sandbox })
	if !hasSandbox || len(pod.Containers) != 1 || pod.Containers[0].Restarts == 0 {
		return ""
	}
	return pod.Containers[0].Name
}

// label converts a container ID to a valid Kubernetes name. It shortens 64-character IDs to 12
// characters, as the runtimes' tools do.
func label(id string) string {
	if len(id) == 64 {
		id = id[:12]
	}
	name := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= '0' && r <= '9' {
			return r
		}
		return '-'
	}, strings.ToLower(event.Truncate(id, 63)))
	return cmp.Or(strings.Trim(name, "-"), "container")
}

func sinceBegin(d *time.Duration) *float64 {
	if d == nil {
		return nil
	}
	return new(event.Milliseconds(*d))
}
