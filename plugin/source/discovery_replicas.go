package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
)

// shardLabel is set by the Prometheus Operator.
const shardLabel = "operator.prometheus.io/shard"

var errSharded = errors.New("each shard of this Prometheus has only a part of the series; choose a store that merges them, such as Thanos Query")

// ChooseReplica directs a Service's queries to the pod that has the most of the last day. Otherwise, the API
// server would pick a pod for each query, and a replica without a volume loses its data when it moves.
// If the user may not reach the pods, the Service stays unchanged.
func (p Proxy) ChooseReplica(ctx context.Context, api client.Reader, s Service) (Service, error) {
	pods, port := listReplicas(ctx, api, s)
	if len(pods) < 2 {
		return s, nil
	}
	if areShards(pods) {
		return s, errSharded
	}

	best := s
	longest := 0.0
	for i := range pods {
		replica := s
		replica.podAndPort = pods[i].Name + ":" + resolvePort(&pods[i], port)
		if length := p.measureHistory(ctx, replica); length > longest {
			best = replica
			longest = length
		}
	}

	return best, ctx.Err()
}

// listReplicas returns the ready pods of a Service by name, and their port. It returns no pods if they share
// their data, or can't be listed.
func listReplicas(ctx context.Context, api client.Reader, s Service) (ready []corev1.Pod, port intstr.IntOrString) {
	all, _ := listCandidates(ctx, api, s.Namespace) // The queries need no permission to list.
	i := slices.IndexFunc(all, func(c candidate) bool {
		return c.Name == s.Name && (c.Port == s.Port || c.port.Name == s.Port)
	})
	if i < 0 || !all[i].hasDataPerPod || len(all[i].selector) == 0 {
		return nil, port
	}

	var pods corev1.PodList
	if api.List(ctx, &pods, client.InNamespace(s.Namespace), client.MatchingLabels(all[i].selector)) != nil {
		return nil, port
	}

	ready = slices.DeleteFunc(pods.Items, func(pod corev1.Pod) bool { return !slices.ContainsFunc(pod.Status.Conditions, isReady) })
	slices.SortFunc(ready, func(a, b corev1.Pod) int { return cmp.Compare(a.Name, b.Name) })

	return ready, all[i].port.TargetPort
}

func isReady(c corev1.PodCondition) bool {
	return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
}

func areShards(pods []corev1.Pod) bool {
	return slices.ContainsFunc(pods, func(pod corev1.Pod) bool { return cmp.Or(pod.Labels[shardLabel], "0") != "0" })
}

// resolvePort returns the number of a port, because the proxy to a pod does not accept names.
func resolvePort(pod *corev1.Pod, target intstr.IntOrString) string {
	for _, container := range pod.Spec.Containers {
		for _, port := range container.Ports {
			if port.Name == target.String() {
				return strconv.Itoa(int(port.ContainerPort))
			}
		}
	}

	return target.String()
}

// measureHistory counts the half hours of the last day that have cAdvisor's series. It returns 0 if the replica is
// unreachable, or has no current series.
func (p Proxy) measureHistory(ctx context.Context, replica Service) float64 {
	store, err := p.Connect(replica, cmp.Or(p.Config.Timeout, checkTimeout))
	if err != nil {
		return 0
	}

	query := fmt.Sprintf("count_over_time(%s[%dh:30m]) and %[1]s", countSeries, survey.HistoryHours)
	found, err := store.Query(ctx, query, time.Now())
	if err != nil || len(found) == 0 {
		return 0
	}

	return float64(found[0].Value)
}
