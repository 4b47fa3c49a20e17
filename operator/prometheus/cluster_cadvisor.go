package prometheus

import (
	"context"
	"fmt"
	"time"
)

// cadvisorLabels are the labels that differ between the series of one pod in one cluster. A kubelet
// is often scraped by several jobs.
const cadvisorLabels = "container, id, name, image, instance, node, job, service, metrics_path"

// CAdvisorMatchers returns the label matchers, without braces, that select one cluster's series of
// cAdvisor. The store must have the given metric. The argument name is the cluster's name. If that
// name is empty and the store has several clusters, the error is ErrClusters.
func (c *Client) CAdvisorMatchers(ctx context.Context, metric, name string, at time.Time) (string, error) {
	perPod := "group without (" + cadvisorLabels + ") (" + metric + `{pod!=""})`
	all, err := c.Query(ctx, "group without (namespace, pod) ("+perPod+")", at)
	if err != nil {
		return "", fmt.Errorf("asking Prometheus about clusters: %w", err)
	}
	if len(all) == 0 {
		return "", fmt.Errorf("there is no series %s in Prometheus, which must scrape the kubelets' /metrics/cadvisor", metric)
	}

	found, _, err := chooseCluster(targetsOf(all), nil, c.locator.Label, identity{name: name, acceptSoleCluster: true})
	if err != nil || c.locator.Label != "" || len(found.names) > 0 {
		return found.labelMatchers(), err
	}

	// Scrapes of kubelets often copy all labels of the node. A label therefore suggests another
	// cluster only if it differs between pods of the same name.
	repeated, err := c.Query(ctx, fmt.Sprintf("group without (namespace, pod) (%s and on (namespace, pod) count by (namespace, pod) (%[1]s) > 1)", perPod), at)
	if err != nil {
		return "", fmt.Errorf("asking Prometheus about clusters: %w", err)
	}

	return "", targetsOf(repeated).requireOneCluster()
}
