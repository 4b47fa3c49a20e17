package rules_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// serviceLabels returns the labels that the exporter gives to a cgroup on a machine without Kubernetes.
func serviceLabels(path string, more ...string) []string {
	return append([]string{"namespace", "web1", "instance", "web1:9955", "container", path, "workload", path, "workload_kind", owner.ServiceKind}, more...)
}

// An alert has the same command as a finding, or none. It never has a name that is unsafe in a shell.
func TestCommandsInAlertsAboutServices(t *testing.T) {
	id := "0123456789ab" + strings.Repeat("c", 52)
	for path, want := range map[string]struct{ name, command string }{
		"/system.slice/web.service": {"web.service", "systemctl set-property web.service CPUQuota=110%"},
		"/apps.slice":               {"apps.slice", "systemctl set-property apps.slice CPUQuota=110%"},
		`/system.slice/system-openvpn\x2dserver.slice/openvpn-server@a.service`: {"openvpn-server@a.service", "systemctl set-property openvpn-server@a.service CPUQuota=110%"},
		"/system.slice/docker-" + id + ".scope":                                 {"0123456789ab", "docker update --cpus=1.10 0123456789ab"},
		"/docker/" + id:                                                         {"0123456789ab", "docker update --cpus=1.10 0123456789ab"},

		"/machine.slice/libpod-" + id + ".scope":              {name: "libpod-0123456789ab"},
		"/user.slice/user@1000.service/app.slice/web.service": {name: "web.service"},
		"/$(reboot).service":                                  {name: "$(reboot).service"},
		"/--help.service":                                     {name: "--help.service"},
		"/%s%d.service":                                       {name: "%s%d.service"},
	} {
		s := playRules(t, 0, func(s *simulation) {
			s.set("harm", 1, serviceLabels(path, "kind", "restart")...)
			s.set("cpu_limit_to_raise_cores", 1.1, serviceLabels(path)...)
		})
		require.Len(t, s.listFiring(), 1, path)
		alert := s.listFiring()[0]

		description, command, _ := strings.Cut(strings.TrimSpace(alert.Annotations.Get("description")), " On web1, run: ")
		assert.Equal(t, want.command, command, path)
		assert.True(t, strings.HasSuffix(description, "Set a CPU limit of about 1100m for "+want.name+"."), description)
		assert.Contains(t, alert.Annotations.Get("summary"), want.name+" was harmed by its CPU limit.")
	}
}

// The limit of a unit throttles the container in it. Text after the command would be pasted with it.
func TestACommandEndsItsAlert(t *testing.T) {
	const unit, container = "/system.slice/web.service", "/system.slice/web.service/payload"
	s := playRules(t, 0, func(s *simulation) {
		s.set("harm", 1, serviceLabels(container, "kind", "restart")...)
		s.set("cpu_limit_to_raise_cores", 1.1, "namespace", "web1", "instance", "web1:9955", "container", unit, "workload", container, "workload_kind", owner.ServiceKind)
	})

	require.Len(t, s.listFiring(), 1)
	assert.Regexp(t, `restart of payload .* On web1, run: systemctl set-property web.service CPUQuota=110%\s*$`, s.listFiring()[0].Annotations.Get("description"))
}

func TestAnAlertWithoutACommandNamesTheMachine(t *testing.T) {
	s := playRules(t, 0, func(s *simulation) {
		s.set("harm", 1, serviceLabels("/system.slice/web.service", "kind", "oom_kill")...)
	})

	require.Len(t, s.listFiring(), 1)
	assert.Regexp(t, `of web\.service\..* The machine is web1\.$`, s.listFiring()[0].Annotations.Get("description"))
}
