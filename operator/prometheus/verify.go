package prometheus

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/prometheus/common/model"
)

// canVerify reports whether the API server can be used to distinguish this cluster's series from
// others. That is impossible if the operator runs outside of the cluster that it manages. The
// argument own holds the series about the operator's pod.
func (l *locator) canVerify(ctx context.Context, id identity, own model.Vector) (bool, error) {
	if l.HasPod == nil || id.podUID == "" {
		return false, nil
	}
	if len(own) == 0 {
		return true, nil // Nothing shows that the operator runs in another cluster.
	}
	return l.hasAnyPod(ctx, own[:1]) // All of these series are about the same pod.
}

// verifyTargets fails if none of the pods of a selected exporter exists in this cluster. This check
// detects other clusters even if their series have no cluster label. Each exporter is verified
// once.
func (c *Client) verifyTargets(ctx context.Context, of cluster, own targets, at time.Time) error {
	// Prefer pods of DaemonSets, because they are rarely deleted. Skip static pods, which have a
	// different UID in the API server. Skip containers without a workload, which may carry the name
	// of the exporter's pod.
	pods := "kernel_gossip_container_info{" + of.matchers() + `,uid!="",pod!="",workload_kind`
	daemonSetPods := pods + `="DaemonSet"}`
	workloadPods := pods + `!~"|StaticPod"}`
	// Each series has the value 1, so the factor 2 makes topk choose the pods of DaemonSets first.
	threePodsPerTarget := "topk without (" + containerLabels + ") (3, 2 * " + daemonSetPods + " or " + workloadPods + ")"
	samples, err := c.Query(ctx, threePodsPerTarget, at)
	if err != nil {
		return fmt.Errorf("asking Prometheus about the pods of each exporter: %w", err)
	}

	byTarget := map[model.Fingerprint]model.Vector{}
	for _, s := range samples {
		target := targetOf(s).Fingerprint()
		byTarget[target] = append(byTarget[target], s)
	}

	l := c.locator
	maps.DeleteFunc(l.verified, func(target model.Fingerprint, _ bool) bool { return byTarget[target] == nil })
	for _, target := range slices.Sorted(maps.Keys(byTarget)) {
		if l.verified[target] {
			continue
		}
		ours, err := l.hasAnyPod(ctx, byTarget[target])
		if err != nil {
			return err
		}
		if !ours {
			return foreignTargetError(byTarget[target][0], own)
		}
		l.verified[target] = true
	}

	return nil
}

func (l *locator) hasAnyPod(ctx context.Context, series model.Vector) (bool, error) {
	for _, s := range series {
		namespace := string(s.Metric["namespace"])
		pod := string(s.Metric["pod"])
		found, err := l.HasPod(ctx, namespace, pod, string(s.Metric["uid"]))
		if err != nil {
			return false, fmt.Errorf("checking whether pod %s/%s is in this cluster: %w", namespace, pod, err)
		}
		if found {
			return true, nil
		}
	}

	return false, nil
}

// foreignTargetError returns the error for a series from another cluster, with instructions for
// excluding that cluster.
func foreignTargetError(s *model.Sample, own targets) error {
	cause := fmt.Errorf("it has series of another cluster: the exporter %q measures pods that this cluster does not have", s.Metric["instance"])
	if len(own) == 0 {
		return &problemError{cause, "check that the store collects this cluster's exporters, and set " + setClusterLabel + " and " + setCluster}
	}
	// Suggest a label in which the foreign exporter differs from an exporter of this cluster.
	pair := targets{own[0], targetOf(s)}
	for _, name := range pair.labels() {
		if len(pair.values(name)) > 1 {
			return &problemError{cause, fmt.Sprintf("set %s to the label that identifies a cluster, probably %s", setClusterLabel, name)}
		}
	}
	return &problemError{cause, "give each cluster's series a different value of the label cluster, for example with external_labels"}
}
