package survey

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

const (
	// ShortHistory is the time below which data covers much less than a day.
	ShortHistory = 12 * time.Hour
	// HistoryHours is how far back Prometheus is searched for the most throttled hour.
	HistoryHours = 24
	// MaxResponseBytes limits a response of Prometheus. It allows 5 kB for each of 50,000 containers. The
	// counters of a pod with one container take about 3.3 kB.
	MaxResponseBytes = 250 << 20
	// lastMinutesLength is the length of the queried range for a container that was resized within the
	// last hour. This range replaces the last hour.
	lastMinutesLength = 5 * time.Minute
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

	hoursRead     atomic.Int64
	hoursWithData int
}

// HoursWithData returns how many of the HistoryHours had data about the pods that Measure selected.
func (p *Prometheus) HoursWithData() int { return p.hoursWithData }

// HoursRead returns how many of the HistoryHours have been read. It may be called while Measure runs.
func (p *Prometheus) HoursRead() int { return int(p.hoursRead.Load()) }

// Measure fills in each container's counters from its most throttled hour of the last day. That
// includes its earlier instances, and earlier pods of its template. The number of queries does not
// depend on the number of pods.
func (p *Prometheus) Measure(ctx context.Context, all []*Container, now time.Time) error {
	containers := withPodSums(keepLimited(all))
	if len(containers) == 0 {
		return nil
	}

	h, err := p.readHistory(ctx, containers, now)
	if err != nil {
		return err
	}

	for _, c := range containers {
		h.measureContainer(c)
	}
	p.hoursWithData = h.countHoursWithData()

	return nil
}

// selection holds the queries that cover some containers.
type selection struct {
	// Each of these selections is narrower than the one before.
	cluster, namespace, pods queries
	// The field "withoutPodLabel" selects the containers whose series lack the label pod. It is nil if
	// there are none.
	withoutPodLabel *queries
}

// selectSeries returns three ever narrower sets of matchers: for the cluster, the namespace, and the containers' pods.
func (p *Prometheus) selectSeries(containers []*Container) selection {
	s := selection{cluster: queries{client: p.Client}.andMatchers(p.Cluster)}
	s.namespace = s.cluster.andMatchers(`pod!=""`)
	if p.Namespace != "" {
		s.namespace = s.namespace.andMatchers(fmt.Sprintf("namespace=%q", p.Namespace))
	}

	var prefixes []string
	for _, c := range containers {
		prefix, _ := regexp.MustCompile(c.template().pods).LiteralPrefix()
		prefixes = append(prefixes, prefix)
	}
	s.pods = s.namespace.andPods(prefixes)
	return s
}

// readHistory runs all queries.
func (p *Prometheus) readHistory(ctx context.Context, containers []*Container, now time.Time) (h *history, err error) {
	s := p.selectSeries(containers)
	h = &history{now: now, totals: map[series]*counters{}, hours: make([]*span, HistoryHours)}
	if err := s.addTotals(ctx, h.totals, containers, now); err != nil {
		return nil, err
	}

	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelQueries)
	group.Go(func() (err error) {
		h.periods, err = s.pods.queryPerSeries(ctx, currentValue(s.pods, periodMetric), now)
		return err
	})
	group.Go(func() (err error) {
		h.cpus, err = s.readNodeCPUs(ctx, now)
		return err
	})
	group.Go(func() (err error) {
		h.scrapedPods, err = s.pods.queryPerPod(ctx, "count_over_time("+s.pods.selector(PeriodsMetric)+"[2m])", now)
		return err
	})

	hasNewLimit := func(c *Container) bool { return c.sameLimitSince().After(now.Add(-time.Hour)) }
	if slices.ContainsFunc(containers, hasNewLimit) {
		group.Go(func() (err error) {
			const allPods = true
			h.lastMinutes, err = s.readSpan(ctx, now, lastMinutesLength, allPods)
			return err
		})
	}

	for i := range h.hours {
		group.Go(func() (err error) {
			end := now.Add(-time.Duration(i) * time.Hour)
			allPods := i == 0 // earlier hours matter only for the pods that were throttled then
			h.hours[i], err = s.readSpan(ctx, end, time.Hour, allPods)
			p.hoursRead.Add(1)
			return err
		})
	}

	if err := group.Wait(); err != nil {
		return nil, err
	}

	h.buildIndexes(containers)
	return h, nil
}

