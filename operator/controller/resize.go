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
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/resize"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

// resizeContainer manages the CPU limit of the finding's container if the pod opts in. It returns when to
// check again, and whether it wrote the finding.
//
// Each step is recorded before it is applied, so that the operator can resume the step after a
// restart.
func (r *reconciler) resizeContainer(ctx context.Context, w *v1alpha1.KernelWhisper, now time.Time) (requeueAfter time.Duration, wrote bool, err error) {
	aboutThrottledContainer := w.Spec.SignalType == "cpu_throttle" && w.Spec.ContainerName != "" && w.Spec.PodUID != ""
	resizeInProgress := hasResizePhase(w, resize.Applying, resize.Applied, resize.RollingBack)
	nothingLeftToDo := w.Status.Phase != v1alpha1.Active && !resizeInProgress
	if r.Resize == nil || !aboutThrottledContainer || nothingLeftToDo {
		return 0, false, nil
	}

	pod := &corev1.Pod{}
	if err := r.api.Get(ctx, client.ObjectKey{Namespace: w.Namespace, Name: w.Spec.PodName}, pod); err != nil {
		return 0, false, client.IgnoreNotFound(err)
	}
	if string(pod.UID) != w.Spec.PodUID || !pod.DeletionTimestamp.IsZero() {
		return 0, false, nil
	}

	in, err := r.readResizeInput(ctx, w, pod, now)
	if err != nil {
		return 0, false, err
	}

	decision := resize.Decide(*r.Resize, in)
	switch decision.Do {
	case resize.Raise:
		if in.Last == nil || in.Last.Phase != resize.Applying { // A resumed step keeps its record.
			w.Status.Resize = &v1alpha1.Resize{
				At:          metav1.NewTime(now.UTC().Truncate(time.Second)),
				From:        formatMillicores(in.Container.Milli),
				To:          formatMillicores(decision.Milli),
				BeforeRatio: in.Ratio,
			}
		}
		return 0, true, r.applyStep(ctx, w, pod, decision, resize.Applying, resize.Applied)
	case resize.RollBack:
		return 0, true, r.applyStep(ctx, w, pod, decision, resize.RollingBack, resize.RolledBack)
	case resize.Settle:
		return 0, true, r.settleStep(ctx, w, decision)
	case resize.Wait:
	}

	changed := setResizedCondition(w, decision, now)
	if !changed {
		return decision.Again, false, nil
	}

	return decision.Again, true, r.Store.ApplyStatus(ctx, w)
}

// readResizeInput collects what resize.Decide needs to know about the finding's container.
func (r *reconciler) readResizeInput(ctx context.Context, w *v1alpha1.KernelWhisper, pod *corev1.Pod, now time.Time) (resize.Input, error) {
	in := resize.Input{
		Now:        now,
		Pod:        pod.Annotations,
		Mirror:     pod.Annotations[corev1.MirrorPodAnnotationKey] != "",
		Active:     w.Status.Phase == v1alpha1.Active,
		IsLight:    w.Spec.Evidence.IsLight,
		Verified:   w.Status.Reporter == r.Exporter,
		Detected:   ptr.Deref(w.Spec.DetectedAt, metav1.Time{}).Time,
		LimitCores: ptr.Deref(w.Spec.Evidence.CPULimitCores, 0),
		Pending:    pendingResizeOf(pod),
		Ended:      recoveredAt(w),
		Last:       lastStepOf(w),
	}

	ns := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Namespace"}}
	if err := r.api.Get(ctx, client.ObjectKey{Name: w.Namespace}, ns); err != nil {
		return in, fmt.Errorf("reading the annotations of namespace %s: %w", w.Namespace, err)
	}
	in.Namespace = ns.Annotations

	if c, _ := finding.ContainerOf(pod, w.Spec.ContainerName); c != nil {
		in.Container = &resize.Container{
			Milli:      c.Resources.Limits.Cpu().MilliValue(),
			Restarts:   podtemplate.RestartsOnResize(c, corev1.ResourceCPU),
			Guaranteed: pod.Status.QOSClass == corev1.PodQOSGuaranteed,
		}
	}
	addPodTarget(w, &in)
	addMeasurements(w, &in)

	if in.Active && resize.Wanted(in.Pod, in.Namespace) {
		if err := r.addWorkloadTarget(ctx, w, pod, &in); err != nil {
			return in, err
		}
		if err := r.addOtherReplicas(ctx, w, pod, &in); err != nil {
			return in, err
		}
	}

	return in, nil
}

// hasResizePhase reports whether the finding's last resize is in one of the phases.
func hasResizePhase(w *v1alpha1.KernelWhisper, phases ...resize.Phase) bool {
	return w.Status.Resize != nil && slices.Contains(phases, resize.Phase(w.Status.Resize.Phase))
}

