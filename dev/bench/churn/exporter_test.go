package churn

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
)

const (
	nodeName          = "node"
	exporterNamespace = "kernel-gossip-node"
	// repeatInterval is how often an exporter repeats the event about a throttled pod.
	repeatInterval = 5 * time.Minute
)

// registerExporter lets the operator find an exporter, whose record is empty.
func (c *cluster) registerExporter(b *testing.B) {
	b.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"node": %q, "covered": [], "containers": []}`, nodeName)
	}))
	b.Cleanup(server.Close)
	address := server.Listener.Addr().(*net.TCPAddr)

	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: exporterNamespace, Name: "exporter", Labels: map[string]string{"app.kubernetes.io/name": "kernel-gossip-exporter"}},
		Spec: corev1.PodSpec{NodeName: nodeName, Containers: []corev1.Container{{
			Name: "exporter", Image: "exporter", Ports: []corev1.ContainerPort{{Name: "metrics", ContainerPort: int32(address.Port)}},
		}}},
	}
	require.NoError(b, c.api.Create(b.Context(), pod))

	pod.Status.Phase = corev1.PodRunning
	pod.Status.PodIP = address.IP.String()
	require.NoError(b, c.api.Status().Update(b.Context(), pod))
}

// reportPods sends an event about each throttled pod of the Deployments once per c.eventInterval, until
// the benchmark ends.
func (c *cluster) reportPods(b *testing.B) {
	ticker := time.NewTicker(c.eventInterval / (throttledDeployments * replicas))
	defer ticker.Stop()

	// The exporters of different nodes do not wait for each other.
	const exporters = 30
	var sending errgroup.Group
	sending.SetLimit(exporters)
	defer func() { _ = sending.Wait() }()

	for i := 0; ; i = (i + 1) % (deployments * replicas) {
		w := c.deployment(i / replicas)
		if !w.throttled {
			continue
		}

		select {
		case <-b.Context().Done():
			return
		case <-ticker.C:
			sending.Go(func() error {
				c.sendEvent(b, w, w.podName(i%replicas))
				return nil
			})
		}
	}
}

// sendEvent counts the event if the operator accepts it. The values vary a little, but are no news.
func (c *cluster) sendEvent(b *testing.B, w modeled, pod string) {
	body, err := json.Marshal(event.CPUThrottle{
		Head: event.Head{
			Type: event.TypeCPUThrottle, Timestamp: time.Now(), NodeName: nodeName, Namespace: w.namespace,
			WorkloadKind: w.kind, WorkloadName: w.name, PodName: pod, PodUID: c.podUIDs[pod], ContainerName: "app",
		},
		CPU: event.CPU{
			ThrottlePercentage: 59 + 2*rand.Float64(), PeriodSeconds: 60, ActualCPUUsage: new(0.39 + 0.02*rand.Float64()),
			CPULimit: new(0.5), CPURequest: new(0.5), QOSClass: "Burstable", RecommendedCPULimit: new(1.1),
			WhatIf:     []event.WhatIf{{LimitCores: 1.1, ThrottleRatio: 0.005}},
			Prediction: &event.Prediction{Outcome: "predicted", Confidence: "high", Periods: 600, WindowSeconds: 60, ThrottleRatio: 0.6},
		},
	})
	assert.NoError(b, err)

	response, err := http.Post(c.operator.URL+"/webhook/ebpf", "application/json", bytes.NewReader(body))
	if !assert.NoError(b, err) {
		return
	}
	defer response.Body.Close()

	if response.StatusCode < http.StatusMultipleChoices {
		c.events.Add(1)
	}
}
