package harm

import (
	"cmp"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
)

// Order is the position of a row in the plugin's list, on both pages and in top. The zero value comes last.
type Order struct {
	Impact *v1alpha1.Impact
	// Urgency is higher for a more urgent finding. It is 0 for a row without a finding.
	Urgency            int
	ThrottlePercentage float64
}

// Compare orders rows, the worst first.
func (o Order) Compare(other Order) int {
	return cmp.Or(
		Compare(o.Impact, other.Impact),
		cmp.Compare(other.Urgency, o.Urgency),
		cmp.Compare(other.ThrottlePercentage, o.ThrottlePercentage),
	)
}
