package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/render"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// fixSelection matches the rendered containers with the arguments and with the findings in the cluster.
type fixSelection struct {
	*Fix
	checkout  *fix.Checkout
	api       client.Client // nil without a cluster
	templates *podtemplate.Reader
	live      source.LiveReader

	targets, recommended []fix.Target
	refused              []fix.Result
	evidence             map[manifest.ID][]string
	// namespaces maps each rendered object without a namespace to the namespace in which
	// --all-namespaces found it.
	namespaces map[manifest.ObjectID]string
	// hasRequestStep reports that a finding recommends a CPU request for a selected container.
	hasRequestStep bool
}

// chooseTargets fills s.targets and s.refused. If there is nothing to change, it tells the user why.
func (s *fixSelection) chooseTargets(ctx context.Context) error {
	selected := slices.DeleteFunc(s.namedContainers(), func(c *manifest.Container) bool { return !s.isSelected(c) })
	if len(selected) == 0 {
		return s.errNotRendered()
	}

	switch {
	case s.ByHand():
		return s.chooseByHand(ctx, selected)
	case s.ForRequest:
		return s.chooseRequests(ctx, selected)
	}

	if err := s.chooseByFindings(ctx); err != nil {
		return err
	}
	if len(s.targets)+len(s.refused) > 0 {
		return nil
	}

	// The usual cause is a wrong namespace or release name, so both messages show which workloads
	// were looked up.
	if s.Name != "" && s.hasRequestStep {
		return fmt.Errorf("the finding about %s recommends a CPU request, not a limit; add --request", selected[0].ObjectID)
	}
	for _, c := range selected {
		s.warnAboutHigherLiveLimit(ctx, c)
	}
	if s.Name != "" {
		id := selected[0].ObjectID
		return fmt.Errorf("%s has no finding with a recommended CPU limit in namespace %s; check --namespace, or choose the limit yourself with --limit", id, s.namespaceOf(id))
	}

	_, err := fmt.Fprintf(s.Stderr, "No container in the rendered manifests has a recommended CPU limit. These containers were checked:%s\n", printable.Text(s.listContainers(selected)))
	return err
}

// namedContainers returns the rendered containers that come from the user's path or command.
func (s *fixSelection) namedContainers() []*manifest.Container {
	return slices.DeleteFunc(s.checkout.Rendering.Containers(), func(c *manifest.Container) bool {
		return !s.checkout.Source.IsNamed(c.ObjectID)
	})
}

// namespaceOf returns the namespace in which a rendered object is applied.
func (s *fixSelection) namespaceOf(id manifest.ObjectID) string {
	if s.checkout.Source.ForcesNamespace || render.HasVariable(id.Namespace) {
		id.Namespace = ""
	}
	return cmp.Or(id.Namespace, s.namespaces[id], s.checkout.Source.Namespace, "default")
}

// namespaceToSearch returns the namespace that has a container's findings, or "" for all namespaces.
func (s *fixSelection) namespaceToSearch(c *manifest.Container) string {
	mayBeInAnyNamespace := s.AllNamespaces && c.Namespace == "" && !s.checkout.Source.HasNamespace
	if mayBeInAnyNamespace {
		return ""
	}
	return s.namespaceOf(c.ObjectID)
}

// errSeveralNamespaces returns the error for a container that has findings in at least two namespaces.
func errSeveralNamespaces(found []*source.Workload) error {
	return fmt.Errorf("the manifest has no namespace, and there are findings in %s and %s; select one with --namespace",
		found[0].Namespace, found[1].Namespace)
}

func (s *fixSelection) isSelected(c *manifest.Container) bool {
	namespace := s.OnlyNamespace // Only --namespace filters containers. The context's namespace is just a default.
	isNamedWorkload := c.Name == s.Name && source.IsKind(c.Kind, s.Kind)

	matchesWorkload := s.Name == "" || isNamedWorkload
	matchesContainer := s.Container == "" || containerName(c.ID) == s.Container
	matchesNamespace := namespace == "" || s.AllNamespaces || s.namespaceOf(c.ObjectID) == namespace

	return matchesWorkload && matchesContainer && matchesNamespace
}

