// Package pods maps cgroups to pods and containers.
package pods

import "time"

// Container is a container on this node as described by the API server.
type Container struct {
	Namespace string
	Pod       string
	Container string
	PodUID    string // UID of the API object, also for static pods
	// ContainerID is the ID without its runtime prefix.
	ContainerID string
	// Labels are the pod's labels. The map is never modified.
	Labels          map[string]string
	CPULimitCores   *float64 // spec.containers[].resources.limits.cpu
	CPURequestCores *float64
	// Sidecar reports whether this is an init container that keeps running alongside the others
	// (restartPolicy: Always).
	Sidecar bool
	// ProbesPerSecond is how often the pod's liveness and readiness probes run. It counts only probes
	// that can send a request to the container.
	ProbesPerSecond float64
	// IndirectProbesPerSecond is the part of ProbesPerSecond that arrives only if another container passes it on.
	IndirectProbesPerSecond float64
	// ExecProbes is set only for the current container.
	ExecProbes []ExecProbe
	// Started is the container's start time, or zero if it is not running.
	Started time.Time
	// Unready reports that the current container has a readiness or startup probe, and is not ready.
	Unready bool
	// Workload is the workload that the pod belongs to.
	Workload *Workload
	// Running is set only for a pod. It reports whether any of the pod's containers is running.
	Running bool
	// Restart is the last restart of the container; nil if there was none.
	Restart *Restart
	// Lifecycle is set only for the current container, not for the container that ran before the
	// last restart.
	Lifecycle Lifecycle
}

// Lifecycle holds the state that determines why the kubelet might kill a running container.
type Lifecycle struct {
	// StartupPassed reports that the container has passed its startup probe.
	StartupPassed bool
	// Definition is a fingerprint of certain spec fields. If any of these fields changes, the
	// kubelet replaces the container.
	Definition string
	// FatalProbe is the probe whose failure makes the kubelet kill the container. It is zero if there is no such
	// probe, or if the pod is being deleted.
	FatalProbe Probe
	PreStop    PreStop
}

// PreStop describes the hook that runs between the kubelet's decision to kill a container and the stop signal.
type PreStop struct {
	Exists bool
	// Sleep is 0 unless the hook is a sleep action, whose duration is known.
	Sleep time.Duration
}

// Duration returns the bounds of the hook's duration. The grace period ends any hook.
func (h PreStop) Duration(grace time.Duration) (shortest, longest time.Duration) {
	if h.Exists && h.Sleep == 0 {
		return 0, grace
	}
	return min(h.Sleep, grace), min(h.Sleep, grace)
}

// Restart describes how a container terminated before the kubelet restarted it.
type Restart struct {
	Count       int32         // restarts of the container so far
	ContainerID string        // ID of the terminated container; empty if unknown
	Lived       time.Duration // how long the terminated container ran; zero if unknown
	Ended       time.Time     // zero if it is unknown
	ExitCode    int32         // ExitUnknown if the kubelet did not record it
	// OutOfMemory reports that the runtime saw an OOM kill at any time in the container's life.
	OutOfMemory bool
	// StartFailed reports that the runtime could not start the process. StartError is its message.
	StartFailed bool
	StartError  string
	// AllRestarted reports that the kubelet restarted all containers of the pod.
	AllRestarted bool
	// Liveness and Startup are the container's probes, or nil.
	Liveness, Startup *Probe
	// Grace is the pod's termination grace period.
	Grace   time.Duration
	PreStop PreStop
	// PodCPULimitCores is the pod-level CPU limit, or 0.
	PodCPULimitCores float64
}

// ExitUnknown is used as the exit code if the kubelet did not record a container's termination.
// That can happen on a busy node.
const ExitUnknown = -1

// Probe is a liveness or startup probe.
type Probe = Liveness

// Liveness holds the settings of a liveness probe. Startup probes have the same settings.
type Liveness struct {
	Timeout, Period time.Duration
	Failures        int32 // consecutive failures after which the container is killed
	// Delay is the time before the probe first runs. Grace is the time that the container gets to
	// exit after the last failure.
	Delay, Grace time.Duration
	// IsExec reports that the probe is a command, which uses the container's CPU quota.
	IsExec bool
}

// Interval returns the time from one run of the probe to the next, assuming that the runs time out.
func (p Probe) Interval() time.Duration { return max(p.Period, p.Timeout, time.Second) }

// TimeToFail returns how long the probe must keep failing before the kubelet kills the container.
func (p Probe) TimeToFail() time.Duration { return time.Duration(max(p.Failures, 1)) * p.Interval() }

// Index looks up containers and pods. Implementations are safe for concurrent use.
type Index interface {
	// ByContainerID returns the container that has, or recently had, the given ID.
	ByContainerID(id string) (Container, bool)
	// ByPodUID returns the pod whose cgroup path contains uid. For a static pod, uid is the config
	// hash. The result's Container field is empty.
	ByPodUID(uid string) (Container, bool)
}
