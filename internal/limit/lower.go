package limit

import (
	"fmt"
	"math"
)

// WeekHours is how many hours of data count as a week. A lower limit or request is recommended only
// with this much data, because many workloads have a weekly peak.
const WeekHours = 156

// RuntimeWarning returns a warning if runtimes see fewer CPUs at the lower of two limits, and ""
// otherwise. The JVM, .NET and Go round the limit up, whereas automaxprocs and Rust round it down.
func RuntimeWarning(from, to float64) string {
	up := func(cores float64) float64 { return max(1, math.Ceil(cores-epsilon)) }
	down := func(cores float64) float64 { return max(1, math.Floor(cores+epsilon)) }
	who, before, after := "Runtimes such as the JVM, .NET and Go", up(from), up(to)
	if after >= before {
		who, before, after = "Programs that round the limit down, such as users of automaxprocs,", down(from), down(to)
	}
	if after >= before {
		return ""
	}
	warning := fmt.Sprintf("Warning: %s size their thread pools from the CPU limit, so their CPU count falls from %.0f to %.0f.", who, before, after)
	if up(to) == 1 {
		warning += " With one CPU, the JVM may switch to the serial garbage collector."
	}
	return warning
}
