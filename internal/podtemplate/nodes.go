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
	// keepPerNode is how long the node list is cached for each node in the list. The nodes of a
	// large cluster are therefore listed less often.
	keepPerNode = 100 * time.Millisecond
	nodesPage   = 200
	// maxInspected is the number of nodes for which the other pods' requests are read. The smallest
	// nodes are inspected first.
	maxInspected = 3
	// maxDaemonNodes replaces maxInspected for a DaemonSet. All its nodes must be inspected, because
	// a rollout deletes a pod even if the replacement does not fit. Each node costs one request.
	maxDaemonNodes = 50
)

// nodesOf returns the nodes on which a workload's pods must fit. Normally, these are the nodes on
// which the pods run. If no pod is running, nodesOf returns the largest node that the spec allows.
// For a DaemonSet without running pods, it returns all nodes that the spec allows.
func (r *Reader) nodesOf(ctx context.Context, kind string, spec *corev1.PodSpec, pods []corev1.Pod) ([]admission.Node, error) {
	all, err := r.nodes(ctx)
	if err != nil {
		return nil, err
	}
	used, own := map[string]bool{}, map[client.ObjectKey]bool{}
	for i := range pods {
		used[pods[i].Spec.NodeName], own[client.ObjectKeyFromObject(&pods[i])] = true, true
	}
	delete(used, "")
	unused := func(n *corev1.Node) bool { return !used[n.Name] }
	nodes := slices.DeleteFunc(slices.Clone(all), unused)
	if len(nodes) < len(used) && len(all) < nodesPage { // the cached list lacks a node, and is small enough to reload
		r.lists.Remove(listKey{what: "nodes"})
		if all, err = r.nodes(ctx); err != nil {
			return nil, err
		}
		nodes = slices.DeleteFunc(slices.Clone(all), unused)
	}
	if len(nodes) == 0 && kind != "Pod" {
		nodes = slices.DeleteFunc(slices.Clone(all), func(n *corev1.Node) bool { return !allows(spec, n) })
		if kind != "DaemonSet" {
			nodes = nodes[max(0, len(nodes)-1):]
		}
	}

	inspected := maxInspected
	if kind == "DaemonSet" {
		inspected = maxDaemonNodes
		switch {
		case len(nodes) > maxDaemonNodes:
			return nil, fmt.Errorf("the DaemonSet runs on more than %d nodes, which are too many to check", maxDaemonNodes)
		case len(nodes) < len(used):
			return nil, errors.New("a node of the DaemonSet was not found")
		}
	}

	// If a pod can move to another node, it competes only with pods that run on every node, such as
	// DaemonSet pods.
	bound := kind == "DaemonSet" || kind == "Pod"
	var result []admission.Node
	for i, n := range nodes {
		node := admission.Node{Name: n.Name, Allocatable: n.Status.Allocatable, Reserved: corev1.ResourceList{}}
		if i < inspected {
			residents, err := r.residents(ctx, n.Name)
			if err != nil {
				return nil, err
			}
			for _, p := range residents {
				if !own[p.key] && (bound || p.onEveryNode) {
					add(node.Reserved, p.requests)
				}
			}
		}
		result = append(result, node)
	}
	return result, nil
}

func add(sum, list corev1.ResourceList) {
	for _, name := range admission.Resources() {
		sum[name] = admission.Quantity(name, admission.Amount(sum, name)+admission.Amount(list, name))
	}
}

// allows reports whether a pod may be scheduled on a node. It ignores the taints for temporary conditions.
func allows(spec *corev1.PodSpec, n *corev1.Node) bool {
	if spec.NodeName != "" {
		return spec.NodeName == n.Name
	}
	_, repelled := scheduling.FindMatchingUntoleratedTaint(klog.Background(), n.Spec.Taints, spec.Tolerations, func(t *corev1.Taint) bool {
		return t.Effect != corev1.TaintEffectPreferNoSchedule && !strings.HasPrefix(t.Key, "node.kubernetes.io/")
	}, true)
	matches, err := nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{Spec: *spec}).Match(n)
	return err == nil && matches && !repelled
}

// nodes returns all nodes, reduced to the fields that scheduling depends on. The node with the
// least CPU comes first.
func (r *Reader) nodes(ctx context.Context) ([]*corev1.Node, error) {
	return cached(r, listKey{what: "nodes"}, func() (all []*corev1.Node, _ time.Duration, _ error) {
		for next, first := "", true; first || next != ""; first = false {
			var page corev1.NodeList
			if err := r.client.List(ctx, &page, client.Limit(nodesPage), client.Continue(next)); err != nil {
				return nil, keepFailure(err), r.failed(ctx, "nodes", "", err)
			}
			for _, n := range page.Items {
				all = append(all, &corev1.Node{
					ObjectMeta: metav1.ObjectMeta{Name: n.Name, Labels: n.Labels},
					Spec:       corev1.NodeSpec{Taints: n.Spec.Taints}, Status: corev1.NodeStatus{Allocatable: n.Status.Allocatable},
				})
			}
			next = page.Continue
		}
		slices.SortFunc(all, func(a, b *corev1.Node) int {
			x, y := a.Status.Allocatable, b.Status.Allocatable
			return cmp.Or(x.Cpu().Cmp(*y.Cpu()), x.Memory().Cmp(*y.Memory()), cmp.Compare(a.Name, b.Name))
		})
		return all, time.Duration(len(all)) * keepPerNode, nil
	})
}

// resident is a pod that reserves resources on a node.
type resident struct {
	key         client.ObjectKey
	requests    corev1.ResourceList
	onEveryNode bool
}

func (r *Reader) residents(ctx context.Context, node string) ([]resident, error) {
	return cached(r, listKey{"pods", node}, func() (all []resident, _ time.Duration, _ error) {
		var pods corev1.PodList
		// With this resource version, the API server uses its cache, which has an index by node.
		fromCache := &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: "0"}}
		if err := r.client.List(ctx, &pods, fromCache, client.MatchingFields{"spec.nodeName": node}); err != nil {
			return nil, keepFailure(err), r.failed(ctx, "the pods of a node", "", err)
		}
		for i := range pods.Items {
			if p := &pods.Items[i]; !hasEnded(p) {
				kind := owner.Of(p).Kind
				all = append(all, resident{client.ObjectKeyFromObject(p), admission.Requests(&p.Spec), kind == "DaemonSet" || kind == "StaticPod"})
			}
		}
		return all, keepLists, nil
	})
}
