package source

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/kernel-gossip/kernel-gossip/operator/prometheus"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
)

const (
	checkTimeout  = 15 * time.Second
	maxErrorBytes = 64 << 10

	countSeries = "count(" + survey.PeriodsMetric + `{pod!=""})`
)

// Proxy reaches Services through the API server, which removes the user's credentials from each
// request before it forwards the request.
type Proxy struct{ Config *rest.Config }

// Connect returns a client for a store. The timeout limits each query.
func (p Proxy) Connect(s Service, timeout time.Duration) (*prometheus.Client, error) {
	server, _, err := rest.DefaultServerUrlFor(p.Config)
	if err != nil {
		return nil, fmt.Errorf("reading the address of the API server: %w", err)
	}

	authenticated, err := rest.TransportFor(p.Config)
	if err != nil {
		return nil, fmt.Errorf("connecting to %s: %w", server, err)
	}

	address := server.JoinPath("api/v1/namespaces", s.Namespace, s.proxyTarget(), "proxy", s.Path)
	return prometheus.NewClientWithOptions(address.String(), prometheus.ClientOptions{
		Timeout:          timeout,
		MaxResponseBytes: survey.MaxResponseBytes,
		Transport:        transport{s, authenticated},
	})
}

// Check returns nil if a store responds and has cAdvisor's series.
func (p Proxy) Check(ctx context.Context, s Service) error {
	timeout := cmp.Or(p.Config.Timeout, checkTimeout)
	store, err := p.Connect(s, timeout)
	if err != nil {
		return err
	}

	found, err := store.Query(ctx, countSeries, time.Now())
	denied, isDenied := errors.AsType[*survey.PermissionError](err)
	switch {
	case isDenied:
		return denied
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("no response within %s; a firewall or a NetworkPolicy may block the API server", timeout)
	case err != nil:
		return err
	case len(found) == 0:
		return errors.New("the store has no series " + survey.PeriodsMetric)
	}

	return nil
}

// transport adapts the requests of a Prometheus client to the API server's proxy.
type transport struct {
	service Service
	next    http.RoundTripper
}

func (t transport) RoundTrip(request *http.Request) (*http.Response, error) {
	request, err := convertToGET(request)
	if err != nil {
		return nil, err
	}
	response, err := t.next.RoundTrip(request)
	if err != nil || response.StatusCode < http.StatusBadRequest {
		return response, err
	}
	return t.explainFailure(response)
}

// convertToGET moves a form into the URL. A POST would need the permission "create services/proxy",
// which also allows writing to the store.
func convertToGET(request *http.Request) (*http.Request, error) {
	if request.Body == nil {
		return request, nil
	}
	defer request.Body.Close()
	form, err := io.ReadAll(request.Body)
	if err != nil {
		return nil, err
	}

	address := *request.URL
	address.RawQuery = strings.TrimPrefix(address.RawQuery+"&"+string(form), "&")
	return http.NewRequestWithContext(request.Context(), http.MethodGet, address.String(), http.NoBody)
}

// explainFailure replaces an error of the API server by its message, or by the missing permission.
// An error of the store stays as it is, unless the path was not found.
func (t transport) explainFailure(response *http.Response) (*http.Response, error) {
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, maxErrorBytes))
	if err != nil {
		return nil, err
	}

	var status metav1.Status
	if json.Unmarshal(body, &status) == nil && status.Kind == "Status" {
		if status.Reason == metav1.StatusReasonForbidden {
			return nil, &survey.PermissionError{
				Permission: "get services/proxy",
				Purpose:    "query a store in namespace " + t.service.Namespace,
			}
		}
		body = []byte(status.Message)
	} else if response.StatusCode == http.StatusNotFound {
		withPrefix := t.service
		withPrefix.Path = "/PREFIX"
		body = []byte("if the store has a route prefix, set --prometheus-service " + withPrefix.String())
	}

	response.Body = io.NopCloser(bytes.NewReader(body))
	return response, nil
}
