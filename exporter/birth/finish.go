package birth

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

const (
	// countsAge is how often the counters are read while a pod is starting.
	countsAge = 2 * time.Second
	// maxAge is how long a pod start is traced before its certificate is issued anyway.
	maxAge = 2 * time.Minute
)

// unseen is the reason that an incomplete certificate shows if this machine's kernel does not
// execute the pod's entrypoints.
const unseen = "the containers started, but none was seen to reach its entrypoint; this is expected if the runtime has its own kernel (gVisor, Kata)"

// Tick advances the time, records the losses so far, and returns the certificates of finished pod
// starts. The second argument is a function that reads the kernel's counters. Tick calls that
// function only when necessary, because the read is the most expensive part of a tick.
func (a *Assembler) Tick(now time.Duration, counts func() []trace.Count, losses trace.Losses) []Certificate {
	a.now = max(a.now, now)
	a.losses = losses
	var ends []*birth
	for _, b := range slices.SortedFunc(maps.Values(a.births), older) {
		a.dropRestarts(b)
		var over bool
		if over, b.failure = a.over(b); over {
			ends = append(ends, b)
		}
	}
	pausing := a.counting && a.overBudget()
	if len(ends) > 0 || a.begun || len(a.births) > 0 && (pausing || a.now-a.countsRead >= countsAge) {
		a.begun, a.countsRead = false, a.now
		a.count(counts())
	}
	var out []Certificate
	for _, b := range ends {
		out = append(out, a.certify(b))
		delete(a.births, b.key)
		a.finished[b.key], a.awake = a.now, a.now
	}
	a.prune()
	return out
}

// count assigns the system call counters to their images.
func (a *Assembler) count(counts []trace.Count) {
	a.reading++
	a.daemons = 0
	for _, c := range counts {
		i := a.images[c.Image]
		if i == nil || i.counted {
			continue
		}
		if i.daemon {
			a.daemons += c.N
			continue
		}
		if i.reading != a.reading {
			i.reading, i.counts = a.reading, i.counts[:i.earlier]
		}
		i.counts = append(i.counts, c)
	}
	for _, c := range counts {
		if i := a.images[c.Image]; i != nil && !i.daemon && i.end > 0 {
			i.counted = true
		}
	}
}

func older(x, y *birth) int {
	return cmp.Or(cmp.Compare(x.begin, y.begin), strings.Compare(x.key, y.key))
}

// over reports whether a pod start has ended. If the start failed, the second result is the reason.
func (a *Assembler) over(b *birth) (over bool, failure string) {
	entered, waiting, failed := 0, 0, ""
	for _, c := range b.containers {
		c.sandbox = b.pod != "" && c.id == b.sandbox
		switch {
		case c.entered > 0 && !c.sandbox:
			entered++
		case c.entered > 0:
		case c.guest && a.startedGuest(c):
			b.markIncomplete(unseen)
			if !c.sandbox {
				entered++
			}
		case !slices.ContainsFunc(a.creators(c), func(i *image) bool { return i.end == 0 }):
			failed = fmt.Sprintf("container %s never reached its entrypoint: %s", short(c.id), a.cause(c))
		default:
			waiting++
		}
	}
	quiet := a.now-b.last >= 2*time.Second // no further container is to be expected
	// Allow time for the last entrypoint to return, and for the runtime that started it to exit.
	settled := a.now-b.last >= 500*time.Millisecond
	expected, known := 1, true
	if b.pod != "" {
		expected, known = a.cfg.Expect(b.pod)
	}
	switch {
	case b.truncated && failed == "" && quiet:
		return true, ""
	case b.pod != "" && entered == 0 && waiting == 0 && quiet && a.cfg.Started(b.pod):
		b.markIncomplete(unseen)
		return true, ""
	case failed != "" && quiet:
		return true, failed
	case known && entered >= expected && waiting == 0 && settled:
		return true, ""
	case !known && entered > 0 && waiting == 0 && quiet:
		b.markIncomplete("the number of containers in the pod was unknown, so the certificate was issued after the first container")
		return true, ""
	case a.now-b.noticed < maxAge:
		return false, ""
	case entered == 0 && b.machine:
		b.markIncomplete(unseen)
		return true, ""
	case entered == 0 && len(b.containers) == 0:
		return true, fmt.Sprintf("no container was created within %s", maxAge)
	case entered == 0:
		return true, fmt.Sprintf("no container reached its entrypoint within %s", maxAge)
	}
	b.markIncomplete(fmt.Sprintf("the pod has %d containers, but only %d had reached their entrypoints after %s", max(expected, entered+waiting), entered, maxAge))
	return true, ""
}

