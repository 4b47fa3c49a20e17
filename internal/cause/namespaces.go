package cause

import (
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// PodInOtherNamespace replaces the name of a pod that the reader may have no permission to see.
const PodInOtherNamespace = "a pod in another namespace"

// HidePod returns PodInOtherNamespace if a name of the form namespace/pod[/container] has a namespace that is not
// visible. Other names, such as a cgroup's path, stay as they are.
func HidePod(name string, visible func(namespace string) bool) string {
	namespace, _, isPath := strings.Cut(name, "/")
	if isPath && namespace != "" && !visible(namespace) {
		return PodInOtherNamespace
	}
	return name
}

// HidePods applies HidePod to each neighbor. The neighbors keep their own shares.
func HidePods(c event.Contention, visible func(namespace string) bool) event.Contention {
	c.CPUTakenBy = slices.Clone(c.CPUTakenBy)
	for i := range c.CPUTakenBy {
		c.CPUTakenBy[i].Name = HidePod(c.CPUTakenBy[i].Name, visible)
	}
	return c
}

// OnlyNamespace returns the visibility of a reader who may see one namespace.
func OnlyNamespace(own string) func(namespace string) bool {
	return func(namespace string) bool { return namespace == own }
}
