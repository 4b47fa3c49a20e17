package controller

import (
	"cmp"
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// The team of a workload comes from its pods, or else from its own object, or else from its namespace. This file covers
// the last two sources, for the rules and for the findings.

// teams has the team of each workload and namespace that has the label.
type teams map[objectName]string

func (t teams) add(object corev1.ObjectReference, m *metav1.ObjectMeta, key string) {
	team := m.Labels[key]
	switch {
	case team == "", isJobOfCronJob(object, m):
	case object.Kind == "Namespace":
		t[objectName{namespace: m.Name}] = team
	default:
		t[objectName{m.Namespace, object.Kind, m.Name}] = team
	}
}

// exportTeams replaces all series about teams.
func (b *budgets) exportTeams(found teams) {
	b.Metrics.NamespaceTeams.Reset()
	b.Metrics.WorkloadTeams.Reset()

	for o, team := range found {
		if o.kind == "" {
			b.Metrics.NamespaceTeams.WithLabelValues(o.namespace, team).Set(1)
		} else {
			b.Metrics.WorkloadTeams.WithLabelValues(o.namespace, o.name, o.kind, team).Set(1)
		}
	}
}

// TeamOf returns the team of a workload's object, or else of its namespace, or "".
func (f *BatchFilter) TeamOf(ctx context.Context, workload owner.Ref) string {
	var own string
	if kind := owner.CanonicalKind(workload.Kind); budgetKinds()[kind] != "" {
		own = f.policyOf(ctx, forEvent, objectName{workload.Namespace, kind, workload.Name}).team
	}
	return cmp.Or(own, f.policyOf(ctx, forEvent, objectName{namespace: workload.Namespace}).team)
}
