package view

import (
	"fmt"
	"math"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// Column is a column after the container's name.
type Column struct {
	Key, Title, Hint string
	// Text returns "" if the value was not measured.
	Text func(*Row) string
}

// Columns returns the columns of kubectl gossip, followed by the gap. If the rows are sorted by another
// value, that value gets a column too.
func Columns(sortKey string) []Column {
	keys := []string{"used", ByThrottled, "limit", BySetTo, ByGap}
	if !slices.Contains(keys, sortKey) {
		keys = append(keys, sortKey)
	}

	columns := []Column{{
		Key:   ByImpact,
		Title: "Impact",
		Hint:  "the worst harm that was measured in the last minutes",
		Text:  (*Row).ImpactText,
	}}
	for _, key := range keys {
		for _, c := range SortKeys() {
			if c.Key == key && c.Value != nil {
				columns = append(columns, newNumberColumn(c))
			}
		}
	}
	return columns
}

func newNumberColumn(c SortKey) Column {
	format := FormatCPU
	switch c.Key {
	case "share", ByThrottled, "needless":
		format = FormatShare
	case ByGap:
		format = formatLostTime
	}

	return Column{Key: c.Key, Title: c.Title, Hint: c.Hint, Text: func(r *Row) string { return format(c.Value(r)) }}
}

// FormatCPU returns millicores, or "" for nil.
func FormatCPU(cores *float64) string {
	if cores == nil {
		return ""
	}
	return limit.Format(math.Round(*cores*1000)/1000 + 0) // Adding 0 turns -0 into 0.
}

// formatLostTime returns the time that threads lost in each second, or "" for nil. A negative gap is noise of the
// reported usage, and no time was lost.
func formatLostTime(secondsPerSecond *float64) string {
	if secondsPerSecond == nil {
		return ""
	}
	return fmt.Sprintf("%.0fms/s", 1000*max(*secondsPerSecond, 0))
}

// FormatShare returns a percentage, or "" for nil.
func FormatShare(share *float64) string {
	if share == nil {
		return ""
	}
	return printable.Percent(100 * *share)
}

// IsHarmed reports whether a row has an impact that the alerts warn about.
func IsHarmed(r *Row) bool { return harm.IsHarm(r.Impact) }

func isHarmedNow(r *Row) bool { return IsHarmed(r) && !harm.IsPast(r.Impact) }

func wasHarmedEarlier(r *Row) bool { return IsHarmed(r) && harm.IsPast(r.Impact) }

// Summarize counts the containers, the throttled containers and the harmed containers.
func Summarize(ranking *Ranking) string {
	throttled := Count(ranking.Containers, func(r *Row) bool { return ptr.Deref(r.ThrottleRatio, 0) > limit.Budget })
	text := fmt.Sprintf("%s, %d throttled", printable.Count(ranking.Total, "container"), throttled)

	// "0 harmed" would claim too much, because measuring a delay takes a minute.
	if harmed := Count(ranking.Containers, isHarmedNow); harmed > 0 {
		text += fmt.Sprintf(", %d harmed", harmed)
	}
	if earlier := Count(ranking.Containers, wasHarmedEarlier); earlier > 0 {
		text += fmt.Sprintf(", %d harmed earlier", earlier)
	}
	return text
}
