package source

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/duration"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/installation"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/internal/survey"
)

// Coverage says what the findings leave out.
type Coverage struct {
	parts
	// unmeasuredNodes run pods of the answer, but no ready exporter.
	unmeasuredNodes []string
	// nodesErr is why unmeasuredNodes is unknown.
	nodesErr error
	// fullNamespaces have recently lost findings because of the operator's maximum.
	fullNamespaces []string
	// eventsErr is why fullNamespaces is unknown.
	eventsErr error
	// staleSince is the time of the newest report, if all findings of the answer are stale.
	staleSince time.Time
}

// SelectDoubtful returns the workloads whose findings may not follow the cluster.
func (v Coverage) SelectDoubtful(all []*Workload) []*Workload {
	if operatorRuns := !v.operatorIsDown && v.podsErr == nil; operatorRuns {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(all), func(w *Workload) bool { return w.Main() == nil })
}

// String returns one line about what is missing or unknown, or "" for a healthy installation.
func (v Coverage) String() string {
	const measure = "To measure now, add `--from kubelets`."

	switch {
	case v.IsGone():
		return "kernel-gossip is not running" + formatSince(v.downSince) + ", so findings are missing or out of date. " + measure
	case v.operatorIsDown:
		return "The operator is not running" + formatSince(v.downSince) + ", so findings are missing or out of date. " + measure
	}

	gaps := slices.DeleteFunc([]string{v.describeExporters(), v.describeRejections()}, func(s string) bool { return s == "" })
	switch {
	case len(gaps) > 0:
		return strings.Join(append(gaps, measure), " ")
	case v.podsErr != nil:
		return v.describeUnknown("its own pods", v.podsErr)
	case v.nodesErr != nil:
		return v.describeUnknown("the pods and their nodes", v.nodesErr)
	case v.eventsErr != nil:
		return "It is unknown whether the operator rejected findings, because " + describeListError("Events", v.eventsErr) + "."
	}
	return ""
}

func formatSince(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return " (last seen " + duration.HumanDuration(max(0, time.Since(t))) + " ago)"
}

func (v Coverage) describeExporters() string {
	switch n := len(v.unmeasuredNodes); {
	case v.podsErr == nil && len(v.measuredNodes) == 0:
		return "No exporter is ready, so no pod is measured."
	case n > 0:
		return fmt.Sprintf("No exporter is ready on %s (%s), so the pods there are not measured.", printable.Count(n, "node"), printable.Examples(v.unmeasuredNodes))
	}
	return ""
}

func (v Coverage) describeRejections() string {
	if len(v.fullNamespaces) == 0 {
		return ""
	}
	return "In the last hour, the operator rejected findings in " + printable.Examples(v.fullNamespaces) +
		", because it stores the maximum number (--whisper.max-per-namespace or --whisper.max)."
}

func describeListError(objects string, err error) string {
	if apierrors.IsForbidden(err) {
		return "you may not list " + objects
	}
	return "listing " + objects + " failed"
}

func (v Coverage) describeUnknown(objects string, err error) string {
	text := "It is unknown whether kernel-gossip is running and measures all pods, because " + describeListError(objects, err) + "."
	if !v.staleSince.IsZero() {
		text += " The newest finding is " + duration.HumanDuration(time.Since(v.staleSince)) + " old."
	}
	return text
}

// coverageOfList returns what the findings of the selected namespaces leave out. For all namespaces of a healthy
// installation, it makes one request.
func (c *Cluster) coverageOfList(ctx context.Context, p parts, stored findings, all []*Workload) Coverage {
	v := Coverage{parts: p, staleSince: staleSince(all)}
	if p.operatorIsDown {
		return v
	}
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(c.Timeout, coverageTimeout))
	defer cancel()

	if len(p.measuredNodes) > 0 {
		v.unmeasuredNodes, v.nodesErr = c.findUnmeasuredNodes(ctx, p)
	}

	// Only the findings of all namespaces can show that no maximum is reached.
	if c.Namespace != "" || stored.mayReach(p.maximum) {
		v.fullNamespaces, v.eventsErr = c.findFullNamespaces(ctx, c.Namespace)
	}

	return v
}

