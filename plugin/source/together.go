package source

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
)

// JointCommand raises the CPU limits of several containers in one rollout.
type JointCommand struct {
	Command string `json:"command"`
	// Containers are the other containers that the command changes.
	Containers []string `json:"containers"`
}

// addJointCommand sets w.JointCommand to one command that raises the CPU limits of w and of its other containers.
func (w *Workload) addJointCommand() {
	own, found := w.changeThatRaisesLimit()
	if !found || w.cluster.Unknown != nil {
		return
	}

	var joint JointCommand
	changes := []change.Change{own}
	for _, other := range w.OtherContainers {
		if c, found := other.changeThatRaisesLimit(); found {
			joint.Containers = append(joint.Containers, other.Container)
			changes = append(changes, c)
		}
	}

	joint.Command = change.CombineLimits(w.id(), changes)
	if len(joint.Containers) == 0 || joint.Command == "" {
		return
	}
	if change.NewPlanner(*w.cluster.Target).Admit(changes...) != "" {
		return
	}

	// The joint command is printed with the warnings of w's own command.
	outcome := w.cluster.DryRun(changes...)
	if outcome.Rejection == "" && strings.Contains(w.Advice().Warnings, outcome.Unchecked) {
		w.JointCommand = &joint
	}
}

// changeThatRaisesLimit returns the change in the container's command, if that command raises the template's CPU limit.
func (w *Workload) changeThatRaisesLimit() (_ change.Change, found bool) {
	main := w.Main()
	limitIsTooLow := main != nil && main.ByLimit && main.Type != summary.LimitTooHigh
	if !limitIsTooLow || w.Advice() == nil || w.cluster.Target == nil {
		return change.Change{}, false
	}

	plan := change.NewPlanner(*w.cluster.Target).Limit(corev1.ResourceCPU, limit.Millicores(w.RecommendedCores()), change.Options{Exact: true})
	return plan.Change, w.Advice().Command != "" && w.Advice().Command == plan.Command(w.id())
}
