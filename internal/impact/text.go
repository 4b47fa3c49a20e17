package impact

import (
	"fmt"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// Cell returns an impact in a few words for a table, or "" for nil. The CRDs allow 32 bytes.
func Cell(i *v1alpha1.Impact) string {
	if IsPast(i) {
		return formatSize(i) + " (past)"
	}
	return formatSize(i)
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
		if i.QueueSeconds > 0 { // The queue time is usually closer to the clients' delay than DelaySeconds is.
			return "delayed, " + delay.QueueCell(i.QueueSeconds)
		}
		added := "latency +" + strings.ReplaceAll(FormatSeconds(i.DelaySeconds), " ", "")
		if i.LowerBound {
			return added + " or more"
		}
		return added
	case v1alpha1.ImpactDroppedConnections:
		return fmt.Sprintf("%.0f%% not accepted", i.Percentage)
	case v1alpha1.ImpactStalled:
		return fmt.Sprintf("stalled %.0f%%", i.Percentage)
	case v1alpha1.ImpactQueuedWork:
		return delay.QueueCell(i.QueueSeconds)
	case v1alpha1.ImpactSlowerStart:
		return "slower start"
	case v1alpha1.ImpactSlowerBatch:
		return "runs longer"
	case v1alpha1.ImpactNoMeasuredHarm:
		return "none measured"
	}
	return string(TypeOf(i))
}

// Describe returns an impact as a sentence without the final period. It returns "" for nil, and for the
// impacts that only repeat the description of their problem.
func Describe(i *v1alpha1.Impact) string {
	text := describeSize(i)
	if text != "" && IsPast(i) {
		text += " " + formatTime(i)
	}
	if text != "" && i.QueueSeconds > 0 {
		text += delay.QueueCaveat
	}
	return text
}

// DescribePeak returns a sentence about past harm that was worse than the harm that continues.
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
	case v1alpha1.ImpactQueuedWork:
		return delay.DescribeQueue(i.QueueSeconds, IsPast(i))
	case v1alpha1.ImpactSlowerStart:
		return "The CPU limit slows down only the container's start"
	case v1alpha1.ImpactSlowerBatch:
		return "The batch work takes longer. If it finishes in time, no action is needed"
	case v1alpha1.ImpactNoMeasuredHarm:
		if i.DelaySeconds >= 0.001 {
			return describeDelay(i) + ", which is too little for an alert"
		}
		return "No harm was measured, but not every delay is visible"
	default:
		return ""
	}
}

func describeDelay(i *v1alpha1.Impact) string {
	amount := FormatSeconds(i.DelaySeconds)
	if i.LowerBound {
		amount = "at least " + amount
	}

	verb := "delays"
	if IsPast(i) {
		verb = "delayed"
	}
	text := "The CPU limit " + verb + " the slowest 1% of requests by " + amount

	switch {
	case i.QueueSeconds == 0:
		return text
	case i.LowerBound:
		text = "The slowest 1% of requests lost " + amount
	default:
		text += " in the server. " + delay.PoolCaveat
	}
	return text + ". " + delay.DescribeQueue(i.QueueSeconds, IsPast(i))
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
	c.Impact = Cell(i)
	if usageCores != nil {
		c.Usage = limit.Format(*usageCores)
	}
}
