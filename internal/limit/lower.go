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
	roundUp := func(cores float64) float64 { return max(1, math.Ceil(cores-epsilon)) }
	roundDown := func(cores float64) float64 { return max(1, math.Floor(cores+epsilon)) }

	who := "Runtimes such as the JVM, .NET and Go"
	before := roundUp(from)
	after := roundUp(to)
	if after >= before {
		who = "Programs that round the limit down, such as users of automaxprocs,"
		before = roundDown(from)
		after = roundDown(to)
	}
	if after >= before {
		return ""
	}

	warning := fmt.Sprintf("Warning: %s size their thread pools from the CPU limit, so their CPU count falls from %.0f to %.0f.", who, before, after)
	if roundUp(to) == 1 {
		warning += " With one CPU, the JVM may switch to the serial garbage collector."
	}

	return warning
}
