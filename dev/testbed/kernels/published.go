package kernels

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// These are cells of the published table.
const (
	codeHeading     = "eBPF code"
	attemptsHeading = "attempts"
	older           = "older" // The row tested other code than the last run did.
	passed          = "ok"
	passedShort     = "ok, shortened"
	notRun          = "not run"
)

var moduleDirective = regexp.MustCompile(`(?m)^module (\S+)`)

// Code returns a hash of the eBPF code in a checkout. It covers the compiled programs, and the Go code that
// chooses how to load and attach them on each kernel. It omits the module's path, so that a fork keeps its results.
func Code(checkout fs.FS) (string, error) {
	goMod, err := fs.ReadFile(checkout, "go.mod")
	if err != nil {
		return "", fmt.Errorf("reading the module's path: %w", err)
	}
	module := moduleDirective.FindSubmatch(goMod)
	if module == nil {
		return "", errors.New("go.mod has no module directive")
	}

	files, err := fs.ReadDir(checkout, "bpf")
	if err != nil {
		return "", fmt.Errorf("listing the eBPF code: %w", err)
	}
	hash := sha256.New()
	for _, file := range files {
		name := file.Name()
		if ext := path.Ext(name); (ext != ".o" && ext != ".go") || strings.HasSuffix(name, "_test.go") {
			continue
		}
		content, err := fs.ReadFile(checkout, path.Join("bpf", name))
		if err != nil {
			return "", fmt.Errorf("reading the eBPF code: %w", err)
		}
		content = bytes.ReplaceAll(content, module[1], nil)
		_, _ = fmt.Fprintf(hash, "%x %s\n", sha256.Sum256(content), name)
	}
	return fmt.Sprintf("%.5x", hash.Sum(nil)), nil
}

// Published lists the boots in a document that Markdown wrote.
type Published []publishedBoot

type publishedBoot struct {
	name, code string
	passed     bool
	attempts   int
}

// ReadPublished reads the boots that were run from the table.
func ReadPublished(page string) (p Published) {
	for _, cells := range readRows(page, publishedHeadings) {
		result := cells[len(cells)-1]
		if result == notRun {
			continue
		}

		attempts, _ := strconv.Atoi(cells[slices.Index(publishedHeadings, attemptsHeading)]) // Markdown wrote a number.
		p = append(p, publishedBoot{
			name:     cells[0],
			code:     cells[slices.Index(publishedHeadings, codeHeading)],
			passed:   result == passed || result == passedShort,
			attempts: attempts,
		})
	}
	return p
}

// Check fails unless each boot of Matrix has passed with this code.
func (p Published) Check(code string) error {
	var stale []string
	for _, boot := range Matrix {
		if !p.hasPassed(boot, code) {
			stale = append(stale, boot.Name)
		}
	}
	if len(stale) > 0 {
		return fmt.Errorf("%d of %d boots have not passed with the current eBPF code, %s; run make kernels RESULTS=1 KERNELS='%s'", len(stale), len(Matrix), code, strings.Join(stale, " "))
	}
	return nil
}

func (p Published) hasPassed(boot Boot, code string) bool {
	return p.find(boot, code).passed
}

// failedAttempts returns how often a boot has been started with this code since its last pass.
func (p Published) failedAttempts(boot Boot, code string) int {
	if row := p.find(boot, code); !row.passed {
		return row.attempts
	}
	return 0
}

// find returns the zero value unless the boot was run with this code.
func (p Published) find(boot Boot, code string) publishedBoot {
	for _, row := range p {
		if row.name == boot.Name && row.code == code {
			return row
		}
	}
	return publishedBoot{}
}

// markOlder marks the rows of a table that tested other code. The first row has the headings.
func markOlder(rows [][]string, code string) {
	column := slices.Index(rows[0], codeHeading)
	for _, row := range rows[1:] {
		wasRun := row[len(row)-1] != notRun
		if wasRun && row[column] != code && !strings.HasSuffix(row[column], older) {
			row[column] += ", " + older
		}
	}
}

// Select is like the function Select, and adds each boot of the second list unless that boot has
// passed with this code. It prints the boots that it skips.
func (p Published) Select(w io.Writer, code, always, unlessCurrent string) ([]Boot, error) {
	boots, err := Select(always)
	if err != nil || unlessCurrent == "" {
		return boots, err
	}
	optional, err := Select(unlessCurrent)
	if err != nil {
		return nil, err
	}
	for _, boot := range optional {
		switch {
		case slices.Contains(boots, boot):
		case p.hasPassed(boot, code):
			_, _ = fmt.Fprintf(w, "Skipping the boot %s, because it has passed with this eBPF code.\n", boot.Name)
		default:
			boots = slices.Insert(boots, 0, boot) // Optional boots take longest, so they start first.
		}
	}
	return boots, nil
}
