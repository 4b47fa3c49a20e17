package rules_test

import (
	"testing"

	"github.com/prometheus/prometheus/promql/parser"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// comparisons returns, for each metric in an expression, the constant that the metric is compared
// with.
func comparisons(t *testing.T, text string) map[string]float64 {
	t.Helper()
	expr, err := parser.NewParser(parser.Options{}).ParseExpr(text)
	require.NoError(t, err, text)
	found := map[string]float64{}
	parser.Inspect(expr, func(node parser.Node, _ []parser.Node) error {
		binary, ok := node.(*parser.BinaryExpr)
		if !ok || !binary.Op.IsComparisonOperator() {
			return nil
		}
		value, ok := constant(binary.RHS)
		require.True(t, ok, "%s does not compare with a constant", binary)
		var metric string
		parser.Inspect(binary.LHS, func(node parser.Node, _ []parser.Node) error {
			if selector, ok := node.(*parser.VectorSelector); ok && metric == "" {
				metric = selector.Name
			}
			return nil
		})
		found[metric] = value
		return nil
	})
	return found
}

func constant(expr parser.Expr) (float64, bool) {
	switch e := expr.(type) {
	case *parser.NumberLiteral:
		return e.Val, true
	case *parser.ParenExpr:
		return constant(e.Expr)
	case *parser.BinaryExpr:
		l, ok := constant(e.LHS)
		r, also := constant(e.RHS)
		return l * r, ok && also && e.Op == parser.MUL
	}
	return 0, false
}

func TestAlertsCompareWithTheThresholds(t *testing.T) {
	const container = "container:kernel_gossip_cpu_"
	network := func(what string) map[string]float64 {
		what = "container:kernel_gossip_network_" + what
		return map[string]float64{what + ":ratio_rate5m": limit.NetworkRatio, what + ":rate5m": limit.NetworkEvents}
	}
	want := map[string]map[string]float64{
		"KernelGossipCPUThrottled": {
			container + "throttled_periods:ratio_rate5m": limit.ThrottledRatio,
			container + "periods:rate5m":                 limit.ActivePeriods,
		},
		"KernelGossipCPUThrottledNeedlessly": {
			container + "throttled_periods:ratio_rate1h": limit.ThrottledRatio,
			container + "throttled_periods:ratio_rate5m": limit.ThrottledRatio,
			container + "throttled_idle:ratio_rate1h":    limit.NeedlessRatio,
			container + "periods:rate1h":                 limit.ActivePeriods,
		},
		"KernelGossipMetricsLie": {
			container + "throttled_periods:ratio_rate5m": limit.ThrottledRatio,
			container + "reported:ratio_limit_avg5m":     limit.ReportedRatio,
			container + "periods:rate5m":                 limit.ActivePeriods,
		},
		"KernelGossipCPUStarved": {
			container + "runqueue_wait:ratio_rate5m":     limit.StarvedRatio,
			container + "runqueue_wait_seconds:rate5m":   limit.StarvedThreads,
			container + "throttled_periods:ratio_rate5m": limit.ThrottledRatio,
			container + "wait_by:ratio_rate5m":           limit.WaitByRatio,
		},
		"KernelGossipMemoryStalled": {
			"container:kernel_gossip_memory_stalled:ratio_rate5m": limit.StalledRatio,
			"kernel_gossip_memory_working_set_bytes":              evidence.MemoryFullRatio,
			"kernel_gossip_memory_usage_bytes":                    evidence.MemoryFullRatio,
			"kernel_gossip_memory_reclaim_stall_seconds_sum":      0.5, // direct reclaim is the majority
			"kernel_gossip_memory_refaults_total":                 evidence.FewRefaultsPerSecond,
		},
		"KernelGossipOOMKilled":          {"container:kernel_gossip_oom_kills:increase10m": 0},
		"KernelGossipTCPRetransmits":     network("retransmits"),
		"KernelGossipAcceptQueueFull":    network("accept_overflows"),
		"KernelGossipConnectionsRefused": network("refused"),
		"KernelGossipPacketsDropped":     network("drops"),
		"KernelGossipSecurityEvent":      {"container:kernel_gossip_security_events:increase10m": 0},
		"KernelGossipMapFull":            {"kernel_gossip_exporter_map_entries": limit.MapFullRatio},
	}
	short := map[string]string{"1h": "5m", "6h": "30m", "1d": "2h", "3d": "6h"}
	for window, factor := range limit.BurnRates() {
		want["KernelGossipMetricsLieBurn/"+window] = map[string]float64{
			container + "throttled_periods:ratio_rate" + window:        factor * limit.BurnBudget,
			container + "throttled_periods:ratio_rate" + short[window]: factor * limit.BurnBudget,
			container + "reported:ratio_limit_avg" + window:            limit.ReportedRatio,
			container + "periods:rate" + window:                        limit.ActivePeriods,
		}
		if window == "1h" || window == "6h" {
			want["KernelGossipMetricsLieBurn/"+window][container+"throttled_idle:ratio_rate1h"] = limit.NeedlessRatio
		}
	}
	for _, rule := range rulesIn(t, ruleFiles(t)) {
		name := rule.Alert
		if window := rule.Labels["window"]; window != "" {
			name += "/" + window
		}
		if expected, ok := want[name]; ok {
			assert.InDeltaMapValues(t, expected, comparisons(t, rule.Expr), 1e-9, name)
			delete(want, name)
		}
		if rule.Record == "container:kernel_gossip_cpu_reported_cores:avg5m" {
			assert.Equal(t, map[string]float64{"kernel_gossip_cpu_reported_age_seconds": limit.ReportedAge}, comparisons(t, rule.Expr))
		}
	}
	assert.Empty(t, want, "expected alerts that no rule defines")
	assert.InDelta(t, event.NeedlessPercent, 100*limit.NeedlessRatio, 0, "findings use the same threshold")
}