// containerName returns the name by which the user selects a container or the pod-level resources.
func containerName(id manifest.ID) string { return cmp.Or(id.Container, limit.WholePod) }

// errNotRendered returns the error for a selected container that is missing from the rendered
// manifests. The error lists the containers that were rendered.
func (s *fixSelection) errNotRendered() error {
	wanted := "workload"
	if s.Name != "" {
		wanted = s.Kind + "/" + s.Name
	}
	if s.Container != "" {
		wanted += " with a container " + s.Container
	}
	if namespace := s.OnlyNamespace; namespace != "" {
		wanted += " in namespace " + namespace
	}

	message := "the rendered manifests have no " + wanted
	if all := s.namedContainers(); len(all) > 0 {
		message += ". They have:" + s.listContainers(all)
	}
	if s.checkout.Advice != "" {
		message += "\n" + s.checkout.Advice
	}
	return errors.New(message)
}

// listContainers returns one line per container, with the command-line arguments that select the container.
func (s *fixSelection) listContainers(containers []*manifest.Container) string {
	const maxListed = 20
	var b strings.Builder
	for _, c := range containers[:min(len(containers), maxListed)] {
		b.WriteString("\n  " + printable.Command(c.ObjectID.String(), "-n", s.namespaceOf(c.ObjectID), "-c", containerName(c.ID)))
	}
	if len(containers) > maxListed {
		fmt.Fprintf(&b, "\n  and %d more", len(containers)-maxListed)
	}
	return b.String()
}

// defaultContainers returns the containers that the user may mean without --container. An init
// container is meant only if there is nothing else. The pod-level limit is meant only if no container
// has a CPU limit of its own.
func defaultContainers(all []*manifest.Container) []*manifest.Container {
	if slices.ContainsFunc(all, func(c *manifest.Container) bool { return !c.Init }) {
		all = slices.DeleteFunc(all, func(c *manifest.Container) bool { return c.Init })
	}

	isPod := (*manifest.Container).IsPod
	isContainer := func(c *manifest.Container) bool { return !c.IsPod() }
	isUnlimited := func(c *manifest.Container) bool { return c.CPU(manifest.Limits) == nil }

	limited := slices.DeleteFunc(slices.Clone(all), isUnlimited)
	podHasLimit := slices.ContainsFunc(limited, isPod)
	containerHasLimit := slices.ContainsFunc(limited, isContainer)

	switch {
	case !podHasLimit:
		return slices.DeleteFunc(all, isPod)
	case !containerHasLimit:
		return slices.DeleteFunc(all, isContainer)
	}
	return all
}

// chooseByHand makes the only selected container the target for the value of --limit or --request. If
// the cluster has the workload, its resources are compared with the rendered resources.
func (s *fixSelection) chooseByHand(ctx context.Context, selected []*manifest.Container) error {
	if s.Container == "" {
		selected = defaultContainers(selected)
	}

	c := selected[0]
	target := fix.Target{ID: c.ID, Request: s.Request, ByHand: true}
	section := manifest.Requests
	value := s.Request
	if s.Limit != nil {
		target.Limit = *s.Limit
		section = manifest.Limits
		value = s.Limit
	}

	if slices.ContainsFunc(selected, func(other *manifest.Container) bool { return other.ID != c.ID }) {
		return fmt.Errorf("--%s applies to one container; select one of these:%s", section.Singular(), s.listContainers(selected))
	}

	s.targets = []fix.Target{target}
	s.evidence[c.ID] = []string{fmt.Sprintf("The %s was chosen with --%[1]s and is not based on a finding.", section.Singular())}
	if s.api == nil {
		return nil
	}

	live, err := s.liveObject(ctx, c.Object)
	switch {
	case err != nil:
		s.api = nil
		s.Warn(fmt.Sprintf("The change is not checked against the cluster: %v.", err))
	case live == nil:
		s.api = nil // The workload runs in another cluster, so this cluster's constraints do not apply.
		s.Warn(fmt.Sprintf("The change is not checked against the cluster, because namespace %s has no %s.", s.namespaceOf(c.ObjectID), c.ObjectID))
	case !manifest.Same(c.CPU(section), value): // Otherwise, the plan reports that nothing needs to change.
		s.targets[0].MatchesCluster, err = s.checkDrift(c, liveContainer(live, c.Container))
		if err != nil {
			s.targets = nil
			s.refused = []fix.Result{{ID: c.ID, Outcome: fix.Refused, Reason: err}}
		}
	}

	return nil
}

