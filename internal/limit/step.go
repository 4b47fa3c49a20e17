package limit

import (
	"math"
	"time"
)

// MaxStep returns the highest limit that may be recommended while the demand is unknown. The result
// is the larger of two values. The first value is ten times the current limit, but at least one
// core and at most two cores. The second value is three times the current limit.
//
// The cap is needed because two kinds of workloads look the same until their limit is raised. One
// is a thread pool that needs a little more CPU, and the other is a job that can use every CPU.
func MaxStep(current float64) float64 {
	forSmallLimits := min(max(10*current, 1), 2)
	forLargeLimits := 3 * current
	return max(forSmallLimits, forLargeLimits)
}

// ExceedsStep reports whether a recommended limit is more than [MaxStep] allows.
func ExceedsStep(current, recommended float64) bool { return recommended > Round(MaxStep(current)) }

// BusyCPUs returns the number of CPUs that a container's threads would keep busy. The argument is
// the threads' demand in a throttled period, in cores: the CPU time that they used plus the CPU
// time that they were denied. BusyCPUs subtracts a tenth of a CPU for helper threads, and then
// rounds up, because some of the denied time may not have been counted.
func BusyCPUs(wanted float64) float64 {
	const helpers = 0.1
	return max(1, math.Ceil(wanted-helpers))
}

// CountersFactor is the safety factor that is applied to an estimate from [Counters].
const CountersFactor = 1.25

// Counters holds the increase of a container's cpu.stat over some time, as cAdvisor reports it.
type Counters struct {
	Limit            float64 // in cores
	Periods          float64
	ThrottledPeriods float64
	ThrottledSeconds float64 // summed over CPUs; 0 if unknown
}

// Estimate is a limit to try, computed from [Counters]. It is usually enough, and often more than needed.
type Estimate struct {
	Cores float64
	// Step reports that Cores was capped by [MaxStep], so the limit may have to be raised again.
	Step bool
}

// Wanted returns the threads' demand in an average throttled period, in cores. The demand is the
// CPU time that the threads used plus the CPU time that they were denied. Wanted assumes periods of
// the default length.
func (c Counters) Wanted() float64 {
	if c.ThrottledPeriods <= 0 {
		return c.Limit
	}

	// In a throttled period, the threads used their whole limit.
	throttledCores := c.ThrottledSeconds / c.ThrottledPeriods / Period.Seconds()
	return c.Limit + throttledCores
}

// Estimate returns [Counters.NextLimit], or false if the counters are not sufficient for an estimate.
// They need [EstimateMinPeriods] and [EstimateMinShare]. If most periods are throttled, they also need
// the throttled seconds.
func (c Counters) Estimate(cpus int) (Estimate, bool) {
	throttleRatio := c.ThrottledPeriods / c.Periods

	// Both conditions are false for NaN.
	hasEnoughData := c.Limit > 0 && c.Periods >= EstimateMinPeriods && throttleRatio >= EstimateMinShare
	hasThrottledSeconds := c.ThrottledSeconds > 0
	if !hasEnoughData {
		return Estimate{}, false
	}
	if !hasThrottledSeconds && throttleRatio > CarryOverShare {
		return Estimate{}, false
	}

	return c.NextLimit(cpus), true
}

// NextLimit is the only formula that turns counters into a limit. It multiplies [Counters.Wanted] by
// [CountersFactor], up to the next whole core. If the throttled seconds are missing, it uses the throttle ratio instead.
// The result is capped by [MaxStep] and by the node's number of CPUs. Pass 0 if that number is unknown.
func (c Counters) NextLimit(cpus int) Estimate {
	throttleRatio := c.ThrottledPeriods / c.Periods
	hasThrottledSeconds := c.ThrottledSeconds > 0
	nextWholeCore := math.Floor(c.Limit+epsilon) + 1

	var cores float64
	switch {
	case c.isBrief():
		cores = c.Limit
	case hasThrottledSeconds && throttleRatio > CarryOverShare:
		// A thread that always has work needs a whole CPU. On a busy node, it waits for a CPU instead
		// of being throttled, so the throttled seconds understate its demand.
		cores = max(c.wantedWithMargin(), 1)
	case hasThrottledSeconds:
		cores = c.wantedWithMargin()
	case throttleRatio > CarryOverShare: // The ratio no longer shows how much is missing.
		cores = nextWholeCore
	default:
		// A heuristic: 4% of throttled periods give 1.6 times the limit, and 25% give 2.5 times.
		cores = min(c.Limit*(1+3*math.Sqrt(throttleRatio)), nextWholeCore)
	}

	return Bounded(c.Limit, cores, cpus)
}

func (c Counters) wantedWithMargin() float64 {
	return min(CountersFactor*c.Wanted(), BusyCPUs(c.Wanted()))
}

// isBrief reports whether helper threads can explain the throttling. Without the throttled seconds, only its share can tell.
func (c Counters) isBrief() bool {
	if c.ThrottledSeconds == 0 {
		return IsWhole(c.Limit) && c.ThrottledPeriods <= MaxBriefRatio*c.Periods
	}

	perPeriod := time.Duration(c.ThrottledSeconds / c.ThrottledPeriods * float64(time.Second))
	return IsBrief(c.Limit, perPeriod, Period)
}

// Bounded returns the limit that covers the given cores, capped by [MaxStep] and by the node's
// number of CPUs. Pass 0 if that number is unknown.
func Bounded(current, cores float64, cpus int) Estimate {
	wanted := Round(cores)
	if cpus > 0 {
		wanted = min(wanted, float64(cpus))
	}
	largestStep := Round(MaxStep(current))
	return Estimate{Cores: min(wanted, largestStep), Step: largestStep < wanted}
}
