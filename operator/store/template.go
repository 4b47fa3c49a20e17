package store

import (
	"cmp"
	"context"
	"errors"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// readCluster returns the configuration and the pods of a workload. The argument old may be nil.
func (s *storage) readCluster(ctx context.Context, id workload.ID, old *v1alpha1.WorkloadWhisper, week *verdict.Week) (workload.Template, []podtemplate.Pod, error) {
	count := ptr.Deref(week, verdict.Week{}).Evidence.Replicas
	if old != nil {
		count = cmp.Or(count, old.Spec.Evidence.Replicas)
	}

	parent := change.Workload{Kind: owner.CanonicalKind(id.Kind), Namespace: id.Namespace, Name: id.Name}
	w, err := s.backend.readWorkload(ctx, parent, id.Container, ptr.Deref(count, 0))
	if err != nil && !errors.Is(err, podtemplate.ErrGone) {
		return workload.Template{}, nil, err
	}

	t := workload.TemplateOf(w)
	t.MemoryFloorBytes = s.opts.MemoryFloorBytes

	return t, w.Replicas.Pods, nil
}

func (k *Kubernetes) readWorkload(ctx context.Context, id change.Workload, container string, replicas int64) (podtemplate.Workload, error) {
	return k.templates.Read(ctx, id, container, replicas)
}

func (*Directory) readWorkload(_ context.Context, id change.Workload, _ string, replicas int64) (podtemplate.Workload, error) {
	return podtemplate.Workload{
		Rollout: podtemplate.Rollout{Kind: id.Kind, Replicas: max(1, replicas)},
		Unknown: errors.New("the operator runs without access to the cluster"),
	}, nil
}

// recommendsResources reports whether the advice on a signal must be checked against the pod's spec.
func recommendsResources(s event.Signal) bool {
	aboutCPUOrMemory := s.CPU != nil || s.Type == event.TypeMemoryPressure
	aboutContainer := s.ContainerName != "" && aboutCPUOrMemory
	aboutPodLimit := s.CPU != nil && s.CPU.PodLimit != nil

	return aboutContainer || aboutPodLimit
}

// CheckAdvice adjusts a finding's recommendations to the pod's actual configuration in the cluster.
func (k *Kubernetes) CheckAdvice(ctx context.Context, w *v1alpha1.KernelWhisper) {
	k.checkAdvice(ctx, w, nil)
}

// checkAdvice is like CheckAdvice. The argument pod is the finding's pod, or nil if it was not read.
func (k *Kubernetes) checkAdvice(ctx context.Context, w *v1alpha1.KernelWhisper, pod *corev1.Pod) {
	if workload.WaitsForPods(w) {
		k.addRequestStep(ctx, w)
		return
	}
	if pod != nil && w.Spec.SignalType == event.TypeMemoryPressure {
		k.addMemoryCommand(ctx, w, pod)
		finding.KeepMemoryRequest(w, pod)
	}
	if finding.HasResizeCommand(w) {
		k.checkResizeCommand(ctx, w, pod)
	}
}

// checkResizeCommand adjusts a finding's resize command to the cluster, or removes the command if
// the check fails. If pod is nil, the pod is read first.
func (k *Kubernetes) checkResizeCommand(ctx context.Context, w *v1alpha1.KernelWhisper, pod *corev1.Pod) {
	if pod == nil {
		pod = &corev1.Pod{}
		err := k.client.Get(ctx, client.ObjectKey{Namespace: w.Namespace, Name: w.Spec.PodName}, pod)
		switch {
		case apierrors.IsNotFound(err):
			return
		case err != nil:
			k.opts.Logger.WarnContext(ctx, "Failed to read pod; its recommendation has no command",
				"namespace", w.Namespace, "pod", w.Spec.PodName, "err", err)
			finding.WithholdResizeCommand(w, errors.New("kernel-gossip failed to read the pod"))
			return
		}
	}

	if admission.ResourcesOf(&pod.Spec, w.Spec.ContainerName) == nil && w.Spec.ContainerName != "" {
		finding.WithholdResizeCommand(w, errors.New("the pod has no such container"))
		return
	}

	r := v1alpha1.ForCPULimit(w.Status.Recommendations)
	finding.CheckResizeCommand(r, k.templates.ReadPod(ctx, pod, w.Spec.ContainerName))
	w.Status.Columns.SetTo = r.SuggestedValue
}

// UseServerVersion sets the function that reads the version of Kubernetes. The version determines
// whether a pod can be resized. Call UseServerVersion before the first report.
func (k *Kubernetes) UseServerVersion(read func(context.Context) (gitVersion string, err error)) {
	k.templates.ReadVersion = read
}

// checkAdvice does nothing, because a directory has no access to pods.
func (*Directory) checkAdvice(context.Context, *v1alpha1.KernelWhisper, *corev1.Pod) {}
