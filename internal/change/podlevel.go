package change

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
)

// wrongLevel returns an explanation if a container's limit is to be changed although the pod-level
// limit decides, or the other way around. Otherwise, it returns "".
func (p *Planner) wrongLevel(name corev1.ResourceName, want int64) string {
	if p.Spec.Resources == nil {
		return ""
	}
	present, _ := p.Present(name)
	noun, podLimit := admission.Noun(name), admission.Amount(p.Spec.Resources.Limits, name)
	switch own := containerLimits(p.before, name); {
	case p.Container != "" && podLimit > 0 && present == 0:
		return fmt.Sprintf("Container %s has no %s limit of its own. Change the pod-level limit of %s in spec.resources, which all containers share.",
			p.Container, noun, admission.Format(name, podLimit))
	case p.Container != "":
	case podLimit == 0:
		return fmt.Sprintf("spec.resources has no %s limit to change.", noun)
	case want > podLimit && own > 0 && own <= podLimit:
		return fmt.Sprintf("The containers' own %s limits add up to %s, so a higher pod-level limit alone has no effect. Raise the limit of the throttled container, too.",
			noun, admission.Format(name, own))
	}
	return ""
}

// containerLimits returns the sum of the limits of a pod's running containers, or 0 if one of them
// has no limit.
func containerLimits(spec *corev1.PodSpec, name corev1.ResourceName) int64 {
	var sum int64
	for c := range admission.Running(spec) {
		limit := admission.Amount(c.Resources.Limits, name)
		if limit == 0 {
			return 0
		}
		sum += limit
	}
	return sum
}

// admitBefore137 checks that a change has the same effect on the versions of Kubernetes that derive
// missing pod-level values differently.
func (p *Planner) admitBefore137(c Change) *admission.Rejection {
	if p.Spec.Resources == nil || p.Pods.InPlace {
		return nil
	}
	before := p.Cluster.DefaultBefore137(p.Spec, p.Injected)
	if admission.Validate(before) != nil {
		return nil // these versions can't run the workload at all
	}
	request := func(spec *corev1.PodSpec) int64 { return admission.Amount(admission.Requests(spec), c.Resource) }
	for _, state := range p.states {
		after, newest := p.Cluster.DefaultBefore137(c.Apply(state), p.Injected), p.effective(c.Apply(state))
		stays := request(after) == request(before) && request(newest) == request(p.before)
		agrees := request(after) == request(newest) && request(before) == request(p.before)
		if !stays && !agrees || admission.QOS(after) != admission.QOS(before) || admission.Validate(after) != nil {
			return &admission.Rejection{Reason: "The effect on the pod's request and QoS class depends on the version of Kubernetes. " +
				"First copy the requests and limits in spec.resources from a running pod to the template."}
		}
		if rejected := p.Cluster.Admit(before, after, p.Pods); rejected != nil {
			return rejected
		}
	}
	return nil
}
