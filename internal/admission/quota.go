package admission

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

func (c Cluster) checkQuotas(before, after *corev1.PodSpec, pods Pods) *Rejection {
	var first *Rejection
	for i := range c.Quotas {
		q := &c.Quotas[i]
		if !inScope(q, after) {
			continue
		}

		for _, name := range Resources() {
			// In a quota, "cpu" is short for "requests.cpu".
			for _, key := range []corev1.ResourceName{"limits." + name, "requests." + name, name} {
				first = cmp.Or(first, checkComputeQuota(q, key, name, before, after, pods))
			}
		}

		first = cmp.Or(first, checkPodCountQuota(q, corev1.ResourcePods, pods), checkPodCountQuota(q, "count/pods", pods))
	}

	return first
}

// checkComputeQuota returns why one entry of a quota rejects the change, or nil. key is the entry, such as
// limits.cpu, and name is its resource, such as cpu.
func checkComputeQuota(q *corev1.ResourceQuota, key, name corev1.ResourceName, before, after *corev1.PodSpec, pods Pods) *Rejection {
	by := "ResourceQuota " + q.Name
	_, specified := q.Spec.Hard[key]
	hard, enforced := q.Status.Hard[key]
	used, counted := q.Status.Used[key]

	switch {
	case !specified && !enforced:
		return nil
	case !enforced || !counted:
		return newRejection(by, "does not report its usage of %s yet", key)
	}

	isLimit := key == "limits."+name
	usageOf := Requests
	if isLimit {
		usageOf = podLimits
	}

	for c := range Containers(after) {
		list := c.Resources.Requests
		if isLimit {
			list = c.Resources.Limits
		}
		if _, set := list[name]; !set && !hasPodLevelResources(after) {
			return newRejection(by, "requires %s for container %s", key, c.Name)
		}
	}

	perPod := Amount(usageOf(after), name)
	growth := perPod - Amount(usageOf(before), name)
	resizeNeedsNothing := pods.InPlace && growth <= 0
	if perPod == 0 || resizeNeedsNothing {
		return nil
	}

	// If the change raises the quota usage, that usage peaks at the end of the rollout. If the
	// change lowers the quota usage, the peak is at the start.
	needed := pods.Surge*perPod + pods.Replicas*max(0, growth)
	if pods.Surge == 0 && growth < 0 {
		needed = growth // An old pod is deleted first, so even the first replacement frees quota.
	}

	free := quantityToAmount(name, hard) - quantityToAmount(name, used)
	switch {
	case needed <= free:
		return nil
	case free < 0:
		return newRejection(by, "is exceeded by %s of %s", Format(name, -free), key)
	}

	return newRejection(by, "has %s of %s left, but the change needs %s%s", Format(name, free), key, Format(name, needed), pods.surgeNote())
}

func (p Pods) surgeNote() string {
	switch {
	case p.Surge == 0 || p.Replicas == 0:
		return ""
	case p.Surge == 1:
		return ", including 1 extra pod during the rollout"
	}
	return fmt.Sprintf(", including %d extra pods during the rollout", p.Surge)
}

// checkPodCountQuota checks that the quota has room for the extra pods of a rollout. It skips the check if
// the change replaces no existing pods, as for a CronJob. Such a workload needs no more pods than
// before.
func checkPodCountQuota(q *corev1.ResourceQuota, key corev1.ResourceName, pods Pods) *Rejection {
	_, enforced := q.Status.Hard[key]
	free := Amount(q.Status.Hard, key) - Amount(q.Status.Used, key)
	replacesNoPods := pods.InPlace || pods.Replicas == 0
	if !enforced || replacesNoPods || pods.Surge <= free {
		return nil
	}
	return newRejection("ResourceQuota "+q.Name, "has room for %d more pods, but the rollout needs %d", max(0, free), max(1, pods.Surge))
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
