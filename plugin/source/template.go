package source

import (
	"context"
	"log/slog"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
)

// UpdateAdvice makes the advice of findings safe to print. Every command that shows advice must call it.
func (c *Cluster) UpdateAdvice(ctx context.Context, containers []*Workload) {
	c.LiveReader().update(ctx, containers, withDryRuns)
}

// offerRemoval suggests removing the limit of a surveyed container, if nothing requires that limit. It also notes
// whether the limit is a default.
func (c *Cluster) offerRemoval(ctx context.Context, w *Workload) {
	if !w.HasEstimate() {
		return
	}

	template, err := c.readTemplate(ctx, w)
	if err != nil {
		return // The constraints are unknown, and the answer is complete without this fix.
	}

	if template.Target != nil {
		w.DefaultOf = findDefaultingRange(template.Target)
	}

	known := cheaper.Evidence{Limit: w.Row.Limit, RequestWithoutLimit: template.RequestWithoutLimit()}
	w.AddCheaperFix(known.Fixes()...)
}

func (c *Cluster) readTemplate(ctx context.Context, w *Workload) (podtemplate.Workload, error) {
	reader := podtemplate.NewReader(c.API, slog.New(slog.DiscardHandler))
	id := change.Workload{Kind: owner.CanonicalKind(w.Kind), Namespace: w.Namespace, Name: w.Name}

	return reader.Read(ctx, id, w.Container, int64(ptr.Deref(w.PodCount(), 0)))
}
