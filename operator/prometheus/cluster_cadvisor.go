package prometheus

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/prometheus/common/model"
)

// cadvisorLabels are the labels that differ between the series of one cluster. A kubelet is often
// scraped by several jobs.
const cadvisorLabels = "namespace, pod, container, id, name, image, pod_name, container_name, instance, node, job, service, metrics_path"

// CAdvisorMatchers returns the label matchers, without braces, that select one cluster's series of
// cAdvisor. The store must have the given metric. The argument name is the cluster's name. If that
// name is empty and the store has several clusters, the error is ErrClusters.
func (c *Client) CAdvisorMatchers(ctx context.Context, metric, name string, at time.Time) (string, error) {
	series, err := c.Query(ctx, "group without ("+cadvisorLabels+") ("+metric+`{pod!=""})`, at)
	if err != nil {
		return "", fmt.Errorf("asking Prometheus about clusters: %w", err)
	}
	if len(series) == 0 {
		return "", fmt.Errorf("there is no series %s in Prometheus, which must scrape the kubelets' /metrics/cadvisor", metric)
	}

	// Scrapes of kubelets often copy all labels of the node, so only one label may select series.
	all := targetsOf(series)
	label := cmp.Or(model.LabelName(c.locator.Label), all.findClusterLabel(model.LabelValue(name)))
	found, remaining, err := chooseCluster(all, nil, label, identity{name: name, acceptSoleCluster: true})
	if err != nil || c.locator.Label != "" {
		return found.labelMatchers(), err
	}

	if err := remaining.requireOneClusterName(); err != nil {
		return "", err
	}
	if len(found.selector) > 0 {
		return found.labelMatchers(), nil
	}

	return "", c.requireUniquePods(ctx, metric, all, at)
}

// findClusterLabel returns the label that has the cluster's name as a value. If the name is empty or unknown, it
// returns a label that gives every target a cluster name. The default label takes precedence.
func (t targets) findClusterLabel(cluster model.LabelValue) model.LabelName {
	for _, label := range append([]model.LabelName{defaultClusterLabel}, t.labels()...) {
		if cluster != "" && len(t.with(label, cluster)) > 0 {
			return label
		}
	}
	if t.have(defaultClusterLabel) {
		return defaultClusterLabel
	}

	for _, label := range t.labels() {
		isOnAllTargets := len(t.with(label, "")) == 0
		if isOnAllTargets && namesCluster.MatchString(string(label)) {
			return label
		}
	}

	return defaultClusterLabel
}

// requireOneClusterName fails if a label holds the names of two clusters. A missing label proves nothing, because
// tools such as eksctl label only the nodes that they create.
func (t targets) requireOneClusterName() error {
	for _, label := range t.labels() {
		names := slices.DeleteFunc(t.values(label), func(value model.LabelValue) bool { return value == "" })
		if len(names) > 1 && namesCluster.MatchString(string(label)) {
			return t.clustersError(label)
		}
	}

	return nil
}

// requireUniquePods fails if a label differs between two pods of the same name. Series with the same cgroup path
// are about one pod that is scraped twice.
func (c *Client) requireUniquePods(ctx context.Context, metric string, all targets, at time.Time) error {
	for _, label := range all.labels() {
		if len(all.values(label)) == 1 {
			continue
		}

		differsWithin := func(key string) string {
			return fmt.Sprintf(`count by (namespace, pod, %[1]s) (group by (namespace, pod, %[1]s, %[2]s) (%[3]s{pod!="",%[1]s!=""})) > 1`, key, label, metric)
		}
		namesakes, err := c.Query(ctx, "count("+differsWithin("container")+" unless on (namespace, pod) "+differsWithin("id")+")", at)
		if err != nil {
			return fmt.Errorf("asking Prometheus about clusters: %w", err)
		}
		if len(namesakes) > 0 {
			return all.clustersError(label)
		}
	}

	return nil
}
