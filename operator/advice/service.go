package advice

import (
	"strings"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/cause"
)

// This file has the advice for cgroups outside of pods, such as systemd services and Docker containers. They have no
// requests, no replicas and no securityContext.

const reviewOtherWorkloads = "review_other_workloads"

// isInPod is false for a cgroup outside of pods, even on a node.
func (f *Finding) isInPod() bool { return f.CgroupPath == "" }

// wording returns the text that fits the finding's subject.
func (f *Finding) wording(forPod, forService string) string {
	if f.isInPod() {
		return forPod
	}
	return forService
}

// recommendAgainstServiceWaiting is recommendAgainstWaiting for a service.
func recommendAgainstServiceWaiting(causes cause.Attribution) Recommendation {
	const raiseWeight = "raise this workload's CPU weight (CPUWeight in systemd, --cpu-shares for a container)."
	r := Recommendation{Action: reviewOtherWorkloads, Confidence: Medium}

	switch causes.Remedy() {
	case cause.FewerThreads:
		r.Action = ReduceParallelism
		r.Reason = "The workload has more runnable threads than there are CPUs, so they wait for each other. Run fewer threads, or use more CPUs."
	case cause.RestrainService, cause.HigherRequest:
		r.Reason = "Other processes use the CPU"
		if services := causes.Services(); services != "" {
			r.Reason += " (" + services + ")"
		}
		r.Reason += ". Limit them, or " + raiseWeight
	default:
		r.Confidence = Low
		r.Reason = "Find out what uses the machine's CPUs. Limit those processes, or " + raiseWeight
	}

	return r
}

// secureService replaces the settings of a securityContext with those of systemd and the container engines.
func secureService(forPod []Recommendation) []Recommendation {
	var all []Recommendation
	for _, r := range forPod {
		switch r.Action {
		case DropCapabilities:
			r.Reason = "Drop this capability with --cap-drop for a container, or with CapabilityBoundingSet in systemd. A privileged container always has every capability."
		case ApplySeccompProfile:
			r.SuggestedValue = ""
			r.Reason = "Keep the container engine's default seccomp profile, or set SystemCallFilter=@system-service in systemd."
		case RunUnprivileged:
			r.Reason = "Run a container without --privileged and without writable mounts of the host. Run a service as another user than root."
		case ReadOnlyRootFilesystem:
			r.SuggestedValue = ""
			r.Reason = "Run the container with --read-only, so that nobody can add programs after its start. Use volumes for files that the application must write."
		case DisallowPrivilegeGain:
			r.SuggestedValue = ""
			r.Reason = "Use --security-opt=no-new-privileges for a container, or NoNewPrivileges=yes in systemd."
		}
		all = append(all, r)
	}

	return all
}

// isLoneContainer reports whether a start has one container that is named after its ID. A pod's container has a name of its own.
func isLoneContainer(c *event.Birth) bool {
	return len(c.Containers) == 1 && strings.HasPrefix(c.Containers[0].ContainerID, c.Containers[0].Name)
}
