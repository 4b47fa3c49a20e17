package podtemplate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	scheduling "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

const (
	// ttlPerNode is how long the node list is cached for each node in the list. The nodes of a
	// large cluster are therefore listed less often.
	ttlPerNode   = 100 * time.Millisecond
	nodesPerPage = 200
	// maxInspectedNodes is the number of nodes for which the other pods' requests are read. The smallest
	// nodes are inspected first.
	maxInspectedNodes = 3
	// maxDaemonNodes replaces maxInspectedNodes for a DaemonSet. All its nodes must be inspected, because
	// a rollout deletes a pod even if the replacement does not fit. Each node costs one request.
	maxDaemonNodes = 50
)

// nodesOf returns the nodes on which a workload's pods must fit. Normally, these are the nodes on
// which the pods run. If no pod is running, nodesOf returns the largest node that the spec allows.
// For a DaemonSet without running pods, it returns all nodes that the spec allows.
func (r *Reader) nodesOf(ctx context.Context, kind string, spec *corev1.PodSpec, pods []corev1.Pod) ([]admission.Node, error) {
	usedNodes := map[string]bool{}
	ownPods := map[client.ObjectKey]bool{}
	for i := range pods {
		usedNodes[pods[i].Spec.NodeName] = true
		ownPods[client.ObjectKeyFromObject(&pods[i])] = true
	}
	delete(usedNodes, "") // pods that are not scheduled yet

	nodes, err := r.selectNodes(ctx, kind, spec, usedNodes)
	if err != nil {
		return nil, err
	}

	// Reading a node's other pods costs one request, so only the first nodes, the smallest, are inspected.
	inspected := maxInspectedNodes
	if kind == "DaemonSet" {
		inspected = maxDaemonNodes
		switch {
		case len(nodes) > maxDaemonNodes:
			return nil, fmt.Errorf("the DaemonSet runs on more than %d nodes, which are too many to check", maxDaemonNodes)
		case len(nodes) < len(usedNodes):
			return nil, errors.New("a node of the DaemonSet was not found")
		}
	}

	allowed, err := r.listAllowedNodes(ctx, spec)
	if err != nil {
		return nil, err
	}

	// If a pod can move to another node, it competes only with pods that run on every node, such as
	// DaemonSet pods.
	boundToNode := kind == "DaemonSet" || kind == "Pod" || len(allowed) == 1
	var result []admission.Node
	for i, n := range nodes {
		node := admission.Node{Name: n.Name, Allocatable: n.Status.Allocatable, Reserved: corev1.ResourceList{}}
		if i < inspected {
			residents, err := r.listResidents(ctx, n.Name)
			if err != nil {
				return nil, err
			}
			for _, p := range residents {
				if !ownPods[p.key] && (boundToNode || p.onEveryNode) {
					addResources(node.Reserved, p.requests)
				}
			}
		}
		result = append(result, node)
	}

	return result, nil
}

// selectNodes returns the nodes whose names are in used. If there are none, it returns the largest node
// that the spec allows, or all allowed nodes for a DaemonSet. The kind Pod has no such fallback, because a
// pod is resized on its own node.
func (r *Reader) selectNodes(ctx context.Context, kind string, spec *corev1.PodSpec, used map[string]bool) ([]*corev1.Node, error) {
	all, err := r.listNodes(ctx)
	if err != nil {
		return nil, err
	}
	isUnused := func(n *corev1.Node) bool { return !used[n.Name] }
	nodes := slices.DeleteFunc(slices.Clone(all), isUnused)

	cacheLacksNode := len(nodes) < len(used)
	cheapToReload := len(all) < nodesPerPage
	if cacheLacksNode && cheapToReload {
		r.lists.Remove(listKey{what: "nodes"})
		all, err = r.listNodes(ctx)
		if err != nil {
			return nil, err
		}
		nodes = slices.DeleteFunc(slices.Clone(all), isUnused)
	}
	if len(nodes) > 0 || kind == "Pod" {
		return nodes, nil
	}

	allowed, err := r.listAllowedNodes(ctx, spec)
	if kind == "DaemonSet" || len(allowed) == 0 {
		return allowed, err
	}
	return allowed[len(allowed)-1:], nil // the largest node
}

