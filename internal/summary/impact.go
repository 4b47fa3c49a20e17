package summary

import (
	"cmp"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/impact"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/ranking"
)

// impactOf returns the impact of a pod's active finding. Earlier releases stored none.
func impactOf(k *v1alpha1.KernelWhisper) *v1alpha1.Impact {
	if k.Status.Impact != nil {
		return k.Status.Impact
	}
	return impact.OfPod(k)
}

// impactOfLimit returns the impact of the workload's finding. If that finding shows no harm now, the pods
// count too, because it leaves out pods that are starting.
func (s *Summary) impactOfLimit() (worst *v1alpha1.Impact) {
	if s.IsResizedInPlace() {
		return impact.None()
	}

	if w := s.Workload; w != nil && s.Finding != PodsThrottled {
		worst = cmp.Or(w.Status.Impact, impact.OfWorkload(w.Ref(), w.Spec.Finding, w.Spec.Evidence, nil))
	}
	if impact.Continues(worst) {
		return worst
	}

	for _, k := range s.activeFindings(Throttling) {
		isEquallyTrusted := k.Spec.Unverified == s.Unverified
		if s.hasCurrentLimit(k) && isEquallyTrusted {
			worst = impact.Worst(worst, impactOf(k))
		}
	}

	return cmp.Or(worst, impact.None())
}

func (s *Summary) hasCurrentLimit(k *v1alpha1.KernelWhisper) bool {
	return event.SameLimit(limitOf(k), ptr.Deref(s.LimitCores, 0))
}

// Measurements returns the insights other than those about the delay, which is part of the impact. Earlier
// releases stated a delay even for containers that serve nothing.
func (s *Summary) Measurements() []string {
	var delays []string
	if w := s.Workload; w != nil {
		delays = append(delay.WorkloadInsights(w.Spec.Evidence.ThrottleDelayLowerBoundSeconds), impact.Describe(w.Status.Impact))
	}
	for _, k := range s.PodFindings {
		delays = append(delays, delay.Insights(k.Spec.Evidence.ThrottleDelayLowerBoundSeconds)...)
	}

	return slices.DeleteFunc(slices.Clone(s.Insights), func(insight string) bool {
		return slices.Contains(delays, insight)
	})
}

// Rank is the position of a row in the list and on the page.
type Rank struct {
	tier   tier
	Impact *v1alpha1.Impact
}

type tier int

const (
	unharmed tier = iota
	// notable is for harm that has no alert or is not verified, and for critical security events.
	notable
	harmed
)

// rankOf returns the rank of an impact. Demoted harm, such as unverified harm, ranks below all other harm.
func rankOf(i *v1alpha1.Impact, demoted bool) Rank {
	switch {
	case !impact.IsHarm(i):
		return Rank{unharmed, i}
	case demoted:
		return Rank{notable, i}
	}
	return Rank{harmed, i}
}

// Compare orders ranks, the worst first.
func (r Rank) Compare(other Rank) int {
	return cmp.Or(cmp.Compare(other.tier, r.tier), impact.Compare(r.Impact, other.Impact))
}

// NeedsAttention reports whether a row should stand out.
func (r Rank) NeedsAttention() bool { return r.tier != unharmed }

// worstRank returns the zero Rank, which is unharmed, if the list is empty.
func worstRank(all []Rank) Rank { return slices.MinFunc(append(all, Rank{}), Rank.Compare) }

// rank returns the rank of the most harmful problem.
func (s *Summary) rank() Rank {
	var all []Rank
	for _, p := range s.Problems {
		// An application that crashes by itself must not hide the harm that a new limit would end.
		crashesByItself := impact.TypeOf(p.Impact) == v1alpha1.ImpactRestarts && !p.ByLimit && len(p.Recommendations) == 0
		all = append(all, rankOf(p.Impact, p.Unverified || crashesByItself))
	}
	return worstRank(all)
}

// RankOf returns the rank of a workload, including the findings that summaries leave out.
func RankOf(w *ranking.Workload) Rank {
	var all []Rank
	for _, s := range Of(w) {
		all = append(all, s.rank())
	}

	for _, k := range w.Whispers {
		switch {
		case k.Status.Phase == v1alpha1.Resolved, TypeOf(k) != "":
			// The finding has ended, or a summary above includes it.
		case k.Spec.SignalType == event.TypeSecurityEvent && k.Spec.Severity == advice.Critical:
			all = append(all, Rank{tier: notable})
		default:
			all = append(all, rankOf(impactOf(k), k.Spec.Unverified))
		}
	}

	return worstRank(all)
}
