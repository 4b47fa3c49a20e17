package summary

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

const (
	// unknown is the value that Harm uses for a factor that was not measured.
	unknown = 0.5
	// minIdleShare is the minimum of Harm's factor for idle CPU time. It is not 0, so that findings can
	// still be ordered if the CPU was never idle.
	minIdleShare = 0.05
	// lasting is how long a finding must last to get its full weight. A new finding gets half of
	// that weight.
	lasting = time.Hour
)

// Harm scores a finding from 0 to 1. The score is a product of four factors. The first is the share
// of time for which the container was delayed. The second is the share of that delay during which
// the CPU was idle. The last two factors stand for the finding's severity and duration. A resolved
// finding scores 0.
func Harm(w *v1alpha1.KernelWhisper) float64 {
	if w.Status.Phase == v1alpha1.Resolved {
		return 0
	}

	e := &w.Spec.Evidence
	delayedShare := unknown
	idleShare := unknown
	if e.ThrottlePercentage != nil {
		delayedShare = *e.ThrottlePercentage / 100
		if e.ThrottledIdlePercent != nil {
			idleShare = max(*e.ThrottledIdlePercent/100, minIdleShare)
		}
	} else {
		memory := evidence.DecodeMemory(e.Values)
		stalledPercent := memory.SomePressurePercent.Else(evidence.DecodeCPUWait(e.Values).Percent)
		delayedShare = stalledPercent.Times(0.01).Or(delayedShare)
		if _, killed := memory.OOMKills.Positive(); killed {
			delayedShare = 1
		}
	}

	// The weight grows linearly from 0.5 for a new finding to 1 after an hour.
	durationWeight := unknown
	first := w.Status.FirstSeen
	last := w.Status.LastSeen
	if first != nil && last != nil {
		durationWeight += (1 - unknown) * min(1, last.Sub(first.Time).Hours()/lasting.Hours())
	}

	return min(1, delayedShare) * idleShare * severityWeight(w.Spec.Severity) * durationWeight
}

// limitHarm is like Harm for a WorkloadWhisper. It takes the share of idle CPU time from the
// findings of the workload's pods.
func limitHarm(l *v1alpha1.WorkloadWhisper, pods []*v1alpha1.KernelWhisper) float64 {
	if l.Status.Phase == v1alpha1.Resolved || l.Spec.Evidence.ThrottlePercentage == nil {
		return 0
	}
	idleShare := 0.0
	for _, k := range pods {
		if idle := k.Spec.Evidence.ThrottledIdlePercent; idle != nil {
			idleShare = max(idleShare, *idle/100, minIdleShare)
		}
	}
	return min(1, *l.Spec.Evidence.ThrottlePercentage/100) * cmp.Or(idleShare, unknown) * severityWeight(l.Spec.Severity)
}

func severityWeight(s v1alpha1.Severity) float64 {
	switch s {
	case "critical":
		return 1
	case "warning":
		return 0.5
	}
	return 0.25
}

// Workload holds the findings about one workload, or about a pod or cgroup that belongs to no
// workload.
type Workload struct {
	Namespace, Name string
	// Kind is empty if only the names of pods are known.
	Kind string
	// Harm is the harm of the worst finding.
	Harm     float64
	Whispers []*v1alpha1.KernelWhisper   // the worst first
	Limits   []*v1alpha1.WorkloadWhisper // the worst first
}

// GroupByWorkload returns the workloads of all findings, the worst first.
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
	harm := make(map[*v1alpha1.KernelWhisper]float64, len(whispers))
	for _, withKind := range []bool{true, false} {
		for _, k := range whispers {
			if strings.Contains(k.Spec.Workload, "/") != withKind { // A workload has the form "deployment/web".
				continue
			}
			kind, owner := ownerAmong(limits, k)
			w := findOrAdd(k.Namespace, kind, cmp.Or(k.Spec.CgroupPath, owner))
			harm[k] = Harm(k)
			w.Whispers = append(w.Whispers, k)
			w.Harm = max(w.Harm, harm[k])
		}
	}

	all := make([]*Workload, 0, len(known))
	for _, w := range known {
		w.sortFindings(harm)
		if len(w.Limits) > 0 {
			w.Harm = max(w.Harm, limitHarm(w.Limits[0], w.Whispers))
		}
		all = append(all, w)
	}

	slices.SortFunc(all, compareWorkloads)
	return all
}

// sortFindings puts the worst findings first. The argument holds the harm of each pod's finding.
func (w *Workload) sortFindings(harm map[*v1alpha1.KernelWhisper]float64) {
	slices.SortFunc(w.Whispers, func(a, b *v1alpha1.KernelWhisper) int {
		return cmp.Or(cmp.Compare(harm[b], harm[a]), strings.Compare(a.Name, b.Name))
	})
	slices.SortFunc(w.Limits, func(a, b *v1alpha1.WorkloadWhisper) int {
		return cmp.Or(cmp.Compare(limitHarm(b, w.Whispers), limitHarm(a, w.Whispers)), strings.Compare(a.Name, b.Name))
	})
}

// compareWorkloads orders workloads, the worst first.
func compareWorkloads(a, b *Workload) int {
	return cmp.Or(
		cmp.Compare(b.Harm, a.Harm),
		cmp.Compare(len(b.Whispers), len(a.Whispers)),
		strings.Compare(a.Namespace, b.Namespace),
		strings.Compare(a.Name, b.Name),
		strings.Compare(a.Kind, b.Kind),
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
