package record

import (
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
)

// updateNeed stores the limit that the container has needed since its start ended, or since its limit changed. Unlike
// the recommended limit, that value does not wait for a day before it falls.
func (c *container) updateNeed(sample *sampler.Container) {
	about := &c.metadata
	about.NeededCPULimit = 0
	about.NeedMeasuredSince = time.Time{}

	needed := sample.Needed
	cores, _ := sample.LimitCores()
	isAtThisLimit := sample.WhatIf != nil && sample.WhatIf.Outcome == whatif.Predicted && event.SameLimit(sample.WhatIf.Cores, cores)
	if needed == nil || needed.Step || needed.Batch || needed.Phases.Running == 0 || !isAtThisLimit {
		return
	}

	since := sample.Started.Add(whatif.Startup)
	if changed := lastChangeOfCPULimit(about); changed.After(since) {
		since = changed
	}
	if since.After(sample.Group.Seen) { // Otherwise, the container is older than the exporter.
		about.NeededCPULimit = needed.Phases.Running
		about.NeedMeasuredSince = since.UTC()
	}
}

func lastChangeOfCPULimit(about *event.ContainerRecord) time.Time {
	for _, earlier := range slices.Backward(about.Earlier) {
		if earlier.CPULimit != about.CPULimit { // An unchanged limit keeps its pointer.
			return earlier.Until
		}
	}
	return time.Time{}
}
