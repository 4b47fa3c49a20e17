package replica

import (
	"testing"

	"github.com/stretchr/testify/assert"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

func TestIsRepresentative(t *testing.T) {
	peak := v1alpha1.Load{RequestsPerSecond: 100, CPUUsageCores: 0.35}
	for name, c := range map[string]struct {
		limit, rate, usage float64
		peak               v1alpha1.Load
		unmeasured         int64
		want               bool
	}{
		"the recommended limit near the peak": {1.1, 70, 0.25, peak, 0, true},
		"the recommended limit at night":      {1.1, 3, 0.02, peak, 0, false},
		"a replica is missing":                {1.1, 100, 0.35, peak, 1, false},
		"only the usage is known":             {1.1, 0, 0.35, peak, 0, true},
		"the load is unknown":                 {1.1, 0, 0, peak, 0, false},
		"a lower limit near the peak":         {0.6, 70, 0.25, peak, 0, false},
		"a lower limit at the peak":           {0.6, 100, 0.35, peak, 0, true},
		"a lower limit and an unknown peak":   {0.6, 100, 0.35, v1alpha1.Load{}, 0, false},
	} {
		change := v1alpha1.WorkloadChange{LimitCores: c.limit, RecommendedCores: 1.1, PeakLoad: c.peak, UnmeasuredReplicas: c.unmeasured}
		change.After = v1alpha1.Performance{RequestsPerSecond: &c.rate, CPUUsageCores: &c.usage}
		assert.Equal(t, c.want, IsRepresentative(change), name)
	}
}
