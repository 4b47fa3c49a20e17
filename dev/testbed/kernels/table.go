package kernels

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/kernel-gossip/kernel-gossip/operator/markdown"
)

// bootRows returns the cells of the table of boots, with the headings in the first row.
func bootRows(results []Result) [][]string {
	rows := [][]string{{"boot", "kernel", codeHeading, "cgroup", "BTF", "tests passed", "skipped", "time", "emulator", "result"}}
	for _, r := range results {
		if r.Boot.Load != (Load{}) {
			continue
		}
		last := r.Last()
		btf := "yes"
		if r.Boot.NoBTF {
			btf = "hidden by a mount"
		}
		rows = append(rows, []string{
			r.Boot.Name, cmp.Or(last.Console.Release, "-"), r.Code, r.Boot.Cgroup(), btf,
			fmt.Sprint(last.Console.Passed), cmp.Or(strings.Join(last.Console.Skipped, ", "), "-"), last.Took.Round(time.Second).String(),
			runs(r.Attempts), outcome(r),
		})
	}
	return rows
}

func outcome(r Result) string {
	switch {
	case len(r.Problems) > 0:
		return strings.Join(r.Problems, "; ")
	case r.Short:
		return passedShort
	default:
		return passed
	}
}

func loadRows(results []Result) [][]string {
	rows := [][]string{{"boot", "kernel", codeHeading, "CPUs", "memory", "measured", "time", "emulator", "result"}}
	for _, r := range results {
		load, last := r.Boot.Load, r.Last()
		if load == (Load{}) {
			continue
		}
		cpus := fmt.Sprint(load.CPUs)
		if load.Possible > 0 {
			cpus += fmt.Sprintf(" of %d possible", load.Possible)
		}
		rows = append(rows, []string{
			r.Boot.Name, cmp.Or(last.Console.Release, "-"), r.Code, cpus, fmt.Sprintf("%d MiB", load.MemoryMiB),
			cmp.Or(strings.Join(last.Console.Loads, "; "), "-"), last.Took.Round(time.Second).String(), runs(r.Attempts), outcome(r),
		})
	}
	return rows
}

var publishedHeadings = []string{"boot", "kernel", "commit", codeHeading, attemptsHeading, "result"}

// publishedRows returns one row for each boot, with the headings in the first row. If a boot was not
// run, its row is copied from the previous version of the document.
func publishedRows(results []Result, commit, page string) [][]string {
	byBoot := map[string][]string{}
	for _, boot := range Matrix {
		byBoot[boot.Name] = []string{boot.Name, "-", "-", "-", "0", notRun}
	}
	for _, cells := range readRows(page, publishedHeadings) {
		byBoot[cells[0]] = cells
	}

	earlier := ReadPublished(page)
	for _, r := range results {
		attempts := earlier.failedAttempts(r.Boot, r.Code) + len(r.Attempts)
		byBoot[r.Boot.Name] = []string{r.Boot.Name, cmp.Or(r.Last().Console.Release, "-"), commit, r.Code, strconv.Itoa(attempts), outcome(r)}
	}

	rows := slices.SortedFunc(maps.Values(byBoot), func(a, b []string) int {
		return cmp.Or(place(a[0])-place(b[0]), strings.Compare(a[0], b[0]))
	})
	return slices.Insert(rows, 0, slices.Clone(publishedHeadings))
}

// readRows returns the rows of the document's table that has these headings.
func readRows(page string, headings []string) (rows [][]string) {
	_, table, _ := strings.Cut(page, "\n| "+strings.Join(headings, " | ")+" |\n")
	table, _, _ = strings.Cut(table, "\n\n")
	for line := range strings.Lines(table) {
		cells := strings.Split(strings.TrimSuffix(strings.TrimPrefix(strings.TrimSuffix(line, "\n"), "| "), " |"), " | ")
		if len(cells) != len(headings) {
			continue
		}
		for i := range cells {
			cells[i] = strings.ReplaceAll(cells[i], `\|`, "|")
		}
		rows = append(rows, cells)
	}
	return rows
}

