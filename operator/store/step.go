package store

import (
	"context"
	"errors"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/internal/setting"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// UseBudgets sets the function that returns a workload's throttling budget as setting.ParseBudget does. Call
// UseBudgets before the first report.
func (k *Kubernetes) UseBudgets(budgetOf func(context.Context, owner.Ref) string) {
	k.budgetOf = budgetOf
}

// readBudget returns the percentage of throttled periods that a workload accepts, which is 0 if it is unknown or off.
func (s *storage) readBudget(ctx context.Context, workload owner.Ref) (percentage float64, isOff bool) {
	if s.budgetOf == nil {
		return 0, false
	}

	budget := s.budgetOf(ctx, workload)
	share, _ := strconv.ParseFloat(budget, 64)
	return 100 * share, budget == setting.BudgetOff
}

// UseLatencySensitivity is like UseBudgets for the function that reports whether a workload is latency-sensitive.
func (k *Kubernetes) UseLatencySensitivity(isSensitive func(ctx context.Context, workload owner.Ref, container string) bool) {
	k.isSensitive = isSensitive
}

// addRequestStep replaces the general advice with advice on the CPU request, for a container that waits
// for a CPU while other pods run. The general advice applies if the pod or its workload can't be read.
func (k *Kubernetes) addRequestStep(ctx context.Context, w *v1alpha1.KernelWhisper) {
	p, err := k.readWaitingPod(ctx, w)
	if err == nil {
		w.Status.Recommendations = []v1alpha1.Recommendation{workload.RequestStep(w, p)}
		return
	}

	isGone := client.IgnoreNotFound(err) == nil || errors.Is(err, podtemplate.ErrGone)
	if !isGone {
		k.opts.Logger.WarnContext(ctx, "Failed to read a waiting pod or its workload; the finding has no CPU request",
			"namespace", w.Namespace, "pod", w.Spec.PodName, "err", err)
	}
	w.Status.Recommendations = finding.Advise(w).Recommendations
}

// readWaitingPod reads what is needed to recommend a CPU request for the container of a finding.
func (k *Kubernetes) readWaitingPod(ctx context.Context, w *v1alpha1.KernelWhisper) (p workload.WaitingPod, err error) {
	pod := &corev1.Pod{}
	if err := k.client.Get(ctx, client.ObjectKey{Namespace: w.Namespace, Name: w.Spec.PodName}, pod); err != nil {
		return p, err
	}
	if admission.Container(&pod.Spec, w.Spec.ContainerName) == nil {
		return p, errors.New("the pod has no such container")
	}

	podOwner := owner.Of(pod)
	p.Pod = k.templates.ReadPod(ctx, pod, w.Spec.ContainerName)
	p.Workload = change.Workload{Kind: podOwner.Kind, Namespace: w.Namespace, Name: podOwner.Name}
	_, p.BudgetOff = k.readBudget(ctx, podOwner.In(w.Namespace))
	p.WaitingWorkloads = k.countWaitingWorkloads(ctx, w)
	const unknownReplicas = 0
	p.Cluster, err = k.templates.Read(ctx, p.Workload, w.Spec.ContainerName, unknownReplicas)
	return p, err
}

// countWaitingWorkloads counts the workloads that wait for other pods on the node of w, including its own.
func (k *Kubernetes) countWaitingWorkloads(ctx context.Context, w *v1alpha1.KernelWhisper) int {
	all := map[owner.Ref]bool{w.Ref(): true}
	whispers, _ := k.listWhispers(ctx, v1alpha1.KernelWhisperKind, "") // The next report corrects a count from an incomplete cache.
	for _, o := range whispers {
		other, ok := o.(*v1alpha1.KernelWhisper)
		onSameNode := ok && w.Spec.NodeName != "" && other.Spec.NodeName == w.Spec.NodeName
		if onSameNode && workload.WaitsForPods(other) {
			all[other.Ref()] = true
		}
	}
	return len(all)
}
