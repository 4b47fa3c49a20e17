package admission

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// quotaEntry is an entry of a ResourceQuota about CPU or memory. Its key, such as limits.cpu, is about a
// resource, such as cpu.
type quotaEntry struct {
	*corev1.ResourceQuota
	key, resource corev1.ResourceName
}

// quotaEntries returns the entries that apply to a pod.
func (c Cluster) quotaEntries(spec *corev1.PodSpec) (all []quotaEntry) {
	for i := range c.Quotas {
		q := &c.Quotas[i]
		for _, name := range Resources() {
			for _, key := range []corev1.ResourceName{"limits." + name, "requests." + name, name} { // "cpu" is short for "requests.cpu".
				_, specified := q.Spec.Hard[key]
				_, enforced := q.Status.Hard[key]
				if (specified || enforced) && inScope(q, spec) {
					all = append(all, quotaEntry{q, key, name})
				}
			}
		}
	}
	return all
}

func (e quotaEntry) isLimit() bool { return e.key == "limits."+e.resource }

// usageOf returns how much of the entry one pod uses.
func (e quotaEntry) usageOf(spec *corev1.PodSpec) int64 {
	if e.isLimit() {
		return Amount(podLimits(spec), e.resource)
	}
	return Amount(Requests(spec), e.resource)
}

// SpendsQuota reports whether a changed pod uses more of a ResourceQuota.
func (c Cluster) SpendsQuota(before, after *corev1.PodSpec) bool {
	return slices.ContainsFunc(c.quotaEntries(after), func(e quotaEntry) bool { return e.usageOf(after) > e.usageOf(before) })
}

func (c Cluster) checkQuotas(before, after *corev1.PodSpec, pods Pods) (first string) {
	for _, e := range c.quotaEntries(after) {
		first = cmp.Or(first, e.checkRoom(before, after, pods, c.Running))
	}
	for i := range c.Quotas {
		if q := &c.Quotas[i]; inScope(q, after) {
			first = cmp.Or(first, checkPodCountQuota(q, corev1.ResourcePods, pods), checkPodCountQuota(q, "count/pods", pods))
		}
	}
	return first
}

// checkRoom returns why the entry has no room for a change, or "".
func (e quotaEntry) checkRoom(before, after *corev1.PodSpec, pods Pods, inNamespace []*corev1.PodSpec) string {
	hard, enforced := e.Status.Hard[e.key]
	used, counted := e.Status.Used[e.key]
	if !enforced || !counted {
		return fmt.Sprintf("ResourceQuota %s does not report its usage of %s yet.", e.Name, e.key)
	}
	if specified, found := e.Spec.Hard[e.key]; found && specified.Cmp(hard) < 0 { // The status follows a moment later.
		hard = specified
	}

	for c := range Containers(after) {
		list := c.Resources.Requests
		if e.isLimit() {
			list = c.Resources.Limits
		}
		if _, set := list[e.resource]; !set && !hasPodLevelResources(after) {
			return newRejection("ResourceQuota "+e.Name, "requires %s for container %s", e.key, c.Name)
		}
	}

	perPod := e.usageOf(after)
	growth := perPod - e.usageOf(before)
	resizeNeedsNothing := pods.InPlace && growth <= 0
	if perPod == 0 || resizeNeedsNothing {
		return ""
	}

	needed := pods.Surge * perPod
	switch {
	case growth > 0: // The usage peaks at the end of the rollout, or when the autoscaler has added all pods.
		needed = max(pods.Replicas+pods.Surge, pods.MaxReplicas)*perPod - e.heldBy(pods, before)
	case pods.Surge == 0: // An old pod is deleted first, so even the first replacement frees quota.
		needed = growth
	}

	var running int64
	for _, spec := range inNamespace {
		if inScope(e.ResourceQuota, spec) {
			running += e.usageOf(spec)
		}
	}

	lack := needed + max(running, quantityToAmount(e.resource, used)) - quantityToAmount(e.resource, hard)
	if lack <= 0 {
		return ""
	}
	return fmt.Sprintf("ResourceQuota %s has no room for the change%s, so raise the quota first, by %s of %s.%s",
		e.Name, pods.describePeak(growth > 0), Format(e.resource, lack), e.key, e.offerLowerMaximum(pods, growth > 0, perPod, lack))
}

// offerLowerMaximum says how a lower maximum of the autoscaler closes a quota's gap, or returns "".
func (e quotaEntry) offerLowerMaximum(pods Pods, grows bool, perPod, lack int64) string {
	sparePods := pods.MaxReplicas - pods.Replicas - pods.Surge
	if !grows || sparePods <= 0 {
		return ""
	}

	excessPods := (lack + perPod - 1) / perPod
	if excessPods <= sparePods {
		return fmt.Sprintf(" Or lower maxReplicas to %d.", pods.MaxReplicas-excessPods)
	}
	return fmt.Sprintf(" If you lower maxReplicas to %d, %s more is enough.", pods.MaxReplicas-sparePods, Format(e.resource, lack-sparePods*perPod))
}

