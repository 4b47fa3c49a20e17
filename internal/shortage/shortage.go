// Package shortage defines whose memory ran out when a container stalled or had an OOM kill.
package shortage

// Scope says whose memory ran out.
type Scope uint8

// The scopes.
const (
	Unknown Scope = iota
	// Container means that the container reached its own limit.
	Container
	// Parent means that the container's pod reached its limit. Outside of pods, it means any parent cgroup.
	Parent
	// Node includes the cgroups above a pod, which the kubelet limits to the node's allocatable memory.
	Node
)

// FullRatio is the share of a memory limit from which a container counts as being at that limit.
const FullRatio = 0.9

// String returns the scope's name in an exporter's record. The name of Unknown is empty.
func (s Scope) String() string { return [...]string{"", "container", "parent", "node"}[s] }

// Parse is the reverse of String. It returns Unknown for any other name.
func Parse(name string) Scope {
	for _, s := range []Scope{Container, Parent, Node} {
		if s.String() == name {
			return s
		}
	}
	return Unknown
}

// Clause says whose memory ran out, in words that can follow "because".
func (s Scope) Clause(inPod bool) string {
	switch {
	case s == Node && inPod:
		return "the node ran out of memory"
	case s == Node:
		return "the machine ran out of memory"
	case s == Parent && inPod:
		return "the pod reached its memory limit"
	case s == Parent:
		return "a parent cgroup reached its memory limit"
	case s == Container:
		return "the container reached its memory limit"
	}
	return "memory ran out"
}
