package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// target is the workload given on the command line. Its kind is spelled as the user typed it.
type target struct{ kind, name, container string }

func (t target) String() string { return t.kind + "/" + t.name }

func (o *options) target() (target, error) {
	kind, name, _ := strings.Cut(strings.Join(o.workload, "/"), "/")
	if kind == "" || name == "" || strings.Contains(name, "/") {
		return target{}, fmt.Errorf("%.80q: expected a kind and a name, such as deployment/web", strings.Join(o.workload, " "))
	}
	return target{kind, name, o.container}, nil
}

// among returns the workloads that match the target.
func (t target) among(all []*Workload) []*Workload {
	return slices.DeleteFunc(slices.Clone(all), func(w *Workload) bool {
		return !isKind(w.Kind, t.kind) || w.Name != t.name || t.container != "" && !w.concerns(t.container)
	})
}

// ambiguous returns the error for a target that matches several containers.
func (t target) ambiguous(found []*Workload) error {
	var names []string
	for _, w := range found {
		names = append(names, w.Namespace+"/"+w.containerName())
	}
	return fmt.Errorf("%s matches several containers (%s); select one with --namespace and --container", t, strings.Join(names, ", "))
}

// where returns " in namespace NAME" for use in a sentence, or "" if no namespace is selected.
func (o *options) where() string {
	if o.namespace == "" {
		return ""
	}
	return " in namespace " + o.namespace
}

// elsewhere returns an error if the target has a finding in another namespace. It considers only
// namespaces that the user is allowed to read.
func (o *options) elsewhere(ctx context.Context, api client.Reader, t target) error {
	everywhere, _ := read(ctx, api, "") // the hint is optional, and most users are not allowed to read all namespaces
	if found := t.among(everywhere); len(found) > 0 && o.namespace != "" && found[0].Namespace != o.namespace {
		return fmt.Errorf("%.80s has no finding%s. It has one in %s: add --namespace %[3]s", t, o.where(), found[0].Namespace)
	}
	return nil
}

// isKind reports whether the given name refers to the given kind. It accepts the names that kubectl
// accepts and prints, such as deploy, deployments or deployment.apps.
func isKind(kind, name string) bool {
	name, _, _ = strings.Cut(strings.ToLower(name), ".")
	if full := map[string]string{
		"deploy": "deployment", "sts": "statefulset", "ds": "daemonset", "rs": "replicaset", "cj": "cronjob", "po": "pod", "ro": "rollout",
	}[name]; full != "" {
		name = full
	}
	return strings.EqualFold(kind, name) || strings.EqualFold(kind+"s", name)
}

// checkNamespace returns an error if the selected namespace does not exist.
func (o *options) checkNamespace(ctx context.Context, api client.Reader) error {
	if o.namespace == "" {
		return nil
	}
	namespace := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Namespace"}}
	if err := api.Get(ctx, client.ObjectKey{Name: o.namespace}, namespace); apierrors.IsNotFound(err) { // ignore other errors, because many users are not allowed to read namespaces
		return fmt.Errorf("namespace %q not found", o.namespace)
	}
	return nil
}
