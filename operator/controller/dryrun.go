package controller

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
)

var errSideEffect = errors.New("a dry run shows that the API server would also change")

// patchExactly sends a strategic merge patch to a pod's subresource resize, unless a dry run shows
// that admission would alter the result. For example, a LimitRange adds its defaults to a resized
// pod, and a limit can never be removed from a running pod.
func (r *reconciler) patchExactly(ctx context.Context, pod *corev1.Pod, body []byte) error {
	wanted, err := patchedCopy(pod, body)
	if err != nil {
		return fmt.Errorf("applying the patch to a copy of the pod: %w", err)
	}

	resize := r.client.SubResource("resize")
	patch := client.RawPatch(types.StrategicMergePatchType, body)
	result := pod.DeepCopy()
	result.Spec = corev1.PodSpec{} // Decoding the response would keep the entries that it lacks.
	if err := resize.Patch(ctx, result, patch, client.DryRunAll); err != nil {
		return err
	}

	if all := admission.Differences(&wanted.Spec, &result.Spec); len(all) > 0 {
		return fmt.Errorf("%w %s", errSideEffect, all[0])
	}
	if !equality.Semantic.DeepEqual(wanted.Spec, result.Spec) {
		return fmt.Errorf("%w other fields of the pod", errSideEffect)
	}

	return resize.Patch(ctx, pod, patch)
}

// patchedCopy returns a copy of a pod with a strategic merge patch applied.
func patchedCopy(pod *corev1.Pod, patch []byte) (*corev1.Pod, error) {
	before, err := json.Marshal(pod)
	if err != nil {
		return nil, err
	}
	after, err := strategicpatch.StrategicMergePatch(before, patch, pod)
	if err != nil {
		return nil, err
	}
	result := &corev1.Pod{}
	return result, json.Unmarshal(after, result)
}
