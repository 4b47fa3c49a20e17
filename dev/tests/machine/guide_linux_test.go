// Package machine follows the guide for a single machine, with real systemd, Docker, Podman, Prometheus and
// Alertmanager. It needs no registry. Run it with `make test-machine`.
package machine

import (
	"flag"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/dev/tests/scenario"
)

const (
	root        = "../../.."
	guide       = "docs/machine.md"
	installPage = "docs/install.md"

	// aboutKubernetes matches what no text about a machine may mention.
	aboutKubernetes = `(?i)\b(pods?|nodes?|kubectl|kubelet)\b`
)

var enabled = flag.Bool("machine", false, "run the test, which needs root and the package in bin/")

func TestGuide(t *testing.T) {
	if !*enabled {
		t.Skip("make test-machine runs it")
	}

	m := boot(t)
	m.run(t, "for engine in docker podman; do $engine run -d --name=old --network=none $files test sleep infinity; done")
	m.install(t)
	m.configurePrometheus(t)
	m.getFirstNotification(t)
	servers := m.startServers(t)

	// The first two parts use the time that the warnings need.
	t.Run("containers", m.testLivesOfContainers)
	t.Run("metrics", m.testMetrics)
	t.Run("warnings", func(t *testing.T) { m.testWarnings(t, servers) })
	t.Run("units", m.testUnits)

	m.follow(t, installPage, "sudo apt purge")
	assert.Empty(t, m.run(t, "find /etc /usr /var -xdev -name '*kernel-gossip*'"))

	t.Run("Compose", m.testCompose)
}

// follow runs a page's commands that have one of the prefixes, in the order of the prefixes.
func (m *machine) follow(t *testing.T, page string, prefixes ...string) (output string) {
	t.Helper()
	commands, err := scenario.Commands(root, page, "")
	require.NoError(t, err)

	for _, prefix := range prefixes {
		var script string
		for _, command := range commands {
			if strings.HasPrefix(command, prefix) {
				script += command + "\n"
			}
		}
		require.NotEmpty(t, script, "the guide has no command that begins with %q", prefix)

		output += m.run(t, script) + "\n"
	}

	return output
}

func (m *machine) install(t *testing.T) {
	t.Helper()
	output := m.follow(t, guide, "sudo apt install")
	assert.Contains(t, output, "The exporter listens on port 9955, and the operator on port 9956")

	m.run(t, "retry curl -fs --fail-early http://127.0.0.1:9955/-/ready http://127.0.0.1:9956/-/ready")
}

// prometheusConfig has the keys of Debian's file and of the guide.
type prometheusConfig struct {
	Global        any   `json:"global"`
	RuleFiles     []any `json:"rule_files"`
	ScrapeConfigs []any `json:"scrape_configs"`
	Alerting      struct {
		Alertmanagers []any `json:"alertmanagers"`
	} `json:"alerting"`
}

// configurePrometheus checks the guide's file as a replacement for Debian's file, and then uses both files together.
func (m *machine) configurePrometheus(t *testing.T) {
	t.Helper()
	blocks, err := scenario.Blocks(root, guide, "2. Load the rules", "yaml")
	require.NoError(t, err)
	m.write(t, "replaced.yml", []byte(blocks[0]))
	assert.Contains(t, m.run(t, "promtool check config replaced.yml"), "kernel-gossip-alerts.rules.yml")

	var debian, ours prometheusConfig
	require.NoError(t, yaml.UnmarshalStrict([]byte(m.run(t, "cat /etc/prometheus/prometheus.yml")), &debian))
	require.NoError(t, yaml.UnmarshalStrict([]byte(blocks[0]), &ours))
	debian.RuleFiles = append(debian.RuleFiles, ours.RuleFiles...)
	debian.ScrapeConfigs = append(debian.ScrapeConfigs, ours.ScrapeConfigs...)
	assert.Subset(t, ours.Alerting.Alertmanagers, debian.Alerting.Alertmanagers, "the guide keeps the user's Alertmanager")
	debian.Alerting = ours.Alerting

	merged, err := yaml.Marshal(debian)
	require.NoError(t, err)
	m.write(t, "merged.yml", merged)
	m.run(t, "retry query up; cp merged.yml /etc/prometheus/prometheus.yml")
}

