package harm

import (
	"fmt"
	"strings"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// Cell returns an impact in a few words for a table, or "" for nil.
func Cell(i *v1alpha1.Impact) string {
	switch {
	case IsPast(i) && i.SourceSilent:
		return formatSize(i) + " (stale)"
	case IsPast(i):
		return formatSize(i) + " (past)"
	}
	if IsSaturated(i) && i.Type == v1alpha1.ImpactDelayedRequests {
		return formatSize(i) + saturatedSuffix
	}
	return formatSize(i)
}

// saturatedSuffix follows a delay while the container is saturated.
const saturatedSuffix = ", " + delay.SaturatedCell

// Column is like Cell, but fits into the column of the CRDs. If necessary, it omits what follows a delay.
func Column(i *v1alpha1.Impact) string {
	const maxBytes = 32
	if cell := Cell(i); len(cell) <= maxBytes {
		return cell
	}

	short := *i
	if i.Type == v1alpha1.ImpactDelayedRequests {
		short.DroppedDatagramsPerSecond = 0
		short.QueueSeconds = queueSeconds(i)
		short.Saturated = false
	}
	if i.Type == v1alpha1.ImpactQueuedWork { // The queue is the reason for the row.
		short.DelaySeconds = 0
		short.RareRequestDelaySeconds = 0
	}
	if cell := Cell(&short); len(cell) <= maxBytes {
		return cell
	}
	return formatSize(&short)
}

func formatSize(i *v1alpha1.Impact) string {
	switch TypeOf(i) {
	case v1alpha1.ImpactOOMKills:
		return "OOM kills"
	case v1alpha1.ImpactRestarts:
		if i.Count == 0 {
			return "restarts"
		}
		return printable.Count(int(i.Count), "restart")
	case v1alpha1.ImpactDelayedRequests:
		return formatDelay(i)
	case v1alpha1.ImpactDroppedDatagrams:
		return fmt.Sprintf("drops %.0f datagrams/s", i.DroppedDatagramsPerSecond)
	case v1alpha1.ImpactDroppedConnections:
		return fmt.Sprintf("%.0f%% not accepted", i.Percentage)
	case v1alpha1.ImpactStalled:
		if isStarvedServer(i) {
			return "CPU wait " + DelayOf(i).Cell()
		}
		return fmt.Sprintf("stalled %.0f%%", i.Percentage)
	case v1alpha1.ImpactQueuedWork:
		if DelayOf(i).Basis == Estimated {
			return formatDelay(i)
		}
		return formatQueue(i)
	case v1alpha1.ImpactSlowerStart:
		return "slower start"
	case v1alpha1.ImpactSlowerBatch:
		return "runs longer"
	case v1alpha1.ImpactNoMeasuredHarm:
		if HasRareRequests(i) {
			return formatRareDelay(i.RareRequestDelaySeconds)
		}
		if IsTolerated(i) && i.LowerBound { // The real delay may be above the threshold.
			return "latency >" + formatCompact(i.DelaySeconds) + ", harm unknown" // "or more" would not fit into the column.
		}
		if IsTolerated(i) {
			return formatDelay(i) + ", tolerated"
		}
		return "none measured"
	}
	return string(TypeOf(i))
}

// formatQueue leads with a measured delay, even though that delay is too small for harm.
func formatQueue(i *v1alpha1.Impact) string {
	queue := delay.QueueCell(i.QueueSeconds)
	if IsSaturated(i) {
		queue = delay.SaturatedCell
	}

	switch {
	case i.DelaySeconds > 0:
		return "latency " + formatAdded(i.DelaySeconds) + ", " + queue
	case i.RareRequestDelaySeconds >= delay.MinStatedSeconds:
		return formatRareDelay(i.RareRequestDelaySeconds) + ", " + queue
	}
	return queue
}

func formatDelay(i *v1alpha1.Impact) string {
	text := "latency " + DelayOf(i).Cell()
	if IsAwaitedRareDelay(i) {
		text = formatRareDelay(i.DelaySeconds)
	}

	if i.DroppedDatagramsPerSecond > 0 {
		text += fmt.Sprintf(", drops %.0f/s", i.DroppedDatagramsPerSecond)
	}
	return text
}

func formatRareDelay(seconds float64) string { return "rare requests " + formatAdded(seconds) }

func formatAdded(seconds float64) string { return "+" + formatCompact(seconds) }

func formatCompact(seconds float64) string {
	return strings.ReplaceAll(FormatSeconds(seconds), " ", "")
}

// HasDelay reports whether an impact states a delay or a queue, harmful or not. i may be nil.
func HasDelay(i *v1alpha1.Impact) bool {
	return i != nil && (DelayOf(i).Seconds >= delay.MinStatedSeconds || HasRareRequests(i) || hasQueue(i))
}

// Describe returns an impact as a sentence without the final period. It returns "" for nil, and for the
// impacts that only repeat the description of their problem.
func Describe(i *v1alpha1.Impact) string {
	text := describeWithTime(i)
	if text != "" {
		text += describeOtherRequests(i)
	}
	if TypeOf(i) == v1alpha1.ImpactDelayedRequests && i.DroppedDatagramsPerSecond > 0 {
		text += ". " + describeDrops(i)
	}
	if text != "" && i.SourceSilent {
		text += ". This is no longer reported, but may continue"
	}
	if text != "" && i.DroppedDatagramsPerSecond > 0 {
		text += ". " + bufferCaveat
	}
	if IsSensitive(i) {
		text += ". The workload is annotated as latency-sensitive"
	}
	return text
}

// describeOtherRequests returns the sentences about more than the slowest requests, each after a period, or "".
func describeOtherRequests(i *v1alpha1.Impact) (text string) {
	if DelayOf(i).Seconds < delay.MinStatedSeconds {
		return ""
	}

	if i.DelayedPercentage >= 1 {
		text += fmt.Sprintf(". %.0f%% of the requests lost more than %s", i.DelayedPercentage, FormatSeconds(delay.HarmfulSeconds))
	}
	if i.MeanDelaySeconds >= delay.MinStatedSeconds {
		text += ". The delayed requests lost " + FormatSeconds(i.MeanDelaySeconds) + " on average"
	}
	if i.ShareUnknown != "" {
		text += ". The share of delayed requests is unknown, because " + explainUnknownShare(i.ShareUnknown)
	}
	return text
}

func explainUnknownShare(reason v1alpha1.ShareUnknownReason) string {
	switch reason {
	case v1alpha1.ShareMultiplexed:
		return "requests overlap on their connections, as with gRPC, HTTP/2 and DNS"
	case v1alpha1.ShareHeld:
		return "many responses take so long that they look like long polls"
	case v1alpha1.ShareStreamed:
		return "a request counts only until its response begins"
	}
	return "too many requests were not measured"
}

func describeWithTime(i *v1alpha1.Impact) string {
	when := ""
	if IsPast(i) {
		when = " " + formatTime(i)
	}

	switch text := describeSize(i); {
	case DelayOf(i).Basis == Estimated:
		return describeEstimate(i, when)
	case TypeOf(i) == v1alpha1.ImpactQueuedWork && i.DelaySeconds > 0:
		return describeDelay(i) + ". " + delay.DescribeQueue(queueOf(i), when)
	case TypeOf(i) == v1alpha1.ImpactQueuedWork && i.RareRequestDelaySeconds >= delay.MinStatedSeconds:
		return describeRareDelay(i, i.RareRequestDelaySeconds) + ". " + delay.DescribeQueue(queueOf(i), when)
	case TypeOf(i) == v1alpha1.ImpactQueuedWork:
		return delay.DescribeQueue(queueOf(i), when)
	case text == "":
		return ""
	case hasQueue(i):
		return text + ". " + delay.DescribeQueue(queueOf(i), when)
	default:
		return text + when
	}
}

// describeEstimate leads with the queue time. A measured delay follows, because the estimate can be background work.
func describeEstimate(i *v1alpha1.Impact, when string) string {
	subject := "requests"
	if i.Type == v1alpha1.ImpactQueuedWork {
		subject = "work"
	}
	text := limitDelays(i) + " the slowest 1% of " + subject + " by " + DelayOf(i).String() + when +
		". That is an estimate of the queue time" + delay.QueueCaveat

	if i.DelaySeconds >= delay.MinStatedSeconds && !i.LowerBound {
		text += ". Inside the server, they lost " + FormatSeconds(i.DelaySeconds) + ". " + delay.PoolCaveat
	}
	return text
}

func hasQueue(i *v1alpha1.Impact) bool { return IsSaturated(i) || queueSeconds(i) > 0 }

// DescribePeak returns a sentence about past harm that was worse than the current impact.
func DescribePeak(i *v1alpha1.Impact) string {
	return "The worst of the last day was " + formatSize(i) + " " + formatTime(i)
}

func formatTime(past *v1alpha1.Impact) string {
	return past.LastSeen.UTC().Format("on Jan 2 at 15:04 MST")
}

func describeSize(i *v1alpha1.Impact) string {
	switch TypeOf(i) {
	case v1alpha1.ImpactRestarts:
		if i.Count <= 1 {
			return "The container was restarted"
		}
		return fmt.Sprintf("The container was restarted %d times", i.Count)
	case v1alpha1.ImpactDelayedRequests:
		return describeDelay(i)
	case v1alpha1.ImpactDroppedDatagrams:
		return describeDrops(i)
	case v1alpha1.ImpactStalled:
		return describeWait(i)
	case v1alpha1.ImpactSlowerStart:
		return "The CPU limit slows down only the container's start"
	case v1alpha1.ImpactSlowerBatch:
		return "The batch work takes longer. If it finishes in time, no action is needed"
	case v1alpha1.ImpactNoMeasuredHarm:
		return describeWithoutHarm(i)
	default:
		return ""
	}
}

// describeWait returns "" unless a server's requests wait for a CPU.
func describeWait(i *v1alpha1.Impact) string {
	switch {
	case i.WaitSeconds == 0:
		return ""
	case IsPast(i):
		return "The slowest 1% of requests waited " + DelayOf(i).String() + " for a CPU"
	}
	return "The slowest 1% of requests wait " + DelayOf(i).String() + " for a CPU"
}

func describeWithoutHarm(i *v1alpha1.Impact) string {
	switch {
	case i.WaitSeconds >= delay.MinStatedSeconds:
		return describeWait(i) + ", which is too little or too brief for an alert"
	case HasRareRequests(i):
		return describeRareDelay(i, i.RareRequestDelaySeconds) + ". They may be probes or scrapes"
	case IsTolerated(i) && i.LowerBound:
		return describeDelay(i) + ". Whether the real delay exceeds the threshold is unknown, so no alert fires"
	case i.DelaySeconds > ThresholdOf(i).Seconds():
		return describeDelay(i) + ", which is too little or too brief for an alert"
	case i.DelaySeconds >= delay.MinStatedSeconds:
		return describeDelay(i) + ", which is too little for an alert"
	}
	return "No harm was measured, but not every delay is visible"
}

func describeDelay(i *v1alpha1.Impact) string {
	amount := FormatSeconds(i.DelaySeconds)
	requests := "slowest 1% of requests"
	if i.LowerBound { // Other requests may be slower for another reason.
		amount = "at least " + amount
		requests = "most affected 1% of requests"
	}

	if IsAwaitedRareDelay(i) {
		return describeRareDelay(i, i.DelaySeconds)
	}
	text := limitDelays(i) + " the " + requests + " by " + amount

	switch {
	case !hasQueue(i):
		return text
	case i.LowerBound:
		return "The " + requests + " lost " + amount
	}
	return text + " in the server. " + delay.PoolCaveat
}

func describeRareDelay(i *v1alpha1.Impact, seconds float64) string {
	return limitDelays(i) + " rare requests by about " + FormatSeconds(seconds)
}

// limitDelays begins a sentence in the tense of an impact.
func limitDelays(i *v1alpha1.Impact) string {
	if IsPast(i) {
		return "The CPU limit delayed"
	}
	return "The CPU limit delays"
}

// FormatSeconds formats a latency, such as "0.4 ms", "195 ms" or "1.5 s".
func FormatSeconds(seconds float64) string {
	switch {
	case seconds >= 1:
		return fmt.Sprintf("%.1f s", seconds)
	case seconds >= 0.001:
		return fmt.Sprintf("%.0f ms", 1000*seconds)
	}
	return fmt.Sprintf("%.1f ms", 1000*seconds)
}

// AddColumns completes the columns of a table with an impact and the CPU usage. Both may be nil.
func AddColumns(c *v1alpha1.Columns, i *v1alpha1.Impact, usageCores *float64) {
	c.Impact = Column(i)
	if usageCores != nil {
		c.Usage = limit.Format(*usageCores)
	}
}
