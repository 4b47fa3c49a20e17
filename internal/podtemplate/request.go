package podtemplate

import (
	"fmt"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
)

// HorizontalFor returns an autoscaler's percentage targets that concern a container, and whether the
// autoscaler scales the given workload at all.
func HorizontalFor(h *autoscalingv2.HorizontalPodAutoscaler, id change.Workload, container string) (targets []HorizontalAutoscaler, scales bool) {
	if !refersTo(h.Spec.ScaleTargetRef, id) {
		return nil, false
	}
	return utilizationTargetsOf(h, container), true
}

// RequestObstacle returns why an autoscaler forbids a change of the CPU request alone, or "". A
// fourfold request would make a HorizontalPodAutoscaler remove up to three quarters of the replicas.
func (w *Workload) RequestObstacle(p *change.Planner, c change.Change) string {
	const cpu = corev1.ResourceCPU
	for _, v := range w.Vertical {
		if v.Resource == cpu {
			return fmt.Sprintf("VerticalPodAutoscaler %s would override the request. Set its minAllowed instead.", v.Name)
		}
	}

	for _, h := range w.Horizontal {
		oldRequest, newRequest := p.Autoscaled(c, h.WholePod)
		if h.Resource != cpu || oldRequest == newRequest {
			continue
		}

		if oldRequest == 0 {
			threshold := newRequest * int64(h.Percent) / 100
			return fmt.Sprintf("%s scales at %d%% of the CPU request, so a first request would activate it at %s per pod. First give it a target of type AverageValue.",
				h.Object, h.Percent, admission.Format(cpu, threshold))
		}

		threshold := max(1, oldRequest*int64(h.Percent)/100)
		return fmt.Sprintf("%s scales at %d%% of the CPU request, so a new request would change the number of replicas. First give it the equivalent target of type AverageValue, with averageValue: %s.",
			h.Object, h.Percent, admission.Format(cpu, threshold))
	}

	return ""
}
