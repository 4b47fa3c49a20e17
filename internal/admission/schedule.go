package admission

import (
	"fmt"
	"math"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	helpers "k8s.io/component-helpers/resource"
)

// Placement says where the new pods of a change must fit.
type Placement struct {
	Nodes []Node
	// Movable is the number of pods that may run on any of the nodes. If it is 0, Node.Pods applies.
	Movable int64
	// Omitted says why further nodes that could take movable pods are missing. It is nil if there are none.
	Omitted error
	// Overlaps reports that an old pod keeps running until its replacement on the same node is ready.
	Overlaps bool
	// ReservedHasOwnPods reports that Node.Reserved includes the pods that are replaced. Only their growth must then fit.
	ReservedHasOwnPods bool
}

// Node is a node that can take new pods.
type Node struct {
	Name        string
	Allocatable corev1.ResourceList
	// Pods is the number of new pods that must fit on this node.
	Pods int64
	// Replaced has the reservation of each pod on the node that is replaced.
	Replaced []corev1.ResourceList
	// Reserved returns the sum of the reservations of the other pods. It is called only for the nodes that matter.
	Reserved func() (corev1.ResourceList, error)
}

// Reservation returns what an existing pod takes from its node's allocatable resources.
func Reservation(p *corev1.Pod) corev1.ResourceList {
	// During a resize, the scheduler counts the higher of the old and the new request.
	list := helpers.PodRequests(p, helpers.PodResourcesOptions{UseStatusResources: true})
	list[corev1.ResourcePods] = *resource.NewQuantity(1, resource.DecimalSI)

	return list
}

// Schedule checks a change of a pod's spec that may raise the request of the named resource. It returns why
// the changed pods are not known to fit on the nodes, or nil. Both specs must have their defaults
// applied (see [Cluster.Default]).
func (c Cluster) Schedule(before, after *corev1.PodSpec, name corev1.ResourceName) *Rejection {
	g := newGrowth(before, after, name)
	if c.Placement == nil || g.amount() <= 0 {
		return nil
	}

	placement, err := c.Placement()
	switch {
	case err != nil:
		return g.rejectAsUnknown(err)
	case placement.Movable > 0:
		return g.checkAnyNodes(placement)
	}

	return g.checkEachNode(placement)
}

// Claims returns how much more of a resource the changed pods would reserve on each node, by the node's name.
// It leaves out the nodes that can't be read.
func (c Cluster) Claims(before, after *corev1.PodSpec, name corev1.ResourceName) map[string]int64 {
	g := newGrowth(before, after, name)
	if c.Placement == nil || g.amount() <= 0 {
		return nil
	}

	placement, _ := c.Placement()
	claims := map[string]int64{}
	if placement.Movable == 0 {
		for _, n := range placement.Nodes {
			claims[n.Name] = n.Pods * g.amount()
		}
		return claims
	}

	unplaced := placement.Movable
	for _, n := range placement.Nodes {
		others, err := n.Reserved()
		if err != nil {
			break
		}

		placed := min(unplaced, g.countFitting(n, others))
		freed := int64(len(n.Replaced)) * Amount(g.before, name)
		claims[n.Name] = max(0, placed*Amount(g.after, name)-freed)
		unplaced -= placed
		if unplaced == 0 {
			break
		}
	}

	return claims
}

// growth holds a pod's requests before and after a change that raises the request of the named resource.
type growth struct {
	name          corev1.ResourceName
	before, after corev1.ResourceList
}

func newGrowth(before, after *corev1.PodSpec, name corev1.ResourceName) growth {
	return growth{name: name, before: Requests(before), after: Reservation(&corev1.Pod{Spec: *after})}
}

func (g growth) amount() int64 { return Amount(g.after, g.name) - Amount(g.before, g.name) }

// checkEachNode checks that each node has room for its own pods.
func (g growth) checkEachNode(placement Placement) *Rejection {
	request := Amount(g.after, g.name)
	for _, n := range placement.Nodes {
		if _, known := n.Allocatable[g.name]; !known {
			continue
		}

		others, err := n.Reserved()
		if err != nil {
			return g.rejectAsUnknown(err)
		}

		reserved := Amount(others, g.name) + g.excess(n, g.name)
		if placement.Overlaps {
			reserved += largest(n.Replaced, g.name)
		}
		if placement.ReservedHasOwnPods {
			reserved = max(0, reserved-n.Pods*Amount(g.before, g.name))
		}

		if n.Pods*request > Amount(n.Allocatable, g.name)-reserved {
			return g.rejectOnNode(n, reserved)
		}
	}

	return nil
}

// checkAnyNodes checks that the nodes together have room for all new pods. That suffices in any order of
// replacement, because an old pod takes the room of at most one new pod.
func (g growth) checkAnyNodes(placement Placement) *Rejection {
	var room int64
	for _, n := range placement.Nodes {
		others, err := n.Reserved()
		if err != nil {
			return g.rejectAsUnknown(err)
		}

		room += g.countFitting(n, others)
		if room >= placement.Movable {
			return nil
		}
	}

	if placement.Omitted != nil {
		return g.rejectAsUnknown(placement.Omitted)
	}

	request := Format(g.name, Amount(g.after, g.name)) + " of " + Noun(g.name)
	if room == 0 {
		return &Rejection{By: "Node", Reason: "No node has room for a pod that requests " + request + "."}
	}

	reason := fmt.Sprintf("The nodes have room for only %d of %d pods that request %s each.", room, placement.Movable, request)
	return &Rejection{By: "Node", Reason: reason}
}

// countFitting returns how many new pods fit on a node beside the other pods.
func (g growth) countFitting(n Node, others corev1.ResourceList) int64 {
	count := int64(math.MaxInt32)
	for name := range g.after {
		request := Amount(g.after, name)
		_, isListed := n.Allocatable[name]
		everyNodeHasIt := name == corev1.ResourceCPU || name == corev1.ResourceMemory || name == corev1.ResourcePods
		if request == 0 || (everyNodeHasIt && !isListed) {
			continue
		}

		free := Amount(n.Allocatable, name) - Amount(others, name) - g.excess(n, name)
		count = min(count, max(0, free)/request)
	}

	return count
}

// excess returns how much more a node's old pods reserve than new pods would, for example after a resize.
func (g growth) excess(n Node, name corev1.ResourceName) (sum int64) {
	for _, old := range n.Replaced {
		sum += max(0, Amount(old, name)-Amount(g.after, name))
	}
	return sum
}

func largest(lists []corev1.ResourceList, name corev1.ResourceName) (amount int64) {
	for _, list := range lists {
		amount = max(amount, Amount(list, name))
	}
	return amount
}

func (g growth) rejectOnNode(n Node, reserved int64) *Rejection {
	has := Format(g.name, Amount(n.Allocatable, g.name)) + " of allocatable " + Noun(g.name)
	if reserved > 0 {
		has += ", of which other pods reserve " + Format(g.name, reserved)
	}

	request := Format(g.name, Amount(g.after, g.name))
	pods := "a pod that requests " + request
	if n.Pods > 1 {
		pods = fmt.Sprintf("%d pods that request %s each", n.Pods, request)
	}

	return newRejection("Node "+n.Name, "has %s, so %s would not fit", has, pods)
}

func (g growth) rejectAsUnknown(why error) *Rejection {
	reason := fmt.Sprintf("It is unknown whether the larger %s request fits on the nodes (%v).", Noun(g.name), why)
	return &Rejection{By: "Node", Reason: reason, Unknown: why}
}
