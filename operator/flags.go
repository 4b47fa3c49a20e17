package operator

import (
	"errors"
	"fmt"

	"github.com/alecthomas/kingpin/v2"
	"github.com/prometheus/common/promslog"
	"github.com/prometheus/common/promslog/flag"
	"github.com/prometheus/exporter-toolkit/web"
	"github.com/prometheus/exporter-toolkit/web/kingpinflag"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/client-go/rest"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/cli"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/operator/controller"
	"github.com/kernel-gossip/kernel-gossip/operator/enrich"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/resize"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
	"github.com/kernel-gossip/kernel-gossip/operator/view"
)

const (
	loopbackAddress = "127.0.0.1:8080"
	clusterAddress  = ":8080"
)

type options struct {
	directory   string
	kubeconfig  string
	namespace   string
	bearerToken string
	otlpAddress string
	retention   finding.Retention
	budget      string
	teamLabel   string
	resize      resizeOptions
	exporter    enrich.HTTP
	page        view.PageConfig
	limits      store.Limits
	memoryFloor resource.QuantityValue
	bridge      bridgeOptions
	prometheus  prometheusOptions
	web         *web.FlagConfig
	logging     promslog.Config

	requireToken    bool
	requireTokenSet bool // the user set --web.require-token
	metricsToken    bool
	addressSet      bool // the user set --web.listen-address
	trustsLocal     bool // clients on the same machine need no token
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

	app.Flag("web.bearer-token-file", "File with a token for clients without a ServiceAccount. If it is set, senders on the same machine need a token too. The file is reloaded when it changes.").
		StringVar(&o.bearerToken)
	app.Flag("web.require-token", "Require the token of an authorized user or ServiceAccount, or the token in --web.bearer-token-file. Outside of a cluster, clients on the same machine "+
		"need none by default. With --no-web.require-token, anyone can read everything, and reports without a token are stored as unverified.").
		Default("true").IsSetByUser(&o.requireTokenSet).BoolVar(&o.requireToken)
	app.Flag("web.require-token-for-metrics", "With --web.require-token, also require a token for metrics. The token's user needs the ClusterRole kernel-gossip-metrics.").
		Default("true").BoolVar(&o.metricsToken)
	app.Flag("otlp.listen-address", "Accept OTLP over gRPC on this address, e.g. :4317. Uses the TLS settings of --web.config.file and the token of --web.bearer-token-file.").
		StringVar(&o.otlpAddress)

	app.Flag("whisper.ttl", "Delete an object this long after it was last reported; 0 disables this. Objects that users created are never deleted.").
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
	app.Flag("team-label", "Key of the label that says which team owns a pod, a workload or a namespace. Findings and alerts get its value as their label team. "+
		"Use the same key for the exporter.").Default(owner.TeamLabel).StringVar(&o.teamLabel)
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

	o.web = kingpinflag.AddFlags(app, loopbackAddress)
	app.GetFlag("web.listen-address").IsSetByUser(&o.addressSet).
		Help("Address on which to serve the webhooks, pages and metrics. Repeat the flag for several addresses. In a cluster, the default is " + clusterAddress + ".")
	flag.AddFlags(app, &o.logging)
	app.Command("run", "Run the operator (default).").Default()
	addBridge(app, &o.bridge)

	cli.SetUpHelp(app, "store findings about CPU throttling and recommend limits",
		cli.FlagGroup{Title: "Server flags", Prefixes: []string{"web.", "otlp.", "page."}},
		cli.FlagGroup{Title: "Storage and retention flags", Prefixes: []string{"store.", "whisper."}},
		cli.FlagGroup{Title: "Data source flags", Prefixes: []string{"prometheus.", "exporter."}},
		cli.FlagGroup{Title: "Recommendation and resize flags", Prefixes: []string{"workload.", "team-label", "resize."}})
	return app, o
}

// isInPod reports whether Kubernetes has started this process.
func isInPod() bool {
	_, err := rest.InClusterConfig()
	return !errors.Is(err, rest.ErrNotInCluster)
}

// applyLocation sets the defaults that depend on where the operator runs.
func (o *options) applyLocation(inPod bool) {
	inCluster := inPod && o.directory == ""
	if inCluster && !o.addressSet {
		*o.web.WebListenAddresses = []string{clusterAddress}
	}

	// In a cluster, a loopback address proves nothing, because a service mesh's proxy uses it too.
	userRequiresToken := o.bearerToken != "" || (o.requireToken && o.requireTokenSet)
	o.trustsLocal = !inCluster && !userRequiresToken
}
