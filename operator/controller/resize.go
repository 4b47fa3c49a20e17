package controller

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/internal/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/resize"
)

// resize manages the CPU limit of the finding's container if the pod opts in. It returns when to
// check again, and whether it wrote the finding.
//
// Each step is recorded before it is applied, so that the operator can resume the step after a
// restart.
func (r *reconciler) resize(ctx context.Context, w *v1alpha1.KernelWhisper, now time.Time) (again time.Duration, wrote bool, err error) {
	s := w.Status.Resize
	underWay := s != nil && slices.Contains([]resize.Phase{resize.Applying, resize.Applied, resize.RollingBack}, resize.Phase(s.Phase))
	if r.Resize == nil || w.Spec.SignalType != "cpu_throttle" || w.Spec.ContainerName == "" || w.Spec.PodUID == "" ||
		w.Status.Phase != v1alpha1.Active && !underWay {
		return 0, false, nil
	}
	pod := &corev1.Pod{}
	if err := r.api.Get(ctx, client.ObjectKey{Namespace: w.Namespace, Name: w.Spec.PodName}, pod); err != nil {
		return 0, false, client.IgnoreNotFound(err)
	}
	if string(pod.UID) != w.Spec.PodUID || !pod.DeletionTimestamp.IsZero() {
		return 0, false, nil
	}
	in, err := r.input(ctx, w, pod, now)
	if err != nil {
		return 0, false, err
	}
	d := resize.Decide(*r.Resize, in)
	switch d.Do {
	case resize.Raise:
		if in.Last == nil || in.Last.Phase != resize.Applying {
			w.Status.Resize = &v1alpha1.Resize{
				At: metav1.NewTime(now.UTC().Truncate(time.Second)), From: milli(in.Container.Milli), To: milli(d.Milli), BeforeRatio: in.Ratio,
			}
		}
		return 0, true, r.step(ctx, w, pod, d, resize.Applying, resize.Applied)
	case resize.RollBack:
		return 0, true, r.step(ctx, w, pod, d, resize.RollingBack, resize.RolledBack)
	case resize.Settle:
		return 0, true, r.settle(ctx, w, d)
	case resize.Wait:
	}
	if !condition(w, d, now) {
		return d.Again, false, nil
	}
	return d.Again, true, r.Store.ApplyStatus(ctx, w)
}

