package advice

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
)

func TestAFindingBeginsWithItsMeasuredFix(t *testing.T) {
	const measurement = "The JVM's GC and VM threads used 86% of all CPU time"

	for name, c := range map[string]struct {
		cgroup           string
		throttledPercent float64
		recommendedCores float64
		wantFix          bool
	}{
		"a pod":                            {throttledPercent: 70, recommendedCores: 1.1, wantFix: true},
		"a service":                        {cgroup: "/system.slice/shop.service", throttledPercent: 70, recommendedCores: 1.1, wantFix: true},
		"a service without a limit to set": {cgroup: "/system.slice/shop.service", throttledPercent: 70, recommendedCores: 0.2, wantFix: true},
		"the throttling has ended":         {recommendedCores: 1.1},
	} {
		adviceWithGC := func(percent float64) Advice {
			use := &event.QuotaUse{Samples: 200, GCPercent: percent, Groups: []event.QuotaGroup{{Kind: event.QuotaJVMGC, Percent: 90}}}
			return For(Of(event.Signal{
				Head: event.Head{Type: event.TypeCPUThrottle, Namespace: "shop", PodName: "shop", CgroupPath: c.cgroup},
				CPU:  &event.CPU{ThrottlePercentage: c.throttledPercent, CPULimit: new(0.2), RecommendedCPULimit: &c.recommendedCores, QuotaUse: use},
			}))
		}
		sufficientHeap := adviceWithGC(55)
		smallHeap := adviceWithGC(86)

		if !c.wantFix {
			assert.Equal(t, sufficientHeap, smallHeap, name)
			continue
		}

		assert.Contains(t, smallHeap.Insights[0], "Try first: "+measurement, name)
		assert.Equal(t, sufficientHeap.Insights, smallHeap.Insights[1:], name)

		assert.Equal(t, "check_heap_size", smallHeap.Recommendations[0].Action, name)
		assert.Contains(t, smallHeap.Recommendations[0].Reason, measurement, name)
		assert.Equal(t, sufficientHeap.Recommendations, append([]Recommendation(nil), smallHeap.Recommendations[1:]...), "%s: the others keep their order", name)
	}
}
