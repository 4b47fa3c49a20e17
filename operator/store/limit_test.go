package store

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

// reportOn returns an exporter's report on a pod of Deployment web, with a limit of 500m.
func reportOn(pod string, recommended float64) event.Signal {
	s := about(pod)
	s.WorkloadName, s.WorkloadKind, s.Reporter = "web", "Deployment", "exporter"
	s.CPU = &event.CPU{ThrottlePercentage: 82, CPULimit: new(0.5), RecommendedCPULimit: &recommended, QOSClass: "Burstable"}
	return s
}

// The replicas get the same limit. In each case, a report that recommends 700m follows the report
// of another replica.
func TestReplicasHaveOneLimit(t *testing.T) {
	for name, c := range map[string]struct {
		change func(first, second *event.Signal)
		want   string
	}{
		"another replica needs more":      {func(_, _ *event.Signal) {}, "2000m"},
		"it has no recommended limit yet": {func(_, s *event.Signal) { s.CPU.RecommendedCPULimit = nil }, "2000m"},
		"another replica needs less":      {func(s, _ *event.Signal) { s.CPU.RecommendedCPULimit = new(0.6) }, "700m"},
		"another container":               {func(s, _ *event.Signal) { s.ContainerName = "proxy" }, "700m"},
		"another workload":                {func(s, _ *event.Signal) { s.WorkloadKind = "StatefulSet" }, "700m"},
		"no workload":                     {func(a, b *event.Signal) { a.WorkloadName, b.WorkloadName = "", "" }, "700m"},
		"an unknown sender":               {func(s, _ *event.Signal) { s.Reporter = "" }, "700m"},
		"an unverified sender":            {func(a, b *event.Signal) { a.Unverified, a.Reporter, b.Reporter = true, "", "" }, "700m"},
	} {
		t.Run(name, func(t *testing.T) {
			first, second := reportOn("web-0", 2), reportOn("web-1", 0.7)
			c.change(&first, &second)

			b := clusterWithReplicas(t, 2)
			_, err := b.ReconcileWorkload(t.Context(), finding.ContainerIn(b.send(first, second)))
			require.NoError(t, err)
			w := b.whisper("web-1-kw")
			_, err = b.ShareLimit(t.Context(), w)
			require.NoError(t, err)

			assert.Equal(t, v1alpha1.Columns{Impact: "none measured", Throttled: "82%", Limit: "500m", SetTo: c.want}, w.Status.Columns)
			assert.Equal(t, second.CPU.RecommendedCPULimit, w.Spec.Evidence.RecommendedCPULimitCores, "the evidence keeps the pod's own limit")
		})
	}
}

func TestReplicasFollowTheirWorkload(t *testing.T) {
	b := inDirectory(t)
	b.send(reportOn("web-0", 0.7), reportOn("web-1", 1))
	b.takeEvents()
	follows := func(want string, events int) {
		t.Helper()
		require.NoError(t, b.directory.Reconcile(t.Context(), finding.Retention{}))
		for _, name := range []string{"web-0-kw", "web-1-kw"} {
			assert.Equal(t, want, b.whisper(name).Status.Columns.SetTo, name)
		}
		assert.Len(t, b.takeEvents(), events)
	}
	report := func(r weekOf) {
		b.sendWorkload(r)
		b.takeEvents()
	}
	report(tooLow(t))
	follows("1200m", 2)
	assert.Equal(t, "1200m", b.send(reportOn("web-1", 1)).Status.Columns.SetTo)
	follows("1200m", 0)

	raised := reportOn("web-1", 2)
	raised.CPU.CPULimit = new(1.2)
	assert.Equal(t, "2000m", b.send(raised).Status.Columns.SetTo, "the workload's limit was not enough")
}