// pendingResizeOf returns the kubelet's status of a resize in progress.
func pendingResizeOf(pod *corev1.Pod) resize.Pending {
	pending := resize.Nothing
	for _, c := range pod.Status.Conditions {
		switch {
		case c.Status != corev1.ConditionTrue:
			continue
		case c.Type == corev1.PodResizePending && c.Reason == corev1.PodReasonInfeasible:
			return resize.Infeasible
		case c.Type == corev1.PodResizePending || c.Type == corev1.PodResizeInProgress:
			pending = resize.UnderWay
		}
	}
	return pending
}

// recoveredAt returns when the sources reported the end of the problem, or the zero time.
func recoveredAt(w *v1alpha1.KernelWhisper) time.Time {
	if w.Status.Reason() != v1alpha1.ReasonRecovered {
		return time.Time{}
	}

	var latest time.Time
	for _, s := range w.Status.Sources { // ResolvedAt is too coarse, because it has only whole seconds.
		if s.ObservedAt.After(latest) {
			latest = s.ObservedAt.Time
		}
	}

	return latest
}

// lastStepOf returns the resize that a finding records, or nil if the record is missing or invalid.
func lastStepOf(w *v1alpha1.KernelWhisper) *resize.State {
	step := w.Status.Resize
	if step == nil {
		return nil
	}

	from, fromErr := resource.ParseQuantity(step.From)
	to, toErr := resource.ParseQuantity(step.To)
	if fromErr != nil || toErr != nil {
		return nil
	}

	return &resize.State{
		Phase:  resize.Phase(step.Phase),
		At:     step.At.Time,
		From:   from.MilliValue(),
		To:     to.MilliValue(),
		Before: step.BeforeRatio,
	}
}

// addPodTarget sets in.Target to the higher limit that the pod's finding recommends, and in.Ratio to the
// measured throttling behind that limit. It does nothing if the finding has no prediction.
func addPodTarget(w *v1alpha1.KernelWhisper, in *resize.Input) {
	prediction := w.Spec.Evidence.Prediction
	if prediction == nil {
		return
	}
	in.Ratio = prediction.ThrottleRatio

	decision, ok := w.Status.Decision()
	if !ok {
		return
	}

	recommended := v1alpha1.ForCPULimit(w.Status.Recommendations)
	isPredictedIncrease := recommended.Action == advice.IncreaseCPULimits && prediction.Outcome == "predicted"
	if isPredictedIncrease || recommended.Action == advice.RaiseAndRemeasure {
		in.Modelled = true
		in.Target = decision.Millicores
		in.Sure = recommended.Confidence == "high" || recommended.Confidence == "medium"
	}
}

// addMeasurements adds the throttling that was measured after each change of the limit, and then
// the throttling in the current evidence. in.Detected and in.LimitCores must be set.
func addMeasurements(w *v1alpha1.KernelWhisper, in *resize.Input) {
	for _, c := range w.Status.LimitChanges {
		in.Changes = append(in.Changes, resize.Change{At: c.ObservedAt.Time, Cores: c.LimitCores, Measured: c.MeasuredRatio})
	}

	e := &w.Spec.Evidence
	if e.ThrottlePercentage != nil && e.PeriodSeconds != nil {
		measuredFor := time.Duration(*e.PeriodSeconds * float64(time.Second))
		began := in.Detected.Add(-measuredFor)
		in.Changes = append(in.Changes, resize.Change{At: began, Cores: in.LimitCores, Measured: *e.ThrottlePercentage / 100})
	}
}

// addWorkloadTarget replaces the pod's recommended limit with the workload's recommended limit, so that all
// replicas get the same limit. It does nothing if the pod's limit is already that high.
func (r *reconciler) addWorkloadTarget(ctx context.Context, w *v1alpha1.KernelWhisper, pod *corev1.Pod, in *resize.Input) error {
	list := &v1alpha1.WorkloadWhisperList{}
	if err := r.client.List(ctx, list, client.InNamespace(w.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("listing WorkloadWhispers of %s: %w", w.Namespace, err)
	}

	for i := range list.Items {
		workloadFinding := &list.Items[i]
		if workloadFinding.Spec.ContainerName != w.Spec.ContainerName || !ownedBy(pod, workloadFinding) || w.Spec.Evidence.ThrottlePercentage == nil {
			continue
		}
		if d, ok := verdict.LimitForResizing(workloadFinding); ok && in.Container != nil && d.Millicores > in.Container.Milli {
			in.Modelled = true
			in.Sure = true
			in.Target = d.Millicores
			in.Ratio = *w.Spec.Evidence.ThrottlePercentage / 100
		}
	}

	return nil
}

// ownedBy reports whether a pod is a replica of the workload.
func ownedBy(pod *corev1.Pod, w *v1alpha1.WorkloadWhisper) bool {
	return owner.Of(pod) == owner.Workload{Name: w.Spec.WorkloadName, Kind: w.Spec.WorkloadKind}
}

// addOtherReplicas records in the input whether another pod of the same workload is being resized or was
// rolled back.
func (r *reconciler) addOtherReplicas(ctx context.Context, w *v1alpha1.KernelWhisper, pod *corev1.Pod, in *resize.Input) error {
	owner := metav1.GetControllerOf(pod)
	if owner == nil {
		return nil
	}

	list := &v1alpha1.KernelWhisperList{}
	if err := r.client.List(ctx, list, client.InNamespace(w.Namespace)); err != nil {
		return fmt.Errorf("listing KernelWhispers of %s: %w", w.Namespace, err)
	}
	for i := range list.Items {
		other := &list.Items[i]
		if other.Name == w.Name || other.Spec.ContainerName != w.Spec.ContainerName {
			continue
		}
		if !hasResizePhase(other, resize.Applying, resize.Applied, resize.RollingBack, resize.RolledBack) {
			continue
		}

		otherPod := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}}
		err := r.api.Get(ctx, client.ObjectKey{Namespace: w.Namespace, Name: other.Spec.PodName}, otherPod)
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return fmt.Errorf("reading pod %s/%s: %w", w.Namespace, other.Spec.PodName, err)
		}
		if otherOwner := metav1.GetControllerOf(otherPod); otherOwner == nil || otherOwner.UID != owner.UID {
			continue
		}

		if hasResizePhase(other, resize.RolledBack) {
			in.Failed = other.Spec.PodName
		} else {
			in.Trying = other.Spec.PodName
		}
	}
	return nil
}

