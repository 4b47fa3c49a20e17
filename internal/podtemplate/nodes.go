package podtemplate

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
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
)

// listNodesWith is like listNodes, but reloads a short list that lacks one of the named nodes.
func (r *Reader) listNodesWith(ctx context.Context, names []string) ([]*corev1.Node, error) {
	all, err := r.listNodes(ctx)
	if err != nil {
		return nil, err
	}

	cacheLacksNode := len(selectNamed(all, names)) < len(names)
	cheapToReload := len(all) < nodesPerPage
	if cacheLacksNode && cheapToReload {
		r.lists.Remove(listKey{what: "nodes"})
		return r.listNodes(ctx)
	}

	return all, nil
}

func selectNodes(all []*corev1.Node, keep func(*corev1.Node) bool) []*corev1.Node {
	return slices.DeleteFunc(slices.Clone(all), func(n *corev1.Node) bool { return !keep(n) })
}

func selectNamed(all []*corev1.Node, names []string) []*corev1.Node {
	return selectNodes(all, func(n *corev1.Node) bool { return slices.Contains(names, n.Name) })
}

// allowsNode reports whether a pod may be scheduled on a node. It ignores the taints for temporary conditions.
func allowsNode(spec *corev1.PodSpec, n *corev1.Node) bool {
	if spec.NodeName != "" {
		return spec.NodeName == n.Name
	}

	isLasting := func(t *corev1.Taint) bool { return !strings.HasPrefix(t.Key, "node.kubernetes.io/") }
	return matchesAffinity(spec, n) && toleratesTaints(spec.Tolerations, n, isLasting)
}

// matchesAffinity reports whether a node satisfies a pod's node selector and required node affinity.
func matchesAffinity(spec *corev1.PodSpec, n *corev1.Node) bool {
	matches, err := nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{Spec: *spec}).Match(n)
	return err == nil && matches
}

// toleratesTaints reports whether none of the selected taints keeps a pod off a node.
func toleratesTaints(tolerations []corev1.Toleration, n *corev1.Node, isSelected func(*corev1.Taint) bool) bool {
	const comparisonOperators = true // Tolerations may use Lt and Gt.
	counts := func(t *corev1.Taint) bool { return t.Effect != corev1.TaintEffectPreferNoSchedule && isSelected(t) }
	_, repelled := scheduling.FindMatchingUntoleratedTaint(klog.Background(), n.Spec.Taints, tolerations, counts, comparisonOperators)

	return !repelled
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
					Spec:       corev1.NodeSpec{Taints: n.Spec.Taints, Unschedulable: n.Spec.Unschedulable},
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
	// antiAffinity selects the pods that may not be scheduled beside this pod.
	antiAffinity []corev1.PodAffinityTerm
}

// repels reports whether a resident's anti-affinity may keep a pod with the given labels off the node.
func (p resident) repels(podLabels labels.Set) bool {
	return slices.ContainsFunc(p.antiAffinity, func(term corev1.PodAffinityTerm) bool {
		selector, err := metav1.LabelSelectorAsSelector(term.LabelSelector)
		return err != nil || selector.Matches(podLabels)
	})
}

func requiredAntiAffinity(spec *corev1.PodSpec) []corev1.PodAffinityTerm {
	if spec.Affinity == nil || spec.Affinity.PodAntiAffinity == nil {
		return nil
	}
	return spec.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution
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
					key:          client.ObjectKeyFromObject(p),
					requests:     admission.Reservation(p),
					onEveryNode:  kind == "DaemonSet" || kind == "StaticPod",
					antiAffinity: requiredAntiAffinity(&p.Spec),
				})
			}
		}

		return all, listTTL, nil
	})
}
