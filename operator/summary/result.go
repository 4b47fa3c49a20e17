package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// resultLasts is how long an active finding shows the result of a change.
const resultLasts = 24 * time.Hour

// Result compares the container before and after the last change of its CPU limit, with one sentence for
// each value. It begins with the harm that was reported, and ends with what is still unknown.
func (s *Summary) Result() []string {
	if len(s.Changes) == 0 {
		return nil
	}
	c := s.Changes[len(s.Changes)-1]
	isOld := s.Updated != nil && s.Updated.Sub(c.ObservedAt.Time) > resultLasts
	if isOld {
		return nil
	}

	unknowns := s.listUnknowns(c)
	if c.After == (v1alpha1.Performance{}) {
		return unknowns
	}

	// If the problem has returned, the result must agree with the row.
	if r := s.WorstReplica; r != nil && harm.IsAffected(*r) && !harm.IsPast(r.Impact) && event.SameLimit(r.LimitCores, c.LimitCores) {
		recorded := c.After
		c.After = r.Performance
		harm.FillGaps(&c.After, recorded)
		c.MeasuredPercentage = cmp.Or(r.ThrottlePercentage, c.MeasuredPercentage)
		c.UnmeasuredReplicas = 0 // The worst replica is known.
	}

	all := append(compareHarm(c),
		compareValues(c, "Throttled periods", c.BeforePercentage, cmp.Or(c.MeasuredPercentage, c.InterimPercentage), Percent),
		compareValues(c, "CPU usage", c.Before.CPUUsageCores, c.After.CPUUsageCores, limit.Format),
		compareLoad(c.Comparison),
		describeNextCause(c),
	)
	switch {
	case s.resolved && verdict.AwaitsFinalLimit(c):
		all = append(all, describeFinalLimit(c))
	case verdict.FinalLimit(s.Changes) == 0:
		all = append(all, describeNeed(c, verdict.HighestRaisedLimit(s.Changes)))
	}
	all = slices.DeleteFunc(all, func(sentence string) bool { return sentence == "" })

	return append(all, unknowns...)
}

// FixWorked reports whether the container has no problem left, and has met its budget since the last change of its CPU limit.
func (s *Summary) FixWorked() bool {
	if !s.resolved || s.Main() != nil || len(s.Changes) == 0 {
		return false
	}

	c := s.Changes[len(s.Changes)-1]
	throttled := cmp.Or(c.MeasuredPercentage, c.InterimPercentage)
	isWithinBudget := throttled != nil && *throttled <= 100*limit.Budget && len(s.listUnknowns(c)) == 0

	return c.LimitCores == 0 || workload.Enough(c) || isWithinBudget
}

// listUnknowns says why the result of a resolved finding does not prove that the new limit is enough.
func (s *Summary) listUnknowns(c v1alpha1.WorkloadChange) (all []string) {
	if !s.resolved {
		return nil
	}

	if c.UnmeasuredReplicas > 0 {
		all = append(all, "The result lacks "+printable.Count(int(c.UnmeasuredReplicas), "pod")+" without a measurement at this limit.")
	}
	if harm.IsBelowRecommendation(c) && !workload.Enough(c) {
		all = append(all, fmt.Sprintf("%s is below the %s that was recommended for the peak.", limit.Format(c.LimitCores), limit.Format(c.RecommendedCores)))
	}

	return all
}

func compareValues(c v1alpha1.WorkloadChange, subject string, before, after *float64, format func(float64) string) string {
	switch {
	case after == nil:
		return ""
	case before == nil:
		return fmt.Sprintf("%s averaged %s after the change.", subject, format(*after))
	}
	return compareTexts(c, subject, format(*before), format(*after))
}

func compareTexts(c v1alpha1.WorkloadChange, subject, before, after string) string {
	switch {
	case c.UnmeasuredReplicas > 0: // The worst replica may be missing, so the difference may be no gain.
		return fmt.Sprintf("%s averaged %s before the change, and %s in the pods that were measured afterward.", subject, before, after)
	case before == after:
		return fmt.Sprintf("%s stayed at %s.", subject, after)
	}
	return fmt.Sprintf("%s went from %s to %s.", subject, before, after)
}

// compareHarm begins with the value that the list has shown. The whole duration of requests never comes first,
// because it includes waits that no limit changes. Some sentences may be empty.
func compareHarm(c v1alpha1.WorkloadChange) []string {
	times := []string{compareDelays(c), compareDrops(c), compareLatency(c), compareQueues(c)}
	hadOtherImpact := c.Before.DroppedDatagramsPerSecond > 0 || showsQueue(c.Before)
	queueWasTheDelay := showsQueue(c.Before) && ptr.Deref(harm.QueueOf(c.Before).Estimate(), 0) > ptr.Deref(c.Before.DelaySeconds, 0)
	if queueWasTheDelay || (hadOtherImpact && !hadNotableDelay(c.Before)) {
		times = []string{compareDrops(c), compareQueues(c), compareDelays(c), compareLatency(c)}
	}

	if ptr.Deref(c.Before.Restarts, 0) > 0 {
		return slices.Insert(times, 0, compareRestarts(c))
	}
	return append(times, compareRestarts(c))
}

