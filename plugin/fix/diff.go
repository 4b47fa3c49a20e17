package fix

import (
	"fmt"
	"slices"
	"strings"

	"github.com/aymanbagabas/go-udiff"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// Diff returns the edits as a unified diff that git apply and patch -p1 accept.
func (p *Plan) Diff() string {
	var b strings.Builder
	for _, e := range p.Edits {
		name := e.File.Name
		if p.DiffIsFromRoot() {
			name = e.File.NameInRepository
		}
		b.WriteString(udiff.Unified(headerName("a/"+name), headerName("b/"+name), e.File.Text, e.Text))
	}
	return b.String()
}

// DiffIsFromRoot reports whether the names in the diff are relative to the root of the repository.
// That is necessary for a file above the working directory, because a diff can't contain "..".
func (p *Plan) DiffIsFromRoot() bool {
	isAboveWorkingDirectory := func(e Edit) bool { return strings.HasPrefix(e.File.Name, "../") }
	isOutsideRepository := func(e Edit) bool { return e.File.NameInRepository == "" }

	return slices.ContainsFunc(p.Edits, isAboveWorkingDirectory) && !slices.ContainsFunc(p.Edits, isOutsideRepository)
}

// headerName quotes a file name as Git does.
func headerName(name string) string {
	needsQuotes := printable.Text(name) != name || strings.ContainsAny(name, "\t\n\"\\")
	if !needsQuotes {
		if strings.Contains(name, " ") {
			return name + "\t" // The tab marks the end of the name.
		}
		return name
	}

	var b strings.Builder
	for _, c := range []byte(name) {
		if c < ' ' || c > '~' || c == '"' || c == '\\' {
			fmt.Fprintf(&b, `\%03o`, c)
		} else {
			b.WriteByte(c)
		}
	}

	return `"` + b.String() + `"`
}
