package limit

import (
	"fmt"
	"math"
)

// WeekHours is how many hours of data count as a week. A lower limit or request is recommended only
// with this much data, because many workloads have a weekly peak.
const WeekHours = 156

// The JVM, .NET, Go and the downward API round a limit up to whole CPUs. automaxprocs and Rust round it down.
func roundUp(cores float64) float64   { return max(1, math.Ceil(cores-epsilon)) }
func roundDown(cores float64) float64 { return max(1, math.Floor(cores+epsilon)) }

// PoolCaveat returns a sentence if runtimes see more CPUs at the new limit, and "" otherwise. The current limit
// is 0 if it is unknown.
func PoolCaveat(current, recommended float64) string {
	addsCPU := roundUp(recommended) > roundUp(current) || roundDown(recommended) > roundDown(current)
	if current <= 0 || !addsCPU {
		return ""
	}
	return "If thread pools are sized from the CPU limit, they and their memory may grow."
}

// RuntimeWarning returns a warning if runtimes see fewer CPUs at the lower of two limits, and "" otherwise.
func RuntimeWarning(from, to float64) string {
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
