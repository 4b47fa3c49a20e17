package dashboards_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dashboards/build"
)

// The Job is throttled more, but checkout is delayed most. Only one of its replicas is throttled.
func TestGraphShowsTheGapOfTheWorstContainer(t *testing.T) {
	answers := scene(t, playIncident(t), dashboardOf(t, build.UIDLying), nil).Answers[20]

	got := map[string]float64{}
	for _, q := range panelOf(t, build.UIDLying, 20).Targets {
		require.Len(t, answers[q.RefID], 1, q.LegendFormat)
		line := answers[q.RefID][0]
		assert.Equal(t, "checkout-0", line.Labels["pod"])

		_, name, _ := strings.Cut(q.LegendFormat, ": ")
		got[name] = *line.Points[len(line.Points)-1][1]
	}

	assert.Less(t, got["reported average"], got["limit"]/2)
	assert.Greater(t, got["average demand"], 2*got["reported average"])
	assert.Equal(t, 1100.0, got["limit that covers bursts"])
}

func TestTablesOfContainersShowTheWorstRows(t *testing.T) {
	const replicas, rows = 60, 50
	var series []string
	for i := range replicas {
		one := modelWorkload("Deployment", "checkout", fmt.Sprintf("cpu_throttled_periods_total 0+%dx40", 100+i))
		series = append(series, strings.ReplaceAll(one, `pod="checkout"`, fmt.Sprintf(`pod="checkout-%02d"`, i)))
	}
	player := playModel(t, series...)

	for uid, id := range map[string]int{build.UIDLying: 7, build.UIDNode: 12, build.UIDWorkload: 11} {
		p := panelOf(t, uid, id)
		assert.Contains(t, p.Title, fmt.Sprintf("The %d most throttled", rows))

		pods := map[string]bool{}
		for _, q := range p.Targets {
			result, err := player.Instant(t.Context(), player.Fill(q.Expr, everyValue(dashboardOf(t, uid))))
			require.NoError(t, err)
			for _, s := range result {
				pods[s.Metric.Get("pod")] = true
			}
		}
		assert.Len(t, pods, rows, uid)
		assert.True(t, pods["checkout-10"] && !pods["checkout-09"], uid)
	}
}

func TestContainerShowsTheImpactOnItsWorkload(t *testing.T) {
	player := playIncident(t)
	for pod, want := range map[string]string{"checkout-1": `^latency \+\d+ms$`, "export-0": "runs longer", "reports-0": "none measured"} {
		code := values(t, player, build.UIDContainer, 24, "", map[string]string{"pod": pod})
		assert.Regexp(t, want, impactText(t, code[""]), pod)
	}
}