// hadNotableDelay reports whether a replica's delay was long enough for the list to show it.
func hadNotableDelay(p v1alpha1.Performance) bool {
	return ptr.Deref(p.DelaySeconds, 0) > delay.ContinuingFactor*delay.HarmfulBoundSeconds
}

// showsQueue reports whether the impact of a replica includes a queue.
func showsQueue(p v1alpha1.Performance) bool {
	if p.DelaySeconds == nil {
		return harm.QueueOf(p).IsReported()
	}

	delayed := &v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: *p.DelaySeconds, LowerBound: p.DelayIsLowerBound}
	return harm.WithQueue(delayed, delay.Queue{Seconds: harm.QueueOf(p).Estimate()}).QueueSeconds > 0
}

func wasNeverThrottled(c v1alpha1.WorkloadChange) bool {
	return c.LimitCores == 0 || ptr.Equal(cmp.Or(c.MeasuredPercentage, c.InterimPercentage), new(0.0))
}

// compareDrops returns "" unless throttling made the container drop datagrams before a change.
func compareDrops(c v1alpha1.WorkloadChange) string {
	const subject = "The loss of datagrams"
	before := c.Before.DroppedDatagramsPerSecond
	after := c.After.LostDatagramsPerSecond
	isStillBlamed := c.After.DroppedDatagramsPerSecond > 0

	switch {
	case before == 0:
		return ""
	case isStillBlamed: // The row shows this rate.
		return compareTexts(c, subject, formatLoss(before), formatLoss(c.After.DroppedDatagramsPerSecond))
	case after == nil:
		return fmt.Sprintf("%s was %s before the change, and is unknown at the new limit.", subject, formatLoss(before))
	}

	comparison := compareTexts(c, subject, formatLoss(before), formatLoss(*after))
	if *after < 1 {
		return comparison
	}
	return comparison + " " + explainRemainingLoss(c)
}

func formatLoss(perSecond float64) string {
	if perSecond > 0 && perSecond < 1 {
		return "less than 1 per second"
	}
	return fmt.Sprintf("%.0f per second", perSecond)
}

// explainRemainingLoss is about a loss that no exporter blames on the new limit. Under notable throttling, an
// exporter's verdict may still be to come.
func explainRemainingLoss(c v1alpha1.WorkloadChange) string {
	const check = " Check whether bursts exceed the receive buffer (SO_RCVBUF, net.core.rmem_max), and whether the reader waits for a backend."

	percent := cmp.Or(c.MeasuredPercentage, c.InterimPercentage)
	hardlyThrottled := c.LimitCores == 0 || (percent != nil && *percent < 100*delay.MinRatioForDrops)
	if hardlyThrottled {
		return "The CPU limit is no longer the reason." + check
	}
	return "So far, throttling does not explain that loss." + check
}

// compareDelays returns "" unless the limit added latency before a change.
func compareDelays(c v1alpha1.WorkloadChange) string {
	subject := "The latency that the CPU limit adds"
	before := c.Before.DelaySeconds
	after := c.After.DelaySeconds
	if before == nil {
		subject = "The delay of rare requests"
		before = c.Before.RareRequestDelaySeconds
		after = cmp.Or(c.After.RareRequestDelaySeconds, after)
	}
	if ptr.Deref(before, 0) < delay.MinStatedSeconds {
		return ""
	}

	hadRequests := c.After.RequestsPerSecond != nil
	if after == nil && wasNeverThrottled(c) && hadRequests {
		after = new(0.0)
	}

	was := formatDelay(*before, c.Before.DelayIsLowerBound)
	if after == nil {
		return fmt.Sprintf("%s was %s before the change.", subject, was)
	}
	return compareTexts(c, subject, was, formatDelay(*after, c.After.DelayIsLowerBound))
}

func formatDelay(seconds float64, isLowerBound bool) string {
	switch {
	case isLowerBound:
		return "at least " + harm.FormatSeconds(seconds)
	case seconds == 0:
		return "0 ms"
	}
	return harm.FormatSeconds(seconds)
}

func compareLatency(c v1alpha1.WorkloadChange) string {
	if !harm.TracesWork(c.Before, c.After) {
		return ""
	}

	before := c.Before.SlowestRequestsSeconds
	after := c.After.SlowestRequestsSeconds
	omitsQueue := showsQueue(c.Before) || harm.MissesQueue(c.Before) || harm.MissesQueue(c.After)
	mayBeStreamed := c.Before.DelayIsLowerBound || c.After.DelayIsLowerBound

	subject := "The slowest 1% of requests"
	var caveats string
	if omitsQueue {
		subject = "In the server, the slowest 1% of requests"
		caveats = " " + Sentence(delay.PoolCaveat)
	}
	if mayBeStreamed {
		caveats += " " + Sentence(delay.StreamCaveat)
	}

	if after == nil {
		return ""
	}
	return compareValues(c, subject, before, after, harm.FormatSeconds) + caveats
}

