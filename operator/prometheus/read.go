package prometheus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// Workload is a container of a workload with its figures.
type Workload struct {
	Namespace, Kind, Name, Container string
	Evidence                         v1alpha1.WorkloadEvidence
}

// Workloads returns the containers of workloads that are present, in a namespace or in all (""). Without a cluster,
// it fails if the series are of several, whose workloads can have the same names.
func (c *Client) Workloads(ctx context.Context, cluster, namespace string, at time.Time) ([]Workload, error) {
	if cluster == "" {
		names, err := c.clusters(ctx, "", at)
		if err != nil {
			return nil, err
		}
		if len(names) > 1 {
			return nil, fmt.Errorf("%w: %s", ErrClusters, strings.Join(names, ", "))
		}
	}
	const window = time.Hour
	found, err := c.read(ctx, selectSeries(cluster, namespace, window), at, nil, nil)
	var all []Workload
	for id, f := range found {
		all = append(all, Workload{id.namespace, id.kind, id.workload, id.name, f.evidence("", window)})
	}
	return all, err
}

// ErrClusters reports that a Prometheus has the series of several clusters.
var ErrClusters = errors.New("it has several clusters")

// read returns the figures of all containers of workloads that are present, with details for the wanted ones (nil:
// all). It fails without a complete answer to a query that is not optional. unanswered, which may be nil, is called
// for each query without one.
func (c *Client) read(ctx context.Context, s selection, at time.Time, wanted func(container, figures) bool, unanswered func(query, error)) (map[container]*figures, error) {
	all := map[container]*figures{}
	add := func(q query, first bool) error {
		found, err := c.Query(ctx, q.expr, at)
		if err != nil && unanswered != nil {
			unanswered(q, err)
		}
		if err != nil && !q.optional {
			return fmt.Errorf("asking Prometheus about %s: %w", q.about, err)
		}
		for _, v := range found {
			m := v.Metric
			id := container{string(m["namespace"]), string(m["workload_kind"]), string(m["workload"]), string(m["container"])}
			if first && id.report().Validate() == nil {
				all[id] = &figures{}
			}
			if f := all[id]; f != nil {
				q.take(f, v)
			}
		}
		return nil
	}
	for i, q := range s.deciding() {
		if err := add(q, i == 0); err != nil {
			return nil, err
		}
	}
	var some, young []container
	for id, f := range all {
		if wanted != nil && !wanted(id, *f) {
			continue
		}
		if some = append(some, id); f.CPULimitCores != nil && value(f.ObservedHours) < 2 {
			young = append(young, id)
		}
	}
	if len(some) == 0 {
		return all, nil
	}
	for _, q := range s.only(some).details() {
		if err := add(q, false); err != nil {
			return nil, err
		}
	}
	if len(young) == 0 {
		return all, nil
	}
	return all, add(s.only(young).lastHour(), false)
}

// read returns the figures of this cluster's workloads.
func (p *Poller) read(ctx context.Context, at time.Time, changed bool, wanted func(container, figures) bool) (map[container]*figures, error) {
	var err error
	if p.Cluster, err = p.Client.cluster(ctx, p.Cluster, p.PodUID, at); err != nil {
		return nil, err
	}
	s := selectSeries(p.Cluster, "", p.Window)
	if changed {
		s.lately = span(p.effectAfter())
	}
	return p.Client.read(ctx, s, at, wanted, func(q query, err error) {
		p.failures.WithLabelValues(q.about).Inc()
		if q.optional {
			p.Logger.WarnContext(ctx, "Prometheus did not answer a query: advice lacks its figures", "about", q.about, "err", err)
		}
	})
}

func (c container) report() workload.Report {
	return workload.Report{Namespace: c.namespace, Kind: c.kind, Name: c.workload, Container: c.name, Measured: true, Sender: event.Sender{Reporter: event.Operator}}
}

// Containers returns the number of this cluster's containers, and the time of the last scrape of any. cluster and
// podUID are as in Options.
func (c *Client) Containers(ctx context.Context, cluster, podUID string, at time.Time) (n int, scraped time.Time, err error) {
	if cluster, err = c.cluster(ctx, cluster, podUID, at); err != nil {
		return 0, scraped, err
	}
	info := "kernel_gossip_container_info{" + selectSeries(cluster, "", 0).own + "}"
	var values [2]float64
	for i, expr := range []string{"count(group by (" + byPod + ") (" + info + "))", "max(timestamp(" + info + "))"} {
		found, err := c.Query(ctx, expr, at)
		if err != nil {
			return 0, scraped, fmt.Errorf("asking Prometheus about containers: %w", err)
		}
		for _, v := range found {
			values[i] = float64(v.Value)
		}
	}
	return int(values[0]), time.Unix(int64(values[1]), 0), nil
}

// cluster returns the label cluster of this cluster's series: the known one, or else that of the operator's pod. It
// is empty where Prometheus has none. Names of workloads can be the same in several clusters.
func (c *Client) cluster(ctx context.Context, known, podUID string, at time.Time) (string, error) {
	if known != "" {
		return known, nil
	}
	all, err := c.clusters(ctx, "", at)
	if len(all) == 0 || err != nil {
		return "", err
	}
	var own []string
	if podUID != "" {
		if own, err = c.clusters(ctx, podUID, at); err != nil {
			return "", err
		}
	}
	if len(own) != 1 {
		return "", errors.New("the series in Prometheus have the label cluster, and none is about the operator's own pod: set --prometheus.cluster")
	}
	return own[0], nil
}

// clusters returns the labels cluster of all series, or of those about a pod.
func (c *Client) clusters(ctx context.Context, uid string, at time.Time) (names []string, err error) {
	matcher := ""
	if uid != "" {
		matcher = fmt.Sprintf(",uid=%q", uid)
	}
	found, err := c.Query(ctx, `group by (cluster) (kernel_gossip_container_info{cluster!=""`+matcher+`})`, at)
	if err != nil {
		return nil, fmt.Errorf("asking Prometheus about clusters: %w", err)
	}
	for _, v := range found {
		names = append(names, string(v.Metric["cluster"]))
	}
	slices.Sort(names)
	return names, nil
}
