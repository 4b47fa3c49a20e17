package recorded

import (
	"cmp"
	"maps"
	"path"
	"reflect"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
)

const (
	timestampUnit = 100 * time.Microsecond
	// Other durations are rounded to fewer than maxUnits multiples of a power of ten.
	maxUnits     = 300
	smallestUnit = 10 * time.Microsecond
)

// Shrink makes a tape small enough for Git. It drops the readings that belong to no workload of the table, and the
// details that no rule reads. It also rounds all durations.
func (t *Tape) Shrink() {
	for id, c := range t.Cgroups {
		if !t.belongsToWorkload(c) {
			t.Cgroups[id] = &Cgroup{Owner: c.Owner}
			continue
		}

		c.dropDetails()
		c.round()
	}

	t.Clock.round()
	t.RequestsCost.round()
}

func (t *Tape) belongsToWorkload(c *Cgroup) bool {
	i := slices.IndexFunc(t.Groups, func(g Group) bool { return g.ID == c.Owner })
	if i < 0 {
		return false
	}

	return slices.ContainsFunc(t.Pods, func(v PodVersion) bool {
		ownsPod := func(w Workload) bool { return w.Namespace == v.Pod.Namespace && w.Name == v.Pod.Labels["app"] }
		return string(v.Pod.UID) == t.Groups[i].PodUID && slices.ContainsFunc(t.Workloads, ownsPod)
	})
}

func (c *Cgroup) dropDetails() {
	for i := range c.Waits { // The rules read only the number of waits, and their sum.
		waits := &c.Waits[i].Value
		waits.Buckets = [bpf.HistogramBuckets]uint64{waits.Count()}
	}
	for i := range c.Threads { // The replay uses the time of the sample.
		c.Threads[i].Value.At = 0
	}

	const fastBuckets = (-7 - bpf.RequestMinExp) << bpf.RequestSchema // Below 8 ms, no wait is harm.
	for _, requests := range []Table[bpf.Requests]{c.Requests, c.NonTCPRequests} {
		for i := range requests {
			for bucket := range fastBuckets {
				requests[i].Value.Buckets[bucket].Waited = 0
			}
		}
	}

	c.WaitedFor = sumNeighbors(c.WaitedFor)
	slices.SortFunc(c.Overflows, func(a, b Row[bpf.Overflow]) int { return cmp.Compare(a.Value.At, b.Value.At) })
}

// sumNeighbors keeps one row for each neighbor in each ten samples, because the rules judge the waiting over minutes.
func sumNeighbors(rows Table[Neighbor]) (sums Table[Neighbor]) {
	const samples = 10

	first := 0 // of the rows for the current samples
	for _, r := range rows {
		last := r.Sample/samples*samples + samples - 1
		if first < len(sums) && sums[first].Sample != last {
			first = len(sums)
		}

		if i := slices.IndexFunc(sums[first:], func(s Row[Neighbor]) bool { return s.Value.ID == r.Value.ID }); i >= 0 {
			sums[first+i].Value.Ran += r.Value.Ran
		} else {
			sums.add(last, r.Value)
		}
	}

	slices.SortFunc(sums, func(a, b Row[Neighbor]) int {
		return cmp.Or(cmp.Compare(a.Sample, b.Sample), cmp.Compare(a.Value.ID, b.Value.ID))
	})
	return sums
}

func (c *Cgroup) round() {
	c.CPU.round()
	c.Waits.round()
	c.ThrottledIdle.round()
	c.Requests.round()
	c.NonTCPRequests.round()
	c.Periods.round()
	c.Threads.round()
	c.Overflows.round()
	c.WaitedFor.round()
}

// round rounds the durations of a table.
func (t Table[T]) round() {
	for _, f := range t.fields() {
		if f.kind != reflect.TypeFor[time.Duration]() {
			continue
		}

		numbers := f.numbers()
		isTimestamp := slices.Contains([]string{".At", ".Start", ".Entered"}, path.Ext(f.name))
		switch {
		case isTimestamp:
			roundEach(numbers, func(n int64) int64 { return int64(time.Duration(n).Round(timestampUnit)) })
		case slices.IsSorted(numbers):
			roundSteps(numbers)
		default:
			roundEach(numbers, roundToDigits)
		}
		f.setNumbers(numbers)
	}
}

func roundEach(numbers []int64, round func(int64) int64) {
	for i, n := range numbers {
		numbers[i] = round(n)
	}
}

// roundSteps rounds the growth of a counter. Each step makes up for the error of the previous step.
func roundSteps(counter []int64) {
	var exact, rounded int64
	for i, n := range counter {
		if n > exact {
			rounded += roundToDigits(max(0, n-rounded))
		}
		exact = n
		counter[i] = rounded
	}
}

func roundToDigits(n int64) int64 {
	unit := smallestUnit
	for time.Duration(n) >= maxUnits*unit {
		unit *= 10
	}
	return int64(time.Duration(n).Round(unit))
}

// KeepOnly drops all workloads but the named ones, which makes a replay faster.
func (t *Tape) KeepOnly(names ...string) {
	t.Workloads = slices.DeleteFunc(t.Workloads, func(w Workload) bool { return !slices.Contains(names, w.Name) })
	maps.DeleteFunc(t.Cgroups, func(_ uint64, c *Cgroup) bool { return !t.belongsToWorkload(c) })
	t.Groups = slices.DeleteFunc(t.Groups, func(g Group) bool { return t.Cgroups[uint64(g.ID)] == nil })
}
