package controller

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlcontroller "sigs.k8s.io/controller-runtime/pkg/controller"
	ctrlevent "sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

const (
	// containerWorkers lets new findings pass while the periodic checks wait for the API server.
	containerWorkers = 4
	// capacityRetry is the pause after a finding was rejected because there are too many.
	capacityRetry = 5 * time.Minute
)

// containers asks the store to reconcile the finding about a workload's container when the evidence
// of a pod or of the week changes, and when a check is due.
type containers struct{ Options }

// addContainers registers the controller that reconciles the findings about workloads' containers.
func addContainers(mgr manager.Manager, o Options) error {
	enqueue := handler.TypedEnqueueRequestsFromMapFunc(func(_ context.Context, o client.Object) []finding.Container {
		if c, ok := finding.LimitedIn(o); ok {
			return []finding.Container{c}
		}
		return nil
	})

	// A workload's phase and reason determine when the next check is due.
	newSchedule := onUpdate(func(before, after *v1alpha1.WorkloadWhisper) bool {
		return before.Status.Phase != after.Status.Phase || before.Status.Reason() != after.Status.Reason()
	})

	return builder.TypedControllerManagedBy[finding.Container](mgr).
		Named("containers").
		WithOptions(ctrlcontroller.TypedOptions[finding.Container]{MaxConcurrentReconciles: containerWorkers}).
		Watches(&v1alpha1.KernelWhisper{}, enqueue, onUpdate(verdict.HasNews)).
		Watches(&v1alpha1.WorkloadWhisper{}, enqueue, newSchedule).
		WatchesRawSource(source.TypedFunc[finding.Container](o.watchWeeks)).
		Complete(containers{o})
}

// watchWeeks runs the poller for as long as the controller runs. A poll reads the stored findings, so a poll
// without them would delay the week's values until the next one.
func (o Options) watchWeeks(ctx context.Context, queue workqueue.TypedRateLimitingInterface[finding.Container]) error {
	if o.Poller == nil {
		return nil
	}

	go func() {
		if o.Store.AwaitCache(ctx) == nil {
			o.Poller.Run(ctx, queue.Add)
		}
	}()
	return nil
}

// onUpdate selects all creations and deletions, and the updates that the callback selects.
func onUpdate[T client.Object](matters func(before, after T) bool) builder.Predicates {
	return builder.WithPredicates(predicate.Funcs{UpdateFunc: func(e ctrlevent.UpdateEvent) bool {
		return matters(e.ObjectOld.(T), e.ObjectNew.(T))
	}})
}

// Reconcile implements reconcile.TypedReconciler.
func (r containers) Reconcile(ctx context.Context, c finding.Container) (reconcile.Result, error) {
	requeueAfter, err := r.Store.ReconcileWorkload(ctx, c)
	switch {
	case store.IsConflict(err):
		requeueAfter = time.Second
	case errors.Is(err, event.ErrCapacity):
		requeueAfter = capacityRetry
	case err != nil && ctx.Err() == nil:
		return reconcile.Result{}, fmt.Errorf("updating the finding about %s in %s: %w", c.Workload, c.Workload.Namespace, err)
	}
	return reconcile.Result{RequeueAfter: requeueAfter}, nil
}
