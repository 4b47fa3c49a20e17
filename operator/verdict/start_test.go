package verdict_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

func TestNewerEvidenceReplacesADelayFromTheStart(t *testing.T) {
	started := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	delayed := func(pod string, minute int, seconds float64) v1alpha1.Replica {
		found := &v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: seconds, LowerBound: true}
		r := v1alpha1.Replica{Pod: pod, LimitCores: 0.01, ThrottlePercentage: new(20.0), NeededCPULimitCores: 0.06, Impact: found}
		return harm.PeakEndedAt(r, started.Add(time.Duration(minute)*time.Minute))
	}

	var (
		idle       = v1alpha1.WorkloadEvidence{ThrottlePercentage: new(0.0)}
		unmeasured = v1alpha1.WorkloadEvidence{ThrottlePercentage: new(15.0)}
		mild       = v1alpha1.WorkloadEvidence{
			ThrottlePercentage:             new(15.0),
			ThrottleDelayLowerBoundSeconds: new(0.02),
			Requests:                       &v1alpha1.Requests{PerSecond: 50, BelowThreshold: true},
		}
	)
	noHarm := harm.Cell(harm.None())

	for name, c := range map[string]struct {
		peaks   []v1alpha1.Replica
		current v1alpha1.WorkloadEvidence
		want    string
	}{
		"a delay below the threshold":  {[]v1alpha1.Replica{delayed("dns-0", 1, 0.1)}, mild, noHarm},
		"throttling without a delay":   {[]v1alpha1.Replica{delayed("dns-0", 1, 0.1)}, unmeasured, noHarm},
		"a later and smaller peak":     {[]v1alpha1.Replica{delayed("dns-0", 1, 0.1), delayed("dns-0", 14, 0.04)}, idle, "latency +40ms or more (past)"},
		"no load since the start":      {[]v1alpha1.Replica{delayed("dns-0", 1, 0.1)}, idle, "latency +100ms or more (past)"},
		"a surge soon after the start": {[]v1alpha1.Replica{delayed("dns-0", 3, 0.1)}, mild, "latency +100ms or more (past)"},
		"a peak after the start":       {[]v1alpha1.Replica{delayed("dns-0", 12, 0.1)}, mild, "latency +100ms or more (past)"},
		"a peak before a restart":      {[]v1alpha1.Replica{delayed("dns-0", -3, 0.1)}, mild, "latency +100ms or more (past)"},
		"a peak of an unknown pod":     {[]v1alpha1.Replica{delayed("dns-1", 3, 0.1)}, mild, "latency +100ms or more (past)"},
	} {
		previous := &v1alpha1.WorkloadWhisper{}
		previous.Status.Peaks = c.peaks
		c.current.CPULimitCores = new(0.01)
		c.current.NeededCPULimitCores = new(0.04)

		dns := withEvidence(delayedReplica("dns-0", 0.01, 0.001), func(o *v1alpha1.Observation) { o.Evidence = c.current })
		dns.Started = started

		v := verdict.Decide(verdict.Input{Now: started.Add(20 * time.Minute), Previous: previous, Replicas: []verdict.Replica{dns}})

		assert.Equal(t, c.want, harm.Cell(v.Impact), name)
	}
}
