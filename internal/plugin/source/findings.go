package source

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/summary"
	"github.com/kernel-gossip/kernel-gossip/internal/survey"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// Workload describes one container of a workload, in the format of -o json.
type Workload struct {
	summary.Summary
	// Survey is set if the values about the CPU limit come from cAdvisor's counters instead of a finding.
	*Survey
	// OtherContainers is set by Describe if the workload has several containers and none was selected.
	OtherContainers []*Workload `json:"otherContainers,omitempty"`
	// Selected reports that the user named the container, so the workload may have a more urgent container.
	Selected bool `json:"-"`
}

// MarshalJSON implements json.Marshaler. It gives a pod-level limit the same name as the tables do.
func (w *Workload) MarshalJSON() ([]byte, error) {
	type fields Workload
	shown := fields(*w)
	shown.Container = w.ContainerName()
	return json.Marshal(shown)
}

// ErrNotInstalled reports that the cluster lacks kernel-gossip's CRDs.
var ErrNotInstalled = errors.New("kernel-gossip is not installed in this cluster")

// listError explains why findings could not be listed.
func listError(resource, namespace string, err error) error {
	switch {
	case meta.IsNoMatchError(err):
		return ErrNotInstalled
	case apierrors.IsForbidden(err) && namespace == "":
		return &survey.PermissionError{Permission: "list " + resource, Purpose: "look in all namespaces", Alternative: "select your namespace with --namespace"}
	case apierrors.IsForbidden(err):
		return &survey.PermissionError{Permission: "list " + resource, Purpose: "read the findings in namespace " + namespace,
			Alternative: "use --from prometheus for an estimate instead"}
	}
	return fmt.Errorf("listing %s: %w", resource, err)
}

// Findings returns the summaries of the findings in a namespace, worst first. The empty name stands
// for all namespaces.
func Findings(ctx context.Context, api client.Reader, namespace string) ([]*Workload, error) {
	workloads := &v1alpha1.WorkloadWhisperList{}
	if err := api.List(ctx, workloads, client.InNamespace(namespace)); err != nil && !meta.IsNoMatchError(err) {
		return nil, listError("workloadwhispers", namespace, err)
	}
	pods := &v1alpha1.KernelWhisperList{}
	if err := api.List(ctx, pods, client.InNamespace(namespace)); err != nil {
		return nil, listError("kernelwhispers", namespace, err)
	}
	all := []*Workload{}
	for _, s := range summary.All(pointers(pods.Items), pointers(workloads.Items)) {
		all = append(all, &Workload{Summary: *s})
	}
	return all, nil
}

func pointers[T any](items []T) []*T {
	all := make([]*T, len(items))
	for i := range items {
		all[i] = &items[i]
	}
	return all
}

// Known returns the workloads that have a finding, worst first. If Prometheus is configured, it adds
// the workloads that the exporters report there.
func (c *Cluster) Known(ctx context.Context) ([]*Workload, error) {
	all, err := Findings(ctx, c.API, c.Namespace)
	if err != nil || !c.Prometheus.IsKnown() {
		return all, err
	}
	return c.addMetrics(ctx, all)
}

// errNoExporterSeries reports that Prometheus has no exporter metrics for any selected workload.
var errNoExporterSeries = errors.New("the store has no series kernel_gossip_container_info; add --from prometheus to use cAdvisor's series instead")

// addMetrics queries Prometheus for the exporter's metrics, and adds their values to the workloads.
// If the error is errNoExporterSeries, the workloads are returned unchanged.
func (c *Cluster) addMetrics(ctx context.Context, all []*Workload) ([]*Workload, error) {
	api, err := c.connectPrometheus()
	if err != nil {
		return nil, err
	}
	found, err := api.Workloads(ctx, c.Prometheus.Cluster, c.Namespace, time.Now())
	switch {
	case err != nil:
		return nil, c.prometheusError(err)
	case len(found) == 0:
		return all, errNoExporterSeries
	}
	for _, f := range found {
		i := slices.IndexFunc(all, func(w *Workload) bool {
			return w.Namespace == f.Namespace && strings.EqualFold(w.Kind, f.Kind) && w.Name == f.Name && w.Container == f.Container
		})
		if i < 0 {
			i, all = len(all), append(all, &Workload{Summary: summary.Summary{Namespace: f.Namespace, Kind: f.Kind, Name: f.Name, Container: f.Container}})
		}
		all[i].TakeEvidence(f.Evidence)
	}
	slices.SortFunc(all, compare)
	return all, nil
}

func compare(a, b *Workload) int { return summary.Compare(&a.Summary, &b.Summary) }
