package scenario

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/recorded"
)

// An appliedFix is what the list said about a harmed workload, and what the printed command achieved.
type appliedFix struct {
	group group
	app   app

	warnedAt time.Time // zero if the warning was missed
	// replacedAt is when the rollouts had ended the old pods.
	replacedAt time.Time
	listed     listedRow
	trace      *cpuTrace // nil if the new pod was not measured

	hasGain     bool // false if the workload sent no responses before or after the fix
	gainSeconds float64
}

type appliedFixes []*appliedFix

func (all appliedFixes) of(g group) appliedFixes {
	return slices.DeleteFunc(slices.Clone(all), func(f *appliedFix) bool { return f.group.Namespace != g.Namespace })
}

// fixWorkloads runs the printed command for each harmed workload, and checks that the throttling ends. The clients' gains
// then decide which warnings were due, and which lower bounds were false.
func (r trial) fixWorkloads(t *testing.T, minutes timeline, groups ...group) (all appliedFixes) {
	warnings := r.readWarnings(t)
	for _, g := range groups {
		for _, a := range g.harmedApps() {
			all = append(all, &appliedFix{group: g, app: a, warnedAt: warnings.Of(g.Namespace, a.Name)[harmfulAlert]})
		}
	}

	t.Run("the commands work", func(t *testing.T) {
		for _, f := range all {
			f.listed = f.group.readRow(t, f.app)
		}
		r.applyCommands(t, all)
	})

	r.saveAnswers(t, minutes.fixed)
	t.Run("the new pods run", func(t *testing.T) { r.traceCPU(t, all, minutes.last) })
	r.saveAnswers(t, minutes.last, groups...)

	before := r.readResponses(t, minutes.warm, minutes.advice)
	after := r.readResponses(t, minutes.fixed, minutes.last)
	for _, f := range all {
		f.gainSeconds, f.hasGain = before[f.app.Name].gainOver(after[f.app.Name])
		r.recorder.updateRow(f.group.Namespace, f.app.Name, f.addResults)

		t.Run("the command fixed "+f.app.Name, func(t *testing.T) {
			assert.Zero(t, after[f.app.Name].failed, "failed requests after the fix")
			assert.Regexp(t, `(?ms)^Result +.*Throttled periods went from`, must(r.Shell(ctx, r.dir, f.group.pluginCommand("show", f.app)))(t))

			require.NotNil(t, f.trace, "the new pod was not measured")
			mostPercent := 2.0
			if strings.HasSuffix(f.listed.setTo, "000m") { // Helper threads briefly throttle a limit of whole cores.
				mostPercent = 100 * limit.MaxBriefRatio
			}
			assert.LessOrEqual(t, f.trace.throttledPercent(), mostPercent, "the throttling at the new limit")
		})
	}

	t.Run("the harmed workloads had the warning", func(t *testing.T) { r.checkWarned(t, minutes, all) })
	t.Run("the lower bounds were true", func(t *testing.T) { checkLowerBounds(t, all) })
	return all
}

// addResults adds what the fix has shown to a row of a tape.
func (f *appliedFix) addResults(w *recorded.Workload) {
	w.GainSeconds = f.gainSeconds
	if f.trace != nil {
		w.NeedCores = f.trace.neededCores()
	}
}

// listedRow has cells of the plugin's list.
type listedRow struct{ impact, limit, setTo string }

func (g group) readRow(t T, a app) listedRow {
	gap := regexp.MustCompile(`\s{2,}`)
	list := g.kubectl(t, "gossip", "-n", g.Namespace)
	head, body, _ := strings.Cut(list, "\n")
	header := gap.Split(strings.TrimSpace(head), -1)
	require.Subset(t, header, []string{"WORKLOAD", "CONTAINER", "IMPACT", "LIMIT", "SET TO"})

	for line := range strings.Lines(body) {
		cells := gap.Split(strings.TrimSpace(line), -1)
		cell := func(column string) string { return cells[slices.Index(header, column)] }
		if len(cells) == len(header) && cell("WORKLOAD") == a.ref() && cell("CONTAINER") == a.limitedContainer() {
			return listedRow{cell("IMPACT"), cell("LIMIT"), cell("SET TO")}
		}
	}

	t.Errorf("the list has no row for %s:\n%s", a.ref(), list)
	return listedRow{}
}

