package change

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
)

// explainWrongLevel returns an explanation if a container's limit is to be changed although the
// pod-level limit decides, or the other way around. Otherwise, it returns "".
func (p *Planner) explainWrongLevel(name corev1.ResourceName, want int64) string {
	if p.Spec.Resources == nil {
		return ""
	}

	presentLimit, _ := p.Present(name)
	noun := admission.Noun(name)
	podLimit := admission.Amount(p.Spec.Resources.Limits, name)
	sumOfLimits := sumContainerLimits(p.before, name)

	switch {
	case p.Container != "" && podLimit > 0 && presentLimit == 0:
		return fmt.Sprintf("Container %s has no %s limit of its own. Change the pod-level limit of %s in spec.resources, which all containers share.",
			p.Container, noun, admission.Format(name, podLimit))
	case p.Container != "":
		return ""
	case podLimit == 0:
		return fmt.Sprintf("spec.resources has no %s limit to change.", noun)
	case want > podLimit && sumOfLimits > 0 && sumOfLimits <= podLimit:
		return fmt.Sprintf("The containers' own %s limits add up to %s, so a higher pod-level limit alone has no effect. Raise the limit of the throttled container, too.",
			noun, admission.Format(name, sumOfLimits))
	}

	return ""
}

// sumContainerLimits returns the sum of the limits of a pod's running containers, or 0 if one of them
// has no limit.
func sumContainerLimits(spec *corev1.PodSpec, name corev1.ResourceName) int64 {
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

// admitBefore137 checks that a change has the same effect before and since Kubernetes 1.37, which derives
// missing pod-level values differently. The legacy specs follow the older rules, and
// p.before follows the newer rules.
func (p *Planner) admitBefore137(c Change) *admission.Rejection {
	if p.Spec.Resources == nil || p.Pods.InPlace {
		return nil
	}

	legacyBefore := p.Cluster.DefaultBefore137(p.Spec, p.Injected)
	if admission.Validate(legacyBefore) != nil {
		return nil // these versions can't run the workload at all
	}

	request := func(spec *corev1.PodSpec) int64 { return admission.Amount(admission.Requests(spec), c.Resource) }
	for _, spec := range p.possibleSpecs {
		legacyAfter := p.Cluster.DefaultBefore137(c.Apply(spec), p.Injected)
		afterSince137 := p.effectiveSpec(c.Apply(spec))

		requestStays := request(legacyAfter) == request(legacyBefore) && request(afterSince137) == request(p.before)
		versionsAgree := request(legacyAfter) == request(afterSince137) && request(legacyBefore) == request(p.before)
		keepsClass := admission.QOS(legacyAfter) == admission.QOS(p.Cluster.DefaultBefore137(spec, p.Injected))
		sameEffect := (requestStays || versionsAgree) && (keepsClass || c.keepsRequest)
		if !sameEffect || admission.Validate(legacyAfter) != nil {
			return &admission.Rejection{Reason: "The effect on the pod's request and QoS class depends on the version of Kubernetes. " +
				"First copy the requests and limits in spec.resources from a running pod to the template."}
		}
		if rejected := p.Cluster.Admit(legacyBefore, legacyAfter, p.Pods); rejected != nil {
			return rejected
		}
	}

	return nil
}
