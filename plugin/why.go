package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
	"github.com/kernel-gossip/kernel-gossip/plugin/output"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
	"github.com/kernel-gossip/kernel-gossip/plugin/timeparse"
)

// Question holds the flags of the why subcommand.
type Question struct {
	At     string
	Length time.Duration
}

// span returns the time range that the flags --at and --for select.
func (q *Question) span(now time.Time) (why.Span, error) {
	if q.Length < 0 {
		return why.Span{}, errors.New("--for must be positive")
	}
	if q.At == "" {
		return why.Span{Start: now.Add(-cmp.Or(q.Length, 5*time.Minute)), End: now}, nil
	}

	start, end, err := timeparse.Range(q.At, now)
	switch {
	case errors.Is(err, timeparse.ErrFormat):
		return why.Span{}, fmt.Errorf("--at %.80q is %w: want 14:03, 2026-03-01 14:03 or 2026-03-01T14:03:00Z", q.At, err)
	case err != nil:
		return why.Span{}, fmt.Errorf("--at %.80q: %w", q.At, err)
	case end.IsZero() || q.Length > 0:
		end = start.Add(cmp.Or(q.Length, time.Minute))
	}

	return why.Span{Start: start, End: end}, nil
}

// Why prints the short answer about the target, and what delayed the target in the time range.
func (p Plugin) Why(ctx context.Context, t source.Target, flags Question, now time.Time) error {
	span, err := flags.span(now)
	if err != nil {
		return err
	}

	all, _ := source.Findings(ctx, p.API, p.Namespace) // The answer is useful without the findings too.
	t, wrongName := p.Resolve(ctx, t, all)

	q := why.Question{
		Span:      span,
		Namespace: p.Namespace,
		Kind:      strings.ToLower(t.Kind),
		Name:      t.Name,
		Container: t.Container,
	}

	for _, known := range []string{"deployment", "statefulset", "daemonset", "cronjob", "job", "rollout", "pod", "node"} {
		if source.IsKind(known, t.Kind) {
			q.Kind = known
		}
	}

	a := output.Why{Subject: q.Kind + "/" + q.Name, Zone: now.Location(), Past: flags.At != ""}
	a.Answer, err = p.Explain(ctx, q)
	if wrongName != nil && a.KnownSeconds == 0 { // A deleted pod or workload can still have a record.
		return wrongName
	}
	if err != nil {
		return err
	}
	if q.Kind != "node" {
		p.addFindings(ctx, t, all, &a)
	}

	return p.Printer.Why(a)
}

// addFindings adds the current problem and the recommended limit of the target's workload to an answer.
func (p Plugin) addFindings(ctx context.Context, t source.Target, all []*source.Workload, a *output.Why) {
	found := t.Find(ctx, p.API, all)
	if ref, ok := owner.ParseRef(a.Namespace, a.Workload); ok && len(found) == 0 { // The target is a pod.
		found = source.Target{Kind: ref.Kind, Name: ref.Name, Container: t.Container}.Among(all)
	}

	if a.Elsewhere || len(a.Causes) == 0 {
		a.AlsoHarmed = findAlsoHarmed(a, all)
	}

	p.UpdateAdvice(ctx, found)
	if w := findLimitOwner(&a.Answer, found); w != nil {
		useWorkloadsLimit(&a.Answer, w)
		concludeAfterFix(a, w)
	} else {
		dropLimit(&a.Answer)
	}
	live := p.LiveReader()
	live.DropOutdatedAdvice(ctx, &a.Answer)
	live.CheckResize(ctx, &a.Answer)
	if len(found) > 0 && found[0].Main() != nil {
		a.Current = found[0] // the worst container
		a.Current.OtherContainers = found[1:]
		a.Current.Selected = t.Container != ""
	}
}

// findAlsoHarmed returns the worst container of each other workload that was harmed in the answer's time range.
func findAlsoHarmed(a *output.Why, all []*source.Workload) (harmed []*source.Workload) {
	seen := map[string]bool{a.Subject: true, a.Workload: true}
	for _, w := range all {
		if !seen[w.Ref()] && w.Namespace == a.Namespace && wasHarmedIn(w, why.Span{Start: a.Start, End: a.End}) {
			seen[w.Ref()] = true
			harmed = append(harmed, w)
		}
	}
	return harmed
}

// wasHarmedIn reports whether a container had measured harm in a time range.
func wasHarmedIn(w *source.Workload, span why.Span) bool {
	const detectionTime = 2 * time.Minute

	return slices.ContainsFunc(w.Problems, func(p summary.Problem) bool {
		if p.Type == summary.Throttling {
			p.Impact = cmp.Or(w.PastHarm(), p.Impact)
		}

		beganLater := p.Since != nil && p.Since.After(span.End.Add(detectionTime))
		endedEarlier := harm.IsPast(p.Impact) && p.Impact.LastSeen.Time.Before(span.Start)

		return harm.IsHarm(p.Impact) && !p.Unverified && !beganLater && !endedEarlier
	})
}

// findLimitOwner returns the container whose CPU limit applies to the answer's container, or nil.
func findLimitOwner(a *why.Answer, containers []*source.Workload) *source.Workload {
	for _, w := range containers {
		sharesLimit := a.PodLimit != nil && w.PodLimit != nil
		if sharesLimit || (a.PodLimit == nil && w.Container == a.Container) {
			return w
		}
	}
	return nil
}

// concludeAfterFix says that nothing remains to be done, unless something other than the CPU limit was the main cause. The
// minor causes get no advice either, because throttling itself causes waiting.
func concludeAfterFix(a *output.Why, w *source.Workload) {
	hasOtherCause := len(a.Causes) > 0 && a.Causes[0].Name != advice.ByLimit
	isAboutFix := len(w.Changes) > 0 && (len(a.Causes) == 0 || w.Changes[len(w.Changes)-1].ObservedAt.After(a.Start))

	if w.FixWorked() && isAboutFix && !hasOtherCause {
		a.Recommendations = nil
		a.Done = "Nothing remains to be done about the CPU limit. " + w.LimitHeadline()
	}
}

// useWorkloadsLimit puts the workload's recommendation into the answer, which has no CPU limit of its own.
func useWorkloadsLimit(a *why.Answer, w *source.Workload) {
	adviceIndex := slices.IndexFunc(a.Recommendations, v1alpha1.Recommendation.SetsCPULimit)
	if adviceIndex < 0 {
		return
	}

	// If the limit is too high, the throttling was rare enough for the week's budget.
	if w.SetTo != "" && w.Problem(summary.LimitTooHigh) == nil {
		a.Recommendations[adviceIndex] = *w.Advice()
		return
	}

	a.DropAdviceAboutLimit()
	if len(w.Changes) == 0 || w.ChangedLimitCores != nil { // In the second case, the short answer says that the limit has changed.
		return
	}

	lastChange := w.Changes[len(w.Changes)-1]
	if lastChange.ObservedAt.After(a.Start) && raisesLimit(lastChange) {
		a.Summary += " Since then, " + workload.Summary(lastChange) + "."
	}
}

// dropLimit removes the advice against throttling from the answer about a container without a finding.
func dropLimit(a *why.Answer) {
	if slices.ContainsFunc(a.Recommendations, v1alpha1.Recommendation.SetsCPULimit) {
		a.DropAdviceAboutLimit()
		a.Summary += " No finding that you can read recommends a higher CPU limit."
	}
}

// raisesLimit reports whether a change raises or removes a limit.
func raisesLimit(c v1alpha1.WorkloadChange) bool {
	return c.LimitCores == 0 || c.LimitCores > c.FromCores
}
