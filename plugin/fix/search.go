package fix

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strconv"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/render"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// maxRenderings limits the search for one container. A typical search needs two to six renderings.
const maxRenderings = 30

// setting is a CPU limit or request to write.
type setting struct {
	section manifest.Section
	value   resource.Quantity
}

// spelling formats a quantity as a YAML string or number. A chart's schema or template may accept
// only one of these types.
type spelling func(resource.Quantity) *yaml.Node

// asString formats a quantity as the API server stores it, such as 1 instead of 1000m. Server-side
// apply reports a conflict if another manager has set the same quantity in a different form.
func asString(q resource.Quantity) *yaml.Node { return yamledit.String(q.String()) }

// asMillicores differs from asString only for whole CPUs.
func asMillicores(q resource.Quantity) *yaml.Node {
	return yamledit.String(strconv.FormatInt(q.MilliValue(), 10) + "m")
}

func asNumber(q resource.Quantity) *yaml.Node {
	return yamledit.Plain(strconv.FormatFloat(float64(q.MilliValue())/1000, 'f', -1, 64))
}

// proposal is an edit of one file. The edit is meant to write either one pending setting or all of
// them.
type proposal struct {
	file *render.File
	edit func(text string, spell spelling) (string, error)
	// fallback is tried if this edit does not render, or if it changes other resources of the container.
	// Its argument is the container after this edit, or nil.
	fallback func(got *manifest.Container) proposal
	note     string
	// inPlace marks an edit that replaces the present value where it is written. The search then
	// does not look for a narrower edit. If several containers use this value, the author intended
	// them to share it.
	inPlace bool
	// onlyForTarget marks an edit that must not change other containers.
	onlyForTarget bool
	// isGuess marks an edit that may be unrelated to the container. If such an edit fails to
	// render, the failure is not reported.
	isGuess bool
	// numberFirst tries to write the value as a number before writing it as a string.
	numberFirst bool
	// isPresentKey marks a Helm key that holds the container's present value.
	isPresentKey bool
	// overridesPresentKey marks a key that takes precedence over the key that has the present value. If the
	// edit has to copy defaults, the search also tries the key with the present value.
	overridesPresentKey bool
	// copiesDefaults marks an edit that also writes the container's unchanged resources.
	copiesDefaults bool
}

// spellings returns the ways to write a quantity in YAML, such as "500m" and 0.5, in the order in which
// they are tried.
func (p proposal) spellings() []spelling {
	if p.numberFirst {
		return []spelling{asNumber, asString}
	}
	return []spelling{asString, asNumber}
}

// solution is a state that has passed verification, together with its side effects.
type solution struct {
	*state
	others         []manifest.ContainerChange
	fields         []manifest.Field
	copiesDefaults bool
}

// obstacle ranks the reasons for which a proposal can fail. If no proposal succeeds, the reason
// with the highest rank is reported.
type obstacle int

const (
	renderingFails obstacle = iota + 1
	replacesResources
	cannotEdit
	harmfulEffect
)

// search looks for the edit for one container. It tries proposals in order and verifies each of them.
type search struct {
	*planner
	// before is the container as it is rendered without the edit.
	before   *manifest.Container
	settings []setting
	notes    []string // about the settings
	// trustsRendering reports that no values outside of the checkout affect the container's resources.
	trustsRendering bool
	renderCount     int
	// tried has the rendering error of each edit that was tried, or nil if the edit renders.
	tried map[[sha256.Size]byte]error
	// uneditableFile is a file that the edit belongs in, but that must not change. It may be nil.
	uneditableFile *render.File
	failure        error
	failureRank    obstacle
	// sharedPlace is the position of the limit if the limit is set in a shared file that the search
	// must not change. Otherwise it is nil.
	sharedPlace *place
	// protectedPlace is the position of the limit if the limit is set in a file that is never changed.
	protectedPlace *place
	// variablePlace is the position of the limit if the limit is one of the cluster's variables for Flux.
	variablePlace *place
	// reachedLimit reports that some edit has given the container a wanted value.
	reachedLimit bool
	// hasOwnPlace reports that the environment has a place for a new value or patch.
	hasOwnPlace bool
	// solvedWithinWorkload reports that the search has found a solution that leaves all other workloads
	// unchanged.
	solvedWithinWorkload bool
	// unstable holds the differences between two renderings of the same files, such as random
	// passwords.
	unstable manifest.Difference
}

