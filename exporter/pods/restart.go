package pods

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// maxStartError is the maximum length of event.Process.Detail.
const maxStartError = 512

// restartOf describes a container's last restart. It returns nil if the container was never
// restarted.
func restartOf(p *corev1.Pod, c *corev1.Container, s *corev1.ContainerStatus) *Restart {
	if s.RestartCount == 0 {
		return nil
	}
	grace := *cmp.Or(p.Spec.TerminationGracePeriodSeconds, new(int64(corev1.DefaultTerminationGracePeriodSeconds)))
	r := &Restart{
		Count: s.RestartCount, ExitCode: ExitUnknown, Grace: seconds(grace),
		Liveness: probeOf(c.LivenessProbe, grace), Startup: probeOf(c.StartupProbe, grace),
	}
	if c.Lifecycle != nil && c.Lifecycle.PreStop != nil {
		r.HasPreStop = true
		if sleep := c.Lifecycle.PreStop.Sleep; sleep != nil {
			r.PreStopSleep = seconds(sleep.Seconds)
		}
	}
	if p.Spec.Resources != nil {
		r.PodCPULimitCores = p.Spec.Resources.Limits.Cpu().AsApproximateFloat64()
	}
	if last := s.LastTerminationState.Terminated; last != nil { // nil if the container was removed before the kubelet saw it
		r.setEnd(last)
	}
	return r
}

func (r *Restart) setEnd(last *corev1.ContainerStateTerminated) {
	r.ContainerID, r.ExitCode = bareID(last.ContainerID), last.ExitCode
	// Runtimes report an unknown time as the Unix epoch.
	if started, ended := last.StartedAt.Time, last.FinishedAt.Time; ended.Unix() > 0 {
		r.Ended = ended
		if started.Unix() > 0 {
			r.Lived = max(ended.Sub(started), 0)
		}
	}
	switch last.Reason {
	case "OOMKilled":
		r.OutOfMemory = true
	case "StartError", "ContainerCannotRun": // the reasons that containerd and Docker use, respectively
		r.StartFailed, r.StartError = true, event.Truncate(printable.Line(last.Message), maxStartError)
	case "RestartingAllContainers": // the exit code is a placeholder
		r.AllRestarted, r.ExitCode = true, ExitUnknown
	case "ContainerStatusUnknown", "Unknown": // the exit code is a placeholder: 137 from the kubelet, 255 from containerd
		r.ExitCode = ExitUnknown
	}
}

func probeOf(p *corev1.Probe, podGrace int64) *Probe {
	if p == nil {
		return nil
	}
	return &Probe{
		Timeout: seconds(p.TimeoutSeconds), Period: seconds(p.PeriodSeconds), Failures: p.FailureThreshold,
		Delay: seconds(p.InitialDelaySeconds), Grace: seconds(*cmp.Or(p.TerminationGracePeriodSeconds, &podGrace)),
	}
}

func seconds[T int32 | int64](n T) time.Duration { return time.Duration(n) * time.Second }

func lifecycleOf(c *corev1.Container, s *corev1.ContainerStatus) Lifecycle {
	l := Lifecycle{StartupPassed: c.StartupProbe != nil && s.Started != nil && *s.Started}
	if c.LivenessProbe == nil && c.StartupProbe == nil {
		return l // Definition only serves to rule out a probe failure, so it is not needed here
	}
	parts := []string{c.Image}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		if slices.Contains(c.ResizePolicy, corev1.ContainerResizePolicy{ResourceName: name, RestartPolicy: corev1.RestartContainer}) {
			request, limit := c.Resources.Requests[name], c.Resources.Limits[name]
			parts = append(parts, request.String(), limit.String())
		}
	}
	l.Definition = strings.Join(parts, " ")
	return l
}
