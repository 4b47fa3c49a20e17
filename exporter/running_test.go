package exporter

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestWithRunning(t *testing.T) {
	const running = "/kernel-gossip-exporter --kubernetes=on --cgroup.root /host/sys/fs/cgroup --kubelet.insecure-skip-verify --no-collector.gap --log.level=debug"
	for name, tc := range map[string]struct{ args, running, want string }{
		"its flags": {"doctor", running, "--kubernetes=on --cgroup.root=/host/sys/fs/cgroup --kubelet.insecure-skip-verify --no-collector.gap doctor"},
		"explicit flags override inherited flags": {"doctor --kubernetes=off --collector.gap --json", running, "--cgroup.root=/host/sys/fs/cgroup --kubelet.insecure-skip-verify doctor --kubernetes=off --collector.gap --json"},
		"repeated":                             {"top", "kernel-gossip-exporter run --web.listen-address=:1 --web.listen-address=:2", "--web.listen-address=:1 --web.listen-address=:2 top"},
		"run":                                  {"run", running, "run"},
		"run by default":                       {"--kubernetes=off", running, "--kubernetes=off"},
		"another program":                      {"doctor", "/sbin/init --kubernetes=on", "doctor"},
		"running exporter has an unknown flag": {"doctor", "/kernel-gossip-exporter --not-known=1", "doctor"},
		"invalid explicit flag":                {"doctor --not-known", running, "doctor --not-known"},
		"no process":                           {"doctor", "", "doctor"},
	} {
		t.Run(name, func(t *testing.T) {
			got := inheritRunningFlags(strings.Fields(tc.args), strings.ReplaceAll(tc.running, " ", "\x00")+"\x00")
			assert.Equal(t, strings.Fields(tc.want), got)
		})
	}
	app, o := newApp()
	command, err := app.Parse(inheritRunningFlags([]string{"doctor"}, strings.ReplaceAll(running, " ", "\x00")))
	require.NoError(t, err)
	assert.Equal(t, "doctor", command)
	assert.True(t, o.kubelet.InsecureSkipVerify)
	assert.False(t, o.collectors.Enabled("gap"))
	assert.False(t, o.levelSet)
}