// compareQueues returns "" unless work kept queuing before a change, or the requests after it miss a queue.
func compareQueues(c v1alpha1.WorkloadChange) string {
	before := harm.QueueOf(c.Before)
	if !before.IsReported() && !harm.MissesQueue(c.After) {
		return ""
	}

	// A pod that is never throttled reports no queue time. The time is about the slowest 1% of work, so it
	// is 0 if at most 1% of the periods are throttled.
	after := c.After.QueueSeconds
	percent := cmp.Or(c.MeasuredPercentage, c.InterimPercentage)
	hardlyThrottled := c.LimitCores == 0 || (percent != nil && *percent <= 1)
	if after == nil && hardlyThrottled {
		after = new(0.0)
	}

	// A saturated container has no queue time to compare.
	const subject = "The queue time" + delay.QueueCaveat + ","
	switch {
	case harm.QueueOf(c.After).IsSaturated():
		return "The container was saturated at the new limit, so a backlog may have grown."
	case before.IsSaturated():
		return strings.TrimSpace("The container was saturated before the change. " + compareValues(c, subject, nil, after, delay.FormatQueue))
	}
	return compareValues(c, subject, before.Estimate(), after, delay.FormatQueue)
}

// compareRestarts describes the restarts before and after a change. It returns "" if none are known.
func compareRestarts(c v1alpha1.WorkloadChange) string {
	before := ptr.Deref(c.Before.Restarts, 0)
	switch after := c.After.Restarts; {
	case after == nil, before+*after == 0:
		return ""
	case c.Before.Restarts == nil:
		return "The container has had " + printable.Count(int(*after), "restart") + " since the change."
	case c.UnmeasuredReplicas > 0:
		return fmt.Sprintf("The container had %s before the change, and %d in the pods that were measured afterward.", printable.Count(int(before), "restart"), *after)
	default:
		return fmt.Sprintf("Restarts went from %d to %d.", before, *after)
	}
}

// describeNeed returns "" unless a raise has ended the throttling, and was clearly higher than needed since. A need
// within a limit that was too low shows only that the measurement has missed the peak or the start.
func describeNeed(c v1alpha1.WorkloadChange, tooLowCores float64) string {
	const generousFactor = 1.5

	percent := cmp.Or(c.MeasuredPercentage, c.InterimPercentage)
	hasEnded := percent != nil && *percent <= 100*limit.Budget && c.UnmeasuredReplicas == 0
	wasGenerous := c.LimitCores > c.FromCores && c.LimitCores >= generousFactor*c.NeededCores
	isPlausible := c.NeededCores > tooLowCores && !event.SameLimit(c.NeededCores, tooLowCores)
	if !hasEnded || !wasGenerous || !isPlausible {
		return ""
	}

	caveat := ""
	if ptr.Deref(c.Before.Restarts, 0) > 0 {
		caveat = ", but the start may need more"
	}

	minutes := printable.Count(max(1, int(c.NeedMeasuredSeconds/60)), "minute")
	return fmt.Sprintf("In a measurement of %s, %s would have been enough%s. Advice to lower the limit needs a week.", minutes, limit.Format(c.NeededCores), caveat)
}

// compareLoad returns a caveat if the request rate changed too much, or if too few requests were traced
// after the change. Otherwise, it returns "".
func compareLoad(c v1alpha1.Comparison) string {
	before := ptr.Deref(c.Before.RequestsPerSecond, 0)
	after := ptr.Deref(c.After.RequestsPerSecond, 0)

	switch {
	case before > 0 && after == 0 && c.After.SlowestRequestsSeconds == nil:
		return "Too few requests were traced after the change to compare their latency."
	case before == 0, after == 0:
		return ""
	case max(before, after) > harm.ComparableLoad*min(before, after):
		return fmt.Sprintf("The load changed too much to compare, from %.1f to %.1f requests per second in each pod.", before, after)
	}
	return ""
}

// takeResize sets s.Changes to the latest in-place resize in the pods' findings. It is used if the
// workload has no finding.
func (s *Summary) takeResize() {
	var last v1alpha1.LimitChange
	var unverified bool
	for _, k := range s.PodFindings {
		for _, c := range k.Status.LimitChanges {
			if c.ObservedAt.After(last.ObservedAt.Time) {
				last = c
				unverified = k.Spec.Unverified
			}
		}
	}

	isCurrent := s.LimitCores == nil || event.SameLimit(*s.LimitCores, last.LimitCores)
	isLessTrusted := unverified && s.Finding != "" && !s.Unverified
	// After is empty if no pod was resized, or if nothing has been measured since then.
	if !isCurrent || isLessTrusted || last.After == (v1alpha1.Performance{}) {
		return
	}

	c := v1alpha1.WorkloadChange{
		ObservedAt:        last.ObservedAt,
		FromCores:         last.FromCores,
		LimitCores:        last.LimitCores,
		Comparison:        last.Comparison,
		BeforePercentage:  new(100 * last.BeforeRatio),
		InterimPercentage: new(100 * last.MeasuredRatio),
	}
	s.Changes = []v1alpha1.WorkloadChange{c}
	if s.Finding == "" {
		s.resolved = true
		s.Unverified = unverified
		s.takeRow(harm.ReplicaAfterChange(c))
	}
}
