package delay

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// Annotation states the delay that a workload tolerates. It can be on the workload or on its namespace.
const Annotation = "kernel-gossip.dev/max-delay"

// The range of thresholds. The maximum also rejects "200m", which a reader of CPU limits may take for milliseconds.
const (
	MinThreshold = 10 * time.Millisecond
	MaxThreshold = Window
)

// Threshold is the throttled time above which the slowest 1% of requests count as delayed. The zero value is the default.
type Threshold struct {
	MaxSeconds float64 // 0 means HarmfulSeconds
	// IsStated is true if the workload's owner has chosen the value. HarmfulShare then does not apply.
	IsStated bool
}

// ParseThreshold returns the threshold in an annotation or a flag, such as "200ms" or "1.5 s".
func ParseThreshold(text string) (Threshold, error) {
	const want = `use a duration such as "200ms" or "1s"`

	compact := strings.ToLower(strings.Join(strings.Fields(text), ""))
	d, err := time.ParseDuration(compact)
	switch {
	case compact != "" && strings.Trim(compact, "0123456789.") == "":
		return Threshold{}, fmt.Errorf("%.40q has no unit; %s", text, want)
	case err != nil:
		return Threshold{}, fmt.Errorf("%.40q is not a duration; %s", text, want)
	case d < MinThreshold:
		return Threshold{}, fmt.Errorf("%.40q is below the minimum of %s", text, MinThreshold)
	case d > MaxThreshold:
		return Threshold{}, fmt.Errorf("%.40q is more than %.0f minutes; %s", text, MaxThreshold.Minutes(), want)
	}

	return Threshold{MaxSeconds: d.Seconds(), IsStated: true}, nil
}

// ReportedThreshold returns the threshold in an exporter's report, or the default for 0. The report's verdict has
// already applied HarmfulShare where that is due.
func ReportedThreshold(seconds float64) Threshold {
	return Threshold{MaxSeconds: seconds, IsStated: seconds > 0}
}

// Seconds returns the threshold for a measured delay.
func (t Threshold) Seconds() float64 { return cmp.Or(t.MaxSeconds, HarmfulSeconds) }

// BoundSeconds returns the threshold for a lower bound.
func (t Threshold) BoundSeconds() float64 {
	return HarmfulBoundSeconds * (t.Seconds() / HarmfulSeconds)
}

// Share returns the share of the requests' duration that a harmful delay exceeds.
func (t Threshold) Share() float64 {
	if t.IsStated {
		return 0
	}
	return HarmfulShare
}

// Notable returns the threshold from which a delay is shown. A threshold above the default hides no measurement.
func (t Threshold) Notable() Threshold {
	if t.IsRaised() {
		return Threshold{}
	}
	return t
}

// IsRaised reports whether the threshold is above the default.
func (t Threshold) IsRaised() bool { return t.Seconds() > HarmfulSeconds }

// Excuses reports whether a time is no harm because the threshold is above the default.
func (t Threshold) Excuses(seconds float64) bool { return t.IsRaised() && seconds <= t.Seconds() }

// Tolerates reports whether a delay is above the default threshold, but within this threshold.
func (t Threshold) Tolerates(d Delay) bool {
	notableSeconds := HarmfulSeconds
	if d.AtLeast {
		notableSeconds = HarmfulBoundSeconds
	}
	return d.Seconds > notableSeconds && t.Excuses(d.Seconds)
}

// isExceeded reports whether a delay is long, and is a large enough share of a duration.
func (t Threshold) isExceeded(delaySeconds, durationSeconds float64, wasHarmed bool) bool {
	return delaySeconds > hysteresisFactor(wasHarmed)*max(t.Seconds(), t.Share()*durationSeconds)
}
