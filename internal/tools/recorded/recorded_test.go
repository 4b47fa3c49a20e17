package recorded

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// These are the factors by which a measured delay and any other time may differ from the client's gain.
const (
	maxDelayError    = 1.5
	maxEstimateError = 2.0
)

var update = flag.Bool("update", false, "write the tables of ANSWERS.md, except for Prometheus's columns, and the README's picture")

func TestRecordedAnswers(t *testing.T) {
	CheckAnswers(t, ".", *update, func(t *testing.T, tape *Tape) map[string]Cells {
		rows := map[string]Cells{}
		for _, a := range replay(t, tape) {
			a.CheckLimit(t, a.limitCores())
			if a.HarmedBy == "" {
				assert.Subset(t, []v1alpha1.Severity{"", harm.Info}, a.severities, "%s is healthy", a)
			}
			rows[a.String()] = a.cells()
		}
		return rows
	})
}

func TestTheTapesAreSmall(t *testing.T) {
	const maxBytes = 6_000_000

	files, err := filepath.Glob("testdata/*" + Suffix)
	require.NoError(t, err)
	require.NotEmpty(t, files)

	var total int64
	for _, file := range files {
		info, err := os.Stat(file)
		require.NoError(t, err)
		total += info.Size()
	}
	assert.LessOrEqual(t, total, int64(maxBytes))
}

func (a *answer) cells() Cells {
	columns := a.columns()
	return Cells{
		"harm":           a.describeHarm(),
		"impact":         cmp.Or(columns.Impact, "no finding"),
		"severity":       a.describeSeverities(),
		"limit":          cmp.Or(columns.Limit, Absent),
		"set to":         cmp.Or(columns.SetTo, Absent),
		"need":           a.describeNeed(),
		"its client saw": a.describeClient(),
		"does not fit":   a.describeMisfits(),
	}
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
	return cmp.Or(strings.Join(names, " → "), Absent)
}

// limitCores returns the recommended limit, or 0.
func (a *answer) limitCores() float64 {
	setTo, err := resource.ParseQuantity(a.columns().SetTo)
	if err != nil {
		return 0
	}
	return float64(setTo.MilliValue()) / 1000
}

func (a *answer) describeNeed() string {
	if a.NeedCores == 0 {
		return Absent
	}
	if size, isKnown := a.SizeOf(a.limitCores()); isKnown {
		return fmt.Sprintf("%s (×%.1f)", limit.Format(a.NeedCores), size)
	}
	return limit.Format(a.NeedCores)
}

func (a *answer) describeClient() string {
	if a.GainSeconds > 0 {
		return a.ClientSaw + "; gained " + harm.FormatSeconds(a.GainSeconds)
	}
	return cmp.Or(a.ClientSaw, Absent)
}

func (a *answer) describeMisfits() string {
	var found v1alpha1.Impact
	if a.row != nil && a.row.Impact != nil {
		found = *a.row.Impact
	}

	isHealthy := a.HarmedBy == ""
	isAboveInfo := a.severity() == harm.Warning || a.severity() == harm.Critical
	isFound := harm.Continues(&found) || a.Recovers && a.harmedSamples > 0
	if a.HarmedBy != ByLimit {
		isFound = isAboveInfo
	}

	stated := statedSeconds(&found)
	basis := harm.DelayOf(&found).Basis
	maxError := maxDelayError
	if basis != harm.Measured || found.Type == v1alpha1.ImpactQueuedWork {
		maxError = maxEstimateError
	}
	hasBothDelays := stated > 0 && a.GainSeconds > 0

	var misfits []string
	for _, m := range []struct {
		name    string
		applies bool
	}{
		{"harm missed", !isHealthy && !isFound},
		{"false harm", isHealthy && a.harmedSamples > 0},
		{"delay too long", hasBothDelays && stated > maxError*a.GainSeconds},
		{"delay too short", hasBothDelays && basis != harm.LowerBound && maxError*stated < a.GainSeconds},
		{"limit too high", a.IsTooHigh(a.limitCores())},
	} {
		if m.applies {
			misfits = append(misfits, "**"+m.name+"**")
		}
	}
	return strings.Join(misfits, ", ")
}

// statedSeconds returns the time that is the reason for a row, or 0.
func statedSeconds(i *v1alpha1.Impact) float64 {
	if i.Type == v1alpha1.ImpactQueuedWork {
		return i.QueueSeconds
	}
	return cmp.Or(harm.DelayOf(i).Seconds, i.RareRequestDelaySeconds)
}
