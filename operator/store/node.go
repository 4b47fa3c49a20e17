package store

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

// These indexes select KernelWhispers.
const (
	indexNode     = "spec.nodeName"
	indexWorkload = "spec.workload"
)

// Indexes returns the indexes that the cache of KernelWhispers must have.
func Indexes() map[string]client.IndexerFunc {
	return map[string]client.IndexerFunc{
		indexNode:     func(o client.Object) []string { return []string{o.(*v1alpha1.KernelWhisper).Spec.NodeName} },
		indexWorkload: func(o client.Object) []string { return []string{o.(*v1alpha1.KernelWhisper).Ref().String()} },
	}
}

// Reported returns the last signal of a node's exporter for each of that node's findings. Only the heads are set.
func (s *storage) Reported(ctx context.Context, node string) (last []event.Signal, err error) {
	whispers, err := s.backend.listWhispers(ctx, v1alpha1.KernelWhisperKind, "", client.MatchingFields{indexNode: node})
	if err != nil {
		return nil, err
	}

	for _, o := range whispers {
		w := o.(*v1alpha1.KernelWhisper)
		if signal, ok := finding.LastOfExporter(w); ok && w.Spec.NodeName == node {
			last = append(last, signal)
		}
	}
	return last, nil
}
