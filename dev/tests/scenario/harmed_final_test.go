package scenario

import (
	"cmp"
	"fmt"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// These are minutes after the measurement of the first limits.
const (
	finalOfferedAfter  = 5
	finalRunningAfter  = 7
	finalMeasuredAfter = 12
)

var finalOffer = regexp.MustCompile(`You can lower it to (\d+m)\.`)

// followFinalLimits runs the command for each final limit, and compares that limit with the need at the step.
func (r trial) followFinalLimits(t *testing.T, since int, steps appliedFixes) {
	r.saveAnswers(t, since+finalOfferedAfter)

	finalOf := map[*appliedFix]*appliedFix{}
	var finals appliedFixes
	t.Run("the commands for the final limits work", func(t *testing.T) {
		for _, step := range steps {
			show := must(r.Shell(ctx, r.dir, step.group.pluginCommand("show", step.app)))(t)
			r.save(t, "offer-"+step.app.Name+".txt", show)
			if offer := finalOffer.FindStringSubmatch(show); offer != nil {
				finalOf[step] = &appliedFix{group: step.group, app: step.app, listed: listedRow{setTo: offer[1]}}
				finals = append(finals, finalOf[step])
			}
		}

		require.NotEmpty(t, finals, "no workload got a final limit")
		r.applyCommands(t, finals)
	})

	r.saveAnswers(t, since+finalRunningAfter)
	t.Run("the pods run at their final limits", func(t *testing.T) { r.traceCPU(t, finals, since+finalMeasuredAfter) })
	r.saveAnswers(t, since+finalMeasuredAfter)
	t.Run("the final limits fit", func(t *testing.T) { r.checkFinalLimits(t, steps, finalOf) })
	if len(finals) > 0 {
		t.Run("no final limit has a warning", func(t *testing.T) { finals[0].group.checkQuietSince(t, finals[0].replacedAt) })
	}
}

// checkFinalLimits reports every workload. A workload without a final limit ends with its first limit.
func (r trial) checkFinalLimits(t *testing.T, steps appliedFixes, finalOf map[*appliedFix]*appliedFix) {
	const (
		maxMeanSize, maxSize = 1.4, 2.0
		maxThrottledPercent  = 2.0
		smallCores           = 0.05
	)

	var rows [][]string
	var lowered, all appliedFixes
	for _, step := range steps {
		final := finalOf[step]
		last := cmp.Or(final, step)
		if last.trace == nil || step.trace == nil {
			rows = append(rows, []string{step.app.Name, step.listed.setTo, "not measured", "", ""})
			continue
		}

		atNeed := &appliedFix{app: step.app, listed: last.listed, trace: step.trace}
		all = append(all, atNeed)
		size, _ := atNeed.size()
		throttled := last.trace.throttledPercent()
		setTo := "none"

		if final != nil {
			setTo = final.listed.setTo
			lowered = append(lowered, atNeed)
			if size*step.trace.neededCores() > smallCores {
				assert.LessOrEqual(t, size, maxSize, step.app.Name)
			}
			assert.LessOrEqual(t, throttled, maxThrottledPercent, step.app.Name)
		}
		rows = append(rows, []string{step.app.Name, step.listed.setTo, setTo, fmt.Sprintf("%.2f", size), fmt.Sprintf("%.1f%%", throttled)})
	}

	assert.LessOrEqual(t, lowered.meanSize(), maxMeanSize)
	rows = append(rows,
		[]string{"geometric mean of the final limits", "", "", fmt.Sprintf("%.2f", lowered.meanSize()), ""},
		[]string{"geometric mean of all", "", "", fmt.Sprintf("%.2f", all.meanSize()), ""})

	r.publishTable(t, "final", []string{"workload", "first limit", "final limit", "times the need", "throttled afterward"}, rows)
}
