package render

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// origin is a layer or a release that may yield the workload.
type origin struct {
	layer *layer
	// release is nil if the layer itself yields the workload.
	release *release
}

// findOrigin returns the part of the environment that yields the workload. If there is no candidate, it
// returns the environment's own layer.
func (s *Source) findOrigin(ctx context.Context) (origin, error) {
	start := s.environment.layer
	wantsRelease := s.spec.Chart != "" || s.spec.Release != ""
	if !wantsRelease && s.hasWorkload(start) {
		return origin{layer: start}, nil
	}

	all, failures := s.exploreLayer(ctx, start)
	found, err := s.selectOrigin(all)
	switch {
	case err != nil:
		return origin{}, errors.Join(append(failures, err)...)
	case found.layer == nil && len(failures) > 0:
		return origin{}, errors.Join(failures...)
	case found.layer == nil && s.spec.Chart != "":
		return origin{}, errors.New(strings.TrimSpace("--chart needs a Flux HelmRelease or an Argo CD Application, and the source has none.\n" + Advice(start.unchanged.documents)))
	case found.layer == nil:
		return origin{layer: start}, nil
	}

	if len(failures) > 0 {
		s.Warnings = append(s.Warnings, fmt.Sprintf("Not all Flux Kustomizations were searched: %s.", errorForWarning(failures[0])))
	}
	return found, nil
}

// namedObjects returns the objects of a layer that the user's path leads to.
func (s *Source) namedObjects(l *layer) manifest.Rendering {
	return keep(l.unchanged.objects, func(o *manifest.Object) bool { return s.environment.isNamed(l, o.ObjectID) })
}

// hasWorkload reports whether a layer itself yields the wanted workload. If the user has named no
// workload, any workload counts.
func (s *Source) hasWorkload(l *layer) bool {
	return slices.ContainsFunc(s.namedObjects(l), func(o *manifest.Object) bool {
		isInNamespace := l.deployer == nil || sameNamespace(o.Namespace, s.spec.OnlyNamespace)
		if len(o.Containers) == 0 || !isInNamespace {
			return false
		}
		if s.spec.Workload == "" {
			return true
		}
		return o.Name == s.spec.Workload && s.spec.IsKind(o.Kind)
	})
}

// exploreLayer returns the origins in a layer, and below the layer's Flux Kustomizations.
func (s *Source) exploreLayer(ctx context.Context, l *layer) (all []origin, failures []error) {
	objects := s.namedObjects(l)
	if s.spec.Chart == "" && slices.ContainsFunc(objects, func(o *manifest.Object) bool { return len(o.Containers) > 0 }) {
		all = append(all, origin{layer: l})
	}
	all = append(all, s.releaseOrigins(l, objects, l.unchanged.visible)...)
	if s.Helm != nil { // The index does not know the Flux Kustomizations in templates.
		return all, nil
	}

	for _, o := range keep(objects, isDeployer) {
		if findObject(objects, o.ObjectID) != o {
			return nil, []error{fmt.Errorf("%s defines %s several times; pass the file of one cluster", displayName(l.path), o.ObjectID)}
		}
		dir := s.deployedDirectory(l, o)
		isCycle := slices.ContainsFunc(slices.Collect(l.upward), func(above *layer) bool { return above.path == dir })
		if isCycle {
			continue
		}

		below, err := s.openDeployed(ctx, l, o)
		if err != nil {
			failures = append(failures, err)
			continue
		}
		origins, errs := s.exploreLayer(ctx, below)
		all = append(all, origins...)
		failures = append(failures, errs...)
	}
	return all, failures
}

// releaseOrigins returns an origin for each release among the objects. An Application that seems to deploy
// plain manifests counts only with --chart.
func (s *Source) releaseOrigins(l *layer, objects, visible manifest.Rendering) []origin {
	var all []origin
	for _, r := range s.releasesIn(objects, visible) {
		if !r.seemsPlain || s.spec.Chart != "" {
			all = append(all, origin{l, r})
		}
	}
	return all
}

// selectOrigin returns the origin that the user means, or the zero value if there is none. Names only
// select what to render. If the workload is not in that rendering, nothing changes.
func (s *Source) selectOrigin(all []origin) (origin, error) {
	if len(all) == 0 {
		return origin{}, nil
	}

	found := keep(all, func(o origin) bool { return s.spec.Release == "" || slices.Contains(o.names(), s.spec.Release) })

	definesWorkload := func(o origin) bool { return o.release == nil && s.hasWorkload(o.layer) && s.spec.Workload != "" }
	isNamedRelease := func(o origin) bool { return o.release != nil && o.release.id.Name == s.spec.Release }
	mayYieldWorkload := func(o origin) bool { return o.release != nil || s.hasWorkload(o.layer) }
	found = prefer(found, definesWorkload)
	found = prefer(found, isNamedRelease)
	found = prefer(found, mayYieldWorkload)

	hasOnlyReleases := !slices.ContainsFunc(found, func(o origin) bool { return o.release == nil })
	if hasOnlyReleases {
		found = s.narrowReleases(found)
	}

	switch len(found) {
	case 1:
		return found[0], nil
	case 0:
		return origin{}, fmt.Errorf("--release %s matches nothing; select one of these:%s", s.spec.Release, listOrigins(all, all))
	}
	return origin{}, fmt.Errorf("the workload may come from several releases or Flux Kustomizations; select one of these:%s", listOrigins(found, all))
}