// applyStep records a step, applies it, and records the result. The arguments doing and done are the
// phases to record before and after the pod is changed.
func (r *reconciler) applyStep(ctx context.Context, w *v1alpha1.KernelWhisper, pod *corev1.Pod, d resize.Decision, doing, done resize.Phase) error {
	if w.Status.Resize.Phase != string(doing) {
		w.Status.Resize.Phase = string(doing)
		setResizedCondition(w, d, r.now())
		if err := r.Store.ApplyStatus(ctx, w); err != nil {
			return err
		}
	}

	err := r.setLimit(ctx, pod, w.Spec.ContainerName, d.Milli)
	switch {
	case err == nil:
	case doing == resize.Applying && errors.Is(err, errSideEffect):
		done = resize.Refused
		d.Message = fmt.Sprintf("the change to %s was not made, because %v", formatMillicores(d.Milli), err)
	case doing == resize.Applying && isRejection(err):
		// The cause may be RBAC, a quota, a LimitRange, or a Kubernetes version before 1.33.
		done = resize.Refused
		d.Message = fmt.Sprintf("the change to %s was rejected: %v", formatMillicores(d.Milli), err)
	default: // a rollback is retried until it succeeds or the pod is deleted
		return fmt.Errorf("setting the CPU limit of %s in pod %s/%s to %s: %w", w.Spec.ContainerName, w.Namespace, w.Spec.PodName, formatMillicores(d.Milli), err)
	}

	d.Phase = done
	d.Reason = string(done)
	return r.settleStep(ctx, w, d)
}

// isRejection reports whether the API server rejected a request, so that a retry would not help.
func isRejection(err error) bool {
	return apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) || apierrors.IsNotFound(err)
}

// settleStep records a resize's new phase in the status, and reports the phase in a metric and an
// Event.
func (r *reconciler) settleStep(ctx context.Context, w *v1alpha1.KernelWhisper, d resize.Decision) error {
	w.Status.Resize.Phase = string(d.Phase)
	setResizedCondition(w, d, r.now())
	if err := r.Store.ApplyStatus(ctx, w); err != nil {
		return err
	}
	r.Metrics.Resized(d.Phase)
	r.Recorder.Resized(ctx, w, d.Phase, cmp.Or(d.Message, string(d.Phase)))
	return nil
}

// setLimit sets a container's CPU limit in place, unless the pod changed after it was read.
func (r *reconciler) setLimit(ctx context.Context, pod *corev1.Pod, container string, millicores int64) error {
	c, sidecar := finding.ContainerOf(pod, container)
	patch := advice.ResizePatch(container, millicores, advice.Resources{
		Guaranteed:   pod.Status.QOSClass == corev1.PodQOSGuaranteed,
		RequestMilli: c.Resources.Requests.Cpu().MilliValue(),
		Sidecar:      sidecar,
	})
	// The API server treats these fields as preconditions.
	patch["metadata"] = map[string]any{"uid": pod.UID, "resourceVersion": pod.ResourceVersion}
	body, err := json.Marshal(patch)
	if err != nil {
		return fmt.Errorf("writing the patch of container %s: %w", container, err)
	}
	return r.patchExactly(ctx, pod, body)
}

// setResizedCondition stores the decision in the Resized condition, and reports whether the condition
// changed. The condition is True while the container has a limit that the operator set.
func setResizedCondition(w *v1alpha1.KernelWhisper, d resize.Decision, now time.Time) bool {
	if d.Reason == "" {
		return false
	}
	status := metav1.ConditionFalse
	if hasResizePhase(w, resize.Applied, resize.Kept, resize.Unverified) {
		status = metav1.ConditionTrue
	}
	return w.Status.SetCondition(v1alpha1.ConditionResized, status, d.Reason, d.Message, now)
}

func formatMillicores(n int64) string { return fmt.Sprintf("%dm", n) }