// input collects what resize.Decide needs to know about the finding's container.
func (r *reconciler) input(ctx context.Context, w *v1alpha1.KernelWhisper, pod *corev1.Pod, now time.Time) (resize.Input, error) {
	e := &w.Spec.Evidence
	in := resize.Input{
		Now: now, Pod: pod.Annotations, Mirror: pod.Annotations[corev1.MirrorPodAnnotationKey] != "",
		Active: w.Status.Phase == v1alpha1.Active, Verified: w.Status.Reporter != "",
		Detected: ptr.Deref(w.Spec.DetectedAt, metav1.Time{}).Time, LimitCores: ptr.Deref(e.CPULimitCores, 0),
	}
	ns := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Namespace"}}
	if err := r.api.Get(ctx, client.ObjectKey{Name: w.Namespace}, ns); err != nil {
		return in, fmt.Errorf("reading the annotations of namespace %s: %w", w.Namespace, err)
	}
	in.Namespace = ns.Annotations
	if c, _ := finding.ContainerOf(pod, w.Spec.ContainerName); c != nil {
		in.Container = &resize.Container{Milli: c.Resources.Limits.Cpu().MilliValue(), Restarts: finding.RestartsOnResize(c), Guaranteed: pod.Status.QOSClass == corev1.PodQOSGuaranteed}
	}
	for _, c := range pod.Status.Conditions {
		switch {
		case c.Status != corev1.ConditionTrue:
		case c.Type == corev1.PodResizePending && c.Reason == corev1.PodReasonInfeasible:
			in.Pending = resize.Infeasible
		case c.Type == corev1.PodResizePending || c.Type == corev1.PodResizeInProgress:
			in.Pending = cmp.Or(in.Pending, resize.UnderWay)
		}
	}
	if p := e.Prediction; p != nil {
		in.Ratio = p.ThrottleRatio
		if d, ok := w.Status.Decision(); ok {
			x := v1alpha1.ForCPULimit(w.Status.Recommendations)
			if x.Action == advice.IncreaseCPULimits && p.Outcome == "predicted" || x.Action == advice.RaiseAndRemeasure {
				in.Modelled, in.Target, in.Sure = true, d.Millicores, x.Confidence == "high" || x.Confidence == "medium"
			}
		}
	}
	for _, c := range w.Status.LimitChanges {
		in.Changes = append(in.Changes, resize.Change{At: c.ObservedAt.Time, Cores: c.LimitCores, Measured: c.MeasuredRatio})
	}
	if e.ThrottlePercentage != nil && e.PeriodSeconds != nil {
		began := in.Detected.Add(-time.Duration(*e.PeriodSeconds * float64(time.Second)))
		in.Changes = append(in.Changes, resize.Change{At: began, Cores: in.LimitCores, Measured: *e.ThrottlePercentage / 100})
	}
	if c := meta.FindStatusCondition(w.Status.Conditions, v1alpha1.ConditionActive); c != nil && c.Reason == v1alpha1.ReasonRecovered {
		for _, s := range w.Status.Sources { // ResolvedAt is too coarse, because it has only whole seconds.
			if s.ObservedAt.After(in.Ended) {
				in.Ended = s.ObservedAt.Time
			}
		}
	}
	if in.Active && resize.Wanted(in.Pod, in.Namespace) {
		if err := r.workload(ctx, w, pod, &in); err != nil {
			return in, err
		}
		if err := r.replicas(ctx, w, pod, &in); err != nil {
			return in, err
		}
	}
	if s := w.Status.Resize; s != nil {
		from, err1 := resource.ParseQuantity(s.From)
		to, err2 := resource.ParseQuantity(s.To)
		if err1 == nil && err2 == nil {
			in.Last = &resize.State{Phase: resize.Phase(s.Phase), At: s.At.Time, From: from.MilliValue(), To: to.MilliValue(), Before: s.BeforeRatio}
		}
	}
	return in, nil
}

// workload replaces the pod's recommended limit with the workload's recommended limit, so that all
// replicas get the same limit. It does nothing if the pod's limit is already that high.
func (r *reconciler) workload(ctx context.Context, w *v1alpha1.KernelWhisper, pod *corev1.Pod, in *resize.Input) error {
	list := &v1alpha1.WorkloadWhisperList{}
	if err := r.client.List(ctx, list, client.InNamespace(w.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("listing WorkloadWhispers of %s: %w", w.Namespace, err)
	}
	for i := range list.Items {
		x := &list.Items[i]
		if x.Spec.ContainerName != w.Spec.ContainerName || !ownedBy(pod, x) || w.Spec.Evidence.ThrottlePercentage == nil {
			continue
		}
		if d, ok := verdict.LimitForResizing(x); ok && in.Container != nil && d.Millicores > in.Container.Milli {
			in.Modelled, in.Sure, in.Target = true, true, d.Millicores
			in.Ratio = *w.Spec.Evidence.ThrottlePercentage / 100
		}
	}
	return nil
}

// ownedBy reports whether a pod is a replica of the workload.
func ownedBy(pod *corev1.Pod, w *v1alpha1.WorkloadWhisper) bool {
	return owner.Of(pod) == owner.Workload{Name: w.Spec.WorkloadName, Kind: w.Spec.WorkloadKind}
}

// replicas records in the input whether another pod of the same workload is being resized or was
// rolled back.
func (r *reconciler) replicas(ctx context.Context, w *v1alpha1.KernelWhisper, pod *corev1.Pod, in *resize.Input) error {
	owner := metav1.GetControllerOf(pod)
	if owner == nil {
		return nil
	}
	list := &v1alpha1.KernelWhisperList{}
	if err := r.client.List(ctx, list, client.InNamespace(w.Namespace)); err != nil {
		return fmt.Errorf("listing KernelWhispers of %s: %w", w.Namespace, err)
	}
	for i := range list.Items {
		x := &list.Items[i]
		if x.Name == w.Name || x.Spec.ContainerName != w.Spec.ContainerName || x.Status.Resize == nil {
			continue
		}
		phase := resize.Phase(x.Status.Resize.Phase)
		if !slices.Contains([]resize.Phase{resize.Applying, resize.Applied, resize.RollingBack, resize.RolledBack}, phase) {
			continue
		}
		m := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}}
		if err := r.api.Get(ctx, client.ObjectKey{Namespace: w.Namespace, Name: x.Spec.PodName}, m); apierrors.IsNotFound(err) {
			continue
		} else if err != nil {
			return fmt.Errorf("reading pod %s/%s: %w", w.Namespace, x.Spec.PodName, err)
		}
		if other := metav1.GetControllerOf(m); other == nil || other.UID != owner.UID {
			continue
		}
		if phase == resize.RolledBack {
			in.Failed = x.Spec.PodName
		} else {
			in.Trying = x.Spec.PodName
		}
	}
	return nil
}

