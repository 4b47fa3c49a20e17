package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/input"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/prometheus"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
)

// queryTimeout is the default of Prometheus's own --query.timeout.
const queryTimeout = 2 * time.Minute

// Prometheus says how to reach Prometheus or a compatible store.
type Prometheus struct {
	URL, HTTPConfig string
	// Service is used if URL is empty. If both are unset, a measurement searches for the Service.
	Service               *Service
	Cluster, ClusterLabel string
}

// IsKnown reports whether the user has selected a store, or a search has found one.
func (p Prometheus) IsKnown() bool { return p.URL != "" || p.Service != nil }

// String identifies a known store in messages. It omits the parts of a URL that can hold credentials.
func (p Prometheus) String() string {
	if p.Service != nil {
		return "Service " + p.Service.String()
	}
	return printable.URL(p.URL)
}

// findPrometheus searches for a store and sets c.Prometheus.Service, unless a store is known.
func (c *Cluster) findPrometheus(ctx context.Context) error {
	if c.Prometheus.IsKnown() {
		return nil
	}
	if c.Prometheus.HTTPConfig != "" {
		return errors.New("--prometheus-http-config needs --prometheus-url, because its credentials must not go to a store that you did not choose")
	}

	stop := c.showProgress(func(time.Duration) string { return "Searching for Prometheus" })
	defer stop()

	found, err := FindPrometheus(ctx, c.API, c.Namespace, c.Proxy.Check)
	if err != nil {
		return err
	}
	c.Prometheus.Service = &found
	return nil
}

// connectPrometheus returns a client for the known store.
func (c *Cluster) connectPrometheus(ctx context.Context) (api *prometheus.Client, err error) {
	p := c.Prometheus
	timeout := cmp.Or(c.Timeout, queryTimeout)
	if p.Service != nil {
		api, err = c.connectService(ctx, timeout)
	} else {
		api, err = prometheus.NewClientWithOptions(p.URL, prometheus.ClientOptions{
			HTTPConfig:           p.HTTPConfig,
			Timeout:              timeout,
			MaxResponseBytes:     survey.MaxResponseBytes,
			ProxyFromEnvironment: true,
		})
	}
	if err != nil {
		return nil, err
	}

	if err := api.SetClusterOptions(prometheus.ClusterOptions{Label: p.ClusterLabel}); err != nil {
		return nil, fmt.Errorf("--prometheus-cluster-label: %w", err)
	}
	return api, nil
}

func (c *Cluster) connectService(ctx context.Context, timeout time.Duration) (*prometheus.Client, error) {
	replica, err := c.Proxy.ChooseReplica(ctx, c.API, *c.Prometheus.Service)
	if err != nil {
		return nil, c.prometheusError(err)
	}

	return c.Proxy.Connect(replica, timeout)
}

// prometheusError adds the address to an error of the client, and the flags that can help.
func (c *Cluster) prometheusError(err error) error {
	if denied, ok := errors.AsType[*survey.PermissionError](err); ok {
		return denied
	}
	if errors.Is(err, prometheus.ErrClusters) {
		return fmt.Errorf("asking Prometheus at %s: %w: select one with --prometheus-cluster, or set the right label with --prometheus-cluster-label", c.Prometheus, err)
	}

	hint := ""
	if errors.Is(err, input.ErrTooLarge) && c.Namespace == "" {
		hint = "; select one namespace with -n"
	}
	if failed, ok := errors.AsType[*url.Error](err); ok { // Its URL can contain a query of several kilobytes.
		return fmt.Errorf("asking Prometheus at %s: %w%s", c.Prometheus, failed.Err, hint)
	}
	return fmt.Errorf("at %s: %w%s", c.Prometheus, err, hint)
}

func (c *Cluster) measurePrometheus(ctx context.Context, containers []*survey.Container) (hoursWithData int, err error) {
	api, err := c.connectPrometheus(ctx)
	if err != nil {
		return 0, err
	}

	store := &survey.Prometheus{Client: api, Namespace: c.Namespace}
	stop := c.showProgress(func(elapsed time.Duration) string {
		return fmt.Sprintf("Read %d of %d hours in %s from %s", store.HoursRead(), survey.HistoryHours, elapsed.Round(time.Second), c.Prometheus)
	})
	defer stop()

	now := time.Now()
	store.Cluster, err = api.CAdvisorMatchers(ctx, survey.PeriodsMetric, c.Prometheus.Cluster, now)
	if err != nil {
		return 0, c.prometheusError(err)
	}
	if err := store.Measure(ctx, containers, now); err != nil {
		return 0, c.prometheusError(err)
	}

	return store.HoursWithData(), nil
}
