package verdict

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

func TestAnAlertWithoutValuesKeepsItsSeverity(t *testing.T) {
	const classicAlert = ""

	for alert, want := range map[string]v1alpha1.Severity{
		"KernelGossipCPULimitHarmful": harm.Warning,
		classicAlert:                  harm.Warning,
		lowLimitAlert:                 harm.Info,
	} {
		assert.Equal(t, want, severityIn(v1alpha1.Observation{Source: v1alpha1.ObservedByAlert, Alert: alert}), alert)
	}
}
