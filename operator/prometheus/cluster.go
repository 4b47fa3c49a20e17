package prometheus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/common/model"
)

// ErrClusters reports that a Prometheus has the series of several clusters.
var ErrClusters = errors.New("it has several clusters")

const (
	defaultClusterLabel = "cluster"
	// honored excludes the series from scrapes that do not set honor_labels. In those series, the
	// labels pod and container identify the exporter instead of the measured container.
	honored = `exported_container="",exported_pod=""`
	// containerLabels are the labels that the exporter puts on kernel_gossip_container_info. All
	// other labels come from the scrape or the store.
	containerLabels = "namespace, pod, container, uid, container_id, cgroup, qos, workload, workload_kind"

	setCluster      = "operator.prometheus.cluster in the chart (--prometheus.cluster)"
	setClusterLabel = "monitoring.clusterLabel in the chart (--prometheus.cluster-label)"
)

// withinCluster matches the names of labels that usually differ between the nodes or scrapers of one cluster.
var withinCluster = regexp.MustCompile(`(?i)node|host|instance|zone|pool|rack|arch|replica|shard|pod|container|daemonset|revision|generation|version|chart|` +
	`(^|_)(os|ip|az|port|endpoint|uid)(_|$)|^(beta_)?kubernetes_io_|^(karpenter|eks_amazonaws|cloud_google|kubernetes_azure)_`)

// namesCluster matches labels such as k8s_cluster_name, but not cluster_autoscaler_enabled.
var namesCluster = regexp.MustCompile(`(?i)cluster_?(name|id)?$`)

// ClusterOptions tell a Client how to recognize its own cluster in a store that several clusters share.
type ClusterOptions struct {
	// Label is the name of the label that identifies a cluster. If it is empty, the label is "cluster", and a
	// store whose clusters seem to differ in another label is rejected.
	Label string
	// HasPod reports whether the pod exists in this cluster. The function may be nil.
	HasPod func(ctx context.Context, namespace, name, uid string) (bool, error)
}

// SetClusterOptions must be called before the Client's first use.
func (c *Client) SetClusterOptions(o ClusterOptions) error {
	if o.Label != "" && !model.LegacyValidation.IsValidLabelName(o.Label) {
		return fmt.Errorf("%q is not a label name: use letters, digits and underscores, as in k8s_cluster_name", o.Label)
	}
	c.locator.ClusterOptions = o
	return nil
}

// cluster identifies one cluster's data in a store.
type cluster struct {
	// selector selects the cluster's series. An empty value selects the series that lack the label.
	selector model.LabelSet
	// names maps each label that identifies clusters to this cluster's value.
	names model.LabelSet
	// shared is true if the store also has exporters of other clusters.
	shared bool
	// empty is true if the store has no series of any exporter.
	empty bool
}

// matchers returns the PromQL matchers for the cluster's series, without braces.
func (c cluster) matchers() string { return strings.TrimSuffix(honored+","+c.labelMatchers(), ",") }

func (c cluster) labelMatchers() string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(c.selector)) {
		all = append(all, fmt.Sprintf("%s=%q", name, c.selector[name]))
	}
	return strings.Join(all, ",")
}

// identity is what a caller knows about its cluster.
type identity struct {
	name   string // the value of the cluster label
	podUID string // the UID of a pod in the cluster
	// If acceptSoleCluster is true and the store has only one cluster, that cluster is assumed to be the
	// caller's cluster, even without proof.
	acceptSoleCluster bool
}

// locator is the state that a Client keeps between attempts to identify its cluster.
type locator struct {
	ClusterOptions
	mu sync.Mutex
	// ownPods holds the most recent series about the caller's pod, keyed by pod UID. These series
	// are used while the exporter on that pod's node is down.
	ownPods map[string]model.Vector
	// verified holds the scrape targets that are known to measure a pod of this cluster.
	verified map[model.Fingerprint]bool
}

func (l *locator) clusterLabel() model.LabelName {
	return model.LabelName(cmp.Or(l.Label, defaultClusterLabel))
}

