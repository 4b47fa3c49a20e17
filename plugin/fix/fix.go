// Package fix finds the place in a checkout that sets a container's CPU limit or request, and changes
// it there.
//
// The package does not model how any tool merges values. Instead, it writes a different marker
// value at each place that could set the limit. It then renders the manifests once, and checks
// which marker appears in the container. An edit is accepted only if another rendering shows the
// new limit and no harmful side effect.
package fix

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/render"
)

// Target is a container and the CPU limit that it should get.
type Target struct {
	manifest.ID
	Limit resource.Quantity
	// Request is set to change only the CPU request. Limit is then ignored.
	Request *resource.Quantity
	// ByHand reports that the user chose the limit. Such a limit is never adjusted, so the edit is
	// refused if the exact value is not safe.
	ByHand bool
	// MatchesCluster reports that the container has the rendered resources in the cluster. Values
	// that are missing from the checkout then do not affect its resources.
	MatchesCluster bool
	// ExclusiveCPUs reports that the container is pinned to as many CPUs as its limit.
	ExclusiveCPUs bool
}

// setting returns the value that the target asks for.
func (t Target) setting() setting {
	if t.Request != nil {
		return setting{manifest.Requests, *t.Request}
	}
	return setting{manifest.Limits, t.Limit}
}

// Options configure Checkout.Plan.
type Options struct {
	// Shared allows changes to files that other environments may use.
	Shared bool
	// RequestFollows raises a request that equals the limit together with that limit. Otherwise, a Guaranteed pod
	// becomes Burstable.
	RequestFollows bool
	// Live returns the cluster's current information about a rendered container. The function may
	// be nil, and it may return the zero value.
	Live func(manifest.ID) podtemplate.Workload
	// Recommended holds the recommended limits of containers that are not targets. If such a
	// container shares a value with a target, the value is set high enough for both.
	Recommended []Target
}

// Outcome says what happened to a Target.
type Outcome int

const (
	// Changed means that an edit sets the limit.
	Changed Outcome = iota
	// Covered means that the edit for another target also sets this limit, to at least the wanted value.
	Covered
	// AlreadySet means that the checkout already has the wanted limit.
	AlreadySet
	// Refused means that no safe edit was found.
	Refused
)

// Result is the outcome for one Target.
type Result struct {
	ID      manifest.ID
	Outcome Outcome
	// section is the section that the target asked to change.
	section manifest.Section
	// Reason is the reason for a refusal.
	Reason error
	// Patch is a strategic merge patch for a post-renderer. It is set if none of the chart's values
	// can set the limit.
	Patch string
	// Values are the keys to add to a release by hand. They are set if the release has further
	// values that are not in the checkout.
	Values []string
	// Change holds the target container as it is before the plan's first edit and after its last
	// edit.
	Change manifest.ContainerChange
	Notes  []string
	// Others are the other containers that the edit changes.
	Others []manifest.ContainerChange
	// Fields are the other fields that the edit changes, such as a checksum annotation.
	Fields []manifest.Field
}

// Plan is a set of verified edits.
type Plan struct {
	Results []Result
	Edits   []Edit
	// Warnings say how the rendering may differ from what the cluster gets.
	Warnings []string
}

// Edit is the new content of a file.
type Edit struct {
	File *render.File
	Text string
}

// Checkout is a source together with the rendering of its unchanged files.
type Checkout struct {
	Source    *render.Source
	Rendering manifest.Rendering
	// Advice says how to reach workloads that the source only refers to. It may be empty.
	Advice string
}

// Render renders a source without changes.
func Render(ctx context.Context, src *render.Source) (*Checkout, error) {
	documents, err := src.Render(ctx, render.Input{})
	if err != nil {
		return nil, err
	}
	return &Checkout{src, manifest.Read(documents), render.Advice(documents)}, nil
}

// SuggestEnvironment advises to pass the path of one environment, if several environments use the
// rendered path. Otherwise, it returns the given advice.
func (c *Checkout) SuggestEnvironment(otherwise string) string {
	if all := c.Source.Environments(); len(all) > 0 {
		return "pass the path of one environment, such as " + printable.Command(all[0])
	}
	return otherwise
}

// state is the checkout after some edits.
type state struct {
	changes   render.Changes
	rendering manifest.Rendering
	notes     []string
}

// planner accumulates the edits for several targets.
type planner struct {
	*Checkout
	Options
	neededLimits map[manifest.ID]resource.Quantity
	targets      []Target
	current      *state
	// traced answers the traces of all searches in a batch. It is nil outside of a batch.
	traced *traced
	live   map[manifest.ID]podtemplate.Workload
}