// findSolution returns the solution for a target, or a refusal.
func (p *planner) findSolution(ctx context.Context, t Target) (*solution, Result) {
	s, result := p.newSearch(t)
	if s == nil {
		return nil, result
	}
	if found := s.solve(ctx, p.current); found != nil {
		found.notes = slices.Concat(s.notes, slices.Compact(found.notes))
		return found, Result{}
	}

	refusal := s.explainRefusal(ctx)
	if s.requestMayFollowLimit() {
		refusal.Notes = append([]string{"The request equals the limit. If one value sets both, add --no-keep-request to raise both."}, refusal.Notes...)
	}

	return nil, refusal
}

// requestMayFollowLimit reports whether the search raises a limit, and keeps a request that equals the limit now.
func (s *search) requestMayFollowLimit() bool {
	limit := s.before.CPU(manifest.Limits)
	request := cmp.Or(s.before.CPU(manifest.Requests), limit)
	want := s.settings[0]
	raisesLimit := want.section == manifest.Limits && limit != nil && want.value.Cmp(*limit) > 0

	return raisesLimit && s.reachedLimit && !s.RequestFollows && manifest.Same(request, limit)
}

// newSearch returns the search for a target, or the result if there is nothing to search for.
func (p *planner) newSearch(t Target) (*search, Result) {
	s := &search{planner: p, before: p.current.rendering.Find(t.ID), tried: map[[sha256.Size]byte]error{}}
	s.trustsRendering = t.MatchesCluster || p.Source.Helm == nil || p.Source.Helm.Incomplete == ""
	if err := s.chooseSettings(t); err != nil {
		return nil, Result{ID: t.ID, Outcome: Refused, Reason: err}
	}
	if len(s.pendingSettings(p.current)) == 0 {
		return nil, Result{ID: t.ID, Outcome: AlreadySet}
	}

	if obstacle := s.driftObstacle(); obstacle != "" {
		if !t.ByHand {
			return nil, Result{ID: t.ID, Outcome: Refused, Reason: errors.New(obstacle)}
		}
		s.notes = append(s.notes, obstacle) // The user may be changing the other setting too.
	}
	return s, Result{}
}

// chooseSettings decides which values give a target its limit or request without side effects.
func (s *search) chooseSettings(t Target) (err error) {
	if err := s.checkUnknownQuantities(s.before, t.setting()); err != nil {
		return err
	}
	if t.Request != nil {
		s.settings = []setting{t.setting()}
		s.notes, err = s.safeRequest(s.before, *t.Request)
		return err
	}

	values, err := s.safeValues(s.before, t.Limit)
	if err != nil {
		return err
	}
	if t.ByHand && values.limit.Cmp(t.Limit) != 0 {
		return fmt.Errorf("a limit of %s would change the pod's QoS class; use --limit %s",
			&t.Limit, s.acceptedLimit(s.before, values.limit))
	}

	s.settings = []setting{{manifest.Limits, values.limit}}
	s.notes = values.notes
	if values.request != nil {
		s.settings = append(s.settings, setting{manifest.Requests, *values.request})
	}
	return nil
}

// pendingSettings returns the settings that the container does not have yet in the given state.
func (s *search) pendingSettings(at *state) []setting {
	c := at.rendering.Find(s.before.ID)
	return slices.DeleteFunc(slices.Clone(s.settings), func(want setting) bool {
		return manifest.Same(c.CPU(want.section), &want.value)
	})
}

// solve returns the first solution that changes no other container. If there is none, it returns
// the solution that changes the fewest other containers. It returns nil if there is no solution at
// all. A solution that replaces the present value in place is accepted even if other containers share that
// value.
func (s *search) solve(ctx context.Context, from *state) *solution {
	var best *solution
	for p := range s.proposals(ctx, from) {
		bestChangesOnlyTarget := best != nil && len(best.others) == 0
		// Such a solution copies defaults. Only the key with the present value is still tried.
		if bestChangesOnlyTarget && !p.isPresentKey {
			break
		}

		found := s.tryProposal(ctx, from, p)
		changesOnlyTarget := found != nil && len(found.others) == 0
		switch {
		case found == nil, p.onlyForTarget && !changesOnlyTarget:
		// The proposal failed.
		case bestChangesOnlyTarget && found.copiesDefaults:
		// The solution is no better than the best one, which copies defaults too.
		case changesOnlyTarget && found.copiesDefaults && p.overridesPresentKey:
			// Continue, because the key with the present value may work without a copy.
			best = found
			s.solvedWithinWorkload = true
		case changesOnlyTarget || p.inPlace:
			return found
		case best == nil || len(found.others) < len(best.others):
			best = found
			isInOtherWorkload := func(c manifest.ContainerChange) bool { return c.Before.ObjectID != s.before.ObjectID }
			s.solvedWithinWorkload = !slices.ContainsFunc(best.others, isInOtherWorkload)
		}

		if ctx.Err() != nil || s.renderCount >= maxRenderings {
			break
		}
	}
	return best
}

