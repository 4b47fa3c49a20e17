package annotation

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

// This file defines the annotation with which an owner says which containers somebody waits for. Package
// harm decides what that annotation turns into harm.

// Annotation is "true", "false" or a list of container names, on a workload or on its namespace.
const Annotation = SensitivityName

// maxNames limits the series that one annotation can cause.
const maxNames = 64

// SensitiveContainers says which containers are latency-sensitive. In the zero value, none is.
type SensitiveContainers struct {
	All bool
	// Names are sorted.
	Names []string
}

// IsEmpty reports whether no container is latency-sensitive.
func (v SensitiveContainers) IsEmpty() bool { return !v.All && len(v.Names) == 0 }

// Equal reports whether two values have the same meaning.
func (v SensitiveContainers) Equal(other SensitiveContainers) bool {
	return v.All == other.All && slices.Equal(v.Names, other.Names)
}

// Covers reports whether a container is latency-sensitive. The empty name stands for a pod-level limit, which
// throttles all of a pod's containers at once. Only that case needs the pod's containers.
func (v SensitiveContainers) Covers(container string, containers Containers) bool {
	if container == "" && len(v.Names) > 0 {
		return slices.ContainsFunc(v.Names, containers.mayHave)
	}
	return v.All || slices.Contains(v.Names, container)
}

// String returns the text of the annotation.
func (v SensitiveContainers) String() string {
	list := strings.Join(v.Names, ",")
	_, looksBoolean := parseBoolean(list)

	switch {
	case v.All:
		return "true"
	case v.IsEmpty():
		return "false"
	case looksBoolean: // Only the comma distinguishes a container with the name "true" or "false".
		return list + ","
	}
	return list
}

// Written is the annotation of one object.
type Written struct {
	SensitiveContainers
	text string
	// exists is true even if the text is invalid.
	exists  bool
	isValid bool
	// entries are the parts of a list, including those that can't be a container's name.
	entries []string
}

// SensitivityIn reads the annotation among an object's annotations. A list is valid if one of its entries can be a container's name.
func SensitivityIn(annotations map[string]string) (w Written) {
	w.text, w.exists = annotations[Annotation]
	w.All, w.isValid = parseBoolean(w.text)
	if w.isValid {
		return w
	}

	for entry := range strings.SplitSeq(w.text, ",") {
		if entry = strings.TrimSpace(entry); entry != "" {
			w.entries = append(w.entries, entry)
		}
	}
	slices.Sort(w.entries)
	w.entries = slices.Compact(w.entries)
	if len(w.entries) > maxNames {
		return w
	}

	w.Names = filter(w.entries, func(entry string) bool { return len(validation.IsDNS1123Label(entry)) == 0 })
	w.isValid = len(w.Names) > 0
	return w
}

func parseBoolean(text string) (value, ok bool) {
	word := strings.ToLower(strings.TrimSpace(text))
	return word == "true", word == "true" || word == "false"
}

// Or returns the value that applies to a workload with this annotation, in a namespace with the value inherited. A
// list that matches no container is ignored like an invalid value, so that "yes" does not exempt the workload.
func (w Written) Or(inherited SensitiveContainers, containers Containers) SensitiveContainers {
	if w.isIgnored(containers) {
		return inherited
	}
	return w.SensitiveContainers
}

func (w Written) isIgnored(containers Containers) bool {
	matchesNothing := len(w.Names) > 0 && !slices.ContainsFunc(w.Names, containers.mayHave)
	return !w.isValid || matchesNothing
}

// Containers are the containers of a workload or a namespace. In the zero value, they are unknown.
type Containers struct {
	// names are sorted, and include injected containers and init containers.
	names []string
	// isComplete is true if a name that was searched for and is missing belongs to no container.
	isComplete bool
}

// OnlyContainers returns the containers of a workload that has no others.
func OnlyContainers(names []string) Containers {
	return Containers{names: union(names, nil), isComplete: true}
}

func (c Containers) has(name string) bool { return slices.Contains(c.names, name) }

func (c Containers) mayHave(name string) bool { return !c.isComplete || c.has(name) }

func (c Containers) hasAll(names []string) bool { return len(filter(names, c.has)) == len(names) }

func filter(names []string, keep func(string) bool) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !keep(name) })
}

func union(a, b []string) []string {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}
