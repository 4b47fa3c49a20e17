// Package limit implements the arithmetic of CPU limits: margins, rounding, thresholds and
// formatting. The exporter, the operator, the plugin and the rules all use it, so that they agree
// on every number.
//
// All limits are in cores. docs/recommended-limit.md explains the rules to users.
package limit

import (
	"fmt"
	"math"
)

const (
	// Margin is the relative safety margin. It is added to the limit that would have been enough
	// for past periods.
	Margin = 0.1
	// WholeCoreMargin is the relative margin that is added to a whole number of cores. Without this
	// margin, N busy threads are throttled at a limit of N cores, because helper threads also run
	// and the kernel hands out quota in slices.
	WholeCoreMargin = 0.05
	// HelperCores is the CPU usage that is assumed for helper threads, such as timers, in addition
	// to the busy threads.
	HelperCores = 0.05

	// roundingSlack is the fraction of a rounding step that Round rounds down instead of up.
	roundingSlack = 0.01
	// epsilon absorbs floating-point errors. It is far below the smallest possible difference
	// between two limits, which is 1m.
	epsilon = 1e-6
)

// Round rounds cores up to a value that is convenient to type. The step is 10m for values up to
// 100m, 50m for values up to one core, and 100m above that. An excess of up to 1% of the step is
// rounded down, because measurements are not that precise.
func Round(cores float64) float64 {
	stepMillicores := 100.0
	switch {
	case cores <= 0.1:
		stepMillicores = 10
	case cores <= 1:
		stepMillicores = 50
	}

	steps := math.Ceil(cores*1000/stepMillicores - roundingSlack)
	return max(0, steps) * stepMillicores / 1000
}

// Cover returns the limit that lets threads use the given cores without throttling. It rounds up, and
// adds [WholeCoreMargin] if the result is a whole number: 1 becomes 1.1, and 2 becomes 2.1.
func Cover(cores float64) float64 {
	rounded := Round(cores)
	if IsWhole(rounded) {
		return Round((1 + WholeCoreMargin) * rounded)
	}
	return rounded
}

// WithMargin returns the recommended limit for a measured need. It adds [Margin], but only up to
// the next whole core. The container would need another thread to use more than that.
func WithMargin(needed float64) float64 {
	nextWholeCore := max(1, math.Ceil(needed-HelperCores))
	return Cover(min((1+Margin)*needed, nextWholeCore))
}

// Highest returns the highest limit that is ever recommended for a container with access to the
// given number of CPUs. The result exceeds that number by [WholeCoreMargin], so it must not be used
// as a request.
func Highest(cpus int) float64 { return Cover(float64(max(cpus, 1))) }

// IsWhole reports whether a limit is a whole number of cores, and at least one.
func IsWhole(cores float64) bool {
	return cores > 1-epsilon && math.Abs(cores-math.Round(cores)) < epsilon
}

// ForGuaranteed adapts a recommended limit to a container of a Guaranteed pod, whose request equals
// its limit. If the current limit is a whole number, the container may have exclusive CPUs, which
// it would lose with a fractional limit. In that case, N busy threads get exactly N cores, without
// a margin. The result never exceeds the given number of CPUs. Pass 0 if that number is unknown.
func ForGuaranteed(current, recommended float64, cpus int) float64 {
	// For example, a recommended limit of 2.1 becomes 2, but 2.5 stays 2.5.
	withoutMargin := math.Floor(recommended/(1+WholeCoreMargin) + epsilon)
	if IsWhole(current) && OnlyMarginMissing(withoutMargin, recommended) {
		recommended = withoutMargin
	}

	if cpus > 0 {
		return min(recommended, float64(cpus))
	}
	return recommended
}

// Format returns a limit in millicores, as in a pod's spec, without rounding it up.
func Format(cores float64) string { return fmt.Sprintf("%.0fm", 1000*cores) }

// Fine rounds cores up to a multiple of 10m below 100m, and to a multiple of 50m otherwise. These finer
// steps suit requests, because the scheduler reserves any excess. A result of [Round] is not rounded
// further.
func Fine(cores float64) float64 {
	stepMillicores := 50.0
	if cores < 0.1 {
		stepMillicores = 10
	}

	steps := math.Ceil(1000 * (cores - epsilon) / stepMillicores)
	return max(0, steps) * stepMillicores / 1000
}

// FineQuantity rounds a number of cores with [Fine] and returns it in millicores.
func FineQuantity(cores float64) string { return Format(Fine(cores)) }
