package main

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
)

// rows is the maximum number of rows in the table that writeSeconds draws.
const rows = 30

// writeAnswer prints the result of kubectl gossip why: a summary, the measurements, what changed,
// and what to do.
func writeAnswer(out io.Writer, a *why.Answer, q why.Question, zone *time.Location, markdown bool) error {
	var b strings.Builder
	clock := func(t time.Time) string { return t.In(zone).Format("15:04:05") }
	subject := q.Kind + "/" + q.Name
	if markdown {
		fmt.Fprintf(&b, "### Why %s was slow\n\n", printable.Markdown(subject))
	}
	b.WriteString(paragraph(a.Summary, markdown) + "\n\n")
	facts := []fact{{"When", describeSpan(a, zone)}}
	if a.Pod != "" {
		where := fmt.Sprintf("container %s of pod %s in %s", a.Container, a.Pod, a.Namespace)
		if a.Node != "" {
			where += ", on node " + a.Node
		}
		facts = append(facts, fact{"Where", []string{where}})
	}
	if line := perSecond(a); line != "" {
		facts = append(facts, fact{"Per second", []string{line}})
	}
	var evidence, changes, todo, commands []string
	for _, c := range a.Causes {
		evidence = append(evidence, c.Evidence...)
	}
	for _, c := range a.Changes {
		changes = append(changes, clock(c.At)+" "+c.Text)
	}
	for i, r := range a.Recommendations {
		if i == 3 {
			break // the best entry comes first in the list
		}
		todo = append(todo, strings.TrimSpace(strings.ReplaceAll(r.Action, "_", " ")+" "+r.SuggestedValue)+": "+r.Reason)
		switch {
		case r.Command == "":
		case markdown:
			commands = append(commands, r.Command)
		default:
			todo = append(todo, "  "+r.Command)
		}
		if r.Command != "" && r.Effect != "" {
			todo = append(todo, "  Effect: "+r.Effect)
		}
	}
	for i := range a.Containers {
		c := &a.Containers[i]
		evidence = append(evidence, fmt.Sprintf("%s/%s/%s: %s", c.Namespace, c.Pod, c.Container, c.Causes[0].Summary))
	}
	facts = append(facts, fact{"Measured", evidence}, fact{"Changes", changes}, fact{"To do", todo}, fact{"Missing", a.Missing})
	if err := writeFacts(&b, facts, markdown); err != nil {
		return err
	}
	if len(commands) > 0 {
		b.WriteString("\n" + printable.CodeBlock("", strings.Join(commands, "\n")))
	}
	if err := writeSeconds(&b, a, clock, markdown); err != nil {
		return err
	}
	_, err := io.WriteString(out, printable.Text(b.String()))
	return err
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
		part := fmt.Sprintf(x.format, 1000*seconds)
		if x.cause == advice.ByNeighbour && len(a.TakenBy) > 0 && seconds >= 0.001 {
			part += " (" + advice.Neighbour(a.Namespace, a.Pod, a.Container, a.TakenBy[0].Name) + ")"
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, ", ")
}

// writeSeconds draws a table that shows when the time was lost. For a long time range, each row
// covers several seconds.
func writeSeconds(b *strings.Builder, a *why.Answer, clock func(time.Time) string, markdown bool) error {
	if len(a.Causes) == 0 || len(a.Steps) == 0 {
		return nil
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
	if err := t.Flush(); err != nil {
		return err
	}
	table := "Per second, summed over threads\n" + text.String()
	if markdown {
		table = printable.CodeBlock("", table)
	}
	b.WriteString("\n" + table)
	return nil
}
