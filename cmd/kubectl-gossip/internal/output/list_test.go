package output

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/source"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

func TestQueuedWorkIsCountedApartFromHarm(t *testing.T) {
	row := func(name string, impact v1alpha1.Impact) *source.Workload {
		w := &source.Workload{}
		w.Name = name
		w.Impact = &impact
		return w
	}
	delayed := v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests}
	queued := v1alpha1.Impact{Type: v1alpha1.ImpactQueuedWork}

	rows := []*source.Workload{row("web", delayed), row("web", queued), row("dns", queued)}
	assert.Equal(t, " Harm was measured in 1 workload. Work queued in 1 more.", describeHarmed(rows))
}
