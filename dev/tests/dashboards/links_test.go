package dashboards_test

import (
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// follow returns the dashboard that a link points to, and the link's query parameters.
func follow(t *testing.T, link string) (dashboard, url.Values) {
	t.Helper()
	// Grafana expands these variables to complete query parameters.
	link = regexp.MustCompile(`\$\{(datasource:queryparam|__url_time_range)\}&?`).ReplaceAllString(link, "")
	u, err := url.Parse(link)
	require.NoError(t, err)
	uid, ok := strings.CutPrefix(u.Path, "/d/")
	require.True(t, ok, link)
	d := dashboardOf(t, uid)
	for name := range u.Query() {
		if named, ok := strings.CutPrefix(name, "var-"); ok {
			assert.NotNil(t, d.variable(named), "%s: %s has no variable %s", link, uid, named)
		}
	}
	return d, u.Query()
}

func TestLinksResolve(t *testing.T) {
	field := regexp.MustCompile(`\$\{__data\.fields\.(\w+)\}`)
	ofSeries := regexp.MustCompile(`\$\{__field\.labels\.(\w+)\}`)
	opened := map[string][]string{}
	player := open(t, recorded(t))
	for _, d := range all(t) {
		for _, l := range d.Links {
			assert.True(t, l.KeepTime, "%s: %s drops the time range", d.UID, l.URL)
		}
		answers := scene(t, player, d, nil).Answers
		for _, p := range d.content() {
			for _, l := range append(slices.Concat(overridden[[]link](t, p, "links")...), p.FieldConfig.Defaults.Links...) {
				assert.Contains(t, l.URL, "${__url_time_range}", "%s %s drops the time range", d.UID, p)
				to, _ := follow(t, l.URL)
				if to.variable("container") != nil {
					assert.Regexp(t, `var-container=|\$\{container:queryparam}`, l.URL, "%s %s opens the first container", d.UID, p)
				}
				opened[d.UID] = append(opened[d.UID], to.UID)
				for _, label := range ofSeries.FindAllStringSubmatch(l.URL, -1) {
					for _, line := range lines(answers[p.ID]) {
						assert.Contains(t, line.Labels, label[1], "%s %s", d.UID, p)
					}
				}
				for _, column := range field.FindAllStringSubmatch(l.URL, -1) {
					assert.Contains(t, slices.Collect(maps.Values(p.columns())), column[1], "%s %s", d.UID, p)
				}
			}
		}
	}
	assert.Contains(t, opened["kernel-gossip-node"], "kernel-gossip-container")
	assert.Subset(t, opened["kernel-gossip-lying"], []string{"kernel-gossip-container", "kernel-gossip-node", "kernel-gossip-workload"})
	assert.Contains(t, opened["kernel-gossip-births"], "kernel-gossip-node")
	assert.Subset(t, opened["kernel-gossip-workload"], []string{"kernel-gossip-container", "kernel-gossip-node"})
	assert.Subset(t, opened["kernel-gossip-container"], []string{"kernel-gossip-workload", "kernel-gossip-node"})
}

// Each alert links to a panel that shows the alert's metric.
func TestAlertsLeadToPanels(t *testing.T) {
	// These alerts read records that combine several metrics, so their panels are listed by title.
	titles := map[string]string{
		"KernelGossipWaitingForCPU":         "Threads waiting for a CPU",
		"KernelGossipDroppingConnections":   "Connections dropped by a full accept queue",
		"KernelGossipShortOfMemory":         "Memory stalls and OOM kills",
		"KernelGossipHostTampering":         "Suspicious actions",
		"KernelGossipScrapeIntervalTooLong": "Exporters",
		"KernelGossipDegraded":              "Exporters",
		"KernelGossipFindingsStale":         "Age of the findings about workloads",
		"KernelGossipDuplicateSeries":       "Exporters",
		"KernelGossipMetricsLie":            "Throttled periods",
	}

	for _, r := range rulesOf(t, ruleFiles(t)) {
		if r.Alert == "" {
			continue
		}

		d, query := followAlert(t, r.Alert, r.Annotations["dashboard_url"])
		if isAboutWholeDashboard := strings.HasPrefix(r.Alert, "KernelGossipCPULimit"); isAboutWholeDashboard {
			assert.Equal(t, "kernel-gossip-workload", d.UID, r.Alert)
			assert.True(t, query.Has("var-container"), r.Alert)
			continue
		}

		id, err := strconv.Atoi(query.Get("viewPanel"))
		require.NoError(t, err, r.Alert)
		shown := panelOf(t, d.UID, id)

		var queries []string
		for _, q := range shown.Targets {
			queries = append(queries, q.Expr)
		}

		switch title, isListed := titles[r.Alert]; {
		case isListed:
			assert.Equal(t, title, shown.Title, r.Alert)
		case r.Alert != "KernelGossipLabelsOverwritten": // That alert is about labels, which no panel shows.
			assert.True(t, shareAMetric(r.Expr, strings.Join(queries, " ")), "%s queries %s, but panel %d of %s queries %q", r.Alert, r.Expr, id, d.UID, queries)
		}
	}
}

// followAlert follows the link of an alert about a workload.
func followAlert(t *testing.T, alert, template string) (dashboard, url.Values) {
	t.Helper()
	link := regexp.MustCompile(`{{ if .Labels.workload }}(.*){{ else }}.*{{ end }}`).ReplaceAllString(template, "$1")
	require.NotEmpty(t, link, "%s has no dashboard_url", alert)

	link, _, _ = strings.Cut(link, "\n") // Further lines only choose the container.
	return follow(t, regexp.MustCompile(`{{.*?}}`).ReplaceAllString(link, "x"))
}

// shareAMetric reports whether two queries read the same metric, directly or through a recording rule.
func shareAMetric(a, b string) bool {
	stem := regexp.MustCompile(`kernel_gossip_(exporter_|cpu_)?[a-z]+`)
	inB := stem.FindAllString(b, -1)
	return slices.ContainsFunc(stem.FindAllString(a, -1), func(metric string) bool { return slices.Contains(inB, metric) })
}
