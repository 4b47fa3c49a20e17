package intake

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

func workloadAlert(status, name, kind, evidence string) string {
	labels := fmt.Sprintf(`"alertname":"KernelGossip%s","namespace":"shop","workload":"web","workload_kind":%q`, name, kind)
	return alertJSON(status, labels, fmt.Sprintf(`"evidence":%q`, evidence), started)
}

func TestLimitAlertsBecomeReports(t *testing.T) {
	type report struct {
		container      string
		cores, percent float64
		step, unknown  bool
	}
	for evidence, want := range map[string][]report{
		"": {{unknown: true}},
		"app/recommended=1.100 app/throttled=0.350": {{container: "app", cores: 1.1, percent: 35}},
		"app/recommended=1.100 log/step=0.400":      {{container: "app", cores: 1.1}, {container: "log", cores: 0.4, step: true}},
		"/recommended=2.100 app/work_delayed=0.050": {{cores: 2.1}},
		"app/restarted=1798520000.000":              {{container: "app"}},
		"app/recommended=NaN":                       {{container: "app"}},

		"app/recommended=1100m": nil,
		"app/recommended=-1":    nil,
		"app/throttled=35":      nil,
		"My_App/recommended=1":  nil,
		"recommended=1":         nil,
	} {
		var stored workloads
		response := newBed(Options{Workloads: &stored}).alerts(t, PathAlertmanager, workloadAlert("firing", "CPULimitHarmful", "Deployment", evidence))

		var got []report
		for _, r := range stored {
			e := r.Evidence
			got = append(got, report{r.Container, ptr.Deref(e.NeededCPULimitCores, 0), ptr.Deref(e.ThrottlePercentage, 0), e.RecommendedIsStep, r.UnknownContainer})
		}
		assert.ElementsMatch(t, want, got, evidence)
		if want == nil {
			assert.Contains(t, response, "1 invalid", evidence)
		}
	}
}

// When the warning replaces the info alert, the finding must not end in between.
func TestAReplacedAlertEndsAfterItsSuccessorBegins(t *testing.T) {
	var stored workloads
	b := newBed(Options{Workloads: &stored})
	b.alerts(t, PathAlertmanager, workloadAlert("firing", "CPULimitLow", "Deployment", "app/recommended=1"))
	b.alerts(t, PathAlertmanager, workloadAlert("resolved", "CPULimitLow", "Deployment", "outdated"), workloadAlert("firing", "CPULimitHarmful", "Deployment", "app/recommended=1"))

	var got []string
	for _, r := range stored {
		got = append(got, fmt.Sprint(r.Alert, " ", r.Firing))
	}
	assert.Equal(t, []string{"KernelGossipCPULimitLow true", "KernelGossipCPULimitHarmful true", "KernelGossipCPULimitLow false"}, got)
}

func TestOtherAlertsOfTheSetAreExplained(t *testing.T) {
	for name, kind := range map[string]string{
		"WaitingForCPU": "Deployment", "DroppingConnections": "StatefulSet", "ShortOfMemory": "CronJob", "HostTampering": "DaemonSet", "CPULimitHarmful": "Pod",
	} {
		var stored workloads
		b := newBed(Options{Workloads: &stored})
		b.alerts(t, PathAlertmanager, workloadAlert("firing", name, kind, ""))

		require.Len(t, b.got, 1, name)
		assert.Equal(t, &event.Alert{Name: "KernelGossip" + name, Workload: kind != "Pod"}, b.got[0].Alert)
		assert.Empty(t, stored, name)
	}
}

func FuzzLimitEvidence(f *testing.F) {
	f.Add("app/recommended=1.100 app/throttled=0.350 /step=2")
	f.Fuzz(func(t *testing.T, text string) {
		all, _ := parseLimitEvidence(text)
		assert.LessOrEqual(t, len(all), maxAlertContainers)
		for _, e := range all {
			assert.InDelta(t, 50, ptr.Deref(e.ThrottlePercentage, 0), 50)
			assert.InDelta(t, workload.MaxCores/2, ptr.Deref(e.NeededCPULimitCores, 0), workload.MaxCores/2)
		}
	})
}
