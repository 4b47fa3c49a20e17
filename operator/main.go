// Package operator is the command kernel-gossip-operator: its flags, its wiring and its servers.
package operator

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	versioncollector "github.com/prometheus/client_golang/prometheus/collectors/version"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/prometheus/common/promslog"
	"github.com/prometheus/common/promslog/flag"
	"github.com/prometheus/common/version"
	"github.com/prometheus/exporter-toolkit/web"
	"github.com/prometheus/exporter-toolkit/web/kingpinflag"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	eventsv1client "k8s.io/client-go/kubernetes/typed/events/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/events"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/cli"
	"github.com/kernel-gossip/kernel-gossip/internal/identity"
	"github.com/kernel-gossip/kernel-gossip/internal/input"
	"github.com/kernel-gossip/kernel-gossip/internal/installation"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/controller"
	"github.com/kernel-gossip/kernel-gossip/operator/enrich"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
	"github.com/kernel-gossip/kernel-gossip/operator/pixie"
	"github.com/kernel-gossip/kernel-gossip/operator/resize"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/view"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
)

const (
	name           = "kernel-gossip-operator"
	shutdown       = 15 * time.Second
	reconcileEvery = time.Minute // applies only to a directory, because the controller watches a cluster
	readyTimeout   = 5 * time.Second
)

type options struct {
	directory    string
	kubeconfig   string
	namespace    string
	bearerToken  string
	requireToken bool
	metricsToken bool
	otlpAddress  string
	retention    finding.Retention
	budget       string
	resize       resizeOptions
	exporter     enrich.HTTP
	page         view.PageConfig
	limits       store.Limits
	memoryFloor  resource.QuantityValue
	bridge       bridgeOptions
	prometheus   prometheusOptions
	web          *web.FlagConfig
	logging      promslog.Config
}

// Main runs the command and ends the process if it fails.
func Main() {
	cli.SetVersion()
	app, o := newApp()
	command := kingpin.MustParse(cli.Parse(app, os.Args[1:]))

	log := promslog.New(&o.logging)
	ctrllog.SetLogger(logr.FromSlogHandler(log.Handler()))
	klog.SetSlogLogger(log)
	setGoMemoryLimit(log)

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	var err error
	if command == bridgeCommand {
		err = runBridge(ctx, o.bridge, os.Stdin, log)
	} else {
		err = run(ctx, o, log)
	}
	stop()
	if err != nil {
		log.Error("Exiting", "err", err)
		os.Exit(cli.ExitCode(err))
	}
}

// resizeOptions configure raising CPU limits.
type resizeOptions struct {
	enabled bool
	maxCPU  float64
	config  resize.Config
}

// bounds returns the validated resize configuration, or nil if resizing is disabled.
func (o resizeOptions) bounds() (*resize.Config, error) {
	if !o.enabled {
		return nil, nil
	}
	cfg := o.config
	// If maxCPU is out of range, MaxMilli stays 0, which Validate rejects.
	if o.maxCPU > 0 && o.maxCPU <= event.MaxCores {
		cfg.MaxMilli = int64(o.maxCPU * 1000)
	}
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("--resize.*: %w", err)
	}
	return &cfg, nil
}

