package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

// replaceFactor is how much larger an impact must be to replace an impact of the same type. Without this
// margin, findings whose values vary would keep replacing each other.
const replaceFactor = 2

// replaceable is an active finding that a worse finding may replace if an object limit is reached.
type replaceable struct {
	meta   *metav1.ObjectMeta
	impact *v1alpha1.Impact
	about  event.Head
	of     finding.Container
}

// replaceMildest deletes an active finding of a full scope, if the new object is a verified finding that matters more.
func (s *storage) replaceMildest(ctx context.Context, o client.Object, limit objectLimit, full *allowance) (replaced bool, err error) {
	newcomer, ok := asReplaceable(o)
	if !ok {
		return false, nil
	}

	kind := kindOf(o)
	if full.replaceable == nil {
		full.replaceable, err = s.listReplaceable(ctx, kind, limit.namespace)
		if err != nil {
			return false, err
		}
	}

	for i := chooseReplaced(full.replaceable, newcomer); i >= 0; i = chooseReplaced(full.replaceable, newcomer) {
		mildest := full.replaceable[i]
		full.replaceable = slices.Delete(full.replaceable, i, i+1)

		removed, err := s.removeIfUnchanged(ctx, kind, mildest.meta)
		if err != nil {
			return false, fmt.Errorf("replacing a milder finding: %w", err)
		}
		if removed {
			s.opts.Metrics.evicted.Inc()
			s.opts.Recorder.Refused(ctx, event.Signal{Head: mildest.about}, limit.scope, limit.max)
			return true, nil
		}
	}

	return false, nil
}

// chooseReplaced returns the index of the finding that makes room for a newcomer, or -1. The findings are sorted, the
// mildest first. No number of replicas may hide a workload, so the workload with the most findings yields to a
// workload without any. A workload's last finding yields only to a clearly worse finding of such a workload.
func chooseReplaced(all []replaceable, newcomer replaceable) int {
	counts := map[finding.Container]int{}
	most := 0
	for _, r := range all {
		counts[r.of]++
		most = max(most, counts[r.of])
	}

	isFirst := counts[newcomer.of] == 0
	if isFirst && most > 1 {
		return slices.IndexFunc(all, func(r replaceable) bool { return counts[r.of] == most })
	}

	i := slices.IndexFunc(all, func(r replaceable) bool { return isFirst || counts[r.of] > 1 || r.of == newcomer.of })
	if i < 0 || !outweighs(newcomer.impact, all[i].impact) {
		return -1
	}
	return i
}

// removeIfUnchanged reports whether it freed a slot. It reads the object first, because the cache may
// still list a finding that was just replaced.
func (s *storage) removeIfUnchanged(ctx context.Context, kind string, m *metav1.ObjectMeta) (bool, error) {
	current, err := s.backend.get(ctx, kind, m.Namespace, m.Name)
	if current == nil {
		return false, err
	}

	err = s.backend.remove(ctx, kind, m)
	if IsConflict(err) {
		return false, nil
	}
	return err == nil, err
}

// listReplaceable lists the replaceable findings of a namespace or of all namespaces (""), the mildest first.
func (s *storage) listReplaceable(ctx context.Context, kind, namespace string) ([]replaceable, error) {
	whispers, err := s.backend.listWhispers(ctx, kind, namespace)
	if err != nil && !errors.Is(err, ErrNotRead) {
		return nil, err
	}

	all := []replaceable{}
	for _, o := range whispers {
		if r, ok := asReplaceable(o); ok && finding.IsOperators(o.(client.Object)) {
			all = append(all, r)
		}
	}

	slices.SortStableFunc(all, func(a, b replaceable) int {
		return cmp.Or(harm.Compare(b.impact, a.impact), cmp.Compare(a.tieRank(), b.tieRank()))
	})
	return all, nil
}

// tieRank puts security events last among equal impacts, because exporters do not repeat them.
func (r replaceable) tieRank() int {
	if r.about.Type == event.TypeSecurityEvent {
		return 1
	}
	return 0
}

// asReplaceable returns false unless an object is an active, verified finding that its source can restore.
// No source restores the record of an in-place resize.
func asReplaceable(o runtime.Object) (r replaceable, ok bool) {
	switch w := o.(type) {
	case *v1alpha1.KernelWhisper:
		r.meta = &w.ObjectMeta
		r.of = finding.ContainerIn(w)
		r.about = event.Head{Type: string(w.Spec.SignalType), Namespace: w.Namespace, PodName: w.Spec.PodName, ContainerName: w.Spec.ContainerName}
		r.impact = cmp.Or(w.Status.Impact, harm.None())

		canBeRestored := w.Status.Resize == nil
		return r, w.Status.Phase == v1alpha1.Active && !w.Spec.Unverified && canBeRestored
	case *v1alpha1.WorkloadWhisper:
		r.meta = &w.ObjectMeta
		r.of = finding.ContainerIn(w)
		r.about = signalAbout(w).Head
		r.impact = cmp.Or(w.Status.Impact, harm.None())

		canBeRestored := w.Status.Reason() != v1alpha1.ReasonResizedInPlace
		return r, w.Status.Phase == v1alpha1.Active && !w.Spec.Unverified && canBeRestored
	}

	return r, false
}

// outweighs reports whether a finding with impact a may replace a finding with impact b.
func outweighs(a, b *v1alpha1.Impact) bool {
	if harm.Compare(a, b) >= 0 {
		return false
	}
	if a.Type != b.Type || harm.IsPast(a) != harm.IsPast(b) {
		return true
	}

	return harm.Matters(a) && harm.ExceedsByFactor(a, b, replaceFactor)
}
