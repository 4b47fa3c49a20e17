package harm

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
)

// delayed returns the record of a replica whose requests were delayed until the given minute.
func delayed(minute int, limitCores, delaySeconds float64) v1alpha1.Replica {
	r := v1alpha1.Replica{
		LimitCores:          limitCores,
		NeededCPULimitCores: 1.1,
		Impact:              &v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: delaySeconds},
	}
	return PeakEndedAt(r, time.Date(2026, 1, 1, 12, minute, 0, 0, time.UTC))
}

// The delay covers five minutes, so it can still grow after the load has ended.
func TestAWorseDelayDoesNotEraseASaturation(t *testing.T) {
	for name, worseMinute := range map[string]int{"earlier": 5, "later": 15} {
		saturated := delayed(10, 0.4, 1.2)
		saturated.ThrottlePercentage = new(100.0)
		saturated.CPUUsageCores = new(0.4)
		worse := delayed(worseMinute, 0.4, 2.5)
		worse.CPUUsageCores = new(0.05)

		kept := PrunePeaks(RecentPeaks([]v1alpha1.Replica{saturated, worse}, PeakTime(saturated)), nil)

		assert.ElementsMatch(t, []v1alpha1.Replica{saturated, worse}, kept, name)
	}
}

func TestSaturationDoesNotEraseAMeasuredPeak(t *testing.T) {
	peaks := []v1alpha1.Replica{delayed(0, 0.4, 4)}
	current := delayed(10, 0.4, 0.08)
	current.Impact.Saturated = true
	current.Impact.QueueSeconds = 60

	assert.Equal(t, peaks, PrunePeaks(peaks, &current))
}

func TestHarmEndsWithARaiseButNotForACanary(t *testing.T) {
	all := []v1alpha1.Replica{delayed(0, 0.4, 0.5), delayed(5, 0.4, 1.2), delayed(20, 0.6, 0.17)}

	assert.Equal(t, &all[2], WorstPeak(CountingPeaks(all, new(0.6))))
}
