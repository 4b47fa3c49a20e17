package render

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// release is a Flux HelmRelease or a Helm source of an Argo CD Application, translated to the
// inputs of Helm.
type release struct {
	// id and root belong to the HelmRelease or Application.
	id   manifest.ObjectID
	root *yaml.Node
	// index is the position among the sources of an Application.
	index int
	// valuesPath leads from the root to the inline values.
	valuesPath yamledit.Path

	name, namespace string
	// cluster identifies the destination, which is empty for Flux's own cluster.
	cluster string
	chart   chartSource
	// seemsPlain marks an Application that probably deploys manifests instead of a chart.
	seemsPlain  bool
	flags       []flag
	valuesFiles []valuesFile
	// replacesDefaults reports that the values files are used instead of the chart's values.yaml.
	replacesDefaults bool
	// values are merged in this order, after the values files.
	values []*yaml.Node
	// valuesFrom lists the ConfigMaps and Secrets among the values.
	valuesFrom []dataKey
	// singleValues take precedence over all other values.
	singleValues  []singleValue
	postRenderers [][]patch
	// missing lists the inputs that are not available in the checkout.
	missing []string
	refusal error
}

// valuesFile is a reference to a file with values.
type valuesFile struct {
	name string
	// inChart and inRepository say where the name is looked up.
	inChart, inRepository bool
	optional              bool
	// key is set if the content of the file is the value of that key.
	key string
}

// dataKey identifies an entry of a ConfigMap or a Secret.
type dataKey struct {
	id  manifest.ObjectID
	key string
}

// singleValue is the value of one key. Its text is nil if the value is not in the checkout.
type singleValue struct {
	key  string
	text *string
}

// releasesIn returns the HelmReleases and Applications among objects. The charts, ConfigMaps and Secrets
// that a HelmRelease refers to are looked up in visible.
func (s *Source) releasesIn(objects, visible manifest.Rendering) []*release {
	var all []*release
	for _, o := range objects {
		if t := typeOf(o.Root); t == fluxRelease {
			all = append(all, s.readHelmRelease(o, visible))
		} else if t == argoApplication {
			all = append(all, s.readApplication(o)...)
		}
	}
	return all
}

func (r *release) is(other *release) bool {
	return r.id == other.id && r.index == other.index
}

// openRelease adds Helm as the last step to a source whose output has a HelmRelease or an Application.
func (s *Source) openRelease(ctx context.Context, r *release) error {
	if r.refusal != nil {
		return fmt.Errorf("%s: %w", r.id, r.refusal)
	}
	c, err := s.releaseCommand(r)
	if err != nil {
		return err
	}
	places := slices.Concat(s.placesBehindValuesFrom(r), s.placesForValues(r))

	if err := s.openChart(ctx, c, &releaseStep{release: r, source: s}); err != nil {
		if s.spec.Chart == "" {
			return fmt.Errorf("%w\nTo use a local copy of the chart, add --chart", err)
		}
		return err
	}
	s.ForcesNamespace = false // The release has taken the namespace.

	h := s.Helm // set by openChart
	h.OwnValues = places
	h.releaseValues = r.values
	if err := h.addReleaseFiles(ctx, r); err != nil {
		return err
	}

	// addReleaseFiles has added the files that it could not find to r.missing.
	h.Incomplete = strings.Join(r.missing, ", ")
	if h.Incomplete != "" {
		s.Warnings = append(s.Warnings, fmt.Sprintf("%s was rendered without %s.", r.id.Name, h.Incomplete))
	}
	h.checkVersion(r)
	return h.buildDependencies(ctx)
}

// releaseCommand returns the Helm command that renders a release, without its values files.
func (s *Source) releaseCommand(r *release) (command, error) {
	if strings.HasPrefix(r.name, "-") {
		return command{}, fmt.Errorf("%s has the release name %.80q, which Helm would read as a flag; correct that name", r.id, r.name)
	}

	reference := cmp.Or(s.spec.Chart, r.chart.directory, r.chart.reference)
	if reference == "" || strings.HasPrefix(reference, "-") || HasVariable(reference) {
		return command{}, fmt.Errorf("the checkout has neither the chart of %s nor its address; add --chart with a directory, an archive or a Helm reference", r.id)
	}

	c := command{program: "helm", words: []string{"template", r.name, reference}, flags: r.flags}
	if s.spec.Chart == "" && r.chart.repository != "" {
		c = c.with("--repo", r.chart.repository)
	}
	if r.chart.version != "" && !HasVariable(r.chart.version) {
		c = c.with("--version", r.chart.version)
	}

	namespace := cmp.Or(r.namespace, s.Namespace)
	inheritsNamespace := typeOf(r.root) == fluxRelease && yamledit.Text(r.root, "spec", "targetNamespace") == ""
	if s.ForcesNamespace && inheritsNamespace {
		namespace = s.Namespace
	}
	hasExplicitNamespace := r.namespace != "" || s.HasNamespace
	if hasExplicitNamespace && !HasVariable(namespace) {
		c = c.with("--namespace", namespace)
	}

	if s.spec.Capabilities == nil {
		return c, nil
	}
	cluster := s.spec.Capabilities()
	if c.flagValues("--kube-version") == nil && cluster.KubeVersion != "" {
		c = c.with("--kube-version", cluster.KubeVersion)
	}
	for _, version := range cluster.APIVersions {
		c = c.with("--api-versions", version)
	}
	return c, nil
}

