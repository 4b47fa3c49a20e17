package survey

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

const (
	// ShortHistory is the time below which data covers much less than a day.
	ShortHistory = 12 * time.Hour
	// historyHours is how far back Prometheus is searched for the most throttled hour.
	historyHours = 24
	// afterResize is the length of the queried range for a container that was resized within the
	// last hour. This range replaces the last hour.
	afterResize = 5 * time.Minute
	// parallelQueries is how many queries run at the same time.
	parallelQueries = 4
)

// Prometheus reads cAdvisor's series from Prometheus or a compatible server.
type Prometheus struct {
	Client Querier
	// Cluster holds the label matchers that select this cluster's series. It may be empty.
	Cluster string
	// Namespace restricts the queries to one namespace. If it is empty, all namespaces are queried.
	Namespace string
}

// Measure fills in each container's counters from its most throttled hour of the last day. That
// includes its earlier instances, and earlier pods of its template.
func (p *Prometheus) Measure(ctx context.Context, all []*Container, now time.Time) error {
	containers := withSums(limited(all))
	if len(containers) == 0 {
		return nil
	}
	h, err := p.read(ctx, containers, now)
	if err != nil {
		return err
	}
	for _, c := range containers {
		h.measure(c)
	}
	return nil
}

// selection holds the queries that cover some containers.
type selection struct {
	cluster queries
	// The field "pods" selects by the label pod. The field "unnamed" selects the containers whose
	// series lack that label.
	pods    queries
	unnamed []queries
}

func (p *Prometheus) selection(containers []*Container) selection {
	s := selection{cluster: queries{client: p.Client}.and(p.Cluster)}
	s.pods = s.cluster.and(`pod!=""`)
	if p.Namespace != "" {
		s.pods = s.pods.and(fmt.Sprintf("namespace=%q", p.Namespace))
	}
	var patterns []string
	for _, c := range containers {
		patterns = append(patterns, c.template().pods)
	}
	if batches := s.pods.batches("pod", patterns); len(batches) == 1 {
		s.pods = batches[0]
	}
	return s
}

// read runs all queries.
func (p *Prometheus) read(ctx context.Context, containers []*Container, now time.Time) (h *history, err error) {
	s := p.selection(containers)
	h = &history{now: now, totals: map[series]*counters{}, hours: make([]*span, historyHours)}
	if err := s.addTotals(ctx, h.totals, containers, now); err != nil {
		return nil, err
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelQueries)
	group.Go(func() (err error) {
		h.periods, err = s.pods.values(ctx, current(s.pods, periodMetric), now)
		return err
	})
	group.Go(func() (err error) { h.cpus, err = s.nodeCPUs(ctx, now); return err })
	group.Go(func() (err error) {
		h.live, err = s.pods.perPod(ctx, "count_over_time("+s.pods.selector(PeriodsMetric)+"[2m])", now)
		return err
	})
	if slices.ContainsFunc(containers, func(c *Container) bool { return c.sameLimitSince().After(now.Add(-time.Hour)) }) {
		group.Go(func() (err error) { h.lastMinutes, err = s.span(ctx, now, afterResize, true); return err })
	}
	for i := range h.hours {
		group.Go(func() (err error) {
			h.hours[i], err = s.span(ctx, now.Add(-time.Duration(i)*time.Hour), time.Hour, i == 0)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	h.index(containers)
	return h, nil
}

// addTotals reads the cumulative counters. It searches by ID for the containers that have no series
// with their labels, and adds those containers to the selection.
func (s *selection) addTotals(ctx context.Context, totals map[series]*counters, containers []*Container, now time.Time) error {
	if err := s.pods.addCounters(ctx, totals, now, current); err != nil {
		return err
	}
	const shortID = 12 // the length at which Docker considers an ID unique
	var ids []string
	known := newCatalog(totals)
	for _, c := range containers {
		for _, member := range c.pod.members {
			if byID, byLabels := known.find(member); len(byID)+len(byLabels) == 0 && member.running && runtimeIDPattern.MatchString(member.id) && (member == c || c.Name == WholePod) {
				ids = append(ids, ".*"+regexp.QuoteMeta(member.id[:shortID])+".*")
			}
		}
	}
	for _, q := range s.cluster.and(`pod=""`).batches("id", ids) {
		before := len(totals)
		if err := q.addCounters(ctx, totals, now, current); err != nil {
			return err
		}
		if len(totals) > before {
			s.unnamed = append(s.unnamed, q)
		}
	}
	return nil
}

// span reads the increase of the counters over one interval. Unless all pods are wanted, it reads
// only the pods that were throttled.
func (s selection) span(ctx context.Context, end time.Time, length time.Duration, allPods bool) (in *span, err error) {
	in = &span{end: end, length: length, values: map[series]*counters{}, usage: map[series]float64{}}
	expr := increase(length)
	if in.shares, err = s.pods.perPod(ctx, expr(s.pods, throttledMetric)+" / clamp_min("+expr(s.pods, PeriodsMetric)+", 1)", end); err != nil {
		return nil, err
	}
	selected := []queries{s.pods}
	if !allPods {
		var throttled []string
		for pod, share := range in.shares {
			if share >= limit.EstimateMinShare {
				throttled = append(throttled, regexp.QuoteMeta(pod.name))
			}
		}
		selected = s.pods.batches("pod", throttled)
	}
	for _, q := range append(selected, s.unnamed...) {
		if err := q.addCounters(ctx, in.values, end, expr); err != nil {
			return nil, err
		}
		if err := q.addPartialUsage(ctx, in.usage, end, length); err != nil {
			return nil, err
		}
	}
	return in, nil
}

// nodeCPUs returns the number of CPUs by node name. The label that holds the node name depends on
// the scrape configuration.
func (s selection) nodeCPUs(ctx context.Context, now time.Time) (map[string]int, error) {
	found, err := s.cluster.query(ctx, "max by (node, instance, kubernetes_io_hostname) ("+s.cluster.selector(cpusMetric)+")", now)
	cpus := map[string]int{}
	for _, sample := range found {
		for _, name := range sample.Metric {
			if isCount(float64(sample.Value)) {
				cpus[string(name)] = int(sample.Value)
			}
		}
	}
	return cpus, err
}
