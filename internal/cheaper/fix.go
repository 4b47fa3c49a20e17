// Package cheaper decides which fixes for throttling may cost less than a higher CPU limit. None of
// them is certain to help, so they never replace the recommended limit.
package cheaper

import (
	"slices"
	"strings"
)

// Kind identifies a fix. A finding stores the kind as the action of a recommendation.
type Kind string

// The kinds of fixes.
const (
	Probe       Kind = "use_cheaper_probe"
	Heap        Kind = "check_heap_size"
	Profile     Kind = "profile_cpu_usage"
	Threads     Kind = "reduce_parallelism"
	RemoveLimit Kind = "remove_cpu_limit"
)

// Kinds returns all kinds. A kind with more specific evidence comes first.
func Kinds() []Kind { return []Kind{Probe, Heap, Profile, Threads, RemoveLimit} }

// FirstLabel introduces a fix that comes before the recommended limit.
const FirstLabel = "Try first"

// ComesFirst reports whether the fix comes before the recommended limit. These fixes remove work that was
// measured to use most of the CPU time. A higher limit would only pay for that work.
func (k Kind) ComesFirst() bool { return k == Probe || k == Heap }

// Title returns the fix as an instruction without a final period. It returns "" for an unknown kind.
func (k Kind) Title() string {
	switch k {
	case Probe:
		return "Use a cheaper probe"
	case Heap:
		return "Check the heap size"
	case Profile:
		return "Take a CPU profile"
	case Threads:
		return "Run fewer threads"
	case RemoveLimit:
		return "Remove the CPU limit"
	}
	return ""
}

// Link returns the page that explains how to apply the fix, or "".
func (k Kind) Link() string {
	if k == Threads {
		return "https://github.com/kernel-gossip/kernel-gossip/blob/main/docs/recommended-limit.md#run-fewer-threads"
	}
	return ""
}

// Fix is something to try.
type Fix struct {
	Kind Kind `json:"action"`
	// Text says what was measured and what to try.
	Text string `json:"text"`
}

// String returns the text and the link. A finding stores the result as the reason of a recommendation.
func (f Fix) String() string { return strings.TrimSpace(f.Text + " " + f.Kind.Link()) }

// FromRecommendation returns the fix that a finding has stored, or false if the action is not a cheaper fix.
func FromRecommendation(action, reason string) (Fix, bool) {
	kind := Kind(action)
	text := strings.TrimSuffix(reason, " "+kind.Link())

	return Fix{Kind: kind, Text: text}, slices.Contains(Kinds(), kind)
}

// List has at most one fix of each kind, in the order of [Kinds].
type List []Fix

// With returns a list that also has the given fixes. The first fix of each kind is kept.
func (l List) With(fixes ...Fix) List {
	candidates := slices.Concat(l, fixes)

	var result List
	for _, kind := range Kinds() {
		if i := candidates.index(kind); i >= 0 {
			result = append(result, candidates[i])
		}
	}

	// Without a limit, a container that wastes its CPU time would waste more.
	mayWasteCPU := result.Has(Heap) || result.Has(Profile)
	if mayWasteCPU {
		result = result.without(RemoveLimit)
	}

	// A probe's command runs beside the server, so a server with one thread would seem to have several.
	if result.Has(Probe) {
		result = result.without(Threads)
	}

	return result
}

// First returns the fix that comes before the recommended limit, or nil.
func (l List) First() *Fix {
	if len(l) == 0 || !l[0].Kind.ComesFirst() {
		return nil
	}
	return new(l[0])
}

func (l List) without(kind Kind) List {
	return slices.DeleteFunc(l, func(f Fix) bool { return f.Kind == kind })
}

// Has reports whether the list has a fix of the given kind.
func (l List) Has(kind Kind) bool { return l.index(kind) >= 0 }

func (l List) index(kind Kind) int {
	return slices.IndexFunc(l, func(f Fix) bool { return f.Kind == kind })
}
