package sampler

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

func TestOnlyDockerIsCappedAtTheMachinesCPUs(t *testing.T) {
	const period = 100 * time.Millisecond
	docker := "/docker/" + strings.Repeat("c", 64)

	for name, c := range map[string]struct {
		path    string
		threads time.Duration
		want    float64
	}{
		"Docker on all four CPUs": {docker, 4, 4},
		"Docker on two CPUs":      {docker, 2, 2.1},
		"a service":               {"/system.slice/web.service", 4, 4.2},
	} {
		m := newMachine()
		m.group(7, c.path)
		s := m.sampler(Config{Tracer: m, Needed: true})

		var container *Container
		for range 130 {
			m.pass(time.Second)
			m.run(7, float64(c.threads), 10, 0)
			m.periods = map[uint64][]trace.Period{}
			for i := range time.Duration(10) {
				m.periods[7] = append(m.periods[7], trace.Period{Start: m.elapsed + (i-10)*period, Used: c.threads * period, Quota: 8 * period, Length: period})
			}
			container = new(find(t, s.Sample(), c.path))
		}

		assert.InDelta(t, c.want, container.Needed.Recommended, 1e-9, name)
		assert.InDelta(t, c.want, container.WhatIf.Recommended, 1e-9, name)
		assert.InDelta(t, c.want, container.WhatIf.AtRecommended.Cores, 1e-9, name)
	}
}
