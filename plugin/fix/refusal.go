package fix

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/render"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// explainRefusal explains why the search found nothing. The first reason that applies wins. An edit that
// worked but had a harmful effect takes precedence over a --set flag and a blocked file.
func (s *search) explainRefusal(ctx context.Context) Result {
	r := Result{ID: s.before.ID, Outcome: Refused}
	if key := s.overridingKey(); key != "" && s.failureRank < harmfulEffect {
		r.Reason = fmt.Errorf("%s is set on the command line or as a parameter, which takes precedence over all values files; set it to %s there",
			key, &s.settings[0].value)
		return r
	}

	if s.variablePlace != nil {
		r.Reason = fmt.Errorf("the value at %s is a variable that other Flux Kustomizations may use too; to change it for all of them, add --shared", s.variablePlace)
		return r
	}

	// A file that must not change is the reason only if it is protected and has the present value, or if the
	// environment has no place of its own for the edit.
	isBlocked := s.uneditableFile != nil && (s.protectedPlace != nil || !s.hasOwnPlace)
	needsOnlyValues := isBlocked && s.uneditableFile.Protected == "" && s.lacksHelmValues() // Even --shared would not allow the edit.
	if isBlocked && !needsOnlyValues && s.failureRank < harmfulEffect {
		r.Reason = s.blockedReason()
		return r
	}

	if s.failureRank > renderingFails {
		r.Reason = s.failure
		if s.sharedPlace != nil && s.failureRank == cannotEdit {
			r.Notes = []string{fmt.Sprintf("The value is set at %s. To change that line for all environments, add --shared.", s.sharedPlace)}
		}
		return r
	}

	return s.explainMissingPlace(ctx)
}

// explainMissingPlace returns the refusal for a search in which no edit reached the container.
func (s *search) explainMissingPlace(ctx context.Context) Result {
	r := Result{ID: s.before.ID, Outcome: Refused}
	helm := s.Source.Helm
	section, template := s.traceTemplates(ctx)

	switch {
	case s.lacksHelmValues():
		r.Values = s.valuesToAdd(ctx)
		r.Reason = fmt.Errorf("the chart was rendered without %s, which a new key could override; %s",
			helm.Incomplete, s.SuggestEnvironment("run the command with access to the cluster, so that it can compare the resources"))
	case template == nil && helm != nil && helm.IsNested():
		r.Reason = fmt.Errorf("another chart renders the values of this release; set %s in the values of that chart by hand", s.describeSettings())
	case template == nil && helm != nil && helm.OwnValues == nil && helm.IsCommand():
		r.Reason = errors.New("the Helm command has no local values file that clearly belongs to this environment; add one with -f, or name one with --file")
	case template != nil:
		r.Reason = fmt.Errorf("%s.cpu is written in the template %s, and no value overrides it", section, template)
		r.Patch = s.postRendererPatch()
	case s.sharedPlace != nil:
		r.Reason = fmt.Errorf("the value at %s cannot be overridden for one environment; to change that line for all environments, add --shared", s.sharedPlace)
	case s.failure != nil:
		r.Reason = s.failure
	case helm != nil:
		r.Reason = fmt.Errorf("recognized no chart value that gives the container %s; look in the template for a value to set by hand", s.describeSettings())
		r.Patch = s.postRendererPatch()
	default:
		r.Reason = fmt.Errorf("no edit of the files gives the container %s", s.describeSettings())
	}

	return r
}

// blockedReason explains why the file that the edit belongs in must not change.
func (s *search) blockedReason() error {
	f := s.uneditableFile
	switch {
	case f.IsGenerated:
		return fmt.Errorf("%s is generated, so an edit would not last; set %s in the input of its generator", f.Name, s.describeSettings())
	case f.Protected == render.NotSelected:
		return fmt.Errorf("the file that --file selects can't give this environment %s; remove --file", s.describeSettings())
	case s.protectedPlace != nil:
		return fmt.Errorf("the value is set at %s, but that file %s; set %s there by hand", s.protectedPlace, f.Protected, s.describeSettings())
	case f.Protected != "" && s.isHelmCommand():
		return fmt.Errorf("%s %s, so it is not changed; name a plain values file of this environment with --file", f.Name, f.Protected)
	case f.Protected != "":
		return fmt.Errorf("%s %s, so it is not changed; set %s there by hand", f.Name, f.Protected, s.describeSettings())
	}

	override := "override the value for one environment by hand"
	if s.isHelmCommand() {
		override = "give this environment an empty values file of its own with a last -f"
	}
	return fmt.Errorf("%s is shared with other environments through %s; %s, or add --shared to change all of them",
		f.Name, abridgeList(f.UsedBy), s.SuggestEnvironment(override))
}

// abridgeList joins the first few items.
func abridgeList(items []string) string {
	const most = 3
	if len(items) <= most {
		return strings.Join(items, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(items[:most], ", "), len(items)-most)
}

// valuesToAdd repeats the search as if the Helm values that are missing from the checkout set no resources.
// It returns the values that the edit would write, as "key: value".
func (s *search) valuesToAdd(ctx context.Context) []string {
	s.trustsRendering = true
	s.renderCount = 0
	found := s.solve(ctx, s.current)
	if found == nil {
		return nil
	}

	var all []string
	for _, at := range s.Source.Helm.OwnValues {
		before := s.Source.Node(at, s.current.changes)
		after := s.Source.Node(at, found.changes)
		yamledit.Walk(after, nil, func(path yamledit.Path, n *yaml.Node) {
			was := path.In(before)
			isChanged := was == nil || was.Value != n.Value
			if n.Kind == yaml.ScalarNode && isChanged {
				all = append(all, path.String()+": "+n.Value)
			}
		})
	}

	return all
}

// traceTemplates returns the place where a chart's template hard-codes the present limit or
// request. It returns nil if there is no such place.
func (s *search) traceTemplates(ctx context.Context) (manifest.Section, *place) {
	s.renderCount = 0 // Reset the count, because the search may have reached maxRenderings.
	isTemplate := func(f *render.File) bool {
		return f.Scope == render.ReadOnly && strings.Contains(f.Name, "templates/")
	}
	for _, want := range s.settings {
		if at := s.traceValue(ctx, s.current, want.section, isTemplate); at != nil {
			return want.section, at
		}
	}
	return "", nil
}

func (s *search) postRendererPatch() string {
	return s.mergePatch(s.before.ObjectID, s.settings, asString)
}

// describeSettings returns a phrase such as "a CPU limit of 2". A second setting is always the request.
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

	section := s.settings[0].section
	opposite := manifest.Requests
	if section == manifest.Requests {
		opposite = manifest.Limits
	}

	for _, assignments := range s.Source.Helm.Overrides {
		for _, at := range findCPUQuantities(assignments, s.before.CPU(section)) {
			key := lastAssignedKey(assignments[:at.from])
			lower := strings.ToLower(key)
			mayConcernCPU := strings.Contains(lower, "cpu") || strings.Contains(lower, "resources")
			if mayConcernCPU && !strings.Contains(lower, opposite.Singular()) {
				return key
			}
		}
	}

	return ""
}

// lastAssignedKey returns "b" for the text "a=1,b=".
func lastAssignedKey(assignments string) string {
	end := max(0, strings.LastIndex(assignments, "="))
	start := strings.LastIndex(assignments[:end], ",") + 1
	return assignments[start:end]
}