// addTotals reads the cumulative counters. It searches by ID for the containers that have no series
// with their labels, and adds those containers to the selection.
func (s *selection) addTotals(ctx context.Context, totals map[series]*counters, containers []*Container, now time.Time) error {
	if err := s.pods.addCounters(ctx, totals, s.pods.allCounters(currentValue), now); err != nil {
		return err
	}

	ids := findIDsWithoutSeries(newCatalog(totals), containers)
	if len(ids) == 0 {
		return nil
	}

	unnamed := s.cluster.andMatchers(`pod=""`, fmt.Sprintf("id=~%q", ".*"+matchPrefixes(ids)))
	before := len(totals)
	if err := unnamed.addCounters(ctx, totals, unnamed.allCounters(currentValue), now); err != nil {
		return err
	}
	foundByID := len(totals) > before
	if foundByID {
		s.withoutPodLabel = &unnamed
	}
	return nil
}

// findIDsWithoutSeries returns the short IDs of the running containers that the catalog lacks.
func findIDsWithoutSeries(known catalog, containers []*Container) []string {
	const shortID = 12 // the length at which Docker considers an ID unique

	var ids []string
	for _, c := range containers {
		for _, member := range c.pod.members {
			byID, byLabels := known.findSeries(member)
			isMissing := member.running && len(byID)+len(byLabels) == 0
			isNeeded := member == c || c.Name == WholePod
			if isMissing && isNeeded && runtimeIDPattern.MatchString(member.id) {
				ids = append(ids, member.id[:shortID])
			}
		}
	}

	return ids
}

// readSpan reads the increase of the counters over one interval. Unless all pods are wanted, it reads
// only the pods that were throttled.
func (s selection) readSpan(ctx context.Context, end time.Time, length time.Duration, allPods bool) (in *span, err error) {
	in = &span{end: end, length: length, values: map[series]*counters{}, usage: map[series]float64{}}
	in.shares, err = s.pods.queryPerPod(ctx, s.pods.throttledShare(increaseOver(length)), end)
	if err != nil {
		return nil, err
	}

	if s.withoutPodLabel != nil {
		if err := in.readCounters(ctx, *s.withoutPodLabel, ""); err != nil {
			return nil, err
		}
	}
	if allPods {
		return in, in.readCounters(ctx, s.pods, "")
	}

	var throttled []string
	for pod, share := range in.shares {
		if share >= limit.EstimateMinShare {
			throttled = append(throttled, pod.name)
		}
	}
	if len(throttled) == 0 {
		return in, nil
	}

	// The names save work in the store. If there are too many names for a matcher, the filter still
	// keeps the response small.
	q := s.namespace.andPods(throttled)
	filter := fmt.Sprintf(" and on (namespace, pod) (%s >= %g)", q.throttledShare(increaseOver(length)), limit.EstimateMinShare)
	return in, in.readCounters(ctx, q, filter)
}

// readCounters adds the selected series to the span. The filter is appended to the query about the counters.
func (s *span) readCounters(ctx context.Context, q queries, filter string) error {
	if err := q.addCounters(ctx, s.values, q.allCounters(increaseOver(s.length))+filter, s.end); err != nil {
		return err
	}
	return q.addPartialUsage(ctx, s.usage, s.end, s.length)
}

// readNodeCPUs returns the number of CPUs by node name. The label that holds the node name depends on the scrape
// configuration. The value of each candidate label therefore becomes a key.
func (s selection) readNodeCPUs(ctx context.Context, now time.Time) (map[string]int, error) {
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
