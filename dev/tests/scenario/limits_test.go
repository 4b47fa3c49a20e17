package scenario

import (
	"encoding/json"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/resize"
)

// testLimits sends a false report that a pod is throttled. With the token of a pod without permissions, the
// CPU limit must not change. With the exporter's token, the same report must raise the limit.
func testLimits(t *testing.T, e *env) {
	const want = http.StatusForbidden
	token := e.kubectl(t, "-n", e.Namespace, "create", "token", "default")
	const limit, raised = "200m", "750m"
	p := pod("calm-neighbour", load("app", limit, "-calm"))
	p.Annotations = map[string]string{resize.Annotation: "true"}
	e.start(t, p)
	operators := e.pods(t, System, "kernel-gossip-operator")
	require.NotEmpty(t, operators, "no operator runs")
	url := "http://" + net.JoinHostPort(operators[0].Status.PodIP, "8080") + "/webhook/ebpf"
	report := func(token string) int {
		return must(request(http.MethodPost, url, token, string(must(json.Marshal(needsMore(p)))(t))))(t)
	}
	current := func(t T) string {
		e.get(t, p.Name, p)
		return p.Spec.Containers[0].Resources.Limits.Cpu().String()
	}
	require.Equal(t, want, report(token), "the forged report")
	during(20*time.Second, poll, func() { require.Equal(t, limit, current(t)) })
	note(t, "a forged report about an unthrottled pod gets status %d, and the pod's limit is still %s after 20 s", want, limit)
	own := e.kubectl(t, "-n", Nodes, "create", "token", "kernel-gossip-exporter", "--audience=kernel-gossip")
	require.Equal(t, http.StatusOK, report(own), "the exporter's report")
	took := e.until(t, time.Minute, "the limit raised on the exporter's report", func(t T) { require.Equal(t, raised, current(t)) })
	note(t, "the same report with the exporter's token raises the limit to %s within %.0f s", raised, took.Seconds())
}

// needsMore returns a report that the pod is throttled and needs a limit of 750m.
func needsMore(p *corev1.Pod) event.CPUThrottle {
	return event.CPUThrottle{
		Head: event.Head{Type: event.TypeCPUThrottle, Namespace: p.Namespace, PodName: p.Name, ContainerName: "app", PodUID: string(p.UID), Timestamp: time.Now()},
		CPU: event.CPU{
			ThrottlePercentage: 92, PeriodSeconds: 60, CPULimit: new(0.2), RecommendedCPULimit: new(0.75), QOSClass: string(p.Status.QOSClass),
			WhatIf:     []event.WhatIf{{LimitCores: 0.75, ThrottleRatio: 0.008, Low: new(0.001), High: new(0.024)}},
			Prediction: &event.Prediction{Outcome: "predicted", Confidence: "medium", Periods: 1200, WindowSeconds: 120, ThrottleRatio: 0.92},
		},
	}
}
