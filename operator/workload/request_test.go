package workload

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
)

func TestTheCommandsOfAGuaranteedPod(t *testing.T) {
	const (
		kept   = "kubectl set resources deployment/web -n shop -c app --limits=cpu=1200m"
		raised = kept + " --requests=cpu=1200m"
		room   = "Each pod then needs 1200m of CPU on its node, and kernel-gossip did not check the nodes."
	)
	rejectRequests := func(changes ...change.Change) podtemplate.Outcome {
		if changes[0].Request != nil {
			return podtemplate.Outcome{Rejection: "No."}
		}
		return podtemplate.Outcome{}
	}
	for name, c := range map[string]struct {
		cluster             inCluster
		first, second, says string
	}{
		"no constraint":                     {inCluster{isGuaranteed: true}, kept, raised, room},
		"an autoscaler":                     {inCluster{isGuaranteed: true, targetPercent: 60}, kept, raised, "a target of 25% instead of 60%"},
		"managed by a tool":                 {cluster: inCluster{isGuaranteed: true, manager: argoCD}, says: "add --no-keep-request"},
		"a LimitRange allows the gap":       {inCluster{isGuaranteed: true, maxRatio: 3}, kept, raised, room},
		"a LimitRange forbids the gap":      {cluster: inCluster{isGuaranteed: true, maxRatio: 1}},
		"the API server rejects the second": {cluster: inCluster{isGuaranteed: true, dryRun: rejectRequests}, first: kept},
		"Burstable":                         {first: kept},
	} {
		t.Run(name, func(t *testing.T) {
			report := low(t)
			w := c.cluster.advise(report)
			r := w.Status.Recommendations[0]
			second := ptr.Deref(r.StayGuaranteed, v1alpha1.StayGuaranteed{})

			assert.Equal(t, []string{c.first, c.second}, []string{r.Command, second.Command})
			assert.Contains(t, second.Reason, c.says)
			assert.Equal(t, c.cluster.isGuaranteed && c.cluster.maxRatio != 1, strings.Contains(r.Reason, "becomes Burstable"), r.Reason)
			assert.Equal(t, c.cluster.maxRatio == 1, strings.Contains(r.Warnings, room), r.Warnings)

			report.Unverified = true
			w = c.cluster.advise(report)
			r = w.Status.Recommendations[0]
			assert.Empty(t, r.Command+r.SourceCommand+ptr.Deref(r.StayGuaranteed, v1alpha1.StayGuaranteed{}).Command)
		})
	}
}

func TestARatioCapsTheLimitInsteadOfRaisingTheRequest(t *testing.T) {
	w := inCluster{maxRatio: 4}.advise(low(t))

	all := w.Status.Recommendations
	require.Len(t, all, 2)
	assert.True(t, strings.HasSuffix(all[0].Command, "--limits=cpu=1000m"), all[0].Command)
	assert.True(t, strings.HasSuffix(all[1].Command, "--requests=cpu=500m"), all[1].Command)
}
