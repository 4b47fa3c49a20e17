package dashboards_test

import (
	"cmp"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

// The least throttled containers come first here, because they are harmed most.
func TestOverviewSortsByImpact(t *testing.T) {
	throttled := func(container, periods, bound string) []string {
		return cpu(container, map[string]string{
			"periods_total": "0+150x30", "throttled_periods_total": "0+" + periods + "x30",
			"limit_cores": "0.5x30", "usage_seconds_total": "0+3x30", "throttle_delay_lower_bound_seconds": bound + "x30",
		})
	}
	player := load(t, slices.Concat(
		throttled("loop", "150", "0.09"),
		throttled("slow", "30", "0.04"),
		throttled("slower", "20", "0.06"),
		throttled("crashing", "10", "0"),
		[]string{
			`kernel_gossip_requests_skipped_total{namespace="shop",pod="a",instance="n",container="slow"} 0+900x30`,
			`kernel_gossip_requests_skipped_total{namespace="shop",pod="a",instance="n",container="slower"} 0+900x30`,
			`kernel_gossip_operator_last_cpu_limit_restart_timestamp_seconds{namespace="shop",pod="a",container="crashing"} 0+15x30`,
		},
	)...)
	column := func(title string) map[string]float64 { return values(t, player, "kernel-gossip-lying", 16, title, nil) }

	impact := column("Impact")
	order := slices.SortedFunc(maps.Keys(impact), func(a, b string) int { return cmp.Compare(impact[b], impact[a]) })
	assert.Equal(t, []string{"crashing", "slower", "slow", "loop"}, order)
	assert.InDeltaMapValues(t, map[string]float64{"slow": 0.04, "slower": 0.06}, column("Delay"), 1e-9)
	assert.InDelta(t, 0.2, column("Usage")["slow"], 1e-9)
}
