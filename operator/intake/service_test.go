package intake

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
)

const webService = "/apps.slice/web.service"

func serviceAlert(status, name, machine, evidence string) string {
	labels := fmt.Sprintf(`"alertname":"KernelGossip%s","namespace":%q,"workload":%q,"workload_kind":"Cgroup"`, name, machine, webService)
	return alertJSON(status, labels, fmt.Sprintf(`"evidence":%q`, evidence), started)
}

func TestEachMachineHasItsOwnFinding(t *testing.T) {
	const path = `"container":"` + webService + `"`
	const workload = `"workload":"` + webService + `","workload_kind":"Cgroup"`

	for labels, want := range map[string]struct{ machine, node string }{
		path + `,"instance":"web1:9955"`:                   {"web1", "web1"},
		path + `,"instance":"10.0.0.1:9955"`:               {"10.0.0.1", "10.0.0.1"},
		path + `,"instance":"10.0.0.1:9955","node":"web1"`: {"web1", "web1"},
		path + `,"instance":"[fd00::1]:9955"`:              {machine: "fd00::1"},
		path + `,"instance":"My machine"`:                  {machine: "My machine"},
		path + `,"instance":"localhost:9955"`:              {},
		path + `,"instance":"[::1]:9955"`:                  {},
		workload + `,"namespace":"web1.example.com"`:       {"web1.example.com", "web1.example.com"},
		workload + `,"namespace":"[fd00::1]"`:              {machine: "fd00::1"},
		workload + `,"namespace":"localhost"`:              {},

		`"id":"` + webService + `","name":"web","instance":"web1:8080"`: {"web1", "web1"}, // cAdvisor
	} {
		b := newBed(Options{HostNamespace: "own"})
		b.alerts(t, PathAlertmanager, alertJSON("firing", `"alertname":"Slow",`+labels, "", started))

		require.Len(t, b.got, 1, labels)
		got := b.got[0]
		assert.Equal(t, []string{"own", event.HostPod(want.machine, webService), want.node, webService}, []string{got.Namespace, got.PodName, got.NodeName, got.CgroupPath}, labels)
		assert.False(t, got.Alert.Workload, labels)
	}
}

func TestLimitAlertsAboutServicesUpdateTheExportersFinding(t *testing.T) {
	const slice = "/apps.slice"

	// These are parts of the alert's annotation "evidence".
	const delay = webService + "/requests_delayed=0.400 "
	lowLimitOf := func(cgroup string) string {
		return fmt.Sprintf("%[1]s/limit=0.100 %[1]s/recommended=0.500 %[1]s/throttled_5m=0.200", cgroup)
	}

	for name, c := range map[string]struct {
		status, evidence string
		wantCgroup       string // empty if the alert is ignored
	}{
		"the service's limit is too low":   {status: "firing", evidence: delay + lowLimitOf(webService), wantCgroup: webService},
		"the slice's limit is too low":     {status: "firing", evidence: delay + lowLimitOf(slice), wantCgroup: slice},
		"the alert outlasts the fix":       {status: "firing", evidence: delay},
		"the alert about the service ends": {status: "resolved", evidence: delay, wantCgroup: webService},
		"the alert about the slice ends":   {status: "resolved", evidence: delay + lowLimitOf(slice), wantCgroup: slice},
	} {
		var stored workloads
		b := newBed(Options{Workloads: &stored})
		response := b.alerts(t, PathAlertmanager, serviceAlert(c.status, "CPULimitHarmful", "web1", c.evidence))

		assert.Empty(t, stored, name)
		if c.wantCgroup == "" {
			assert.Contains(t, response, "1 ignored", name)
			continue
		}

		require.Len(t, b.got, 1, name)
		got := b.got[0]
		assert.Equal(t, event.TypeCPUThrottle, got.Type, name)
		assert.Equal(t, c.wantCgroup, got.CgroupPath, name)
		assert.Equal(t, event.HostPod("web1", c.wantCgroup), got.PodName, name)
		if !got.Resolved {
			assert.Equal(t, new(0.5), got.CPU.RecommendedCPULimit, name)
			assert.Equal(t, showsDelay, strengthOf(got), name)
		}
	}
}

func TestOtherAlertsAboutServicesAreStored(t *testing.T) {
	for _, name := range []string{"WaitingForCPU", "DroppingConnections", "ShortOfMemory", "HostTampering"} {
		b := newBed(Options{Workloads: &workloads{}})
		b.alerts(t, PathAlertmanager, serviceAlert("firing", name, "web1", ""))

		require.Len(t, b.got, 1, name)
		assert.Equal(t, &event.Alert{Name: "KernelGossip" + name}, b.got[0].Alert)
		assert.Equal(t, webService, b.got[0].CgroupPath)
	}
}
