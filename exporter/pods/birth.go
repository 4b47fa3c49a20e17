package pods

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// Resolution is the resolution of timestamps in the Kubernetes API. A metav1.Time is truncated to
// whole seconds, so the event happened up to a second later. The time comes from the clock of the
// component that set it.
const Resolution = time.Second

// maxMessage limits the length of the kubelet's message about a container.
const maxMessage = 512

// Birth holds the API server's information about a pod's startup. A zero time means that the stage
// was not reached yet, or that its time is unknown. The times of image pulls are only in Events,
// which the exporter has no permission to read.
type Birth struct {
	Node      string
	Created   time.Time // metadata.creationTimestamp; unset for a static pod, whose mirror pod is created later
	Scheduled time.Time // condition PodScheduled: bound to a node
	Accepted  time.Time // status.startTime: accepted by the kubelet
	// SandboxReady is when the pod's sandbox and network were ready. It comes from the condition
	// PodReadyToStartContainers (KEP-3085, Kubernetes 1.29).
	SandboxReady time.Time
	Initialized  time.Time // condition Initialized, if there are init containers
	Ready        time.Time // condition Ready
	Containers   []ContainerBirth
}

// StartedBy reports whether all containers were started before the given time.
func (b Birth) StartedBy(t time.Time) bool {
	return len(b.Containers) > 0 && !slices.ContainsFunc(b.Containers, func(c ContainerBirth) bool {
		return c.Started.IsZero() || c.Started.Add(Resolution).After(t)
	})
}

// ContainerBirth holds the API server's information about one container's first start.
type ContainerBirth struct {
	Name string
	Init bool
	// Started is the time of the first start. It is zero if the container has not started, or if
	// later restarts have replaced that time in the API.
	Started time.Time
	// Problem is why the kubelet cannot start the container, such as "RunContainerError: exec: …".
	Problem  string
	Restarts int32
}

// Births returns information about pod startups. Implementations are safe for concurrent use.
type Births interface {
	// Birth looks up a pod by the UID in its cgroup path, as Index.ByPodUID does.
	Birth(uid string) (Birth, bool)
}

var _ Births = (*Informer)(nil)

// Birth returns what is known so far about a pod's startup. The kubelet's status updates arrive
// with a delay of a few hundred milliseconds to several seconds.
func (i *Informer) Birth(uid string) (Birth, bool) {
	e, ok := i.lookUpPod(uid)
	return e.birth, ok
}

// Steps returns the startup stages that the API server reports. The argument is the time of the
// pod's first kernel event. Each stage's time is an offset from that event, so earlier stages have
// negative offsets. Each offset is only as precise as Resolution.
func (b Birth) Steps(began time.Time) []event.Step {
	var steps []event.Step
	precision := float64(Resolution.Milliseconds())
	add := func(at time.Time, actor, action, details, container string) {
		if at.IsZero() {
			return
		}
		steps = append(steps, event.Step{
			TimestampMs: float64(at.Sub(began).Microseconds()) / 1000, PrecisionMs: &precision,
			Actor: actor, Action: action, Details: details, Container: container,
		})
	}
	if !b.Created.IsZero() && !b.Scheduled.IsZero() && !b.Scheduled.Before(b.Created) {
		add(b.Created, "scheduler", "find a node", "bound to "+b.Node, "")
		waited := float64(b.Scheduled.Sub(b.Created).Milliseconds())
		steps[len(steps)-1].DurationMs = &waited
	} else {
		add(b.Created, "scheduler", "pod created", "", "")
		add(b.Scheduled, "scheduler", "bound to "+b.Node, "", "")
	}
	add(b.Accepted, "kubelet", "pod accepted", "status.startTime", "")
	add(b.SandboxReady, "kubelet", "sandbox ready", "condition PodReadyToStartContainers", "")
	add(b.Initialized, "kubelet", "initialized", "condition Initialized", "")
	for _, c := range b.Containers {
		what := "container started"
		if c.Init {
			what = "init container started"
		}
		add(c.Started, "kubelet", what, "", c.Name)
	}
	add(b.Ready, "kubelet", "ready", "condition Ready", "")
	return steps
}

func describeBirth(p *corev1.Pod) Birth {
	b := Birth{Node: p.Spec.NodeName}
	mirror := owner.StaticHash(p) != ""
	if !mirror {
		b.Created = p.CreationTimestamp.Time
	}
	if p.Status.StartTime != nil {
		b.Accepted = p.Status.StartTime.Time
	}
	for _, c := range p.Status.Conditions {
		if c.Status != corev1.ConditionTrue {
			continue
		}
		switch at := c.LastTransitionTime.Time; {
		case c.Type == corev1.PodScheduled && !mirror:
			b.Scheduled = at
		case c.Type == corev1.PodReadyToStartContainers:
			b.SandboxReady = at
		case c.Type == corev1.PodInitialized && len(p.Spec.InitContainers) > 0:
			b.Initialized = at
		case c.Type == corev1.PodReady:
			b.Ready = at
		}
	}
	restarted := false
	for n, list := range [][]corev1.ContainerStatus{p.Status.InitContainerStatuses, p.Status.ContainerStatuses} {
		for _, s := range list {
			c := describeStart(s)
			c.Init = n == 0
			b.Containers = append(b.Containers, c)
			restarted = restarted || s.RestartCount > 0
		}
	}
	if len(b.Containers) == 0 { // A busy kubelet starts containers before it publishes the pod's first status.
		for n, list := range [][]corev1.Container{p.Spec.InitContainers, p.Spec.Containers} {
			for _, c := range list {
				b.Containers = append(b.Containers, ContainerBirth{Name: c.Name, Init: n == 0})
			}
		}
	}
	if restarted {
		b.Ready = time.Time{} // the Ready condition refers to a restart, not to the first start
	}
	return b
}

func describeStart(s corev1.ContainerStatus) ContainerBirth {
	c := ContainerBirth{Name: s.Name, Restarts: s.RestartCount}
	first := s.State
	if s.RestartCount > 0 {
		first = s.LastTerminationState
	}
	if s.RestartCount <= 1 {
		switch {
		case first.Running != nil:
			c.Started = first.Running.StartedAt.Time
		case first.Terminated != nil:
			c.Started = first.Terminated.StartedAt.Time
		}
	}
	// A container that the runtime could not start also has the state Terminated. Its start time is
	// then the Unix epoch, and the kubelet sets the reason.
	if !c.Started.After(time.Unix(0, 0)) {
		c.Started = time.Time{}
	}
	if w := s.State.Waiting; w != nil && w.Reason != "ContainerCreating" && w.Reason != "PodInitializing" {
		c.Problem = w.Reason
		if w.Message != "" {
			c.Problem += ": " + event.Truncate(w.Message, maxMessage)
		}
		if len(w.Message) > maxMessage {
			c.Problem += "…"
		}
	}
	return c
}
