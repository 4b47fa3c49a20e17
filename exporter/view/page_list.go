package view

import (
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/reported"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

const (
	// maxRows is the maximum number of containers in the table, unless the user requests all rows.
	maxRows = 50
	// maxSearch is the maximum length of a search, in bytes.
	maxSearch = 200
)

// query holds the URL parameters of the table.
type query struct {
	namespace string // show only this namespace; empty shows all namespaces
	search    string
	sort      string
	ascending bool
	all       bool
}

// parseQuery parses the URL parameters. If the sort column is unknown, the table is sorted by impact.
func parseQuery(v url.Values) query {
	q := query{namespace: v.Get("namespace"), sort: ByImpact, all: v.Get("all") == "1"}
	q.search = event.Truncate(strings.TrimSpace(v.Get("q")), maxSearch)
	if slices.ContainsFunc(SortKeys(), func(c SortKey) bool { return c.Key == v.Get("sort") }) {
		q.sort = v.Get("sort")
	}

	switch v.Get("order") {
	case "asc":
		q.ascending = true
	case "desc":
		q.ascending = false
	default:
		q.ascending = q.sort == ByName
	}

	return q
}

// matches reports whether every word of the search occurs in a row's names or in its impact.
func (q query) matches(r *Row) bool {
	text := strings.ToLower(r.Namespace + "/" + r.Pod + " " + r.Container + " " + r.ImpactText())
	for word := range strings.FieldsSeq(strings.ToLower(q.search)) {
		if !strings.Contains(text, word) {
			return false
		}
	}
	return true
}

func (q query) url() string { return "./?" + q.encode() }

// listParameter passes the table's parameters to a container's page, for the link back.
const listParameter = "list"

// listURL returns the link from a container's page to the table that the user came from.
func listURL(ofContainer url.Values) string {
	ofList, _ := url.ParseQuery(ofContainer.Get(listParameter)) // A damaged parameter leads to the default order.
	return parseQuery(ofList).url()
}

func (q query) encode() string {
	v := url.Values{"sort": {q.sort}, "order": {"desc"}}
	if q.ascending {
		v.Set("order", "asc")
	}
	if q.all {
		v.Set("all", "1")
	}
	if q.namespace != "" {
		v.Set("namespace", q.namespace)
	}
	if q.search != "" {
		v.Set("q", q.search)
	}

	return v.Encode()
}

// heading is the link in a column header. The link sorts the table by that column. If the table is
// already sorted by that column, the link reverses the order.
type heading struct {
	Column
	URL  string
	Sort string // aria-sort's value; empty if the table is sorted by another column
}

// columnHeadings returns the table's headings, each with a link that sorts by its column. The link of the
// current sort column reverses the order.
func (q query) columnHeadings() []heading {
	name := Column{Key: ByName, Title: "Container", Hint: "namespace, pod and container; the cgroup's path outside Kubernetes"}

	var out []heading
	for _, c := range append([]Column{name}, Columns(q.sort)...) {
		target := query{namespace: q.namespace, search: q.search, sort: c.Key, ascending: c.Key == ByName, all: q.all}
		h := heading{Column: c}
		if c.Key == q.sort {
			target.ascending = !q.ascending
			h.Sort = "descending"
			if q.ascending {
				h.Sort = "ascending"
			}
		}

		h.URL = target.url()
		out = append(out, h)
	}

	return out
}

// row is one row of the table.
type row struct {
	Row
	ID    string
	URL   string // link to the container's evidence page
	Chart chart
	Cells []cell
}

type cell struct {
	Title, Text string
	Hot, Bold   bool
}

func buildCells(r *Row, columns []Column) []cell {
	var cells []cell
	for _, c := range columns {
		text := c.Text(r)
		if c.Key == BySetTo && text == "" {
			text = explainMissingLimit(r)
		}

		cells = append(cells, cell{
			Title: c.Title,
			Text:  text,
			Hot:   c.Key == ByImpact && IsHarmed(r),
			Bold:  c.Key == BySetTo,
		})
	}
	return cells
}

// explainMissingLimit returns "" unless a CPU limit harms the container. A dash would say that no higher limit is needed.
func explainMissingLimit(r *Row) string {
	byLimit := []v1alpha1.ImpactType{v1alpha1.ImpactDelayedRequests, v1alpha1.ImpactQueuedWork, v1alpha1.ImpactDroppedDatagrams, v1alpha1.ImpactRestarts}
	switch {
	case !IsHarmed(r) || !slices.Contains(byLimit, r.Impact.Type):
		return ""
	case r.Sampled.Inherits || r.Sampled.ByPod:
		return "see pod"
	}
	return "unknown"
}

// common holds the data that both the list page and the container page show.
type common struct {
	PageConfig
	ListURL   string
	At        time.Time // zero before the first sample
	IsOld     bool      // the sampler has stalled
	DelayNote string    // why delays may be missing
	Window    string    // the trailing window over which the ratios are computed
	Probes    []bpf.Status
	Emulated  bool // no kubelet can be read, so the reported usage is emulated
}

type listView struct {
	common
	Namespace, Search string
	Total             int // the containers that match the search
	Summary           string
	Harmed            bool
	Rows              []row
	Headings          []heading
	More              string // URL with all rows; empty if all are shown
}

func (p *Page) buildCommonView(snap *sampler.Snapshot) common {
	c := common{PageConfig: p.PageConfig}
	if snap != nil {
		c.At = snap.At
		c.Window = formatSeconds(snap.Window)
		c.Probes = snap.Probes
		if snap.IsEarly() {
			c.DelayNote = delayPendingNote
		}
	}
	if at := p.observedAt.Load(); at != nil {
		c.IsOld = time.Since(*at) > maxSampleAge
	}

	return c
}

// buildListView returns the data of the list page.
func (p *Page) buildListView(q query) listView {
	snap := p.snapshotOf(q.namespace)
	v := listView{common: p.buildCommonView(snap), Headings: q.columnHeadings(), Namespace: q.namespace, Search: q.search}
	v.ListURL = q.url()
	ranking := Rank(snap)
	if ranking == nil {
		return v
	}

	v.Summary = Summarize(ranking)
	v.Harmed = Count(ranking.Containers, isHarmedNow) > 0

	var wayBack string
	if q != parseQuery(nil) {
		wayBack = "&" + url.Values{listParameter: {q.encode()}}.Encode()
	}

	columns := Columns(q.sort)
	Sort(ranking.Containers, q.sort, q.ascending)
	for _, r := range ranking.Containers {
		v.Emulated = v.Emulated || r.Source == reported.SourceEmulation
		if !q.matches(&r) {
			continue
		}

		v.Rows = append(v.Rows, row{
			Row:   r,
			ID:    evidenceURL(r.Sampled),
			URL:   evidenceURL(r.Sampled) + wayBack,
			Chart: drawChart(p.trail.pointsOf(r.Sampled.Group.ID), r.Limit, snap.At),
			Cells: buildCells(&r, columns),
		})
	}

	v.Total = len(v.Rows)
	if v.Total > maxRows && !q.all {
		v.Rows = v.Rows[:maxRows]
		showAll := q
		showAll.all = true
		v.More = showAll.url()
	}

	return v
}

func evidenceURL(c *sampler.Container) string {
	v := url.Values{"container": {c.Container}}
	if c.Pod != "" {
		v.Set("namespace", c.Namespace)
		v.Set("pod", c.Pod)
	}
	return "container?" + v.Encode()
}
