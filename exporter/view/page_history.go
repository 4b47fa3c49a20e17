package view

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// history holds the SVG paths that show a container's last half hour.
type history struct {
	Throttled string // one bar per step, as high as the share of throttled periods
	Waited    string // one bar per step; its height is the share of runnable time that threads waited for a CPU
	Unknown   string // one full bar for each time range that the exporter did not record
	Label     string // caption below the chart, also used by screen readers
	Times     []string
}

// drawHistory draws the steps of all containers in the record, including instances from before a restart. It
// returns nil if nothing was recorded.
func drawHistory(r event.Record, now time.Time) *history {
	const minVisibleShare = 0.005

	var throttled, waited strings.Builder
	var throttledSteps, waitingSteps, steps int
	begin := now.Add(-event.RecordKept)

	// drawStep draws a bar, unless the bar would be invisible.
	drawStep := func(path *strings.Builder, s event.RecordedStep, share float64) bool {
		// from and to are shares of the chart's width.
		from := s.Start.Sub(begin).Seconds() / event.RecordKept.Seconds()
		to := from + s.Seconds/event.RecordKept.Seconds()
		if share < minVisibleShare || to <= 0 {
			return false
		}
		drawBar(path, chartWidth*max(from, 0), chartWidth*min(to, 1), share)
		return true
	}

	for _, c := range r.Containers {
		for _, s := range c.Steps {
			steps++
			if drawStep(&throttled, s, throttledShare(s)) {
				throttledSteps++
			}
			if drawStep(&waited, s, waitingShare(s)) {
				waitingSteps++
			}
		}
	}

	if steps == 0 {
		return nil
	}

	var unknown strings.Builder
	for _, gap := range findGaps(r.Covered, begin, now) {
		drawStep(&unknown, event.RecordedStep{Start: gap.Start, Seconds: gap.End.Sub(gap.Start).Seconds()}, 1)
	}

	label := fmt.Sprintf("Last 30 minutes in steps of %.0f s: throttled in %d of %d steps, waited for a CPU in %d",
		event.RecordStep.Seconds(), throttledSteps, steps, waitingSteps)
	if missing := unrecordedTime(r.Covered, begin, now); missing > 0 {
		label += ". The exporter did not record " + formatDuration(missing.Round(time.Second))
	}

	return &history{
		Throttled: throttled.String(),
		Waited:    waited.String(),
		Unknown:   unknown.String(),
		Times:     clockTimes(now, event.RecordKept),
		Label:     label,
	}
}

// findGaps returns the parts of a time range that the exporter did not record.
func findGaps(covered []event.Span, from, until time.Time) (gaps []event.Span) {
	for _, span := range covered {
		if span.Start.After(from) && span.Start.Before(until) {
			gaps = append(gaps, event.Span{Start: from, End: span.Start})
		}
		if span.End.After(from) && span.Start.Before(until) {
			from = span.End
		}
	}

	if from.Before(until) {
		gaps = append(gaps, event.Span{Start: from, End: until})
	}
	return gaps
}

func unrecordedTime(covered []event.Span, from, until time.Time) (sum time.Duration) {
	for _, gap := range findGaps(covered, from, until) {
		sum += gap.End.Sub(gap.Start)
	}
	return sum
}

// maxPause is the recorded time without throttling after which throttling has ended.
const maxPause = time.Minute

// episode is a time in which a container was throttled without a long pause.
type episode struct {
	from, until        time.Time
	periods, throttled uint64
}

// hasEndedBy ignores unrecorded time, in which the throttling may have continued.
func (e episode) hasEndedBy(at time.Time, covered []event.Span) bool {
	return at.Sub(e.until)-unrecordedTime(covered, e.until, at) > maxPause
}

// findLastEpisode returns the zero value if the record has no throttling.
func findLastEpisode(r event.Record) (last episode) {
	var steps []event.RecordedStep
	for _, c := range r.Containers {
		steps = append(steps, c.Steps...)
	}
	slices.SortFunc(steps, func(a, b event.RecordedStep) int { return a.Start.Compare(b.Start) })

	var periodsInPause uint64
	for _, s := range steps {
		if throttledShare(s) == 0 {
			periodsInPause += ptr.Deref(s.Periods, 0)
			continue
		}

		if last.from.IsZero() || last.hasEndedBy(s.Start, r.Covered) {
			last = episode{from: s.Start}
			periodsInPause = 0
		}
		last.until = s.Start.Add(event.Duration(1000 * s.Seconds))
		last.periods += periodsInPause + *s.Periods
		last.throttled += *s.ThrottledPeriods
		periodsInPause = 0
	}

	return last
}

// describeLastThrottling says when the last throttling of a record began and ended, or returns "" if there was none. The
// record should have steps of one second.
func describeLastThrottling(r event.Record, now time.Time) string {
	e := findLastEpisode(r)
	if e.from.IsZero() {
		return ""
	}

	from := e.from.In(now.Location()).Format(time.TimeOnly)
	until := e.until.In(now.Location()).Format(time.TimeOnly + " MST")
	share := FormatShare(new(float64(e.throttled) / float64(e.periods)))
	if mayHaveBegunEarlier(r, e) {
		from += " or earlier"
	}

	var text string
	switch {
	case !e.hasEndedBy(now, r.Covered):
		text = fmt.Sprintf("The throttling began at %s, and was last seen at %s. It has affected %s of the CPU periods.", from, until, share)
	case unrecordedTime(r.Covered, e.until, e.until.Add(maxPause)) > 0:
		text = fmt.Sprintf("The latest throttling lasted from %s to %s or later, and affected %s of the CPU periods.", from, until, share)
	default:
		text = fmt.Sprintf("The latest throttling lasted from %s to %s, and affected %s of the CPU periods.", from, until, share)
	}

	if unrecordedTime(r.Covered, e.from, e.until) >= time.Second {
		text += " The exporter did not record all of that time."
	}
	return text
}

// mayHaveBegunEarlier reports whether the container ran, but was not recorded, shortly before an episode.
func mayHaveBegunEarlier(r event.Record, e episode) bool {
	before := e.from.Add(-maxPause)
	oldest := r.Containers[len(r.Containers)-1]
	if oldest.Started != nil && oldest.Started.After(before) {
		before = *oldest.Started
	}

	return unrecordedTime(r.Covered, before, e.from) > 0
}

// throttledShare returns the share of a step's periods that were throttled, or 0.
func throttledShare(s event.RecordedStep) float64 {
	periods := ptr.Deref(s.Periods, 0)
	if periods == 0 || s.ThrottledPeriods == nil {
		return 0
	}
	return float64(*s.ThrottledPeriods) / float64(periods)
}

// waitingShare returns the share of a step's runnable time that threads waited for a CPU, or 0.
func waitingShare(s event.RecordedStep) float64 {
	waited := ptr.Deref(s.RunqueueWaitSeconds, 0)
	if waited <= 0 || s.CPUSeconds == nil {
		return 0
	}
	return waited / (waited + *s.CPUSeconds)
}