func newApp() (*kingpin.Application, *options) {
	app := kingpin.New(name, "Receives findings from the exporter, Pixie and Alertmanager and stores them as custom resources.")
	o := &options{}

	app.Flag("store.directory", "Store objects as YAML files in this directory instead of a cluster.").
		StringVar(&o.directory)
	app.Flag("kubeconfig", "Kubeconfig file of the cluster that stores the objects, or a list of files as in $KUBECONFIG. Default: the cluster this runs in, or kubectl's kubeconfig.").
		Envar("KUBECONFIG").StringVar(&o.kubeconfig)
	app.Flag("namespace", "Namespace of the operator. It contains the controller's lease and the KernelWhispers about cgroups outside of pods.").
		Envar("POD_NAMESPACE").Default("kernel-gossip").StringVar(&o.namespace)

	app.Flag("web.bearer-token-file", "Require senders to present the bearer token in this file. The file is reloaded when it changes.").
		StringVar(&o.bearerToken)
	app.Flag("web.require-token", "Require a token to send reports and to read pages about pods. The token must belong to an authorized user or ServiceAccount, or be in --web.bearer-token-file. Needs a cluster.").
		BoolVar(&o.requireToken)
	app.Flag("web.require-token-for-metrics", "With --web.require-token, also require a token for metrics. The token's user needs the ClusterRole kernel-gossip-metrics.").
		BoolVar(&o.metricsToken)
	app.Flag("otlp.listen-address", "Accept OTLP over gRPC on this address, e.g. :4317. Uses the TLS settings of --web.config.file and the token of --web.bearer-token-file.").
		StringVar(&o.otlpAddress)

	app.Flag("whisper.ttl", "Delete an object this long after it was last reported; 0 disables this.").
		Default("168h").DurationVar(&o.retention.TTL)
	app.Flag("whisper.resolved-ttl", "Delete a KernelWhisper this long after it was resolved.").
		Default("24h").DurationVar(&o.retention.ResolvedTTL)
	app.Flag("whisper.silence", "Resolve a finding if the exporter has not repeated it for this long; 0 disables this. The exporter "+
		"repeats findings every 5 minutes.").
		Default("15m").DurationVar(&o.retention.Silence)
	app.Flag("whisper.alert-silence", "Resolve a finding if Alertmanager has not repeated its alert for this long; 0 disables this. Use more "+
		"than twice Alertmanager's repeat_interval. Alertmanager does not report the end of silenced or inhibited "+
		"alerts.").
		Default("2h15m").DurationVar(&o.retention.AlertSilence)
	app.Flag("whisper.max-per-namespace", "Maximum number of objects of each kind in a namespace; 0 means no limit. At the limit, the oldest "+
		"PodBirthCertificates or resolved findings are deleted. If all findings are Active, a verified finding "+
		"replaces the mildest finding if its impact is clearly worse, and is otherwise rejected.").
		Default("500").IntVar(&o.limits.PerNamespace)
	app.Flag("whisper.max", "Maximum number of objects of each kind in the cluster; 0 means no limit.").
		Default("10000").IntVar(&o.limits.Total)

	addPrometheus(app, &o.prometheus)
	app.Flag("exporter.namespace", "Namespace of the exporters. When one of your own alerts fires, the operator queries the exporters for evidence about the alert's pods.").
		Default("kernel-gossip-node").StringVar(&o.exporter.Namespace)
	app.Flag("exporter.url", "URL of a single exporter to query instead of those in --exporter.namespace, e.g. http://localhost:9955.").
		StringVar(&o.exporter.URL)
	app.Flag("exporter.token-file", "File with the bearer token for the exporters.").
		StringVar(&o.exporter.Token)
	app.Flag("exporter.ca-file", "File with the CA of the exporters' certificates. If it is set, the operator queries the exporters over HTTPS, and "+
		"their certificates must be valid for kernel-gossip-exporter.NAMESPACE.svc, or for the host of --exporter.url.").
		StringVar(&o.exporter.CA)

	app.Flag("page.grafana-url", "URL at which browsers reach Grafana. If it is set, the findings page links to the dashboards.").
		StringVar(&o.page.GrafanaURL)
	app.Flag("page.exporter-url", "URL at which browsers reach the exporters' pages; {node} is replaced by the node's name. Default: "+
		"http://localhost:9955, which works with kubectl port-forward.").
		StringVar(&o.page.ExporterURL)

	app.Flag("workload.throttle-budget", "Share of a workload's CPU periods that may be throttled: 0.1%, 0.5%, 1%, 5% or off. Other values are "+
		"rounded down, with a warning. The annotation "+controller.BudgetAnnotation+" on a workload or its namespace overrides this flag.").
		Default("1%").StringVar(&o.budget)
	app.Flag("workload.memory-floor", "Minimum memory to recommend for a container of a workload, as a Kubernetes quantity.").
		Default("16Mi").SetValue(&o.memoryFloor)

	app.Flag("resize.enabled", "Raise CPU limits in place as recommended, for pods with the annotation "+resize.Annotation+`="true" and for pods in namespaces with that annotation.`).
		BoolVar(&o.resize.enabled)
	app.Flag("resize.max-cpu", "Maximum CPU limit that a resize may set, in cores. The annotation "+resize.MaxAnnotation+" can lower it.").
		Default("4").Float64Var(&o.resize.maxCPU)
	app.Flag("resize.max-factor", "Maximum factor by which one resize raises the limit.").
		Default("4").Float64Var(&o.resize.config.MaxFactor)
	app.Flag("resize.cool-down", "Minimum time between two resizes of a container.").
		Default("10m").DurationVar(&o.resize.config.CoolDown)
	app.Flag("resize.verify", "How long to wait for the exporter to measure the effect of a resize.").
		Default("10m").DurationVar(&o.resize.config.Verify)

	o.web = kingpinflag.AddFlags(app, ":8080")
	flag.AddFlags(app, &o.logging)
	app.Command("run", "Run the operator (default).").Default()
	addBridge(app, &o.bridge)

	cli.SetUpHelp(app, "store findings about CPU throttling and recommend limits",
		cli.FlagGroup{Title: "Server flags", Prefixes: []string{"web.", "otlp.", "page."}},
		cli.FlagGroup{Title: "Storage and retention flags", Prefixes: []string{"store.", "whisper."}},
		cli.FlagGroup{Title: "Data source flags", Prefixes: []string{"prometheus.", "exporter."}},
		cli.FlagGroup{Title: "Recommendation and resize flags", Prefixes: []string{"workload.", "resize."}})
	return app, o
}

