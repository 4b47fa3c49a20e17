package annotation

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"
)

// This file carries container names between the operator's packages, whose released API knows only whole workloads.

// Gauges have a series for each container name that an annotation lists. The series about "true" can't get the label
// "container", because Prometheus often adds that label to all series of a target.
type Gauges struct{ OfWorkloads, OfNamespaces *prometheus.GaugeVec }

// Holder keeps Gauges in a struct that embeds it, and adds nothing to that struct's API.
type Holder struct{ gauges Gauges }

// Hold returns a Holder of gauges.
func Hold(gauges Gauges) Holder { return Holder{gauges} }

func (h Holder) held() Gauges { return h.gauges }

// GaugesOf returns the gauges of a struct that embeds a Holder.
func GaugesOf(holder interface{ held() Gauges }) Gauges { return holder.held() }

type containerKey struct{}

// ForContainer narrows a question about a workload's latency sensitivity to one container.
func ForContainer(ctx context.Context, name string) context.Context {
	return context.WithValue(ctx, containerKey{}, name)
}

// ContainerIn returns the name that was given to ForContainer, or "" for the whole pod.
func ContainerIn(ctx context.Context) string {
	name, _ := ctx.Value(containerKey{}).(string)
	return name
}
