package workload

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

// podsRefresh is the shortest time between two writes that only update the pods' measurements.
const podsRefresh = 5 * time.Minute

// Next returns the next version of a finding, or nil if there should be no object. It completes the input from the
// template. The second result is the limit change that has just got its first final measurement, or nil.
func Next(id ID, in verdict.Input, t Template) (*v1alpha1.WorkloadWhisper, *v1alpha1.WorkloadChange) {
	in.Now = in.Now.Truncate(time.Second) // Stored times have no fractions.
	in.Workload = id.Ref()
	in.Cluster = t.cluster()
	if t.read != nil {
		listed := t.read.Replicas.Pods
		if in.Replicas == nil {
			in.Replicas = verdict.ReplicasOf(listed)
		}
		readAlone := max(0, len(in.Replicas)-len(listed))
		in.Cluster.UnreadPods = max(0, in.Cluster.UnreadPods-int64(readAlone))
	}

	stored := verdict.WithoutFutureTimes(in.Previous, in.Now)
	in.Previous = stored.DeepCopy()
	measured := recordEffect(in.Previous, in) // A measured need replaces a step in the verdict.

	v := verdict.Decide(in)
	if v.Forget || (stored == nil && v.Basis.Finding == "") {
		return nil, nil
	}

	w := apply(id, in, t, v)
	if stored != nil && !isWorthStoring(stored, w, v, in.Now) {
		return stored, nil
	}

	if v.IsRenewed {
		w.Status.LastSeen = &metav1.Time{Time: in.Now}
	}
	return w, measured
}

// Advise returns the finding that a workload would have with the given evidence.
func Advise(id ID, o v1alpha1.Observation, t Template, now time.Time) *v1alpha1.WorkloadWhisper {
	o.Since = metav1.NewTime(now)
	v := verdict.Verdict{Basis: o, Impact: cmp.Or(o.Impact, harm.WithoutVerdict(id.Ref(), o.Finding, o.Evidence)), Severity: harm.Info}

	return apply(id, verdict.Input{Now: now}, t, v)
}

// apply returns a copy of the stored finding, or a new finding, with a verdict.
func apply(id ID, in verdict.Input, t Template, v verdict.Verdict) *v1alpha1.WorkloadWhisper {
	w := in.Previous.DeepCopy()
	if w == nil {
		w = id.newFinding()
		describeFinding(w, t, in, v) // A change of the limit is recorded with the evidence from before it.
	}

	// Record the change first, because describeFinding replaces the evidence about the old limit.
	if v.LimitCores != nil {
		recordLimitIfChanged(w, in, *v.LimitCores, v.Peaks)
	}
	if in.Previous != nil && v.Outcome.IsActive() {
		describeFinding(w, t, in, v)
	}

	setPhase(w, v, in.Now)
	if v.IsRenewed {
		w.Status.Observations = v.Observations
	}
	w.Status.TemplateLimitCores = v.TemplateCores
	w.Status.LimitCores = v.LimitCores
	w.Status.WorstReplica = v.WorstReplica
	w.Status.CurrentReplica = v.CurrentReplica
	w.Status.Peaks = v.Peaks
	if v.Outcome == verdict.Fixed {
		adviseAfterChange(w, t)
	}
	setColumns(w)

	return w
}

func (id ID) newFinding() *v1alpha1.WorkloadWhisper {
	return &v1alpha1.WorkloadWhisper{
		ObjectMeta: metav1.ObjectMeta{Namespace: id.Namespace, Name: id.ObjectName()},
		Spec: v1alpha1.WorkloadWhisperSpec{
			WorkloadKind:  owner.CanonicalKind(id.Kind),
			WorkloadName:  id.Name,
			ContainerName: id.Container,
		},
	}
}

// isWorthStoring lets measurements wait for the next renewal, unless users would act on them.
func isWorthStoring(stored, next *v1alpha1.WorkloadWhisper, v verdict.Verdict, now time.Time) bool {
	age := now.Sub(verdict.LastSeen(stored))
	switch {
	case hasOtherState(stored, next), hasOtherAdvice(&stored.Status, &next.Status), hasOtherHarm(stored, next):
		return true
	case v.IsLive && age >= podsRefresh && !equality.Semantic.DeepEqual(stored.Spec, next.Spec):
		return true
	}

	return v.IsRenewed && age >= verdict.RenewAfter
}

func hasOtherState(a, b *v1alpha1.WorkloadWhisper) bool {
	wasEdited := a.Status.ObservedGeneration != a.Generation && b.Status.Phase == v1alpha1.Active
	otherPhase := a.Status.Phase != b.Status.Phase || a.Status.Reason() != b.Status.Reason()
	otherProblem := a.Spec.Finding != b.Spec.Finding || a.Spec.Severity != b.Spec.Severity || a.Spec.Evidence.StartupOnly != b.Spec.Evidence.StartupOnly
	otherSender := a.Spec.Unverified != b.Spec.Unverified || a.Status.Reporter != b.Status.Reporter
	otherLimits := !ptr.Equal(a.Status.LimitCores, b.Status.LimitCores) || !ptr.Equal(a.Status.TemplateLimitCores, b.Status.TemplateLimitCores)
	otherRun := (a.Spec.Evidence.LastRunAt == nil) != (b.Spec.Evidence.LastRunAt == nil)
	otherChanges := !equality.Semantic.DeepEqual(a.Status.Changes, b.Status.Changes)

	return wasEdited || otherPhase || otherProblem || otherSender || otherLimits || otherRun || otherChanges
}

func hasOtherAdvice(a, b *v1alpha1.WorkloadWhisperStatus) bool {
	isSame := func(x, y v1alpha1.Recommendation) bool {
		x.Predicted = y.Predicted // It repeats the measured throttling.
		return equality.Semantic.DeepEqual(x, y)
	}
	sameRecommendations := slices.EqualFunc(cheaper.WithoutFixRecommendation(a.Recommendations), cheaper.WithoutFixRecommendation(b.Recommendations), isSame)

	return !sameRecommendations || a.Patch != b.Patch || a.Withheld != b.Withheld || !ptr.Equal(a.RequestWithoutLimitCores, b.RequestWithoutLimitCores)
}

func hasOtherHarm(a, b *v1alpha1.WorkloadWhisper) bool {
	was := harm.CurrentRow(a)
	is := harm.CurrentRow(b)

	otherImpact := harm.HasChanged(a.Status.Impact, b.Status.Impact) || harm.HasChanged(was.Impact, is.Impact)
	otherPods := was.AffectedReplicas != is.AffectedReplicas || was.Replicas != is.Replicas || was.MoreMayBeAffected != is.MoreMayBeAffected
	otherValues := harm.HasReplicaChanged(was, is) || !ptr.Equal(was.Restarts, is.Restarts) || was.NeededCPULimitCores != is.NeededCPULimitCores

	// While a pod has the problem, its own finding has its peak.
	otherPeaks := len(a.Status.Peaks) != len(b.Status.Peaks)
	if is.NeededCPULimitCores == 0 {
		otherPeaks = !equality.Semantic.DeepEqual(a.Status.Peaks, b.Status.Peaks)
	}

	return otherImpact || otherPods || otherValues || otherPeaks
}
