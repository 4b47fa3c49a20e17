package pods

import (
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

// This file supports nodes that are containers, as on kind, k3d and minikube. The probes of such a node
// also see the other nodes on the same kernel, and report cgroup paths from the root of the host.

// NodeSource provides the API server's data about a node's pods.
type NodeSource interface {
	Index
	Births
}

// Nested marks a Source as belonging to a node that is a container.
type Nested struct {
	NodeSource
}

// IdentifyInnermost is like cgroup.Identify, but returns the innermost pod, because a node can run in a pod of another cluster.
func IdentifyInnermost(path string) cgroup.Identity {
	id, owner := cgroup.Identify(path)
	if id.PodUID == "" {
		return id
	}

	if inner := IdentifyInnermost(path[len(owner):]); inner.PodUID != "" {
		return inner
	}
	return id
}
