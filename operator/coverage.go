package operator

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/installation"
)

// This file publishes on the operator's Lease which exporters do not cover their nodes.

const (
	// minPause is the time between two checks.
	minPause = 30 * time.Second
	// pausePerExporter lengthens the pause above 1,000 nodes, because each check lists the exporters' pods.
	pausePerExporter = 30 * time.Millisecond
)

// coveragePublisher checks the exporters while this replica is the leader. It writes only if the result changes.
type coveragePublisher struct {
	// API must not read from a cache.
	API client.Client
	// Namespace is the namespace of the Lease.
	Namespace  string
	FindFaults func(context.Context) (faults installation.Faults, asked int, err error)
	Log        *slog.Logger
}

// Start implements manager.Runnable.
func (p coveragePublisher) Start(ctx context.Context) error {
	var previous installation.Faults
	for {
		current, asked, err := p.FindFaults(ctx)
		if err == nil {
			// The leader election renews the same Lease.
			err = retry.RetryOnConflict(retry.DefaultRetry, func() error { return p.publishFaults(ctx, previous, current) })
			previous = current
		}
		if err != nil && ctx.Err() == nil {
			p.Log.WarnContext(ctx, "Failed to check the exporters; kubectl gossip may not report unmeasured nodes", "err", err)
		}

		select {
		case <-ctx.Done():
			return nil
		case <-time.After(max(minPause, time.Duration(asked)*pausePerExporter)):
		}
	}
}

// publishFaults stores the faults of the exporters that have failed two checks in a row. One failure is normal
// after a restart of either program. The Lease stands for the last check of the previous leader.
func (p coveragePublisher) publishFaults(ctx context.Context, previous, current installation.Faults) error {
	var lease coordinationv1.Lease
	if err := p.API.Get(ctx, client.ObjectKey{Namespace: p.Namespace, Name: installation.LeaseName}, &lease); err != nil {
		return fmt.Errorf("reading the Lease: %w", err)
	}

	published := installation.FaultsOf(lease.Annotations)
	confirmed := installation.Faults{}
	for id, fault := range current {
		if previous[id] != "" || published[id] != "" {
			confirmed[id] = fault
		}
	}

	annotations := confirmed.Annotate(lease.Annotations)
	if maps.Equal(annotations, lease.Annotations) {
		return nil
	}

	lease.Annotations = annotations
	if err := p.API.Update(ctx, &lease); err != nil {
		return fmt.Errorf("updating the Lease: %w", err)
	}

	p.Log.InfoContext(ctx, "Published the exporters that do not cover their nodes; kubectl gossip -A shows the nodes", "exporters", len(confirmed))
	return nil
}
