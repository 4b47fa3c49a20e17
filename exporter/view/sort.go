package view

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

// SortKey is a value of a Row by which rows can be sorted.
type SortKey struct {
	Key, Title, Hint string
	Value            func(*Row) *float64 // nil for the name column
}

// These are the keys that the views refer to.
const (
	ByName      = "name"
	ByGap       = "gap"
	ByThrottled = "throttled"
	BySetTo     = "set"
	// These two keys are not in [SortKeys], because they compare several values.
	ByImpact           = "impact"
	ByHiddenThrottling = "lie"
)

// SortKeys returns the columns by which the exporter's page and the top command can sort.
func SortKeys() []SortKey {
	return []SortKey{
		{ByName, "Container", "namespace, pod and container; the cgroup's path outside Kubernetes", nil},
		{ByGap, "Gap", "time that threads lost in each second, which the reported usage does not show", func(r *Row) *float64 { return r.Gap }},
		{"share", "Reported of limit", "reported usage as a share of the limit, as a dashboard shows it", func(r *Row) *float64 { return r.ReportedShare }},
		{ByThrottled, "Throttled", "share of CPU periods in which the kernel throttled the container", func(r *Row) *float64 { return r.ThrottleRatio }},
		{"needless", "CPU idle", "share of the throttled time in which the CPU was idle", func(r *Row) *float64 { return r.Needless }},
		{"reported", "Reported", "usage as kubectl top shows it", func(r *Row) *float64 { return r.Reported }},
		{"used", "Usage", "usage as the kernel counts it", func(r *Row) *float64 { return r.Used }},
		{"limit", "Limit", "the CPU limit that the kernel enforces", func(r *Row) *float64 { return r.Limit }},
		{BySetTo, "Set to", "the recommended limit for this container; other replicas of its workload may need more", func(r *Row) *float64 { return r.SetTo }},
		{"wanted", "Demand", "usage plus waiting time; not the usage without a limit", func(r *Row) *float64 { return r.Demand }},
	}
}

// Sort sorts rows by the given key. If the key is unknown, the order does not change. In a column of
// numbers, rows without a value come last in either direction.
func Sort(rows []Row, key string, ascending bool) {
	direction := 1
	if ascending {
		direction = -1
	}

	var compare func(a, b *Row) int
	switch key {
	case ByImpact:
		compare = compareImpacts
	case ByHiddenThrottling:
		compare = compareHiddenThrottling
	case ByName:
		compare = func(a, b *Row) int { return compareNames(b, a) }
	}
	if compare != nil {
		slices.SortStableFunc(rows, func(a, b Row) int { return direction * compare(&a, &b) })
		return
	}

	for _, column := range SortKeys() {
		if column.Key == key {
			slices.SortStableFunc(rows, func(a, b Row) int { return compareValues(column.Value(&a), column.Value(&b), direction) })
		}
	}
}

func compareImpacts(a, b *Row) int {
	return cmp.Or(a.order().Compare(b.order()), highestFirst(a.Gap, b.Gap))
}

func (r *Row) order() harm.Order {
	return harm.Order{Impact: r.Impact, ThrottlePercentage: 100 * ptr.Deref(r.ThrottleRatio, 0)}
}

func compareHiddenThrottling(a, b *Row) int {
	return cmp.Or(cmp.Compare(b.Lie, a.Lie), highestFirst(a.Gap, b.Gap))
}

func compareValues(a, b *float64, direction int) int {
	switch {
	case a == nil && b == nil:
		return 0
	case a == nil:
		return 1
	case b == nil:
		return -1
	}

	return direction * highestFirst(a, b)
}

func highestFirst(a, b *float64) int { return cmp.Compare(valueOrZero(b), valueOrZero(a)) }

func compareNames(a, b *Row) int {
	return cmp.Or(
		strings.Compare(a.Namespace, b.Namespace),
		strings.Compare(a.Pod, b.Pod),
		strings.Compare(a.Container, b.Container),
	)
}
