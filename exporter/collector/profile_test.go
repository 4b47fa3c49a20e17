package collector

import (
	"slices"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
)

func TestLeanProfile(t *testing.T) {
	for name, c := range map[string]struct {
		args            []string
		present, absent []string
		off             []bpf.Probe
	}{
		"alone": {
			present: []string{"cpu_periods_total", "cpu_runqueue_wait_seconds_sum", "memory_events_total", "node_cpu_steal_seconds_total", "exporter_probe_attached"},
			absent:  []string{"cpu_runqueue_wait_seconds", "syscalls_total", "network_tcp_segments_total", "requests_slower_total", "memory_usage_bytes"},
			off:     []bpf.Probe{bpf.ProbeSyscalls, bpf.ProbeNetwork, bpf.ProbeSecurity},
		},
		"named collectors keep all of their metrics": {
			args:    []string{"--collector.network", "--collector.runqueue", "--collector.whatif"},
			present: []string{"network_tcp_segments_total", "cpu_runqueue_wait_seconds", "cpu_whatif_periods"},
			absent:  []string{"cpu_runqueue_wait_seconds_sum", "syscalls_total"},
			off:     []bpf.Probe{bpf.ProbeSyscalls, bpf.ProbeSecurity},
		},
		"a collector can still be turned off": {
			args:   []string{"--no-collector.runqueue"},
			absent: []string{"cpu_runqueue_wait_seconds_sum", "cpu_wait_by_seconds_total"},
			off:    []bpf.Probe{bpf.ProbeSyscalls, bpf.ProbeNetwork, bpf.ProbeSecurity, bpf.ProbeRunqueue},
		},
	} {
		t.Run(name, func(t *testing.T) {
			lean := selection(append(c.args, "--profile=lean")...)
			got := gather(t, set(fixture(), lean))
			for _, metric := range c.present {
				assert.Contains(t, got, prefix+metric)
			}
			for _, metric := range c.absent {
				assert.NotContains(t, got, prefix+metric)
			}
			assert.Equal(t, slices.DeleteFunc(selection().Probes(), func(p bpf.Probe) bool { return slices.Contains(c.off, p) }), lean.Probes())
		})
	}
}

func TestProductionProfile(t *testing.T) {
	production := selection()
	assert.Equal(t, selection("--profile=full").Probes(), production.Probes(), "all findings need all probes")
	got := gather(t, set(fixture(), production))
	for _, metric := range []string{
		"cpu_throttle_ratio", "cpu_gap_cores", "cpu_runqueue_wait_seconds_sum", "syscalls_total", "security_events_total",
		"network_tcp_segments_total", "requests_slower_total", "memory_reclaim_stall_seconds",
	} {
		assert.Contains(t, got, prefix+metric)
	}
	for _, metric := range detailMetrics() {
		assert.NotContains(t, got, prefix+metric)
	}
	assert.Contains(t, gather(t, set(fixture(), selection("--profile=production", "--collector.memory"))), prefix+"memory_usage_bytes")
}

func TestOnlyTheFullProfileCountsRequestsByDuration(t *testing.T) {
	for flag, thresholds := range map[string]int{"--profile=production": 1, "--profile=full": 12, "--collector.requests": 12} {
		got := gather(t, set(fixture(), selection(flag)))

		servers := len(got[prefix+"requests_throttled_total"].GetMetric())
		require.Positive(t, servers)
		assert.Len(t, got[prefix+"requests_slower_total"].GetMetric(), servers*thresholds, flag)
		assert.Len(t, got[prefix+"requests_slower_seconds_total"].GetMetric(), 3*servers*thresholds, flag)
	}
}

// promtool check metrics uses the same linter.
func TestEveryProfilePassesTheLinter(t *testing.T) {
	for _, p := range []profile{profileFull, profileProduction, profileLean} {
		problems, err := testutil.GatherAndLint(set(fixture(), selection("--profile="+string(p))))
		require.NoError(t, err)
		assert.Empty(t, problems, p)
	}
}

func TestMetricsOfProfilesExist(t *testing.T) {
	var names []string
	for _, m := range Describe() {
		names = append(names, m.Name[len(prefix):])
	}
	assert.Subset(t, names, slices.Concat(leanMetrics(), detailMetrics()))
}

func TestDescribeKnowsWhatProfilesOmit(t *testing.T) {
	full := gather(t, set(fixture(), selection("--profile=full")))
	for _, name := range []string{"production", "lean"} {
		got := gather(t, set(fixture(), selection("--profile="+name)))
		for _, m := range Describe() {
			if _, inFull := full[m.Name]; inFull {
				_, kept := got[m.Name]
				assert.Equal(t, !kept, slices.Contains(m.OmittedBy, name), "%s in %s", m.Name, name)
			}
		}
	}
}

func TestProfileFromTheEnvironment(t *testing.T) {
	t.Setenv("KERNEL_GOSSIP_PROFILE", "full")
	assert.True(t, selection().AllSyscalls())
	assert.False(t, selection("--profile=production").AllSyscalls(), "the flag overrides the variable")
}

func TestLeanProfileKeepsTheRequestsOfHarmedServers(t *testing.T) {
	snap := fixture()
	for i := range snap.Containers {
		snap.Containers[i].RequestsHarmed = true
	}

	got := gather(t, set(snap, selection("--profile=lean")))
	for _, metric := range []string{"requests_slower_total", "requests_slower_seconds_total", "requests_skipped_total"} {
		assert.Contains(t, got, prefix+metric)
	}
	assert.NotContains(t, got, prefix+"request_duration_seconds")
}

func TestProductionProfileOmitsRefaultsWithoutStalls(t *testing.T) {
	snapshot := fixture()
	for i := range snapshot.Containers {
		snapshot.Containers[i].Memory.Pressure = nil
		snapshot.Containers[i].Memory.Reclaim = nil
	}

	assert.NotContains(t, gather(t, set(snapshot, selection("--profile=production"))), prefix+"memory_refaults_total")
}