// applyCommands runs the first command that show prints for each workload, and waits for the new pods.
func (r trial) applyCommands(t T, all appliedFixes) {
	var alone, commands, waits []string
	for _, f := range all {
		show, err := r.Shell(ctx, r.dir, f.group.pluginCommand("show", f.app))
		assert.NoError(t, err)

		command := printedCommand.FindString(show)
		wait := fmt.Sprintf("kubectl rollout status %s -n %s", f.app.ref(), f.group.Namespace)
		switch {
		case !assert.NotEmpty(t, command, "show prints no command:\n%s", show):
		case f.app.Restarts: // Beside the other rollouts, its boot would wait for a CPU, and fail its probe again.
			alone = append(alone, command, wait)
		default:
			commands = append(commands, command)
			waits = append(waits, wait)
		}
	}
	r.saveOutput(t, "commands.txt", slices.Concat(alone, commands, waits)...)

	for _, f := range all {
		f.replacedAt = time.Now()
	}
}

// size returns the listed limit as a multiple of the need, or false if either is unknown.
func (f *appliedFix) size() (float64, bool) {
	setTo, err := resource.ParseQuantity(f.listed.setTo)
	if err != nil || f.trace == nil {
		return 0, false
	}
	return setTo.AsApproximateFloat64() / f.trace.neededCores(), true
}

// meanSize returns the geometric mean. It omits a crash loop, because the need does not cover a boot.
func (all appliedFixes) meanSize() float64 {
	var sum, count float64
	for _, f := range all {
		if size, isKnown := f.size(); isKnown && !f.app.Restarts {
			sum += math.Log(size)
			count++
		}
	}
	return math.Exp(sum / count)
}

func (r trial) publishFixes(t *testing.T, all appliedFixes) {
	var rows [][]string
	for _, f := range all {
		warning := "missed"
		if !f.warnedAt.IsZero() {
			warning = fmt.Sprint(recorded.MinuteOf(f.warnedAt, r.began))
		}

		var gain, need, size, throttled string
		if f.gainSeconds > 0 {
			gain = harm.FormatSeconds(f.gainSeconds)
		}
		if times, isKnown := f.size(); isKnown {
			need = limit.Format(f.trace.neededCores())
			size = fmt.Sprintf("%.2f", times)
			throttled = fmt.Sprintf("%.1f%%", f.trace.throttledPercent())
		}
		rows = append(rows, []string{f.app.Name, warning, f.listed.impact, gain, f.listed.limit, f.listed.setTo, need, size, throttled})
	}

	rows = append(rows, []string{"geometric mean", "", "", "", "", "", "", fmt.Sprintf("%.2f", all.meanSize()), ""})
	r.publishTable(t, "limits", []string{"workload", "warning's minute", "listed impact", "client's gain", "limit", "`SET TO`", "need", "times the need", "throttled afterward"}, rows)
}

// checkLowerBounds is the only check of a listed time. One run is too noisy to judge the other times and the limits' sizes,
// so the recorded answers pin them.
func checkLowerBounds(t T, all appliedFixes) {
	const maxError = 1.5

	for _, f := range all {
		if bound, isBound := parseLowerBound(t, f.listed.impact); isBound && f.hasGain {
			assert.LessOrEqual(t, bound, maxError*f.gainSeconds, "%s is listed with %q, but its client gained %.3f s", f.app.Name, f.listed.impact, f.gainSeconds)
		}
	}
}

func parseLowerBound(t T, cell string) (seconds float64, isBound bool) {
	match := regexp.MustCompile(`latency (?:>([\d.]+m?s)|\+([\d.]+m?s) or more)`).FindStringSubmatch(cell)
	if match == nil {
		return 0, false
	}
	return must(time.ParseDuration(match[1] + match[2]))(t).Seconds(), true
}

// Without this test, other words for a lower bound would silently end its check.
func TestLowerBoundsAreReadable(t *testing.T) {
	for _, listed := range []v1alpha1.Impact{
		{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: 1.5, LowerBound: true},
		{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: 0.08, LowerBound: true, Saturated: true},
		{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: 0.08},
	} {
		cell := harm.Cell(&listed)
		seconds, isBound := parseLowerBound(t, cell)

		assert.Equal(t, listed.LowerBound, isBound, cell)
		if isBound {
			assert.InDelta(t, float64(listed.DelaySeconds), seconds, 1e-6, cell)
		}
	}
}
