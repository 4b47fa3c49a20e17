package prometheus

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/input"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

// Poll queries Prometheus once. It identifies the cluster first, because
// Prometheus may also have the alerts and workloads of other clusters.
func (p *Poller) Poll(ctx context.Context, changed func(finding.Container)) {
	now := p.Now()
	found, err := p.Client.locateCluster(ctx, p.identity(), now)
	var alertsErr error
	if err == nil {
		p.cluster = found
		p.recent.cluster.Store(&found)
		alertsErr = p.readAlerts(ctx, now)
	} else {
		p.countFailure(ctx, "clusters")
	}

	// After a failure, the previous alerts are repeated so that their findings don't end.
	reportErr := p.reportAlerts(ctx)
	p.warnOnError(ctx, "Failed to update the findings about firing alerts; retrying in the next poll", errors.Join(alertsErr, reportErr))

	if err == nil {
		err = p.pollWorkloads(ctx, now, changed)
	}
	p.warnOnError(ctx, "Failed to update the findings about workloads; retrying in the next poll", err)

	if ctx.Err() == nil {
		p.outcome.Store(p.concludePoll(ctx, found, cmp.Or(err, alertsErr), now))
	}
}

// reportAlerts passes on the alerts that were firing in the last successful poll.
func (p *Poller) reportAlerts(ctx context.Context) error {
	return p.Alerts(ctx, slices.Collect(maps.Values(p.firing)))
}

func (p *Poller) identity() identity { return identity{name: p.Cluster, podUID: p.PodUID} }

func (p *Poller) warnOnError(ctx context.Context, message string, err error) {
	if err == nil || ctx.Err() != nil {
		return
	}
	attributes := []any{"err", err}
	if problem, ok := errors.AsType[*problemError](err); ok {
		attributes = append(attributes, "fix", problem.fix)
	} else if errors.Is(err, input.ErrTooLarge) {
		attributes = append(attributes, "fix", raiseMemoryLimit)
	}
	p.Logger.WarnContext(ctx, message, attributes...)
}

// countFailure counts a failed query, unless ctx has ended, as it does during a shutdown.
func (p *Poller) countFailure(ctx context.Context, about string) {
	if ctx.Err() == nil {
		p.failures.WithLabelValues(about).Inc()
	}
}

// readWorkloads returns the metrics of this cluster's workloads. The callback wanted selects the containers for
// which the detail queries run too.
func (p *Poller) readWorkloads(ctx context.Context, at time.Time, wanted func(container, *measurements) bool) (containers, error) {
	const allNamespaces = ""
	s := selectSeries(p.cluster, allNamespaces)
	return p.Client.readMeasurements(ctx, s, at, wanted, func(q query, err error) {
		p.countFailure(ctx, q.about)
		if q.optional {
			p.Logger.WarnContext(ctx, "An optional query failed; recommendations are computed without its result", "about", q.about, "err", err)
		}
	})
}
