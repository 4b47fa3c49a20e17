package fix

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/render"
)

// The errors in this file are worded to follow the prefix "the edit of FILE".

// checkOwnResources returns an error if the edit changes any of the target's resources other than
// the requested settings.
func (s *search) checkOwnResources(next *state) error {
	change := manifest.ContainerChange{Before: s.before, After: next.rendering.Find(s.before.ID)}
	if other := change.OtherResources(); len(other) > 0 {
		return fmt.Errorf("would also change the container's %s", strings.Join(other, ", "))
	}

	for _, section := range []manifest.Section{manifest.Limits, manifest.Requests} {
		got := change.After.CPU(section)
		isWanted := slices.ContainsFunc(s.settings, func(want setting) bool {
			return want.section == section && manifest.Same(got, &want.value)
		})
		if !isWanted && !manifest.Same(got, s.before.CPU(section)) {
			return fmt.Errorf("would also change the container's %s.cpu from %s to %s",
				section, manifest.Format(s.before.CPU(section)), manifest.Format(got))
		}
	}

	return nil
}

// verifyEdit compares a rendering with the one before the edit, and returns an error if the edit does harm.
func (s *search) verifyEdit(ctx context.Context, next *state) (*solution, error) {
	d, err := s.stableDifference(ctx, next)
	if err != nil {
		return nil, fmt.Errorf("cannot be verified: %w", err)
	}
	if len(d.Objects) > 0 {
		return nil, fmt.Errorf("would add or remove %s, or change its list of containers", d.Objects[0])
	}
	if len(d.Fields) > 0 {
		dropped, err := s.Source.DroppedValues(ctx, next.changes)
		if err != nil {
			return nil, fmt.Errorf("cannot be verified: %w", err)
		}
		if len(dropped) > 0 {
			return nil, fmt.Errorf("would also change %s, because Kustomize drops empty values when it applies a patch; first write null as the value of %s",
				d.Fields[0].Field, abridgeList(dropped))
		}
	}

	found := &solution{state: next}
	for _, f := range d.Fields {
		switch {
		case f.Removed:
			return nil, fmt.Errorf("would remove %s", f.Field)
		case f.LosesSettings():
			return nil, fmt.Errorf("would remove or replace settings in %s", f.Field)
		case manifest.IsMemory(f.Path):
			return nil, fmt.Errorf("would also change %s", f.Field)
		}
		found.fields = append(found.fields, f.Field)
	}

	for _, change := range d.Containers {
		if change.Before == s.before {
			continue
		}
		if err := s.checkOtherContainer(change); err != nil {
			return nil, fmt.Errorf("would also change %s: %w", change.Before.ID, err)
		}
		found.others = append(found.others, change)
	}

	return found, nil
}

// stableDifference returns the effect of an edit, excluding fields that change on every rendering,
// such as generated passwords, certificates and timestamps. To find those fields, it renders the
// unchanged files again. The unchanged files are rendered after the edited files. If a timestamp
// has advanced in the edited rendering, it has therefore advanced in the unchanged rendering too.
func (s *search) stableDifference(ctx context.Context, next *state) (manifest.Difference, error) {
	d := manifest.Compare(s.current.rendering, next.rendering)
	if rest := d.Without(s.unstable); len(rest.Objects)+len(rest.Fields) == 0 {
		return rest, nil
	}
	again, err := s.render(ctx, render.Input{Changes: s.current.changes, Fresh: true})
	if err != nil {
		return d, err
	}
	s.unstable = manifest.Compare(s.current.rendering, again)
	return d.Without(s.unstable), nil
}

// checkOtherContainer checks an edit's side effect on another container. It returns an error unless the same
// change would be safe as a separate edit of that container.
func (s *search) checkOtherContainer(change manifest.ContainerChange) error {
	if other := change.OtherResources(); len(other) > 0 {
		return fmt.Errorf("its %s would change", strings.Join(other, ", "))
	}
	if s.settings[0].section == manifest.Requests {
		return s.checkOtherRequest(change)
	}

	oldLimit := change.Before.CPU(manifest.Limits)
	newLimit := change.After.CPU(manifest.Limits)
	oldRequest := change.Before.CPU(manifest.Requests)
	newRequest := change.After.CPU(manifest.Requests)
	if newLimit == nil && oldLimit != nil {
		return errors.New("its CPU limit would be removed")
	}
	// The resources differ, so with the same limit, the request must have changed.
	if manifest.Same(oldLimit, newLimit) {
		return fmt.Errorf("its CPU request would change from %s to %s", manifest.Format(oldRequest), manifest.Format(newRequest))
	}

	// Giving an unlimited container a limit counts as lowering its limit. There is one exception:
	// if the target is unlimited too, the user has asked to add a limit through a key that both
	// containers share.
	getsLowerLimit := oldLimit != nil && newLimit.Cmp(*oldLimit) < 0
	getsUnwantedLimit := oldLimit == nil && s.before.CPU(manifest.Limits) != nil
	need, known := s.neededLimits[change.Before.ID]
	isEnough := known && need.Cmp(*newLimit) <= 0
	if (getsLowerLimit || getsUnwantedLimit) && !isEnough {
		return fmt.Errorf("its CPU limit would be lowered from %s to %s, and no finding shows that this is enough",
			manifest.Format(oldLimit), newLimit)
	}

	safe, err := s.safeValues(change.Before, *newLimit)
	if err != nil {
		return err
	}
	if safe.limit.Cmp(*newLimit) != 0 {
		return fmt.Errorf("its CPU limit would be %s, but it must be %s", newLimit, &safe.limit)
	}

	// If the container has no request, the scheduler reserves the amount of the limit.
	want := cmp.Or(safe.request, oldRequest, newLimit)
	got := cmp.Or(newRequest, newLimit)
	if !manifest.Same(want, got) {
		return fmt.Errorf("its CPU request would be %s, but with a limit of %s it must be %s", got, newLimit, want)
	}
	return nil
}
