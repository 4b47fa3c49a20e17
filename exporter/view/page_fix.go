package view

import (
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// describeFirstFix returns the fix to try before a higher limit. The samples outlast the throttling, so the
// text is empty if the throttling has ended.
func describeFirstFix(c *sampler.Container, now time.Time) string {
	throttledRatio, _ := c.Throttling.Ratio()
	needsHigherLimit := c.WhatIf != nil && c.WhatIf.Recommended > c.WhatIf.Cores
	if throttledRatio == 0 && !needsHigherLimit {
		return ""
	}

	use := c.QuotaUse.Between(now.Add(-event.QuotaWindow), time.Time{})
	first := cheaper.FixesForUse(cheaper.UseFromEvent(use)).First()
	if first == nil {
		return ""
	}

	return first.Text
}

// fix says how to set the recommended limit.
type fix struct{ Text, Command, Hint string }

// chooseFix returns nil unless the container needs a higher limit.
func chooseFix(r *Row) *fix {
	if r.SetTo == nil {
		return nil
	}

	millicores := limit.Millicores(*r.SetTo)
	raise := "Raise the CPU limit to " + limit.Format(*r.SetTo) + "."
	if r.Pod == "" {
		return &fix{Text: raise, Command: owner.LimitCommand(r.Container, millicores), Hint: owner.LimitHint(r.Container, millicores)}
	}

	// A safe command for a pod depends on its workload, its replicas and its namespace, which the exporter does not know.
	return &fix{
		Text:    "This container needs a CPU limit of " + limit.Format(*r.SetTo) + ". To get the limit and the command for all replicas, run:",
		Command: printable.Command("kubectl", "gossip", "show", "-n", r.Namespace, "pod/"+r.Pod),
	}
}
