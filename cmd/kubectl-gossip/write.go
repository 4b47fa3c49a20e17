package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/ranking"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// column is a column of the list.
type column struct {
	name string
	cell func(*Workload) string
}

// columns returns the columns of the list of findings. Pass true to include the columns about cost.
func columns(all bool) []column {
	list := []column{
		{"NAMESPACE", func(w *Workload) string { return w.Namespace }},
		{"WORKLOAD", (*Workload).name},
		{"CONTAINER", (*Workload).containerName},
		{"THROTTLED", func(w *Workload) string { return percent(w.ThrottlePercentage) }},
		{"LIMIT", func(w *Workload) string { return cores(w.LimitCores) }},
		{"SET TO", func(w *Workload) string { return dash(w.marked(w.SetTo)) }},
		{"PODS", func(w *Workload) string { return shown("%.0f", w.Replicas) }},
		{"SINCE", func(w *Workload) string { return dash(w.age()) }},
		{"TREND", func(w *Workload) string { return dash(w.Trend) }},
	}
	if all {
		list = append(list,
			column{"NEEDED", func(w *Workload) string { return cores(w.NeededLimitCores) }},
			column{"REQUEST", func(w *Workload) string { return cores(w.RequestCores) }},
			column{"NEEDLESS", func(w *Workload) string { return cores(w.NeedlessCores) }},
			column{"FINDING", func(w *Workload) string { return dash(w.marked(w.Finding)) }})
	}
	return list
}

// marked appends "(not verified)" to text if the finding's sender was not authenticated.
func (w *Workload) marked(text string) string {
	if text != "" && w.Unverified {
		text += " (not verified)"
	}
	return text
}

// writeList writes a table of workloads, and what to do next.
func (o *options) writeList(out io.Writer, all []*Workload) error {
	if o.structured() {
		if all == nil {
			all = []*Workload{}
		}
		return o.writeData(out, all)
	}
	restarted := restarts(all)
	if o.prometheus.url == "" {
		all = slices.DeleteFunc(slices.Clone(all), func(w *Workload) bool { return w.Finding == "" }) // hide resolved findings
	}
	if err := o.writeTable(out, append(columns(o.output == "wide" || o.sort == "cost"), o.delayColumn(all)...), all); err != nil || o.output == "markdown" {
		return err
	}
	_, err := io.WriteString(out, printable.Text(o.summary(all))+restarted)
	return err
}

// writeTable writes a Markdown table if that format is selected. Otherwise it writes aligned
// columns followed by an empty line, or nothing if there are no rows.
func (o *options) writeTable(out io.Writer, list []column, all []*Workload) error {
	row := func(cell func(column) string) []string {
		var cells []string
		for _, c := range list {
			cells = append(cells, cell(c))
		}
		return cells
	}
	header := row(func(c column) string { return c.name })
	if o.output == "markdown" {
		lines := []string{markdownRow(header), "|" + strings.Repeat("---|", len(header))}
		for _, w := range all {
			lines = append(lines, markdownRow(row(func(c column) string { return printable.Markdown(c.cell(w)) })))
		}
		_, err := fmt.Fprintln(out, strings.Join(lines, "\n"))
		return err
	}
	if len(all) == 0 {
		return nil
	}
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, strings.Join(header, "\t"))
	for _, w := range all {
		fmt.Fprintln(t, strings.Join(row(func(c column) string { return printable.Line(c.cell(w)) }), "\t"))
	}
	fmt.Fprintln(t)
	return t.Flush()
}

// restarts lists the causes of the first few restarts.
func restarts(all []*Workload) string {
	const most = 5
	var lines []string
	for _, w := range all {
		for _, r := range w.Restarts {
			lines = append(lines, "  "+printable.Line(w.marked(w.Namespace+"/"+r)))
		}
	}
	if len(lines) == 0 {
		return ""
	}
	more := ""
	if n := len(lines) - most; n > 0 {
		lines, more = lines[:most], fmt.Sprintf("  and %d more\n", n)
	}
	return "\nRecent restarts:\n" + strings.Join(lines, "\n") + "\n" + more
}

// summary says how many workloads are throttled, and which command to run next.
func (o *options) summary(all []*Workload) string {
	slowed := slices.DeleteFunc(slices.Clone(all), func(w *Workload) bool { return w.Finding == "" || w.Finding == string(v1alpha1.LimitTooHigh) })
	switch len(slowed) {
	case 0:
		return fmt.Sprintf("No workload%s is known to be slowed down by its CPU limit.\n", o.where()) +
			"To check without kernel-gossip's findings, add --from kubelets.\n"
	case 1:
		return "1 workload is slowed down by its CPU limit.\nFor the reason and the fix, run: " + slowed[0].command("show") + "\n"
	}
	return fmt.Sprintf("%d workloads are slowed down by their CPU limits.\nFor the reason and the fix, run: %s\n", len(slowed), slowed[0].command("show"))
}

