package output

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// rows is the maximum number of rows in the table that secondsTable draws.
const rows = 30

// Why is the result of asking why something was slow. Its JSON form extends the operator's answer.
type Why struct {
	why.Answer
	// Current is what kubectl gossip show reports now. It is nil if the workload has no problem.
	Current *source.Workload `json:"current,omitempty"`
	// AlsoHarmed are the namespace's other workloads that were harmed in the time range, worst first. They are
	// set only if the kernel's delays do not explain the latency.
	AlsoHarmed []*source.Workload `json:"-"`
	// Done says that a fix has worked, or is empty.
	Done string `json:"-"`

	Subject string         `json:"-"` // such as deployment/web
	Zone    *time.Location `json:"-"`
	// Past reports that the user chose the time, so that the explanation of that time comes first.
	Past bool `json:"-"`
}

// Why writes the workload's short answer, and what delayed the workload in the time range.
func (p Printer) Why(a Why) error {
	if p.Structured() {
		return p.Data(a)
	}

	clock := func(t time.Time) string { return t.In(a.Zone).Format("15:04:05") }
	var heading, current, table string
	if p.Format == Markdown {
		heading = "### Why " + printable.Markdown(a.Subject) + " was slow\n"
	}
	if a.Current != nil {
		current = p.shortAnswer(a.Current)
	}
	if p.isDetailed() {
		table = p.block(secondsTable(&a.Answer, clock))
	}

	explanation := p.paragraph(a.Summary) + "\n" + p.formatFacts(p.whyFacts(a, clock))
	if a.beginsWithExplanation() {
		return p.print(heading, explanation, table, current)
	}

	return p.print(heading, current, explanation, table)
}

// beginsWithExplanation reports whether the workload's short answer would distract from the time range or from its largest cause.
func (a *Why) beginsWithExplanation() bool {
	hasLargerCause := a.Current != nil && len(a.Causes) > 0 && !a.Current.Explains(a.Causes[0].Name)
	return a.Past || a.Elsewhere || hasLargerCause
}

// whyFacts returns the labeled lines that follow the summary. The function clock formats a time of day.
func (p Printer) whyFacts(a Why, clock func(time.Time) string) []fact {
	var where string
	if a.Pod != "" {
		where = fmt.Sprintf("container %s of pod %s in %s", a.Container, a.Pod, a.Namespace) + prefixUnlessEmpty(", on node ", a.Node)
	}

	// The short answer already has the measurements and the action for a cause that it names.
	answered := len(a.Causes) > 0 && a.isAnswered(a.Causes[0].Name)
	if a.Done != "" { // What used the CPU time would suggest a cheaper fix.
		a.QuotaUse = nil
	}
	if a.Elsewhere && !p.isDetailed() { // A fix for a minor cause would not help.
		a.Causes = nil
		a.Recommendations = nil
		a.QuotaUse = nil
	}

	usedBy, first := p.quotaFacts(a)
	all := []fact{
		{label: "Look at", lines: p.listAlsoHarmed(a)},
		{label: "When", lines: describeSpan(&a.Answer, a.Zone)},
		{label: "Where", lines: []string{where}},
		{label: "Per second", lines: []string{perSecond(&a.Answer)}},
		usedBy,
		{label: "Measured", lines: p.listEvidence(a, answered)},
		{label: "Changes", lines: p.listChanges(a, clock)},
	}
	if c := a.RequestChange; c != nil {
		all = append(all, fact{label: "Request", lines: []string{c.Sentences()}})
	}

	all = append(all, fact{label: "Missing", lines: a.Missing})
	all = append(all, first)

	return append(all, p.toDoFacts(a)...)
}

// listAlsoHarmed returns the other workloads that may explain the latency.
func (p Printer) listAlsoHarmed(a Why) (lines []string) {
	const most = 8
	if len(a.AlsoHarmed) == 0 {
		return nil
	}

	for _, w := range a.AlsoHarmed {
		lines = append(lines, w.Ref()+": "+w.Columns().Impact)
	}
	return append(p.abridge(lines, most), "These workloads had problems at that time. It is unknown whether "+a.Subject+" depends on them.")
}

// listEvidence returns the measurements behind the causes, and a line for each delayed container of a
// node. Set answered if the output already explains the main cause.
func (p Printer) listEvidence(a Why, answered bool) (lines []string) {
	for i, c := range a.Causes {
		isUnexplainedMainCause := i == 0 && !answered
		if p.isDetailed() || isUnexplainedMainCause {
			lines = append(lines, c.Evidence...)
		}
	}

	for i := range a.Containers {
		c := &a.Containers[i]
		lines = append(lines, fmt.Sprintf("%s/%s/%s: %s", c.Namespace, c.Pod, c.Container, c.Causes[0].Summary))
	}

	return lines
}