// heldBy returns how much of the entry the existing pods use.
func (e quotaEntry) heldBy(pods Pods, template *corev1.PodSpec) int64 {
	unknownPods := max(0, pods.Replicas-pods.Missing-int64(len(pods.Running)))
	held := unknownPods * e.usageOf(template)
	for _, spec := range pods.Running {
		held += e.usageOf(spec)
	}
	return held
}

// describePeak says why a change needs room for more pods than the replicas, or returns "".
func (p Pods) describePeak(grows bool) string {
	switch {
	case grows && p.MaxReplicas > p.Replicas+p.Surge:
		return fmt.Sprintf(" with the autoscaler's maximum of %d pods", p.MaxReplicas)
	case p.Surge == 0 || p.Replicas == 0:
		return ""
	}
	return " with " + printable.Count(int(p.Surge), "extra pod") + " during the rollout"
}

// checkPodCountQuota checks that the quota has room for the extra pods of a rollout. It skips the check if
// the change replaces no existing pods, as for a CronJob. Such a workload needs no more pods than
// before.
func checkPodCountQuota(q *corev1.ResourceQuota, key corev1.ResourceName, pods Pods) string {
	_, enforced := q.Status.Hard[key]
	free := Amount(q.Status.Hard, key) - Amount(q.Status.Used, key)
	replacesNoPods := pods.InPlace || pods.Replicas == 0
	if !enforced || replacesNoPods || pods.Surge <= free {
		return ""
	}
	return fmt.Sprintf("ResourceQuota %s has no room for the rollout, so raise the quota first, by %s.", q.Name, printable.Count(int(pods.Surge-free), "pod"))
}

// inScope reports whether a quota applies to a pod.
func inScope(q *corev1.ResourceQuota, spec *corev1.PodSpec) bool {
	var requirements []corev1.ScopedResourceSelectorRequirement
	for _, scope := range q.Spec.Scopes {
		requirements = append(requirements, corev1.ScopedResourceSelectorRequirement{ScopeName: scope, Operator: corev1.ScopeSelectorOpExists})
	}
	if q.Spec.ScopeSelector != nil {
		requirements = append(requirements, q.Spec.ScopeSelector.MatchExpressions...)
	}

	for _, requirement := range requirements {
		if !matchesScope(requirement, spec) {
			return false
		}
	}
	return true
}

func matchesScope(s corev1.ScopedResourceSelectorRequirement, spec *corev1.PodSpec) bool {
	switch s.ScopeName {
	case corev1.ResourceQuotaScopeTerminating:
		return spec.ActiveDeadlineSeconds != nil
	case corev1.ResourceQuotaScopeNotTerminating:
		return spec.ActiveDeadlineSeconds == nil
	case corev1.ResourceQuotaScopeBestEffort:
		return QOS(spec) == corev1.PodQOSBestEffort
	case corev1.ResourceQuotaScopeNotBestEffort:
		return QOS(spec) != corev1.PodQOSBestEffort
	case corev1.ResourceQuotaScopeCrossNamespacePodAffinity:
		return hasCrossNamespaceAffinity(spec.Affinity)
	case corev1.ResourceQuotaScopePriorityClass:
		switch class := spec.PriorityClassName; s.Operator {
		case corev1.ScopeSelectorOpIn:
			return slices.Contains(s.Values, class)
		case corev1.ScopeSelectorOpNotIn:
			return !slices.Contains(s.Values, class)
		case corev1.ScopeSelectorOpExists:
			return class != ""
		default: // DoesNotExist
			return class == ""
		}
	}

	return false // the scope does not apply to pods
}

func hasCrossNamespaceAffinity(a *corev1.Affinity) bool {
	if a == nil {
		return false
	}

	affinity := cmp.Or(a.PodAffinity, &corev1.PodAffinity{})
	antiAffinity := cmp.Or(a.PodAntiAffinity, &corev1.PodAntiAffinity{})
	terms := slices.Concat(
		affinity.RequiredDuringSchedulingIgnoredDuringExecution,
		antiAffinity.RequiredDuringSchedulingIgnoredDuringExecution,
	)
	preferred := slices.Concat(
		affinity.PreferredDuringSchedulingIgnoredDuringExecution,
		antiAffinity.PreferredDuringSchedulingIgnoredDuringExecution,
	)
	for _, t := range preferred {
		terms = append(terms, t.PodAffinityTerm)
	}

	return slices.ContainsFunc(terms, func(t corev1.PodAffinityTerm) bool { return len(t.Namespaces) > 0 || t.NamespaceSelector != nil })
}
