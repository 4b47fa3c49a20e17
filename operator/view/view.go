package view

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/identity"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// Limits of a page's size.
const (
	rowsPerPage = 25
	maxDetails  = 3 // findings per workload, and recommendations per finding
	maxChanges  = 6 // alternatives to a CPU limit
	maxReplicas = 10
	maxInsights = 8
	maxSearch   = 200
)

// query holds the URL's parameters.
type query struct {
	Search    string
	Namespace string
	Resolved  bool // show resolved findings, too
	Page      int  // starts at 1
}

func parseQuery(v url.Values) query {
	search := []rune(strings.TrimSpace(v.Get("q")))
	q := query{
		Search:    string(search[:min(len(search), maxSearch)]),
		Namespace: v.Get("namespace"),
		Resolved:  v.Get("resolved") == "1",
		Page:      1,
	}
	if n, err := strconv.Atoi(v.Get("page")); err == nil {
		q.Page = min(max(n, 1), 1_000_000)
	}
	return q
}

func (q query) url() string {
	v := url.Values{}
	for name, value := range map[string]string{"q": q.Search, "namespace": q.Namespace} {
		if value != "" {
			v.Set(name, value)
		}
	}

	if q.Resolved {
		v.Set("resolved", "1")
	}
	if q.Page > 1 {
		v.Set("page", strconv.Itoa(q.Page))
	}

	return "./?" + v.Encode()
}

func (q query) urlOfPage(page int) string {
	q.Page = page
	return q.url()
}

// view is the data of the templates.
type view struct {
	PageConfig
	query
	Problem string // why there are no findings to show
	Watched string // text about the monitored containers, shown if there are no findings

	Empty     bool // The viewer can see no findings at all.
	Unchecked bool // Some namespaces were omitted, because there were too many to check.
	Total     int  // number of matching workloads
	Harmed    int  // number of matching workloads with measured harm
	First     int  // position of this page's first row among all rows
	Rows      []row
	Pages     int
	Previous  string
	Next      string
	now       time.Time
	births    sets.Set[types.NamespacedName]
}

// OtherPhase returns the URL that toggles whether resolved findings are shown.
func (v view) OtherPhase() string {
	v.Resolved = !v.Resolved
	v.Page = 1
	return v.url()
}

// Everywhere returns the URL without the namespace filter.
func (v view) Everywhere() string {
	v.Namespace = ""
	v.Page = 1
	return v.url()
}

// selectRows fills v with the rows and counts of the workloads that match the query and that the viewer may see.
func (v *view) selectRows(ctx context.Context, all []rankedWorkload, allowed *identity.View, now time.Time) error {
	v.Empty = true
	v.now = now

	var found []rankedWorkload
	for _, w := range all {
		if v.Namespace != "" && w.Namespace != v.Namespace {
			continue
		}

		visible, checked, err := allowed.Sees(ctx, w.Namespace)
		if err != nil {
			return err
		}
		v.Unchecked = v.Unchecked || !checked
		if !visible {
			continue
		}

		shown := v.filterFindings(w.Workload)
		if shown == nil {
			continue
		}
		v.Empty = false
		if v.Search != "" && !v.matchesSearch(w, shown) {
			continue
		}

		if harm.IsHarm(w.rank.Impact) {
			v.Harmed++
		}
		found = append(found, w)
	}

	v.paginate(found)
	return nil
}

// paginate builds the rows of the requested page, and the links to the previous and the next page.
func (v *view) paginate(found []rankedWorkload) {
	v.Total = len(found)
	v.Pages = max(1, (v.Total+rowsPerPage-1)/rowsPerPage)
	v.Page = min(v.Page, v.Pages)

	from := (v.Page - 1) * rowsPerPage
	v.First = from + 1
	for _, w := range found[from:min(from+rowsPerPage, v.Total)] {
		v.Rows = append(v.Rows, v.buildRow(w))
	}

	if v.Page > 1 {
		v.Previous = v.urlOfPage(v.Page - 1)
	}
	if v.Page < v.Pages {
		v.Next = v.urlOfPage(v.Page + 1)
	}
}

// filterFindings returns a workload with the findings that the page shows, or nil if there are none.
func (v *view) filterFindings(w *summary.Workload) *summary.Workload {
	if v.Resolved {
		return w
	}

	hidesLimit := func(l *v1alpha1.WorkloadWhisper) bool {
		return l.Status.Phase == v1alpha1.Resolved && !v.hasNewResult(l)
	}

	if slices.ContainsFunc(w.Whispers, summary.IsOver) || slices.ContainsFunc(w.Limits, hidesLimit) {
		c := *w
		c.Whispers = slices.DeleteFunc(slices.Clone(w.Whispers), summary.IsOver)
		c.Limits = slices.DeleteFunc(slices.Clone(w.Limits), hidesLimit)
		w = &c
	}

	if len(w.Whispers)+len(w.Limits) == 0 {
		return nil
	}

	return w
}

// hasNewResult reports whether the user has just changed the limit, and so wants to see the result.
func (v *view) hasNewResult(w *v1alpha1.WorkloadWhisper) bool {
	last := verdict.LastChange(w)
	hasResult := last != nil && last.After != (v1alpha1.Performance{})
	return hasResult && (v.now.Sub(last.ObservedAt.Time) < time.Hour || workload.OffersFinalLimit(w))
}

// matchesSearch reports whether every search word occurs in the workload's row, or in the names, signal types or
// severities of its shown findings.
func (v *view) matchesSearch(ranked rankedWorkload, w *summary.Workload) bool {
	texts := v.buildRow(ranked).listTexts()
	for _, k := range w.Whispers {
		texts = append(texts, k.Spec.PodName, k.Spec.ContainerName, k.Spec.NodeName, string(k.Spec.SignalType), k.Spec.AlertName, string(k.Spec.Severity))
		texts = append(texts, k.Status.Alerts...)
	}

	for _, l := range w.Limits {
		texts = append(texts, l.Spec.ContainerName, string(l.Spec.Finding), string(l.Spec.Severity))
	}

	all := strings.ToLower(strings.Join(texts, "\n"))
	for word := range strings.FieldsSeq(strings.ToLower(v.Search)) {
		if !strings.Contains(all, word) {
			return false
		}
	}

	return true
}

// formatAge formats the age of t, such as "5 minutes ago". It returns "" if t is nil.
func (v *view) formatAge(t *time.Time) string {
	if t == nil {
		return ""
	}
	return formatDuration(v.now.Sub(*t)) + " ago"
}

// formatDuration formats a duration in the largest unit that fits at least twice, such as "36 hours".
func formatDuration(d time.Duration) string {
	switch {
	case d >= 48*time.Hour:
		return fmt.Sprintf("%d days", d/(24*time.Hour))
	case d >= 2*time.Hour:
		return fmt.Sprintf("%d hours", d/time.Hour)
	case d >= 2*time.Minute:
		return fmt.Sprintf("%d minutes", d/time.Minute)
	}
	return "a minute"
}
