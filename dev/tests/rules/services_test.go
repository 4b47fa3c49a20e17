package rules_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	promrules "github.com/prometheus/prometheus/rules"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

// hostCgroup is a cgroup on a machine without Kubernetes.
type hostCgroup struct {
	machine, path string
	serves        bool
	harms         []modeledHarm
	unlimited     bool
	cpus          float64            // of the machine; 0 if unknown
	gauges        map[string]float64 // further or other values, by metric
}

// scrapeCgroup adds the series of a replica, with the labels that the exporter gives to a cgroup.
func (s *simulation) scrapeCgroup(c hostCgroup) {
	if c.cpus > 0 {
		s.set("node_cpus", c.cpus, "instance", c.machine+":9955")
	}

	oneMinute := simulation{current: map[string]promql.Sample{}}
	r := replica{serves: c.serves, harms: c.harms}
	oneMinute.scrape(r, minute)
	for metric, value := range c.gauges {
		oneMinute.set(metric, value, r.labels()...)
	}

	for _, sample := range oneMinute.current {
		name := strings.TrimPrefix(sample.Metric.Get(model.MetricNameLabel), "kernel_gossip_")
		needsLimit := strings.Contains(name, "limit") || strings.Contains(name, "periods")
		if c.unlimited && needsLimit {
			continue
		}

		series := labels.NewBuilder(sample.Metric).Del(model.MetricNameLabel)
		series.Set("namespace", c.machine).Set("container", c.path).Set("instance", c.machine+":9955")
		if name == "container_info" || name == "requests_harmful_delay_seconds" {
			series.Set("workload", c.path).Set("workload_kind", owner.ServiceKind)
		}
		var pairs []string
		series.Labels().Range(func(l labels.Label) { pairs = append(pairs, l.Name, l.Value) })

		if isCounter := strings.HasSuffix(name, "_total") || strings.HasSuffix(name, "_sum"); isCounter {
			s.increase(name, sample.F, pairs...)
		} else {
			s.set(name, sample.F, pairs...)
		}
	}
}

