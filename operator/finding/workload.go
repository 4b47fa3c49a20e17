package finding

import (
	"cmp"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// PodLimit is a pod's finding with the higher CPU limit that its evidence supports.
type PodLimit struct {
	advice.Limit
	Whisper *v1alpha1.KernelWhisper
}

// PodLimits returns the exporters' active findings that recommend a higher limit for a container of a
// workload. They are sorted by their current limits and then by their recommended limits, the highest
// first.
func PodLimits(c Container, whispers []v1alpha1.KernelWhisper) (all []PodLimit) {
	for i := range whispers {
		w := &whispers[i]
		if NeedsAnalysis(w) || w.Spec.Evidence.Starting || ContainerIn(w) != c {
			continue
		}
		if l, ok := verdict.LimitOfPod(w); ok {
			all = append(all, PodLimit{l, w})
		}
	}

	modeledFirst := func(p PodLimit) int {
		if p.Modeled {
			return 0
		}
		return 1
	}

	slices.SortFunc(all, func(a, b PodLimit) int {
		return cmp.Or(
			cmp.Compare(b.Current, a.Current),
			cmp.Compare(b.Millicores, a.Millicores),
			modeledFirst(a)-modeledFirst(b),
			cmp.Compare(a.Whisper.Name, b.Whisper.Name),
		)
	})

	return all
}

// Wait returns how long the findings of pods must still last to become a finding about the workload.
//
// Deprecated: The stores apply this delay themselves.
func (r Retention) Wait(pods []PodLimit, now time.Time) time.Duration {
	if !r.Polled || len(pods) == 0 {
		return 0
	}
	return verdict.Wait(observePods(pods), now)
}

// FromPods completes a report about a workload from a result of [PodLimits], which must not be empty.
// The argument old is the workload's finding, or nil. FromPods also reports whether that finding
// lacks something that users would act on.
func FromPods(r workload.Report, pods []PodLimit, old *v1alpha1.WorkloadWhisper) (_ workload.Report, news bool) {
	o := observePods(pods)
	news = true
	if stored, _ := verdict.Basis(old); stored.Source == v1alpha1.ObservedByPods {
		o, news = verdict.SteadyPods(stored, o)
	}

	r.Firing = true
	r.Finding = o.Finding
	r.Started = cmp.Or(o.Since.Time, r.Started)
	r.Reporter = o.Reporter
	r.Confidence = o.Confidence
	r.Evidence = o.Evidence

	return r, news
}

func observePods(pods []PodLimit) v1alpha1.Observation {
	var all []v1alpha1.Observation
	for _, p := range pods {
		all = append(all, verdict.ObservePod(p.Whisper, p.Limit))
	}
	return verdict.MergePods(all)
}