func (r *Reader) listAllowedNodes(ctx context.Context, spec *corev1.PodSpec) ([]*corev1.Node, error) {
	all, err := r.listNodes(ctx)
	return slices.DeleteFunc(slices.Clone(all), func(n *corev1.Node) bool { return !allowsNode(spec, n) }), err
}

func addResources(sum, list corev1.ResourceList) {
	for _, name := range admission.Resources() {
		sum[name] = admission.Quantity(name, admission.Amount(sum, name)+admission.Amount(list, name))
	}
}

// allowsNode reports whether a pod may be scheduled on a node. It ignores the taints for temporary conditions.
func allowsNode(spec *corev1.PodSpec, n *corev1.Node) bool {
	if spec.NodeName != "" {
		return spec.NodeName == n.Name
	}

	isLastingTaint := func(t *corev1.Taint) bool {
		return t.Effect != corev1.TaintEffectPreferNoSchedule && !strings.HasPrefix(t.Key, "node.kubernetes.io/")
	}
	const comparisonOperators = true // Tolerations may use Lt and Gt.
	_, repelled := scheduling.FindMatchingUntoleratedTaint(klog.Background(), n.Spec.Taints, spec.Tolerations,
		isLastingTaint, comparisonOperators)
	matches, err := nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{Spec: *spec}).Match(n)

	return err == nil && matches && !repelled
}

// listNodes returns all nodes, reduced to the fields that scheduling depends on. The node with the
// least CPU comes first.
func (r *Reader) listNodes(ctx context.Context) ([]*corev1.Node, error) {
	return readCached(r, listKey{what: "nodes"}, func() (all []*corev1.Node, _ time.Duration, _ error) {
		nextPage := ""
		for {
			var page corev1.NodeList
			if err := r.client.List(ctx, &page, client.Limit(nodesPerPage), client.Continue(nextPage)); err != nil {
				return nil, failureTTL(err), r.logReadFailure(ctx, "nodes", "", err)
			}

			for _, n := range page.Items {
				all = append(all, &corev1.Node{
					ObjectMeta: metav1.ObjectMeta{Name: n.Name, Labels: n.Labels},
					Spec:       corev1.NodeSpec{Taints: n.Spec.Taints},
					Status:     corev1.NodeStatus{Allocatable: n.Status.Allocatable},
				})
			}

			if page.Continue == "" {
				break
			}
			nextPage = page.Continue
		}

		slices.SortFunc(all, func(a, b *corev1.Node) int {
			x := a.Status.Allocatable
			y := b.Status.Allocatable
			return cmp.Or(x.Cpu().Cmp(*y.Cpu()), x.Memory().Cmp(*y.Memory()), cmp.Compare(a.Name, b.Name))
		})

		// A longer list costs more to read, so it is cached for longer.
		return all, time.Duration(len(all)) * ttlPerNode, nil
	})
}

// resident is a pod that reserves resources on a node.
type resident struct {
	key         client.ObjectKey
	requests    corev1.ResourceList
	onEveryNode bool
}

// listResidents returns the pods that reserve resources on a node.
func (r *Reader) listResidents(ctx context.Context, node string) ([]resident, error) {
	return readCached(r, listKey{"pods", node}, func() (all []resident, _ time.Duration, _ error) {
		var pods corev1.PodList

		// With this resource version, the API server uses its cache, which has an index by node.
		fromCache := &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: "0"}}
		if err := r.client.List(ctx, &pods, fromCache, client.MatchingFields{"spec.nodeName": node}); err != nil {
			return nil, failureTTL(err), r.logReadFailure(ctx, "the pods of a node", "", err)
		}

		for i := range pods.Items {
			if p := &pods.Items[i]; !hasEnded(p) {
				kind := owner.Of(p).Kind
				all = append(all, resident{
					key:         client.ObjectKeyFromObject(p),
					requests:    admission.Requests(&p.Spec),
					onEveryNode: kind == "DaemonSet" || kind == "StaticPod",
				})
			}
		}

		return all, listTTL, nil
	})
}
