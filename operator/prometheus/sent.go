package prometheus

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/common/model"
)

// recentCluster caches the cluster's identity, which is needed to check incoming alerts. Every
// replica of the operator receives alerts, but only the leader polls.
type recentCluster struct {
	mu      sync.Mutex
	expires time.Time
	cluster atomic.Pointer[cluster]
}

// IsOfOtherCluster reports whether an alert's labels identify another cluster. Such alerts can come
// from a central Alertmanager, for example. The method queries Prometheus at most once per interval.
func (p *Poller) IsOfOtherCluster(ctx context.Context, labels map[string]string) bool {
	const syncWait = time.Second // Prometheus waits two seconds for the operator's response
	r := &p.recent
	r.mu.Lock()
	defer r.mu.Unlock()
	if now := p.Now(); now.After(r.expires) {
		r.expires = now.Add(p.Interval)
		done := make(chan struct{})
		go func() {
			defer close(done)
			if found, err := p.Client.locate(context.WithoutCancel(ctx), p.identity(), now); err == nil {
				r.cluster.Store(&found)
			}
		}()
		if r.cluster.Load() == nil {
			select {
			case <-done:
			case <-time.After(syncWait):
			}
		}
	}
	known := r.cluster.Load()
	if known == nil { // The cluster is not identified yet, so rely on the flags.
		label := model.LabelName(cmp.Or(p.Client.locator.Label, defaultClusterLabel))
		known = &cluster{names: model.LabelSet{label: model.LabelValue(p.Cluster)}}
	}
	return known.excludes(labels, p.Cluster != "")
}

// excludes reports whether labels identify another cluster. It trusts the labels only if the store
// is shared or the cluster's name is configured. Otherwise, a cluster label may mean something
// else, such as a database cluster.
func (c cluster) excludes(labels map[string]string, configured bool) bool {
	for name, own := range c.names {
		if value := labels[string(name)]; (c.shared || configured) && own != "" && value != "" && value != string(own) {
			return true
		}
	}
	return false
}