// sameNamespace reports whether two namespaces may be the same. An empty namespace matches any namespace.
func sameNamespace(a, b string) bool { return a == b || a == "" || b == "" }

// releaseStep yields the release for each rendering.
type releaseStep struct {
	*release // as it is without changes
	source   *Source
	// usesPlaceholders reports that the chart renders only with allowances for unknown values.
	usesPlaceholders bool
}

// afterChanges returns the release after the changes. Except in a trial with markers, it fails if the
// changes also affect another release, workload or Flux Kustomization.
func (r *releaseStep) afterChanges(ctx context.Context, in Input) (*release, error) {
	s := r.source
	out, err := s.layer.render(ctx, Input{Changes: in.Changes, Trial: in.Trial})
	if err != nil {
		return nil, err
	}

	all := s.releasesIn(out.objects, out.visible)
	i := slices.IndexFunc(all, r.is)
	if i < 0 {
		return nil, fmt.Errorf("%s is no longer defined", r.id)
	}
	if in.Trial {
		return all[i], nil
	}

	before := s.surroundingObjects(r.release, s.layer.unchanged)
	after := s.surroundingObjects(r.release, out)
	return all[i], checkUnchanged(before, after)
}

// surroundingObjects returns the objects in out that an edit must not change, because the final rendering
// would not show the effect. rendered is the Helm release from which the final rendering comes. If rendered
// is nil, out is the final rendering.
func (s *Source) surroundingObjects(rendered *release, out *output) manifest.Rendering {
	rendersRelease := rendered != nil
	all := keep(out.objects, func(o *manifest.Object) bool {
		if typeOf(o.Root) == fluxKustomization {
			return !s.isRenderedKustomization(o)
		}
		isWorkload := len(o.Containers) > 0
		return rendersRelease && isWorkload // The release's own workloads are not in out.
	})

	// Other releases are not rendered, so their inputs stand for their workloads.
	for _, other := range s.releasesIn(out.objects, out.visible) {
		if rendersRelease && rendered.is(other) {
			continue
		}
		all = append(all, &manifest.Object{ObjectID: other.id, Root: other.listInputs()})
	}

	return all
}

// isRenderedKustomization reports whether o is the Flux Kustomization whose directory is being rendered.
// That directory can contain the Kustomization itself.
func (s *Source) isRenderedKustomization(o *manifest.Object) bool {
	return s.layer.deployer != nil && s.layer.deployer.ObjectID == o.ObjectID
}

// listInputs returns the release's values, flags and post-renderers as one list, for a comparison.
func (r *release) listInputs() *yaml.Node {
	inputs := slices.Clone(r.values)
	for _, v := range r.singleValues {
		inputs = append(inputs, yamledit.String(ptr.Deref(v.text, "")))
	}
	for _, f := range r.flags {
		inputs = append(inputs, yamledit.String(f.value))
	}
	inputs = append(inputs, cmp.Or(yamledit.Get(r.root, "spec", "postRenderers"), yamledit.List()))

	return yamledit.List(inputs...)
}

// hasVariables reports whether the values have variables that were not substituted.
func (r *release) hasVariables() bool {
	found := false
	yamledit.Walk(yamledit.List(r.values...), nil, func(_ yamledit.Path, n *yaml.Node) {
		found = found || HasVariable(n.Value)
	})
	return found
}

// DroppedValues returns the empty keys that a release loses through the changes. Kustomize drops such
// keys when it applies a patch, which brings back the chart's defaults.
func (s *Source) DroppedValues(ctx context.Context, changes Changes) ([]string, error) {
	if s.Helm == nil || s.Helm.release == nil {
		return nil, nil
	}
	before := s.Helm.release
	after, err := before.afterChanges(ctx, Input{Changes: changes})
	if err != nil {
		return nil, err
	}

	var dropped []string
	yamledit.Walk(before.valuesPath.In(before.root), before.valuesPath, func(path yamledit.Path, n *yaml.Node) {
		if yamledit.IsNull(n) && path.In(after.root) == nil {
			dropped = append(dropped, path.String())
		}
	})
	return dropped, nil
}
