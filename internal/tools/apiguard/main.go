// Command apiguard checks that the released Go API of this module still exists.
//
// The file .ci/api.txt lists the API with one feature per line, like the api directory of the Go
// repository. The check fails if a listed feature was removed or changed. It also fails for an
// unlisted feature, because every addition must stay compatible from its release on.
// Run it in the module's root directory. With -release, it adds the current API to the file.
package main

import (
	"errors"
	"flag"
	"fmt"
	"go/types"
	"os"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

const (
	baselineFile = ".ci/api.txt"
	module       = "github.com/kernel-gossip/kernel-gossip"
)

func main() {
	release := flag.Bool("release", false, "add the current API to "+baselineFile)
	flag.Parse()
	if err := run(*release); err != nil {
		fmt.Fprintln(os.Stderr, "apiguard:", err)
		os.Exit(1)
	}
}

func run(release bool) error {
	text, err := os.ReadFile(baselineFile)
	if err != nil {
		return fmt.Errorf("reading the baseline (run this in the repository's root): %w", err)
	}
	baseline := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })
	public, err := importablePackages()
	if err != nil {
		return err
	}
	current := features(public)
	if err := compareAPI(baseline, current, release); err != nil {
		return err
	}

	if release {
		return os.WriteFile(baselineFile, []byte(strings.Join(current, "\n")+"\n"), 0o644)
	}
	fmt.Printf("All %d features of the released Go API exist.\n", len(baseline))
	return nil
}

// compareAPI fails if the current API, which must be sorted, differs from the baseline.
func compareAPI(baseline, current []string, allowAdditions bool) error {
	if lost := missing(baseline, current); len(lost) > 0 {
		return fmt.Errorf("these parts of the released Go API were removed or changed:\n\t%s\nRestore them, and add the new form under a new name (see docs/compatibility.md)",
			strings.Join(lost, "\n\t"))
	}

	added := missing(current, slices.Sorted(slices.Values(baseline)))
	if len(added) > 0 && !allowAdditions {
		return fmt.Errorf("these exported declarations are not in %s:\n\t%s\nUnexport them, or move them below internal/. To support them in every later release, run: go run ./internal/tools/apiguard -release",
			baselineFile, strings.Join(added, "\n\t"))
	}
	return nil
}

// importablePackages loads the packages that other modules can import.
func importablePackages() ([]*types.Package, error) {
	loaded, err := packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedTypes}, "./...")
	if err != nil {
		return nil, fmt.Errorf("loading the packages: %w", err)
	}
	if packages.PrintErrors(loaded) > 0 {
		return nil, errors.New("the packages above do not compile")
	}
	var public []*types.Package
	for _, p := range loaded {
		if p.Name != "main" && !slices.Contains(strings.Split(p.PkgPath, "/"), "internal") {
			public = append(public, p.Types)
		}
	}
	return public, nil
}

// missing returns the wanted features that the sorted list lacks.
func missing(wanted, sorted []string) []string {
	return slices.DeleteFunc(slices.Clone(wanted), func(feature string) bool {
		_, found := slices.BinarySearch(sorted, feature)
		return found
	})
}
