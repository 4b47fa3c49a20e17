package survey

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
)

const (
	// byInstance lists the labels that identify one run of a container. Aggregating by these labels
	// removes the duplicate series of a kubelet that is scraped twice.
	byInstance = "namespace, pod, container, id, name"
	// maxAlternatives is the maximum number of names or patterns in one matcher.
	maxAlternatives = 50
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

// and narrows the selection.
func (q queries) and(matchers ...string) queries {
	return queries{q.client, slices.DeleteFunc(slices.Concat(q.matchers, matchers), func(m string) bool { return m == "" })}
}

// batches returns selections that together cover all series whose label matches a pattern.
func (q queries) batches(label string, patterns []string) (all []queries) {
	for batch := range slices.Chunk(slices.Compact(slices.Sorted(slices.Values(patterns))), maxAlternatives) {
		all = append(all, q.and(fmt.Sprintf("%s=~%q", label, strings.Join(batch, "|"))))
	}
	return all
}

func (q queries) selector(metric string) string {
	return metric + "{" + strings.Join(q.matchers, ",") + "}"
}

// perInstance wraps an expression over a metric, so that it yields one value per run of a
// container.
func perInstance(metric, expr string) string {
	if metric == usageMetric {
		return fmt.Sprintf("sum by (%s) (max by (%[1]s, cpu) (%s))", byInstance, expr)
	}
	return fmt.Sprintf("max by (%s) (%s)", byInstance, expr)
}

// expression returns a query about a metric of the selected series.
type expression func(q queries, metric string) string

func current(q queries, metric string) string { return perInstance(metric, q.selector(metric)) }

// increase also covers containers that lived so briefly that their series has a single sample.
func increase(length time.Duration) expression {
	return func(q queries, metric string) string {
		each := func(format string) string {
			return perInstance(metric, fmt.Sprintf(format, q.selector(metric), model.Duration(length)))
		}
		return fmt.Sprintf("(%s or (%s unless %s))", each("increase(%s[%s])"), each("last_over_time(%s[%s])"), each("%s offset %s"))
	}
}

// addCounters evaluates an expression for each of the counters. Series without CPU periods are left
// out.
func (q queries) addCounters(ctx context.Context, to map[series]*counters, at time.Time, expr expression) error {
	for _, metric := range counterMetrics() {
		values, err := q.values(ctx, expr(q, metric), at)
		if err != nil || len(values) == 0 && metric == PeriodsMetric {
			return err
		}
		for s, value := range values {
			if metric == PeriodsMetric {
				to[s] = &counters{}
			}
			if to[s] != nil {
				*to[s].field(metric) = &value
			}
		}
	}
	return nil
}

// addPartialUsage adds the CPU usage, in cores, of the series that began or ended within an
// interval. Dividing their CPU time by the interval's length would understate the usage.
func (q queries) addPartialUsage(ctx context.Context, to map[series]float64, end time.Time, length time.Duration) error {
	partial := fmt.Sprintf("deriv(%s[%s]) unless (%[1]s and %[1]s offset %[2]s)", q.selector(usageMetric), model.Duration(length))
	values, err := q.values(ctx, perInstance(usageMetric, partial), end)
	maps.Copy(to, values)
	return err
}

// podName identifies a pod by its labels.
type podName struct{ namespace, name string }

// perPod returns the highest value of an expression for each pod.
func (q queries) perPod(ctx context.Context, expr string, at time.Time) (map[podName]float64, error) {
	found, err := q.query(ctx, "max by (namespace, pod) ("+expr+")", at)
	values := map[podName]float64{}
	for _, s := range found {
		values[podName{string(s.Metric["namespace"]), string(s.Metric["pod"])}] = float64(s.Value)
	}
	return values, err
}

func (q queries) values(ctx context.Context, expr string, at time.Time) (map[series]float64, error) {
	found, err := q.query(ctx, expr, at)
	values := map[series]float64{}
	for _, s := range found {
		if key, ok := seriesOf(func(name string) string { return string(s.Metric[model.LabelName(name)]) }); ok && isCount(float64(s.Value)) {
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
