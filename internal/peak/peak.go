// Package peak decides how long the peaks of a workload count. The operator, its queries and the dashboards
// share this package, so that they show the same peak. The package does no I/O.
package peak

import (
	"fmt"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// Memory is how long a peak is remembered.
const Memory = 24 * time.Hour

// StartLasts is the age until which a container's delay can come from its startup.
const StartLasts = limit.Startup + delay.Window

// Range returns Memory as a duration in PromQL.
func Range() string { return fmt.Sprintf("%dd", Memory/(24*time.Hour)) }

// Counts reports whether the harm of a peak still counts. It counts until the lowest limit of the replicas is
// raised or removed, and again after a rollback. The current limit is 0 if it was removed.
func Counts(peakCores, currentCores float64) bool {
	wasRaised := currentCores > peakCores && !event.SameLimit(currentCores, peakCores)
	return currentCores > 0 && !wasRaised
}

// CountsExpr is like Counts for two PromQL expressions. A removed limit has no series, so nothing counts.
func CountsExpr(peakCores, currentCores string) string { return peakCores + " >= " + currentCores }
