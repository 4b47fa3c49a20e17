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
	"k8s.io/apimachinery/pkg/util/duration"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/installation"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
)

// Coverage says what the findings leave out.
type Coverage struct {
	parts
	gaps gaps
	// nodes is set only for one workload. It has the sorted nodes of the running pods.
	nodes []string
	// gapsErr is why the gaps are unknown.
	gapsErr error
	// fullNamespaces have recently lost findings because of the operator's maximum.
	fullNamespaces []string
	// eventsErr is why fullNamespaces is unknown.
	eventsErr error
	// newest is the workload of the answer that was reported last, or nil.
	newest *Workload

	// KubeletsDenied reports that the user may not use --from kubelets.
	KubeletsDenied bool
	// doctorStep is the sentence about how to examine an exporter that has a fault, or "".
	doctorStep string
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
	return strings.TrimSpace(v.describeFindings() + " " + v.describeUnscraped())
}

func (v Coverage) describeFindings() string {
	sentences := v.describeMissing()
	switch {
	case len(sentences) == 0:
		return v.describeDoubt()
	case v.doctorStep != "":
		sentences = append(sentences, v.doctorStep)
	case !v.KubeletsDenied:
		sentences = append(sentences, "To measure now, add `--from kubelets`.")
	}

	return strings.Join(sentences, " ")
}

// describeMissing returns a sentence for each known reason why findings are missing.
func (v Coverage) describeMissing() []string {
	switch {
	case v.IsGone():
		return []string{"kernel-gossip is not running" + formatSince(v.downSince) + ", so findings are missing or out of date."}
	case v.operatorIsDown:
		return []string{"The operator is not running" + formatSince(v.downSince) + ", so findings are missing or out of date."}
	}

	sentences := v.gaps.describe()
	if v.podsErr == nil && len(v.exporters) == 0 {
		sentences = append(sentences, "No exporter is ready, so no pod is measured.")
	}
	if len(v.fullNamespaces) > 0 {
		sentences = append(sentences, "In the last hour, the operator rejected findings in "+printable.Examples(v.fullNamespaces)+
			", because it stores the maximum number (--whisper.max-per-namespace or --whisper.max).")
	}

	return sentences
}

// describeDoubt returns what could not be checked, or "". A missing permission would add its line to every answer,
// so it is not mentioned if a recent finding shows that the operator runs.
func (v Coverage) describeDoubt() string {
	hasRecentFinding := v.newest != nil && !v.newest.IsStale()
	matters := func(err error) bool {
		if apierrors.IsForbidden(err) {
			return !hasRecentFinding
		}
		return err != nil
	}

	switch {
	case matters(v.podsErr):
		return v.describeUnknown("its own pods", v.podsErr)
	case v.leaseErr != nil && !apierrors.IsForbidden(v.leaseErr):
		return v.describeUnknown("its Lease", v.leaseErr)
	case matters(v.gapsErr):
		return v.describeUnknown("the pods and their nodes", v.gapsErr)
	case matters(v.eventsErr):
		return "It is unknown whether the operator rejected findings, because " + describeListError("Events", v.eventsErr) + "."
	}
	return ""
}

// describeNodes says whether a workload's nodes are being measured, so that the lack of a finding means something. It
// returns "" if String already has the answer.
func (v Coverage) describeNodes() string {
	unmeasured := slices.DeleteFunc(slices.Clone(v.nodes), func(node string) bool { return v.faultOn(node) == "" })

	switch {
	case v.describeFindings() != "":
		return ""
	case v.leaseErr != nil:
		return "It is unknown whether its nodes are being measured, because " + describeListError("the operator's Lease", v.leaseErr) + "."
	case v.podsErr != nil || v.gapsErr != nil:
		return "It is unknown whether its nodes are being measured, because " + describeListError("the pods", cmp.Or(v.podsErr, v.gapsErr)) + "."
	case len(v.nodes) == 0:
		return "Nothing is being measured, because none of its pods is running."
	case len(unmeasured) > 0:
		return fmt.Sprintf("Its pods are not being measured on %s (%s).", printable.Count(len(unmeasured), "node"), printable.Examples(unmeasured))
	}

	return fmt.Sprintf("All of its pods are being measured, on %s.", printable.Count(len(v.nodes), "node"))
}

func nodesOf(containers []*survey.Container) []string {
	nodes := map[string]bool{}
	for _, x := range containers {
		if x.Node != "" {
			nodes[x.Node] = true
		}
	}
	return slices.Sorted(maps.Keys(nodes))
}