func (w *Workload) name() string { return strings.ToLower(w.Kind) + "/" + w.Name }

// command returns the command line that runs the given subcommand of kubectl gossip on this
// workload.
func (w *Workload) command(name string) string {
	return printable.Command("kubectl", "gossip", name, w.name(), "-n", w.Namespace)
}

func (w *Workload) age() string {
	if w.Since == nil {
		return ""
	}
	return duration.HumanDuration(time.Since(*w.Since))
}

// headline says which limit to set, or whether the current limit is enough.
func (w *Workload) headline() string {
	if w.Survey != nil {
		return w.surveyHeadline()
	}
	current := cores(w.LimitCores)
	cpuLimit, limited := w.subjects()
	subject := strings.ToUpper(limited[:1]) + limited[1:]
	switch need := w.NeededLimitCores; {
	case w.SetTo != "" && len(ranking.Preferred(w.Recommendations)) > 0:
		return fmt.Sprintf("Run fewer threads in %s, or remove its CPU limit. Otherwise, set the limit to %s (now %s).", limited, w.SetTo, current)
	case w.SetTo != "":
		return fmt.Sprintf("Set the %s to %s (now %s).", cpuLimit, w.SetTo, current)
	case w.restartLimit != "":
		return fmt.Sprintf("%s was throttled before a restart. The next CPU limit to try is %s (now %s).", subject, w.restartLimit, current)
	case w.resolved:
		return w.resolvedHeadline()
	case w.LimitCores == nil:
		return fmt.Sprintf("The findings do not report a CPU limit for %s.", limited)
	case need == nil, w.Step && w.ThrottlePercentage == nil && !limit.TooLow(*w.LimitCores, *need, false):
		return fmt.Sprintf("It is unknown whether the %s is enough (now %s).", cpuLimit, current)
	case limit.TooLow(*w.LimitCores, *need, false) && w.Step:
		return fmt.Sprintf("The next CPU limit to try for %s is %s (now %s).", limited, cores(need), current)
	case limit.TooLow(*w.LimitCores, *need, false):
		return fmt.Sprintf("%s needs a CPU limit of %s (now %s).", subject, cores(need), current)
	case w.ThrottlePercentage != nil && *w.ThrottlePercentage > 100*limit.Budget:
		return fmt.Sprintf("%s is throttled in %s of periods by its CPU limit (now %s).", subject, percent(w.ThrottlePercentage), current)
	}
	return fmt.Sprintf("The %s is enough (now %s).", cpuLimit, current)
}

// resolvedHeadline describes what is known since the finding was resolved. It calls a limit
// sufficient only after the final measurement.
func (w *Workload) resolvedHeadline() string {
	current := cores(w.LimitCores)
	cpuLimit, _ := w.subjects()
	if len(w.Changes) == 0 {
		return fmt.Sprintf("The finding about the %s has ended (now %s).", cpuLimit, current)
	}
	switch last := w.Changes[len(w.Changes)-1]; {
	case w.LimitCores == nil:
		return fmt.Sprintf("The %s was removed.", cpuLimit)
	case workload.Enough(last):
		return fmt.Sprintf("The %s is enough (now %s).", cpuLimit, current)
	case w.ThrottlePercentage == nil:
		return fmt.Sprintf("The %s has changed (now %s). Its throttling has not been measured yet.", cpuLimit, current)
	}
	return fmt.Sprintf("The %s has changed (now %s). Since then, %s of periods were throttled.", cpuLimit, current, percent(w.ThrottlePercentage))
}

// fact is a label and its lines of text.
type fact struct {
	name  string
	lines []string
}

func (w *Workload) facts() []fact {
	all := []fact{{"Measured", slices.Concat(w.Insights, w.delayLines(), w.Whispers)}, {"Restarts", w.Restarts}}
	if w.Survey != nil {
		all = append(w.surveyFacts(), fact{"Restarts", w.Restarts})
	}
	if w.Since != nil {
		since := w.Since.Local().Format("2006-01-02 15:04 -0700") + " (" + w.age() + ")"
		if w.Trend != "" {
			since += ", " + w.Trend
		}
		all = append(all, fact{"Since", []string{since}})
	}
	if w.Updated != nil {
		all = append(all, fact{"Updated", []string{duration.HumanDuration(time.Since(*w.Updated)) + " ago"}})
	}
	if r := w.advice(); r != nil {
		if effect := workload.Effect(*r); effect != "" {
			all = append(all, fact{"Effect", []string{effect}})
		}
		if w.Neighbours != "" {
			all = append(all, fact{"Neighbors", []string{w.Neighbours}})
		}
		all = append(all, fact{"Confidence", []string{string(r.Confidence)}})
	}
	var changes, also []string
	for _, c := range w.Changes {
		changes = append(changes, c.ObservedAt.Local().Format("2006-01-02 15:04 -0700: ")+workload.Summary(c))
	}
	for i := len(ranking.Preferred(w.Recommendations)); i < len(w.Recommendations); i++ {
		r := &w.Recommendations[i]
		if r == w.advice() {
			continue
		}
		also = append(also, strings.TrimSpace(strings.ReplaceAll(r.Action, "_", " ")+" "+r.SuggestedValue)+": "+r.Reason)
		if r.Command != "" {
			also = append(also, "  "+r.Command)
		}
	}
	all = append(all, fact{"Changes", changes}, fact{"Also", also})
	if w.Patch != "" {
		all = append(all, fact{"Manifest", []string{w.command("patch")}})
	}
	var others []string
	for _, other := range w.OtherContainers {
		others = append(others, other.marked(other.headline()))
	}
	all = append(all, fact{"Other containers", others})
	return slices.DeleteFunc(all, func(f fact) bool { return len(f.lines) == 0 })
}

