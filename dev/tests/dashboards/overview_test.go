package dashboards_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dashboards/build"
	"github.com/kernel-gossip/kernel-gossip/event"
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
	assert.Greater(t, got["waiting time"], got["reported average"])
	assert.Equal(t, 1000.0, got["limit that covers bursts"])
}

func TestTablesOfContainersShowTheWorstRows(t *testing.T) {
	const replicas, rows = 60, 50
	var series []string
	for i := range replicas {
		one := modelWorkload("Deployment", "checkout", "container_settings_info{W} 1x40", fmt.Sprintf("cpu_throttled_periods_total 0+%dx40", 100+i))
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

// Only another replica of checkout is throttled.
func TestContainerShowsTheHarmToItsWorkload(t *testing.T) {
	player := playIncident(t)
	for pod, isHarmed := range map[string]bool{"checkout-1": true, "export-0": false, "reports-0": false} {
		multiple := values(t, player, build.UIDContainer, 24, "", map[string]string{"pod": pod})
		require.Len(t, multiple, 1, pod)
		assert.Equal(t, isHarmed, multiple[""] >= 1, pod)
	}
}

// The batch job is throttled most, but has no clients.
func TestOverviewShowsADelayedServiceOfASingleMachine(t *testing.T) {
	series := []string{
		`kernel_gossip_harm{container="/slow",instance="n",kind="delay"} 4x40`,
		`kernel_gossip_requests_harmful_delay_seconds{container="/slow",instance="n",evidence="requests_delayed"} 0.2x40`,
		`kernel_gossip_requests_harmful_delay_seconds{container="/healthy",instance="n",evidence="requests_delayed"} 0x40`,
	}
	for service, throttled := range map[string]int{"/slow": 30, "/healthy": 0, "/batch": 150} {
		of := fmt.Sprintf(`{container=%q,instance="n"} `, service)
		series = append(series, "kernel_gossip_container_info"+of+"1x40", "kernel_gossip_cpu_limit_cores"+of+"0.1x40",
			"kernel_gossip_cpu_periods_total"+of+"0+150x40", fmt.Sprintf("kernel_gossip_cpu_throttled_periods_total%s0+%dx40", of, throttled))
	}
	player := load(t, series...)

	harmed, _ := readOverview(t, player, player.End())
	assert.Equal(t, 1, harmed)

	answers := scene(t, player, dashboardOf(t, build.UIDLying), nil).Answers
	for _, graph := range []int{20, 21} {
		drawn := lines(answers[graph])
		require.Len(t, drawn, 1, "panel %d", graph)
		assert.Equal(t, "/slow", drawn[0].Labels["container"])
	}
}

func TestOverviewListsAServiceWithItsWorkloadsLabels(t *testing.T) {
	const path = "/system.slice/web.service"
	ofPod := modelWorkload("Cgroup", path, "cpu_throttled_periods_total 0+120x40", needsMore, harmOf(event.HarmDelay, "4x40"), measured+"0.2x40")
	player := playModel(t, strings.ReplaceAll(ofPod, `namespace="shop",pod="`+path+`",container="app"`, `namespace="web1",container="`+path+`"`))

	harmed, rows := readOverview(t, player, player.End())
	assert.Equal(t, 1, harmed)
	assert.Equal(t, []finding{{workload: path, harm: "delay", now: 4, peak: 4, latency: 0.2, evidence: "requests_delayed", setTo: 1100}}, rows)
}
