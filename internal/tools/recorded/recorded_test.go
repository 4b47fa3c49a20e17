package recorded

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kernel-gossip/kernel-gossip/internal/impact"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/severity"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/markdown"
)

const (
	page   = "ANSWERS.md"
	absent = "-"

	// A row does not fit its client if a value is off by more than these factors.
	maxDelayError = 1.5
	maxLimitSize  = 2.5
)

var update = flag.Bool("update", false, "write the tables of "+page)

func TestRecordedAnswers(t *testing.T) {
	files, err := filepath.Glob("testdata/*" + Suffix)
	require.NoError(t, err)
	require.NotEmpty(t, files, "the recordings are missing; run make record-answers")

	for _, file := range files {
		section := strings.TrimSuffix(filepath.Base(file), Suffix)
		t.Run(section, func(t *testing.T) {
			if !*update {
				t.Parallel()
			}

			tape, err := Read(file)
			require.NoError(t, err)

			table := tabulate(replay(t, tape))
			if *update {
				require.NoError(t, markdown.Update(page, section, table))
			}

			text, err := os.ReadFile(page)
			require.NoError(t, err)
			want, err := markdown.Section(string(text), section)
			require.NoError(t, err)
			assert.Equal(t, want, table, "If the new answers fit what the clients saw, run: go test ./internal/tools/recorded -update")
		})
	}
}

func tabulate(answers []*answer) string {
	var rows [][]string
	for _, a := range answers {
		columns := a.columns()
		rows = append(rows, []string{
			a.Namespace + "/" + a.Name, a.describeHarm(), cmp.Or(columns.Impact, "no finding"), a.describeSeverities(),
			cmp.Or(columns.Limit, absent), cmp.Or(columns.SetTo, absent), a.describeNeed(), a.describeClient(), a.describeMisfits(),
		})
	}

	slices.SortFunc(rows, slices.Compare)
	return markdown.Table([]string{"workload", "harm", "impact", "severity", "limit", "set to", "need", "its client saw", "does not fit"}, rows)
}

func (a *answer) columns() v1alpha1.Columns {
	if a.row == nil {
		return v1alpha1.Columns{}
	}
	return a.row.Columns()
}

func (a *answer) describeHarm() string {
	percent := 100 * float64(a.harmedSamples) / float64(a.samples)
	switch {
	case a.isHarmed:
		return fmt.Sprintf("yes, %.0f%%", percent)
	case a.harmedSamples > 0:
		return fmt.Sprintf("no longer, %.0f%%", percent)
	}
	return "no"
}

func (a *answer) describeSeverities() string {
	var names []string
	for _, s := range a.severities {
		names = append(names, cmp.Or(string(s), "none"))
	}

	const mostListed = 3
	if len(names) > mostListed {
		return fmt.Sprintf("%s, after %d changes", names[len(names)-1], len(names)-1)
	}
	return cmp.Or(strings.Join(names, " → "), absent)
}

// limitSize returns the recommended limit as a multiple of the need, or false if either is unknown.
func (a *answer) limitSize() (float64, bool) {
	setTo, err := resource.ParseQuantity(a.columns().SetTo)
	if err != nil || a.NeedCores == 0 {
		return 0, false
	}
	return float64(setTo.MilliValue()) / (1000 * a.NeedCores), true
}

func (a *answer) describeNeed() string {
	if a.NeedCores == 0 {
		return absent
	}
	if size, isKnown := a.limitSize(); isKnown {
		return fmt.Sprintf("%s (×%.1f)", limit.Format(a.NeedCores), size)
	}
	return limit.Format(a.NeedCores)
}

func (a *answer) describeClient() string {
	if a.GainSeconds > 0 {
		return a.ClientSaw + "; gained " + impact.FormatSeconds(a.GainSeconds)
	}
	return cmp.Or(a.ClientSaw, absent)
}

func (a *answer) describeMisfits() string {
	var harm v1alpha1.Impact
	if a.row != nil && a.row.Impact != nil {
		harm = *a.row.Impact
	}

	isHealthy := a.HarmedBy == ""
	isAboveInfo := a.severity() == severity.Warning || a.severity() == severity.Critical
	isFound := impact.Continues(&harm)
	if a.HarmedBy != ByLimit {
		isFound = isAboveInfo
	}

	stated := float64(harm.DelaySeconds)
	hasBothDelays := stated > 0 && a.GainSeconds > 0
	size, hasSize := a.limitSize()

	var misfits []string
	for _, m := range []struct {
		name    string
		applies bool
	}{
		{"harm missed", !isHealthy && !isFound},
		{"false harm", isHealthy && a.harmedSamples > 0},
		{"too severe", isHealthy && isAboveInfo},
		{"delay too long", hasBothDelays && stated > maxDelayError*a.GainSeconds},
		{"delay too short", hasBothDelays && !harm.LowerBound && maxDelayError*stated < a.GainSeconds},
		{"limit too low", hasSize && size < 1},
		{"limit too high", hasSize && size > maxLimitSize},
	} {
		if m.applies {
			misfits = append(misfits, "**"+m.name+"**")
		}
	}
	return strings.Join(misfits, ", ")
}
