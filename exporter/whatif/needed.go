package whatif

import (
	"math"
	"slices"
)

const (
	// Schema is the schema of a native histogram with eight buckets per power of two.
	Schema = 3
	// Lowest is the upper bound of the zero bucket in cores, as an exponent of two. No limit is
	// lower, because the kernel's minimum quota is 1 ms, or 0.01 cores.
	Lowest = -7
)

// Needed counts periods by the CPU limit that they needed. A limit would throttle exactly the
// periods that needed more than that limit. This also holds if the counts are summed over time and
// over replicas.
type Needed struct {
	// Periods holds the zero bucket and the buckets after it. Counts can be fractions, because
	// shares of periods are added. The slice is never modified.
	Periods []float64
	// Untold counts the periods whose demand is unknown, because nearly all surrounding periods had backlog.
	Untold float64
}

// bucketOf returns the index of the bucket for a limit; 0 is the zero bucket.
func bucketOf(cores float64) int {
	const bucketsPerDoubling = 1 << Schema
	doublings := math.Log2(cores) - Lowest // above the zero bucket
	bucket := math.Ceil(doublings * bucketsPerDoubling)
	return int(max(0, bucket))
}

// upperBound returns the limit, in cores, at which a bucket ends.
func upperBound(bucket int) float64 { return math.Exp2(Lowest + float64(bucket)/(1<<Schema)) }

// plus returns n + weight×o. A weight of 1 gives the plain sum.
func (n Needed) plus(o Needed, weight float64) Needed {
	sum := Needed{Periods: make([]float64, max(len(n.Periods), len(o.Periods))), Untold: n.Untold + weight*o.Untold}
	copy(sum.Periods, n.Periods)
	for i, periods := range o.Periods {
		sum.Periods[i] += weight * periods
	}
	return sum
}

// rounded returns whole counts with the same total. It carries the remainders down from the highest
// bucket. Otherwise the nearly empty top buckets, which determine the high quantiles, would all be
// rounded to zero.
func (n Needed) rounded() Needed {
	whole := Needed{Periods: make([]float64, len(n.Periods)), Untold: n.Untold}
	carry := 0.0
	for i, periods := range slices.Backward(n.Periods) {
		whole.Periods[i] = max(0, math.Round(periods+carry))
		carry += periods - whole.Periods[i]
	}
	return whole
}

// Above returns the share of periods that the given limit, in cores, would throttle. Only periods
// with known demand count. The result corresponds to 1 - histogram_fraction(0, cores, …) in PromQL.
// It is 0 if there are no periods.
func (n Needed) Above(cores float64) float64 {
	position := (math.Log2(cores) - Lowest) * (1 << Schema) // a fractional bucket index

	var throttled, all float64
	for i, periods := range n.Periods {
		shareAbove := min(1, max(0, float64(i)-position)) // 0 for a bucket below the limit, 1 for a bucket above it
		all += periods
		throttled += periods * shareAbove
	}
	if all == 0 {
		return 0
	}
	return throttled / all
}

// Enough returns the limit, in cores, that throttles at most the given share of periods. The result
// corresponds to histogram_quantile(1 - share, …) in PromQL. Enough returns false if the demand is
// unknown for more than that share of periods.
func (n Needed) Enough(share float64) (float64, bool) {
	all := 0.0
	for _, periods := range n.Periods {
		all += periods
	}
	known := n.Untold <= share*all
	if all == 0 {
		return 0, known
	}

	// Go down from the highest bucket until no more periods may be throttled.
	allowed := share * all
	for i := len(n.Periods) - 1; i > 0; i-- {
		periods := n.Periods[i]
		if periods > 0 && periods >= allowed {
			position := float64(i) - allowed/periods // a fractional bucket index
			return math.Exp2(Lowest + position/(1<<Schema)), known
		}
		allowed -= periods
	}

	return math.Exp2(Lowest), known
}
