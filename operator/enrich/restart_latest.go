package enrich

import (
	"cmp"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/util/cache"

	"github.com/kernel-gossip/kernel-gossip/event"
)

const (
	// maxLatest is the maximum number of workloads' containers whose latest restart has a series.
	maxLatest = 2000
	// latestTTL exceeds the time for which a restart fires an alert.
	latestTTL = time.Hour
)

// latestRestarts exposes the latest restart that a CPU limit caused in each container of a workload.
type latestRestarts struct {
	desc     *prometheus.Desc
	restarts *cache.LRUExpireCache // maps workloadKey to event.Head
}

type workloadKey struct{ namespace, kind, name, container string }

// clockFunc adapts a function to the cache's clock.
type clockFunc func() time.Time

func (f clockFunc) Now() time.Time { return f() }

func newLatestRestarts(now func() time.Time) *latestRestarts {
	return &latestRestarts{
		desc: prometheus.NewDesc("kernel_gossip_operator_last_cpu_limit_restart_timestamp_seconds",
			"Time of each workload's latest restart with the cause cpu_limit. The labels identify the container. A series lasts for an hour.",
			[]string{"namespace", "pod", "container"}, nil),
		restarts: cache.NewLRUExpireCacheWithClock(maxLatest, clockFunc(now)),
	}
}

func (l *latestRestarts) add(e event.Signal) {
	key := workloadKey{e.Namespace, e.WorkloadKind, cmp.Or(e.WorkloadName, e.PodName), e.ContainerName}
	l.restarts.Add(key, e.Head, latestTTL)
}

// Describe implements prometheus.Collector.
func (l *latestRestarts) Describe(descs chan<- *prometheus.Desc) { descs <- l.desc }

// Collect implements prometheus.Collector.
func (l *latestRestarts) Collect(metrics chan<- prometheus.Metric) {
	// A pod that changed its owner has two entries, but may have only one series.
	times := map[event.Subject]int64{}
	for _, key := range l.restarts.Keys() {
		if value, ok := l.restarts.Get(key); ok {
			restart := value.(event.Head)
			subject := event.Subject{Namespace: restart.Namespace, Pod: restart.PodName, Container: restart.ContainerName}
			times[subject] = max(times[subject], restart.Timestamp.Unix())
		}
	}

	for s, at := range times {
		metrics <- prometheus.MustNewConstMetric(l.desc, prometheus.GaugeValue, float64(at), s.Namespace, s.Pod, s.Container)
	}
}
