package panels

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/chromedp/chromedp"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/play"
)

// Tab is a browser tab in which Grafana's library @grafana/scenes runs the variables and the links of a dashboard.
// It has the data sources "archive" and "main". The second is the default.
type Tab struct{ *Painter }

// Selection holds the values of a dashboard's variables, by name.
type Selection struct {
	Values    map[string][]string
	InQueries map[string]string // the text that replaces the variable in a query
}

// Link is a link whose variables are filled in.
type Link struct {
	From, URL string
	Labels    map[string]string // of the row or the line that has the link
}

// NewTab opens a tab. The callback answers a variable's label_values query.
func NewTab(ctx context.Context, repository string, choices func(query string) ([]string, error)) (Tab, error) {
	routes := http.NewServeMux()
	routes.HandleFunc("/choices", func(w http.ResponseWriter, r *http.Request) {
		values, err := choices(r.FormValue("query"))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		_ = json.NewEncoder(w).Encode(append([]string{}, values...)) // The page reports a broken response.
	})

	painter, err := newPainter(ctx, repository, routes)
	return Tab{painter}, err
}

// Open loads a dashboard file with the query string of a URL.
func (t Tab) Open(file json.RawMessage, query string) (Selection, error) {
	return call[Selection](t.Painter, "openDashboard", file, query)
}

// ChangeURL follows a link to the open dashboard, which Grafana does without loading the dashboard again.
func (t Tab) ChangeURL(query string) (Selection, error) {
	return call[Selection](t.Painter, "changeURL", query)
}

// Refresh does what the dashboard's timer does.
func (t Tab) Refresh() (Selection, error) { return call[Selection](t.Painter, "refresh") }

// Links returns the links of the open dashboard, whose results are in the scene. uids lists all dashboards.
func (t Tab) Links(s play.Scene, uids []string) ([]Link, error) {
	return call[[]Link](t.Painter, "listLinks", s, uids)
}

// Table returns the texts that a table shows, by row and by the title of the column.
func (t Tab) Table(s play.Scene, panel int) ([]map[string]string, error) {
	return call[[]map[string]string](t.Painter, "readTable", s, panel)
}

// call calls a function of the page, and waits for its result.
func call[T any](p *Painter, function string, arguments ...any) (result T, err error) {
	list, err := json.Marshal(arguments)
	if err != nil {
		return result, err
	}

	script := fmt.Sprintf("window.%s(...(%s ?? []))", function, list)
	result, err = chromedp.Run(p.ctx, chromedp.Evaluate[T](script, chromedp.EvalAwaitPromise))
	if err != nil {
		return result, fmt.Errorf("calling %s: %w %v", function, err, p.problem.Load())
	}
	return result, nil
}
