package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// fixedImporter returns the same package for every import.
type fixedImporter struct{ pkg *types.Package }

func (i fixedImporter) Import(string) (*types.Package, error) { return i.pkg, nil }

func compile(t *testing.T, name, source string, imported *types.Package) *types.Package {
	t.Helper()
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "", "package "+name+"; "+source, 0)
	require.NoError(t, err)
	pkg, err := (&types.Config{Importer: fixedImporter{imported}}).Check(name, files, []*ast.File{file}, nil)
	require.NoError(t, err)
	return pkg
}

func TestChanges(t *testing.T) {
	internal := compile(t, "internal", "type T struct{ A int }", nil)
	for name, c := range map[string]struct {
		before, after string
		lost          []string
	}{
		"function added":    {"func F() {}", "func F() {}; func G() {}", nil},
		"parameter renamed": {"func F(a int) {}", "func F(b int) {}", nil},
		"field added":       {"type T struct{ A int }", "type T struct{ A, B int }", nil},
		"receiver becomes a value": {
			"type T int; func (*T) M() {}", "type T int; func (T) M() {}", nil,
		},
		"type moved behind an alias": {
			"type T struct{ A int }; func F(T) {}", `import "internal"; type T = internal.T; func F(internal.T) {}`, nil,
		},
		"function removed":  {"func F(int) error { return nil }", "", []string{"p.F func(int) (error)"}},
		"becomes variadic":  {"func F([]int) {}", "func F(...int) {}", []string{"p.F func([]int)"}},
		"constant changed":  {"const C = 1", "const C = 2", []string{"p.C const untyped int = 1"}},
		"field changed":     {"type T struct{ A int }", "type T struct{ A *int }", []string{"p.T.A field int"}},
		"not comparable":    {"type T struct{}", "type T struct{ a []int }", []string{"p.T comparable"}},
		"interface widened": {"type I interface{ A() }", "type I interface{ A(); B() }", []string{"p.I type interface{A()}"}},
		"promoted field removed": {
			"type t struct{ A int }; type T struct{ t }", "type T struct{}", []string{"p.T.A field int"},
		},
		"receiver becomes a pointer": {
			"type T int; func (T) M() {}", "type T int; func (*T) M() {}", []string{"p.T.M has a value receiver"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			api := func(source string) []string { return features([]*types.Package{compile(t, "p", source, internal)}) }
			assert.ElementsMatch(t, c.lost, missing(api(c.before), api(c.after)))
		})
	}
}

func TestAdditionsMustBeListed(t *testing.T) {
	baseline := []string{"p.G func()", "p.F func()"}
	grown := []string{"p.F func()", "p.G func()", "p.H func()"}

	assert.NoError(t, compareAPI(baseline, grown[:2], false))
	assert.ErrorContains(t, compareAPI(baseline, grown, false), "are not in .ci/api.txt:\n\tp.H func()\n")
	assert.NoError(t, compareAPI(baseline, grown, true))
	assert.ErrorContains(t, compareAPI(baseline, grown[1:], true), "removed or changed:\n\tp.F func()\n")
}
