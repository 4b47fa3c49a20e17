package source

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// checkCommands plans a container's commands again for the cluster as it is now, and submits each as a dry run.
// The operator's commands are as old as the last report, and it makes no dry runs.
func (r LiveReader) checkCommands(ctx context.Context, w *Workload, cluster podtemplate.Workload) {
	w.cluster = cluster
	switch {
	case w.Unverified || w.Advice() == nil && w.Workload == nil:
	case w.AdvisesOnOnePod() && cluster.Unknown == nil: // The operator advises on the template only after a workload's first minutes.
		w.AdviseOnTemplate(workload.TemplateOf(cluster), time.Now())
	case w.Finding == summary.PodsThrottled:
		w.Recommendations = slices.Clone(w.Recommendations)
		r.checkPodsLimit(ctx, w)
	case w.OffersFinalLimit(), w.Workload != nil && w.Finding == string(w.Workload.Spec.Finding):
		w.checkWorkloadsAdvice()
	}

	for i := range w.Problems {
		r.checkProblem(ctx, w, &w.Problems[i])
	}

	if step, _ := w.RequestStep(); step == nil && w.Problem(summary.Waiting) == nil && cluster.Unknown == nil {
		w.KeepResize = workload.KeepResizedRequest(w.id(), cluster)
	}
}

func (w *Workload) id() change.Workload {
	return change.Workload{Kind: owner.CanonicalKind(w.Kind), Namespace: w.Namespace, Name: w.Name, Custom: w.cluster.Custom}
}

func (w *Workload) checkWorkloadsAdvice() {
	cluster, canCheck := w.clusterFor(w.Recommendations)
	if !canCheck {
		w.Recommendations = markUnchecked(w.Recommendations, cluster.Unknown)
		return
	}

	t := workload.TemplateOf(cluster)
	t.Starved = w.Problem(summary.Waiting) != nil
	t.ExclusiveCPUs = w.HasExclusiveCPUs()
	w.ReplaceAdvice(workload.Recheck(w.Workload, t))
}

// clusterFor returns the workload with which to plan stored recommendations again, and whether that is possible. If
// the user may not read an object, such as an autoscaler, the operator's check of that object has to do.
func (w *Workload) clusterFor(stored []v1alpha1.Recommendation) (_ podtemplate.Workload, canCheck bool) {
	cluster := w.cluster
	if cluster.Target == nil || cluster.Unknown == nil {
		return cluster, cluster.Target != nil
	}

	isUsable := func(r v1alpha1.Recommendation) bool {
		return cmp.Or(r.Command, r.SourceCommand, r.Referral) != ""
	}
	if !slices.ContainsFunc(stored, isUsable) {
		return cluster, false
	}

	cluster.Unknown = nil
	cluster.DryRun = func(changes ...change.Change) podtemplate.Outcome {
		outcome := w.cluster.DryRun(changes...)
		outcome.Unchecked = cmp.Or(outcome.Unchecked, podtemplate.NotChecked(w.cluster.Unknown))
		return outcome
	}
	return cluster, true
}

// markUnchecked returns recommendations that say why they could not be checked. why may be nil.
func markUnchecked(all []v1alpha1.Recommendation, why error) []v1alpha1.Recommendation {
	why = cmp.Or(why, errors.New("kernel-gossip did not find the container"))
	all = slices.Clone(all)
	for i := range all {
		r := &all[i]
		if r.Referral != "" { // It would send the user to show again.
			r.Warnings = strings.Replace(r.Warnings, r.Referral, change.Unchecked(why), 1)
			r.Reason = strings.Replace(r.Reason, r.Referral, change.Unchecked(why), 1)
			r.Referral = ""
		}
		if r.Command != "" && !errors.Is(why, podtemplate.ErrGone) { // Without its object, the command fails harmlessly.
			finding.AddWarning(r, podtemplate.NotChecked(why))
		}
	}
	return all
}

