package exporter

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf"
)

func TestOnlyProbesForDelaysAreAFault(t *testing.T) {
	var needed []bpf.Probe
	for _, probe := range bpf.AllProbes() {
		assert.False(t, missesDelays(bpf.Status{Probe: probe, Attached: true}), probe)
		if missesDelays(bpf.Status{Probe: probe}) {
			needed = append(needed, probe)
		}
	}

	assert.ElementsMatch(t, []bpf.Probe{bpf.ProbeRequests, bpf.ProbeDemand, bpf.ProbeRunqueue}, needed)
}
