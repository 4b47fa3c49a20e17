package fix

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/render"
)

// Count returns the number of results that have the given outcome.
func (p *Plan) Count(outcome Outcome) int {
	n := 0
	for _, r := range p.Results {
		if r.Outcome == outcome {
			n++
		}
	}
	return n
}

// Summary describes each result for a terminal.
func (p *Plan) Summary() string {
	var b strings.Builder
	for _, r := range p.Results {
		fmt.Fprintf(&b, "%s: %s\n", printable.Line(r.ID.String()), strings.ReplaceAll(r.headline(), "\n", "\n  "))
		for _, line := range r.details() {
			fmt.Fprintf(&b, "  %s\n", printable.Line(line))
		}
		if r.Patch != "" {
			fmt.Fprintf(&b, "  %s\n\n", patchIntroduction)
			for line := range strings.Lines(r.Patch) {
				b.WriteString("    " + line)
			}
			b.WriteString("\n")
		}
	}

	return printable.Text(b.String())
}

const patchIntroduction = "Without such a value, change the chart or apply this patch with a post-renderer:"

// Markdown returns the description for a pull request. The argument holds sentences about each
// container's measurements. The description has no diff, because the lines around an edit may hold
// secrets, and because the pull request shows the diff anyway.
func (p *Plan) Markdown(evidence map[manifest.ID][]string) string {
	const maxResultBytes = 48_000 // GitHub accepts 65,536 characters.
	if len(p.Results) == 0 {
		return ""
	}

	var b strings.Builder
	for i, r := range p.Results {
		section := r.markdown(evidence[r.ID])
		if b.Len()+len(section) > maxResultBytes {
			fmt.Fprintf(&b, "### Further containers\n\nThis description has no room for %d more. The command's standard error describes all containers.\n\n", len(p.Results)-i)
			break
		}
		b.WriteString(section)
	}

	if len(p.Edits) > 0 {
		p.writeVerification(&b)
	}

	return strings.TrimRight(b.String(), "\n") + "\n"
}

// writeVerification writes the Markdown section that lists the warnings and the changed files.
func (p *Plan) writeVerification(b *strings.Builder) {
	const (
		maxLine  = 500
		maxItems = 10
	)
	b.WriteString("### Verification\n\n`kubectl gossip fix` rendered the manifests with and without this change, and compared all fields.\n\n")

	var lines []string
	for _, warning := range p.Warnings {
		lines = append(lines, escapeMarkdown(warning))
	}

	for _, e := range p.Edits {
		lines = append(lines, "The change is in "+printable.Code(e.File.Name)+".")
	}

	lines = slices.DeleteFunc(lines, func(line string) bool { return len(line) > maxLine })
	for _, line := range lines[:min(len(lines), maxItems)] {
		b.WriteString("- " + line + "\n")
	}
}

func (r Result) markdown(evidence []string) string {
	var b strings.Builder
	headline := r.headline()
	if failure, ok := errors.AsType[*render.ProgramError](r.Reason); ok {
		headline = "Not changed: " + failure.Command + " failed. The command's standard error has the message, which may quote secret values."
	}

	fmt.Fprintf(&b, "### %s\n\n%s\n\n", escapeMarkdown(r.ID.String()), escapeMarkdown(headline))
	lines := slices.Concat(evidence, r.details())
	for _, line := range lines {
		fmt.Fprintf(&b, "- %s\n", escapeMarkdown(line))
	}
	if len(lines) > 0 {
		b.WriteString("\n")
	}
	if r.Patch != "" {
		fmt.Fprintf(&b, "%s\n\n%s\n", patchIntroduction, printable.CodeBlock("yaml", r.Patch))
	}

	return b.String()
}

// escapeMarkdown escapes text for Markdown. A zero-width space keeps GitHub from notifying the user whose
// name follows an at sign.
func escapeMarkdown(text string) string {
	return strings.ReplaceAll(printable.Markdown(text), "@", "@&#8203;")
}

func (r Result) headline() string {
	switch r.Outcome {
	case Changed:
		return "The " + describeChange(r.Change) + "."
	case Covered:
		return "The " + describeChange(r.Change) + ", because the container shares the value with another container."
	case AlreadySet:
		return fmt.Sprintf("The checkout already has a CPU %s of %s.", r.section.Singular(), manifest.Format(r.Change.Before.CPU(r.section)))
	default:
		return "Not changed: " + strings.TrimSuffix(r.Reason.Error(), ".") + "."
	}
}

func (r Result) details() []string {
	const maxFields = 10
	lines := slices.Clone(r.Notes)
	if r.Values != nil {
		lines = append(lines, "If the missing values set no resources, you can instead add this to the release's values: "+strings.Join(r.Values, ", "))
	}

	for _, other := range r.Others {
		lines = append(lines, fmt.Sprintf("This also affects %s: its %s.", other.Before.ID, describeChange(other)))
	}

	for _, f := range r.Fields[:min(len(r.Fields), maxFields)] {
		lines = append(lines, fmt.Sprintf("This also changes %s.", f))
	}
	if more := len(r.Fields) - maxFields; more > 0 {
		lines = append(lines, fmt.Sprintf("This also changes %d more fields.", more))
	}
	return lines
}

// describeChange returns a phrase such as "CPU limit changes from 200m to 1".
func describeChange(c manifest.ContainerChange) string {
	oldLimit := c.Before.CPU(manifest.Limits)
	newLimit := c.After.CPU(manifest.Limits)
	oldRequest := c.Before.CPU(manifest.Requests)
	newRequest := c.After.CPU(manifest.Requests)
	if manifest.Same(oldLimit, newLimit) {
		return fmt.Sprintf("CPU request changes from %s to %s", manifest.Format(oldRequest), manifest.Format(newRequest))
	}

	text := fmt.Sprintf("CPU limit changes from %s to %s", manifest.Format(oldLimit), manifest.Format(newLimit))
	if !manifest.Same(oldRequest, newRequest) {
		text += fmt.Sprintf(", and the request from %s to %s", manifest.Format(oldRequest), manifest.Format(newRequest))
	}
	return text
}
