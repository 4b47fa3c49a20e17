package rules_test

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	promrules "github.com/prometheus/prometheus/rules"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
)

// kept is a fake store that keeps the signals in a slice.
type kept []event.Signal

func (k *kept) Accept(_ context.Context, s event.Signal) error {
	*k = append(*k, s)
	return nil
}

// deliver posts an alert as Alertmanager does (notify/webhook, payload version 4), and returns the
// signal that the operator would store. The rules were evaluated at the Unix epoch, which the
// operator rejects as implausible, so deliver moves the alert to the present.
func deliver(t *testing.T, alert *promrules.Alert) event.Signal {
	t.Helper()
	type entry struct {
		Status       string            `json:"status"`
		Labels       map[string]string `json:"labels"`
		Annotations  map[string]string `json:"annotations"`
		StartsAt     time.Time         `json:"startsAt"`
		EndsAt       time.Time         `json:"endsAt"`
		GeneratorURL string            `json:"generatorURL"`
		Fingerprint  string            `json:"fingerprint"`
	}
	began := time.Now().Add(-alert.FiredAt.Sub(alert.ActiveAt)).UTC()
	body, err := json.Marshal(map[string]any{
		"version": "4", "status": "firing", "receiver": "kernel-gossip-operator",
		"groupKey": "{}:{}", "externalURL": "http://alertmanager:9093", "truncatedAlerts": 0,
		"groupLabels": map[string]string{}, "commonLabels": alert.Labels.Map(), "commonAnnotations": alert.Annotations.Map(),
		"alerts": []entry{{
			Status: "firing", Labels: alert.Labels.Map(), Annotations: alert.Annotations.Map(), StartsAt: began,
			GeneratorURL: "http://prometheus:9090/graph", Fingerprint: "c1b2a3d4e5f60718",
		}},
	})
	require.NoError(t, err)
	var store kept
	request := httptest.NewRequestWithContext(t.Context(), http.MethodPost, intake.PathAlertmanager, strings.NewReader(string(body)))
	request.Header.Set("Content-Type", "application/json")
	answer := httptest.NewRecorder()
	intake.New(&store, intake.Options{}).Handler().ServeHTTP(answer, request)
	require.Equal(t, http.StatusOK, answer.Code, answer.Body.String())
	require.Len(t, store, 1, "%s: %s", alert.Labels, answer.Body)
	assert.Equal(t, event.SourceAlertmanager, store[0].Source)
	assert.WithinDuration(t, began, store[0].Timestamp, time.Second)
	return store[0]
}

// Every alert that is routed to the operator carries all values that the operator needs. This holds
// for every alert window.
func TestOperatorAcceptsEveryAlert(t *testing.T) {
	// A container that never sleeps fires every throttling alert, and its neighbor
	// is starved.
	const starved = `  kernel_gossip_cpu_usage_seconds_total{namespace="shop",pod="hungry-1",container="app",instance="node-1"} 0+24x400
  kernel_gossip_cpu_runqueue_wait_seconds_sum{namespace="shop",pod="hungry-1",container="app",instance="node-1"} 0+72x400
  kernel_gossip_cpu_wait_by_seconds_total{namespace="shop",pod="hungry-1",container="app",instance="node-1",by_namespace="ci",by_pod="build-1",by_container="make"} 0+45x400
  kernel_gossip_cpu_wait_by_seconds_total{namespace="shop",pod="hungry-1",container="app",instance="node-1",by_container="other"} 0+15x400
  kernel_gossip_cpu_throttled_seconds_total{namespace="shop",pod="checkout-1",container="app",instance="node-1"} 0+50x400
  kernel_gossip_cpu_throttled_idle_seconds_total{namespace="shop",pod="checkout-1",container="app",instance="node-1"} 0+47x400
`
	load := strings.NewReplacer("load 30s", "load 2m", "0+300x200", "0+1200x400", "0+276x200", "0+1104x400", "0+6x200", "0+24x400", "x200", "x400").Replace(hidden) + starved
	firing := replayEach(t, load, 90*time.Second, 12*time.Hour)

	throttle := func(window float64) *event.CPU {
		return &event.CPU{ThrottlePercentage: 92, ReportedCPUUsage: new(0.192), CPULimit: new(0.4), RecommendedCPULimit: new(1.5), PeriodSeconds: window}
	}
	want := map[string]*event.CPU{
		"KernelGossipCPUThrottled": throttle(300), "KernelGossipCPUThrottledNeedlessly": throttle(3600), "KernelGossipMetricsLie": throttle(300),
		"KernelGossipMetricsLieBurn/1h": throttle(3600), "KernelGossipMetricsLieBurn/6h": throttle(6 * 3600),
		"KernelGossipMetricsLieBurn/1d": throttle(24 * 3600), "KernelGossipMetricsLieBurn/3d": throttle(72 * 3600),
		"KernelGossipCPUStarved": nil,
	}
	sent := map[string]bool{}
	for key, alert := range firing {
		if alert.Annotations.Get("signal_type") == "" {
			continue // Alerts about the exporter's own health are not for the operator.
		}
		sent[key] = true
		t.Run(key, func(t *testing.T) {
			cpu, known := want[key]
			require.True(t, known, "an alert for the operator that this test does not expect")
			got := deliver(t, alert)
			assert.Equal(t, "shop", got.Namespace)
			assert.Equal(t, "app", got.ContainerName)
			if cpu == nil {
				assert.Equal(t, event.TypeCPUStarvation, got.Type)
				assert.Equal(t, "hungry-1", got.PodName)
				assert.InDelta(t, 75, got.Values["runqueue_wait_percent"], 0.1)
				assert.Equal(t, []event.Neighbour{{Name: "ci/build-1/make", WaitPercent: 75}}, got.Contention.CPUTakenBy)
				assert.NotContains(t, got.Values, "cpu_taken_by_percent")
				return
			}
			assert.Equal(t, event.TypeCPUThrottle, got.Type)
			assert.Equal(t, "checkout-1", got.PodName)
			assert.Equal(t, cpu, got.CPU)
		})
	}
	for key := range want {
		assert.True(t, sent[key], "%s did not fire", key)
	}
}

// Outside of a cluster, the container label is a cgroup's path. The alert must update the same
// finding as the exporter's own events.
func TestOperatorAcceptsAlertsOutsidePods(t *testing.T) {
	const path = "/system.slice/nginx.service"
	for instance, node := range map[string]string{"127.0.0.1:9955": "", "node-1": "node-1"} {
		load := strings.NewReplacer(`namespace="shop",pod="checkout-1",container="app"`, `namespace="",pod="",container="`+path+`"`, "node-1", instance).Replace(hidden)
		firing := replayEach(t, load, 30*time.Second, 20*time.Minute)
		require.Contains(t, firing, "KernelGossipMetricsLie")
		got := deliver(t, firing["KernelGossipMetricsLie"])
		assert.Equal(t, []string{"kernel-gossip", event.HostPod(node, path), ""}, []string{got.Namespace, got.PodName, got.ContainerName})
		assert.InDelta(t, 92, got.CPU.ThrottlePercentage, 0)
	}
}