// proposals returns the edits that may write the first pending setting, the least intrusive ones first.
func (s *search) proposals(ctx context.Context, from *state) iter.Seq[proposal] {
	strategies := []func(context.Context, *state) iter.Seq[proposal]{s.replaceValue, s.addToContainer}
	switch {
	case s.lacksHelmValues():
		strategies = strategies[:1] // Only replaceValue is safe.
	case s.Source.Helm != nil:
		strategies = append(strategies, s.overrideValues, s.addToNestedBlock, s.addToDefaultList)
	case s.Source.UsesKustomize():
		strategies = append(strategies, s.addToInflatedChart, s.patchOverlays, s.addToNestedBlock)
	}

	return func(yield func(proposal) bool) {
		for _, strategy := range strategies {
			// replaceValue sets variablePlace if the present value is a Flux variable of the cluster.
			if s.variablePlace != nil { // Any other edit would hide the variable.
				return
			}
			for p := range strategy(ctx, from) {
				if !yield(p) {
					return
				}
			}
		}
	}
}

// tryProposal applies a proposal, completes it with the settings that remain, and verifies the result. It
// tries the value both as a string and as a number. If neither renders, or if the container's other
// resources change, it tries the proposal's fallback. It returns nil on failure.
func (s *search) tryProposal(ctx context.Context, from *state, p proposal) *solution {
	needsFallback := true
	var editedContainer *manifest.Container
	for next := range s.renderSpellings(ctx, from, p) {
		needsFallback = false
		remaining := s.pendingSettings(next)
		madeProgress := len(remaining) < len(s.pendingSettings(from))
		if !madeProgress {
			continue
		}

		s.reachedLimit = true
		if err := s.checkOwnResources(next); err != nil {
			s.recordFailure(replacesResources, fmt.Errorf("the edit of %s %w", p.file.Name, err))
			needsFallback = true
			editedContainer = next.rendering.Find(s.before.ID)
			break
		}

		if len(remaining) > 0 {
			return s.solve(ctx, next)
		}

		found, err := s.verifyEdit(ctx, next)
		if err != nil {
			s.recordFailure(harmfulEffect, fmt.Errorf("the edit of %s %w", p.file.Name, err))
			return nil
		}
		found.copiesDefaults = p.copiesDefaults
		return found
	}

	if needsFallback && p.fallback != nil {
		fallback := p.fallback(editedContainer)
		fallback.isGuess = p.isGuess
		return s.tryProposal(ctx, from, fallback)
	}
	return nil
}

// renderSpellings yields the result of a proposal with each spelling that renders and was not tried before. A chart
// may accept only some spellings, so a failure counts only if none of them renders.
func (s *search) renderSpellings(ctx context.Context, from *state, p proposal) iter.Seq[*state] {
	return func(yield func(*state) bool) {
		var firstErr error
		renders := false
		try := func(spell spelling) bool {
			next, err := s.renderProposal(ctx, from, p, spell)
			firstErr = cmp.Or(firstErr, err)
			renders = renders || err == nil

			return next == nil || yield(next)
		}

		for _, spell := range p.spellings() {
			if !try(spell) {
				return
			}
		}
		if renders || p.isGuess {
			return
		}

		try(asMillicores)
		if !renders {
			s.recordFailure(renderingFails, fmt.Errorf("the edit of %s does not render: %w", p.file.Name, firstErr))
		}
	}
}

// renderProposal renders a proposal, and returns the error of that rendering. The state is nil after any failure, and
// if the same edit was tried before.
func (s *search) renderProposal(ctx context.Context, from *state, p proposal, spell spelling) (*state, error) {
	text, err := p.edit(from.changes.Text(p.file), spell)
	if err != nil {
		s.recordFailure(cannotEdit, fmt.Errorf("%s: %w", p.file.Name, err))
		return nil, err
	}
	next := &state{changes: maps.Clone(from.changes), notes: s.withNotes(from.notes, p)}
	next.changes[p.file] = text

	key := s.hashChanges(next.changes)
	if err, tried := s.tried[key]; tried {
		return nil, err
	}

	next.rendering, err = s.render(ctx, render.Input{Changes: next.changes})
	s.tried[key] = err
	if _, changesOther := errors.AsType[*render.OtherWorkloadError](err); changesOther {
		s.recordFailure(harmfulEffect, fmt.Errorf("the edit of %s %w", p.file.Name, err))
	}
	if err != nil {
		return nil, err
	}

	return next, nil
}

