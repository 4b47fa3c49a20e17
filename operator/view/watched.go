package view

import (
	"context"
	"fmt"
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/identity"
)

// monitoredTextTTL is the shortest time between two queries for the number of containers.
const monitoredTextTTL = 30 * time.Second

// describeMonitored returns a sentence about how many containers the exporters monitor, so that users can
// distinguish a healthy cluster from a broken installation. It returns "" if the number is unknown,
// or if the viewer may not see all namespaces.
func (p *Page) describeMonitored(ctx context.Context, allowed *identity.View) string {
	if all, _, _ := allowed.Sees(ctx, ""); !all || p.Containers == nil {
		return ""
	}
	if last := p.cachedMonitoredText.Load(); last != nil {
		return *last
	}

	select {
	case r := <-p.reads.DoChan("containers", func() (any, error) { return p.countContainers(), nil }):
		return r.Val.(string)
	case <-ctx.Done():
		return ""
	}
}

// countContainers queries Prometheus, and returns and caches the sentence about the monitored containers.
func (p *Page) countContainers() (text string) {
	n, scraped, err := p.Containers(p.ctx)
	switch {
	case err != nil:
		p.Log.Warn("Failed to count containers in Prometheus", "err", err)
		text = "The number of monitored containers could not be read from Prometheus. See the operator's log."
	case n == 0:
		text = "Prometheus has no metrics from the exporters."
	default:
		text = fmt.Sprintf("Containers monitored: %d. Prometheus last scraped an exporter at %s.", n, scraped.UTC().Format("15:04:05 MST"))
	}

	p.cachedMonitoredText.Store(&text)
	time.AfterFunc(monitoredTextTTL, func() { p.cachedMonitoredText.Store(nil) })
	return text
}
