package source

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
)

// Find returns the workloads that match the target. If another workload runs the target's pod
// template and has a problem, such as Flagger's copy, Find returns that workload instead.
func (t Target) Find(ctx context.Context, api client.Reader, all []*Workload) []*Workload {
	return t.FindWith(ctx, podtemplate.NewReader(api, slog.New(slog.DiscardHandler)), all)
}

// FindWith returns the workloads that match the target. A workload with a problem replaces the target if it runs
// the target's pod template, as Flagger's copy or an Argo Rollout can. The reader's cache can serve several
// targets.
func (t Target) FindWith(ctx context.Context, templates *podtemplate.Reader, all []*Workload) []*Workload {
	found := t.Among(all)
	for _, w := range all {
		kind := owner.CanonicalKind(w.Kind)
		mayBeCopy := kind == "Rollout" || strings.HasPrefix(w.Name, t.Name+"-")
		matchesContainer := t.Container == "" || w.Concerns(t.Container)
		if !mayBeCopy || !matchesContainer || w.Main() == nil {
			continue
		}

		id := change.Workload{Kind: kind, Namespace: w.Namespace, Name: w.Name}
		origin := templates.TemplateSource(ctx, id)
		copiesTarget := origin != id && origin.Name == t.Name && IsKind(origin.Kind, t.Kind)
		if !copiesTarget {
			continue
		}

		// The original runs only during a release, so its findings say less than the copy's.
		found = slices.DeleteFunc(found, func(other *Workload) bool {
			return other.Namespace == w.Namespace && other.Name == origin.Name && IsKind(origin.Kind, other.Kind)
		})
		found = append(found, w)
	}
	return found
}

// KindOf returns the kind for a type name, such as Deployment for deploy. It returns an
// unknown name unchanged.
func KindOf(typeName string) string {
	if IsKind("Rollout", typeName) {
		return "Rollout"
	}
	builtin, _ := BuiltinKind(typeName)
	return cmp.Or(builtin.Kind, typeName)
}