// locateCluster identifies the caller's cluster. It fails rather than risk using the data of another cluster, whose
// workloads often have the same names.
func (c *Client) locateCluster(ctx context.Context, id identity, at time.Time) (cluster, error) {
	l := c.locator
	l.mu.Lock()
	defer l.mu.Unlock()

	all, err := c.Query(ctx, "group without (instance, node, "+containerLabels+") (kernel_gossip_container_info{"+honored+"})", at)
	if err != nil {
		return cluster{}, fmt.Errorf("asking Prometheus about clusters: %w", err)
	}

	ownPod, err := c.readOwnPod(ctx, id.podUID, at)
	if err != nil {
		return cluster{}, err
	}

	canVerify, err := l.canVerify(ctx, id, ownPod)
	if err != nil {
		return cluster{}, err
	}

	// If the store has only one cluster, it is accepted if it is verified below, or if the URL selects it.
	id.acceptSoleCluster = id.acceptSoleCluster || canVerify || c.filtered
	found, remaining, err := chooseCluster(targetsOf(all), targetsOf(ownPod), l.clusterLabel(), id)
	if err != nil || found.empty {
		return found, err
	}

	switch {
	case canVerify:
		err = c.verifyTargets(ctx, found, targetsOf(ownPod), at)
	case l.Label == "" && len(found.selector) == 0: // Another label may identify clusters.
		err = remaining.requireOneCluster()
	case l.Label == "":
		err = remaining.requireOneClusterName()
	}
	if err != nil {
		return cluster{}, err
	}

	if l.Label == "" {
		found.addNames(remaining)
	}
	return found, c.checkRecordsAreSeparate(ctx, found, at)
}

// addNames remembers further labels in which all targets have the same cluster name. These labels reveal the
// alerts of clusters that share the store, but run no exporters.
func (c cluster) addNames(own targets) {
	for _, label := range own.labels() {
		if values := own.values(label); len(values) == 1 && namesCluster.MatchString(string(label)) {
			c.names[label] = values[0]
		}
	}
}

// readOwnPod returns the most recent series about the caller's pod, which may be from an earlier call.
// The caller must hold the locator's lock.
func (c *Client) readOwnPod(ctx context.Context, uid string, at time.Time) (model.Vector, error) {
	if uid == "" {
		return nil, nil
	}

	own, err := c.Query(ctx, fmt.Sprintf("kernel_gossip_container_info{%s,uid=%q}", honored, uid), at)
	if err != nil {
		return nil, fmt.Errorf("asking Prometheus about the operator's pod: %w", err)
	}
	if len(own) > 0 {
		c.locator.ownPods = map[string]model.Vector{uid: own}
	}

	return c.locator.ownPods[uid], nil
}

// chooseCluster identifies the caller's cluster by a label, and returns the cluster's targets. The
// argument own holds the targets that measured the caller's pod.
func chooseCluster(all, own targets, label model.LabelName, id identity) (cluster, targets, error) {
	found := cluster{selector: model.LabelSet{}, names: model.LabelSet{}, empty: len(all) == 0}
	if err := checkName(all, own, label, model.LabelValue(id.name)); err != nil {
		return cluster{}, nil, err
	}

	isNamedBeforeFirstScrape := found.empty && id.name != ""
	if !all.have(label) && !own.have(label) && !isNamedBeforeFirstScrape {
		// The label may be an external label, which Prometheus adds only to data that it sends elsewhere.
		if id.name != "" || label != defaultClusterLabel {
			found.names[label] = model.LabelValue(id.name)
		}
		return found, all, nil
	}

	value, err := findOwnValue(all, own, label, id)
	if err != nil {
		return cluster{}, nil, err
	}

	remaining := all.with(label, value)
	found.selector[label] = value
	found.names[label] = value
	found.shared = len(remaining) < len(all)
	return found, remaining, nil
}

// checkName fails if the series contradict the configured name of the cluster.
func checkName(all, own targets, label model.LabelName, name model.LabelValue) error {
	if name == "" || len(all) == 0 {
		return nil
	}

	const fix = "correct or remove " + setCluster
	isInStore := len(all.with(label, name)) > 0
	mayBeExternal := len(own) > 0 && !own.have(label)
	switch {
	case isInStore && len(own) > 0 && len(own.with(label, name)) == 0:
		cause := fmt.Errorf("%s=%q is another cluster: the series about the operator's own pod have %s=%q", label, name, label, own[0][label])
		return &problemError{cause, fix}
	case isInStore || mayBeExternal:
		return nil
	case !all.have(label):
		return &problemError{fmt.Errorf("no series is of the cluster %q; the series have no label %s", name, label), fix + ", or set " + setClusterLabel}
	}

	return &problemError{fmt.Errorf("no series is of the cluster %q; the label %s has the values: %s", name, label, formatValues(all.values(label))), fix}
}