// run opens the store, connects the endpoints to it, and serves until ctx ends.
func run(ctx context.Context, o *options, log *slog.Logger) error {
	if err := cli.CheckWeb(o.web); err != nil {
		return err
	}

	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
		versioncollector.NewCollector("kernel_gossip_operator"))
	metrics := store.NewMetrics(registry)

	// On shutdown, the endpoints close first. The store stops after it has written the accepted
	// events.
	storing, stopStoring := context.WithCancel(context.WithoutCancel(ctx))
	defer stopStoring()
	running, stopRunning := context.WithCancel(ctx)
	defer stopRunning()
	b, err := openStore(running, storing, o, metrics, registry, cli.LogOncePerCause(log))
	if err != nil {
		return err
	}
	defer func() {
		stopRunning()
		b.tasks.Wait()
		b.close()
	}()

	guard, err := newGuard(o, b, registry, log)
	if err != nil {
		return err
	}
	b.UseExporters(newRecordReader(b.exporters))

	sink, wait := chainSinks(running, b, &o.prometheus, guard, b.exporters, registry, cli.LogOncePerCause(log))
	defer wait()
	webhooks := intake.New(sink, intake.Options{
		Logger:           cli.LogOncePerCause(log),
		Registerer:       registry,
		Refusals:         guard.Refusals,
		HostNamespace:    o.namespace,
		Sender:           guard.Sender,
		Workloads:        b,
		IsOfOtherCluster: o.prometheus.isOfOtherCluster,
	})
	o.prometheus.alerts.Store(webhooks)
	if o.otlpAddress != "" {
		receiver := pixie.NewOTLPHandler(sink, pixie.OTLPOptions{Logger: log, Registerer: registry})
		closeOTLP, err := serveOTLP(ctx, o.otlpAddress, *o.web.WebConfigFile, guard, receiver, log)
		if err != nil {
			return err
		}
		defer closeOTLP()
	}

	findings, err := newFindingsPage(ctx, o, b, guard, log)
	if err != nil {
		return err
	}

	mux := http.NewServeMux()
	mux.Handle(view.FindingsPath, findings)
	mux.Handle("/webhook/", guard.Reports(intake.MaxBodyBytes, webhooks.Handler()))
	mux.Handle(intake.PathPrometheus, guard.Reports(intake.MaxAlertsBytes, webhooks.Handler()))
	mux.Handle("GET "+why.Path, guard.Reads(why.Path, enrich.Why{
		Exporters: b.exporters,
		Visible:   guard.Visible,
		Now:       time.Now,
	}))
	births := view.BirthsHandler(b, guard.Visible, log)
	mux.Handle(view.BirthsPath+"{$}", births)
	mux.Handle(view.BirthsPath, guard.Reads(view.BirthsPath, births))

	scrapes := promhttp.HandlerFor(registry, promhttp.HandlerOpts{
		Registry: registry,
		ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelError),
	})
	if o.metricsToken {
		scrapes = guard.Metrics(scrapes)
	}
	mux.Handle("GET /metrics", scrapes)
	mux.HandleFunc("GET /-/healthy", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "healthy") })
	mux.HandleFunc("GET "+event.PathPrometheusCheck, o.prometheus.check)
	mux.HandleFunc("GET /-/ready", b.serveReady)
	mux.HandleFunc("GET /{$}", redirectToFindings)

	return serveHTTP(ctx, mux, o.web, log)
}

