package servers

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/dev/bench/performance"
	"github.com/kernel-gossip/kernel-gossip/dev/bench/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/markdown"
)

const (
	page   = root + performance.Page
	absent = "–"
)

var update = flag.Bool("update", false, "write the published run into the documentation")

// make eval-whatif reads this file.
func TestNeedsFileShowsThePublishedRun(t *testing.T) {
	const path = "testdata/" + whatif.NeedsFile

	needs := map[string]float64{}
	for _, p := range readPublished(t).filter((*result).isHarmed) {
		_, enough := p.bracket()
		require.NotZero(t, enough, "no tested limit was enough for %s", p.Name)
		needs[p.Name] = float64(enough) / 1000
	}
	want, err := json.MarshalIndent(needs, "", " ")
	require.NoError(t, err)

	if *update {
		require.NoError(t, os.WriteFile(path, append(want, '\n'), 0o644))
	}
	got, err := os.ReadFile(path)
	require.NoError(t, err)
	assert.JSONEq(t, string(want), string(got))
}

func (r *results) describeMachine() string {
	return fmt.Sprintf("This is one run on %s. The CPUs were %.0f%% busy, including other work and %.0f%% steal time.",
		r.Machine, 100*r.BusyRatio, 100*r.StolenRatio)
}

// findListedLimits returns the column SET TO of the plugin's list, by Deployment.
func findListedLimits(list string) map[string]millicores {
	row := regexp.MustCompile(`(?m)deployment/(\S+) .* \d+m +(\d+)m(?: |$)`)

	limits := map[string]millicores{}
	for _, match := range row.FindAllStringSubmatch(list, -1) {
		limit, _ := strconv.Atoi(match[2]) // The expression matches only digits.
		limits[match[1]] = millicores(limit)
	}

	return limits
}

func (r *results) limitTable() string {
	header := []string{"server", "requests", "usage", "initial limit (throttled)", "p99", "recommended (throttled)", "p99", "p99 without a limit", "share of the gain", "lowest limit that is enough"}

	var rows [][]string
	for _, p := range r.filter(func(p *result) bool { return p.Initial.All.Requests > 0 }) {
		name := p.Name
		gain := percent(p.gainShare())
		if !p.isHarmed() {
			gain = absent
			name += " (not harmed)"
		}
		_, enough := p.bracket()

		rows = append(rows, []string{
			name, fmt.Sprint(p.Initial.Common.Requests), p.Initial.Usage.String(),
			p.Initial.formatLimit(), milliseconds(p.Initial.Common.P99),
			p.Recommended.formatLimit(), milliseconds(p.Recommended.Common.P99),
			milliseconds(p.Unlimited.Common.P99), gain, enough.String(),
		})
	}
	return markdown.Table(header, rows)
}

func (r *results) findingTable() string {
	var rows [][]string
	for _, p := range r.Programs {
		rows = append(rows, []string{
			p.Name, p.formatBoth(statement.formatTime), milliseconds(p.clientDelay()), p.formatBoth(statement.formatImpact), milliseconds(p.AlertDelay),
		})
	}
	return markdown.Table([]string{"program", "delay reported after", "client's delay", "finding", "alert"}, rows)
}

func (r *results) changeTable() string {
	var rows [][]string
	for _, p := range r.filter((*result).isHarmed) {
		rows = append(rows, []string{p.Name, formatChange(p.Initial.All.Slowest, p.Recommended.All.Slowest), p.formatBoth(statement.formatChange)})
	}
	return markdown.Table([]string{"slowest 1%, before and after the change", "client", "finding"}, rows)
}

func (r *results) find(name string) *result {
	return r.Programs[slices.IndexFunc(r.Programs, func(p *result) bool { return p.Name == name })]
}

func (r *result) formatBoth(format func(statement) string) string {
	return format(r.With) + " / " + format(r.Without)
}

func (s step) formatLimit() string {
	return fmt.Sprintf("%s (%s)", s.Limit, percent(s.throttledRatio()))
}

func (s statement) formatTime() string {
	if s.foundAfter() == 0 {
		return absent
	}
	return fmt.Sprintf("%.0f s", s.foundAfter())
}

func (s statement) formatImpact() string {
	isTraced := s.Impact.Type == v1alpha1.ImpactDelayedRequests && !s.Impact.LowerBound

	switch {
	case harm.IsSaturated(&s.Impact) && s.Impact.Type == v1alpha1.ImpactDelayedRequests:
		return milliseconds(s.Impact.DelaySeconds) + ", saturated"
	case harm.IsSaturated(&s.Impact):
		return "saturated"
	case s.Impact.QueueSeconds > 0 && isTraced:
		return milliseconds(s.Impact.DelaySeconds) + ", queued " + milliseconds(s.Impact.QueueSeconds)
	case s.Impact.QueueSeconds > 0:
		return "queued " + milliseconds(s.Impact.QueueSeconds)
	case s.Impact.Type != v1alpha1.ImpactDelayedRequests:
		return cmp.Or(string(s.Impact.Type), absent)
	case s.Impact.LowerBound:
		return "at least " + milliseconds(s.Impact.DelaySeconds)
	default:
		return milliseconds(s.Impact.DelaySeconds)
	}
}

func (s statement) formatChange() string {
	if s.hasQueueChange() {
		return fmt.Sprintf("queued %.0f ms → %.0f ms", 1000**s.Change.Before.QueueSeconds, 1000**s.Change.After.QueueSeconds)
	}
	return formatChange(s.slowestRequests())
}

func formatChange(before, after float64) string {
	if before == 0 && after == 0 {
		return absent
	}
	return milliseconds(before) + " → " + milliseconds(after)
}

func milliseconds(seconds float64) string {
	if seconds == 0 {
		return absent
	}
	return fmt.Sprintf("%.0f ms", 1000*seconds)
}
