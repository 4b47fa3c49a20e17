package summary

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

func TestNoFindingCallsALimitEnoughAfterAThrottledExit(t *testing.T) {
	const enough, unknown = "^The CPU limit of container app is enough", "^It is unknown whether"

	change := v1alpha1.WorkloadChange{FromCores: 0.2, LimitCores: 1.1, MeasuredPercentage: new(0.2)}
	raised := ofWorkload(v1alpha1.LimitTooLow, v1alpha1.Resolved, "1100m", change)
	tooHigh := ofWorkload(v1alpha1.LimitTooHigh, v1alpha1.Active, "")
	tooHigh[0].Status.Recommendations = nil

	for name, c := range map[string]struct {
		workloads        []*v1alpha1.WorkloadWhisper
		limitAtExit      float64
		throttledPercent float64
		want             string
	}{
		"throttled at the raised limit":   {raised, 1.1, 88, unknown},
		"throttled at the earlier limit":  {raised, 0.2, 88, enough},
		"unthrottled at the raised limit": {raised, 1.1, 0, enough},
		"throttled at a high limit":       {tooHigh, 0.2, 88, unknown},
		"unthrottled at a high limit":     {tooHigh, 0.2, 0, enough},
	} {
		exit := ofPod(Restart, "a", c.limitAtExit, nil)
		exit.Spec.Evidence.Values["exit_code"] = 1
		exit.Spec.Evidence.Values["final_throttled_percent"] = c.throttledPercent

		s := All([]*v1alpha1.KernelWhisper{exit}, c.workloads)[0]
		assert.Regexp(t, c.want, s.LimitHeadline(), name)
	}
}
