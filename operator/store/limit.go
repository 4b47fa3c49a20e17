package store

import (
	"context"

	"k8s.io/apimachinery/pkg/api/equality"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

// ShareLimit makes w recommend the CPU limit of its workload's finding, checks that limit against the cluster, and
// reports whether the recommendations changed. It does not write w.
func (s *storage) ShareLimit(ctx context.Context, w *v1alpha1.KernelWhisper) (changed bool, err error) {
	before := w.Status.Recommendations
	if changed, err = s.shareLimit(ctx, w); !changed {
		return false, err
	}

	s.backend.checkAdvice(ctx, w, nil) // The check may restore the earlier recommendations.
	return !equality.Semantic.DeepEqual(before, w.Status.Recommendations), nil
}

// shareLimit is like ShareLimit, but does not check the new recommendations against the cluster.
func (s *storage) shareLimit(ctx context.Context, w *v1alpha1.KernelWhisper) (changed bool, err error) {
	if !finding.IsReplica(w) {
		return false, nil
	}

	workloads, err := s.backend.listWhispers(ctx, v1alpha1.WorkloadWhisperKind, w.Namespace)
	for _, o := range workloads {
		if finding.ContainerIn(o) == finding.ContainerIn(w) {
			return finding.ShareLimit(w, o.(*v1alpha1.WorkloadWhisper)), nil
		}
	}
	return false, err
}