// place returns the index of a boot in Matrix. Other boots sort last.
func place(name string) int {
	if i := slices.IndexFunc(Matrix, func(b Boot) bool { return b.Name == name }); i >= 0 {
		return i
	}
	return len(Matrix)
}

func probeRows(results []Result) [][]string {
	rows := [][]string{{"boot", "probe", "attached", "compared", "agreement", "why not attached"}}
	for _, r := range results {
		for _, p := range r.Last().Console.Probes {
			attached := "no"
			if p.Attached {
				attached = cmp.Or(p.Mode, "-")
			}
			row := []string{r.Boot.Name, p.Name, attached, cmp.Or(p.Check, "-"), cmp.Or(p.Agreement, "-"), p.Reason}
			// Several tests may report the same row for a probe.
			if !slices.ContainsFunc(rows, func(r []string) bool { return slices.Equal(r, row) }) {
				rows = append(rows, row)
			}
		}
	}
	return rows
}

// runs describes every attempt of a boot, including the attempts that crashed or hung.
func runs(attempts []Attempt) string {
	var parts []string
	for n, a := range attempts {
		switch {
		case a.Fault != "":
			parts = append(parts, fmt.Sprintf("attempt %d (%s): %s", n+1, a.how(), a.Fault))
		case n == 0:
			parts = append(parts, a.how())
		default:
			parts = append(parts, fmt.Sprintf("attempt %d (%s): ran", n+1, a.how()))
		}
	}
	return strings.Join(parts, "; ")
}

func (a Attempt) how() string {
	how := string(a.Accelerator)
	if a.Bare {
		how += ", without the exporter"
	}
	return how
}

// Text writes the tables for a terminal.
func Text(w io.Writer, results []Result) error {
	for _, rows := range [][][]string{bootRows(results), loadRows(results), probeRows(results)} {
		if len(rows) == 1 {
			continue
		}
		table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
		for _, row := range rows {
			_, _ = fmt.Fprintln(table, strings.Join(row, "\t"))
		}
		_, _ = fmt.Fprintln(table)
		if err := table.Flush(); err != nil {
			return fmt.Errorf("printing the table: %w", err)
		}
	}
	return nil
}

const markdownHead = `# Kernel matrix

Generated by ` + "`make kernels RESULTS=1`" + `; do not edit. With KERNELS, the command updates only the rows of those boots.
It also prints what each boot measured, how each probe attached, and which tests were skipped.

Each boot is a Debian kernel in %s that runs the tests of package bpf. A boot with
[a load](../../tests/loads), such as 6.1-memory, runs the exporter instead, with the chart's capabilities and limits.

- eBPF code: a hash of the programs and their loader. A row says nothing about other code. The rows marked "older"
  tested other code than the last run did. ` + "`make check-kernels`" + ` compares each row with your checkout, and must pass
  before a release.
- attempts: how often the machine was started for this result. The number includes crashes, hangs, and the failed runs with the
  same eBPF code that came directly before.
- shortened: the load ran with SHORT=1.

`

// Markdown writes the result of each boot as a document. The argument page is the previous version
// of the document. If a boot was not run, its row is copied from that version.
func Markdown(w io.Writer, emulator Emulator, results []Result, commit, page string) error {
	rows := publishedRows(results, commit, page)
	if len(results) > 0 {
		markOlder(rows, results[0].Code)
	}
	for _, row := range rows {
		for i := range row {
			row[i] = strings.ReplaceAll(row[i], "|", `\|`)
		}
	}
	if _, err := io.WriteString(w, fmt.Sprintf(markdownHead, emulator)+markdown.Table(rows[0], rows[1:])); err != nil {
		return fmt.Errorf("writing the table: %w", err)
	}
	return nil
}
