package kernels

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// These are cells of the published tables.
const (
	codeHeading = "eBPF code"
	unrecorded  = "earlier" // The row is older than the column. No run writes this value.
	passed      = "ok"
)

// Code returns a hash of the eBPF code in the directory of package bpf. It covers the compiled
// programs, and the Go code that chooses how to load and attach them on each kernel.
func Code(dir fs.FS) (string, error) {
	files, err := fs.ReadDir(dir, ".")
	if err != nil {
		return "", fmt.Errorf("listing the eBPF code: %w", err)
	}
	hash := sha256.New()
	for _, file := range files {
		name := file.Name()
		if ext := path.Ext(name); (ext != ".o" && ext != ".go") || strings.HasSuffix(name, "_test.go") {
			continue
		}
		content, err := fs.ReadFile(dir, name)
		if err != nil {
			return "", fmt.Errorf("reading the eBPF code: %w", err)
		}
		_, _ = fmt.Fprintf(hash, "%x %s\n", sha256.Sum256(content), name)
	}
	return fmt.Sprintf("%.5x", hash.Sum(nil)), nil
}

// Published lists the boots in a document that Markdown wrote.
type Published []publishedBoot

type publishedBoot struct {
	name, code string
	passed     bool
}

// ReadPublished reads the tables of boots and loads.
func ReadPublished(page string) (p Published) {
	for _, headings := range [][]string{bootRows(nil)[0], loadRows(nil)[0]} {
		for _, cells := range readRows(page, headings) {
			p = append(p, publishedBoot{cells[0], cells[slices.Index(headings, codeHeading)], cells[len(cells)-1] == passed})
		}
	}
	return p
}

// Check fails if a row has the hash of other code. It prints the rows that have no hash.
func (p Published) Check(w io.Writer, code string) error {
	if len(p) == 0 {
		return errors.New("the kernel results have no rows; write them with make kernels RESULTS=1")
	}
	var stale, unknown []string
	for _, boot := range p {
		switch boot.code {
		case code:
		case unrecorded:
			unknown = append(unknown, boot.name)
		default:
			stale = append(stale, boot.name)
		}
	}
	if len(stale) > 0 {
		return fmt.Errorf("the eBPF code has changed since the published boots; repeat them with make kernels RESULTS=1 KERNELS='%s'", strings.Join(stale, " "))
	}
	_, _ = fmt.Fprintf(w, "%d of %d published boots tested the current eBPF code, %s.\n", len(p)-len(unknown), len(p), code)
	if len(unknown) > 0 {
		_, _ = fmt.Fprintf(w, "The others are marked as earlier. Repeat them with make kernels RESULTS=1 KERNELS='%s'\n", strings.Join(unknown, " "))
	}
	return nil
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
		case slices.Contains(p, publishedBoot{boot.Name, code, true}):
			_, _ = fmt.Fprintf(w, "Skipping the boot %s, because it has passed with this eBPF code.\n", boot.Name)
		default:
			boots = slices.Insert(boots, 0, boot) // Optional boots take longest, so they start first.
		}
	}
	return boots, nil
}
