package prometheus

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/common/model"
)

// recentCluster caches the cluster's identity, which is needed to check incoming alerts and events. Every
// replica of the operator receives them, but only the leader polls.
type recentCluster struct {
	mu      sync.Mutex
	expires time.Time
	cluster atomic.Pointer[cluster]
}

// IsOfOtherCluster reports whether an alert's labels identify another cluster. Such alerts can come
// from a central Alertmanager, for example. The method queries Prometheus at most once per interval.
func (p *Poller) IsOfOtherCluster(ctx context.Context, labels map[string]string) bool {
	known := p.recallCluster(ctx)
	if known == nil { // The cluster is not identified yet, so rely on the flags.
		known = &cluster{names: model.LabelSet{p.Client.locator.clusterLabel(): model.LabelValue(p.Cluster)}}
	}

	return known.excludes(labels, p.Cluster != "")
}

// recallCluster returns the cluster's cached identity, or nil if the cluster is not identified yet.
func (p *Poller) recallCluster(ctx context.Context) *cluster {
	r := &p.recent
	r.mu.Lock()
	defer r.mu.Unlock()

	if now := p.Now(); now.After(r.expires) {
		r.expires = now.Add(p.Interval)
		p.refreshCluster(ctx, now)
	}

	return r.cluster.Load()
}

// refreshCluster identifies the cluster in the background. If the cluster is still unknown, it waits
// briefly for the result.
func (p *Poller) refreshCluster(ctx context.Context, now time.Time) {
	const syncWait = time.Second // Prometheus waits two seconds for the operator's response
	done := make(chan struct{})
	go func() {
		defer close(done)
		if found, err := p.Client.locateCluster(context.WithoutCancel(ctx), p.identity(), now); err == nil {
			p.recent.cluster.Store(&found)
		}
	}()

	if p.recent.cluster.Load() == nil {
		select {
		case <-done:
		case <-time.After(syncWait):
		}
	}
}

// excludes reports whether labels identify another cluster. It trusts the labels only if the store
// is shared or the cluster's name is configured. Otherwise, a cluster label may mean something
// else, such as a database cluster.
func (c cluster) excludes(labels map[string]string, configured bool) bool {
	if !c.shared && !configured {
		return false
	}

	for name, own := range c.names {
		value := labels[string(name)]
		if own != "" && value != "" && value != string(own) {
			return true
		}
	}
	return false
}