// startedGuest reports whether the runtime has started a container that runs on a separate kernel.
// This machine's kernel never sees the entrypoint of such a container.
func (a *Assembler) startedGuest(c *container) bool {
	for _, i := range a.images {
		if i.container == c.id && i.command.verb == "start" && i.end > 0 && i.ended == 0 {
			return true
		}
	}
	return false
}

// creators returns the images that take part in creating a container, sorted by end time.
func (a *Assembler) creators(c *container) []*image {
	var all []*image
	for _, i := range a.images {
		if !i.entrypoint && makes(i) {
			if id, _ := a.owner(i); id == c.id {
				all = append(all, i)
			}
		}
	}
	slices.SortFunc(all, func(x, y *image) int { return cmp.Or(cmp.Compare(x.end, y.end), cmp.Compare(x.id, y.id)) })
	return all
}

// cause returns why a container did not start, as far as the runtime's processes show. It reports
// the last failed execve, and the first process that was killed or exited with a nonzero status.
// That process would have become the entrypoint, and the other processes wait for it.
func (a *Assembler) cause(c *container) string {
	cause, refused := "", ""
	for _, i := range a.creators(c) {
		if i.refused != "" && i.end > 0 {
			refused = i.refused
		}
		if i.ended != 0 && cause == "" {
			cause = fmt.Sprintf("%s %s", i.role, i.ended)
		}
	}
	reasons := slices.DeleteFunc([]string{refused, cause}, func(s string) bool { return s == "" })
	return cmp.Or(strings.Join(reasons, "; "), "the runtime's processes exited")
}

// makes reports whether an image is part of a container's creation. Shims and commands on existing
// containers are not part of it.
func makes(i *image) bool {
	for ; i != nil && !i.daemon; i = i.before {
		if i.command.verb != "" {
			return i.command.makesContainer() && i.command.verb != "shim"
		}
	}
	return false
}

// short abbreviates a container ID to 12 characters, as the runtimes' tools do.
func short(id string) string {
	if len(id) == 64 {
		return id[:12]
	}
	return id
}

// managesExisting reports whether a process works on an existing container (exec, delete, state, …) and so
// belongs to no pod start.
func managesExisting(i *image) bool {
	for ; i != nil && !i.daemon; i = i.before {
		if v := i.command.verb; v != "" && v != "shim" {
			return !i.command.makesContainer()
		}
		if i.cni.command != "" {
			return i.cni.command == "DEL"
		}
	}
	return false
}

// members returns the images that belong to a pod start, oldest first.
func (a *Assembler) members(b *birth) []*image {
	var all []*image
	roots := map[uint32]bool{}
	for _, i := range a.images {
		if a.birthOfImage(i) == b && !managesExisting(i) {
			all = append(all, i)
			if b.pod == "" {
				roots[i.root] = true
			}
		}
	}
	// Outside Kubernetes, a process tree starts only one container. Processes in the tree that
	// refer to no container therefore belong to this start too.
	for _, i := range a.images {
		if roots[i.root] && !i.daemon && !managesExisting(i) {
			if container, pod := a.owner(i); container == "" && pod == "" {
				all = append(all, i)
			}
		}
	}
	if b.pod == "" { // In a restart, these processes belong to the container's earlier run.
		all = slices.DeleteFunc(all, func(i *image) bool { return i.end > 0 && i.end < b.begin })
	}
	slices.SortFunc(all, func(x, y *image) int { return cmp.Or(cmp.Compare(x.begin, y.begin), cmp.Compare(x.id, y.id)) })
	return all
}

