package summary

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

// Workload holds the findings about one workload, or about a pod or cgroup that belongs to no
// workload.
type Workload struct {
	Namespace, Name string
	// Kind is empty if only the names of pods are known.
	Kind     string
	Whispers []*v1alpha1.KernelWhisper   // the worst first
	Limits   []*v1alpha1.WorkloadWhisper // by name
}

// GroupByWorkload returns the workloads of all findings, ordered by name.
func GroupByWorkload(whispers []*v1alpha1.KernelWhisper, limits []*v1alpha1.WorkloadWhisper) []*Workload {
	type name struct{ namespace, kind, name string }
	known := map[name]*Workload{}
	// kinds holds the first kind that is known for each name. It applies to findings without a kind.
	kinds := map[name]string{}
	findOrAdd := func(namespace, kind, workload string) *Workload {
		anyKind := name{namespace, "", workload}
		kind = cmp.Or(kind, kinds[anyKind])
		kinds[anyKind] = cmp.Or(kinds[anyKind], kind)
		n := name{namespace, strings.ToLower(kind), workload}
		if known[n] == nil {
			known[n] = &Workload{Namespace: namespace, Kind: kind, Name: workload}
		}
		return known[n]
	}

	for _, l := range limits {
		w := findOrAdd(l.Namespace, l.Spec.WorkloadKind, l.Spec.WorkloadName)
		w.Limits = append(w.Limits, l)
	}

	// The findings with a kind come first, so that the other findings can join their workloads.
	for _, withKind := range []bool{true, false} {
		for _, k := range whispers {
			if strings.Contains(k.Spec.Workload, "/") != withKind { // A workload has the form "deployment/web".
				continue
			}
			kind, owner := ownerAmong(limits, k)
			w := findOrAdd(k.Namespace, kind, cmp.Or(k.Spec.CgroupPath, owner))
			w.Whispers = append(w.Whispers, k)
		}
	}

	all := make([]*Workload, 0, len(known))
	for _, w := range known {
		slices.SortFunc(w.Whispers, compareFindings)
		slices.SortFunc(w.Limits, func(a, b *v1alpha1.WorkloadWhisper) int { return strings.Compare(a.Name, b.Name) })
		all = append(all, w)
	}

	slices.SortFunc(all, compareWorkloadNames)
	return all
}

// compareFindings orders the findings of pods, the worst first.
func compareFindings(a, b *v1alpha1.KernelWhisper) int {
	return cmp.Or(orderOf(a).Compare(orderOf(b)), strings.Compare(a.Name, b.Name))
}

func orderOf(k *v1alpha1.KernelWhisper) harm.Order {
	if IsOver(k) {
		return harm.Order{}
	}
	return harm.Order{
		Impact:             harm.OfFinding(k),
		Urgency:            slices.Index([]v1alpha1.Severity{advice.Info, advice.Warning, advice.Critical}, k.Spec.Severity),
		ThrottlePercentage: ptr.Deref(k.Spec.Evidence.ThrottlePercentage, 0),
	}
}

func compareWorkloadNames(a, b *Workload) int {
	return cmp.Or(
		strings.Compare(a.Namespace, b.Namespace),
		strings.Compare(a.Name, b.Name),
		strings.Compare(strings.ToLower(a.Kind), strings.ToLower(b.Kind)),
	)
}

// ownerAmong returns the workload of a finding's pod. If the finding has no workload, the
// workload's name is derived from the pod's name. A truncated name is completed from the
// WorkloadWhispers.
func ownerAmong(limits []*v1alpha1.WorkloadWhisper, k *v1alpha1.KernelWhisper) (kind, name string) {
	if kind, name, ok := strings.Cut(k.Spec.Workload, "/"); ok {
		return kind, name
	}
	if isTruncated(k.Spec.PodName) {
		for _, l := range limits {
			if l.Namespace == k.Namespace && BelongsTo(k.Spec.PodName, l.Spec.WorkloadName) {
				return "", l.Spec.WorkloadName
			}
		}
	}
	return "", OwnerOfPod(k.Spec.PodName)
}

const (
	// Kubernetes truncates the name that a pod gets from its controller, and adds a random suffix; see
	// k8s.io/apiserver/pkg/storage/names.
	maxPrefixLength = 58
	suffixLength    = 5
)

// isTruncated reports whether Kubernetes seems to have shortened a pod's generated name. Such a name has the
// maximum length, and no dash before its random suffix.
func isTruncated(pod string) bool {
	return len(pod) == maxPrefixLength+suffixLength && pod[maxPrefixLength-1] != '-' && consistsOf(pod[maxPrefixLength:], random, suffixLength, suffixLength)
}

// BelongsTo reports whether a pod belongs to a workload, judging only by their names.
func BelongsTo(pod, workload string) bool {
	matchesTruncatedName := isTruncated(pod) && strings.HasPrefix(workload, pod[:maxPrefixLength])
	return OwnerOfPod(pod) == workload || matchesTruncatedName
}

// OwnerOfPod derives the name of a pod's workload from the pod's name. If that is not possible, it returns the pod's
// name. Controllers append "-<number>" or "-<random>" to the workload's name. Before the random part, a
// Deployment adds a hash, and a CronJob adds the time in minutes. For example, "web-0", "web-x7k2p" and
// "web-5d8f7c9b6d-x7k2p" all result in "web".
func OwnerOfPod(pod string) string {
	if isTruncated(pod) {
		owner, rest, ok := cutAtLastDash(pod[:maxPrefixLength])
		isPartOfHashOrTime := consistsOf(rest, random, 1, 10) || consistsOf(rest, digits, 1, 8)
		if ok && isPartOfHashOrTime {
			return owner
		}
		return pod[:maxPrefixLength]
	}

	workload, suffix, ok := cutAtLastDash(pod)
	switch {
	case !ok:
		return pod
	case consistsOf(suffix, digits, 1, 10):
		return workload
	case !consistsOf(suffix, random, suffixLength, suffixLength):
		return pod
	}

	owner, middle, ok := cutAtLastDash(workload)
	isHashOrTime := consistsOf(middle, random, 6, 10) || consistsOf(middle, digits, 8, 8)
	if ok && isHashOrTime {
		return owner
	}

	return workload
}

const (
	digits = "0123456789"
	// random is the alphabet of random suffixes, from k8s.io/apimachinery/pkg/util/rand. It has no
	// vowels and no digits that look like letters.
	random = "bcdfghjklmnpqrstvwxz2456789"
)

func cutAtLastDash(s string) (before, after string, ok bool) {
	i := strings.LastIndexByte(s, '-')
	if i <= 0 {
		return s, "", false
	}
	return s[:i], s[i+1:], true
}

func consistsOf(s, alphabet string, minLength, maxLength int) bool {
	return len(s) >= minLength && len(s) <= maxLength && strings.Trim(s, alphabet) == ""
}