func TestServicesGetTheRecommendedAlerts(t *testing.T) {
	delayed := []modeledHarm{requestsDelayed}
	container := "/system.slice/docker-0123456789ab" + strings.Repeat("c", 52) + ".scope"
	podman := "/machine.slice/libpod-ba9876543210" + strings.Repeat("c", 52) + ".scope"
	isStep := map[string]float64{"cpu_recommended_limit_is_step": 1}
	const tunnel = `/system.slice/system-openvpn\x2dserver.slice/openvpn-server@a.service`
	cgroups := []hostCgroup{
		{machine: "web1", path: "/system.slice/web.service", serves: true, harms: delayed},
		{machine: "web1", path: container, serves: true, harms: delayed, cpus: 2},
		{machine: "web1", path: podman, serves: true, harms: delayed},
		{machine: "small", path: container, serves: true, harms: delayed, cpus: 1, gauges: isStep},
		{machine: "small", path: "/system.slice/web.service", serves: true, harms: delayed},
		{machine: "unknown", path: container, serves: true, harms: delayed},
		{machine: "web1", path: tunnel, serves: true, harms: delayed},
		{machine: "web1", path: "/$(reboot).service", serves: true, harms: delayed},
		{machine: "web1", path: "/apps.slice/apps-a.slice/api.service", serves: true, harms: delayed, unlimited: true},
		{machine: "web1", path: "/system.slice/starved.service", serves: true, harms: []modeledHarm{starved}},
		{machine: "web1", path: "/system.slice/leak.service", harms: []modeledHarm{memoryStalled}},

		// Without clients, these are only throttled or wait.
		{machine: "web1", path: "/apps.slice", harms: delayed},
		{machine: "web1", path: "/system.slice/backup.service", harms: []modeledHarm{requestsDelayed, starved}},
		{machine: "web2", path: "/system.slice/web.service", serves: true},
	}
	s := playRules(t, 25*minute, func(s *simulation) {
		for _, c := range cgroups {
			s.scrapeCgroup(c)
		}
	})

	bySummary := map[string]*promrules.Alert{}
	for _, alert := range s.listFiring() {
		bySummary[alert.Annotations.Get("summary")] = alert
		assert.NotRegexp(t, `(?i)kubectl|\b(pods?|nodes?)\b`, alert.Annotations.Get("description"))
	}

	const harmed = " on web1 was harmed by its CPU limit."
	cases := map[string]struct{ says, limited, command string }{
		"web.service" + harmed:              {"its CPU limit of 500m", "/system.slice/web.service", "systemctl set-property web.service CPUQuota=110%"},
		"Container 0123456789ab" + harmed:   {"set cpus: 1.10 in the Compose file", container, "docker update --cpus=1.10 0123456789ab"},
		"openvpn-server@a.service" + harmed: {"150ms", tunnel, "systemctl set-property openvpn-server@a.service CPUQuota=110%"},
		"$(reboot).service" + harmed:        {"about 1100m", "/$(reboot).service", ""},
		"api.service" + harmed:              {"apps.slice's CPU limit of 500m.", "/apps.slice", "systemctl set-property apps.slice CPUQuota=110%"},
		"Container ba9876543210" + harmed:   {owner.LimitHint(podman, 1100), podman, ""},

		"Container 0123456789ab on small was harmed by its CPU limit.":   {"Set a CPU limit of about 1000m. If Compose", container, "docker update --cpus=1.00 0123456789ab"},
		"Container 0123456789ab on unknown was harmed by its CPU limit.": {"Try a CPU limit of about 1000m", container, "docker update --cpus=1.00 0123456789ab"},
		"web.service on small was harmed by its CPU limit.":              {"about 1100m", "/system.slice/web.service", "systemctl set-property web.service CPUQuota=110%"},

		"starved.service on web1 waited for a CPU.":                      {says: "CPU weight"},
		"leak.service on web1 was stalled on memory or had an OOM kill.": {says: "leak.service waited for memory"},
	}
	assert.Len(t, s.listFiring(), len(cases))

	for summary, want := range cases {
		require.Contains(t, bySummary, summary)
		alert := bySummary[summary]
		description := alert.Annotations.Get("description")
		t.Log(description)

		machine := alert.Labels.Get("namespace")
		_, command, _ := strings.Cut(description, "On "+machine+", run: ")
		assert.Equal(t, want.command, command, summary)
		assert.Contains(t, description, want.says)
		if want.limited == "" {
			continue
		}

		signal := deliver(t, alert)
		assert.Equal(t, event.HostPod(machine, want.limited), signal.PodName, summary)
		recommendations := advice.For(advice.Of(signal)).Recommendations
		require.NotEmpty(t, recommendations, summary)
		assert.Equal(t, want.command, recommendations[0].Command, summary)
	}
}

func TestDockerContainerWithTheWholeMachine(t *testing.T) {
	container := hostCgroup{
		machine: "web1", path: "/docker/" + strings.Repeat("c", 64), serves: true, harms: []modeledHarm{requestsDelayed}, cpus: 2,
		gauges: map[string]float64{"cpu_limit_cores": 2, "cpu_recommended_limit_cores": 4.2},
	}
	s := playRules(t, 25*minute, func(s *simulation) { s.scrapeCgroup(container) })

	require.Len(t, s.listFiring(), 1)
	description := s.listFiring()[0].Annotations.Get("description")
	assert.True(t, strings.HasSuffix(description, "CPU limit of 2000m. "+owner.WholeMachine+"."), description)
}

func TestGuidesRuleGivesAConsumerTheWarning(t *testing.T) {
	file := filepath.Join(t.TempDir(), "sensitive.rules.yml")
	require.NoError(t, os.WriteFile(file, []byte(readExample(t, "docs/machine.md", "Settings", "yaml")), 0o600))
	queued := map[string]float64{"cpu_throttle_queue_seconds": 0.5}

	s := playRules(t, 25*minute, func(s *simulation) {
		for _, path := range []string{"/system.slice/consumer.service", "/system.slice/backup.service"} {
			s.scrapeCgroup(hostCgroup{machine: "web1", path: path, gauges: queued})
		}
	}, file)

	require.Len(t, s.listFiring(), 1)
	assert.Equal(t, "consumer.service on web1 was harmed by its CPU limit.", s.listFiring()[0].Annotations.Get("summary"))
}
