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

// WholeCores returns the fewest whole cores that cover a measured need, apart from helper threads. No margin may
// exceed this number. Runtimes and charts round a limit up to size their thread pools, so 1100m starts a second thread.
func WholeCores(needed float64) float64 { return max(1, math.Ceil(needed-HelperCores)) }

// WithMargin returns the recommended limit for a measured need. It adds [Margin], up to [WholeCores].
func WithMargin(needed float64) float64 { return Round(min((1+Margin)*needed, WholeCores(needed))) }

// IsWhole reports whether a limit is a whole number of cores, and at least one.
func IsWhole(cores float64) bool {
	return cores > 1-epsilon && math.Abs(cores-math.Round(cores)) < epsilon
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
