package output

import (
	"slices"

	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
)

func quotaFact(line string) fact { return fact{label: "CPU time", lines: []string{line}} }

// quotaFacts says what used the quota in the time range, without repeating the workload's short answer.
func (p Printer) quotaFacts(a Why) (usedBy, first fact) {
	line := cheaper.DescribeUse(a.QuotaUse)
	if cheaper.IsUseUniform(a.QuotaUse) && !p.isDetailed() {
		line = ""
	}

	fixes := cheaper.FixesForUse(a.QuotaUse)
	if w := a.Current; w != nil && w.Container == a.Container {
		fixes = slices.DeleteFunc(fixes, func(f cheaper.Fix) bool { return w.CheaperFixes.Has(f.Kind) })
		if cheaper.IsUseFromOutside(w.QuotaUse) && !a.Past {
			line = ""
		}
	}

	return quotaFact(line), firstFact(fixes.First())
}
