package store

import (
	"context"
	"errors"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// podFindings is what the findings of a workload's pods say about one container.
type podFindings struct {
	// unread is true until the cache of findings is ready. The report is then empty.
	unread bool
	report workload.Report
	// kind is the workload's kind as Kubernetes spells it, if a pod was read.
	kind string
	// running is true if the pod of the report runs.
	running bool

	throttled, starved bool
}

// retryAfter returns when to read the findings again, or 0 if they were read.
func (p podFindings) retryAfter() time.Duration {
	if p.unread {
		return time.Second
	}
	return 0
}

// readPods summarizes the findings of a workload's pods as one report about a container. It uses only the
// pods' own evidence, and never the limit that was copied from the workload. The argument old is the
// workload's finding, or nil.
func (s *storage) readPods(ctx context.Context, c finding.Container, old *v1alpha1.WorkloadWhisper) (podFindings, error) {
	found := podFindings{report: emptyReport(c)}
	whispers, err := s.podFindingsOf(ctx, c.Workload)
	if errors.Is(err, ErrNotRead) {
		found.unread = true
		return found, nil
	}
	if err != nil {
		return found, err
	}

	for i := range whispers {
		w := &whispers[i]
		if showsWaiting(w, c) {
			found.starved = true
		}
		if finding.IsReplica(w) && finding.ContainerIn(w) == c && w.Spec.Severity != advice.Info {
			found.throttled = true
		}
	}

	// The spec and the status of a finding are written one after the other. In between, the report must be
	// firing, because it would otherwise withdraw what the pods reported earlier.
	isBeingWritten := func(w v1alpha1.KernelWhisper) bool { return finding.NeedsAnalysis(&w) }
	found.report.FromPods = true
	found.report.Firing = slices.ContainsFunc(whispers, isBeingWritten)

	// The first pod determines the recommended limit, so drop pods until the backend confirms one. The
	// kind is empty for an unconfirmed pod, such as a pod that was deleted or resized.
	for limits := finding.PodLimits(c, whispers); len(limits) > 0; limits = limits[1:] {
		found.kind, found.running, err = s.backend.confirmPod(ctx, c, limits[0], old)
		if err != nil {
			return found, err
		}
		if found.kind != "" {
			found.report, _ = finding.FromPods(found.report, limits, nil)
			break
		}
	}

	return found, nil
}

// showsWaiting reports whether w shows that the container is waiting for a CPU. An empty container name
// stands for the whole pod, and so matches any container.
func showsWaiting(w *v1alpha1.KernelWhisper, c finding.Container) bool {
	concerns := w.Spec.ContainerName == c.Name || w.Spec.ContainerName == "" || c.Name == ""
	return concerns && w.Spec.SignalType == event.TypeCPUStarvation && w.Status.Phase == v1alpha1.Active
}

// confirmPod returns the kind of a pod's workload, or "" if the pod is gone, belongs to another workload,
// or no longer has the limit in its finding. Reading the pod also keeps an exporter from reporting on a
// workload that has no pod on its node.
func (k *Kubernetes) confirmPod(ctx context.Context, c finding.Container, p finding.PodLimit, _ *v1alpha1.WorkloadWhisper) (kind string, running bool, err error) {
	pod := &corev1.Pod{}
	if err := k.client.Get(ctx, client.ObjectKey{Namespace: p.Whisper.Namespace, Name: p.Whisper.Spec.PodName}, pod); err != nil {
		return "", false, client.IgnoreNotFound(err)
	}

	podOwner := owner.Of(pod)
	belongs := podOwner.In(pod.Namespace) == c.Workload && !c.Workload.IsPod() && pod.DeletionTimestamp.IsZero()
	if !belongs || !event.SameLimit(podtemplate.CPULimitOf(pod, c.Name), p.Current) {
		return "", false, nil
	}

	return podOwner.Kind, podtemplate.IsRunning(pod), nil
}

// confirmPod implements backend. A directory can't read pods, so they only join an existing finding.
func (*Directory) confirmPod(_ context.Context, _ finding.Container, _ finding.PodLimit, old *v1alpha1.WorkloadWhisper) (kind string, running bool, err error) {
	if old == nil {
		return "", false, nil
	}
	return old.Spec.WorkloadKind, false, nil
}

func (s *storage) podFindingsOf(ctx context.Context, of owner.Ref) (found []v1alpha1.KernelWhisper, err error) {
	all, err := s.backend.listWhispers(ctx, v1alpha1.KernelWhisperKind, of.Namespace)
	for _, o := range all {
		if w, ok := o.(*v1alpha1.KernelWhisper); ok && w.Ref() == of {
			found = append(found, *w)
		}
	}
	return found, err
}
