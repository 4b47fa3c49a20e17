// Package live serves HTML pages that update themselves. A page NAME has two templates: NAME.html
// is the whole page, and NAME is the part that changes. Pages work without JavaScript. With
// JavaScript, a page requests its own URL as text/event-stream, and the server sends the changing
// part repeatedly.
package live

import (
	"bytes"
	"context"
	"embed"
	"fmt"
	"html/template"
	"io/fs"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"github.com/klauspost/compress/gzhttp"
	"github.com/klauspost/compress/gzip"
)

//go:embed page.css page.js head.html
var files embed.FS

// MaxViewers is the maximum number of simultaneous live viewers, because each update is rendered
// once per viewer. Additional viewers get the status 503, and their pages poll instead.
const MaxViewers = 16

// Options configures [Pages].
type Options struct {
	Templates *template.Template // from Parse
	// Next returns a channel that is closed when there is new data. If Next is nil, pages are
	// updated at the interval in the field Every.
	Next func() <-chan struct{}
	// Every is the shortest time between two updates that are sent to the same viewer.
	Every time.Duration
	// Forms allows forms that are sent to the page's own server.
	Forms bool
	Log   *slog.Logger
}

// Pages serves pages that share templates and viewers.
type Pages struct {
	Options
	ctx     context.Context // the server's context, which ends all live views
	viewers chan struct{}
}

// Parse parses the templates in the *.html files. They can use the template "head", which links to
// the style sheet and the script.
func Parse(from fs.FS, functions template.FuncMap) (*template.Template, error) {
	t, err := template.New("").Funcs(functions).ParseFS(files, "head.html")
	if err == nil {
		t, err = t.ParseFS(from, "*.html")
	}
	if err != nil {
		return nil, fmt.Errorf("parsing the page's templates: %w", err)
	}
	return t, nil
}

// New returns Pages whose live views end when ctx is canceled.
func New(ctx context.Context, o Options) *Pages {
	return &Pages{Options: o, ctx: ctx, viewers: make(chan struct{}, MaxViewers)}
}

// Policy returns the Content-Security-Policy. The policy allows the page's style sheet, its script,
// and requests to the server that served the page. It forbids inline code, other origins and
// embedding in a frame.
func (p *Pages) Policy() string {
	forms := "'none'"
	if p.Forms {
		forms = "'self'"
	}
	return "default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; img-src data:; " +
		"base-uri 'none'; form-action " + forms + "; frame-ancestors 'none'"
}

// Handler wraps another handler. It adds security and cache headers, and compresses all responses
// except streams.
func (p *Pages) Handler(next http.Handler) (http.Handler, error) {
	withGzip, err := gzhttp.NewWrapper(gzhttp.CompressionLevel(gzip.BestSpeed), gzhttp.EnableZstd(false))
	if err != nil {
		return nil, fmt.Errorf("setting up compression: %w", err)
	}

	gzipHandler := withGzip(next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", p.Policy())
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Cache-Control", "no-cache")
		if wantsStream(r) {
			next.ServeHTTP(w, r)
			return
		}

		gzipHandler.ServeHTTP(w, r)
	}), nil
}

// Assets registers the style sheet and the script below prefix, which ends with a slash.
func Assets(mux *http.ServeMux, prefix string) {
	for _, name := range []string{"page.css", "page.js"} {
		mux.HandleFunc("GET "+prefix+name, func(w http.ResponseWriter, r *http.Request) { http.ServeFileFS(w, r, files, name) })
	}
}

func wantsStream(r *http.Request) bool {
	return strings.Contains(r.Header.Get("Accept"), "text/event-stream")
}

// Serve renders a whole page. If the client requests an event stream, Serve streams the page's
// changing part instead. The given function returns the data for the templates, and the HTTP status
// for the whole page.
func (p *Pages) Serve(w http.ResponseWriter, r *http.Request, name string, view func() (any, int)) {
	w.Header().Add("Vary", "Accept")
	if wantsStream(r) {
		p.streamUpdates(w, r, func(body *bytes.Buffer) error {
			v, _ := view()
			return p.Templates.ExecuteTemplate(body, name, v)
		})
		return
	}

	v, status := view()
	var body bytes.Buffer
	if err := p.Templates.ExecuteTemplate(&body, name+".html", v); err != nil {
		p.Log.Error("Failed to render page", "page", name, "err", err)
		http.Error(w, "the page could not be rendered; see the log", http.StatusInternalServerError)
		return
	}

	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = w.Write(body.Bytes()) // fails only if the client has disconnected
}