// Plan finds and verifies the edits for targets. It changes no file. A target
// without a safe edit yields a refused Result. Plan only returns an error if
// the context ends.
func (c *Checkout) Plan(ctx context.Context, targets []Target, options Options) (*Plan, error) {
	p := c.newPlanner(targets, options)
	plan := &Plan{Warnings: c.Source.Warnings}
	done := p.fixTogether(ctx, targets)

	// Handle the highest value first, so that a shared value is enough for all containers that use
	// it.
	highestFirst := func(a, b Target) int { return new(b.setting().value).Cmp(a.setting().value) }
	for _, t := range slices.SortedStableFunc(slices.Values(targets), highestFirst) {
		result, isDone := done[t.ID]
		if !isDone {
			result = p.fixTarget(ctx, t)
		}
		result.section = t.setting().section
		plan.Results = append(plan.Results, result)
		if err := ctx.Err(); err != nil {
			return nil, err
		}
	}

	for i := range plan.Results {
		r := &plan.Results[i]
		r.Change = manifest.ContainerChange{Before: c.Rendering.Find(r.ID), After: p.current.rendering.Find(r.ID)}
	}

	for f, text := range p.current.changes {
		if text != f.Text {
			plan.Edits = append(plan.Edits, Edit{f, text})
		}
	}
	slices.SortFunc(plan.Edits, func(a, b Edit) int { return strings.Compare(a.File.Name, b.File.Name) })
	return plan, nil
}

func (c *Checkout) newPlanner(targets []Target, options Options) *planner {
	neededLimits := map[manifest.ID]resource.Quantity{}
	for _, t := range slices.Concat(options.Recommended, targets) {
		if t.Request == nil {
			neededLimits[t.ID] = t.Limit
		}
	}

	return &planner{
		Checkout:     c,
		Options:      options,
		neededLimits: neededLimits,
		targets:      targets,
		current:      &state{changes: render.Changes{}, rendering: c.Rendering},
		live:         map[manifest.ID]podtemplate.Workload{},
	}
}

// fixTarget searches for the edit for one target, and adds that edit to the current state.
func (p *planner) fixTarget(ctx context.Context, t Target) Result {
	if err := p.checkTarget(t.ID); err != nil {
		return Result{ID: t.ID, Outcome: Refused, Reason: err}
	}

	want := t.setting()
	original := p.Rendering.Find(t.ID).CPU(want.section)
	present := p.current.rendering.Find(t.ID).CPU(want.section)
	changedByEarlierEdit := !manifest.Same(original, present)
	switch {
	case changedByEarlierEdit && present.Cmp(want.value) >= 0:
		return Result{ID: t.ID, Outcome: Covered}
	case manifest.Same(present, &want.value):
		return Result{ID: t.ID, Outcome: AlreadySet}
	}

	found, refusal := p.findSolution(ctx, t)
	if found == nil {
		return refusal
	}

	// If the edited value is shared with a container that needs more, try that higher limit.
	other, need := p.highestNeed(found)
	mayRaiseLimit := !t.ByHand && t.Request == nil
	if mayRaiseLimit && need.Cmp(t.Limit) > 0 {
		higher := Target{ID: t.ID, Limit: need, MatchesCluster: t.MatchesCluster}
		if raised, _ := p.findSolution(ctx, higher); raised != nil {
			found = raised
			found.notes = append(found.notes, fmt.Sprintf("The limit is %s instead of %s because %s shares the value and needs that much.", &need, &t.Limit, other))
		}
	}

	p.current = &state{changes: found.changes, rendering: found.rendering}
	return Result{ID: t.ID, Outcome: Changed, Notes: found.notes, Others: found.others, Fields: found.fields}
}

// checkTarget returns an error if a container cannot be a target.
func (p *planner) checkTarget(id manifest.ID) error {
	found := slices.DeleteFunc(p.current.rendering.Containers(), func(c *manifest.Container) bool { return c.ID != id })
	switch {
	case len(found) == 0:
		return fmt.Errorf("the rendered manifests have no %s", id)
	case len(found) > 1:
		return fmt.Errorf("the manifests define this container %d times; pass only the files of one environment", len(found))
	}

	if files, _ := p.Source.PatchedLater(id.ObjectID); len(files) > 0 {
		advice := "change the value there"
		if cluster := p.Source.SuggestCluster(); cluster != "" {
			advice += ", or pass the path of the cluster that deploys them, such as " + printable.Command(cluster)
		}
		return fmt.Errorf("a patch in %s may change the resources after these files are rendered; %s", files[0], advice)
	}

	for _, section := range []manifest.Section{manifest.Limits, manifest.Requests} {
		if text := found[0].CPUText(section); text != "" && found[0].CPU(section) == nil {
			advice := p.SuggestEnvironment("if a later step substitutes it, change the value there")
			return fmt.Errorf("the rendered %s.cpu is %q, which is not a quantity; %s", section, text, advice)
		}
	}
	return nil
}

// highestNeed looks at the other containers that a solution changes. It returns the ID of the
// container that needs the highest limit, and that limit.
func (p *planner) highestNeed(s *solution) (id manifest.ID, highest resource.Quantity) {
	for _, other := range s.others {
		if need := p.neededLimits[other.Before.ID]; need.Cmp(highest) > 0 {
			id = other.Before.ID
			highest = need
		}
	}
	return id, highest
}
