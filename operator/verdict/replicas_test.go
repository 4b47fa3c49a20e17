package verdict_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// delayedReplica returns a replica with a finding, unless its delay is 0.
func delayedReplica(name string, cores, delaySeconds float64) verdict.Replica {
	r := verdict.Replica{Pod: podtemplate.Pod{Name: name, LimitCores: cores}}
	if delaySeconds == 0 {
		return r
	}

	r.Evidence = []v1alpha1.Observation{{Source: v1alpha1.ObservedByPods, Finding: v1alpha1.LimitTooLow, Evidence: v1alpha1.WorkloadEvidence{
		WorstPod: name, CPULimitCores: &cores, NeededCPULimitCores: new(needed), ThrottlePercentage: new(70.0),
		Requests: &v1alpha1.Requests{SlowestSeconds: &delaySeconds, SlowestThrottledSeconds: &delaySeconds},
	}}}
	r.Evidence[0].Impact = harm.None()
	if delaySeconds > delay.HarmfulSeconds {
		r.Evidence[0].Impact = delayOf(delaySeconds)
	}
	return r
}

func TestUnequalReplicas(t *testing.T) {
	type replicas = []verdict.Replica
	leader := delayedReplica("leader", 0.2, 0.9)
	standby := delayedReplica("standby", 0.2, 0)
	harmedCanary := delayedReplica("canary", 0.5, 0.06)
	resizedLeader := delayedReplica("leader", needed, 0)
	resizedLeader.Resized = true
	starting := delayedReplica("new", 0.2, 5)
	starting.Evidence[0].Evidence.StartupOnly = true

	for name, c := range map[string]struct {
		checks              []replicas // 13 hours apart
		impact, limit, pods string
	}{
		"a leader":                  {[]replicas{{standby, leader}}, "latency +900ms", "200m", "1 of 2"},
		"a canary":                  {[]replicas{{leader}, {harmedCanary, standby, leader}}, "latency +900ms", "200m", "2 of 3"},
		"only the canary is harmed": {[]replicas{{harmedCanary, standby}, {harmedCanary, standby}}, "latency +60ms", "500m", "1 of 2"},
		"an aborted canary":         {[]replicas{{harmedCanary, standby}, {leader, standby}}, "latency +900ms", "200m", "1 of 2"},
		"a starting pod":            {[]replicas{{starting, leader}}, "latency +900ms", "200m", "1 of 2"},
		"only a starting pod":       {[]replicas{{starting}}, "latency +5.0s", "200m", "1"},
		"a partial resize":          {[]replicas{{leader, standby}, {resizedLeader, standby}, {resizedLeader, standby}}, "none measured", "200m", "2"},
	} {
		in := verdict.Input{Now: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)}
		for _, in.Replicas = range c.checks {
			in.Previous, _ = workload.Next(web, in, workload.Template{CPULimitCores: new(0.2)})
			in.Now = in.Now.Add(13 * time.Hour)
		}

		s := summary.All(nil, []*v1alpha1.WorkloadWhisper{in.Previous})[0]
		assert.Equal(t, []string{c.impact, c.limit, c.pods, "1100m"}, []string{s.Columns().Impact, s.Columns().Limit, s.PodsCell(), s.SetTo}, name)
		assert.Empty(t, s.Changes, name)
	}
}

func TestARetiredRevisionHasNoFinding(t *testing.T) {
	w := newWorld(t, "Deployment", 0)
	revision := w.object()
	revision.SetOwnerReferences([]metav1.OwnerReference{{APIVersion: "serving.knative.dev/v1", Kind: "Revision", Name: "web", Controller: new(true)}})
	require.NoError(t, w.api.Update(t.Context(), revision))
	w.pass(time.Minute)

	w.check(step{(*world).deletePods, ended}, "retired")
}