// newGuard returns the guard that authenticates and authorizes requests.
func newGuard(o *options, b *backend, registry prometheus.Registerer, log *slog.Logger) (*intake.Guard, error) {
	_, configErr := rest.InClusterConfig()
	guardOptions := intake.GuardOptions{
		Logger:   log,
		Required: o.requireToken,
		Refusals: intake.NewRefusals(log, registry),
		Outside:  errors.Is(configErr, rest.ErrNotInCluster),
		Exporter: "system:serviceaccount:" + o.exporter.Namespace + ":kernel-gossip-exporter",
		Pods:     b.cluster,
	}

	if b.cluster != nil {
		guardOptions.Reviewer = identity.NewReviewer(b.cluster.RESTClient())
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

// openExporters returns the client that queries the exporters. pods is nil without a cluster.
func openExporters(o *options, pods corev1client.PodsGetter, log *slog.Logger) (*enrich.HTTP, error) {
	o.exporter.Cluster = pods
	if _, err := os.Stat(o.exporter.Token); o.exporter.Token != "" && errors.Is(err, fs.ErrNotExist) {
		// The token file can be missing because a Kustomize overlay replaced all volumes. Exporters
		// that require no token still respond.
		log.Warn("Querying the exporters without a token because --exporter.token-file does not exist", "path", o.exporter.Token)
		o.exporter.Token = ""
	}
	return o.exporter.Open()
}

func newFindingsPage(ctx context.Context, o *options, b *backend, guard *intake.Guard, log *slog.Logger) (*view.Page, error) {
	o.page.Findings = b.Findings
	o.page.Visible = guard.Visible
	o.page.Cluster = b.cluster != nil
	o.page.ExporterNamespace = o.exporter.Namespace
	o.page.Version = name + " " + version.Info()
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

// backend is a store together with its background tasks.
type backend struct {
	objects
	cluster   corev1client.CoreV1Interface // nil without a cluster
	tasks     sync.WaitGroup               // background tasks, which end before the store closes
	close     func()
	exporters *enrich.HTTP
	// batch passes reports on to the store. If a workload's budget is "off", batch marks the
	// workload's throttling reports as resolved. It is nil without a cluster.
	batch intake.Sink
}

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

// objects is the store, which is either a cluster or a directory.
type objects interface {
	intake.Sink
	intake.Workloads
	view.BirthSource
	Findings(ctx context.Context) (store.Findings, error)
	Ready(ctx context.Context) error
	UseExporters(verdict.RecordReader)
}

// chainSinks builds the chain of sinks that a report passes on its way to the store, and returns the
// first sink. The caller must call the returned function wait before the store closes.
func chainSinks(ctx context.Context, b *backend, polled *prometheusOptions, guard *intake.Guard, exporters enrich.Exporters, registry prometheus.Registerer, log *slog.Logger) (first intake.Sink, wait func()) {
	// The chain is built backward from the store. A report first passes the guard, which checks the
	// sender's permission. The next sinks add evidence. Alerts get the exporters' measurements,
	// throttling reports get the CPU usage from other sources, restarts get their failed probes,
	// and pod starts get their image pulls.
	sink := intake.Sink(b)
	if b.cluster != nil {
		pulling := enrich.NewPulls(b.batch, b.cluster.RESTClient(), log)
		b.tasks.Go(func() { pulling.Run(ctx) })
		sink = pulling
	}

	restarts := enrich.NewRestarts(sink, b.cluster, time.Now, registry, log)
	b.tasks.Go(func() { restarts.Run(ctx) })
	sink = polled.withoutOutliers(pixie.NewJoiner(restarts, time.Now))
	explained := enrich.NewExplainer(sink, exporters, time.Now, log)
	return guard.Sink(explained), explained.Wait
}

// openStore opens the store that the flags select, and starts reconciling it. The first context
// (running) stops the reconciliation when it ends. The second context (storing) stops the store's
// writes.
func openStore(running, storing context.Context, o *options, metrics *store.Metrics, registry prometheus.Registerer, log *slog.Logger) (*backend, error) {
	o.retention.Polled = o.prometheus.url != ""
	opts := store.Options{
		Polled:           o.retention.Polled,
		AlertSilence:     o.retention.AlertSilence,
		Limits:           o.limits,
		HostNamespace:    o.namespace,
		MemoryFloorBytes: o.memoryFloor.AsApproximateFloat64(),
		Metrics:          metrics,
		Logger:           log,
	}

	if o.directory != "" {
		return openDirectory(running, storing, o, opts, registry, log)
	}

	return openCluster(running, storing, o, opts, registry, log)
}

// openDirectory opens a store of YAML files. Reconciling and polling end with the context running, and
// writes end with the context storing.
func openDirectory(running, storing context.Context, o *options, opts store.Options, registry prometheus.Registerer, log *slog.Logger) (*backend, error) {
	if o.resize.enabled {
		return nil, errors.New("--resize.enabled needs a cluster and cannot be combined with --store.directory")
	}
	if o.requireToken && o.bearerToken == "" {
		return nil, errors.New("--web.require-token needs a cluster to verify ServiceAccount tokens; with --store.directory, use --web.bearer-token-file")
	}

	exporters, err := openExporters(o, nil, log)
	if err != nil {
		return nil, err
	}

	dir, err := store.OpenDirectory(storing, o.directory, opts)
	if err != nil {
		return nil, err
	}

	poller, err := o.prometheus.newPoller(dir, nil, registry, log)
	if err != nil {
		return nil, errors.Join(err, dir.Close())
	}

	b := &backend{objects: dir, exporters: exporters, close: func() { _ = dir.Close() }}
	b.tasks.Go(func() { reconcileDirectory(running, dir, o.retention, log) })
	if poller != nil {
		b.tasks.Go(func() { _ = poller.Start(running) })
	}

	return b, nil
}

// openCluster opens a store of custom resources, and starts the controller. The controller ends with the
// context running, and writes end with the context storing.
func openCluster(running, storing context.Context, o *options, opts store.Options, registry prometheus.Registerer, log *slog.Logger) (*backend, error) {
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(cli.KubeconfigRules(o.kubeconfig), nil).ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("found no cluster to store objects in: set --kubeconfig, or set --store.directory to run without a cluster: %w", err)
	}

	// The client's rate limit is high, because an alert storm creates many objects, and each takes
	// at least three requests. API Priority and Fairness still protects the API server.
	config.QPS = 1000
	config.Burst = 2000
	config.Wrap(input.BoundAPIServer)
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		return nil, fmt.Errorf("building the scheme: %w", err)
	}

	api, err := client.New(config, client.Options{Scheme: scheme})
	if err != nil {
		return nil, fmt.Errorf("creating a client for %s: %w", config.Host, err)
	}

	// Use separate clients, because the full clientset would link the code of all kinds into the
	// binary.
	core, coreErr := corev1client.NewForConfig(config)
	sink, sinkErr := eventsv1client.NewForConfig(config)
	if err := errors.Join(coreErr, sinkErr); err != nil {
		return nil, fmt.Errorf("creating a client for %s: %w", config.Host, err)
	}

	broadcaster := events.NewBroadcaster(&events.EventSinkImpl{Interface: sink})
	if err := broadcaster.StartRecordingToSinkWithContext(storing); err != nil {
		return nil, fmt.Errorf("recording %s: %w", eventsv1.SchemeGroupVersion, err)
	}

	budget, warning, err := controller.InterpretBudget(o.budget)
	if err != nil {
		return nil, fmt.Errorf("--workload.throttle-budget: %w", err)
	}
	if warning != "" {
		log.Warn("--workload.throttle-budget is not applied as written", "problem", warning)
	}

	bounds, err := o.resize.bounds()
	if err != nil {
		return nil, err
	}
	if bounds != nil {
		log.Info("The operator raises a CPU limit only if the sender of the report authenticates with a ServiceAccount token; see Upgrade in docs/install.md")
	}

	opts.Recorder = store.NewRecorder(log, broadcaster.NewRecorder(scheme, name))
	objectStore := store.NewKubernetes(storing, api, opts)
	objectStore.UseServerVersion(func() (string, error) { return serverVersion(storing, core.RESTClient()) })
	poller, err := o.prometheus.newPoller(objectStore, core, registry, log)
	if err != nil {
		return nil, err
	}

	exporters, err := openExporters(o, core, log)
	if err != nil {
		return nil, err
	}

	b := &backend{objects: objectStore, cluster: core, exporters: exporters, close: broadcaster.Shutdown}
	batch := &controller.BatchFilter{Next: objectStore, API: api, Budget: budget, Logger: log, Now: time.Now}
	b.batch = batch
	objectStore.UseBudgets(batch.IsOff)
	objectStore.UseLatencySensitivity(batch.IsLatencySensitive)
	b.tasks.Go(func() { // Run releases the lease on return, so another replica can take over at once.
		controller.Run(running, controller.Options{
			Config:    config,
			Scheme:    scheme,
			Store:     objectStore,
			Recorder:  opts.Recorder,
			Metrics:   opts.Metrics,
			Retention: o.retention,
			Resize:    bounds,
			Budget:    budget,
			Leading:   poller,
			Coverage:  coveragePublisher{API: api, Namespace: o.namespace, FindFaults: exporters.FindFaults, Log: log},
			Namespace: o.namespace,
			Maximum:   installation.Maximum{PerNamespace: o.limits.PerNamespace, Total: o.limits.Total},
			Logger:    log,
		})
	})

	return b, nil
}

// reconcileDirectory periodically reconciles the objects in a directory, as the controller does in a
// cluster.
func reconcileDirectory(ctx context.Context, dir *store.Directory, keep finding.Retention, log *slog.Logger) {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := dir.Reconcile(ctx, keep); err != nil && ctx.Err() == nil {
			log.Warn("Failed to reconcile the store directory; retrying", "err", err, "in", reconcileEvery)
		}
	}, reconcileEvery)
}
