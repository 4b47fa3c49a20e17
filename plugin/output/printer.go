// Package output writes the results of kubectl gossip as text, Markdown, JSON or YAML.
package output

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"golang.org/x/term"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
)

// The formats, other than the default table.
const (
	Wide     = "wide"
	JSON     = "json"
	YAML     = "yaml"
	Markdown = "markdown"
)

// Printer writes in one format.
type Printer struct {
	Out    io.Writer
	Format string
	// Width is the column at which text wraps. Text does not wrap if Width is 0.
	Width int
	// Height is the number of lines of the terminal, or 0.
	Height int
	// Color turns on highlighting.
	Color     bool
	Selection Selection
}

// NewPrinter returns a printer that wraps and highlights text if it writes to a terminal.
func NewPrinter(out io.Writer, format string) Printer {
	p := Printer{Out: out, Format: format}
	if file, ok := out.(*os.File); ok && format != Markdown {
		p.Width, p.Height, _ = term.GetSize(int(file.Fd())) // The size is 0 if the file is not a terminal.
		p.Color = p.Width > 0 && allowsColor()
	}
	return p
}

// Structured reports whether the format is JSON or YAML.
func (p Printer) Structured() bool { return p.Format == JSON || p.Format == YAML }

// isDetailed reports whether the format includes everything that is known.
func (p Printer) isDetailed() bool { return p.Format == Wide || p.Format == Markdown }

// Data writes v as JSON or YAML. Both have the same fields.
func (p Printer) Data(v any) error {
	encoded, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return fmt.Errorf("encoding JSON: %w", err)
	}
	text := []byte(p.Selection.addToJSON(string(encoded)) + "\n")

	if p.Format == YAML {
		text, err = yaml.JSONToYAML(text)
		if err != nil {
			return fmt.Errorf("encoding YAML: %w", err)
		}
	}

	_, err = p.Out.Write(text)
	return err
}

// print writes blocks of text with an empty line between them. It skips empty blocks.
func (p Printer) print(blocks ...string) error { return p.printHighlighted(nil, blocks...) }

// printHighlighted is like print. If colors are on, it passes the text through a function, which may be nil.
func (p Printer) printHighlighted(highlight func(string) string, blocks ...string) error {
	blocks = slices.DeleteFunc(blocks, func(b string) bool { return b == "" })
	text := printable.Text(strings.Join(blocks, "\n"))
	if p.Color && highlight != nil {
		text = highlight(text)
	}

	_, err := io.WriteString(p.Out, text)
	return err
}

func formatPercent(f *float64) string {
	if f == nil {
		return "-"
	}
	return summary.Percent(*f)
}

func formatCores(f *float64) string {
	if f == nil {
		return "-"
	}
	return limit.Format(*f)
}

// formatNumber formats a number, or returns a dash if the number is unknown.
func formatNumber(format string, f *float64) string {
	if f == nil {
		return "-"
	}
	return fmt.Sprintf(format, *f)
}

func orDash(s string) string { return cmp.Or(s, "-") }
