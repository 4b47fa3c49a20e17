package scenario

import (
	"encoding/json"
	"net"
	"net/http"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/resize"
)

// resizing enables resizing in the manifests and in the cluster's roles. The effect is the same as
// with the chart value operator.resize.enabled=true.
func (e *env) resizing(t T, manifests string) string {
	flag := regexp.MustCompile(`(?m)^( *)- "?--otlp\.listen-address=:4317"?$`)
	n := len(flag.FindAllString(manifests, -1))
	require.Equal(t, 1, n, "occurrences of the operator's flags in deploy/manifests")
	const role = `apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: kernel-gossip-operator-resize}
rules:
  - {apiGroups: [""], resources: [pods/resize], verbs: [patch]}
  - {apiGroups: [""], resources: [namespaces], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: kernel-gossip-operator-resize}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: kernel-gossip-operator-resize}
subjects: [{kind: ServiceAccount, name: kernel-gossip-operator, namespace: ` + System + `}]
`
	must(e.Kubectl(ctx, role, "apply", "-f", "-"))(t)
	return flag.ReplaceAllString(manifests, "$0\n$1- --resize.enabled")
}

// testLimits checks that a pod without permissions cannot raise the CPU limit of another pod.
func testLimits(t *testing.T, e *env) {
	token := e.kubectl(t, "-n", e.Namespace, "create", "token", "default")
	e.raisesNoLimit(t, token, http.StatusForbidden)
}

// raisesNoLimit sends a false report that a pod is throttled, using the given token, which may be
// empty. It expects the given HTTP status and an unchanged CPU limit. It then checks that the same
// report raises the limit if the report carries the exporter's token.
func (e *env) raisesNoLimit(t *testing.T, token string, want int) {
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
