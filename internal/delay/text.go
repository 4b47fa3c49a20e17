package delay

import (
	"fmt"
	"math"
	"strings"
)

const sentence = "The CPU limit delays the slowest 1% of incoming work by at least "

// Format converts a lower bound in seconds to text such as "26 ms", rounded down to whole
// milliseconds. It returns "" if the bound is unknown or below a millisecond, because "0 ms" would
// wrongly suggest that nothing is delayed.
func Format(seconds *float64) string {
	if seconds == nil || *seconds < 0.001 {
		return ""
	}

	const roundingError = 1e-6
	milliseconds := 1000 * *seconds
	return fmt.Sprintf("%.0f ms", math.Floor(milliseconds+roundingError))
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

// WorkloadInsights is like Insights, but returns the text that earlier releases stored about a workload.
func WorkloadInsights(seconds *float64) []string {
	insights := Insights(seconds)
	for i := range insights {
		insights[i] += " in the most affected pod"
	}
	return insights
}

// maxQueueSeconds is the longest queue time that is stated. A container with a longer queue hardly ever
// catches up, so its value depends on the length of the window.
const maxQueueSeconds = 10

// FormatQueue formats a queue time with two digits, such as "about 330 ms" or "over 10 s".
func FormatQueue(seconds float64) string {
	switch {
	case seconds > maxQueueSeconds:
		return fmt.Sprintf("over %d s", maxQueueSeconds)
	case seconds >= 0.995:
		return fmt.Sprintf("about %.1f s", seconds)
	case seconds >= 0.1:
		return fmt.Sprintf("about %.0f ms", 10*math.Round(100*seconds))
	case seconds >= 0.001:
		return fmt.Sprintf("about %.0f ms", 1000*seconds)
	}
	return "0 ms"
}

// QueueCell returns a queue time for a table, such as "queued ~330ms".
func QueueCell(seconds float64) string {
	return "queued " + strings.NewReplacer("about ", "~", "over ", ">", " ", "").Replace(FormatQueue(seconds))
}
