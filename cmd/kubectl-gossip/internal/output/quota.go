package output

import (
	"slices"

	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
	"github.com/kernel-gossip/kernel-gossip/internal/threadshare"
)

func quotaFact(line string) fact { return fact{label: "CPU time", lines: []string{line}} }

// quotaFacts says what used the quota in the time range, without repeating the workload's short answer.
func (p Printer) quotaFacts(a Why) (usedBy, first fact) {
	line := threadshare.Describe(a.QuotaUse)
	if threadshare.IsUniform(a.QuotaUse) && !p.isDetailed() {
		line = ""
	}

	fixes := threadshare.Fixes(a.QuotaUse)
	if w := a.Current; w != nil && w.Container == a.Container {
		fixes = slices.DeleteFunc(fixes, func(f cheaper.Fix) bool { return w.CheaperFixes.Has(f.Kind) })
		if threadshare.IsFromOutside(w.QuotaUse) && !a.Past {
			line = ""
		}
	}

	return quotaFact(line), firstFact(fixes.First())
}
