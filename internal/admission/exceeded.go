package admission

import (
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// Excess is the API server's reason for rejecting a pod that exceeds a quota. The lists have only the exceeded keys.
type Excess struct {
	Quota                    string
	requested, used, limited corev1.ResourceList
}

// OpenShift's ClusterResourceQuota uses the same words as a ResourceQuota.
var exceededQuota = regexp.MustCompile(`is forbidden: exceeded quota: (\S+), requested: (\S+), used: (\S+), limited: (\S+)$`)

// ParseExcess reads an error message of the API server. The result is false for any other message.
func ParseExcess(message string) (Excess, bool) {
	match := exceededQuota.FindStringSubmatch(message)
	if match == nil {
		return Excess{}, false
	}

	e := Excess{Quota: match[1], requested: parseAmounts(match[2]), used: parseAmounts(match[3]), limited: parseAmounts(match[4])}
	return e, e.requested != nil && e.used != nil && e.limited != nil
}

// parseAmounts reads a list such as "limits.cpu=600m,pods=1". It returns nil if the list is malformed.
func parseAmounts(text string) corev1.ResourceList {
	list := corev1.ResourceList{}
	for entry := range strings.SplitSeq(text, ",") {
		key, value, _ := strings.Cut(entry, "=")
		amount, err := resource.ParseQuantity(value)
		if err != nil {
			return nil
		}
		list[corev1.ResourceName(key)] = amount
	}
	return list
}

// Explains reports whether a dry run exceeded one of c's quotas only because the old pods still use that quota. The
// change must have passed [Cluster.Admit].
func (c Cluster) Explains(e Excess, before, after *corev1.PodSpec, pods Pods) bool {
	i := slices.IndexFunc(c.Quotas, func(q corev1.ResourceQuota) bool { return q.Name == e.Quota })
	if i < 0 || !inScope(&c.Quotas[i], after) {
		return false
	}

	oldPod := before
	if len(pods.Running) > 0 {
		oldPod = pods.Running[0]
	}
	endsOldPodFirst := pods.Replicas > 0 && pods.Surge == 0

	for key, amount := range e.requested {
		hard, isRead := c.Quotas[i].Status.Hard[key]
		isSameQuota := isRead && hard.Equal(e.limited[key])

		requested := amount.MilliValue()
		freed := milliUsage(oldPod, key)
		isAsPlanned := requested <= milliUsage(after, key)
		fitsAfterOldPod := endsOldPodFirst && new(e.used[key]).MilliValue()-freed+requested <= hard.MilliValue()
		waitsAsBefore := pods.Replicas == 0 && requested <= freed // A CronJob's next pod needs no more than its last.

		if isExplained := isSameQuota && isAsPlanned && (fitsAfterOldPod || waitsAsBefore); !isExplained {
			return false
		}
	}

	return true
}

// milliUsage returns how much a pod uses of any key of a quota, in thousandths.
func milliUsage(spec *corev1.PodSpec, key corev1.ResourceName) int64 {
	if key == corev1.ResourcePods || key == "count/pods" {
		return 1000
	}
	if name, isLimit := strings.CutPrefix(string(key), "limits."); isLimit {
		return new(podLimits(spec)[corev1.ResourceName(name)]).MilliValue()
	}

	name := strings.TrimPrefix(string(key), "requests.")
	return new(Requests(spec)[corev1.ResourceName(name)]).MilliValue()
}
