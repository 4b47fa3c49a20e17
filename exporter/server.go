package exporter

import (
	"compress/gzip"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"strings"
	"time"

	"github.com/klauspost/compress/gzhttp"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/record"
	"github.com/kernel-gossip/kernel-gossip/internal/identity"
	"github.com/kernel-gossip/kernel-gossip/internal/installation"
)

// serverLimits limits the resources that one client can tie up by sending its request slowly, by not
// reading the response, or by sending large headers.
type serverLimits struct {
	header, request, response, idle time.Duration
	headerBytes                     int
}

const (
	// maxScrapes is the maximum number of simultaneous scrapes. Further scrapes get status 503.
	maxScrapes = 40
	pprofPath  = "/debug/pprof/"
)

func defaultServerLimits() serverLimits {
	return serverLimits{
		header:      5 * time.Second,
		request:     15 * time.Second,
		response:    30 * time.Second,
		idle:        2 * time.Minute,
		headerBytes: 16 << 10,
	}
}

// withAuthentication requires a token for pages about containers if --web.require-token is set.
func (o *options) withAuthentication(next http.Handler) (http.Handler, error) {
	if !o.requireToken {
		return next, nil
	}

	client, err := o.kubernetesClient()
	if err != nil {
		return nil, err
	}
	if client == nil {
		return nil, errors.New("--web.require-token needs Kubernetes to verify tokens; outside Kubernetes, use basic_auth_users in --web.config.file")
	}

	return o.withPermissionCheck(identity.Readers{Reviewer: identity.NewReviewer(client.REST()), Logger: o.log}, next), nil
}

// withPermissionCheck checks the client's permissions for all paths except health checks and static
// files. Metrics are checked only with --web.require-token-for-metrics. If the query parameter
// "namespace" is set, a page shows only that namespace, so permission in that namespace is enough.
func (o *options) withPermissionCheck(readers identity.Readers, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		namespace := ""
		switch r.URL.Path {
		case o.metricsPath:
			if !o.metricsNeedToken || readers.AllowMetrics(w, r) {
				next.ServeHTTP(w, r)
			}
			return
		case "/-/healthy", "/-/ready", "/page.css", "/page.js":
			next.ServeHTTP(w, r)
			return
		case "/", "/container", event.PathRecord:
			namespace = r.URL.Query().Get("namespace")
		}

		// Allow and Identify write the error response themselves.
		if !readers.Allow(w, r, namespace) {
			return
		}

		// A container's recorded history shows which other pods used its CPUs. Hide the pods of other
		// namespaces, unless the user may see all namespaces.
		if r.URL.Path == event.PathRecord && namespace != "" {
			reader := readers.Identify(w, r)
			if reader == nil {
				return
			}
			if seesAllNamespaces, err := reader.Sees(r.Context(), ""); err != nil || !seesAllNamespaces {
				r = record.Only(r, namespace)
			}
		}

		next.ServeHTTP(w, r)
	})
}

// newServer returns a server that applies the given limits to every request. There are two
// exceptions: live views set their own deadlines, and a profile may take as long as requested.
func newServer(handler http.Handler, limits serverLimits, log *slog.Logger) *http.Server {
	return &http.Server{
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			control := http.NewResponseController(w)
			if r.Body == http.NoBody {
				// The request has been read completely. Clear the read deadline, which would
				// otherwise end a live view.
				_ = control.SetReadDeadline(time.Time{})
			}

			writeDeadline := time.Now().Add(limits.response)
			if strings.HasPrefix(r.URL.Path, pprofPath) {
				writeDeadline = time.Time{}
			}

			_ = control.SetWriteDeadline(writeDeadline)
			handler.ServeHTTP(w, r)
		}),
		ConnContext:       withClient,
		ReadHeaderTimeout: limits.header,
		ReadTimeout:       limits.request,
		IdleTimeout:       limits.idle,
		MaxHeaderBytes:    limits.headerBytes,
		ErrorLog:          slog.NewLogLogger(log.Handler(), slog.LevelDebug),
	}
}

// scrapeErrors logs errors that occur during scrapes. If the client disconnected or stopped
// reading, the error is logged at debug level, because the handler repeats it for every remaining
// metric.
type scrapeErrors struct{ log *slog.Logger }

var _ promhttp.Logger = scrapeErrors{}

// Println implements promhttp.Logger. A network error means that the client stopped reading, so it is only
// logged at debug level.
func (l scrapeErrors) Println(v ...any) {
	message := strings.TrimSpace(fmt.Sprintln(v...))
	for _, part := range v {
		var networkErr *net.OpError
		if err, ok := part.(error); ok && errors.As(err, &networkErr) {
			l.log.Debug("A client did not read the whole response to its scrape", "err", message)
			return
		}
	}

	l.log.Error("A scrape is incomplete", "err", message)
}

func (o *options) newHandler(p *parts, registry *prometheus.Registry, containers containerMetrics, landing http.Handler) (http.Handler, error) {
	// Prometheus requests gzip. Use gzhttp, because the compression in client_golang takes as long
	// as the rest of the scrape.
	compressed, err := gzhttp.NewWrapper(gzhttp.CompressionLevel(gzip.BestSpeed), gzhttp.EnableZstd(false))
	if err != nil {
		return nil, fmt.Errorf("setting up compression: %w", err)
	}

	mux := http.NewServeMux()
	mux.Handle("/", landing)

	lastScrape := newLastScrape()
	registry.MustRegister(lastScrape)
	mux.Handle(o.metricsPath, observeScrapes(lastScrape, compressed(&scrapeHandler{
		snapshot:   p.sampler.Snapshot,
		containers: containers,
		inFlight:   make(chan struct{}, maxScrapes),
		errorLog:   scrapeErrors{o.log},
		ownMetrics: promhttp.HandlerFor(registry, promhttp.HandlerOpts{
			ErrorLog:           scrapeErrors{o.log},
			ErrorHandling:      promhttp.ContinueOnError,
			Registry:           registry,
			DisableCompression: true,
		}),
	})))

	mux.HandleFunc("/-/healthy", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "healthy") })
	mux.HandleFunc("/-/ready", func(w http.ResponseWriter, _ *http.Request) {
		if why := p.whyNotReady(time.Now()); why != "" {
			http.Error(w, "not ready: "+why, http.StatusServiceUnavailable)
			return
		}

		if fault := p.findFault(); fault != "" {
			w.Header().Set(installation.FaultHeader, string(fault))
		}
		fmt.Fprintln(w, "ready")
	})

	if o.pprof {
		mux.HandleFunc(pprofPath, pprof.Index)
		mux.HandleFunc(pprofPath+"cmdline", pprof.Cmdline)
		mux.HandleFunc(pprofPath+"profile", pprof.Profile)
		mux.HandleFunc(pprofPath+"symbol", pprof.Symbol)
		mux.HandleFunc(pprofPath+"trace", pprof.Trace)
	}

	return mux, nil
}