// narrowReleases returns the releases that fit the arguments best.
func (s *Source) narrowReleases(found []origin) []origin {
	isPatched := func(r *release) bool { return slices.Contains(s.patched, r.id.Name) }
	isInNamespace := func(r *release) bool { return sameNamespace(r.namespace, s.spec.OnlyNamespace) }
	isRelated := func(r *release) bool { return r.affinity(s.spec.Workload) > 0 || r.hasChart(s.spec.Chart) }
	mayHaveChart := func(r *release) bool { return r.chart.name == "" || s.spec.Chart == "" || r.hasChart(s.spec.Chart) }

	for _, condition := range []func(*release) bool{isPatched, isInNamespace, isRelated, mayHaveChart} {
		found = prefer(found, func(o origin) bool { return condition(o.release) })
	}
	if len(found) < 2 {
		return found
	}

	affinity := func(o origin) int { return o.release.affinity(s.spec.Workload) }
	best := slices.MaxFunc(found, func(a, b origin) int { return cmp.Compare(affinity(a), affinity(b)) })
	return keep(found, func(o origin) bool {
		// A workload's name can't tell clusters apart, so keep the same chart in other clusters too.
		isInOtherCluster := o.release.chart.name == best.release.chart.name && o.release.cluster != best.release.cluster
		return isInOtherCluster || affinity(o) == affinity(best)
	})
}

func (r *release) hasChart(reference string) bool {
	return reference != "" && filepath.Base(r.chart.name) == filepath.Base(reference)
}

// affinity is greater the better a workload's name fits the release. It is 0 for an unrelated name.
func (r *release) affinity(workload string) int {
	names := []string{r.name}
	for _, values := range r.values {
		names = append(names, yamledit.Text(values, "fullnameOverride"))
	}

	// A longer prefix of the workload's name wins, and any prefix beats a match inside that name.
	best := 0
	for _, name := range names {
		if strings.HasPrefix(workload+"-", name+"-") {
			best = max(best, 2*len(name))
		}
	}
	for _, name := range []string{r.id.Name, filepath.Base(r.chart.name)} {
		if strings.Contains("-"+workload+"-", "-"+name+"-") {
			best = max(best, 1)
		}
	}
	return best
}

// names returns the values of --release that select the origin.
func (o origin) names() []string {
	var all []string
	if r := o.release; r != nil {
		all = append(all, r.id.Name, r.name, r.id.Namespace+"/"+r.id.Name, r.id.Name+"/"+filepath.Base(r.chart.name))
	}

	for l := range o.layer.upward {
		switch d := l.deployer; {
		case d != nil && o.release != nil:
			all = append(all, d.Name+"/"+o.release.id.Name)
		case d != nil:
			all = append(all, d.Name, d.Namespace+"/"+d.Name)
		}
	}
	return all
}

// listOrigins returns one line for each origin, with the argument that selects the origin among all.
func listOrigins(origins, all []origin) string {
	const most = 20

	var b strings.Builder
	for _, o := range origins[:min(len(origins), most)] {
		unique := keep(o.names(), func(name string) bool {
			selected := keep(all, func(other origin) bool { return slices.Contains(other.names(), name) })
			return len(selected) == 1
		})
		if len(unique) > 0 {
			b.WriteString("\n  " + printable.Command("--release", unique[0]))
		} else {
			b.WriteString("\n  " + printable.Command(displayName(o.layer.path)))
		}
	}
	if len(origins) > most {
		fmt.Fprintf(&b, "\n  and %d more", len(origins)-most)
	}
	return b.String()
}

// narrowToRelease returns the file of the workload's release, if a directory is a collection of
// environments or of Kustomize directories. Otherwise, it returns the directory.
func (s *Source) narrowToRelease(dir string) (string, error) {
	// A directory that a single Flux Kustomization deploys is one environment.
	if users := s.references.toDirectory[dir]; len(users) == 1 && users[0].route == deployedByFlux {
		return dir, nil
	}
	whole, err := s.openPlain(dir)
	if err != nil {
		return "", err
	}

	var all []origin
	objects := s.objectsIn(whole.files...)
	for _, f := range whole.files {
		all = append(all, s.releaseOrigins(&layer{path: f.Path}, s.objectsIn(f), objects)...)
	}

	whole.unchanged = &output{objects: objects} // hasWorkload reads this output.
	isOneEnvironment := s.checkPlainDirectory(whole) == nil && !hasDuplicates(objects)
	isDefinedDirectly := s.spec.Chart == "" && s.hasWorkload(whole)
	if len(all) == 0 || isOneEnvironment || isDefinedDirectly {
		return dir, nil
	}

	found, err := s.selectOrigin(all)
	if err != nil {
		return "", err
	}
	return found.layer.path, nil
}
