package delay

import (
	"fmt"
	"math"
	"strings"
)

const sentence = "The CPU limit delays the slowest 1% of incoming work by at least "

// Format converts a lower bound in seconds to text such as "26 ms" or "1.3 s", rounded down. It returns "" if
// the bound is unknown or below a millisecond, because "0 ms" would wrongly suggest that nothing is delayed.
func Format(seconds *float64) string {
	if seconds == nil || *seconds < 0.001 {
		return ""
	}

	const roundingError = 1e-6
	milliseconds := math.Floor(1000**seconds + roundingError)
	if milliseconds >= 1000 {
		return fmt.Sprintf("%.1f s", math.Floor(milliseconds/100)/10)
	}
	return fmt.Sprintf("%.0f ms", milliseconds)
}

// Insights returns a sentence that reports the lower bound, which is given in seconds. It returns
// nil if Format returns "".
func Insights(seconds *float64) []string {
	text := Format(seconds)
	if text == "" {
		return nil
	}
	return []string{sentence + text}
}

// OfRequests returns a sentence that reports the measured share of delayed requests, and their average delay.
func OfRequests(percent, seconds float64) string {
	return fmt.Sprintf("The CPU limit delayed %.1f%% of requests, by %.0f ms on average", percent, 1000*seconds)
}

// maxQueueSeconds is the longest queue time that is stated. A longer time depends on the length of the window.
const maxQueueSeconds = 10

// QueueCaveat follows a sentence about a queue time.
const QueueCaveat = ", including any background work"

// FormatQueue formats a queue time, such as "about 300 ms" or "over 10 s". It prints one digit, because the
// estimate can be wrong by a factor of two or more.
func FormatQueue(seconds float64) string {
	switch {
	case seconds > maxQueueSeconds:
		return fmt.Sprintf("over %d s", maxQueueSeconds)
	case seconds >= 0.95:
		return fmt.Sprintf("about %.0f s", math.Round(seconds))
	case seconds >= 0.001:
		milliseconds := 1000 * seconds
		unit := math.Pow(10, math.Floor(math.Log10(milliseconds)))
		return fmt.Sprintf("about %.0f ms", unit*math.Round(milliseconds/unit))
	}
	return "0 ms"
}

// SaturatedCell describes saturation in a table.
const SaturatedCell = "saturated"

// QueueCell returns a queue time for a table, such as "queued ~300ms".
func QueueCell(seconds float64) string {
	if seconds > SaturatedSeconds {
		return SaturatedCell
	}
	return "queued " + strings.NewReplacer("about ", "~", "over ", ">", " ", "").Replace(FormatQueue(seconds))
}

// DescribeQueue returns a sentence about a reported queue, without the final period. when is empty, or a past
// time with a leading space.
func DescribeQueue(q Queue, when string) string {
	switch {
	case !q.IsSaturated():
		return "Work queued behind the CPU limit for " + FormatQueue(*q.Seconds) + when + QueueCaveat
	case when != "":
		return "The container was saturated" + when + ", so a backlog may have grown"
	}
	return "The container is saturated, so a backlog may grow"
}

// PoolCaveat is the sentence that follows a traced duration for which MissesQueue holds.
const PoolCaveat = "That excludes any wait in a client's connection pool"

// StreamCaveat is the sentence that follows a traced duration if the responses may have later parts.
const StreamCaveat = "A request counts only until its response begins"

// DescribeMissedQueue returns the sentences that follow a past duration for which MissesQueue holds, without
// the final period.
func DescribeMissedQueue(q Queue) string {
	when := ""
	if q.IsSaturated() {
		when = " at that time"
	}
	return PoolCaveat + ". " + DescribeQueue(q, when)
}
