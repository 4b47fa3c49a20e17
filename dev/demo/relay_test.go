package main

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOtherAlertsAreNotTheWarning(t *testing.T) {
	received := webhooks{{path: alertsPath, body: []byte(`{"alerts": [
		{"labels": {"alertname": "KernelGossipCPULimitHarmful", "workload": "/other"}},
		{"labels": {"alertname": "KernelGossipMetricsLie", "workload": "/demo"}}
	]}`)}}

	assert.False(t, received.hasAlert(warning, "/demo"))
	assert.True(t, received.hasAlert(warning, "/other"))
}
