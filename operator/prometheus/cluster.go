package prometheus

import (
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

// ClusterOptions tell a Client how to recognize its own cluster in a store that several clusters share.
type ClusterOptions struct {
	// Label is the name of the label that identifies a cluster. If it is empty, every label with "cluster" in
	// its name is considered.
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
	found, remaining, err := chooseCluster(targetsOf(all), targetsOf(ownPod), l.Label, id)
	switch {
	case err != nil || found.empty:
		return found, err
	case canVerify:
		err = c.verifyTargets(ctx, found, targetsOf(ownPod), at)
	case l.Label == "" && len(found.names) == 0: // No known label identifies clusters, but another label may.
		err = remaining.requireOneCluster()
	}

	if err != nil {
		return cluster{}, err
	}

	return found, c.checkRecordsAreSeparate(ctx, found, at)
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

// chooseCluster identifies the caller's cluster by its labels, and returns the cluster's targets. The
// argument own holds the targets that measured the caller's pod. The argument label is the value of
// ClusterOptions.Label.
func chooseCluster(all, own targets, label string, id identity) (cluster, targets, error) {
	s := clusterSearch{
		found:      cluster{selector: model.LabelSet{}, names: model.LabelSet{}, empty: len(all) == 0},
		candidates: slices.Concat(all, own).clusterLabels(label),
		all:        all,
		own:        own,
	}

	if id.name != "" {
		searched := s.candidates
		if label == "" {
			searched = slices.Concat(s.candidates, all.labels())
		}
		if err := s.selectByName(model.LabelValue(id.name), searched); err != nil {
			return cluster{}, nil, err
		}
	}

	hasCustomLabel := label != "" && label != defaultClusterLabel
	if hasCustomLabel && len(s.found.names) == 0 {
		s.found.names[s.candidates[0]] = "" // Exclude other clusters' alerts even if no series has the label.
	}

	if err := s.selectByRemainingLabels(id); err != nil {
		return cluster{}, nil, err
	}

	return s.found, s.all, nil
}

// clusterSearch narrows the targets of a store down to the caller's cluster.
type clusterSearch struct {
	found      cluster
	candidates []model.LabelName // the labels that may identify a cluster, the most likely first
	all        targets           // the targets that match found.selector
	own        targets           // the matching targets that measured the caller's pod
}

// selectLabel adds a label to the cluster's selector, and drops the targets that don't match.
func (s *clusterSearch) selectLabel(name model.LabelName, value model.LabelValue) {
	s.found.selector[name] = value
	s.found.names[name] = value

	remaining := s.all.with(name, value)
	if len(remaining) < len(s.all) {
		s.found.shared = true
	}
	s.all = remaining
	s.own = s.own.with(name, value)
}

// selectByName selects by the first of the labels that has the cluster's name as a value. It fails if
// the series contradict that name.
func (s *clusterSearch) selectByName(name model.LabelValue, labels []model.LabelName) error {
	const fix = "correct or remove " + setCluster
	seesOwnPod := len(s.own) > 0

	for _, label := range labels {
		if len(s.all.with(label, name)) == 0 {
			continue
		}
		if seesOwnPod && len(s.own.with(label, name)) == 0 {
			return &problemError{
				fmt.Errorf("%s=%q is another cluster: the series about the operator's own pod have %s=%q", label, name, label, s.own[0][label]),
				fix,
			}
		}
		s.selectLabel(label, name)
		return nil
	}

	switch {
	case s.found.empty: // There are no series yet, so assume the most likely label.
		s.selectLabel(s.candidates[0], name)
	case seesOwnPod && !slices.ContainsFunc(s.candidates, s.own.have):
		// The cluster's name may be an external label, which Prometheus adds only to data that
		// it sends elsewhere.
		s.found.names[s.candidates[0]] = name
	default:
		return &problemError{fmt.Errorf("no series is of the cluster %q; %s", name, s.all.describeClusters(s.candidates)), fix}
	}

	return nil
}

// selectByRemainingLabels finds the cluster's value of each candidate label that is not in the
// selector yet.
func (s *clusterSearch) selectByRemainingLabels(id identity) error {
	for i, name := range s.candidates {
		_, selected := s.found.selector[name]
		inUse := s.all.have(name) || s.own.have(name)
		if selected || !inUse {
			continue
		}

		value, err := s.findOwnValue(name, id)
		if err != nil {
			return err
		}

		// The recording rules keep only the first candidate label. Select by another label only if
		// that is necessary to exclude targets.
		excludesTargets := len(s.all.with(name, value)) < len(s.all)
		if i == 0 || excludesTargets {
			s.selectLabel(name, value)
		}
		s.found.names[name] = value
	}

	return nil
}

// findOwnValue returns the value that a label has in the caller's cluster. Without series about the
// caller's pod, all targets must have the same value.
func (s *clusterSearch) findOwnValue(name model.LabelName, id identity) (model.LabelValue, error) {
	if len(s.own) > 0 {
		// If only some targets have the label, Max prefers a value to the empty string.
		return slices.Max(s.own.values(name)), nil
	}

	values := s.all.values(name)
	if len(values) > 1 {
		return "", &problemError{
			fmt.Errorf("%w: %s", ErrClusters, formatValues(values)),
			fmt.Sprintf("set %s to this cluster's value of the label %s", setCluster, name),
		}
	}
	if id.acceptSoleCluster || id.name != "" {
		return values[0], nil
	}

	return "", &problemError{
		fmt.Errorf("all series have the label %s=%q, and none is about the operator's own pod", name, values[0]),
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

// clusterLabels returns the configured label. If none is configured, it returns "cluster" and all
// labels with that word in their names.
func (t targets) clusterLabels(configured string) []model.LabelName {
	if configured != "" {
		return []model.LabelName{model.LabelName(configured)}
	}
	names := []model.LabelName{defaultClusterLabel}
	for _, name := range t.labels() {
		if name != defaultClusterLabel && strings.Contains(strings.ToLower(string(name)), defaultClusterLabel) {
			names = append(names, name)
		}
	}
	return names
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

// describeClusters lists the clusters for an error message.
func (t targets) describeClusters(candidates []model.LabelName) string {
	if i := slices.IndexFunc(candidates, t.have); i >= 0 {
		return fmt.Sprintf("the label %s has the values: %s", candidates[i], formatValues(t.values(candidates[i])))
	}
	return fmt.Sprintf("the series have no label %s", candidates[0])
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
