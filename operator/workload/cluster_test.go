package workload

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
)

// inCluster describes a workload's objects. The container has the resources that a report has observed.
type inCluster struct {
	lacksContainer, isSidecar, isGuaranteed bool
	manager                                 owner.Manager
	// targetPercent is the target of a HorizontalPodAutoscaler, or 0.
	targetPercent int32
	vertical      *podtemplate.VerticalAutoscaler
	// maxCores and maxRatio are the bounds of a LimitRange, or 0.
	maxCores, maxRatio float64
	memoryFloorBytes   float64
	// dryRun is the API server's verdict on a change. By default, it accepts everything.
	dryRun podtemplate.DryRun
}

var argoCD = owner.Manager{Tool: owner.Other, Kind: "Argo CD"}

// advise returns the finding that a problem causes in the cluster.
func (c inCluster) advise(r problem) *v1alpha1.WorkloadWhisper {
	w := Template{}.resolveWorkload(v1alpha1.WorkloadWhisperSpec{WorkloadKind: r.Kind, ContainerName: r.Container, Evidence: r.Evidence})
	w.Lacks = c.lacksContainer
	w.Manager = c.manager
	w.DryRun = func(...change.Change) podtemplate.Outcome { return podtemplate.Outcome{} }
	if c.dryRun != nil {
		w.DryRun = c.dryRun
	}
	if c.targetPercent > 0 {
		w.Horizontal = []podtemplate.HorizontalAutoscaler{{Object: "HorizontalPodAutoscaler web", Resource: cpu, Percent: c.targetPercent}}
	}
	if c.vertical != nil {
		w.Vertical = []podtemplate.VerticalAutoscaler{*c.vertical}
	}

	bounds := corev1.LimitRangeItem{Type: corev1.LimitTypeContainer, Max: cpuList(c.maxCores), MaxLimitRequestRatio: cpuList(c.maxRatio)}
	w.Target.Cluster.LimitRanges = []admission.Range{{By: "LimitRange small", LimitRangeItem: bounds}}
	c.shapePod(w.Target.Spec)
	w.Target.Observed = corev1.ResourceRequirements{}
	if c.isGuaranteed {
		r.Evidence.CPURequestCores = r.Evidence.CPULimitCores
		w.Target.Observed = w.Target.Spec.Containers[0].Resources
	}

	template := TemplateOf(w)
	template.MemoryFloorBytes = c.memoryFloorBytes

	return advise(r, template)
}

func (c inCluster) shapePod(spec *corev1.PodSpec) {
	container := &spec.Containers[0]
	if c.isGuaranteed {
		for _, name := range admission.Resources() {
			container.Resources.Limits[name] = admission.Quantity(name, max(1, admission.Amount(container.Resources.Limits, name)))
			container.Resources.Requests[name] = container.Resources.Limits[name]
		}
	}
	if c.isSidecar {
		container.RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
		*spec = corev1.PodSpec{InitContainers: spec.Containers}
	}
}

func cpuList(cores float64) corev1.ResourceList {
	if cores == 0 {
		return nil
	}
	return corev1.ResourceList{cpu: admission.Quantity(cpu, limit.Millicores(cores))}
}