func (a *Assembler) certify(b *birth) Certificate {
	c := Certificate{
		PodUID: b.pod, Namespace: b.namespace, Pod: b.name, Failure: b.failure, Begin: b.begin,
		SharedBy: b.sharedBy, Stages: map[string][]time.Duration{},
	}
	if b.pod == "" {
		c.Container = b.key
	}
	c.Shared = b.shared + a.daemons - min(b.daemons, a.daemons)
	members := a.members(b)
	end := time.Duration(0)
	for _, x := range b.containers {
		end = max(end, x.entered, x.returned)
	}
	if end == 0 || b.failure != "" {
		end = max(end, b.last)
	}
	c.Duration = end - b.begin

	a.countSyscalls(b, members, &c)
	a.describe(b, members, &c)
	a.timeline(b, members, &c)
	c.Incomplete = a.describeGaps(b, members)
	return c
}

func (a *Assembler) countSyscalls(b *birth, members []*image, c *Certificate) {
	type total struct{ n, setup uint64 }
	syscalls := map[string]*Syscall{}
	roles := map[Role]uint64{}
	containers := map[string]total{}
	for _, i := range members {
		container, _ := a.owner(i)
		if i.command.verb == "shim" && b.pod != "" {
			container = ""
		}
		t := containers[container]
		for _, n := range i.counts {
			if i.epoch > 0 && n.Epoch >= i.epoch {
				continue
			}
			s := syscalls[n.Name]
			if s == nil {
				s = &Syscall{Name: n.Name, First: n.First - b.begin}
				syscalls[n.Name] = s
			}
			s.N += n.N
			s.First = min(s.First, n.First-b.begin)
			c.Total += n.N
			t.n += n.N
			if !isOwn(n.Name) {
				c.Setup += n.N
				t.setup += n.N
			}
			roles[Role{Name: cmp.Or(i.role, "unknown"), Container: container}] += n.N
		}
		containers[container] = t
	}
	for _, s := range syscalls {
		c.Syscalls = append(c.Syscalls, *s)
	}
	slices.SortFunc(c.Syscalls, func(x, y Syscall) int { return cmp.Or(cmp.Compare(y.N, x.N), strings.Compare(x.Name, y.Name)) })
	for r, n := range roles {
		r.Syscalls = n
		c.Roles = append(c.Roles, r)
	}
	slices.SortFunc(c.Roles, func(x, y Role) int {
		return cmp.Or(cmp.Compare(y.Syscalls, x.Syscalls), strings.Compare(x.Name, y.Name), strings.Compare(x.Container, y.Container))
	})
	offset := func(at time.Duration) *time.Duration {
		if at == 0 {
			return nil
		}
		return new(at - b.begin)
	}
	for _, x := range b.containers {
		cause := ""
		if x.entered == 0 && c.Failure != "" {
			cause = a.cause(x)
		}
		c.Containers = append(c.Containers, Container{
			ID: x.id, Sandbox: x.sandbox, Created: offset(x.created), Started: offset(x.started),
			Entered: offset(x.entered), Returned: offset(x.returned), Entrypoint: x.entrypoint,
			Syscalls: containers[x.id].n, Setup: containers[x.id].setup, Failed: x.entered == 0 && !x.guest, Cause: cause,
		})
	}
	slices.SortFunc(c.Containers, func(x, y Container) int {
		return cmp.Or(cmp.Compare(b.containers[x.ID].created, b.containers[y.ID].created), strings.Compare(x.ID, y.ID))
	})
}

