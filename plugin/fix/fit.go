package fix

import (
	"cmp"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
)

// isKnownToFit reports whether the operator has checked that the pods fit on the nodes with a container's new
// value. Few users may read the nodes themselves. The check does not cover changes of several containers in a pod.
func (p *planner) isKnownToFit(c *manifest.Container, want setting) bool {
	inSamePod := slices.DeleteFunc(slices.Clone(p.targets), func(t Target) bool { return t.ObjectID != c.ObjectID })
	if len(inSamePod) != 1 {
		return false
	}

	t := inSamePod[0]
	return t.Fits && t.ID == c.ID && want.value.Cmp(t.setting().value) <= 0
}

// placeBesideOtherEdits returns where a workload's pods must fit. The edits of other workloads are deployed
// together with this edit, so the room that they need counts as reserved.
func (p *planner) placeBesideOtherEdits(id manifest.ObjectID, live podtemplate.Workload) (admission.Placement, error) {
	const cpu = corev1.ResourceCPU
	placement, err := live.Placement()
	placement.Nodes = slices.Clone(placement.Nodes)

	for i, n := range placement.Nodes {
		placement.Nodes[i].Reserved = func() (corev1.ResourceList, error) {
			present, err := n.Reserved()
			reserved := corev1.ResourceList{}
			maps.Copy(reserved, present)
			reserved[cpu] = admission.Quantity(cpu, admission.Amount(present, cpu)+p.sumOtherClaims(id, n.Name))

			return reserved, err
		}
	}

	return placement, err
}

// sumOtherClaims returns the millicores that the edits of other workloads need on a node.
func (p *planner) sumOtherClaims(id manifest.ObjectID, node string) (sum int64) {
	for other, byNode := range p.claims {
		if other.ObjectID != id {
			sum += byNode[node]
		}
	}
	return sum
}

// acceptUnknownFit removes a plan's obstacle if the nodes could not be checked. clusterNotes then warns about that.
func acceptUnknownFit(plan *change.Plan, live *podtemplate.Workload) {
	if plan.Misfit == nil || plan.Misfit.Unknown == nil {
		return
	}

	live.Unknown = cmp.Or(live.Unknown, plan.Misfit.Unknown)
	plan.Misfit = nil
	plan.Obstacle = ""
}

// canKeepRequest reports whether --keep-request would set a limit.
func canKeepRequest(target change.Target, millicores int64) bool {
	rules := change.NewPlanner(target)
	kept := rules.LimitAsBurstable(corev1.ResourceCPU, millicores)

	return rules.Guaranteed() && kept.Obstacle == "" && !kept.PodLevel()
}