// listChanges returns a line for each change. The default format shows only the first changes.
func (p Printer) listChanges(a Why, clock func(time.Time) string) (lines []string) {
	for _, c := range a.Changes {
		lines = append(lines, clock(c.At)+" "+c.Text)
	}
	return p.abridge(lines, printable.MaxExamples)
}

// abridge keeps the first lines, unless the format is detailed.
func (p Printer) abridge(lines []string, most int) []string {
	if n := len(lines) - most; n > 0 && !p.isDetailed() {
		lines = append(lines[:most], fmt.Sprintf("and %d more, which -o wide shows", n))
	}
	return lines
}

// describeSpan returns the time range in a form that --at accepts, and how much of the range is recorded.
func describeSpan(a *why.Answer, zone *time.Location) []string {
	const (
		date     = "2006-01-02 "
		clock    = "15:04:05"
		zoneName = " MST (-0700)"
	)

	start := a.Start.In(zone)
	end := a.End.In(zone)
	startLayout := date + clock
	endLayout := clock + zoneName
	if start.Format(zoneName) != end.Format(zoneName) { // daylight saving time began or ended
		startLayout += zoneName
	}
	if start.Format(date) != end.Format(date) {
		endLayout = date + endLayout
	}

	lines := []string{start.Format(startLayout) + " to " + end.Format(endLayout)}
	length := end.Sub(start).Seconds()
	const nearlyAll = 0.95
	if a.KnownSeconds > 0 && a.KnownSeconds < nearlyAll*length {
		lines = append(lines, fmt.Sprintf("%.0f of %.0f seconds are recorded", a.KnownSeconds, length))
	}
	if a.RunningSeconds > 0 && a.RunningSeconds < nearlyAll*a.KnownSeconds {
		lines = append(lines, fmt.Sprintf("values per second are averages over the %.0f seconds in which the container ran", a.RunningSeconds))
	}

	return lines
}

// perSecond lists how much time per second was lost to each cause, the largest loss first.
func perSecond(a *why.Answer) string {
	type kind struct{ cause, format string }
	kinds := []kind{
		{advice.ByLimit, "%.0f ms throttled"},
		{advice.ByNeighbour, "%.0f ms waiting for a CPU"},
		{advice.ByMemory, "%.0f ms waiting for memory"},
		{advice.ByDisk, "%.0f ms waiting for a disk"},
	}
	slices.SortStableFunc(kinds, func(x, y kind) int { return cmp.Compare(a.PerSecond[y.cause], a.PerSecond[x.cause]) })

	var parts []string
	for _, x := range kinds {
		if seconds, ok := a.PerSecond[x.cause]; ok {
			parts = append(parts, fmt.Sprintf(x.format, 1000*seconds))
		}
	}

	return strings.Join(parts, ", ")
}

// secondsTable draws a table that shows when the time was lost. For a long time range, each row
// covers several seconds.
func secondsTable(a *why.Answer, clock func(time.Time) string) string {
	if len(a.Causes) == 0 || len(a.Steps) == 0 {
		return ""
	}

	// Adding rows-1 rounds up, because the conversion to a Duration drops the fraction.
	secondsPerRow := max(1, (a.End.Sub(a.Start).Seconds()+rows-1)/rows)
	rowLength := time.Duration(secondsPerRow) * time.Second
	columns := []struct {
		name  string
		value func(*event.RecordedStep) *float64
	}{
		{"THROTTLED", func(s *event.RecordedStep) *float64 { return s.ThrottledSeconds }},
		{"CPU WAIT", func(s *event.RecordedStep) *float64 { return s.RunqueueWaitSeconds }},
		{"MEMORY", func(s *event.RecordedStep) *float64 { return s.MemoryStallSeconds }},
		{"DISK", func(s *event.RecordedStep) *float64 { return s.IOStallSeconds }},
	}

	var text strings.Builder
	t := tabwriter.NewWriter(&text, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprint(t, "TIME\t")
	for _, c := range columns {
		fmt.Fprint(t, c.name+"\t")
	}
	fmt.Fprintln(t)

	for at := a.Start; at.Before(a.End); at = at.Add(rowLength) {
		row := why.Span{Start: at, End: at.Add(rowLength)}
		fmt.Fprint(t, clock(at)+"\t")
		for _, c := range columns {
			cell := "-"
			if v, ok := row.Mean(a.Steps, c.value); ok {
				cell = fmt.Sprintf("%.0f ms", 1000*v)
			}
			fmt.Fprint(t, cell+"\t")
		}
		fmt.Fprintln(t)
	}

	_ = t.Flush() // A strings.Builder cannot fail.
	return "Per second, summed over threads\n" + text.String()
}
