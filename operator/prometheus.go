package operator

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/prometheus/client_golang/prometheus"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/installation"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
	poll "github.com/kernel-gossip/kernel-gossip/operator/prometheus"
)

// prometheusOptions configure reading from Prometheus.
type prometheusOptions struct {
	url, httpConfig, cluster, clusterLabel, podUID string
	interval                                       time.Duration

	client  *poll.Client                  // nil without --prometheus.url
	polling *poll.Poller                  // nil without --prometheus.url
	alerts  atomic.Pointer[intake.Intake] // receives the firing alerts; nil until the intake starts
}

// check responds with whether the operator can query Prometheus. A problem is reported in two lines: what
// is wrong, and the fix. A short retention is only a warning, so it has status 200.
func (o *prometheusOptions) check(w http.ResponseWriter, r *http.Request) {
	if o.polling == nil {
		fmt.Fprintln(w, installation.PrometheusUnused)
		return
	}

	if problem := o.polling.Check(r.Context()); problem != nil {
		oneLine := strings.Join(strings.Fields(problem.What), " ")
		http.Error(w, oneLine+"\n"+problem.Remedy, http.StatusServiceUnavailable)
		return
	}

	if short := o.polling.CheckRetention(r.Context()); short != nil {
		fmt.Fprintln(w, short.What+"\n"+short.Remedy)
		return
	}

	fmt.Fprintln(w, "Prometheus answers the operator's queries")
}

// isOfOtherCluster reports whether an alert's labels identify another cluster. Without a poller, only the
// flags identify this cluster.
func (o *prometheusOptions) isOfOtherCluster(ctx context.Context, labels map[string]string) bool {
	if o.polling != nil {
		return o.polling.IsOfOtherCluster(ctx, labels)
	}
	value := labels[cmp.Or(o.clusterLabel, "cluster")]
	return o.cluster != "" && value != "" && value != o.cluster
}

func addPrometheus(app *kingpin.Application, o *prometheusOptions) {
	app.Flag("prometheus.url", "URL of Prometheus or a compatible server. The operator reads workload metrics and firing alerts from it. "+
		"The URL's query parameters are sent with every request. Without this flag, alerts must be "+
		"sent to the operator.").
		StringVar(&o.url)
	app.Flag("prometheus.http-config", "File with a token, a CA and headers for --prometheus.url, in the format of Prometheus's http_config.").
		StringVar(&o.httpConfig)
	app.Flag("prometheus.cluster", "This cluster's value of the cluster label, if several clusters share a store. Default: the label's value in the metrics of the operator's own pod.").
		StringVar(&o.cluster)
	app.Flag("prometheus.cluster-label", `Name of the label that identifies a cluster in a shared store. Default: "cluster".`).
		StringVar(&o.clusterLabel)
	app.Flag("prometheus.interval", "Time between two polls of Prometheus, from 1m to 10m. A longer interval costs fewer queries, and delays findings.").
		Default("1m").Action(o.checkInterval).DurationVar(&o.interval)
	app.Flag("pod-uid", "UID of the operator's pod.").
		Envar("POD_UID").Hidden().StringVar(&o.podUID)
}

// outlierFilter removes the delays that Prometheus shows to be outliers among a workload's replicas.
type outlierFilter struct {
	poller *poll.Poller
	next   intake.Sink
}

func (f outlierFilter) Accept(ctx context.Context, s event.Signal) error {
	return f.next.Accept(ctx, f.poller.OmitOutlier(ctx, s))
}

func (o *prometheusOptions) withoutOutliers(next intake.Sink) intake.Sink {
	if o.polling == nil {
		return next
	}
	return outlierFilter{o.polling, next}
}

// checkInterval validates --prometheus.interval. Above the maximum, the alert
// KernelGossipFindingsStale would count the findings as stale between two polls.
func (o *prometheusOptions) checkInterval(*kingpin.ParseContext) error {
	if o.interval < time.Minute || o.interval > 10*time.Minute {
		return fmt.Errorf("--prometheus.interval is %s, but must be between 1m and 10m", o.interval)
	}
	return nil
}

// newPoller returns the Prometheus poller, or nil if no address is set. pods is nil without a cluster. It
// also sets o.client and o.polling.
func (o *prometheusOptions) newPoller(objectStore objects, pods corev1client.PodsGetter, registry prometheus.Registerer, log *slog.Logger) (*poll.Poller, error) {
	if o.url == "" {
		return nil, nil
	}

	var err error
	o.client, err = poll.NewClientWithOptions(o.url, poll.ClientOptions{
		HTTPConfig:       o.httpConfig,
		MaxResponseBytes: maxResponseBytes(goMemoryLimit()),
	})
	if err != nil {
		return nil, err
	}

	clusterOptions := poll.ClusterOptions{Label: o.clusterLabel}
	if pods != nil {
		clusterOptions.HasPod = func(ctx context.Context, namespace, name, uid string) (bool, error) {
			pod, err := pods.Pods(namespace).Get(ctx, name, metav1.GetOptions{})
			if apierrors.IsNotFound(err) {
				return false, nil
			}
			return err == nil && string(pod.UID) == uid, err
		}
	}

	if err := o.client.SetClusterOptions(clusterOptions); err != nil {
		return nil, fmt.Errorf("--prometheus.cluster-label: %w", err)
	}

	o.polling = poll.New(poll.Options{
		Client:     o.client,
		Cluster:    o.cluster,
		PodUID:     o.podUID,
		Interval:   o.interval,
		Registerer: registry,
		Logger:     log,
		Now:        time.Now,
		Workloads: func(ctx context.Context) ([]*v1alpha1.WorkloadWhisper, error) {
			f, err := objectStore.Findings(ctx)
			return f.Workloads, err
		},
		Alerts: func(ctx context.Context, firing []poll.Alert) error {
			if webhooks := o.alerts.Load(); webhooks != nil {
				return webhooks.Polled(ctx, firing)
			}
			return nil // the operator is starting
		},
	})

	objectStore.UseWeeks(o.polling.Week)

	return o.polling, nil
}
