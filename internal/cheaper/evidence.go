package cheaper

import (
	"fmt"
	"math"
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

const (
	// AtLimitShare is the share of the limit from which the usage counts as being at the limit.
	AtLimitShare = 0.9
	// MinEarlier is how long the earlier usage must have been measured.
	MinEarlier = 10 * time.Minute

	// The usage must have grown by riseFactor to suggest a profile.
	riseFactor = 3
	// Threads must be ready on parallelFactor times as many CPUs as the limit allows.
	parallelFactor = 3
	// minThreads is the lowest number of threads to suggest. With one thread, requests wait behind background work.
	minThreads = 2
)

// Evidence is what is known about a throttled container. All values are in cores, and 0 if they are unknown.
type Evidence struct {
	Limit float64
	// ReadyCPUs is the number of CPUs on which threads were ready to run in throttled periods.
	ReadyCPUs float64
	// RecentUsage is the usage of one replica. EarlierUsage is nil if it is unknown.
	RecentUsage  float64
	EarlierUsage *float64
	// RequestWithoutLimit is the CPU request to keep. It is set only if the limit may be removed.
	RequestWithoutLimit float64
}

// Fixes returns the fixes that the evidence supports.
func (e Evidence) Fixes() List {
	if e.Limit <= 0 {
		return nil
	}

	var fixes List
	if e.usageRoseToLimit() {
		fixes = fixes.With(Fix{Profile, fmt.Sprintf("The usage rose from %s to %s, and is now at the limit. "+
			"Unless the load rose as much, take a CPU profile before you raise the limit.", limit.Format(*e.EarlierUsage), limit.Format(e.RecentUsage))})
	}
	if e.hasManyThreads() {
		fixes = fixes.With(Fix{Threads, fmt.Sprintf("Threads were ready to run on about %.0f CPUs, but the limit is %s. "+
			"Fewer threads may help, so try %.0f, or 1 for OpenBLAS and OpenMP.", math.Round(e.ReadyCPUs), limit.Format(e.Limit), e.threadsToTry())})
	}
	if e.RequestWithoutLimit > 0 {
		fixes = fixes.With(Fix{RemoveLimit, fmt.Sprintf("Remove the limit if your policies allow it. Keep the %s request.", limit.Format(e.RequestWithoutLimit))})
	}

	return fixes
}

// SuggestedValue returns the value that a finding stores with a fix, or "". It has no variable's name,
// because the container's runtime is unknown.
func (e Evidence) SuggestedValue(kind Kind) string {
	if kind != Threads {
		return ""
	}
	return fmt.Sprintf("%.0f", e.threadsToTry())
}

func (e Evidence) threadsToTry() float64 { return max(minThreads, math.Floor(e.Limit)) }

func (e Evidence) usageRoseToLimit() bool {
	atLimit := e.RecentUsage >= AtLimitShare*e.Limit
	farLowerBefore := e.EarlierUsage != nil && *e.EarlierUsage <= e.RecentUsage/riseFactor

	return atLimit && farLowerBefore
}

// hasManyThreads reports whether threads were ready on far more CPUs than the limit allows. It rounds the
// CPUs, so that the helpers of two busy threads don't count.
func (e Evidence) hasManyThreads() bool {
	cpus := math.Round(e.ReadyCPUs)
	return cpus > minThreads && cpus >= parallelFactor*e.Limit
}
