package stores_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/rules"
)

// The cap relies on a comparison with group_right, which must return its left value in both stores.
func TestLimitForDockerIsCapped(t *testing.T) {
	t.Parallel()
	docker := "/system.slice/docker-" + strings.Repeat("c", 64) + ".scope"
	cases := []struct {
		machine, path string
		cpus, want    float64
	}{
		{"small", docker, 2, 2},
		{"large", docker, 8, 2.1},
		{"systemd", "/system.slice/web.service", 2, 2.1},
	}

	text := "load 1m\n"
	for _, c := range cases {
		labels := fmt.Sprintf(`{instance=%[1]q,namespace=%[1]q,container=%[2]q,workload=%[2]q,workload_kind="Cgroup"}`, c.machine, c.path)
		text += fmt.Sprintf("  kernel_gossip_node_cpus{instance=%q} %gx20\n", c.machine, c.cpus)
		text += "  kernel_gossip_container_info" + labels + " 1x20\n"
		text += "  kernel_gossip_cpu_limit_cores" + labels + " 0.5x20\n"
		text += "  kernel_gossip_cpu_recommended_limit_cores" + labels + " 2.1x20\n"
	}

	files, err := filepath.Glob(filepath.Join(root, "rules", rules.Pattern))
	require.NoError(t, err)
	recording := parse(t, text)
	vm, _ := inVictoriaMetrics(t, recording, time.Minute, read(t, files...))

	for name, s := range map[string]store{"vmalert": vm, "Prometheus": inPrometheus(t, recording, time.Minute, files)} {
		for _, c := range cases {
			limits := s.query(t, fmt.Sprintf("last_over_time(workload:kernel_gossip_cpu_limit_enough_cores:max7d{namespace=%q}[5m])", c.machine))
			require.Len(t, limits, 1, "%s: %s", name, c.machine)
			assert.InDelta(t, c.want, float64(limits[0].Value), 1e-9, "%s: %s", name, c.machine)
		}
	}
}
