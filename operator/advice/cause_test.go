package advice

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
)

// Eight threads run on two CPUs at a limit of 200m. Their waits for each other add up to more than
// the throttled time, but throttling must still rank first.
func TestThrottlingRanksAboveSelfContention(t *testing.T) {
	s := event.Signal{
		Head:   event.Head{Type: event.TypeAlert, Namespace: "shop", PodName: "web-0", ContainerName: "app"},
		Values: map[string]float64{"covered_seconds": 7, "runqueue_wait_seconds": 3.3, "runqueue_wait_percent": 90},
	}
	s.Contention.CPUTakenBy = []event.Neighbour{{Name: "shop/web-0/app", WaitPercent: 37}}
	s.Contention.CPUWaitGroups = &event.WaitGroups{OwnPercent: 37}
	f := Of(s)
	e := &f.Evidence
	e.ThrottlePercentage, e.ThrottledSeconds, e.PeriodSeconds, e.ActualCPUCores = new(83.0), new(2.8), new(7.0), new(0.06)
	causes := Causes(f)
	require.Len(t, causes, 2)
	assert.Equal(t, []string{ByLimit, ByNeighbour}, []string{causes[0].Name, causes[1].Name}, "its own threads did not cause most of the waiting")
	assert.Equal(t, ReduceParallelism, causes[1].Recommendations[0].Action)
	for _, sentence := range causes[1].Insights {
		assert.NotContains(t, causes[0].Insights, sentence)
	}
}

func TestAnAlertHasNoLimitOfItsOwn(t *testing.T) {
	f := Finding{Namespace: "shop"}
	f.AlertName, f.PodName, f.ContainerName = "CPUThrottlingHigh", "web-0", "app"
	f.Evidence = v1alpha1.Evidence{
		ThrottlePercentage: new(40.0), CPULimitCores: new(0.3), QOSClass: "Burstable", Values: map[string]float64{"window_seconds": 600, "covered_seconds": 600},
	}
	a := For(f)

	assert.Nil(t, v1alpha1.ForCPULimit(a.Recommendations))
	assert.Contains(t, a.Insights, alertJustifiesNoLimit)
	assert.NotContains(t, fmt.Sprint(a.Insights, a.Recommendations), "kubectl gossip", "show refers to this finding")
}

func TestTheCurrentRequestIsNotRecommended(t *testing.T) {
	for request, want := range map[float64]bool{0.005: true, 0.01: false, 0.02: false} {
		f := Finding{Namespace: "shop"}
		f.AlertName, f.PodName, f.ContainerName = "CPUThrottlingHigh", "web-0", "proxy"
		f.Evidence = v1alpha1.Evidence{
			ThrottlePercentage: new(40.0), CPULimitCores: new(0.02), ActualCPUCores: new(0.0095), CPURequestCores: &request,
			Values: map[string]float64{"window_seconds": 600, "covered_seconds": 600},
		}

		a := For(f)
		assert.Equal(t, want, a.hasAction(ReviewResourceRequests), request)
	}
}
