package change

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
)

// CPURequest plans a CPU request, and leaves the limit unchanged. Unlike [Planner.Request], it lets a
// BestEffort pod become Burstable, which any first request does.
func (p *Planner) CPURequest(want int64, o Options) Plan {
	const cpu = corev1.ResourceCPU
	limit, present := p.Present(cpu)
	if limit > 0 && want > limit {
		return Plan{
			Change: p.newChange(cpu),
			Value:  want,
			Obstacle: fmt.Sprintf("A CPU request of %s would exceed the limit of %s. Raise the limit first.",
				admission.Format(cpu, want), admission.Format(cpu, limit)),
		}
	}

	// A separate planner keeps mayChangeClass from affecting later plans of p.
	other := NewPlanner(p.Target)
	other.mayChangeClass = admission.QOS(p.before) == corev1.PodQOSBestEffort
	plan := other.planClosestAllowed(want, present, stepOf(cpu), o, func(value int64) Change {
		c := other.withRequest(cpu, nil, value)
		c.requestWanted = true
		return c
	})

	plan.Value = *plan.Request
	if other.mayChangeClass {
		plan.Notes = append(plan.Notes, "The QoS class changes from BestEffort to Burstable.")
	}

	return plan
}
