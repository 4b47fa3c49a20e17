package harm

import (
	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
)

// Basis says how a delay is known.
type Basis int

// The bases.
const (
	Measured Basis = iota
	Estimated
	LowerBound
)

// Delay is the best estimate of the time that a container's slowest 1% of requests lose. Every view shows it, and
// kernel_gossip_harm is its multiple of the threshold.
type Delay struct {
	Seconds float64
	Basis   Basis
}

// DelayOf returns the one delay of an impact, which is 0 if the impact has none. It is the longest of the parts that
// count, so a stored impact of any release has it. i may be nil.
func DelayOf(i *v1alpha1.Impact) Delay {
	switch {
	case i == nil:
		return Delay{}
	case i.WaitSeconds > 0:
		return Delay{i.WaitSeconds, Measured}
	case isDelayedByLimit(i) && queueSeconds(i) > i.DelaySeconds:
		return Delay{i.QueueSeconds, Estimated}
	case i.LowerBound:
		return Delay{i.DelaySeconds, LowerBound}
	}
	return Delay{i.DelaySeconds, Measured}
}

// isDelayedByLimit reports whether an impact is harm of the kind delay. i may be nil.
func isDelayedByLimit(i *v1alpha1.Impact) bool {
	return TypeOf(i) == v1alpha1.ImpactDelayedRequests || IsSensitive(i)
}

// isStarvedServer reports whether an impact is harm to measured requests that wait for a CPU. i may be nil.
func isStarvedServer(i *v1alpha1.Impact) bool {
	return TypeOf(i) == v1alpha1.ImpactStalled && i.WaitSeconds > 0
}

// Cell returns a delay with its mark, such as "+195ms", "~900ms" or "+70ms or more".
func (d Delay) Cell() string {
	switch d.Basis {
	case Estimated:
		return "~" + formatCompact(d.Seconds)
	case LowerBound:
		return formatAdded(d.Seconds) + " or more"
	}
	return formatAdded(d.Seconds)
}

// String returns a delay for a sentence, such as "195 ms", "about 900 ms" or "at least 70 ms".
func (d Delay) String() string {
	switch d.Basis {
	case Estimated:
		return "about " + FormatSeconds(d.Seconds)
	case LowerBound:
		return "at least " + FormatSeconds(d.Seconds)
	}
	return FormatSeconds(d.Seconds)
}

// Parts returns the two values of which an estimated delay is the longer, or "" for any other impact. i may be nil.
func Parts(i *v1alpha1.Impact) string {
	one := DelayOf(i)
	if one.Basis != Estimated || i.DelaySeconds == 0 {
		return ""
	}

	other := Delay{i.DelaySeconds, Measured}
	if i.LowerBound {
		other.Basis = LowerBound
	}
	return other.Cell() + ", queued " + one.Cell()
}
