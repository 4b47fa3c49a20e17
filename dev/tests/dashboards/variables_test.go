package dashboards_test

import (
	"maps"
	"net/url"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/template"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dashboards/build"
	"github.com/kernel-gossip/kernel-gossip/dev/pictures/panels"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/play"
)

// visitor uses the dashboards of the cluster "west", in a store that also has the cluster "east".
type visitor struct {
	tab panels.Tab
	// The store has the data of now until a refresh. After that, all names have changed.
	now, later *play.Player
	refreshed  atomic.Bool
}

func newVisitor(t *testing.T) *visitor {
	t.Helper()
	west := recorded(t)
	west.Series = slices.Concat(west.Series, parse(t, podLevelLimit()...).Series)
	other := parse(t, cpu("other", map[string]string{"usage_seconds_total": "0+1x30"})...).With("namespace", "other").With("instance", "other").With("pod", "other")

	both := west.With("cluster", "west")
	both.Series = slices.Concat(both.Series, other.With("cluster", "east").Series)
	later := other.With("cluster", "east")
	later.Series = slices.Concat(later.Series, other.With("cluster", "west").Series)

	v := &visitor{now: open(t, both), later: open(t, later)}
	var err error
	v.tab, err = panels.NewTab(t.Context(), repository, func(query string) ([]string, error) {
		if v.refreshed.Load() {
			return v.later.Choices(t.Context(), query, nil)
		}
		return v.now.Choices(t.Context(), query, nil)
	})
	require.NoError(t, err)
	t.Cleanup(v.tab.Close)
	return v
}

func (v *visitor) open(t *testing.T, d dashboard, query string) panels.Selection {
	t.Helper()
	v.refreshed.Store(false)
	selection, err := v.tab.Open(d.file, query)
	require.NoError(t, err)
	return selection
}

// assertArrival checks what a link has selected, before and after a refresh.
func (v *visitor) assertArrival(t *testing.T, link panels.Link, got panels.Selection) {
	t.Helper()
	to, query := follow(t, link.URL)
	where := link.From + ": " + link.URL

	assert.Equal(t, []string{"west"}, got.Values["cluster"], where)
	for _, variable := range to.Templating.List {
		name := variable.Name
		asked, isSet := query["var-"+name]
		if isSet {
			assert.Equal(t, asked, got.Values[name], "%s: %s", where, name)
		}
		if label, isClicked := link.Labels[name]; isSet && isClicked {
			assert.Subset(t, []string{label, "$__all"}, got.Values[name], "%s: %s", where, name)
		}
		if !variable.Multi {
			assert.NotContains(t, got.Values[name], "$__all", "%s: %s has a single choice", where, name)
		}
	}

	v.refreshed.Store(true)
	afterRefresh, err := v.tab.Refresh()
	require.NoError(t, err)
	assert.Equal(t, got.Values, afterRefresh.Values, "%s: a refresh changes the selection", where)
}

func (v *visitor) followLinks(t *testing.T, from dashboard, query string) {
	query += "&var-datasource=archive&var-cluster=west"
	played, err := v.now.Scene(t.Context(), from.UID, from.file, v.open(t, from, query).InQueries)
	require.NoError(t, err)

	var uids []string
	for _, d := range all(t) {
		uids = append(uids, d.UID)
	}
	links, err := v.tab.Links(played, uids)
	require.NoError(t, err)

	reached := map[string]bool{from.UID: true}
	followed := map[string]bool{}
	for _, link := range links {
		if followed[link.URL] {
			continue
		}
		followed[link.URL] = true
		to, parameters := follow(t, link.URL)
		reached[to.UID] = true

		var got panels.Selection
		if to.UID == from.UID {
			v.open(t, from, query)
			got, err = v.tab.ChangeURL(parameters.Encode())
			require.NoError(t, err)
		} else {
			got = v.open(t, to, parameters.Encode())
		}
		assert.Equal(t, []string{"archive"}, got.Values["datasource"], link.URL)
		v.assertArrival(t, link, got)
	}

	assert.ElementsMatch(t, uids, slices.Collect(maps.Keys(reached)))
	t.Logf("Followed %d links", len(followed))
}

// followAlerts expands each link for an alert about a pod-level limit.
func (v *visitor) followAlerts(t *testing.T) {
	labels := map[string]string{
		"cluster": "west", "instance": "n", "namespace": "shop", "pod": "a", "container": "", "workload_kind": "Deployment", "workload": "checkout",
	}
	data := template.AlertTemplateData(labels, nil, "", promql.Sample{})

	for _, r := range rulesOf(t, ruleFiles(t)) {
		if r.Alert == "" {
			continue
		}
		path, err := template.NewTemplateExpander(t.Context(), r.Annotations["dashboard_url"], r.Alert, data, 0, v.now.InstantAt, &url.URL{}, nil).Expand()
		require.NoError(t, err)

		to, parameters := follow(t, path)
		got := v.open(t, to, parameters.Encode())
		assert.Equal(t, []string{"default"}, got.Values["datasource"], r.Alert)
		v.assertArrival(t, panels.Link{From: r.Alert, URL: path, Labels: labels}, got)
	}
}

func TestInGrafana(t *testing.T) {
	if testing.Short() {
		t.Skip("needs a browser and npm")
	}
	v := newVisitor(t)

	for _, d := range all(t) {
		t.Run("links of "+d.UID, func(t *testing.T) { v.followLinks(t, d, "") })
	}
	t.Run("links of a container with a pod-level limit", func(t *testing.T) {
		v.followLinks(t, dashboardOf(t, build.UIDContainer), "var-pod=a&var-container=sidecar")
	})
	t.Run("links of a workload with a pod-level limit", func(t *testing.T) {
		v.followLinks(t, dashboardOf(t, build.UIDWorkload), "var-namespace=shop&var-workload_kind=Deployment&var-workload=checkout&var-container=app")
	})
	t.Run("links of alerts", v.followAlerts)

	t.Run("a link without a cluster never shows one", func(t *testing.T) {
		got := v.open(t, dashboardOf(t, build.UIDWorkload), "var-cluster=&var-namespace=other&var-workload_kind=Deployment&var-workload=checkout")
		assert.Equal(t, []string{""}, got.Values["cluster"])

		got, err := v.tab.Refresh()
		require.NoError(t, err)
		assert.Equal(t, []string{""}, got.Values["cluster"])
	})

	t.Run("tables", func(t *testing.T) { checkTables(t, v.tab) })
	t.Run("drawing", func(t *testing.T) { checkDrawing(t, v.tab.Painter) })
}
