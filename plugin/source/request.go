package source

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
)

// comparisonTimeout limits the question to the operator, because the answer is useful without it.
const comparisonTimeout = 10 * time.Second

// addRequestChanges compares the waiting before and after a recent change of a CPU request. Only the
// exporters' records can show it, because the findings of the old pods are deleted with those pods.
func (c *Cluster) addRequestChanges(ctx context.Context, containers []*Workload) {
	now := time.Now()
	span := why.Span{Start: now.Add(-event.RecordKept), End: now}
	revisions := c.listRevisions(ctx, containers[0]) // newest first; all containers belong to one workload
	if len(revisions) < 2 || revisions[0].created.Before(span.Start) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, comparisonTimeout)
	defer cancel()

	for _, w := range containers {
		after := admission.Container(&revisions[0].spec, w.Container)
		before := admission.Container(&revisions[1].spec, w.Container)
		if after == nil || before == nil {
			continue
		}

		sameRequest := after.Resources.Requests.Cpu().Equal(*before.Resources.Requests.Cpu())
		sameLimit := after.Resources.Limits.Cpu().Equal(*before.Resources.Limits.Cpu())
		if sameRequest || !sameLimit { // A new limit changes the waiting too.
			continue
		}

		question := why.Question{
			Span:      span,
			Namespace: w.Namespace,
			Kind:      strings.ToLower(w.Kind),
			Name:      w.Name,
			Container: w.Container,
		}

		a, err := c.askOperator(ctx, question)
		if isDenied(err) { // Most teams can't get that permission, because it exposes all namespaces.
			fmt.Fprintln(c.Stderr, "warning: The effect of the new CPU request is unknown, because you may not connect to the operator.")
			return
		}
		if err != nil {
			fmt.Fprintln(c.Stderr, "warning: The effect of the new CPU request is unknown:", printable.Line(err.Error()))
			return
		}
		w.RequestChange = a.RequestChange
	}
}

// revision is a version of a workload's pod template.
type revision struct {
	number  int64 // A rollback gives an old revision the highest number.
	created time.Time
	spec    corev1.PodSpec
}

// listRevisions returns the versions of a workload's pod template, the newest first. It returns nil if
// they can't be read.
func (c *Cluster) listRevisions(ctx context.Context, w *Workload) (all []revision) {
	list := &unstructured.UnstructuredList{}
	path := []string{"spec", "template", "spec"}
	list.SetAPIVersion("apps/v1")
	switch strings.ToLower(w.Kind) {
	case "deployment":
		list.SetKind("ReplicaSetList")
	case "statefulset", "daemonset":
		list.SetKind("ControllerRevisionList")
		path = append([]string{"data"}, path...)
	default:
		return nil
	}

	selector := c.selectorOf(ctx, w.Namespace, w.Kind, w.Name)
	if c.API.List(ctx, list, &client.ListOptions{Namespace: w.Namespace, LabelSelector: selector}) != nil {
		return nil
	}

	for i := range list.Items {
		o := &list.Items[i]
		controller := metav1.GetControllerOfNoCopy(o)
		belongsToWorkload := controller != nil && controller.Name == w.Name && strings.EqualFold(controller.Kind, w.Kind)
		if !belongsToWorkload {
			continue
		}
		r := revision{number: revisionNumber(o), created: o.GetCreationTimestamp().Time}
		spec, _, _ := unstructured.NestedMap(o.Object, path...)
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(spec, &r.spec); err == nil {
			all = append(all, r)
		}
	}

	slices.SortFunc(all, func(a, b revision) int {
		return cmp.Or(cmp.Compare(b.number, a.number), b.created.Compare(a.created))
	})
	return all
}

// revisionNumber returns the number of a ControllerRevision or a ReplicaSet, or 0 if it has none.
func revisionNumber(o *unstructured.Unstructured) int64 {
	if number, found, _ := unstructured.NestedInt64(o.Object, "revision"); found {
		return number
	}

	number, _ := strconv.ParseInt(o.GetAnnotations()["deployment.kubernetes.io/revision"], 10, 64)
	return number
}
