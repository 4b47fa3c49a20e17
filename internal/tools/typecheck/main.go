// Command typecheck checks the types of packages and their dependencies for other platforms. Unlike go
// build and go vet, it compiles nothing, which saves minutes if the build cache is empty.
//
//	typecheck ./cmd/kubectl-gossip windows/amd64 darwin/arm64
package main

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/tools/go/packages"
)

func main() {
	if len(os.Args) < 3 {
		fmt.Fprintln(os.Stderr, "usage: typecheck PACKAGE OS/ARCH...")
		os.Exit(2)
	}
	for _, platform := range os.Args[2:] {
		if err := check(os.Args[1], platform); err != nil {
			fmt.Fprintf(os.Stderr, "%s does not compile for %s:\n%s\n", os.Args[1], platform, err)
			os.Exit(1)
		}
	}
}

func check(pattern, platform string) error {
	system, arch, _ := strings.Cut(platform, "/")
	loaded, err := packages.Load(&packages.Config{
		Mode: packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedTypes | packages.NeedSyntax,
		Env:  append(os.Environ(), "GOOS="+system, "GOARCH="+arch),
	}, pattern)
	packages.Visit(loaded, nil, func(p *packages.Package) {
		for _, problem := range p.Errors {
			err = errors.Join(err, problem)
		}
	})
	return err
}