func formatSince(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return " (last seen " + duration.HumanDuration(max(0, time.Since(t))) + " ago)"
}

func describeListError(objects string, err error) string {
	if apierrors.IsForbidden(err) {
		return "you may not list " + objects
	}
	return "listing " + objects + " failed"
}

func (v Coverage) describeUnknown(objects string, err error) string {
	text := "It is unknown whether kernel-gossip is running and measures all pods, because " + describeListError(objects, err) + "."
	if v.newest != nil && v.newest.IsStale() {
		text += " The newest finding is " + duration.HumanDuration(time.Since(v.newest.LastReport())) + " old."
	}
	return text
}

// coverageOfList returns what the findings of the selected namespaces leave out. For all namespaces of a healthy
// installation, it makes one request.
func (c *Cluster) coverageOfList(ctx context.Context, p parts, stored findings, all []*Workload) Coverage {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(c.Timeout, coverageTimeout))
	defer cancel()

	v := Coverage{parts: p, newest: findNewest(all)}
	listNodes := c.newNodeLister(ctx)
	if p.canHaveGaps() {
		var candidates []*survey.Container
		candidates, v.gapsErr = c.listCandidates(ctx, p, listNodes)
		v.gaps = p.findGaps(candidates, listNodes)
		v.doctorStep = c.suggestDoctor(ctx, v)
	}

	// Only the findings of all namespaces can show that no maximum is reached.
	mayHaveRejected := c.Namespace != "" || stored.mayReach(p.maximum)
	if mayHaveRejected && !p.operatorIsDown {
		v.fullNamespaces, v.eventsErr = c.findFullNamespaces(ctx, c.Namespace)
	}

	// To save a request in the usual case, only the permission to list nodes is checked.
	hasListedNodes := c.Namespace == "" && p.canHaveGaps()
	if hasListedNodes && len(v.describeMissing()) == 0 {
		_, err := listNodes()
		v.KubeletsDenied = apierrors.IsForbidden(err)
	} else {
		v.KubeletsDenied = c.deniesKubelets(ctx)
	}

	return v
}

// coverageOfWorkload returns what the findings of one workload leave out. The most urgent container is the first.
func (c *Cluster) coverageOfWorkload(ctx context.Context, p parts, containers []*Workload) Coverage {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(c.Timeout, coverageTimeout))
	defer cancel()

	v := Coverage{parts: p, newest: findNewest(containers)}
	w := containers[0]
	if p.canHaveGaps() && w.CgroupPath == "" {
		var running []*survey.Container
		running, v.gapsErr = c.runningContainers(ctx, w.Namespace, Target{Kind: w.Kind, Name: w.Name})
		v.nodes = nodesOf(running)
		v.gaps = p.findGaps(running, c.newNodeLister(ctx))
		v.doctorStep = c.suggestDoctor(ctx, v)
	}
	if !p.operatorIsDown {
		v.fullNamespaces, v.eventsErr = c.findFullNamespaces(ctx, w.Namespace)
	}

	if maySuggestKubelets := !w.HasAction() || len(v.describeMissing()) > 0; maySuggestKubelets {
		v.KubeletsDenied = c.deniesKubelets(ctx)
	}

	return v
}

// canHaveGaps reports whether the installation is known to work well enough for single nodes to matter.
func (p parts) canHaveGaps() bool { return !p.operatorIsDown && len(p.exporters) > 0 }

// suggestDoctor returns the next step for the exporter with the worst fault, or "" if no exporter has a fault.
func (c *Cluster) suggestDoctor(ctx context.Context, v Coverage) string {
	for _, fault := range installation.AllFaults() {
		nodes := v.gaps[fault]
		if len(nodes) == 0 {
			continue
		}

		pod := v.exporters[nodes[0]]
		if c.deniesExec(ctx, pod.Namespace) {
			return "Ask an administrator to run the exporter's `doctor` there."
		}

		command := printable.Command("kubectl", "exec", pod.Name, "-n", pod.Namespace, "--", "/kernel-gossip-exporter", "doctor")
		if fault == installation.Unreachable { // doctor can't see what blocks the connections to its pod.
			return "Check the firewalls and NetworkPolicies between them. To check the exporter, run " + printable.Code(command) + "."
		}
		return "For the cause, run " + printable.Code(command) + "."
	}

	return ""
}

// findNewest returns the workload that was reported last, or nil if no workload has a report.
func findNewest(all []*Workload) (newest *Workload) {
	var last time.Time
	for _, w := range all {
		if reported := w.LastReport(); reported.After(last) {
			last = reported
			newest = w
		}
	}
	return newest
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
