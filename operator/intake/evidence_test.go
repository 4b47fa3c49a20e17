package intake

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

const harmedService = `"alertname":"KernelGossipCPULimitHarmful","namespace":"web1","workload":"/web.service","workload_kind":"Cgroup"`

// serviceEvidence returns the annotation with the given values of harmedService.
func serviceEvidence(values string) string {
	return `"evidence":"/web.service/` + strings.Join(strings.Fields(values), " /web.service/") + `"`
}

func TestValuesOfAHarmedService(t *testing.T) {
	for evidence, want := range map[string]*event.CPU{
		"":                                {},
		"limit=NaN later=1":               {},
		"limit=0.25 recommended=0.2":      {CPULimit: new(0.25)},
		"reported_cores=0 queued=1.8":     {ReportedCPUUsage: new(0.0), QueueSeconds: new(1.8)},
		"limit=0.25 recommended=2 step=1": {CPULimit: new(0.25), RecommendedCPULimit: new(2.0)},
		"limit=0.25 recommended=1 step=1": {CPULimit: new(0.25), RecommendedCPULimit: new(1.0), RecommendedIsStep: true},

		"limit=0":   nil,
		"queued=60": nil,
		"limit":     nil,
	} {
		b := newBed(Options{})
		response := b.alerts(t, PathAlertmanager, alertJSON("firing", harmedService, serviceEvidence("work_delayed=0.1 throttled_5m=0.22 "+evidence), started))
		if want == nil {
			assert.Contains(t, response, "1 invalid", evidence)
			continue
		}

		want.ThrottlePercentage = 22
		want.PeriodSeconds = 300
		require.Len(t, b.got, 1, evidence)
		assert.Equal(t, want, b.got[0].CPU, evidence)
		assert.Equal(t, "latency +100ms or more", harm.Cell(harm.OfAlert(b.got[0].Values)))
	}
}

func TestAThrottlingAlertDoesNotEraseADelay(t *testing.T) {
	latency := alertJSON("firing", harmedService, serviceEvidence("work_delayed=0.1 throttled_5m=0.22"), started)
	ended := strings.Replace(latency, "firing", "resolved", 1)
	withoutDelay := alertJSON("firing", harmedService, serviceEvidence("throttled_5m=0.22"), started)
	hidden := strings.Replace(harmedService, "CPULimitHarmful", "MetricsLie", 1)
	newer := alertJSON("firing", hidden, figure, strings.Replace(started, "11:30", "11:40", 1))

	b := newBed(Options{})
	for _, step := range []struct {
		name, group string
		alerts      []string
		hasDelay    bool
	}{
		{"both fire", "a", []string{latency, newer}, true},
		{"another group repeats the throttling", "b", []string{newer}, true},
		{"the latency alert is silenced", "a", []string{newer}, false},
		{"the silence ends", "a", []string{newer, latency}, true},
		{"the delay ends", "a", []string{withoutDelay}, false},
		{"the delay returns", "a", []string{latency}, true},
		{"the latency alert ends", "a", []string{ended, newer}, false},
	} {
		b.post(t, PathAlertmanager, `{"version":"4","groupKey":"`+step.group+`","alerts":[`+strings.Join(step.alerts, ",")+`]}`)

		last := b.got[len(b.got)-1]
		assert.False(t, last.Resolved, step.name)
		assert.Equal(t, step.hasDelay, harm.OfAlert(last.Values) != nil, step.name)
	}
}