// describeCoverage returns the line about what the findings of one workload leave out, or "".
func (c *Cluster) describeCoverage(ctx context.Context, p parts, containers []*Workload) string {
	v := Coverage{parts: p, staleSince: staleSince(containers)}
	if p.operatorIsDown {
		return v.String()
	}
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(c.Timeout, coverageTimeout))
	defer cancel()

	w := containers[0]
	if len(p.measuredNodes) > 0 && w.CgroupPath == "" {
		var running []*survey.Container
		running, v.nodesErr = c.runningContainers(ctx, w.Namespace, Target{Kind: w.Kind, Name: w.Name})
		v.unmeasuredNodes = p.selectUnmeasured(nodesOf(running))
	}
	v.fullNamespaces, v.eventsErr = c.findFullNamespaces(ctx, w.Namespace)

	// An answer about a current problem does not claim that anything else is healthy.
	hasCurrentProblem := w.Main() != nil && v.staleSince.IsZero()
	onlyUnknown := v.describeExporters() == "" && v.describeRejections() == ""
	if hasCurrentProblem && onlyUnknown {
		return ""
	}

	return v.String()
}

// staleSince returns the time of the newest report, or the zero time if a finding is recent.
func staleSince(all []*Workload) time.Time {
	if len(all) == 0 {
		return time.Time{}
	}

	newest := slices.MaxFunc(all, func(a, b *Workload) int { return a.LastReport().Compare(b.LastReport()) })
	if !newest.IsStale() {
		return time.Time{}
	}
	return newest.LastReport()
}

// findUnmeasuredNodes returns the nodes that run pods of the selected namespaces, but no ready exporter.
func (c *Cluster) findUnmeasuredNodes(ctx context.Context, p parts) ([]string, error) {
	if c.Namespace == "" { // The nodes are far fewer than the pods, but the user may not be allowed to list them.
		nodes := &metav1.PartialObjectMetadataList{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "NodeList"}}
		notWindows := metav1.ListOptions{LabelSelector: corev1.LabelOSStable + "!=" + string(corev1.Windows)} // Windows has no CFS quota.
		if c.API.List(ctx, nodes, fromCache(notWindows)) == nil {
			var names []string
			for i := range nodes.Items {
				names = append(names, nodes.Items[i].Name)
			}
			return c.dropEmptyNodes(ctx, p.selectUnmeasured(names)), nil
		}
	}

	running, err := survey.ListContainers(ctx, c.API, c.Namespace, labels.Everything())
	return p.selectUnmeasured(nodesOf(running)), err
}

func nodesOf(containers []*survey.Container) (nodes []string) {
	for _, x := range containers {
		nodes = append(nodes, x.Node)
	}
	return nodes
}

// selectUnmeasured returns the sorted nodes that have no ready exporter. It skips the empty name of a pod that is
// not scheduled.
func (p parts) selectUnmeasured(nodes []string) []string {
	nodes = slices.DeleteFunc(nodes, func(node string) bool { return node == "" || p.measuredNodes[node] })
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// dropEmptyNodes removes the nodes that run no pod. It makes a request for each node, so it checks only a short list.
func (c *Cluster) dropEmptyNodes(ctx context.Context, nodes []string) []string {
	const maxChecked = 10
	if len(nodes) > maxChecked {
		return nodes
	}

	return slices.DeleteFunc(nodes, func(node string) bool {
		var pods corev1.PodList
		err := c.API.List(ctx, &pods, fromCache(metav1.ListOptions{FieldSelector: "status.phase=Running,spec.nodeName=" + node}))
		return err == nil && len(pods.Items) == 0
	})
}

// mayReach reports whether the operator may have rejected findings. m is nil if the maximum is unknown.
func (f findings) mayReach(m *installation.Maximum) bool {
	if m == nil {
		return len(f.pods)+len(f.workloads) > 0
	}
	return m.IsNear(countByNamespace(f.pods)) || m.IsNear(countByNamespace(f.workloads))
}

func countByNamespace[T client.Object](objects []T) map[string]int {
	counts := map[string]int{}
	for _, o := range objects {
		counts[o.GetNamespace()]++
	}
	return counts
}

// findFullNamespaces returns the namespaces in which the operator has rejected a finding in the last hour. A
// shorter time would not do, because a repeated Event is updated only twice per hour.
func (c *Cluster) findFullNamespaces(ctx context.Context, namespace string) ([]string, error) {
	var events corev1.EventList
	options := &client.ListOptions{Namespace: namespace, Raw: &metav1.ListOptions{FieldSelector: "reason=" + installation.ReasonRejected}}
	if err := c.API.List(ctx, &events, options); err != nil {
		return nil, fmt.Errorf("listing Events: %w", err)
	}

	full := map[string]bool{}
	for i := range events.Items {
		e := &events.Items[i]
		last := e.EventTime.Time
		if e.Series != nil {
			last = e.Series.LastObservedTime.Time
		}
		if time.Since(last) < time.Hour {
			full[e.Namespace] = true
		}
	}

	return slices.Sorted(maps.Keys(full)), nil
}
