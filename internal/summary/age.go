package summary

import (
	"regexp"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// lastWindow matches the words with which a finding describes a window that ended when the finding was stored.
var lastWindow = regexp.MustCompile(`\b(In|in|within) the last (hour|(\d+) (second|minute)s?)\b`)

// Dated keeps the words "in the last 60 seconds" in a text only if they are still true. Otherwise, it says when
// the window ended. measured is nil if that time is unknown.
func Dated(text string, measured *metav1.Time) string {
	if measured == nil {
		return text
	}
	age := time.Since(measured.Time)

	return lastWindow.ReplaceAllStringFunc(text, func(words string) string {
		match := lastWindow.FindStringSubmatch(words)
		preposition, span, count, unit := match[1], match[2], match[3], match[4]

		length := time.Hour
		if count != "" {
			length, _ = time.ParseDuration(count + unit[:1]) // An overflow gives 0, which is never recent.
		}
		if isRecent := age <= length/4; isRecent {
			return words
		}

		switch preposition {
		case "in":
			preposition = "over"
		case "In":
			preposition = "Over"
		}
		return preposition + " " + strings.Replace(span, "hour", "one hour", 1) + " ending " + duration.HumanDuration(age) + " ago"
	})
}

// DatedAll applies Dated to a copy of several texts.
func DatedAll(texts []string, measured *metav1.Time) []string {
	texts = slices.Clone(texts)
	for i, text := range texts {
		texts[i] = Dated(text, measured)
	}
	return texts
}

// measuredAt returns when the values of a workload's finding were measured. The operator may have copied them
// from a pod's finding minutes later.
func (s *Summary) measuredAt(w *v1alpha1.WorkloadWhisper) *metav1.Time {
	if r := w.Status.WorstReplica; r != nil && r.ThrottlePercentage != nil {
		for _, k := range s.activeFindings(Throttling) {
			e := &k.Spec.Evidence
			hasSameValues := ptr.Equal(e.ThrottlePercentage, r.ThrottlePercentage) && ptr.Equal(e.PeriodSeconds, r.PeriodSeconds)
			if k.Spec.PodName == r.Pod && hasSameValues {
				return k.Status.LastSeen
			}
		}
	}

	return w.Status.LastSeen
}

// LastReport returns when one of the summary's findings was last reported, or the zero time.
func (s *Summary) LastReport() (last time.Time) {
	var times []*metav1.Time
	if s.Workload != nil {
		times = append(times, s.Workload.Status.LastSeen)
	}
	for _, k := range s.PodFindings {
		times = append(times, k.Status.LastSeen)
	}

	for _, t := range times {
		if t != nil && t.After(last) {
			last = t.Time
		}
	}
	return last
}

// IsStale reports whether the findings are older than a running operator lets them become while a problem lasts.
// The operator renews such findings every hour.
func (s *Summary) IsStale() bool {
	const staleAfter = 75 * time.Minute

	last := s.LastReport()
	return !last.IsZero() && time.Since(last) > staleAfter
}
