package summary

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

// Type is the kind of a problem. The names are those in the column PROBLEM of kubectl get findings.
type Type string

// The types of problems.
const (
	Throttling   Type = event.TypeCPUThrottle
	Restart      Type = event.TypeContainerRestart
	Waiting      Type = event.TypeCPUStarvation
	Memory       Type = event.TypeMemoryPressure
	Connections  Type = event.TypeNetworkIssue // only if the accept queue drops connections
	LimitTooHigh Type = "cpu_limit_too_high"
)

// Noun returns the type's name for use in text.
func (t Type) Noun() string {
	switch t {
	case Throttling:
		return "throttling"
	case Restart:
		return "restarts"
	case Waiting:
		return "waiting for a CPU"
	case Memory:
		return "memory pressure"
	case Connections:
		return "dropped connections"
	}
	return "a CPU limit that is too high"
}

// TypeOf returns the type of a pod's finding, or "" if summaries do not include such findings. A
// finding about a user's alert counts as throttling if it recommends a limit for one container.
func TypeOf(k *v1alpha1.KernelWhisper) Type {
	switch t := Type(k.Spec.SignalType); t {
	case Throttling, Restart, Waiting, Memory:
		return t
	case Connections:
		if k.Status.Phase == v1alpha1.Active && harm.IsHarm(harm.OfFinding(k)) {
			return t
		}
	case event.TypeAlert:
		if k.Spec.ContainerName != "" && recommendedMillicores(k) > 0 {
			return Throttling
		}
	}
	return ""
}

// Problem is one problem of a container, in all replicas.
type Problem struct {
	Type     Type              `json:"type"`
	Severity v1alpha1.Severity `json:"severity,omitempty"`
	Impact   *v1alpha1.Impact  `json:"impact,omitempty"`
	// Description says what was measured, in one or a few sentences.
	Description string `json:"description"`
	// Pods is the number of pods that have a finding of this type.
	Pods       int        `json:"pods,omitempty"`
	Since      *time.Time `json:"since,omitempty"`
	Unverified bool       `json:"unverified,omitempty"`
	// ByLimit reports that the CPU limit causes the problem. The recommendations are then in the Summary.
	ByLimit         bool                      `json:"causedByCPULimit,omitempty"`
	Recommendations []v1alpha1.Recommendation `json:"recommendations,omitempty"`

	finding *v1alpha1.KernelWhisper // the finding of the worst pod; nil for Throttling and LimitTooHigh
}

// Main returns the most urgent problem, or nil.
func (s *Summary) Main() *Problem {
	if len(s.Problems) == 0 {
		return nil
	}
	return &s.Problems[0]
}

// Problem returns the problem of the given type, or nil.
func (s *Summary) Problem(t Type) *Problem {
	if i := slices.IndexFunc(s.Problems, func(p Problem) bool { return p.Type == t }); i >= 0 {
		return &s.Problems[i]
	}
	return nil
}

// OtherProblems returns the problems that the action for the main problem does not solve.
func (s *Summary) OtherProblems() []Problem {
	if len(s.Problems) == 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.Problems[1:]), func(p Problem) bool {
		return p.ByLimit && s.Main().ByLimit
	})
}

// HasAction reports whether there is a recommendation for the main problem.
func (s *Summary) HasAction() bool {
	p := s.Main()
	if p == nil {
		return false
	}

	hasLimitAdvice := p.ByLimit && s.Advice() != nil
	return len(p.Recommendations) > 0 || hasLimitAdvice
}

// Explains reports whether the main problem accounts for a cause of delay, such as advice.ByLimit.
func (s *Summary) Explains(cause string) bool {
	p := s.Main()
	if p == nil {
		return false
	}

	typeOfCause := Type((&advice.Cause{Name: cause}).Finding())
	limitIsTooLow := p.ByLimit && p.Type != LimitTooHigh

	return p.Type == typeOfCause || (limitIsTooLow && cause == advice.ByLimit)
}

const leastUrgent = 9