// step records a step, applies it, and records the result.
func (r *reconciler) step(ctx context.Context, w *v1alpha1.KernelWhisper, pod *corev1.Pod, d resize.Decision, doing, done resize.Phase) error {
	if w.Status.Resize.Phase != string(doing) {
		w.Status.Resize.Phase = string(doing)
		condition(w, d, r.now())
		if err := r.Store.ApplyStatus(ctx, w); err != nil {
			return err
		}
	}
	err := r.setLimit(ctx, pod, w.Spec.ContainerName, d.Milli)
	switch {
	case err == nil:
	case doing == resize.Applying && errors.Is(err, errSideEffect):
		done = resize.Refused
		d.Message = fmt.Sprintf("the change to %s was not made, because %v", milli(d.Milli), err)
	case doing == resize.Applying && (apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) || apierrors.IsNotFound(err)):
		// The cause may be RBAC, a quota, a LimitRange, or a Kubernetes version before 1.33.
		done = resize.Refused
		d.Message = fmt.Sprintf("the change to %s was rejected: %v", milli(d.Milli), err)
	default: // a rollback is retried until it succeeds or the pod is deleted
		return fmt.Errorf("setting the CPU limit of %s in pod %s/%s to %s: %w", w.Spec.ContainerName, w.Namespace, w.Spec.PodName, milli(d.Milli), err)
	}
	d.Phase, d.Reason = done, string(done)
	return r.settle(ctx, w, d)
}

// settle records a resize's new phase in the status, and reports the phase in a metric and an
// Event.
func (r *reconciler) settle(ctx context.Context, w *v1alpha1.KernelWhisper, d resize.Decision) error {
	w.Status.Resize.Phase = string(d.Phase)
	condition(w, d, r.now())
	if err := r.Store.ApplyStatus(ctx, w); err != nil {
		return err
	}
	r.Metrics.Resized(d.Phase)
	r.Recorder.Resized(ctx, w, d.Phase, cmp.Or(d.Message, string(d.Phase)))
	return nil
}

// setLimit sets a container's CPU limit in place, unless the pod changed after it was read.
func (r *reconciler) setLimit(ctx context.Context, pod *corev1.Pod, container string, limit int64) error {
	c, sidecar := finding.ContainerOf(pod, container)
	patch := advice.ResizePatch(container, limit, advice.Resources{
		Guaranteed: pod.Status.QOSClass == corev1.PodQOSGuaranteed, RequestMilli: c.Resources.Requests.Cpu().MilliValue(), Sidecar: sidecar,
	})
	patch["metadata"] = map[string]any{"uid": pod.UID, "resourceVersion": pod.ResourceVersion}
	body, err := json.Marshal(patch)
	if err != nil {
		return fmt.Errorf("writing the patch of container %s: %w", container, err)
	}
	return r.patchExactly(ctx, pod, body)
}

// condition stores the decision in the Resized condition, and reports whether the condition
// changed. The condition is True while the container has a limit that the operator set.
func condition(w *v1alpha1.KernelWhisper, d resize.Decision, now time.Time) bool {
	if d.Reason == "" {
		return false
	}
	status := metav1.ConditionFalse
	if s := w.Status.Resize; s != nil && slices.Contains([]resize.Phase{resize.Applied, resize.Kept, resize.Unverified}, resize.Phase(s.Phase)) {
		status = metav1.ConditionTrue
	}
	return w.Status.SetCondition(v1alpha1.ConditionResized, status, d.Reason, d.Message, now)
}

func milli(n int64) string { return fmt.Sprintf("%dm", n) }
