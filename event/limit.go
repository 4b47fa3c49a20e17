package event

import "math"

// SameLimit reports whether two CPU limits, in cores, are the same setting. It tolerates rounding,
// because systemd rounds a quota up to a multiple of 1% of a CPU. That happens at the latest when
// systemd reloads its units. The pod spec or a nested cgroup may still have the exact value.
func SameLimit(a, b float64) bool {
	const floatError = 1e-6
	const relativeTolerance = 0.02
	wholePercent := func(cores float64) float64 { return math.Ceil(100*cores - floatError) }
	return wholePercent(a) == wholePercent(b) || math.Abs(a-b) <= relativeTolerance*max(a, b)
}