// chooseByFindings reads the findings for all rendered containers, not only the selected ones. An
// unselected container may get its limit from the same value as a selected container.
func (s *fixSelection) chooseByFindings(ctx context.Context) error {
	s.namespaces = map[manifest.ObjectID]string{}
	byNamespace := map[string][]*source.Workload{}
	seen := map[manifest.ID]bool{}
	for _, c := range s.namedContainers() {
		namespace := s.namespaceToSearch(c)
		if _, known := byNamespace[namespace]; !known {
			all, err := source.Findings(ctx, s.api, namespace)
			// The findings of an unselected container are optional.
			if err != nil && s.isSelected(c) {
				return fmt.Errorf("%w\nTo choose the limit yourself, add --limit", err)
			}
			if err != nil {
				continue
			}
			byNamespace[namespace] = all
		}

		found := s.findingsAbout(ctx, c, byNamespace[namespace])
		for _, w := range found {
			step, _ := w.RequestStep()
			if step != nil && s.isSelected(c) {
				s.hasRequestStep = true
			}
		}

		found = slices.DeleteFunc(found, func(w *source.Workload) bool {
			return w.SetTo == "" && !s.missesLiveChange(ctx, c, w)
		})
		if len(found) == 0 || seen[c.ID] {
			continue
		}

		seen[c.ID] = true
		s.namespaces[c.ObjectID] = found[0].Namespace
		s.addRecommendedLimit(ctx, c, found)
	}
	return ctx.Err()
}

// addRecommendedLimit turns the finding of a selected container into a target or a refusal. For any
// other container, it only records the recommended limit.
func (s *fixSelection) addRecommendedLimit(ctx context.Context, c *manifest.Container, found []*source.Workload) {
	chooseTarget := s.recommendedTarget
	evidence := s.fixEvidence
	if s.missesLiveChange(ctx, c, found[0]) {
		chooseTarget = s.targetAfterLiveChange
		evidence = func(w *source.Workload) []string { return s.describeLiveChange(ctx, c, w) }
	}

	var target *fix.Target
	err := checkUsable(found)
	if err == nil {
		target, err = chooseTarget(ctx, c, found[0])
	}

	switch {
	case err == nil && s.isSelected(c):
		s.targets = append(s.targets, *target)
		s.evidence[c.ID] = evidence(found[0])
	case err == nil:
		s.recommended = append(s.recommended, *target)
	case s.isSelected(c):
		s.refused = append(s.refused, fix.Result{ID: c.ID, Outcome: fix.Refused, Reason: err})
	}
}

// findingsAbout returns the summaries that are about a rendered container.
func (s *fixSelection) findingsAbout(ctx context.Context, c *manifest.Container, all []*source.Workload) []*source.Workload {
	sameContainer := slices.DeleteFunc(slices.Clone(all), func(w *source.Workload) bool {
		return w.Container != c.Container
	})
	return source.Target{Kind: c.Kind, Name: c.Name}.FindWith(ctx, s.templates, sameContainer)
}

// checkUsable fails unless a container has one verified finding. found has one entry for each namespace with a finding.
func checkUsable(found []*source.Workload) error {
	switch {
	case len(found) > 1:
		return errSeveralNamespaces(found)
	case found[0].Unverified:
		return errors.New("the finding is unverified, because its sender was not authenticated; to choose the limit yourself, add --limit")
	}
	return nil
}

