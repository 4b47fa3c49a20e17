package view

import (
	"context"
	"embed"
	"encoding/json"
	"fmt"
	"html/template"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/record"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/cause"
	"github.com/kernel-gossip/kernel-gossip/internal/live"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// This file serves the exporter's web pages. The page at / lists the node's containers, sorted
// by impact. Each container has a page with its evidence.

//go:embed *.html
var files embed.FS

const (
	// updateEvery is the shortest time between two updates of a live view.
	updateEvery = 2 * time.Second
	// maxSampleAge is the age at which the pages call their sample old.
	maxSampleAge = 8 * time.Second
)

// PageConfig holds the page's data sources and the details that it shows about the exporter.
type PageConfig struct {
	Snapshot    func() *sampler.Snapshot
	Record      func(record.Query) event.Record // returns measurements from the last half hour; may be nil
	MetricsPath string
	Version     string
	Node        string // empty: not shown
	CgroupMount string // where the cpu controller's hierarchy is mounted
	Log         *slog.Logger
}

// Page serves / and /container, and their style sheet and script.
type Page struct {
	PageConfig
	http.Handler
	live  *live.Pages
	trail *trail

	observedAt atomic.Pointer[time.Time] // when the last sample arrived
}

// NewPage returns a Page. Its live views end when ctx is canceled.
func NewPage(ctx context.Context, cfg PageConfig) (*Page, error) {
	cfg.MetricsPath = strings.TrimPrefix(cfg.MetricsPath, "/") // relative, for proxies that serve the page below a path
	p := &Page{PageConfig: cfg, trail: newTrail()}
	templates, err := live.Parse(files, template.FuncMap{
		"cpu":        FormatCPU,
		"millicores": Millicores,
		"short":      printable.ShortCgroup,
	})
	if err != nil {
		return nil, err
	}

	p.live = live.New(ctx, live.Options{Templates: templates, Next: p.trail.nextSample, Every: updateEvery, Forms: true, Log: cfg.Log})
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", p.serveList)
	mux.HandleFunc("GET /container", p.serveContainer)
	live.Assets(mux, "/")
	p.Handler, err = p.live.Handler(mux)

	return p, err
}

// Observe adds a sample to the sparklines. It must be called with every sample.
func (p *Page) Observe(snap *sampler.Snapshot) {
	p.observedAt.Store(new(time.Now()))
	p.trail.observe(snap)
}

func (p *Page) serveList(w http.ResponseWriter, r *http.Request) {
	query := parseQuery(r.URL.Query())
	if strings.Contains(r.Header.Get("Accept"), "application/json") {
		w.Header().Add("Vary", "Accept")
		p.serveJSON(w, query.namespace)
		return
	}
	p.live.Serve(w, r, "list", func() (any, int) { return p.buildListView(query), http.StatusOK })
}

// snapshotOf returns the latest sample, filtered to one namespace. An empty namespace selects all
// containers.
func (p *Page) snapshotOf(namespace string) *sampler.Snapshot {
	all := p.Snapshot()
	if all == nil || namespace == "" {
		return all
	}
	filtered := *all
	filtered.Containers = slices.DeleteFunc(slices.Clone(all.Containers), func(c sampler.Container) bool { return c.Namespace != namespace })
	return &filtered
}

// serveJSON serves all rows for the command "top --url", with the worst impact first.
func (p *Page) serveJSON(w http.ResponseWriter, namespace string) {
	ranking := Rank(p.snapshotOf(namespace))
	if ranking == nil {
		http.Error(w, "nothing has been sampled yet", http.StatusServiceUnavailable)
		return
	}

	if namespace != "" {
		for i := range ranking.Containers {
			r := &ranking.Containers[i]
			r.TakenBy = cause.HidePod(r.TakenBy, cause.OnlyNamespace(namespace))
		}
	}

	w.Header().Set("Content-Type", "application/json")
	if err := json.NewEncoder(w).Encode(ranking); err != nil {
		p.Log.Debug("Client disconnected", "err", err)
	}
}

func (p *Page) serveContainer(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	p.live.Serve(w, r, "container", func() (any, int) {
		v, status := p.buildContainerView(q.Get("namespace"), q.Get("pod"), q.Get("container"))
		v.ListURL = listURL(q)
		return v, status
	})
}

func formatSeconds(d time.Duration) string { return fmt.Sprintf("%.0f s", d.Seconds()) }
