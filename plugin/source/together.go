package source

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
)

// JointCommand raises the CPU limits of several containers in one rollout.
type JointCommand struct {
	Command string `json:"command"`
	// Containers are the other containers that the command changes.
	Containers []string `json:"containers"`
}

// addJointCommand sets w.JointCommand to one command that raises the CPU limits of w and of its other containers.
func (c *Cluster) addJointCommand(ctx context.Context, w *Workload) {
	var joint JointCommand
	patches := []string{w.Patch}
	for _, other := range w.OtherContainers {
		if other.hasCommandToRaiseLimit() {
			joint.Containers = append(joint.Containers, other.Container)
			patches = append(patches, other.Patch)
		}
	}

	if len(joint.Containers) == 0 || !w.hasCommandToRaiseLimit() || c.mayCapSumOfLimits(ctx, w.Namespace) {
		return
	}

	joint.Command = change.CombineLimits(change.Workload{Kind: w.Kind, Namespace: w.Namespace, Name: w.Name}, patches)
	if joint.Command != "" {
		w.JointCommand = &joint
	}
}

func (w *Workload) hasCommandToRaiseLimit() bool {
	main := w.Main()
	limitIsTooLow := main != nil && main.ByLimit && main.Type != summary.LimitTooHigh

	return limitIsTooLow && w.Patch != "" && w.Advice() != nil && w.Advice().Command != ""
}

// mayCapSumOfLimits reports whether a ResourceQuota or a LimitRange may cap the sum of several CPU limits.
// It returns true if those objects can't be listed.
func (c *Cluster) mayCapSumOfLimits(ctx context.Context, namespace string) bool {
	var quotas corev1.ResourceQuotaList
	var ranges corev1.LimitRangeList
	if c.API.List(ctx, &quotas, client.InNamespace(namespace)) != nil || c.API.List(ctx, &ranges, client.InNamespace(namespace)) != nil {
		return true
	}

	capsNamespace := func(q corev1.ResourceQuota) bool {
		_, found := q.Spec.Hard[corev1.ResourceLimitsCPU]
		return found
	}

	capsPod := func(r corev1.LimitRange) bool {
		return slices.ContainsFunc(r.Spec.Limits, func(item corev1.LimitRangeItem) bool {
			return item.Type == corev1.LimitTypePod
		})
	}

	return slices.ContainsFunc(quotas.Items, capsNamespace) || slices.ContainsFunc(ranges.Items, capsPod)
}
