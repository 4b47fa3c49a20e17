package view

import (
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
)

// firstFixSection shows the fix to try before a higher limit. The samples outlast the throttling, so the
// section is empty if the throttling has ended.
func firstFixSection(c *sampler.Container, now time.Time) section {
	throttledRatio, _ := c.Throttling.Ratio()
	needsHigherLimit := c.WhatIf != nil && c.WhatIf.Recommended > c.WhatIf.Cores
	if throttledRatio == 0 && !needsHigherLimit {
		return section{}
	}

	use := c.QuotaUse.Between(now.Add(-event.QuotaWindow), time.Time{})
	fix := cheaper.FixesForUse(cheaper.UseFromEvent(use)).First()
	if fix == nil {
		return section{}
	}

	s := section{Title: cheaper.FirstLabel, Note: "before you raise the CPU limit"}
	s.add(fix.Kind.Title(), fix.Text, "")

	return s
}
