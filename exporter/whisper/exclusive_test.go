package whisper

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

func TestOnlyAPinnedContainerHasExclusiveCPUs(t *testing.T) {
	for name, c := range map[string]struct {
		qos            cgroup.QoS
		cpus, nodeCPUs int
		want           bool
	}{
		"pinned to its limit":    {cgroup.QoSGuaranteed, 2, 8, true},
		"in the shared pool":     {cgroup.QoSGuaranteed, 6, 8, false},
		"on a node of that size": {cgroup.QoSGuaranteed, 2, 2, false},
		"Burstable":              {cgroup.QoSBurstable, 2, 8, false},
		"unknown CPUs":           {cgroup.QoSGuaranteed, 0, 8, false},
	} {
		container := &sampler.Container{CPUs: c.cpus, NodeCPUs: c.nodeCPUs}
		container.Group.QoS = c.qos
		assert.Equal(t, c.want, hasExclusiveCPUs(container, 2), name)
	}
}
