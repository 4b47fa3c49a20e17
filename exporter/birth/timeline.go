package birth

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// timeline sets the steps and the durations of the stages.
func (a *Assembler) timeline(b *birth, members []*image, c *Certificate) {
	steps := slices.Clone(b.steps)
	add := func(s Step) { steps = append(steps, s) }
	if b.cgroupMade > 0 {
		add(Step{Offset: b.cgroupMade, Actor: ActorKubelet, Action: "made the pod's cgroup"})
		if len(members) > 0 {
			c.Stages[StagePrepare] = append(c.Stages[StagePrepare], members[0].begin-b.cgroupMade)
		}
	}
	hooks := a.listHooks(members)
	steps = append(steps, hooks...)
	var networkBegin, networkEnd time.Duration
	for _, i := range members {
		container, _ := a.owner(i)
		if i.command.verb == "shim" && b.pod != "" {
			container = ""
		}
		duration := max(0, i.end-i.begin) // 0 if the process is still running
		switch {
		case i.cni.command == "ADD":
			networkBegin, networkEnd = cmp.Or(networkBegin, i.begin), max(networkEnd, i.end)
			add(Step{Offset: i.begin, Duration: duration, Actor: ActorCNI, Action: strings.TrimPrefix(i.role, "cni ") + " " + i.cni.command, Details: i.network.String()})
		case i.command.verb == "shim" && i.executed:
			add(Step{Offset: i.begin, Actor: ActorRuntime, Action: "shim", Details: i.command.program, Container: container})
		case i.command.verb != "" && i.command.verb != "init" && i.executed:
			add(Step{Offset: i.begin, Duration: duration, Actor: ActorRuntime, Action: i.role, Container: container})
		}
		mounts := Step{Offset: i.firstMount, Action: "mounts", Details: fmt.Sprintf("%d, by %s", i.mounts, i.role)}
		if i.command.verb != "shim" { // a shim's mounts are far apart, so their time span means nothing
			mounts.Duration = i.lastMount - i.firstMount - timeInHooks(hooks, container, i.firstMount, i.lastMount)
		}
		for _, s := range []Step{
			{Offset: i.unshared, Action: "new namespaces", Details: namespacesOf(i.unsharedKinds)},
			mounts,
			{Offset: i.pivoted, Action: "new root", Details: "pivot_root"},
			{Offset: i.capabilities, Action: "capabilities dropped"},
			{Offset: i.seccomp, Action: "seccomp filter installed"},
		} {
			if s.Offset > 0 {
				s.Actor, s.Container = ActorKernel, container
				add(s)
			}
		}
	}
	if networkBegin > 0 && networkEnd > 0 {
		c.Stages[StageNetwork] = append(c.Stages[StageNetwork], networkEnd-networkBegin)
	}
	for _, x := range b.containers {
		if x.entered == 0 {
			continue
		}
		add(Step{
			Offset: x.entered, Duration: max(0, x.returned-x.entered), Actor: ActorKernel, Action: "entrypoint", Details: x.entrypoint, Container: x.id,
		})
		if x.created > 0 {
			stage := StageContainer
			if x.sandbox {
				stage = StageSandbox
			}
			c.Stages[stage] = append(c.Stages[stage], x.entered-x.created)
		}
	}
	if c.Failure == "" && !b.truncated {
		c.Stages[StageTotal] = append(c.Stages[StageTotal], c.Duration)
	}
	slices.SortStableFunc(steps, func(x, y Step) int { return cmp.Compare(x.Offset, y.Offset) })
	if len(steps) > a.cfg.MaxSteps {
		b.markIncomplete(fmt.Sprintf("the start had %d steps, and only the first %d are listed", len(steps), a.cfg.MaxSteps))
		steps = steps[:a.cfg.MaxSteps]
	}
	for i := range steps {
		steps[i].Offset -= b.begin
	}
	c.Steps = steps
}

// listHooks returns a step for each OCI hook. A hook lasts until its process ends, even if that process executes other programs.
func (a *Assembler) listHooks(members []*image) (hooks []Step) {
	for _, i := range members {
		if !i.isHook() {
			continue
		}

		end := i.end
		for _, later := range members {
			if later.pid == i.pid {
				end = max(end, later.end)
			}
		}

		container, _ := a.owner(i)
		hooks = append(hooks, Step{Offset: i.begin, Duration: max(0, end-i.begin), Actor: ActorRuntime, Action: event.HookAction + i.role, Container: container})
	}
	return hooks
}

// isHook reports whether an OCI runtime has executed a program that is neither a part of the runtime nor the entrypoint.
func (i *image) isHook() bool {
	mapsIDs := i.role == "newuidmap" || i.role == "newgidmap"
	if !i.executed || i.entrypoint || i.command.verb != "" || mapsIDs {
		return false
	}

	caller := i.before
	for caller != nil && !caller.executed {
		caller = caller.before
	}
	return caller != nil && caller.command.makesContainer() && caller.command.verb != "shim"
}

// timeInHooks returns how long a container's hooks ran between two times. The runtime waits for them between its mounts.
func timeInHooks(hooks []Step, container string, from, to time.Duration) (sum time.Duration) {
	for _, h := range hooks {
		if h.Container == container && h.Offset > from { // A hook that began earlier has made these mounts itself.
			sum += max(0, min(to-h.Offset, h.Duration))
		}
	}
	return sum
}

func namespacesOf(flags uint32) string {
	var kinds []string
	for _, k := range namespaceKinds() {
		if flags&k.flag != 0 {
			kinds = append(kinds, k.name)
		}
	}
	return strings.Join(kinds, ", ")
}

// String returns a one-line summary of the network settings.
func (n *Network) String() string {
	var parts []string
	for _, p := range []struct {
		what string
		all  []string
	}{{"interfaces", n.Interfaces}, {"addresses", n.Addresses}, {"routes", n.Routes}} {
		if len(p.all) > 0 {
			parts = append(parts, p.what+" "+strings.Join(p.all, ", "))
		}
	}
	return strings.Join(parts, "; ")
}
