package source

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
)

// containersOf returns the containers of the target's pods, or of its pod template if it has no pods.
func (c *Cluster) containersOf(ctx context.Context, t Target) ([]*survey.Container, error) {
	all, err := c.runningContainers(ctx, c.Namespace, t)
	if err != nil {
		return nil, err
	}

	if len(all) == 0 {
		all, err = c.templateContainers(ctx, t)
		if err != nil {
			return nil, err
		}
	}

	isInOtherNamespace := func(x *survey.Container) bool { return x.Namespace != all[0].Namespace }
	if i := slices.IndexFunc(all, isInOtherNamespace); i >= 0 {
		return nil, fmt.Errorf("%.80s exists in several namespaces, such as %s and %s; select one with --namespace",
			t, all[0].Namespace, all[i].Namespace)
	}

	var names []string
	for _, x := range all {
		names = append(names, x.Name)
	}
	if t.Container != "" {
		all = slices.DeleteFunc(all, func(x *survey.Container) bool { return x.Name != t.Container })
	}
	if len(all) == 0 {
		slices.Sort(names)
		return nil, targetError{fmt.Errorf("%.80s has no container %.80q, only %q", t, t.Container, slices.Compact(names))}
	}

	return all, nil
}

// runningContainers returns all containers of the target's pods.
func (c *Cluster) runningContainers(ctx context.Context, namespace string, t Target) ([]*survey.Container, error) {
	all, err := survey.ListContainers(ctx, c.API, namespace, c.selectorOf(ctx, namespace, t.Kind, t.Name))
	isTarget := func(w owner.Workload) bool { return w.Name == t.Name && IsKind(w.Kind, t.Kind) }

	return slices.DeleteFunc(all, func(x *survey.Container) bool { return !slices.ContainsFunc(x.Owners(), isTarget) }), err
}

// templateContainers returns the containers of a workload that runs no pods, such as a CronJob between runs.
func (c *Cluster) templateContainers(ctx context.Context, t Target) ([]*survey.Container, error) {
	notFound := func(text string) error {
		return targetError{cmp.Or(c.Elsewhere(ctx, t), fmt.Errorf("%.80s %s%s", t, text, c.Where()))}
	}
	if IsKind("Service", t.Kind) {
		return nil, targetError{fmt.Errorf("%.80s: Services are not supported; name the workload behind the Service, such as deployment/web", t)}
	}

	kind, builtin := BuiltinKind(t.Kind)
	if !builtin || c.Namespace == "" {
		return nil, notFound("has no running pods")
	}

	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(kind.GroupVersionKind())
	err := c.API.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: t.Name}, object)
	switch {
	case apierrors.IsNotFound(err):
		return nil, notFound("not found")
	case err != nil:
		return nil, fmt.Errorf("%.80s has no running pods%s, and reading its pod template failed: %w", t, c.Where(), err)
	}

	spec, _, _ := unstructured.NestedMap(object.Object, podSpecPath(kind.Kind)...) // the API server has validated the types
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace}}
	err = runtime.DefaultUnstructuredConverter.FromUnstructured(spec, &pod.Spec)
	if err != nil || len(pod.Spec.Containers) == 0 {
		return nil, targetError{fmt.Errorf("%.80s has no pod template; name a workload, such as deployment/web", t)}
	}

	pod.Spec.NodeName = "" // nothing runs, so no kubelet must be read
	all := survey.ContainersOf(pod)
	for _, x := range all {
		x.Workload = owner.Workload{Name: t.Name, Kind: kind.Kind}
	}
	return all, nil
}

// podSpecPath returns the fields that lead to the pod spec in an object of a built-in kind.
func podSpecPath(kind string) []string {
	switch kind {
	case "Pod":
		return []string{"spec"}
	case "CronJob":
		return []string{"spec", "jobTemplate", "spec", "template", "spec"}
	}
	return []string{"spec", "template", "spec"}
}
