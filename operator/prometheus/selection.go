package prometheus

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"

	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

const (
	byOwner     = "cluster, namespace, workload, workload_kind"
	byContainer = byOwner + ", container"
	byPod       = "cluster, instance, namespace, pod, container"
)

// maxPatternBytes is the maximum length in bytes of a list of names in a query. A query repeats a list up
// to fourteen times, and proxies accept URLs of up to 8 kB.
const maxPatternBytes = 280

// selection selects the series of a cluster and a namespace, and builds the parts of queries.
type selection struct {
	node    string // matchers for the series about nodes
	own     string // matchers for the exporters' series about containers
	grouped string // like s.own, but for series that have the label "workload"
	// longLived has the matchers for the workloads that have a history, although their kind does not
	// run again. It is empty if there are none.
	longLived string
	// afterRun is true if the queries are evaluated at a time just after the last replica ended.
	afterRun bool
}

// selectSeries selects a cluster's series in a namespace, or in all namespaces ("").
func selectSeries(of cluster, namespace string) selection {
	s := selection{node: of.matchers(), own: of.matchers()}
	if namespace != "" {
		s.own += fmt.Sprintf(",namespace=%q", namespace)
	}
	return s.narrowTo(nil) // This call only sets s.grouped.
}

// narrowTo narrows the selection to the namespaces and workloads of the given containers, if their
// names fit into a URL.
func (s selection) narrowTo(some []container) selection {
	namespaces, workloads := listPatterns(some)
	s.own += oneOf("namespace", namespaces)
	s.grouped = `workload_kind!~"(?i:|Pod|StaticPod|` + owner.ServiceKind + `)",` + s.own + oneOf("workload", workloads)
	return s
}

func listPatterns(some []container) (namespaces, workloads []string) {
	for _, c := range some {
		namespaces = append(namespaces, c.namespace)
		workloads = append(workloads, regexp.QuoteMeta(c.workload))
	}
	return namespaces, workloads
}

// splitIntoBatches splits containers into batches that narrowTo can select. Otherwise, a query about a few containers
// in many namespaces would read the whole cluster. A namespace is never split, because the exporters' series have no
// workload label, and would be read twice.
func splitIntoBatches(some containers) []containers {
	byNamespace := map[string][]container{}
	for id := range some {
		byNamespace[id.namespace] = append(byNamespace[id.namespace], id)
	}

	var batches []containers
	for _, namespace := range slices.Sorted(maps.Keys(byNamespace)) {
		ids := byNamespace[namespace]
		fitsLastBatch := len(batches) > 0 && fitInMatchers(slices.Concat(batches[len(batches)-1].ids(), ids))
		if !fitsLastBatch {
			batches = append(batches, containers{})
		}

		for _, id := range ids {
			batches[len(batches)-1][id] = some[id]
		}
	}

	return batches
}

func fitInMatchers(some []container) bool {
	namespaces, workloads := listPatterns(some)
	return oneOf("namespace", namespaces) != "" && oneOf("workload", workloads) != ""
}

// oneOf returns a matcher for any of the patterns, with a leading comma. It returns "" if there are no
// patterns, or too many for a URL.
func oneOf(label string, patterns []string) string {
	slices.Sort(patterns) // A stable order lets the server cache the query.
	list := strings.Join(slices.Compact(patterns), "|")
	if list == "" || len(list) > maxPatternBytes {
		return ""
	}
	return fmt.Sprintf(",%s=~%q", label, list)
}

func rangeSelector(d time.Duration) string { return "[" + model.Duration(d).String() + "]" }

// metric selects a metric of the exporters.
func (s selection) metric(name string, matchers ...string) string {
	return "kernel_gossip_" + name + "{" + strings.Join(append(matchers, s.own), ",") + "}"
}

// record selects a series that the rules record for a workload.
func (s selection) record(name string, matchers ...string) string {
	return "workload:" + s.workloadMetric(name, matchers...)
}

// workloadMetric is like metric, for a metric that has the labels of its workload.
func (s selection) workloadMetric(name string, matchers ...string) string {
	return "kernel_gossip_" + name + "{" + strings.Join(append(matchers, s.grouped), ",") + "}"
}

// overWeek aggregates a recorded series over the last week.
func (s selection) overWeek(function, record string) string {
	return s.overHistory(function, record, "[7d]")
}

// overHistory applies a PromQL function to a recorded series over a range such as "[7d]". It skips workloads
// that run only once, such as Jobs, because a week can have hundreds of thousands of them. The running workloads
// in s.longLived are an exception.
func (s selection) overHistory(function, record, over string) string {
	of := func(workloads string) string {
		return function + "(" + s.record(record, workloads) + over + ")"
	}

	series := of(fmt.Sprintf("workload_kind=~%q", owner.RecurringKindsPattern()))
	if s.longLived != "" {
		series += " or " + of(s.longLived) + " and on (" + byContainer + ") " + s.info()
	}

	return "max by (" + byContainer + ") (" + series + ")"
}

// withLongLived makes the history queries include workloads that have been running for hours, although their
// kind is not known to run again. An example is a database that an operator manages.
func (s selection) withLongLived(all containers) selection {
	const minHours = 2
	var kinds, names []string
	for c, m := range all {
		if !c.id().Ref().IsRecurring() && value(m.ObservedHours) >= minHours {
			kinds = append(kinds, "(?i:"+c.kind+")")
			names = append(names, regexp.QuoteMeta(c.workload))
		}
	}

	if len(names) > 0 {
		s.longLived = `workload!=""` + oneOf("workload_kind", kinds) + oneOf("workload", names)
	}

	return s
}

func (s selection) info() string { return s.workloadMetric("container_info") }

// latest returns an expression for the current value of a gauge, or for its last value if the run
// has ended.
func (s selection) latest(gauge string) string {
	if s.afterRun {
		return "last_over_time(" + gauge + "[10m])"
	}
	return gauge
}

// joinLabels returns a PromQL join that copies labels from the series in the second argument to the
// series about the same container. The join tolerates duplicate series, which occur if several
// replicas of Prometheus write to one store.
func joinLabels(labels, other string) string {
	return " * on (" + byPod + ") group_left (" + labels + ") topk by (" + byPod + ") (1, group by (" + byPod + ", " + labels + ") (" + other + "))"
}

// withWorkload adds the workload's labels to the series of running containers.
func (s selection) withWorkload(series string) string {
	return "(" + series + ")" + joinLabels("workload, workload_kind", s.latest(s.info()))
}

// aggregateReplicas aggregates a gauge of the exporters by workload.
func (s selection) aggregateReplicas(operator, gauge string) string {
	return operator + " by (" + byContainer + ") (" + s.withWorkload(s.latest(s.metric(gauge))) + ")"
}
