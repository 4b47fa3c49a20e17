package record

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
)

func TestTheNeedCountsFromTheStartupOrTheResize(t *testing.T) {
	started := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	resized := started.Add(time.Hour)

	for name, c := range map[string]struct {
		earlier        []event.RecordedLimits
		predictedCores float64
		want           time.Time
	}{
		"a new pod":                    {predictedCores: 1, want: started.Add(whatif.Startup)},
		"a resize":                     {earlier: []event.RecordedLimits{{Until: resized, CPULimit: new(0.1)}}, predictedCores: 1, want: resized},
		"measured at an earlier limit": {predictedCores: 0.1},
	} {
		record := container{metadata: event.ContainerRecord{CPULimit: new(1.0), Earlier: c.earlier}}
		record.updateNeed(&sampler.Container{
			Started: started,
			Group:   cgroup.Group{Seen: started},
			Limit:   &cgroup.CPULimit{Quota: 100 * time.Millisecond, Period: 100 * time.Millisecond},
			Needed:  &sampler.LimitNeeded{Recommended: 1, Phases: whatif.Phases{Running: 0.15}},
			WhatIf:  &whatif.Result{Outcome: whatif.Predicted, Cores: c.predictedCores},
		})

		assert.Equal(t, c.want, record.metadata.NeedMeasuredSince, name)
		assert.Equal(t, !c.want.IsZero(), record.metadata.NeededCPULimit == 0.15, name)
	}
}
