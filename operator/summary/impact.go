package summary

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

// impactOfLimit returns the impact of the workload's finding. If that finding shows no harm now, the pods
// count too, because it leaves out pods that are starting. pod is nil unless the impact is from a pod's finding.
func (s *Summary) impactOfLimit() (worst *v1alpha1.Impact, pod *v1alpha1.KernelWhisper) {
	if s.IsResizedInPlace() {
		return harm.None(), nil
	}

	if w := s.Workload; w != nil && s.Finding != PodsThrottled {
		worst = cmp.Or(w.Status.Impact, harm.WithoutVerdict(w.Ref(), w.Spec.Finding, w.Spec.Evidence))
	}
	if harm.Continues(worst) {
		return worst, nil
	}

	workloadQueues := harm.TypeOf(worst) == v1alpha1.ImpactQueuedWork && !harm.IsPast(worst)
	workloadHasRareDelay := harm.HasRareRequests(worst)
	for _, k := range s.activeFindings(Throttling) {
		isEquallyTrusted := k.Spec.Unverified == s.Unverified
		// Every new pod is throttled if the start is slow, and the workload's times are those of its row.
		repeatsStart := harm.TypeOf(worst) == v1alpha1.ImpactSlowerStart && k.Spec.Evidence.Starting && !harm.Matters(harm.OfFinding(k))
		repeatsQueue := workloadQueues && !harm.IsHarm(harm.OfFinding(k))
		repeatsRareDelay := workloadHasRareDelay && harm.HasRareRequests(harm.OfFinding(k))
		counts := s.hasCurrentLimit(k) && isEquallyTrusted && !repeatsStart && !repeatsQueue && !repeatsRareDelay
		if counts && harm.Precedes(harm.OfFinding(k), worst) {
			worst = harm.OfFinding(k)
			pod = k
		}
	}

	return cmp.Or(worst, harm.None()), pod
}

// takeRowOfHarmedPod applies if a pod's finding shows harm that the workload's finding lacks. The usage and the
// throttling beside that harm must then be from the pod's finding too.
func (s *Summary) takeRowOfHarmedPod() {
	worst, pod := s.impactOfLimit()
	decidesRow := harm.Matters(worst) || (s.PeakReplica != nil && harm.IsCurrentCost(worst))
	if pod == nil || !decidesRow || pod.Spec.ContainerName != s.Container {
		return
	}

	r := replicaOf(pod)
	r.Pod = pod.Spec.PodName
	r.LimitCores = limitOf(pod)
	r.PeriodSeconds = pod.Spec.Evidence.PeriodSeconds

	s.takeRow(r)
	s.WorstReplica = &r
	s.measured = pod.Status.LastSeen
	s.takeWorsePeak(s.PeakReplica, worst)
}

func (s *Summary) hasCurrentLimit(k *v1alpha1.KernelWhisper) bool {
	return event.SameLimit(limitOf(k), ptr.Deref(s.LimitCores, 0))
}

// takeOtherHarm keeps the findings that show harm to the container, but are none of its problems. These
// are findings about alerts.
func (s *Summary) takeOtherHarm(all []*v1alpha1.KernelWhisper) {
	for _, k := range all {
		isAboutPod := s.Kind != "Pod" || s.Name == k.Spec.PodName
		isAboutContainer := isAboutPod && (k.Spec.ContainerName == "" || s.Concerns(k.Spec.ContainerName))
		if isAboutContainer && TypeOf(k) == "" && k.Status.Phase == v1alpha1.Active && harm.IsHarm(harm.OfFinding(k)) {
			s.otherHarm = append(s.otherHarm, k)
		}
	}
}

// describeImpact returns the sentence about the impact of the CPU limit. It never reassures the reader if
// another finding shows harm.
func (s *Summary) describeImpact(ofLimit *v1alpha1.Impact) string {
	if !harm.Matters(ofLimit) && harm.IsHarm(s.Impact) {
		return ""
	}

	text := harm.Describe(ofLimit)
	deniesHarm := text == harm.Describe(harm.None())

	switch {
	case deniesHarm && s.statesDelay():
		return "The measured delays are too small or too rare for an alert."
	case deniesHarm && s.offersLimit(): // The headline has the first half of the sentence.
		return "Not every delay is visible."
	}
	return strings.TrimSpace(Sentence(text) + " " + Sentence(harm.DescribeThreshold(ofLimit, s.isLatencySensitive())))
}

// slowsOnlyStart reports whether a slower start is the container's worst impact.
func (s *Summary) slowsOnlyStart() bool { return harm.TypeOf(s.Impact) == v1alpha1.ImpactSlowerStart }

// IsSlowedDown reports whether the CPU limit is too low for the running pods after their start.
func (s *Summary) IsSlowedDown() bool {
	if p := s.Problem(Throttling); p != nil && harm.TypeOf(p.Impact) == v1alpha1.ImpactSlowerStart {
		return false
	}
	return s.Finding != "" && s.Problem(LimitTooHigh) == nil && !s.IsResizedInPlace()
}

// Measurements returns the insights other than those about the delay, which is part of the impact.
func (s *Summary) Measurements() []string {
	var delays []string
	if w := s.Workload; w != nil {
		delays = append(delays, harm.Describe(w.Status.Impact))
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
	tier tier
	harm.Order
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
	case !harm.IsHarm(i):
		return Rank{unharmed, harm.Order{Impact: i}}
	case demoted:
		return Rank{notable, harm.Order{Impact: i}}
	}
	return Rank{harmed, harm.Order{Impact: i}}
}

// Compare orders ranks, the worst first.
func (r Rank) Compare(other Rank) int {
	return cmp.Or(cmp.Compare(other.tier, r.tier), r.Order.Compare(other.Order))
}

// NeedsAttention reports whether a row should stand out.
func (r Rank) NeedsAttention() bool { return r.tier != unharmed }

// worstRank returns the zero Rank, which is unharmed, if the list is empty.
func worstRank(all []Rank) Rank { return slices.MinFunc(append(all, Rank{}), Rank.Compare) }

// PastHarm returns the harm of the last day if the impact is a current cost that is no harm. Otherwise, it returns nil.
func (s *Summary) PastHarm() *v1alpha1.Impact {
	if harm.IsHarm(s.Peak) && !harm.IsHarm(s.Impact) {
		return s.Peak
	}
	return nil
}

// rank returns the position of the summary's row.
func (s *Summary) rank() Rank {
	if past := s.PastHarm(); past != nil {
		return rankOf(past, s.Unverified)
	}
	return s.rankProblems()
}

// rankProblems returns the rank of the most harmful problem.
func (s *Summary) rankProblems() Rank {
	var all []Rank
	for _, p := range s.Problems {
		// An application that crashes by itself must not hide the harm that a new limit would end.
		crashesByItself := harm.TypeOf(p.Impact) == v1alpha1.ImpactRestarts && !p.ByLimit && len(p.Recommendations) == 0
		all = append(all, rankOf(p.Impact, p.Unverified || crashesByItself))
	}
	for _, k := range s.otherHarm {
		all = append(all, rankOf(harm.OfFinding(k), k.Spec.Unverified))
	}

	r := worstRank(all)
	r.Urgency = leastUrgent - s.Main().urgencyOrder()
	r.ThrottlePercentage = ptr.Deref(s.ShownThrottling(), 0)
	return r
}

// RankOf returns the rank of a workload, including the findings that summaries leave out.
func RankOf(w *Workload) Rank {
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
			all = append(all, rankOf(harm.OfFinding(k), k.Spec.Unverified))
		}
	}

	return worstRank(all)
}
