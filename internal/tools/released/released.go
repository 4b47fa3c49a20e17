// Package released lets tests check that no released metric, label, recording rule or alert has disappeared.
//
// The directory .ci/released has one list for each profile and alert set. A line holds a name and its labels.
// make generate adds new names to the lists, and never removes a name.
package released

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

//go:generate env ADD_RELEASED_NAMES=1 go test -vet=off -count=1 -run ^TestReleased . ../../../exporter/collector
//go:generate env ADD_RELEASED_NAMES=1 go -C ../../../dev test -vet=off -count=1 -run ^TestReleased ./tests/released

const (
	directory   = ".ci/released"
	addVariable = "ADD_RELEASED_NAMES"
)

// Names maps the name of a metric, a recording rule or an alert to its sorted labels.
type Names map[string][]string

// Add adds a name, or more labels of a name.
func (n Names) Add(name string, labels ...string) {
	all := slices.Concat(n[name], labels)
	slices.Sort(all)
	n[name] = slices.Compact(all)
}

// Read returns a list. root is the repository's root directory.
func Read(root, list string) (Names, error) {
	text, err := os.ReadFile(listPath(root, list))
	if err != nil {
		return nil, fmt.Errorf("reading the released names: %w", err)
	}

	names := Names{}
	for line := range strings.Lines(string(text)) {
		if fields := strings.Fields(line); len(fields) > 0 {
			names.Add(fields[0], fields[1:]...)
		}
	}

	return names, nil
}

// Check fails if the current names lack a name or a label of a list. During make generate, it also adds
// the new names and labels to that list.
func Check(root, list string, current Names) error {
	released, err := Read(root, list)
	if err != nil {
		return err
	}

	if lost := released.findMissing(current); len(lost) > 0 {
		return fmt.Errorf("these names of %s have disappeared:\n\t%s\nRestore them, because users' queries may read them (see docs/compatibility.md)",
			listPath("", list), strings.Join(lost, "\n\t"))
	}
	if os.Getenv(addVariable) == "" {
		return nil
	}

	return os.WriteFile(listPath(root, list), current.format(), 0o644)
}

func listPath(root, list string) string { return filepath.Join(root, directory, list+".txt") }

// findMissing describes the names and labels that current lacks.
func (n Names) findMissing(current Names) []string {
	var lost []string
	for _, name := range slices.Sorted(maps.Keys(n)) {
		labels, exists := current[name]
		if !exists {
			lost = append(lost, name)
			continue
		}

		for _, label := range n[name] {
			if !slices.Contains(labels, label) {
				lost = append(lost, "the label "+label+" of "+name)
			}
		}
	}

	return lost
}

func (n Names) format() []byte {
	var text []byte
	for _, name := range slices.Sorted(maps.Keys(n)) {
		fields := append([]string{name}, n[name]...)
		text = fmt.Appendln(text, strings.Join(fields, " "))
	}

	return text
}
