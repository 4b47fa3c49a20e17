package summary

import (
	"testing"

	"github.com/stretchr/testify/assert"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
)

func TestTheNextCauseOfSlowRequests(t *testing.T) {
	const slow = "The CPU limit no longer explains the slow requests."

	for name, c := range map[string]struct {
		slowest, delay float64
		waitCores      *float64
		want           string
	}{
		"the fix worked":           {0.12, 0, new(0.3), ""},
		"the limit still delays":   {0.9, 0.7, new(0.3), ""},
		"waiting for a CPU":        {0.9, 0, new(0.3), slow + " The container waits for a CPU in 75% of its runnable time, so raise its CPU request, or move it to a quieter node."},
		"slower without waiting":   {2, 0, new(0.01), slow + " The container hardly waits for a CPU, so check the application and its backends."},
		"the waiting is not known": {0.9, 0, nil, slow},
	} {
		var change v1alpha1.WorkloadChange
		change.Before = v1alpha1.Performance{SlowestRequestsSeconds: new(1.0), DelaySeconds: new(0.9)}
		change.After = v1alpha1.Performance{SlowestRequestsSeconds: &c.slowest, DelaySeconds: &c.delay, CPUUsageCores: new(0.1), CPUWaitCores: c.waitCores}

		assert.Equal(t, c.want, describeNextCause(change), name)
	}
}
