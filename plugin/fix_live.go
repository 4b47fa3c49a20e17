package plugin

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// This file handles a limit that was fixed only in the cluster. The next deployment would undo that fix.

// missesLiveChange reports whether the checkout still has a limit that was too low, and that the cluster has left behind.
func (s *fixSelection) missesLiveChange(ctx context.Context, c *manifest.Container, w *source.Workload) bool {
	rendered := c.CPU(manifest.Limits)
	if rendered == nil || w.Workload == nil || !wasTooLow(w.Workload, rendered.AsApproximateFloat64()) {
		return false
	}

	live := s.readContainer(ctx, c, w.Namespace)
	if live == nil {
		return false
	}
	limit := live.CPU(manifest.Limits)
	return limit == nil || limit.Cmp(*rendered) > 0
}

// wasTooLow reports whether a finding is about a limit that throttles, or remembers such a limit.
func wasTooLow(w *v1alpha1.WorkloadWhisper, cores float64) bool {
	isAboutLimit := w.Spec.Finding != v1alpha1.LimitTooHigh && event.SameLimit(ptr.Deref(w.Spec.Evidence.CPULimitCores, 0), cores)
	wasReplaced := slices.ContainsFunc(w.Status.Changes, func(c v1alpha1.WorkloadChange) bool {
		hadProblem := c.RecommendedCores > c.FromCores || ptr.Deref(c.BeforePercentage, 0) > 0
		return event.SameLimit(c.FromCores, cores) && raisesLimit(c) && hadProblem
	})

	return isAboutLimit || wasReplaced
}

// readContainer returns the cluster's version of a rendered container, or nil if it can't be read.
func (s *fixSelection) readContainer(ctx context.Context, c *manifest.Container, namespace string) *manifest.Container {
	live, _ := s.liveObjectIn(ctx, c.Object, namespace)
	if live == nil {
		return nil
	}
	return liveContainer(live, c.Container)
}

// targetAfterLiveChange returns the best known limit for a container for which missesLiveChange is true.
func (s *fixSelection) targetAfterLiveChange(ctx context.Context, c *manifest.Container, w *source.Workload) (*fix.Target, error) {
	live := s.readContainer(ctx, c, w.Namespace)
	if live == nil {
		return nil, errors.New("the workload could not be read from the cluster; try again")
	}

	harmful := c.CPU(manifest.Limits)
	inCluster := live.CPU(manifest.Limits)
	if inCluster == nil {
		return nil, fmt.Errorf("the rendered CPU limit of %s was too low, and the cluster no longer has a limit; "+
			"remove it from the checkout too, or choose a limit with --limit and --allow-drift", harmful)
	}

	explained := []string{"CPU limit"}
	keptRequest := c.CPU(manifest.Requests) == nil && manifest.Same(live.CPU(manifest.Requests), harmful)
	if keptRequest { // The printed command writes the request that the old limit implied.
		explained = append(explained, "CPU request")
	}

	matches, err := s.checkDrift(c, live, explained...)
	if err != nil {
		return nil, err
	}

	limit := bestKnownLimit(w.Workload, *harmful, *inCluster)
	return &fix.Target{ID: c.ID, Limit: limit, MatchesCluster: matches, ExclusiveCPUs: w.HasExclusiveCPUs()}, nil
}

// bestKnownLimit returns the finding's recommended limit, or else the limit in the cluster. A recommendation from before
// the change in the cluster never lowers that limit.
func bestKnownLimit(w *v1alpha1.WorkloadWhisper, harmful, inCluster resource.Quantity) resource.Quantity {
	advice := ptr.Deref(v1alpha1.ForCPULimit(w.Status.Recommendations), v1alpha1.Recommendation{})
	recommended := manifest.Quantity(advice.SuggestedValue)
	if recommended == nil || recommended.Cmp(harmful) <= 0 {
		return inCluster
	}

	changes := w.Status.Changes
	isMeasuredSinceChange := w.Spec.Finding == v1alpha1.LimitTooHigh || (len(changes) > 0 && changes[len(changes)-1].NeededCores > 0)
	if recommended.Cmp(inCluster) < 0 && !isMeasuredSinceChange {
		return inCluster
	}
	return *recommended
}

// describeLiveChange returns sentences that justify the change, for use in a pull request.
func (s *fixSelection) describeLiveChange(ctx context.Context, c *manifest.Container, w *source.Workload) []string {
	inCluster := s.readContainer(ctx, c, w.Namespace).CPU(manifest.Limits)

	return []string{
		fmt.Sprintf("The CPU limit of %s was too low, and was raised to %s in the cluster. Without this change, the next deployment restores %[1]s.",
			c.CPU(manifest.Limits), manifest.Format(inCluster)),
		summary.Sentence(w.LimitHeadline()) + " For details, run: " + s.Selection.Command("show", w),
	}
}

// warnAboutHigherLiveLimit covers a fix in the cluster whose finding has expired.
func (s *fixSelection) warnAboutHigherLiveLimit(ctx context.Context, c *manifest.Container) {
	rendered := c.CPU(manifest.Limits)
	if rendered == nil {
		return
	}

	inCluster := s.readContainer(ctx, c, s.namespaceOf(c.ObjectID)).CPU(manifest.Limits)
	if inCluster != nil && inCluster.Cmp(*rendered) > 0 {
		arguments := printable.Command(c.ObjectID.String(), "-c", containerName(c.ID), "--limit", inCluster.String(), "--allow-drift")
		s.Warn(fmt.Sprintf("For %s, the rendered CPU limit is %s, but the limit in the cluster is %s. To keep that limit, run fix with: %s",
			c.ID, rendered, inCluster, arguments))
	}
}
