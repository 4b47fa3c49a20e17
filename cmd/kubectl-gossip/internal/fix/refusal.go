package fix

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/fix/source"
	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/fix/yamledit"
)

// refusal explains why the search found nothing.
func (s *search) refusal(ctx context.Context) Result {
	r := Result{ID: s.before.ID, Outcome: Refused}
	helm := s.Source.Helm
	if key := s.overridingKey(); key != "" && s.rank < harmfulEffect {
		r.Reason = fmt.Errorf("%s is set on the command line or as a parameter, which takes precedence over all values files; set it to %s there", key, &s.settings[0].value)
		return r
	}
	if s.variablePlace != nil {
		r.Reason = fmt.Errorf("the value at %s is a variable that other Flux Kustomizations may use too; to change it for all of them, add --shared", s.variablePlace)
		return r
	}
	isBlocked := s.blocked != nil && (s.protectedPlace != nil || !s.hasOwnPlace)
	needsOnlyValues := isBlocked && s.blocked.Protected == "" && s.isIncomplete() // Even --shared would not allow the edit.
	if isBlocked && !needsOnlyValues && s.rank < harmfulEffect {
		r.Reason = s.blockedReason()
		return r
	}
	if s.rank > renderingFails {
		r.Reason = s.reason
		if s.sharedPlace != nil && s.rank == cannotEdit {
			r.Notes = []string{fmt.Sprintf("The value is set at %s. To change that line for all environments, add --shared.", s.sharedPlace)}
		}
		return r
	}
	switch section, template := s.traceTemplates(ctx); {
	case s.isIncomplete():
		r.Values = s.valuesToAdd(ctx)
		r.Reason = fmt.Errorf("the chart was rendered without %s, which a new key could override; %s",
			helm.Incomplete, s.SuggestEnvironment("run the command with access to the cluster, so that it can compare the resources"))
	case template == nil && helm != nil && helm.IsNested():
		r.Reason = fmt.Errorf("another chart renders the values of this release; set %s in the values of that chart by hand", s.describeSettings())
	case template == nil && helm != nil && helm.OwnValues == nil && helm.IsCommand():
		r.Reason = errors.New("the Helm command has no local values file that clearly belongs to this environment; add one with -f, or name one with --file")
	case template != nil:
		r.Reason, r.Patch = fmt.Errorf("%s.cpu is written in the template %s, and no value overrides it", section, template), s.postRendererPatch()
	case s.reason != nil:
		r.Reason = s.reason
	case s.sharedPlace != nil:
		r.Reason = fmt.Errorf("the value at %s cannot be overridden for one environment; to change that line for all environments, add --shared", s.sharedPlace)
	case helm != nil:
		r.Reason, r.Patch = fmt.Errorf("found no chart value that gives the container %s", s.describeSettings()), s.postRendererPatch()
	default:
		r.Reason = fmt.Errorf("no edit of the files gives the container %s", s.describeSettings())
	}
	return r
}

// blockedReason explains why the file that the edit belongs in must not change.
func (s *search) blockedReason() error {
	switch f, at := s.blocked, s.protectedPlace; {
	case f.IsGenerated:
		return fmt.Errorf("%s is generated, so an edit would not last; set %s in the input of its generator", f.Name, s.describeSettings())
	case f.Protected == source.NotSelected:
		return fmt.Errorf("the file that --file selects can't give this environment %s; remove --file", s.describeSettings())
	case at != nil:
		return fmt.Errorf("the value is set at %s, but that file %s; set %s there by hand", at, f.Protected, s.describeSettings())
	case f.Protected != "" && s.Source.Helm != nil && s.Source.Helm.IsCommand():
		return fmt.Errorf("%s %s, so it is not changed; name a plain values file of this environment with --file", f.Name, f.Protected)
	case f.Protected != "":
		return fmt.Errorf("%s %s, so it is not changed; set %s there by hand", f.Name, f.Protected, s.describeSettings())
	default:
		return fmt.Errorf("%s is shared with other environments through %s; %s, or add --shared to change all of them",
			f.Name, abridgeList(f.UsedBy), s.SuggestEnvironment("override the value for one environment by hand"))
	}
}

// abridgeList joins the first few items.
func abridgeList(items []string) string {
	const most = 3
	if len(items) <= most {
		return strings.Join(items, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(items[:most], ", "), len(items)-most)
}

// valuesToAdd returns the keys that would set the limit if the missing values set no resources.
func (s *search) valuesToAdd(ctx context.Context) []string {
	s.trustsRendering, s.renderings = true, 0
	found := s.solve(ctx, s.current)
	if found == nil {
		return nil
	}
	var all []string
	for _, at := range s.Source.Helm.OwnValues {
		before := s.Source.Node(at, s.current.changes)
		yamledit.Walk(s.Source.Node(at, found.changes), nil, func(path yamledit.Path, n *yaml.Node) {
			if was := path.In(before); n.Kind == yaml.ScalarNode && (was == nil || was.Value != n.Value) {
				all = append(all, path.String()+": "+n.Value)
			}
		})
	}
	return all
}

// traceTemplates returns the place where a chart's template hard-codes the present limit or
// request. It returns nil if there is no such place.
func (s *search) traceTemplates(ctx context.Context) (manifest.Section, *place) {
	s.renderings = 0 // Reset the count, because the search may have reached maxRenderings.
	isTemplate := func(f *source.File) bool { return f.Scope == source.ReadOnly && strings.Contains(f.Name, "templates/") }
	for _, want := range s.settings {
		if at := s.trace(ctx, s.current, want.section, isTemplate); at != nil {
			return want.section, at
		}
	}
	return "", nil
}

func (s *search) postRendererPatch() string {
	return s.mergePatch(s.before.ObjectID, s.settings, asString)
}

func (s *search) describeSettings() string {
	text := "a CPU " + s.settings[0].section.Singular() + " of " + s.settings[0].value.String()
	if len(s.settings) > 1 {
		text += " together with a CPU request of " + s.settings[1].value.String()
	}
	return text
}

// overridingKey returns the key of a --set flag that sets the present limit or request, or "".
func (s *search) overridingKey() string {
	if s.Source.Helm == nil {
		return ""
	}
	section, opposite := s.settings[0].section, manifest.Requests
	if section == manifest.Requests {
		opposite = manifest.Limits
	}
	for _, assignments := range s.Source.Helm.Overrides {
		for _, at := range occurrences(assignments, s.before.CPU(section)) {
			before := assignments[:at.from]
			key := before[:max(0, strings.LastIndex(before, "="))]
			key = key[strings.LastIndex(key, ",")+1:]
			if lower := strings.ToLower(key); !strings.Contains(lower, opposite.Singular()) && (strings.Contains(lower, "cpu") || strings.Contains(lower, "resources")) {
				return key
			}
		}
	}
	return ""
}