// urgencyOrder returns the position of a problem among all problems, where 0 is the most urgent. Throttling
// precedes waiting, because heavy throttling itself causes waiting. p may be nil.
func (p *Problem) urgencyOrder() int {
	switch {
	case p == nil, p.Type == LimitTooHigh:
		return leastUrgent
	case p.Unverified:
		return 8
	case p.Type == Memory && p.Severity == advice.Critical:
		return 0
	case p.Type == Restart && (p.ByLimit || len(p.Recommendations) > 0):
		return 1
	case p.Type == Throttling && (p.Severity != advice.Info || harm.Matters(p.Impact)):
		return 2
	case p.Type == Memory && p.Severity != advice.Info:
		return 3
	case p.Type == Waiting && p.Severity != advice.Info:
		return 4
	case p.Type == Connections: // The problems above can cause this problem.
		return 5
	case p.Type == Throttling:
		return 6
	}

	return 7 // a restart without a known fix
}

// listProblems sets the restarts and the problems. The most urgent problem comes first.
func (s *Summary) listProblems() {
	for _, t := range []Type{Restart, Waiting, Memory, Connections} {
		if found := s.activeFindings(t); len(found) > 0 {
			s.Problems = append(s.Problems, s.problemOf(t, found))
		}
	}
	for _, k := range s.activeFindings(Restart) {
		s.Restarts = append(s.Restarts, s.describeRestart(k))
	}

	// If the limit caused restarts and its throttling was not measured, the limit is not a separate problem.
	restart := s.Problem(Restart)
	coveredByRestart := restart != nil && restart.ByLimit && s.ShownThrottling() == nil && !s.IsResizedInPlace()
	if s.Finding != "" && !coveredByRestart {
		s.Problems = append(s.Problems, s.problemOfLimit())
	}

	slices.SortStableFunc(s.Problems, func(a, b Problem) int { return cmp.Compare(a.urgencyOrder(), b.urgencyOrder()) })
	if p := s.Main(); p != nil && s.Finding == "" && s.Workload == nil {
		s.Unverified = p.Unverified
	}
}

// problemOfLimit returns the problem that the finding about the CPU limit reports.
func (s *Summary) problemOfLimit() Problem {
	p := Problem{
		Type:       Throttling,
		Severity:   s.severity,
		Pods:       countPods(s.activeFindings(Throttling)),
		Since:      s.Since,
		Unverified: s.Unverified,
		ByLimit:    true,
	}
	if s.Finding == string(v1alpha1.LimitTooHigh) {
		p.Type = LimitTooHigh
	}

	p.Impact, _ = s.impactOfLimit()
	p.Description = s.describeThrottling(p)
	return p
}

// problemOf merges the findings of one type. It describes the worst of the most urgent findings.
func (s *Summary) problemOf(t Type, found []*v1alpha1.KernelWhisper) Problem {
	all := make([]Problem, len(found))
	for i, k := range found {
		p := Problem{
			Type:            t,
			Impact:          harm.OfFinding(k),
			Severity:        k.Spec.Severity,
			Unverified:      k.Spec.Unverified,
			Recommendations: k.Status.Recommendations,
			finding:         k,
		}
		if v1alpha1.ForCPULimit(p.Recommendations) != nil {
			// If the limit has changed since the restart, the restart's advice is out of date.
			p.ByLimit = s.Finding != "" && s.Finding != string(v1alpha1.LimitTooHigh)
			p.Recommendations = nil // Only the Summary holds advice about the limit.
			if !p.ByLimit || s.IsResizedInPlace() {
				p.Impact = harm.None()
				p.Severity = advice.Warning // The restart no longer counts as harm, so it is not critical.
			}
		}
		all[i] = p
	}

	p := slices.MinFunc(all, func(a, b Problem) int {
		return cmp.Or(cmp.Compare(a.urgencyOrder(), b.urgencyOrder()), harm.Compare(a.Impact, b.Impact))
	})
	p.Pods = countPods(found)
	p.Description = Headline(p.finding)
	p.Since, _ = findingTimes(p.finding.Status.FindingStatus)
	if t == Restart {
		p.Description = s.describeRestart(p.finding)
	}
	if t == Connections { // The finding may begin with other errors, such as retransmits.
		p.Description = fmt.Sprintf("The accept queue overflows for %.0f%% of the connections", p.Impact.Percentage)
		first := slices.IndexFunc(p.Recommendations, func(r v1alpha1.Recommendation) bool { return r.Action == advice.AcceptFaster })
		p.Recommendations = p.Recommendations[max(first, 0):]
	}

	return p
}

