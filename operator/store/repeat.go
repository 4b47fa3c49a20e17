package store

import (
	"context"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// adviceLasts is how long repeated events keep a pod's recommendations. After that, the recommendations
// are checked against the cluster again, because a quota or a LimitRange may have changed.
const adviceLasts = time.Hour

// mergeRepeats implements backend. Most events only repeat that a problem lasts. If the cache is stale,
// the write fails with a conflict.
func (k *Kubernetes) mergeRepeats(ctx context.Context, id finding.Key, signals []event.Signal) (old, next *v1alpha1.KernelWhisper) {
	old = k.findCached(ctx, id)
	now := k.opts.Now().UTC()
	if old == nil || !acceptsRepeats(old, now) {
		return nil, nil
	}
	for _, s := range signals {
		if !k.isRepeatOf(old, s) {
			return nil, nil
		}
	}

	next = finding.MergeWhisper(old, old.Name, finding.Pod{UID: old.Spec.PodUID}, signals, now)
	if verdict.HasNews(old, next) || !haveSameActions(old, next) || !k.keepsTeam(ctx, next) {
		return nil, nil
	}

	// Keep what was adjusted to the cluster and to the other replicas.
	next.Status.Recommendations = old.Status.Recommendations
	next.Status.Columns.SetTo = old.Status.Columns.SetTo
	if finding.News(old, next) {
		return nil, nil
	}

	return old, next
}

// mergeRepeats implements backend. A directory has no server to spare.
func (*Directory) mergeRepeats(context.Context, finding.Key, []event.Signal) (old, next *v1alpha1.KernelWhisper) {
	return nil, nil
}

func (k *Kubernetes) findCached(ctx context.Context, id finding.Key) *v1alpha1.KernelWhisper {
	cache := k.cache.Load()
	if cache == nil {
		return nil
	}

	for _, name := range id.WhisperNames() {
		w := &v1alpha1.KernelWhisper{}
		if err := (*cache).Get(ctx, client.ObjectKey{Namespace: id.Namespace, Name: name}, w); err == nil && id.Is(w) {
			return w
		}
	}

	return nil
}

// acceptsRepeats reports whether a cached finding is complete, and its advice is recent. The cache omits
// the recording, which only an alert adds.
func acceptsRepeats(w *v1alpha1.KernelWhisper, now time.Time) bool {
	st := &w.Status
	onlyFromExporter := len(st.Sources) == 1 && w.Spec.Source == v1alpha1.SourceEBPF
	if !onlyFromExporter || finding.NeedsAnalysis(w) || st.FirstSeen == nil || st.LastSeen == nil {
		return false
	}
	if workload.WaitsForPods(w) {
		return false // The advice depends on the other findings of the node.
	}

	checksDue := now.Sub(st.FirstSeen.Time) / adviceLasts
	checksDone := st.LastSeen.Sub(st.FirstSeen.Time) / adviceLasts

	return checksDone == checksDue
}

// isRepeatOf reports whether a signal is known to come from the exporter of a finding's pod, and is about
// a lasting condition. A signal without a UID may be about a new pod with the same name.
func (k *Kubernetes) isRepeatOf(w *v1alpha1.KernelWhisper, s event.Signal) bool {
	isLasting := s.Type != event.TypeContainerRestart && s.Type != event.TypeSecurityEvent
	node, _ := k.nodes.Get(w.Spec.PodUID)
	mayReport := s.OnlyNode == "" || s.OnlyNode == node

	return s.Source == event.SourceEBPF && isLasting && mayReport && s.PodUID == w.Spec.PodUID && !finding.NeedsSpec(s)
}

// haveSameActions reports whether two versions of a finding lead to the same advice. The request that
// follows from the measured usage is no news, because it changes with every event.
func haveSameActions(old, next *v1alpha1.KernelWhisper) bool {
	return slices.EqualFunc(finding.Advise(old).Recommendations, finding.Advise(next).Recommendations, func(a, b v1alpha1.Recommendation) bool {
		sameValue := a.SuggestedValue == b.SuggestedValue || a.Action == advice.ReviewResourceRequests
		return a.Action == b.Action && a.Confidence == b.Confidence && a.Command == b.Command && sameValue
	})
}
