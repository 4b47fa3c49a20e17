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

func TestOperatorReadsTheValuesOfMetricsLie(t *testing.T) {
	firing := replay(t, hidden, 30*time.Second, 20*time.Minute)
	require.Contains(t, firing, "KernelGossipMetricsLie/info")

	got := deliver(t, firing["KernelGossipMetricsLie/info"])
	assert.Equal(t, event.TypeCPUThrottle, got.Type)
	assert.Equal(t, []string{"shop", "checkout-1", "app"}, []string{got.Namespace, got.PodName, got.ContainerName})
	want := event.CPU{ThrottlePercentage: 92, ReportedCPUUsage: new(0.192), CPULimit: new(0.4), RecommendedCPULimit: new(1.5), PeriodSeconds: 300}
	assert.Equal(t, &want, got.CPU)
}

// Outside of a cluster, the container label is a cgroup's path. The alert must update the same
// finding as the exporter's own events.
func TestOperatorAcceptsAlertsOutsidePods(t *testing.T) {
	const path = "/system.slice/nginx.service"
	for instance, node := range map[string]string{"127.0.0.1:9955": "", "node-1": "node-1"} {
		load := strings.NewReplacer(`namespace="shop",pod="checkout-1",container="app"`, `namespace="",pod="",container="`+path+`"`, "node-1", instance).Replace(hidden)
		firing := replay(t, load, 30*time.Second, 20*time.Minute)
		require.Contains(t, firing, "KernelGossipMetricsLie/info")
		got := deliver(t, firing["KernelGossipMetricsLie/info"])
		assert.Equal(t, []string{"kernel-gossip", event.HostPod(node, path), ""}, []string{got.Namespace, got.PodName, got.ContainerName})
		assert.InDelta(t, 92, got.CPU.ThrottlePercentage, 0)
	}
}