// describe adds up the execs, mounts, cgroup writes, namespaces and network changes of all members.
func (a *Assembler) describe(b *birth, members []*image, c *Certificate) {
	var namespaces [kinds]Namespaces
	namespaces[0].Created = b.netns
	rules, unread := uint64(0), false
	for _, i := range members {
		if i.executed {
			c.Execs++
		}
		c.Mounts += i.mounts
		c.CgroupWrites += i.cgroupWrites
		for k := range namespaces {
			namespaces[k].Created += i.namespaces[k].created
			namespaces[k].Entered += i.namespaces[k].entered
		}
		if c.Network.add(&i.network, networkOfAll) || i.moreNetwork {
			b.markIncomplete(fmt.Sprintf("some interfaces, addresses or routes are not listed; the limits are %d of each kind and %d per process", networkOfAll, networkOfOne))
		}
		rules += i.rules
		unread = unread || i.unreadRules
	}
	for k, n := range namespaces {
		if n.Kind = namespaceKinds()[k].name; n.Created+n.Entered > 0 {
			c.Namespaces = append(c.Namespaces, n)
		}
	}
	if unread {
		b.markIncomplete("some firewall rules are not counted, because only 1,024 messages per system call are inspected")
	} else {
		c.Network.Rules = &rules
	}
}

// describeGaps returns the reasons why a pod start's certificate is incomplete. The oldest member comes first.
func (a *Assembler) describeGaps(b *birth, members []*image) []string {
	gaps := slices.Clone(b.incomplete)
	if b.late {
		gaps = append(gaps, "the start began before tracing did")
	}
	if len(members) > 0 {
		if gap := a.describeCountingGap(b, max(b.begin, members[0].begin)); gap != "" {
			gaps = append(gaps, gap)
		}
	}

	return append(gaps, a.describeLosses(b)...)
}

// describeCountingGap says for which part of a pod start no system calls were counted, or returns "".
func (a *Assembler) describeCountingGap(b *birth, firstProcessAt time.Duration) string {
	neverCounted := a.countedFrom == 0
	lateBy := a.countedFrom - firstProcessAt // countedFrom is when counting was last turned on
	countedThroughout := a.counting && lateBy <= 0

	switch {
	case neverCounted:
		return "system calls were not counted"
	case b.paused && !countedThroughout:
		return paused
	case lateBy > 0:
		return fmt.Sprintf("system calls in the first %s were not counted, because counting started late", lateBy.Round(10*time.Microsecond))
	}
	return ""
}

// describeLosses says what the probe has lost since a pod start began.
func (a *Assembler) describeLosses(b *birth) (out []string) {
	for _, l := range []struct {
		now, atBegin uint64
		what         string
	}{
		{a.losses.Events, b.losses.Events, "events were lost (the ring buffer was full, or the kernel skipped the program)"},
		{a.losses.Processes, b.losses.Processes, "processes were not traced (the map was full, or the kernel skipped the program)"},
		{a.losses.Counts, b.losses.Counts, "system calls were not counted (the map was full, or the kernel skipped the program)"},
		{a.losses.Unreadable, b.losses.Unreadable, "arguments could not be read"},
	} {
		if l.now > l.atBegin {
			out = append(out, fmt.Sprintf("%d %s (shared by all starts at that time)", l.now-l.atBegin, l.what))
		}
	}
	return out
}

// prune forgets data that no unfinished pod start can need.
func (a *Assembler) prune() {
	horizon := a.now - maxAge
	for _, b := range a.births {
		horizon = min(horizon, b.begin)
	}
	maps.DeleteFunc(a.images, func(_ uint64, i *image) bool {
		// Delete an image that ended before every unfinished pod start began. If no pod is
		// starting, also delete any image whose end is more than `linger` in the past.
		return i.end > 0 && !i.daemon && (i.end < horizon || len(a.births) == 0 && a.now-i.end > linger)
	})
	if len(a.births) == 0 {
		clear(a.unshared)
		clear(a.netns)
	}
	const keep = 15 * time.Minute
	for key, at := range a.finished {
		if a.now-at > keep {
			delete(a.finished, key)
			maps.DeleteFunc(a.podOf, func(_, pod string) bool { return pod == key })
		}
	}
}