// findOwnValue returns the value that a label has in the caller's cluster. Without a name and without series
// about the caller's pod, all targets must have the same value.
func findOwnValue(all, own targets, label model.LabelName, id identity) (model.LabelValue, error) {
	name := model.LabelValue(id.name)
	isNameUsable := name != "" && (len(all) == 0 || len(all.with(label, name)) > 0)
	if isNameUsable {
		return name, nil
	}
	if len(own) > 0 {
		// If only some targets have the label, Max prefers a value to the empty string.
		return slices.Max(own.values(label)), nil
	}

	values := all.values(label)
	if len(values) > 1 {
		return "", &problemError{
			fmt.Errorf("%w: %s", ErrClusters, formatValues(values)),
			fmt.Sprintf("set %s to this cluster's value of the label %s", setCluster, label),
		}
	}
	if id.acceptSoleCluster {
		return values[0], nil
	}

	return "", &problemError{
		fmt.Errorf("all series have the label %s=%q, and none is about the operator's own pod", label, values[0]),
		"if that is this cluster, set " + setCluster + " to it; otherwise let the store collect this cluster's exporters",
	}
}

// checkRecordsAreSeparate fails if the cluster's recorded series may include data from other
// clusters. That can happen if the cluster has no cluster label, and a central ruler groups by a
// different label than the store uses for clusters.
func (c *Client) checkRecordsAreSeparate(ctx context.Context, of cluster, at time.Time) error {
	for name, value := range of.selector {
		lacksCustomLabel := value == "" && name != defaultClusterLabel
		if !lacksCustomLabel {
			continue
		}
		// The query has a result if recorded series exist, but none has the label.
		merged, err := c.Query(ctx, fmt.Sprintf(`count(%s) unless count(%[1]s{%s!=""})`, limitRecord, name), at)
		if err != nil {
			return fmt.Errorf("asking Prometheus about the records of other clusters: %w", err)
		}
		if len(merged) > 0 {
			return &problemError{
				fmt.Errorf("the recording rules drop the label %s, so their results may mix clusters", name),
				fmt.Sprintf("set %s to %s", setClusterLabel, name),
			}
		}
	}

	return nil
}

// targets holds one label set per scrape target. Each set has the labels that the scrape and the
// store added to the exporter's series.
type targets []model.LabelSet

func targetsOf(series model.Vector) targets {
	all := make(targets, len(series))
	for i, s := range series {
		all[i] = targetOf(s)
	}
	return all
}

// targetOf returns the labels that the scrape and the store added to an exporter's series.
func targetOf(s *model.Sample) model.LabelSet {
	target := model.LabelSet(s.Metric.Clone())
	for name := range strings.SplitSeq(model.MetricNameLabel+", "+containerLabels, ", ") {
		delete(target, model.LabelName(name))
	}
	return target
}

func (t targets) with(name model.LabelName, value model.LabelValue) targets {
	return slices.DeleteFunc(slices.Clone(t), func(target model.LabelSet) bool { return target[name] != value })
}

func (t targets) have(name model.LabelName) bool {
	return slices.ContainsFunc(t, func(target model.LabelSet) bool { return target[name] != "" })
}

// values returns the sorted values of a label, including "" if a target lacks the label.
func (t targets) values(name model.LabelName) []model.LabelValue {
	seen := map[model.LabelValue]bool{}
	for _, target := range t {
		seen[target[name]] = true
	}
	return slices.Sorted(maps.Keys(seen))
}

// labels returns the sorted names of the labels that could identify a cluster.
func (t targets) labels() []model.LabelName {
	seen := map[model.LabelName]bool{}
	for _, target := range t {
		for name := range target {
			seen[name] = true
		}
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(seen)), func(name model.LabelName) bool {
		return withinCluster.MatchString(string(name)) || !model.LegacyValidation.IsValidLabelName(string(name))
	})
}

// requireOneCluster fails if the targets differ in a label that might identify clusters.
func (t targets) requireOneCluster() error {
	for _, name := range t.labels() {
		if len(t.values(name)) > 1 {
			return t.clustersError(name)
		}
	}
	return nil
}

// clustersError reports that the values of a label seem to be clusters.
func (t targets) clustersError(label model.LabelName) error {
	return &problemError{
		fmt.Errorf("%w, judging by the label %s: %s", ErrClusters, label, formatValues(t.values(label))),
		fmt.Sprintf("set %s to %s; if all series are of one cluster, set it to %s", setClusterLabel, label, defaultClusterLabel),
	}
}

func formatValues(values []model.LabelValue) string {
	const most = 10
	var texts []string
	for _, v := range values[:min(len(values), most)] {
		if v == "" {
			v = "(no label)"
		}
		texts = append(texts, string(v))
	}

	if len(values) > most {
		texts = append(texts, fmt.Sprintf("and %d more", len(values)-most))
	}

	return strings.Join(texts, ", ")
}