func countPods(found []*v1alpha1.KernelWhisper) int {
	names := map[string]bool{}
	for _, k := range found {
		names[k.Spec.PodName] = true
	}
	return len(names)
}

func (s *Summary) describeRestart(k *v1alpha1.KernelWhisper) string {
	isSharedLimit := s.Container != k.Spec.ContainerName
	if isSharedLimit {
		return k.Spec.PodName + ", container " + k.Spec.ContainerName + ": " + Headline(k)
	}
	return k.Spec.PodName + ": " + Headline(k)
}

func (s *Summary) describeThrottling(p Problem) string {
	r := s.row()
	switch {
	case p.Type == LimitTooHigh:
		return "The CPU limit is much higher than the container needs"
	case r.ThrottlePercentage == nil && s.Finding != PodsThrottled && len(s.Measurements()) > 0: // a crash loop, an alert without numbers, or resized pods
		return strings.Join(s.Measurements(), ". ")
	case r.ThrottlePercentage == nil:
		return "The CPU limit throttled the container"
	}

	text := "Throttled in " + Percent(*r.ThrottlePercentage) + " of CPU periods"
	if r.PeriodSeconds != nil {
		text += " " + window{*r.PeriodSeconds, s.measured}.String()
	} else if harm.IsPast(p.Impact) {
		text += " at that time"
	}
	if !event.SameLimit(r.LimitCores, ptr.Deref(s.LimitCores, 0)) {
		text += ", with a limit of " + limit.Format(r.LimitCores)
	}

	switch {
	case countsAffectedReplicas(r):
		text += " (" + countAffected(r) + " pods affected)"
	case r.Pod != "" && r.Replicas > 1:
		text += fmt.Sprintf(", in the worst of %d pods", r.Replicas)
	case r.Pod != "": // There was only one pod.
	case s.Finding == PodsThrottled && p.Pods > 1:
		text += fmt.Sprintf(", in one of %d throttled pods", p.Pods)
	case s.Finding != PodsThrottled && s.Replicas != nil && *s.Replicas > 1:
		text += fmt.Sprintf(", across %.0f pods", *s.Replicas)
	}

	return text
}

// Headline says what a pod's finding is about.
func Headline(k *v1alpha1.KernelWhisper) string {
	e := &k.Spec.Evidence
	memory := evidence.DecodeMemory(e.Values)
	memoryCause := memory.Shortage().Clause(k.Spec.CgroupPath == "")
	insights := PodInsights(k)

	switch kills := memory.OOMKills.Or(0); {
	case kills == 1:
		return "A process was killed because " + memoryCause
	case kills > 1:
		return fmt.Sprintf("%.0f processes were killed because %s", kills, memoryCause)
	case k.Spec.SignalType != event.TypeContainerRestart && e.Process != nil && e.Process.Event != "":
		return fmt.Sprintf("Suspicious action: %s by %s", e.Process.Event, cmp.Or(e.Process.Binary, e.Process.Comm, "an unknown process"))
	case len(insights) > 0:
		return insights[0]
	}
	return nameToWords(string(k.Spec.SignalType))
}

// Percent formats a percentage. Only values below 10% get a decimal place.
func Percent(value float64) string { return printable.Percent(value) }

// Unsummarized describes the active findings of a workload that summaries leave out, such as those
// about retransmits. It returns one line for each type of finding, and for each alert.
func Unsummarized(of owner.Ref, pods []*v1alpha1.KernelWhisper) (lines []string) {
	byType := map[string][]*v1alpha1.KernelWhisper{}
	for _, k := range pods {
		if k.Ref() == of && k.Status.Phase == v1alpha1.Active && TypeOf(k) == "" {
			name := cmp.Or(k.Spec.AlertName, string(k.Spec.SignalType))
			byType[name] = append(byType[name], k)
		}
	}

	for _, name := range slices.Sorted(maps.Keys(byType)) {
		worst := slices.MinFunc(byType[name], compareFindings)
		line := Sentence(Headline(worst))
		if n := countPods(byType[name]); n > 1 {
			line += fmt.Sprintf(" %d pods are affected.", n)
		}
		lines = append(lines, Marked(worst.Spec.Unverified, line+" See finding "+worst.Name+"."))
	}

	return lines
}
