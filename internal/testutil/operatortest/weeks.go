package operatortest

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	poll "github.com/kernel-gossip/kernel-gossip/operator/prometheus"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// Store is a store in a cluster or in a directory.
type Store interface {
	UseWeeks(store.Weeks)
	ReconcileWorkload(context.Context, finding.Container) (time.Duration, error)
}

// Poll reads the workloads' metrics from Prometheus, and updates the findings whose values have changed.
func Poll(t *testing.T, p *poll.Poller, s Store) {
	s.UseWeeks(p.Week)
	p.Poll(t.Context(), func(c finding.Container) {
		_, err := s.ReconcileWorkload(t.Context(), c)
		require.NoError(t, err)
	})
}

// StoreWeek updates a finding as if Prometheus had shown a problem at the limit in the evidence.
func StoreWeek(t *testing.T, s Store, id workload.ID, problem v1alpha1.Finding, e v1alpha1.WorkloadEvidence) {
	week := &verdict.Week{ReadAt: time.Now(), Kind: id.Kind, Evidence: e, MayLower: problem == v1alpha1.LimitTooHigh}
	if !week.MayLower {
		week.CostlyCores = *e.CPULimitCores
	}
	s.UseWeeks(func(finding.Container) *verdict.Week { return week })

	_, err := s.ReconcileWorkload(t.Context(), finding.Container{Workload: id.Ref(), Name: id.Container})
	require.NoError(t, err)
}