func (o *options) writeOne(out io.Writer, w *Workload) error {
	if o.structured() {
		return o.writeData(out, w)
	}
	var b strings.Builder
	markdown := o.output == "markdown"
	block := func(text string) {
		if markdown {
			text = printable.CodeBlock("", text)
		}
		b.WriteString("\n" + text)
	}
	if markdown {
		fmt.Fprintf(&b, "### %s\n\n", printable.Markdown(w.name()+" in "+w.Namespace))
	}
	b.WriteString(paragraph(w.marked(w.headline()), markdown) + "\n")
	if last := w.advice(); last != nil {
		for _, r := range append(slices.Clone(ranking.Preferred(w.Recommendations)), *last) {
			fmt.Fprintf(&b, "\n%s\n", paragraph(r.Reason, markdown))
			if r.Command != "" {
				block("  " + r.Command + "\n")
			}
		}
	}
	if len(w.Curve) > 0 {
		block(w.chart())
	}
	facts := w.facts()
	if len(facts) > 0 {
		b.WriteString("\n")
	}
	if err := writeFacts(&b, facts, markdown); err != nil {
		return err
	}
	if markdown && w.Patch != "" {
		b.WriteString("\n" + printable.CodeBlock("yaml", w.Patch))
	}
	_, err := io.WriteString(out, printable.Text(b.String()))
	return err
}

// paragraph returns text as one line that is safe for a terminal or for Markdown.
func paragraph(text string, markdown bool) string {
	if markdown {
		return printable.Markdown(text)
	}
	return printable.Line(text)
}

func writeFacts(b *strings.Builder, facts []fact, markdown bool) error {
	t := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	for _, f := range facts {
		for i, line := range f.lines {
			line = strings.ReplaceAll(line, "\n", " ")
			switch {
			case markdown:
				fmt.Fprintf(b, "- %s: %s\n", f.name, printable.Markdown(line))
			case i == 0:
				fmt.Fprintf(t, "%s\t%s\n", f.name, line)
			default:
				fmt.Fprintf(t, "\t%s\n", line)
			}
		}
	}
	return t.Flush()
}

// chart draws the throttling that is predicted for other limits.
func (w *Workload) chart() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%8s  THROTTLED\n", "LIMIT")
	for _, p := range v1alpha1.WithPrediction(w.Curve, w.advice()) {
		line := fmt.Sprintf("%8s  %5s  %s", cores(&p.LimitCores), percent(&p.ThrottlePercentage), strings.Repeat("█", int(math.Ceil(p.ThrottlePercentage/5))))
		if w.LimitCores != nil && p.LimitCores == *w.LimitCores {
			line += "  now"
		} else if cores(&p.LimitCores) == w.SetTo {
			line += "  recommended"
		}
		b.WriteString(strings.TrimRight(line, " ") + "\n")
	}
	return b.String()
}

// structured reports whether the output format is JSON or YAML.
func (o *options) structured() bool { return o.output == "json" || o.output == "yaml" }

// writeData writes v as JSON or YAML. Both have the same fields.
func (o *options) writeData(out io.Writer, v any) error {
	if o.output == "yaml" {
		text, err := yaml.Marshal(v)
		if err != nil {
			return fmt.Errorf("encoding YAML: %w", err)
		}
		_, err = out.Write(text)
		return err
	}
	e := json.NewEncoder(out)
	e.SetIndent("", "  ")
	return e.Encode(v)
}

func markdownRow(cells []string) string {
	return "| " + strings.Join(cells, " | ") + " |"
}

func percent(f *float64) string {
	if f != nil && *f > 0 && *f < 9.95 {
		return fmt.Sprintf("%.1f%%", *f)
	}
	return shown("%.0f%%", f)
}

func cores(f *float64) string {
	if f == nil {
		return "-"
	}
	return limit.Format(*f)
}

// shown formats a number, or returns a dash if the number is unknown.
func shown(format string, f *float64) string {
	if f == nil {
		return "-"
	}
	return fmt.Sprintf(format, *f)
}

func dash(s string) string { return cmp.Or(s, "-") }