// recommendedTarget returns the limit that a container's finding recommends. If that limit must not be applied
// to this checkout, the error explains why.
func (s *fixSelection) recommendedTarget(ctx context.Context, c *manifest.Container, w *source.Workload) (*fix.Target, error) {
	limit := manifest.Quantity(w.SetTo)
	rendered := c.CPU(manifest.Limits)
	isVariable := rendered == nil && c.CPUText(manifest.Limits) != ""
	switch {
	case limit == nil || limit.Sign() <= 0:
		return nil, fmt.Errorf("the finding recommends %q, which is not a CPU limit", w.SetTo)
	case manifest.Same(rendered, limit), isVariable:
		return &fix.Target{ID: c.ID, Limit: *limit}, nil // The plan reports both cases to the user.
	}

	var inCluster *resource.Quantity
	live, err := s.liveObject(ctx, c.Object)
	switch {
	case live != nil:
		inCluster = liveContainer(live, c.Container).CPU(manifest.Limits)
	case w.LimitCores != nil: // The user may be allowed to read only the findings.
		inCluster = manifest.Quantity(fmt.Sprintf("%.3f", *w.LimitCores))
	default:
		return nil, fmt.Errorf("the CPU limit in the cluster is not known: %w", cmp.Or(err, errors.New("the workload does not exist")))
	}

	if !manifest.Same(rendered, inCluster) {
		return nil, fmt.Errorf("the rendered CPU limit is %s, but the limit in the cluster is %s; %s",
			manifest.Format(rendered), manifest.Format(inCluster), s.checkout.SuggestEnvironment(causesOfDrift))
	}

	// If the change would go in the wrong direction, the finding is about an earlier limit.
	shouldLower := w.Finding == string(v1alpha1.LimitTooHigh)
	wouldLower := rendered != nil && limit.Cmp(*rendered) < 0
	if rendered != nil && shouldLower != wouldLower {
		return nil, fmt.Errorf("the finding recommends %s and does not reflect the present limit of %s yet", limit, rendered)
	}

	// The checkout and the cluster can agree on a limit that is newer than the finding, or on having none.
	checked := &source.Workload{Summary: w.Summary}
	s.live.DropOutdated(ctx, checked)
	if checked.SetTo == "" {
		return nil, errors.New("the finding is out of date. " + strings.TrimSuffix(checked.LimitHeadline(), "."))
	}

	target := &fix.Target{ID: c.ID, Limit: *limit, ExclusiveCPUs: w.HasExclusiveCPUs()}
	if live != nil {
		target.MatchesCluster, err = s.checkDrift(c, liveContainer(live, c.Container))
		if err != nil {
			return nil, err
		}
	}
	return target, nil
}

// fixEvidence returns sentences that justify the change, for use in a pull request.
func (f *Fix) fixEvidence(w *source.Workload) []string {
	answer := w.AnswerAboutLimit()
	all := append([]string{answer.Impact}, answer.Problem...)
	if answer.First != nil {
		all = append(all, answer.First.String())
	}

	r := w.Advice()
	if r.Predicted != nil && !w.DemandIsUnknown() {
		all = append(all, fmt.Sprintf("At a limit of %s, throttling is predicted in %s of CPU periods.",
			manifest.Quantity(w.SetTo), summary.Percent(100*r.Predicted.AfterRatio)))
	}

	decision, _ := r.Decision()
	current := ptr.Deref(w.LimitCores, 0)
	all = append(all, limit.CaveatFrom(decision, current), limit.PoolCaveat(current, decision.Cores()))
	if r.Confidence != "" {
		all = append(all, fmt.Sprintf("The confidence of the recommendation is %s. For details, run: %s", r.Confidence, f.Selection.Command("show", w)))
	}
	return slices.DeleteFunc(all, func(sentence string) bool { return sentence == "" })
}