// hashChanges identifies the contents of all edited files.
func (s *search) hashChanges(changes render.Changes) [sha256.Size]byte {
	hash := sha256.New()
	for _, f := range s.Source.Files {
		hash.Write([]byte(changes[f] + "\x00"))
	}
	return [sha256.Size]byte(hash.Sum(nil))
}

// withNotes returns notes with those of a proposal added.
func (s *search) withNotes(notes []string, p proposal) []string {
	added := slices.Concat([]string{p.note, s.noteOnOtherReleases(p.file), s.noteOnScope(p.file)}, p.file.Caveats, s.notesOnLaterPatches(p.file))
	for _, note := range added {
		if note != "" && !slices.Contains(notes, note) {
			notes = append(slices.Clip(notes), note)
		}
	}
	return notes
}

// noteOnOtherReleases warns about a values file of a Helm command, which never shows who else reads the file.
func (s *search) noteOnOtherReleases(f *render.File) string {
	hasOwnNote := f.Scope == render.Shared || f.InChart
	if !s.isHelmCommand() || hasOwnNote {
		return ""
	}
	return "Every release that uses " + f.Name + " gets the change, also in other environments."
}

func (s *search) isHelmCommand() bool { return s.Source.Helm != nil && s.Source.Helm.IsCommand() }

func (s *search) noteOnScope(f *render.File) string {
	switch {
	case f.Scope == render.Shared:
		return f.Name + " is shared. Other environments that use it get the change too, and they were not rendered."
	case s.protectedPlace != nil && s.protectedPlace.file.IsGenerated:
		return fmt.Sprintf("The edit overrides the value at %s, because that file is generated.", s.protectedPlace)
	case s.sharedPlace != nil:
		return fmt.Sprintf("The edit overrides the value at %s. To change that line instead, add --shared.", s.sharedPlace)
	}
	return ""
}

// notesOnLaterPatches warns about the environments that an edit of a shared file may not reach.
func (s *search) notesOnLaterPatches(edited *render.File) []string {
	if edited.Scope != render.Shared {
		return nil
	}

	_, files := s.Source.PatchedLater(s.before.ObjectID)
	if len(files) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("The change may not reach every environment, because resources are patched in %s.", abridgeList(files))}
}

func (s *search) render(ctx context.Context, in render.Input) (manifest.Rendering, error) {
	s.renderCount++
	documents, err := s.Source.Render(ctx, in)
	return manifest.Read(documents), err
}

// mayEdit reports whether the search may change a file. A shared file needs --shared, and is ruled out if
// unknown Helm values may override it.
func (s *search) mayEdit(f *render.File) bool {
	if f.Protected != "" {
		return false
	}
	if f.Scope == render.Shared {
		return s.Shared && !s.lacksHelmValues()
	}
	return f.Scope == render.Own
}

// mayEditOrRecord reports whether a file that the edit belongs in may change. If not, the first such file is
// kept for the refusal.
func (s *search) mayEditOrRecord(f *render.File) bool {
	if s.mayEdit(f) {
		return true
	}

	isOverridable := f.InChart && f.Protected != "" && f.Scope != render.Own // by any values file
	explainsRefusal := f.Protected != "" || f.UsedBy != nil
	if s.uneditableFile == nil && explainsRefusal && !isOverridable {
		s.uneditableFile = f
	}
	return false
}

// ownValues returns the places at which the search may add Helm values. For a later refusal, it records
// whether there is such a place, and the first file that must not change.
func (s *search) ownValues() []render.Location {
	places := slices.DeleteFunc(slices.Clone(s.Source.Helm.OwnValues), func(at render.Location) bool {
		return !s.mayEditOrRecord(at.File)
	})
	s.hasOwnPlace = len(places) > 0
	return places
}

// lacksHelmValues reports whether the deployed release uses Helm values that are not available for the
// rendering. Those unknown values may override shared files, and a new key may override the unknown
// values. So the only safe edit is to change a value that the release itself already sets.
func (s *search) lacksHelmValues() bool { return !s.trustsRendering }

// recordFailure keeps the failure with the highest rank, which a refusal later reports.
func (s *search) recordFailure(rank obstacle, reason error) {
	if rank > s.failureRank {
		s.failureRank = rank
		s.failure = reason
	}
}
