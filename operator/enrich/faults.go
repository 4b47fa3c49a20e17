package enrich

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/installation"
)

// FindFaults asks every ready exporter in the cluster whether it covers its node. It also returns the number of
// exporters that it asked.
func (h *HTTP) FindFaults(ctx context.Context) (faults installation.Faults, asked int, err error) {
	baseURLs, err := h.listReadyExporters(ctx)
	if err != nil {
		return nil, 0, err
	}

	faults = installation.Faults{}
	var mu sync.Mutex
	var requests errgroup.Group
	requests.SetLimit(concurrency)
	for id, baseURL := range baseURLs {
		requests.Go(func() error {
			if fault := h.fetchFault(ctx, baseURL); fault != "" {
				mu.Lock()
				defer mu.Unlock()
				faults[id] = fault
			}
			return ctx.Err()
		})
	}

	return faults, len(baseURLs), requests.Wait()
}

// listReadyExporters returns the URLs of the ready exporters. With --exporter.url, it returns none, because the
// operator is then not expected to reach pods.
func (h *HTTP) listReadyExporters(ctx context.Context) (map[installation.ExporterID]string, error) {
	if h.URL != "" {
		return nil, nil
	}

	baseURLs := map[installation.ExporterID]string{}
	page := metav1.ListOptions{LabelSelector: exporterLabel, Limit: 500}
	for {
		pods, err := h.Cluster.Pods(h.Namespace).List(ctx, page)
		if err != nil {
			return nil, fmt.Errorf("listing the exporters in namespace %s: %w", h.Namespace, err)
		}

		for i := range pods.Items {
			p := &pods.Items[i]
			if baseURL := h.urlOf(p); baseURL != "" && installation.IsReady(p) {
				baseURLs[installation.IDOf(p.UID)] = baseURL
			}
		}

		page.Continue = pods.Continue
		if page.Continue == "" {
			return baseURLs, nil
		}
	}
}

// fetchFault returns an exporter's fault, or "". A rejected password or certificate is no fault, because it says
// nothing about the exporter's events. A network error is a fault, because firewalls often block both directions.
func (h *HTTP) fetchFault(ctx context.Context, baseURL string) installation.Fault {
	ctx, cancel := context.WithTimeout(ctx, exporterTimeout)
	defer cancel()

	request, err := http.NewRequestWithContext(ctx, http.MethodHead, baseURL+"/-/ready", http.NoBody)
	if err != nil {
		return installation.Unreachable
	}

	response, err := h.client.Do(request)
	if isNetworkError(err) {
		return installation.Unreachable
	}
	if err != nil {
		return ""
	}
	defer response.Body.Close()

	fault := installation.Fault(response.Header.Get(installation.FaultHeader))
	if !slices.Contains(installation.AllFaults(), fault) {
		return ""
	}
	return fault
}

func isNetworkError(err error) bool {
	failed, ok := errors.AsType[*net.OpError](err)
	cannotConnect := ok && failed.Op == "dial"

	return cannotConnect || errors.Is(err, context.DeadlineExceeded)
}
