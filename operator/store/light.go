package store

import (
	"context"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// Thousands of replicas can be lightly throttled, and one finding says all that their workload's answer needs. A lightly
// throttled pod therefore gets a finding only if it needs more than the pods that have one.

// cacheLag is how long a new finding may be missing from the cache.
const cacheLag = 10 * time.Second

// representatives has the highest need of the findings that may be missing from the cache.
type representatives struct {
	mu    sync.Mutex
	needs *cache.LRUExpireCache // maps atLimit to representative
}

type atLimit struct {
	finding.Container
	millicores int64
}

type representative struct {
	pod         string
	neededCores float64
}

func newRepresentatives(now func() time.Time) *representatives {
	const maxContainers = 10_000
	return &representatives{needs: cache.NewLRUExpireCacheWithClock(maxContainers, cacheClock(now))}
}

// admit reports whether a pod needs more than the other pods that were just admitted.
func (r *representatives) admit(key atLimit, candidate representative) bool {
	r.mu.Lock()
	defer r.mu.Unlock()

	if known, ok := r.needs.Get(key); ok {
		other := known.(representative)
		if other.pod != candidate.pod && other.neededCores >= candidate.neededCores {
			return false
		}
	}

	r.needs.Add(key, candidate, cacheLag)
	return true
}

// isRepresented reports whether the signals are about light throttling that another replica's finding covers.
func (s *storage) isRepresented(ctx context.Context, signals []event.Signal) bool {
	isHeavy := func(r event.Signal) bool {
		return r.Judgment == nil || !r.Judgment.IsLight || r.CPU == nil || r.Resolved
	}
	r := signals[len(signals)-1]
	if slices.ContainsFunc(signals, isHeavy) || r.WorkloadName == "" || r.Unverified {
		return false
	}

	container := finding.Container{Workload: owner.NewRef(r.Namespace, r.WorkloadKind, r.WorkloadName), Name: r.ContainerName}
	limitCores := ptr.Deref(r.CPU.CPULimit, 0)
	candidate := representative{r.PodName, workload.Round(ptr.Deref(r.CPU.RecommendedCPULimit, 0))}

	others, _ := s.podFindingsOf(ctx, container.Workload) // Without a cache, the admitted pods still count.
	others = slices.DeleteFunc(others, func(w *v1alpha1.KernelWhisper) bool {
		return w.Spec.SignalType != event.TypeCPUThrottle || !finding.IsReplica(w) || finding.ContainerIn(w) != container
	})

	hasFinding := slices.ContainsFunc(others, func(w *v1alpha1.KernelWhisper) bool { return w.Spec.PodName == r.PodName })
	isCovered := slices.ContainsFunc(others, func(w *v1alpha1.KernelWhisper) bool {
		e := &w.Spec.Evidence
		return event.SameLimit(*e.CPULimitCores, limitCores) && !e.Starting && ptr.Deref(e.RecommendedCPULimitCores, 0) >= candidate.neededCores
	})

	return !hasFinding && (isCovered || !s.representatives.admit(atLimit{container, limit.Millicores(limitCores)}, candidate))
}
