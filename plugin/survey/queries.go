package survey

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
)

const (
	// byInstance lists the labels that identify one run of a container. Aggregating by these labels
	// removes the duplicate series of a kubelet that is scraped twice.
	byInstance = "namespace, pod, container, id, name"
	// counterLabel tells the metrics apart in a result that has several.
	counterLabel = "counter"
	// maxPatternBytes limits the list of names in a matcher. A query repeats the matcher up to 18
	// times, and must fit into the 8 KiB that proxies usually allow for a URL.
	maxPatternBytes = 150
)

// Querier runs instant queries.
type Querier interface {
	Query(ctx context.Context, expr string, at time.Time) (model.Vector, error)
}

// queries builds and runs the queries about the selected series.
type queries struct {
	client   Querier
	matchers []string
}

// andMatchers narrows the selection.
func (q queries) andMatchers(matchers ...string) queries {
	all := slices.Concat(q.matchers, matchers)
	all = slices.DeleteFunc(all, func(m string) bool { return m == "" })

	return queries{client: q.client, matchers: all}
}

// andPods narrows the selection to the pods whose names begin with one of the prefixes. A long list
// selects more pods than necessary.
func (q queries) andPods(prefixes []string) queries {
	return q.andMatchers(fmt.Sprintf("pod=~%q", matchPrefixes(prefixes)))
}

// matchPrefixes returns a short regular expression that matches at least the texts that begin with one
// of the prefixes. It shortens the prefixes until they fit.
func matchPrefixes(prefixes []string) string {
	prefixes = slices.Sorted(slices.Values(prefixes))
	for length := maxPatternBytes; ; length-- {
		for i, prefix := range prefixes {
			prefixes[i] = prefix[:min(len(prefix), length)]
		}
		prefixes = slices.Compact(prefixes)

		size := 0
		for _, prefix := range prefixes {
			size += len(prefix) + len("%7C") // the separator, as it appears in a URL
		}
		if size <= maxPatternBytes {
			break
		}
	}

	for i, prefix := range prefixes {
		prefixes[i] = regexp.QuoteMeta(prefix)
	}
	return "(" + strings.Join(prefixes, "|") + ").*"
}

func (q queries) selector(metric string) string {
	return metric + "{" + strings.Join(q.matchers, ",") + "}"
}

// perInstance wraps an expression over a metric, so that it yields one value per run of a container. "max"
// removes the duplicates of a kubelet that is scraped twice. One of them is the usage in /metrics/resource, which
// lacks the label cpu. A standalone cAdvisor has one series per CPU, so the usage is first summed within each scrape.
func perInstance(metric, expr string) string {
	if metric == usageMetric {
		expr = "sum without (cpu) (" + expr + ")"
	}
	return fmt.Sprintf("max by (%s) (%s)", byInstance, expr)
}

// expression returns a query about a metric of the selected series.
type expression func(q queries, metric string) string

func currentValue(q queries, metric string) string { return perInstance(metric, q.selector(metric)) }

// increaseOver returns an expression for the increase of a counter. PromQL's increase() needs two samples. For a
// new series with a single sample, the value of that sample counts as the increase.
func increaseOver(length time.Duration) expression {
	return func(q queries, metric string) string {
		each := func(format string) string {
			return perInstance(metric, fmt.Sprintf(format, q.selector(metric), model.Duration(length)))
		}

		growth := each("increase(%s[%s])")
		lastValue := each("last_over_time(%s[%s])")
		existedBefore := each("%s offset %s")

		return fmt.Sprintf("(%s or (%s unless %s))", growth, lastValue, existedBefore)
	}
}

// allCounters returns one query that evaluates an expression for each of the counters. Separate queries
// could reach different replicas of Prometheus, and a gap in one replica would then distort the ratios.
func (q queries) allCounters(expr expression) string {
	var parts []string
	for _, metric := range counterMetrics() {
		parts = append(parts, fmt.Sprintf(`label_replace(%s, %q, %q, "", "")`, expr(q, metric), counterLabel, metric))
	}
	return "(" + strings.Join(parts, " or ") + ")"
}

// throttledShare returns a query for the share of throttled periods of each cgroup.
func (q queries) throttledShare(expr expression) string {
	return expr(q, throttledMetric) + " / clamp_min(" + expr(q, PeriodsMetric) + ", 1)"
}

// addCounters runs a query that is based on allCounters, and stores each value in the field for its metric. It
// then removes the series without CPU periods from the map.
func (q queries) addCounters(ctx context.Context, to map[series]*counters, query string, at time.Time) error {
	found, err := q.query(ctx, query, at)
	for _, sample := range found {
		s, ok := identifySeries(sample)
		if !ok {
			continue
		}
		if to[s] == nil {
			to[s] = &counters{}
		}
		if field := to[s].fieldOf(string(sample.Metric[counterLabel])); field != nil {
			*field = new(float64(sample.Value))
		}
	}

	maps.DeleteFunc(to, func(_ series, c *counters) bool { return c.periods == nil })
	return err
}

// identifySeries returns the series of a sample. It returns false if the sample is of no use.
func identifySeries(sample *model.Sample) (series, bool) {
	s, ok := seriesOf(func(name string) string { return string(sample.Metric[model.LabelName(name)]) })
	return s, ok && isCount(float64(sample.Value))
}

// addPartialUsage adds the CPU usage, in cores, of the series that began or ended within an
// interval. Dividing their CPU time by the interval's length would understate the usage. The value is 0
// for a series with a single sample.
func (q queries) addPartialUsage(ctx context.Context, to map[series]float64, end time.Time, length time.Duration) error {
	counter := q.selector(usageMetric)
	usage := fmt.Sprintf("(deriv(%s[%s]) or 0 * last_over_time(%[1]s[%[2]s]))", counter, model.Duration(length))
	existedThroughout := fmt.Sprintf("(%s and %[1]s offset %s)", counter, model.Duration(length))

	values, err := q.queryPerSeries(ctx, perInstance(usageMetric, usage)+" unless "+perInstance(usageMetric, existedThroughout), end)
	maps.Copy(to, values)
	return err
}

// podName identifies a pod by its labels.
type podName struct{ namespace, name string }

// queryPerPod returns the highest value of an expression for each pod.
func (q queries) queryPerPod(ctx context.Context, expr string, at time.Time) (map[podName]float64, error) {
	found, err := q.query(ctx, "max by (namespace, pod) ("+expr+")", at)
	values := map[podName]float64{}
	for _, s := range found {
		values[podName{string(s.Metric["namespace"]), string(s.Metric["pod"])}] = float64(s.Value)
	}
	return values, err
}

func (q queries) queryPerSeries(ctx context.Context, expr string, at time.Time) (map[series]float64, error) {
	found, err := q.query(ctx, expr, at)
	values := map[series]float64{}
	for _, s := range found {
		if key, ok := identifySeries(s); ok {
			values[key] = float64(s.Value)
		}
	}
	return values, err
}

func (q queries) query(ctx context.Context, expr string, at time.Time) (model.Vector, error) {
	found, err := q.client.Query(ctx, expr, at)
	if err != nil {
		return nil, fmt.Errorf("querying Prometheus: %w", err)
	}
	return found, nil
}
