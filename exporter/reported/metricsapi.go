package reported

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/url"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/client-go/rest"
)

// metricsInterval is the time between polls. It is longer than the kubelet's interval, because a
// request to the API server is more expensive than a request to the node's own kubelet.
const metricsInterval = 30 * time.Second

// MetricsAPIConfig configures a MetricsAPI.
type MetricsAPIConfig struct {
	// REST is a client for the API server, such as clientset.CoreV1().RESTClient().
	REST rest.Interface
	// Namespaces returns the namespaces that have pods on this node. Only these namespaces are
	// requested, because the API can't select by node.
	Namespaces func() []string
	Log        *slog.Logger
}

// MetricsAPI reads PodMetrics (metrics.k8s.io/v1beta1), the object that `kubectl top` prints. It is
// exact but expensive, because each exporter requests whole namespaces. [Kubelet] is the source for
// normal use.
type MetricsAPI struct {
	*poller
	cfg MetricsAPIConfig
}

var _ Source = (*MetricsAPI)(nil)

// NewMetricsAPI returns a MetricsAPI. It does not connect to the API server yet.
func NewMetricsAPI(cfg MetricsAPIConfig) *MetricsAPI {
	m := &MetricsAPI{poller: newPoller(SourceMetrics, metricsInterval, cfg.Log), cfg: cfg}
	m.fetch = m.fetchUsages
	return m
}

func (m *MetricsAPI) fetchUsages(ctx context.Context) (map[target]Usage, error) {
	usages := map[target]Usage{}
	for _, ns := range m.cfg.Namespaces() {
		if err := m.fetchNamespace(ctx, ns, usages); err != nil {
			return nil, err
		}
	}
	return usages, nil
}

func (m *MetricsAPI) fetchNamespace(ctx context.Context, ns string, into map[target]Usage) error {
	ctx, cancel := context.WithTimeout(ctx, m.timeout)
	defer cancel()

	path := "/apis/metrics.k8s.io/v1beta1/namespaces/" + url.PathEscape(ns) + "/pods"
	stream, err := m.cfg.REST.Get().AbsPath(path).Stream(ctx)
	switch {
	case apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err):
		return pollError{"denied", fmt.Errorf(
			`not allowed to read metrics.k8s.io: grant the service account the verb "list" on resource "pods" of API group "metrics.k8s.io": %w`, err)}
	case apierrors.IsNotFound(err) || apierrors.IsServiceUnavailable(err):
		return pollError{"status", fmt.Errorf("the cluster does not serve metrics.k8s.io: is metrics-server running? %w", err)}
	case err != nil:
		return pollError{"request", fmt.Errorf("querying metrics.k8s.io for namespace %q: %w", ns, err)}
	}

	return m.parseResponse(fmt.Sprintf("the response of metrics.k8s.io for namespace %q", ns), stream,
		func(r io.Reader) (invalid int, err error) { return parsePodMetrics(r, into) })
}

// podMetricsList is the subset of PodMetricsList (k8s.io/metrics) that the exporter reads.
type podMetricsList struct {
	Items []struct {
		Metadata struct {
			Namespace string `json:"namespace"`
			Name      string `json:"name"`
		} `json:"metadata"`
		Timestamp  time.Time `json:"timestamp"`
		Window     string    `json:"window"`
		Containers []struct {
			Name  string            `json:"name"`
			Usage map[string]string `json:"usage"`
		} `json:"containers"`
	} `json:"items"`
}

// parsePodMetrics adds the usages in a PodMetricsList to the given map. It skips invalid values,
// and returns their number.
func parsePodMetrics(r io.Reader, into map[target]Usage) (invalid int, err error) {
	var list podMetricsList
	if err := json.NewDecoder(r).Decode(&list); err != nil {
		return 0, err
	}

	for _, item := range list.Items {
		window, err := time.ParseDuration(item.Window)
		hasWindow := err == nil && window > 0 && !item.Timestamp.IsZero()
		hasName := item.Metadata.Name != "" && item.Metadata.Namespace != ""
		if !hasWindow || !hasName {
			invalid++
			continue
		}

		for _, c := range item.Containers {
			cpu, err := resource.ParseQuantity(c.Usage["cpu"])
			cores := cpu.AsApproximateFloat64()
			if err != nil || c.Name == "" || !isPlausibleSeconds(cores) { // cores are CPU seconds per second
				invalid++
				continue
			}

			usage := Usage{Source: SourceMetrics, Cores: cores, At: item.Timestamp, Window: window}
			if text, ok := c.Usage["memory"]; ok {
				memory, err := resource.ParseQuantity(text)
				bytes := memory.AsApproximateFloat64()
				if err == nil && isPlausibleBytes(bytes) {
					usage.MemoryBytes = &bytes
				} else {
					invalid++
				}
			}

			into[target{item.Metadata.Namespace, item.Metadata.Name, c.Name}] = usage
		}
	}

	return invalid, nil
}
