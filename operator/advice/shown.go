package advice

import (
	"slices"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// Unverified is the insight that marks advice on a report from an unverified sender.
const Unverified = "Not verified: the sender showed no token with the right to report this, so there are no commands"

// DropCommands removes the commands from recommendations. It is used for unverified reports,
// because a forged report could trick a privileged user into running a harmful command.
func DropCommands(all []Recommendation) {
	for i := range all {
		r := &all[i]
		r.Command = ""
		r.Effect = ""
		r.SourceCommand = ""
		if r.StayGuaranteed != nil {
			r.StayGuaranteed.Command = ""
		}
	}
}

// maxInsights is the maximum number of insights that the CRD allows.
const maxInsights = 16

// prepareForDisplay prepares advice for display. It makes the insights printable, because they quote the names
// of processes and alerts. If the report is unverified, it marks the advice as unverified and
// removes the commands.
func prepareForDisplay(a Advice, unverified bool) Advice {
	a.Insights = slices.Clone(a.Insights)
	for i := range a.Insights {
		a.Insights[i] = printable.Text(a.Insights[i])
	}

	if unverified {
		kept := a.Insights[:min(len(a.Insights), maxInsights-1)]
		afterHeadline := min(len(kept), 1)
		a.Insights = slices.Insert(kept, afterHeadline, Unverified)
		DropCommands(a.Recommendations)
	}

	return a
}
