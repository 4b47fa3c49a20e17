package workload

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

// Template is the cluster's configuration of a workload. The zero value has no constraints.
//
// The operator creates a Template with [TemplateOf], which keeps more details than the exported
// fields can express. A caller without a cluster can set the exported fields instead.
type Template struct {
	Owner *metav1.OwnerReference
	// Lacks is true if the pods have the container, but the template does not.
	Lacks bool
	// Sidecar is true if the container is listed in initContainers.
	Sidecar bool
	// Guaranteed is true if the pods have the QoS class Guaranteed.
	Guaranteed bool
	// CPULimitCores, CPURequestCores and MemoryRequestBytes are nil if they are not set.
	CPULimitCores, CPURequestCores, MemoryRequestBytes *float64
	Autoscalers                                        []Autoscaler
	// Vertical is the VerticalPodAutoscaler that sets the container's resources, or nil.
	Vertical *VerticalAutoscaler
	// Controller is the object that the workload is generated from, e.g. "Prometheus k8s".
	Controller string
	// Source is the tool that deploys the workload from its manifests, such as "Argo CD".
	Source string
	// CPU holds the namespace's bounds for the container's CPU.
	CPU Allowed
	// MemoryFloorBytes is the minimum memory to recommend.
	MemoryFloorBytes float64
	// Starved is true if a pod of the workload has an active finding about waiting for a CPU.
	Starved bool
	// ExclusiveCPUs is true if a pod's finding says that the container is pinned to as many CPUs as its limit.
	ExclusiveCPUs bool

	read *podtemplate.Workload
}

// Autoscaler is a HorizontalPodAutoscaler that scales the workload by CPU usage in percent of
// the requests.
type Autoscaler struct {
	Name    string
	Percent int32
}

// VerticalAutoscaler is a VerticalPodAutoscaler that sets a container's requests.
type VerticalAutoscaler struct {
	Name string
	// Limits is true if the autoscaler also scales the limits, in proportion to the requests.
	Limits bool
}

// Allowed holds the bounds that a LimitRange or ResourceQuota sets for a container's CPU limit, in
// cores. 0 means no bound.
type Allowed struct {
	Least, Most float64
	// By is the name of the object that sets Most.
	By string
	// Ratio is the largest ratio of limit to request.
	Ratio float64
	// MostRequest is the highest allowed request.
	MostRequest float64
}

// Lower reduces the highest allowed limit to the given value, unless the limit is already lower.
// The second argument is the name of the object that sets the bound.
func (a *Allowed) Lower(most float64, by string) {
	most = max(most, 0.001) // Keep the bound positive even if other containers use up the quota, because 0 means no bound.
	if a.Most == 0 || most < a.Most {
		a.Most = most
		a.By = by
	}
}

// TemplateOf returns the configuration that was read from a cluster.
func TemplateOf(w podtemplate.Workload) Template {
	t := Template{Owner: w.Reference, Lacks: w.Lacks, read: &w}
	if w.Target == nil {
		return t
	}

	nilIfZero := func(amount int64, unit float64) *float64 {
		if amount == 0 {
			return nil
		}
		return new(float64(amount) / unit)
	}

	p := change.NewPlanner(*w.Target)
	cpuLimit, cpuRequest := p.Present(corev1.ResourceCPU)
	_, memoryRequest := p.Present(corev1.ResourceMemory)
	t.CPULimitCores = nilIfZero(cpuLimit, 1000)
	t.CPURequestCores = nilIfZero(cpuRequest, 1000)
	t.MemoryRequestBytes = nilIfZero(memoryRequest, 1)
	t.Guaranteed = p.Guaranteed()
	t.Sidecar = slices.ContainsFunc(w.Target.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == w.Target.Container })
	return t
}

// cluster returns the part of the configuration that a verdict depends on.
func (t Template) cluster() verdict.Cluster {
	c := verdict.Cluster{TemplateCores: t.CPULimitCores}
	autoscaled := t.Vertical != nil && t.Vertical.Limits

	if w := t.read; w != nil { // What was read from a cluster replaces the exported fields.
		c.Deleted = w.Deleted
		c.PodsKnown = w.Replicas.Complete
		c.Revision = w.Revision
		if read := int64(len(w.Replicas.Pods)); read > 0 && !c.PodsKnown {
			c.UnreadPods = max(0, w.Rollout.Replicas-read)
		}
		if w.Target != nil {
			written := *w.Target
			written.Observed = corev1.ResourceRequirements{} // A webhook's limit is not the template's.
			millicores, _ := change.NewPlanner(written).Present(cpu)
			c.TemplateCores = new(float64(millicores) / 1000)
		}
		autoscaled = slices.ContainsFunc(w.Vertical, func(v podtemplate.VerticalAutoscaler) bool { return v.Resource == cpu && v.Limits })
	}
	if autoscaled {
		c.TemplateCores = nil // The autoscaler sets the limit of new pods, so that limit is unknown.
	}

	return c
}

