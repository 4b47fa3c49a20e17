package main

import (
	"encoding/json"
	"slices"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// containerName returns the container's name as users see it.
func (w *Workload) containerName() string {
	if w.PodLimit != nil {
		return limit.WholePod
	}
	return w.Container
}

// MarshalJSON implements json.Marshaler. It gives a pod-level limit the same name as the tables do.
func (w *Workload) MarshalJSON() ([]byte, error) {
	type fields Workload
	shown := fields(*w)
	shown.Container = w.containerName()
	return json.Marshal(shown)
}

// concerns reports whether the workload's limit applies to the container that the user named.
func (w *Workload) concerns(container string) bool {
	p := w.PodLimit
	return container == w.containerName() || p != nil && (container == p.Busiest || slices.Contains(p.Victims, container))
}

// subjects returns the words for the workload's CPU limit, and for what that limit applies to.
func (w *Workload) subjects() (cpuLimit, limited string) {
	if w.PodLimit != nil {
		return "pod-level CPU limit", "the pod"
	}
	return "CPU limit of container " + w.Container, "container " + w.Container
}

// takeVictims adds what a pod's finding knows about the containers that share a pod-level limit,
// unless the workload's finding knows it too. p may be nil.
func (w *Workload) takeVictims(p *v1alpha1.PodLimit) {
	if p == nil || w.resolved || w.PodLimit == nil || w.PodLimit.Busiest != "" {
		return
	}
	w.PodLimit = p
	for _, insight := range advice.PodLimitInsights(p) {
		if !slices.Contains(w.Insights, insight) {
			w.Insights = append(slices.Clone(w.Insights), insight)
		}
	}
}
