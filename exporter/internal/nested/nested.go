// Package nested supports nodes that are containers, as on kind, k3d and minikube. The probes of such a node
// also see the other nodes on the same kernel, and report cgroup paths from the root of the host.
package nested

import (
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

// Source provides the API server's data about a node's pods.
type Source interface {
	pods.Index
	pods.Births
}

// Pods marks a Source as belonging to a node that is a container.
type Pods struct {
	Source
}

// Identify is like cgroup.Identify, but returns the innermost pod, because a node can run in a pod of another cluster.
func Identify(path string) cgroup.Identity {
	id, owner := cgroup.Identify(path)
	if id.PodUID == "" {
		return id
	}

	if inner := Identify(path[len(owner):]); inner.PodUID != "" {
		return inner
	}
	return id
}
