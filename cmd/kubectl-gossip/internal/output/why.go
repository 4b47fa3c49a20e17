package output

import (
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/source"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/internal/summary"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
)

// rows is the maximum number of rows in the table that secondsTable draws.
const rows = 30

// Why is the result of asking why something was slow. Its JSON form extends the operator's answer.
type Why struct {
	why.Answer
	// Current is what kubectl gossip show reports now. It is nil if the workload has no problem.
	Current *source.Workload `json:"current,omitempty"`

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
	if p.detailed() {
		table = p.block(secondsTable(&a.Answer, clock))
	}
	explanation := p.paragraph(a.Summary) + "\n" + p.facts(p.whyFacts(a, clock))
	if a.Past {
		return p.print(heading, explanation, table, current)
	}
	return p.print(heading, current, explanation, table)
}

func (p Printer) whyFacts(a Why, clock func(time.Time) string) []fact {
	var where string
	if a.Pod != "" {
		where = fmt.Sprintf("container %s of pod %s in %s", a.Container, a.Pod, a.Namespace) + prefixed(", on node ", a.Node)
	}
	// The short answer already has the measurements and the action for a cause that it names.
	answered := a.Current != nil && len(a.Causes) > 0 && a.Current.HasAction() && a.Current.Explains(a.Causes[0].Name)
	var evidence, changes []string
	for i, c := range a.Causes {
		if p.detailed() || i == 0 && !answered {
			evidence = append(evidence, c.Evidence...)
		}
	}
	for i := range a.Containers {
		c := &a.Containers[i]
		evidence = append(evidence, fmt.Sprintf("%s/%s/%s: %s", c.Namespace, c.Pod, c.Container, c.Causes[0].Summary))
	}
	for _, c := range a.Changes {
		changes = append(changes, clock(c.At)+" "+c.Text)
	}
	if n := len(changes) - printable.MaxExamples; n > 0 && !p.detailed() {
		changes = append(changes[:printable.MaxExamples], fmt.Sprintf("and %d more, which -o wide shows", n))
	}
	usedBy, try := a.quotaFacts()
	all := []fact{
		{label: "When", lines: describeSpan(&a.Answer, a.Zone)}, {label: "Where", lines: []string{where}}, {label: "Per second", lines: []string{perSecond(&a.Answer)}},
		usedBy, {label: "Measured", lines: evidence}, {label: "Changes", lines: changes},
	}
	if c := a.RequestChange; c != nil {
		all = append(all, fact{label: "Request", lines: []string{c.Sentences()}})
	}
	for i, r := range a.Recommendations { // The best entry comes first.
		if i == 0 && !answered || i > 0 && p.detailed() {
			x := summary.ActionOf(r)
			x.Reason += " " + x.Change
			all = append(all, titled("To do", x))
		}
	}
	return append(all, try, fact{label: "Missing", lines: a.Missing})
}

// describeSpan returns the time range in a form that --at accepts, and how much of the range is recorded.
func describeSpan(a *why.Answer, zone *time.Location) []string {
	const date, clock, zoneName = "2006-01-02 ", "15:04:05", " MST (-0700)"
	start, end := a.Start.In(zone), a.End.In(zone)
	startLayout, endLayout := date+clock, clock+zoneName
	if start.Format(zoneName) != end.Format(zoneName) { // daylight saving time began or ended
		startLayout += zoneName
	}
	if start.Format(date) != end.Format(date) {
		endLayout = date + endLayout
	}
	lines := []string{start.Format(startLayout) + " to " + end.Format(endLayout)}
	length := end.Sub(start).Seconds()
	if a.KnownSeconds > 0 && a.KnownSeconds < 0.95*length {
		lines = append(lines, fmt.Sprintf("%.0f of %.0f seconds are recorded", a.KnownSeconds, length))
	}
	if a.RunningSeconds > 0 && a.RunningSeconds < 0.95*a.KnownSeconds {
		lines = append(lines, fmt.Sprintf("values per second are averages over the %.0f seconds in which the container ran", a.RunningSeconds))
	}
	return lines
}

// perSecond lists how much time per second was lost to each cause.
func perSecond(a *why.Answer) string {
	var parts []string
	for _, x := range []struct{ cause, format string }{
		{advice.ByLimit, "%.0f ms throttled"}, {advice.ByNeighbour, "%.0f ms waiting for a CPU"},
		{advice.ByMemory, "%.0f ms waiting for memory"}, {advice.ByDisk, "%.0f ms waiting for a disk"},
	} {
		seconds, ok := a.PerSecond[x.cause]
		if !ok {
			continue
		}
		parts = append(parts, fmt.Sprintf(x.format, 1000*seconds))
	}
	return strings.Join(parts, ", ")
}

// secondsTable draws a table that shows when the time was lost. For a long time range, each row
// covers several seconds.
func secondsTable(a *why.Answer, clock func(time.Time) string) string {
	if len(a.Causes) == 0 || len(a.Steps) == 0 {
		return ""
	}
	each := time.Duration(max(1, (a.End.Sub(a.Start).Seconds()+rows-1)/rows)) * time.Second
	columns := []struct {
		name  string
		value func(*event.RecordedStep) *float64
	}{
		{"THROTTLED", func(s *event.RecordedStep) *float64 { return s.ThrottledSeconds }}, {"CPU WAIT", func(s *event.RecordedStep) *float64 { return s.RunqueueWaitSeconds }},
		{"MEMORY", func(s *event.RecordedStep) *float64 { return s.MemoryStallSeconds }}, {"DISK", func(s *event.RecordedStep) *float64 { return s.IOStallSeconds }},
	}
	var text strings.Builder
	t := tabwriter.NewWriter(&text, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprint(t, "TIME\t")
	for _, c := range columns {
		fmt.Fprint(t, c.name+"\t")
	}
	fmt.Fprintln(t)
	for at := a.Start; at.Before(a.End); at = at.Add(each) {
		row := why.Span{Start: at, End: at.Add(each)}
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
