package birth

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

func (a *Assembler) call(e *trace.Event) {
	i := a.images[e.Image]
	if i == nil {
		return
	}
	if e.Result < 0 {
		// A failed call changed nothing, and it is already included in the counts. Only the error
		// of a failed execve is kept.
		switch e.Name {
		case "execve":
			i.refused = refusal(e.Name, e.Text[0], e.Result)
		case "execveat":
			i.refused = refusal(e.Name, e.Text[1], e.Result)
		}
		return
	}
	if i.daemon {
		a.daemonCall(e)
		return
	}
	switch e.Name {
	case "clone", "clone3", "unshare":
		for k, kind := range namespaceKinds() {
			if e.Detail&kind.flag != 0 {
				i.namespaces[k].created++
			}
		}
		i.unshared = cmp.Or(i.unshared, e.At)
		i.unsharedKinds |= e.Detail
	case "setns":
		for k, kind := range namespaceKinds() {
			if e.Detail&kind.flag != 0 {
				i.namespaces[k].entered++
			}
		}
	case "mount", "move_mount":
		i.mounts++
		i.firstMount, i.lastMount = cmp.Or(i.firstMount, e.At), e.At
	case "pivot_root", "chroot":
		i.pivoted = e.At
	case "capset":
		i.capabilities = e.At
	case "seccomp":
		if e.Args[0] <= unix.SECCOMP_SET_MODE_FILTER { // SECCOMP_SET_MODE_STRICT or _FILTER; the other operations are queries
			i.seccomp = e.At
		}
	case "prctl":
		switch e.Args[0] {
		case unix.PR_SET_SECCOMP:
			i.seccomp = e.At
		case unix.PR_CAPBSET_DROP, unix.PR_CAP_AMBIENT:
			i.capabilities = e.At
		}
	case "write", "pwrite64", "writev": // reported for cgroup files only
		i.cgroupWrites++
	case "setsockopt": // legacy iptables uses this call to replace its table
		if i.mayFirewall {
			i.rules++
			i.mayFirewall = false
		}
	}
	a.touch(i, e.At)
}

func refusal(call, file string, result int64) string {
	return fmt.Sprintf("%s of %s: %s", call, printableName(file), unix.Errno(-result))
}

// daemonCall handles a system call that a daemon made. It ignores the call unless a path argument
// or the calling thread identifies the pod.
func (a *Assembler) daemonCall(e *trace.Event) {
	const most = 4096
	switch e.Name {
	case "unshare":
		if e.Detail&unix.CLONE_NEWNET != 0 && len(a.unshared) < most {
			a.unshared[e.TID] = e.At
		}
	case "mount", "move_mount":
		target := e.Text[1]
		if e.Name == "move_mount" {
			target = e.Text[2]
		}
		// The thread bind-mounts its new network namespace to a path, which is later passed to CNI.
		if made, ok := a.unshared[e.TID]; ok && strings.Contains(target, "/netns/") && len(a.netns) < most {
			a.netns[path.Base(target)] = made
			delete(a.unshared, e.TID)
			return
		}
		if b, container := a.birthNamed(target); b != nil {
			actor := ActorRuntime
			if strings.Contains(target, "/pods/") {
				actor = ActorKubelet
			}
			a.step(b, Step{Offset: e.At, Actor: actor, Action: "mount", Details: printableName(e.Text[2] + " on " + target), Container: container})
		}
	}
}
