package pods

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// maxStartError is the maximum length of event.Process.Detail.
const maxStartError = 512

// restartOf describes a container's last restart. It returns nil if the container was never
// restarted.
func restartOf(pod *corev1.Pod, container *corev1.Container, status *corev1.ContainerStatus) *Restart {
	if status.RestartCount == 0 {
		return nil
	}

	grace := graceSecondsOf(pod)
	r := &Restart{
		Count:    status.RestartCount,
		ExitCode: ExitUnknown,
		Grace:    fromSeconds(grace),
		Liveness: probeOf(container.LivenessProbe, grace),
		Startup:  probeOf(container.StartupProbe, grace),
		PreStop:  preStopOf(container),
	}

	if pod.Spec.Resources != nil {
		r.PodCPULimitCores = pod.Spec.Resources.Limits.Cpu().AsApproximateFloat64()
	}
	if last := status.LastTerminationState.Terminated; last != nil { // nil if the container was removed before the kubelet saw it
		r.setTermination(last)
	}

	return r
}

func (r *Restart) setTermination(last *corev1.ContainerStateTerminated) {
	r.ContainerID = bareID(last.ContainerID)
	r.ExitCode = last.ExitCode

	// Runtimes report an unknown time as the Unix epoch.
	started := last.StartedAt.Time
	ended := last.FinishedAt.Time
	if ended.Unix() > 0 {
		r.Ended = ended
		if started.Unix() > 0 {
			r.Lived = max(ended.Sub(started), 0)
		}
	}

	switch last.Reason {
	case "OOMKilled":
		r.OutOfMemory = true
	case "StartError", "ContainerCannotRun": // the reasons that containerd and Docker use, respectively
		r.StartFailed = true
		r.StartError = event.Truncate(printable.Line(last.Message), maxStartError)
	case "RestartingAllContainers": // the exit code is a placeholder
		r.AllRestarted = true
		r.ExitCode = ExitUnknown
	case "ContainerStatusUnknown", "Unknown": // the exit code is a placeholder: 137 from the kubelet, 255 from containerd
		r.ExitCode = ExitUnknown
	}
}

func graceSecondsOf(pod *corev1.Pod) int64 {
	return ptr.Deref(pod.Spec.TerminationGracePeriodSeconds, corev1.DefaultTerminationGracePeriodSeconds)
}

func preStopOf(c *corev1.Container) PreStop {
	if c.Lifecycle == nil || c.Lifecycle.PreStop == nil {
		return PreStop{}
	}
	return PreStop{Exists: true, Sleep: fromSeconds(ptr.Deref(c.Lifecycle.PreStop.Sleep, corev1.SleepAction{}).Seconds)}
}

func probeOf(p *corev1.Probe, podGraceSeconds int64) *Probe {
	if p == nil {
		return nil
	}
	return &Probe{
		Timeout:  fromSeconds(p.TimeoutSeconds),
		Period:   fromSeconds(p.PeriodSeconds),
		Failures: p.FailureThreshold,
		Delay:    fromSeconds(p.InitialDelaySeconds),
		Grace:    fromSeconds(ptr.Deref(p.TerminationGracePeriodSeconds, podGraceSeconds)),
		IsExec:   p.Exec != nil,
	}
}

func fromSeconds[T int32 | int64](n T) time.Duration { return time.Duration(n) * time.Second }

// lifecycleOf describes why and how the kubelet may kill a container. The fingerprint Definition tells a restart
// after a spec change from a probe failure, so it is empty without probes.
func lifecycleOf(pod *corev1.Pod, c *corev1.Container, s *corev1.ContainerStatus) Lifecycle {
	l := Lifecycle{StartupPassed: c.StartupProbe != nil && ptr.Deref(s.Started, false)}
	if c.LivenessProbe == nil && c.StartupProbe == nil {
		return l
	}

	fatal := c.LivenessProbe
	if c.StartupProbe != nil && !l.StartupPassed {
		fatal = c.StartupProbe
	}
	if fatal != nil && pod.DeletionTimestamp == nil {
		l.FatalProbe = *probeOf(fatal, graceSecondsOf(pod))
	}
	l.PreStop = preStopOf(c)

	// The kubelet restarts the container if one of these parts changes.
	parts := []string{c.Image}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		restartOnResize := corev1.ContainerResizePolicy{ResourceName: name, RestartPolicy: corev1.RestartContainer}
		if slices.Contains(c.ResizePolicy, restartOnResize) {
			request := c.Resources.Requests[name]
			limit := c.Resources.Limits[name]
			parts = append(parts, request.String(), limit.String())
		}
	}

	l.Definition = strings.Join(parts, " ")
	return l
}
