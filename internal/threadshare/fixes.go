package threadshare

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

const (
	// At reliableSamples, the standard error of a share is at most noisePercent.
	reliableSamples = 100
	noisePercent    = 5
	// minProbePercent is high, because removing a probe with a third of the CPU time did not
	// reduce the throttling of an overloaded server.
	minProbePercent = 50
	// minGCPercent is high, because a JVM that allocates heavily can spend half of its CPU time on
	// an ample heap.
	minGCPercent = 70
)

// IsReliable reports whether a result has enough samples for advice. The result may be nil.
func IsReliable(use *v1alpha1.QuotaUse) bool { return use != nil && use.Samples >= reliableSamples }

// Fixes returns alternatives to a higher CPU limit, based on what used the CPU quota. use may be nil.
func Fixes(use *v1alpha1.QuotaUse) cheaper.List {
	if !IsReliable(use) || len(use.Groups) == 0 {
		return nil
	}

	switch {
	case use.ProbePercent >= minProbePercent:
		text := fmt.Sprintf("The %s probe's command used %.0f%% of the CPU time. Use a cheaper command, or a TCP, HTTP or gRPC probe.",
			cmp.Or(strings.Join(use.Probes, " or "), "exec"), use.ProbePercent)
		return cheaper.List{{Kind: cheaper.Probe, Text: text}}
	case use.GCPercent >= minGCPercent && largestGroup(use).Kind == event.QuotaJVMGC:
		text := fmt.Sprintf("The JVM's GC and VM threads used %.0f%% of all CPU time. Check whether the heap is too small (-Xmx).", use.GCPercent)
		return cheaper.List{{Kind: cheaper.Heap, Text: text}}
	}

	return nil
}

// Update returns the result to store. It keeps the stored result if the latest result is missing, or
// differs only by noise. Both arguments may be nil.
func Update(stored, latest *v1alpha1.QuotaUse) *v1alpha1.QuotaUse {
	if stored == nil || latest == nil {
		return cmp.Or(latest, stored)
	}

	sameFixes := slices.EqualFunc(Fixes(stored), Fixes(latest), func(a, b cheaper.Fix) bool { return a.Kind == b.Kind })
	sameShares := slices.EqualFunc(stored.Groups, latest.Groups, func(a, b v1alpha1.QuotaGroup) bool {
		return a.Kind == b.Kind && a.Name == b.Name && math.Abs(a.Percent-b.Percent) < noisePercent
	})
	if sameFixes && sameShares && IsReliable(stored) == IsReliable(latest) {
		return stored
	}

	return latest
}
