package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// followTemplate replaces the named workload with the source of its pod template, because only that
// source is in the checkout.
func (f *Fix) followTemplate(ctx context.Context, templates *podtemplate.Reader) {
	named := change.Workload{Kind: source.KindOf(f.Kind), Namespace: f.Namespace, Name: f.Name}
	origin := templates.TemplateSource(ctx, named)
	if origin == named {
		return
	}

	fmt.Fprintln(f.Stderr, printable.Line(fmt.Sprintf("%s takes its pod template from %s.", named.Ref(), origin.Ref())))
	f.Kind = origin.Ref().Kind
	f.Name = origin.Name
}

// liveWorkloads returns a function that reads a container's constraints from the cluster. It
// returns nil if there is no cluster.
func (s *fixSelection) liveWorkloads(ctx context.Context) func(manifest.ID) podtemplate.Workload {
	if s.api == nil {
		return nil
	}

	return func(id manifest.ID) podtemplate.Workload {
		rendered := change.Workload{Kind: id.Kind, Namespace: s.namespaceOf(id.ObjectID), Name: id.Name}
		// The pods may belong to another workload, such as Flagger's copy.
		running := s.templates.RunningCopy(ctx, rendered)
		const unknownReplicas = 0
		w, err := s.templates.Read(ctx, running, id.Container, unknownReplicas)
		if err != nil && !errors.Is(err, podtemplate.ErrGone) {
			w.Unknown = err
		}
		return w
	}
}

// liveObject returns the cluster's version of a rendered object, or nil if the object does not
// exist in the cluster.
func (s *fixSelection) liveObject(ctx context.Context, o *manifest.Object) (*unstructured.Unstructured, error) {
	return s.liveObjectIn(ctx, o, s.namespaceOf(o.ObjectID))
}

func (s *fixSelection) liveObjectIn(ctx context.Context, o *manifest.Object, namespace string) (*unstructured.Unstructured, error) {
	live := &unstructured.Unstructured{}
	live.SetAPIVersion(yamledit.Text(o.Root, "apiVersion"))
	live.SetKind(o.Kind)
	err := s.api.Get(ctx, client.ObjectKey{Namespace: namespace, Name: o.Name}, live)
	switch {
	case err == nil:
		return live, nil
	case client.IgnoreNotFound(err) == nil, meta.IsNoMatchError(err):
		return nil, nil
	}

	return nil, fmt.Errorf("reading %s: %w", o.ObjectID, err)
}

// liveContainer returns a container in the pod template of an object, or nil.
func liveContainer(live *unstructured.Unstructured, container string) *manifest.Container {
	var root yaml.Node
	if root.Encode(live.Object) != nil {
		return nil
	}
	object := manifest.ObjectID{Kind: live.GetKind(), Namespace: live.GetNamespace(), Name: live.GetName()}
	id := manifest.ID{ObjectID: object, Container: container}
	return manifest.Read([]*yaml.Node{&root}).Find(id)
}

const causesOfDrift = "the checkout may be out of date or belong to another environment"

// checkDrift reports whether a rendered container has the same CPU and memory in the cluster. A
// difference is an error, unless the user has allowed it. The live container may be nil. The explained
// values, such as "CPU limit", may differ.
func (s *fixSelection) checkDrift(rendered, live *manifest.Container, explained ...string) (matches bool, err error) {
	live = cmp.Or(live, &manifest.Container{})
	for _, r := range []struct{ name, noun string }{{"cpu", "CPU"}, {"memory", "memory"}} {
		for _, section := range []string{"limit", "request"} {
			text := yamledit.Text(rendered.Resources, section+"s", r.name)
			want := manifest.Quantity(text)
			got := manifest.Quantity(yamledit.Text(live.Resources, section+"s", r.name))

			// A later step substitutes a variable. The API server adds defaults to a pod, but not to
			// a template.
			isVariable := want == nil && text != ""
			mayBeDefaulted := want == nil && rendered.Kind == "Pod"
			isExplained := slices.Contains(explained, r.noun+" "+section)
			if manifest.Same(want, got) || isVariable || mayBeDefaulted || isExplained {
				continue
			}

			difference := fmt.Sprintf("the rendered %s %s is %s, but the %[2]s in the cluster is %[4]s",
				r.noun, section, manifest.Format(want), manifest.Format(got))
			if !s.AllowDrift {
				advice := s.checkout.SuggestEnvironment(causesOfDrift + ". If the checkout is right, add --allow-drift")
				return false, fmt.Errorf("%s; %s", difference, advice)
			}
			s.Warn(fmt.Sprintf("For %s, %s.", rendered.ID, difference))
			return false, nil
		}
	}

	return true, nil
}
