package source

import (
	"context"
	"log/slog"

	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
)

// offerRemoval suggests removing the limit of a surveyed container, if nothing requires that limit.
func (c *Cluster) offerRemoval(ctx context.Context, w *Workload) {
	if !w.HasEstimate() {
		return
	}

	reader := podtemplate.NewReader(c.API, slog.New(slog.DiscardHandler))
	id := change.Workload{Kind: w.Kind, Namespace: w.Namespace, Name: w.Name}
	template, err := reader.Read(ctx, id, w.Container, int64(len(w.Pods)))
	if err != nil {
		return // The constraints are unknown, and the answer is complete without this fix.
	}

	known := cheaper.Evidence{Limit: w.Row.Limit, RequestWithoutLimit: template.RequestWithoutLimit()}
	w.AddCheaperFix(known.Fixes()...)
}