// resolveWorkload returns the workload's configuration with Target set. If the pod template is unknown,
// Target is derived from the evidence.
func (t Template) resolveWorkload(spec v1alpha1.WorkloadWhisperSpec) podtemplate.Workload {
	w := t.workloadFromFields(spec)
	if t.read != nil {
		w = *t.read
	}

	observed := observedResources(spec.Evidence)
	if w.Target == nil {
		w.Target = t.assumeTarget(spec.ContainerName, observed, w.Rollout.Pods())
		w.Target.ExclusiveCPUs = t.ExclusiveCPUs
		return w
	}

	target := *w.Target
	target.ExclusiveCPUs = t.ExclusiveCPUs
	if len(target.Observed.Limits) == 0 { // no pod was found
		target.Observed = observed
	}

	w.Target = &target
	return w
}

// workloadFromFields builds a workload's configuration from the exported fields of t.
func (t Template) workloadFromFields(spec v1alpha1.WorkloadWhisperSpec) podtemplate.Workload {
	replicas := max(1, ptr.Deref(spec.Evidence.Replicas, 0))
	w := podtemplate.Workload{Lacks: t.Lacks, Rollout: podtemplate.Rollout{Kind: spec.WorkloadKind, Replicas: replicas}}
	switch {
	case t.Controller != "":
		w.Manager = owner.Manager{Tool: owner.Controller, Kind: t.Controller}
	case t.Source != "":
		w.Manager = owner.Manager{Tool: owner.Other, Kind: t.Source}
	}

	for _, a := range t.Autoscalers {
		w.Horizontal = append(w.Horizontal, podtemplate.HorizontalAutoscaler{
			Object:   "HorizontalPodAutoscaler " + a.Name,
			Resource: corev1.ResourceCPU,
			Percent:  a.Percent,
		})
	}

	if v := t.Vertical; v != nil {
		for _, name := range admission.Resources() {
			w.Vertical = append(w.Vertical, podtemplate.VerticalAutoscaler{Name: v.Name, Resource: name, Limits: v.Limits})
		}
	}

	return w
}

// assumeTarget returns a substitute for a pod template that is unknown. The substitute has exactly the
// observed resources r, and a LimitRange with the namespace's bounds.
func (t Template) assumeTarget(container string, r corev1.ResourceRequirements, pods admission.Pods) *change.Target {
	for _, name := range admission.Resources() {
		if t.Guaranteed { // A Guaranteed pod has both limits, even if they were not observed.
			r.Limits[name] = admission.Quantity(name, max(1, admission.Amount(r.Limits, name)))
			r.Requests[name] = r.Limits[name]
		} else {
			// Write a missing request as 0, because it would otherwise default to the limit.
			r.Requests[name] = admission.Quantity(name, admission.Amount(r.Requests, name))
		}
	}

	// The finding is about a CPU limit, so the pod is not BestEffort, even if that limit is unknown.
	if admission.Amount(r.Limits, cpu) == 0 {
		r.Limits[cpu] = admission.Quantity(cpu, max(1, admission.Amount(r.Requests, cpu)))
	}

	bounds := admission.Range{
		By: t.CPU.By,
		LimitRangeItem: corev1.LimitRangeItem{
			Type:                 corev1.LimitTypeContainer,
			Max:                  cpuList(t.CPU.Most),
			MaxLimitRequestRatio: cpuList(t.CPU.Ratio),
		},
	}

	return &change.Target{
		Spec:      t.buildPodSpec(container, r),
		Container: container,
		Pods:      pods,
		Cluster:   admission.Cluster{LimitRanges: []admission.Range{bounds}},
	}
}

// buildPodSpec returns a pod with one container that has the given resources. If the container's name is
// empty, the pod has only pod-level resources.
func (t Template) buildPodSpec(container string, r corev1.ResourceRequirements) *corev1.PodSpec {
	if container == "" {
		return &corev1.PodSpec{Resources: &r}
	}

	c := corev1.Container{Name: container, Resources: r}
	if t.Sidecar {
		c.RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
		return &corev1.PodSpec{InitContainers: []corev1.Container{c}}
	}

	return &corev1.PodSpec{Containers: []corev1.Container{c}}
}

func cpuList(cores float64) corev1.ResourceList {
	if cores <= 0 {
		return nil
	}
	return corev1.ResourceList{corev1.ResourceCPU: admission.Quantity(corev1.ResourceCPU, limit.Millicores(cores))}
}

func observedResources(e v1alpha1.WorkloadEvidence) corev1.ResourceRequirements {
	list := func(cores, bytes *float64) corev1.ResourceList {
		l := corev1.ResourceList{}
		if cores != nil {
			l[corev1.ResourceCPU] = admission.Quantity(corev1.ResourceCPU, limit.Millicores(*cores))
		}
		if bytes != nil {
			l[corev1.ResourceMemory] = admission.Quantity(corev1.ResourceMemory, int64(*bytes))
		}
		return l
	}

	return corev1.ResourceRequirements{
		Limits:   list(e.CPULimitCores, e.MemoryLimitBytes),
		Requests: list(e.CPURequestCores, e.MemoryRequestBytes),
	}
}
