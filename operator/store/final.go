package store

import (
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

// FinalLimits exports the limits that have replaced a step, so that the week's record replaces that step too.
type FinalLimits struct {
	desc   *prometheus.Desc
	series sync.Map // maps finding.Container to prometheus.Metric
}

func newFinalLimits() *FinalLimits {
	return &FinalLimits{desc: prometheus.NewDesc(metricPrefix+"final_cpu_limit_cores",
		"The measured CPU limit that replaces a step, after the workload has run at that step under its peak load. Only the replica that holds the lease exposes it.",
		[]string{"namespace", "workload", "workload_kind", "container"}, nil)}
}

// see records the finding about a container. w may be nil.
func (f *FinalLimits) see(c finding.Container, w *v1alpha1.WorkloadWhisper) {
	var cores float64
	// Neither a limit that is too high nor a slow start refutes the final limit, so they must not bring the step back.
	if w != nil && !w.Spec.Unverified && (w.Status.Phase == v1alpha1.Resolved || w.Spec.Finding == v1alpha1.LimitTooHigh || w.Spec.Evidence.StartupOnly) {
		cores = verdict.LastFinalLimit(w.Status.Changes)
	}
	if cores == 0 {
		f.series.Delete(c)
		return
	}

	f.series.Store(c, prometheus.MustNewConstMetric(f.desc, prometheus.GaugeValue, cores, w.Namespace, w.Spec.WorkloadName, w.Spec.WorkloadKind, w.Spec.ContainerName))
}

// Reset removes all series. It is called when this replica stops being the leader.
func (f *FinalLimits) Reset() { f.series.Clear() }

// Describe implements prometheus.Collector.
func (f *FinalLimits) Describe(ch chan<- *prometheus.Desc) { ch <- f.desc }

// Collect implements prometheus.Collector.
func (f *FinalLimits) Collect(ch chan<- prometheus.Metric) {
	for _, m := range f.series.Range {
		ch <- m.(prometheus.Metric)
	}
}