// getFirstNotification follows the guide's last two steps. A stand-in for Slack appends each message to the file messages.
func (m *machine) getFirstNotification(t *testing.T) {
	t.Helper()
	blocks, err := scenario.Blocks(root, guide, "3. Route the alerts", "yaml")
	require.NoError(t, err)
	m.write(t, "alertmanager.yml", []byte(strings.Replace(blocks[0], "https://slack.example", "http://127.0.0.1:8000", 1)))
	m.run(t, `cp alertmanager.yml /etc/prometheus/alertmanager.yml
		systemd-run --unit=slack python3 -S /srv/testdata/slack.py 8000 /srv/messages`)

	m.run(t, "systemctl reset-failed") // Seconds after the boot, systemd's limit on the rate of starts may still apply.
	m.follow(t, guide, "sudo systemctl restart")
	m.run(t, `retry query 'up{job="kernel-gossip-exporter"} == 1'
		retry curl -fs http://127.0.0.1:9093/-/ready`)

	m.follow(t, guide, "amtool")
	m.run(t, "retry grep KernelGossipTest messages")
}

func (m *machine) testMetrics(t *testing.T) {
	output := m.follow(t, guide, "sudo kernel-gossip-exporter", "systemctl status")
	assert.Contains(t, output, "throttle counters", "doctor")
	assert.Contains(t, output, "web.service", "top")

	// Only the profile production counts clone by name.
	m.run(t, `retry query 'kernel_gossip_syscalls_total{syscall="clone"}'`)

	m.run(t, `systemd-run --unit=busy --property=CPUQuota=10% sh -c 'while :; do :; done'
		throttled='kernel_gossip_cpu_throttled_periods_total{container="/system.slice/busy.service"}'
		retry query "$throttled > 0"
		systemctl kill --signal=STOP busy
		equals_kernel() { query "$throttled == $(cpu_stat /system.slice/busy.service nr_throttled)"; }
		retry equals_kernel
		systemctl kill --signal=KILL busy`)
}

func (m *machine) testUnits(t *testing.T) {
	m.run(t, `for unit in kernel-gossip-exporter kernel-gossip-operator; do
			systemctl is-enabled $unit
			grep -w "Uid:.$(id -u kernel-gossip)" "/proc/$(systemctl show -P MainPID $unit)/status"
			[ "$(systemctl show -P NRestarts $unit)" = 0 ]
		done`)

	// A service that crashes starts again.
	m.run(t, `systemctl kill --signal=SEGV kernel-gossip-exporter
		has_restarted() { [ "$(systemctl show -P NRestarts kernel-gossip-exporter)" = 1 ]; }
		retry has_restarted`)

	m.run(t, `sed -i s/:9956/:8081/ /etc/default/kernel-gossip-{exporter,operator}
		systemctl restart kernel-gossip-exporter kernel-gossip-operator
		retry curl -fs --fail-early http://127.0.0.1:9955/-/ready http://127.0.0.1:8081/-/ready`)
}

func (m *machine) testCompose(t *testing.T) {
	m.run(t, "systemctl stop prometheus; . testdata/images.sh")
	m.follow(t, installPage, "docker compose")

	m.run(t, `busy=$(docker run -d --cpus=0.05 $files test sh -c 'while :; do :; done')
		retry query "kernel_gossip_cpu_throttled_periods_total{namespace='localhost',container=~'.*$busy.*'} > 0"
		query 'kernel_gossip_exporter_probe_attached{probe="requests"} == 1'
		query 'absent(kernel_gossip_exporter_cgroups_hidden)'`)
	assert.Contains(t, m.run(t, "curl -fsS http://127.0.0.1:9090/api/v1/rules"), harmful)

	// An exporter with Docker's defaults says what to change, even if it measures its own limit.
	log := m.run(t, `docker run -d --name=defaults --cpus=1 -p 127.0.0.1:9000:9955 exporter
		is_blind() { curl -fs http://127.0.0.1:9000/metrics | grep -x 'kernel_gossip_exporter_cgroups_hidden 1'; }
		retry is_blind
		docker logs defaults 2>&1`)
	assert.Contains(t, log, "--volume=/sys/fs/cgroup:/sys/fs/cgroup:ro")
}

// readStored returns the operator's objects of one kind, such as kernelwhispers.
func readStored[T any](t *testing.T, m *machine, kind string) []T {
	t.Helper()
	files := m.run(t, `for file in /var/lib/kernel-gossip/*/`+kind+`/*.yaml; do cat "$file"; printf '\0'; done`)

	var all []T
	for file := range strings.SplitSeq(strings.TrimSuffix(files, "\x00"), "\x00") {
		var object T
		require.NoError(t, yaml.Unmarshal([]byte(file), &object))
		all = append(all, object)
	}
	return all
}
