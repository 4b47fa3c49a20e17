package evidence

// MemoryScope says whose memory ran out.
type MemoryScope uint8

// The scopes.
const (
	ScopeUnknown MemoryScope = iota
	// ScopeContainer means that the container reached its own limit.
	ScopeContainer
	// ScopeParent means that the container's pod reached its limit. Outside of pods, it means any parent cgroup.
	ScopeParent
	// ScopeNode includes the cgroups above a pod, which the kubelet limits to the node's allocatable memory.
	ScopeNode
)

// MemoryFullRatio is the share of a memory limit from which a container counts as being at that limit.
const MemoryFullRatio = 0.9

// String returns the scope's name in an exporter's record. The name of Unknown is empty.
func (s MemoryScope) String() string { return [...]string{"", "container", "parent", "node"}[s] }

// ParseMemoryScope is the reverse of String. It returns Unknown for any other name.
func ParseMemoryScope(name string) MemoryScope {
	for _, s := range []MemoryScope{ScopeContainer, ScopeParent, ScopeNode} {
		if s.String() == name {
			return s
		}
	}
	return ScopeUnknown
}

// Clause says whose memory ran out, in words that can follow "because".
func (s MemoryScope) Clause(inPod bool) string {
	switch {
	case s == ScopeNode && inPod:
		return "the node ran out of memory"
	case s == ScopeNode:
		return "the machine ran out of memory"
	case s == ScopeParent && inPod:
		return "the pod reached its memory limit"
	case s == ScopeParent:
		return "a parent cgroup reached its memory limit"
	case s == ScopeContainer:
		return "the container reached its memory limit"
	}
	return "memory ran out"
}
