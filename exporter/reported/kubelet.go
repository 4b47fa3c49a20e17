package reported

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	promconfig "github.com/prometheus/common/config"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	pollTimeout = 10 * time.Second
	// maxBody is many times the size of the response for a node with 500 pods (about 1 KiB per
	// container).
	maxBody          = 16 << 20
	kubeletPort      = 10250
	kubeletPath      = "/metrics/resource"
	errorLogInterval = 5 * time.Minute
)

// KubeletConfig configures a Kubelet.
type KubeletConfig struct {
	// URL is the kubelet's URL without a path, such as https://10.0.0.7:10250. If it is empty,
	// Resolve is used.
	URL string
	// Resolve looks up the kubelet's URL if the field URL is empty. It is called again after a
	// failed poll. See NodeURL.
	Resolve func(ctx context.Context) (string, error)
	// TokenFile contains the bearer token. The file is read for every request. If the field is
	// empty, no token is sent.
	TokenFile string
	// CAFile holds the CA certificates that verify the kubelet's serving certificate. The file is
	// read again when it changes. If the field is empty, the system's root certificates are used.
	// InsecureSkipVerify disables verification.
	CAFile             string
	InsecureSkipVerify bool
	Log                *slog.Logger
}

// Kubelet polls the node's own kubelet at /metrics/resource, the endpoint that metrics-server
// reads. It computes the usage from two cumulative points by metrics-server's rules (pkg/storage).
// The result equals what `kubectl top` shows, except that Kubelet and metrics-server poll at
// different times. Kubelet does not use usageNanoCores of /stats/summary, which is a different rate
// that covers the kubelet's last housekeeping interval.
//
// Kubelet differs from metrics-server in two intended ways. First, metrics-server shows nothing for
// a pod until it has a value for each container, whereas Kubelet treats each container separately.
// Second, metrics-server drops a node's values when a poll fails, whereas Kubelet keeps the last
// value for four intervals. [Usage.At] shows the age of the value.
type Kubelet struct {
	*poller
	cfg         KubeletConfig
	client      *http.Client
	resolvedURL string // the URL returned by Resolve; used only by Run
	window      windows
}

var _ Source = (*Kubelet)(nil)

// NewKubelet validates cfg and returns a Kubelet. It does not connect to the kubelet yet.
func NewKubelet(cfg KubeletConfig) (*Kubelet, error) {
	if cfg.URL == "" && cfg.Resolve == nil {
		return nil, errors.New("kubelet: the URL cannot be determined; pass --kubelet.url")
	}

	if cfg.URL != "" {
		u, err := url.Parse(cfg.URL)
		if err != nil {
			return nil, fmt.Errorf("kubelet: --kubelet.url: %w", err)
		}
		if u.Host == "" || (u.Scheme != "https" && u.Scheme != "http") {
			return nil, fmt.Errorf("kubelet: --kubelet.url %q is not of the form https://host:port", u.Redacted())
		}
	}

	settings := promconfig.HTTPClientConfig{
		TLSConfig:   promconfig.TLSConfig{CAFile: cfg.CAFile, InsecureSkipVerify: cfg.InsecureSkipVerify},
		EnableHTTP2: true,
	}

	if cfg.TokenFile != "" {
		settings.Authorization = &promconfig.Authorization{Type: "Bearer", CredentialsFile: cfg.TokenFile}
	}

	client, err := promconfig.NewClientFromConfig(settings, "kubelet", promconfig.WithUserAgent("kernel-gossip-exporter"))
	if err != nil {
		return nil, fmt.Errorf("kubelet: setting up the HTTP client: %w", err)
	}

	k := &Kubelet{poller: newPoller(SourceKubelet, Resolution, cfg.Log), cfg: cfg, client: client}
	k.fetch = k.fetchUsages
	return k, nil
}

// Nodes gets a node from the API server.
type Nodes interface {
	Get(ctx context.Context, name string, o metav1.GetOptions) (*corev1.Node, error)
}

// NodeURL returns a function that finds the kubelet's URL in the status of its Node. The function
// prefers InternalIP, then ExternalIP, then Hostname, as metrics-server's manifests do. It takes
// the port from the status too. It needs permission to get nodes.
func NodeURL(nodes Nodes, nodeName string) func(context.Context) (string, error) {
	return func(ctx context.Context) (string, error) {
		node, err := nodes.Get(ctx, nodeName, metav1.GetOptions{})
		if err != nil {
			return "", fmt.Errorf("looking up the kubelet's address in node %q (needs the verb get on nodes; or pass --kubelet.url): %w", nodeName, err)
		}

		port := cmp.Or(int(node.Status.DaemonEndpoints.KubeletEndpoint.Port), kubeletPort)
		for _, kind := range []corev1.NodeAddressType{corev1.NodeInternalIP, corev1.NodeExternalIP, corev1.NodeHostName} {
			for _, a := range node.Status.Addresses {
				if a.Type == kind && a.Address != "" {
					return "https://" + net.JoinHostPort(a.Address, strconv.Itoa(port)), nil
				}
			}
		}

		return "", fmt.Errorf("node %q has no address in its status: pass --kubelet.url", nodeName)
	}
}

// Check polls once and returns the error, if any. It must not be called while Run is running.
func (k *Kubelet) Check(ctx context.Context) error { return k.poll(ctx) }

// IsUnverified reports whether a poll failed because of the kubelet's certificate. No token was sent then.
func IsUnverified(err error) bool {
	var unverified *tls.CertificateVerificationError
	return errors.As(err, &unverified)
}

func (k *Kubelet) fetchUsages(ctx context.Context) (map[target]Usage, error) {
	ctx, cancel := context.WithTimeout(ctx, k.timeout)
	defer cancel()

	baseURL := cmp.Or(k.cfg.URL, k.resolvedURL)
	if baseURL == "" {
		resolved, err := k.cfg.Resolve(ctx)
		if err != nil {
			return nil, pollError{"resolve", err}
		}
		k.resolvedURL = resolved
		baseURL = resolved
	}

	points, err := k.fetchPoints(ctx, strings.TrimSuffix(baseURL, "/")+kubeletPath)
	if err != nil {
		k.resolvedURL = "" // the node's address may have changed
		return nil, err
	}

	return k.window.storePoints(points), nil
}

func (k *Kubelet) fetchPoints(ctx context.Context, endpoint string) (map[target]sample, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, endpoint, nil)
	if err != nil {
		return nil, pollError{"request", err}
	}

	req.Header.Set("Accept", "text/plain;version=0.0.4")
	requestedAt := time.Now()
	resp, err := k.client.Do(req)
	if IsUnverified(err) {
		return nil, pollError{resultUnverified, fmt.Errorf("querying the kubelet: %w", err)}
	}
	if err != nil {
		return nil, pollError{"request", fmt.Errorf("querying the kubelet: %w", err)}
	}
	defer resp.Body.Close()

	switch {
	case resp.StatusCode == http.StatusUnauthorized, resp.StatusCode == http.StatusForbidden:
		return nil, pollError{"denied", fmt.Errorf(
			"the kubelet returned %s for %s: grant the service account the verb get on nodes/metrics", resp.Status, req.URL.Redacted())}
	case resp.StatusCode != http.StatusOK:
		return nil, pollError{"status", fmt.Errorf("the kubelet returned %s for %s", resp.Status, req.URL.Redacted())}
	}

	var points map[target]sample
	err = k.parseResponse("the kubelet's response", resp.Body, func(r io.Reader) (invalid int, err error) {
		points, invalid, err = parseResource(r, requestedAt)
		return invalid, err
	})

	return points, err
}
