package store

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
)

// Unless a case changes it, the report is about a limit of 4 cores where 1300m was enough for a week.
func TestLowering(t *testing.T) {
	const (
		small = "{limits: {cpu: 4, memory: 1Gi}, requests: {cpu: 100m, memory: 1Gi}}"
		large = "{limits: {cpu: 4}, requests: {cpu: 2}}"
		limit = "--limits=cpu=1300m"
	)
	type evidence = v1alpha1.WorkloadEvidence
	for name, c := range map[string]struct {
		resources string
		finding   v1alpha1.Finding
		change    func(*evidence)
		flags     []string
		says      string
	}{
		"a week":                {resources: small, flags: []string{limit}, says: "CPU count falls from 4 to 2"},
		"a day":                 {resources: small, change: func(e *evidence) { e.WeekCovered, e.ObservedHours = false, new(25.0) }, says: "covers 25 hours instead of a week"},
		"an older rule's alert": {resources: small, change: func(e *evidence) { e.WeekCovered = false }, says: "retention of 8 days"},
		"requests after a day": {resources: small, finding: v1alpha1.LimitTooLow, flags: []string{"--limits=cpu=5000m"}, says: "covers 25 hours", change: func(e *evidence) {
			e.WeekCovered, e.ObservedHours, e.NeededCPULimitCores = false, new(25.0), new(5.0)
			e.NeededCPURequestCores, e.NeededMemoryRequestBytes, e.MemoryLimitHits = new(0.01), new(1e8), new(int64(0))
		}},
		"the floor of a request": {resources: large, finding: v1alpha1.LimitTooLow, flags: []string{"--limits=cpu=5000m", "--requests=cpu=1200m"}, says: "with a request below 1200m",
			change: func(e *evidence) {
				e.NeededCPULimitCores, e.NeededCPURequestCores, e.CPUWaitPercentage = new(5.0), new(0.078), new(6.0)
			}},
		"the floor of a limit": {resources: large, flags: []string{"--limits=cpu=1600m --requests=cpu=1600m"}, says: "with a request below 1600m",
			change: func(e *evidence) { e.CPUWaitPercentage = new(8.0) }},
		"an unknown wait":                     {resources: large, flags: []string{"--limits=cpu=2000m"}, says: "unknown whether the container waits", change: func(e *evidence) { e.CPUWaitPercentage = nil }},
		"an unknown wait in a Guaranteed pod": {resources: fourCPUs, says: "The CPU limit stays 4000m", change: func(e *evidence) { e.CPUWaitPercentage = nil }},
	} {
		t.Run(name, func(t *testing.T) {
			r := needing(t, lowering(0))
			if c.finding != "" {
				r.Finding = c.finding
			}
			if c.change != nil {
				c.change(&r.Evidence)
			}
			w := clusterWith(t, []string{web(app(c.resources))}, "", nil).sendWorkload(r)
			var flags []string
			text := strings.Join(w.Spec.Insights, " ")
			for _, r := range w.Status.Recommendations {
				flags, text = append(flags, flagsOf(r)), text+" "+r.Reason
			}
			assert.Equal(t, c.flags, flags, text)
			assert.Contains(t, text, c.says)
			assert.Equal(t, c.flags != nil, w.Status.Patch != "")
		})
	}
}

func TestAnEnvironmentVariableFromALowerLimitIsMentioned(t *testing.T) {
	for divisor, warns := range map[string]bool{"1m": true, "1": false} {
		spec := "containers: [{name: app, resources: {limits: {cpu: 900m}, requests: {cpu: 100m}}, env: [{name: CPU, valueFrom: {resourceFieldRef: {resource: limits.cpu, divisor: " + divisor + "}}}]}]"
		w := clusterWith(t, []string{web(spec)}, "", nil).sendWorkload(needing(t, func(r *weekOf) {
			r.Finding, r.Evidence.CPULimitCores, r.Evidence.NeededCPULimitCores = v1alpha1.LimitTooHigh, new(0.9), new(0.3)
		}))
		assert.Equal(t, warns, strings.Contains(w.Status.Recommendations[0].Reason, "Warning"), divisor)
	}
}
