package operator

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/prometheus/exporter-toolkit/web"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/cli"
	"github.com/kernel-gossip/kernel-gossip/internal/identity"
	"github.com/kernel-gossip/kernel-gossip/operator/enrich"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
	"github.com/kernel-gossip/kernel-gossip/operator/view"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
)

const (
	shutdown     = 15 * time.Second
	readyTimeout = 5 * time.Second
)

// routes returns the handlers by their patterns, each with its permission check. The list of findings and the list of
// pod starts check their readers themselves, because they show each reader other namespaces.
func (o *options) routes(b *backend, guard *intake.Guard, webhooks *intake.Intake, findings http.Handler, registry *prometheus.Registry, log *slog.Logger) map[string]http.Handler {
	reports := guard.Reports(intake.MaxBodyBytes, webhooks.Handler())
	births := view.BirthsHandler(b, guard.Visible, log)
	answers := enrich.Why{Exporters: b.exporters, Visible: guard.Visible, Now: time.Now}

	scrapes := promhttp.HandlerFor(registry, promhttp.HandlerOpts{
		Registry: registry,
		ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelError),
	})
	if o.metricsToken {
		scrapes = guard.Metrics(scrapes)
	}

	return map[string]http.Handler{
		intake.PathPixie:        reports,
		intake.PathEBPF:         reports,
		intake.PathAlertmanager: reports,
		intake.PathPrometheus:   guard.Reports(intake.MaxAlertsBytes, webhooks.Handler()),
		"/webhook/":             http.HandlerFunc(intake.RejectUnknownPath),

		"GET /{$}":                                     http.HandlerFunc(redirectToFindings),
		"GET " + view.FindingsPath + "{$}":             findings,
		"GET " + view.FindingsPath + "page.css":        findings,
		"GET " + view.FindingsPath + "page.js":         findings,
		"GET " + view.BirthsPath + "{$}":               births,
		"GET " + view.BirthsPath + "{namespace}/{pod}": guard.Reads(view.BirthsPath, births),
		"GET " + why.Path:                              guard.Reads(why.Path, answers),

		"GET /metrics":                     scrapes,
		"GET " + event.PathPrometheusCheck: guard.Checks(http.HandlerFunc(o.prometheus.check)),
		"GET /-/healthy":                   http.HandlerFunc(serveHealthy),
		"GET /-/ready":                     http.HandlerFunc(b.serveReady),
	}
}

// newGuard returns the guard that authenticates and authorizes requests. reviewer and pods are nil without a cluster.
func newGuard(o *options, reviewer *identity.Reviewer, pods corev1client.PodsGetter, registry prometheus.Registerer, log *slog.Logger) (*intake.Guard, error) {
	guardOptions := intake.GuardOptions{
		Logger:      log,
		Required:    o.requireToken,
		Refusals:    intake.NewRefusals(log, registry),
		Reviewer:    reviewer,
		TrustsLocal: o.trustsLocal,
		Exporter:    o.exporterUser(),
		Pods:        pods,
	}

	if o.bearerToken != "" {
		shared, err := intake.NewBearer(o.bearerToken)
		if err != nil {
			return nil, err
		}
		guardOptions.Shared = shared
	}

	return intake.NewGuard(guardOptions), nil
}

// exporterUser returns the user name of the exporters' ServiceAccount.
func (o *options) exporterUser() string {
	return "system:serviceaccount:" + o.exporter.Namespace + ":kernel-gossip-exporter"
}

func serveHealthy(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "healthy") }

// serveReady responds to the readiness probe.
func (b *backend) serveReady(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), readyTimeout)
	defer cancel()
	if err := b.Ready(ctx); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "ready")
}

func newFindingsPage(ctx context.Context, o *options, b *backend, guard *intake.Guard, log *slog.Logger) (*view.Page, error) {
	o.page.Findings = b.Findings
	o.page.Births = b.Births
	o.page.Visible = guard.Visible
	o.page.Cluster = b.cluster != nil
	o.page.ExporterNamespace = o.exporter.Namespace
	o.page.Version = name + " " + cli.DescribeVersion()
	o.page.Log = log
	if p := &o.prometheus; p.client != nil {
		o.page.Containers = func(ctx context.Context) (int, time.Time, error) {
			return p.client.Containers(ctx, p.cluster, p.podUID, time.Now())
		}
	}

	return view.NewPage(ctx, o.page)
}

// redirectToFindings uses a relative URL, because a proxy may serve the operator below a path.
func redirectToFindings(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Location", "."+view.FindingsPath)
	w.WriteHeader(http.StatusFound)
}

// serveHTTP serves until ctx ends, and then waits for the requests in progress.
func serveHTTP(ctx context.Context, handler http.Handler, flags *web.FlagConfig, log *slog.Logger) error {
	server := &http.Server{
		Handler:           handler,
		ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout:       15 * time.Second,
		WriteTimeout:      30 * time.Second,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    16 << 10,
		ErrorLog:          slog.NewLogLogger(log.Handler(), slog.LevelDebug),
	}
	intake.LimitConnections(server)

	ended := make(chan error, 1)
	go func() { ended <- web.ListenAndServe(server, flags, log) }()
	select {
	case err := <-ended:
		return fmt.Errorf("serving: %w", err)
	case <-ctx.Done():
	}

	log.Info("Shutting down")
	closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdown)
	defer cancel()
	if err := server.Shutdown(closing); err != nil {
		return fmt.Errorf("shutting down: %w", err)
	}
	if err := <-ended; !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
