package rules_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/prometheus/prometheus/promql"
	promrules "github.com/prometheus/prometheus/rules"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The rules sum the native histograms of two replicas. In that sum, 1% of the periods need more
// than 2^(15/16) cores, and all of those periods belong to the second replica. The value is the
// middle of the bucket that ends at 2 cores. No margin crosses a whole CPU, so the recommended limit is 2000m.
func TestWorkloadLimitByNativeHistograms(t *testing.T) {
	const load = `load 5m
  kernel_gossip_container_info{namespace="shop",pod="web-1",container="app",instance="node-1",workload="web",workload_kind="Deployment"} 1x40
  kernel_gossip_container_info{namespace="shop",pod="web-2",container="app",instance="node-2",workload="web",workload_kind="Deployment"} 1x40
  kernel_gossip_cpu_limit_cores{namespace="shop",pod="web-1",container="app",instance="node-1"} 0.5x40
  kernel_gossip_cpu_limit_cores{namespace="shop",pod="web-2",container="app",instance="node-2"} 0.5x40
  kernel_gossip_cpu_periods_total{namespace="shop",pod="web-1",container="app",instance="node-1"} 0+3000x40
  kernel_gossip_cpu_periods_total{namespace="shop",pod="web-2",container="app",instance="node-2"} 0+3000x40
  kernel_gossip_cpu_throttled_periods_total{namespace="shop",pod="web-1",container="app",instance="node-1"} 0x40
  kernel_gossip_cpu_throttled_periods_total{namespace="shop",pod="web-2",container="app",instance="node-2"} 0+120x40
  kernel_gossip_cpu_usage_seconds_total{namespace="shop",pod="web-1",container="app",instance="node-1"} 0+30x40
  kernel_gossip_cpu_usage_seconds_total{namespace="shop",pod="web-2",container="app",instance="node-2"} 0+120x40
  kernel_gossip_cpu_request_cores{namespace="shop",pod="web-1",container="app",instance="node-1"} 0.1x40
  kernel_gossip_cpu_request_cores{namespace="shop",pod="web-2",container="app",instance="node-2"} 0.1x40
  kernel_gossip_memory_limit_bytes{namespace="shop",pod="web-1",container="app",instance="node-1"} 1000000000x40
  kernel_gossip_memory_limit_bytes{namespace="shop",pod="web-2",container="app",instance="node-2"} 1000000000x40
  kernel_gossip_memory_working_set_bytes{namespace="shop",pod="web-1",container="app",instance="node-1"} 300000000x40
  kernel_gossip_memory_working_set_bytes{namespace="shop",pod="web-2",container="app",instance="node-2"} 500000000x40
  kernel_gossip_cpu_limit_needed_cores{namespace="shop",pod="web-1",container="app",instance="node-1",workload="web",workload_kind="Deployment",phase="running"} {{schema:3 offset:-8 buckets:[0]}}+{{schema:3 sum:1500 count:3000 offset:-8 buckets:[3000]}}x40
  kernel_gossip_cpu_limit_needed_cores{namespace="shop",pod="web-2",container="app",instance="node-2",workload="web",workload_kind="Deployment",phase="running"} {{schema:3 offset:-8 buckets:[0]}}+{{schema:3 sum:1680 count:3000 offset:-8 buckets:[2880 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 120]}}x40
`
	// Groups are evaluated in no defined order, so evaluate once more after the hourly rules have
	// last run.
	const end = 2*time.Hour + 15*time.Minute
	replayWith(t, load, 5*time.Minute, end, nil, func(at time.Duration, query func(string) promql.Vector) {
		if at == end {
			found := query(`workload:kernel_gossip_cpu_limit_advice_cores:max{change="raise"}`)
			require.Len(t, found, 1)
			assert.InDelta(t, 2, found[0].F, 1e-9)
		}
	}, workloadRules)
}

// Thirty replicas with different loads get one limit, which is the highest that any replica needs.
// Once that limit is set, the recommendation falls only after a day of data shows that a lower
// limit is enough.
func TestOneLimitForAllReplicas(t *testing.T) {
	load := "load 3m\n"
	add := func(pod string, values string, limit, recommended, backlog float64) {
		of := fmt.Sprintf(`namespace="shop",pod=%q,container="app",instance="node-1"`, pod)
		workload := of + `,workload="web",workload_kind="Deployment"`
		load += fmt.Sprintf("  kernel_gossip_container_info{%s} "+values+"\n", workload, "1")
		load += fmt.Sprintf("  kernel_gossip_cpu_limit_cores{%s} "+values+"\n", of, fmt.Sprint(limit))
		load += fmt.Sprintf("  kernel_gossip_cpu_recommended_limit_cores{%s} "+values+"\n", of, fmt.Sprint(recommended))
		load += fmt.Sprintf("  kernel_gossip_cpu_limit_untold_periods_total{%s,phase=\"running\"} "+values+"\n", workload, fmt.Sprintf("0+%g", backlog))
	}
	for i := range 30 {
		need, backlog := 0.25+0.05*float64(i%10), 0.0
		if i == 7 {
			need, backlog = 1, 1500 // One thread always has work waiting.
		}
		add(fmt.Sprintf("old-%d", i), "%sx50", 0.2, need, backlog) // two and a half hours
		add(fmt.Sprintf("new-%d", i), "_x51 %sx600", 1, 0.4, 0)
	}
	limits := map[time.Duration]float64{}
	replayWith(t, load, 3*time.Minute, 28*time.Hour, func(a *promrules.Alert) string { return a.Labels.Get("alertname") }, func(at time.Duration, query func(string) promql.Vector) {
		found := query("workload:kernel_gossip_cpu_limit_enough_cores:max7d")
		if at < 6*time.Minute { // The series may be missing at first, because groups are evaluated in no defined order.
			return
		}
		require.Len(t, found, 1, at)
		limits[at] = found[0].F
	}, "kernel-gossip-workload.rules.yml")
	for at, limit := range limits {
		want := 1.0
		if at > 27*time.Hour {
			want = 0.4
		}
		if at < 26*time.Hour || at > 27*time.Hour {
			assert.InDelta(t, want, limit, 1e-9, at)
		}
	}
}
