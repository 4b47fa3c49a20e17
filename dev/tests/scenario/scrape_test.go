package scenario

import (
	"fmt"
	"net"
	"slices"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

// labels identify a container.
type labels struct{ namespace, pod, container string }

func appOf(p *corev1.Pod) labels { return labels{p.Namespace, p.Name, "app"} }

// scrape holds the exporter's metrics at one point in time.
type scrape struct {
	program.Metrics
	at time.Time // the time of the exporter's sample
}

// scrape reads the exporter's metrics.
func (e *env) scrape(t T) *scrape {
	var body []byte
	err := fmt.Errorf("no exporter runs on node %s", e.NodeName)
	for _, p := range e.exporters(t) {
		if body, err = e.readMetrics(p, "9955", expfmt.TypeTextPlain); err == nil {
			break
		}
	}
	require.NoError(t, err, "scraping the exporter")
	s := &scrape{Metrics: must(program.Parse(body))(t)}
	s.at = time.UnixMicro(int64(s.single("kernel_gossip_exporter_last_sample_timestamp_seconds") * 1e6))
	return s
}

// readMetrics scrapes a pod with the token of the chart's monitors.
func (e *env) readMetrics(p corev1.Pod, port string, format expfmt.FormatType) ([]byte, error) {
	secret, err := e.Set.CoreV1().Secrets(p.Namespace).Get(ctx, "kernel-gossip-metrics", metav1.GetOptions{})
	if err != nil {
		return nil, err
	}

	client, err := rest.UnversionedRESTClientFor(&rest.Config{
		Host:          "http://" + net.JoinHostPort(p.Status.PodIP, port),
		BearerToken:   string(secret.Data[corev1.ServiceAccountTokenKey]),
		Timeout:       30 * time.Second,
		ContentConfig: rest.ContentConfig{NegotiatedSerializer: scheme.Codecs},
	})
	if err != nil {
		return nil, err
	}
	return client.Get().AbsPath("/metrics").SetHeader("Accept", string(expfmt.NewFormat(format))).DoRaw(ctx)
}

// cadvisor reads the kubelet's /metrics/cadvisor.
func (e *env) cadvisor(t T) program.Metrics {
	body, err := e.Set.CoreV1().RESTClient().Get().AbsPath("/api/v1/nodes", e.NodeName, "proxy/metrics/cadvisor").DoRaw(ctx)
	require.NoError(t, err, "querying the kubelet's cAdvisor")
	return must(program.Parse(body))(t)
}

// value returns a counter or gauge of a container.
func (s *scrape) value(family string, key labels, extra ...string) (float64, bool) {
	m := s.metric(family, key, extra...)
	return program.Value(m), m != nil
}

// need is like value, but fails the test if the series does not exist.
func (s *scrape) need(t T, family string, key labels, extra ...string) float64 {
	value, ok := s.value(family, key, extra...)
	require.True(t, ok, "the exporter has no %s%v of %s", family, extra, key.pod)
	return value
}

// metric returns a series of a container. The argument extra holds the names and values of further
// labels.
func (s *scrape) metric(family string, key labels, extra ...string) *dto.Metric {
	return s.Find(family, slices.Concat([]string{"namespace", key.namespace, "pod", key.pod, "container", key.container}, extra)...)
}

// single returns the value of a metric family that has one series, or 0 if it has none.
func (s *scrape) single(family string) float64 { return program.Value(s.Find(family)) }