// checkPodsLimit checks the command that resizes one pod to the recommended limit.
func (r LiveReader) checkPodsLimit(ctx context.Context, w *Workload) {
	k := w.AdvisedPod()
	stored := v1alpha1.ForCPULimit(w.Recommendations)
	if k == nil || stored == nil || cmp.Or(stored.Command, stored.Referral) == "" {
		return
	}

	pod, err := r.readResizable(ctx, w.cluster.Running, k.Namespace, k.Spec.PodName, k.Spec.ContainerName)
	unchecked := v1alpha1.ForCPULimit(finding.Advise(k).Recommendations) // The stored text has the notes of the operator's check.
	if err != nil || unchecked == nil {
		w.Recommendations = markUnchecked(w.Recommendations, err)
		return
	}

	finding.CheckResizeCommand(unchecked, pod)
	*stored = *unchecked
	w.SetTo = stored.SuggestedValue
}

// checkProblem checks the command for a container that waits for a CPU, or that needs more memory.
func (r LiveReader) checkProblem(ctx context.Context, w *Workload, p *summary.Problem) {
	k := p.WorstPod()
	if k == nil || p.Unverified {
		return
	}

	p.Recommendations = slices.Clone(p.Recommendations)
	for i, stored := range p.Recommendations {
		value, err := resource.ParseQuantity(stored.SuggestedValue)
		if err != nil {
			continue
		}

		switch stored.Action {
		case advice.RaiseCPURequest:
			pod, err := r.readResizable(ctx, w.cluster.Running, k.Namespace, k.Spec.PodName, k.Spec.ContainerName)
			cluster, _ := w.clusterFor(p.Recommendations)
			if err := cmp.Or(err, cluster.Unknown); err != nil {
				p.Recommendations = markUnchecked(p.Recommendations, err)
				return
			}
			p.Recommendations[i] = workload.WaitingPod{Pod: pod, Workload: w.id(), Cluster: cluster}.RecommendRequest(value.MilliValue())
		case advice.IncreaseMemoryLimits:
			cluster, canCheck := w.clusterFor(p.Recommendations)
			if !canCheck {
				p.Recommendations = markUnchecked(p.Recommendations, cluster.Unknown)
				return
			}
			for _, unchecked := range finding.Advise(k).Recommendations {
				if unchecked.Action == stored.Action {
					workload.AddMemoryCommand(&unchecked, w.id(), cluster)
					p.Recommendations[i] = unchecked
				}
			}
		}
	}
}

// CheckResize checks the command that resizes the pod of an answer about a time range, if the answer has that command.
func (r LiveReader) CheckResize(ctx context.Context, a *why.Answer) {
	resize := v1alpha1.ForCPULimit(a.Recommendations)
	if resize == nil || resize.Command == "" || resize.Effect != "" || a.Pod == "" { // A checked command has an effect.
		return
	}

	container := a.Container
	if a.PodLimit != nil {
		container = ""
	}

	pod, err := r.readResizable(ctx, nil, a.Namespace, a.Pod, container)
	if err != nil {
		a.Recommendations = markUnchecked(a.Recommendations, err)
		return
	}
	finding.CheckResizeCommand(resize, pod)
}

// readResizable returns a container of a pod. It reads the pod only if known does not have it.
func (r LiveReader) readResizable(ctx context.Context, known []*corev1.Pod, namespace, name, container string) (podtemplate.Resizable, error) {
	pod := &corev1.Pod{}
	if i := slices.IndexFunc(known, func(p *corev1.Pod) bool { return p.Name == name }); i >= 0 {
		pod = known[i]
	} else if err := r.api.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, pod); apierrors.IsNotFound(err) {
		return podtemplate.Resizable{}, podtemplate.ErrGone
	} else if err != nil {
		return podtemplate.Resizable{}, errors.New("kernel-gossip failed to read the pod")
	}

	if container != "" && admission.Container(&pod.Spec, container) == nil {
		return podtemplate.Resizable{}, errors.New("the pod has no such container")
	}
	return r.templates.ReadPod(ctx, pod, container), nil
}
