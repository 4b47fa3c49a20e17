package source

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// targetError means that a target is known to name nothing that can be shown.
type targetError struct{ error }

// Resolve returns the workload that Describe would describe, such as the Deployment of a ReplicaSet. A pod and a node stay
// as they are. The error is Describe's error about a wrong name. If the cluster can't be read, the target counts as right.
func (c *Cluster) Resolve(ctx context.Context, t Target, known []*Workload) (Target, error) {
	if IsKind("Node", t.Kind) {
		if err := c.API.Get(ctx, client.ObjectKey{Name: t.Name}, &corev1.Node{}); apierrors.IsNotFound(err) {
			return t, fmt.Errorf("%.80s not found", t)
		}
		return t, nil
	}

	found := t.Find(ctx, c.API, known)
	if len(found) == 0 {
		var err error
		found, err = c.lookUpTarget(ctx, t, known)
		if errors.As(err, &targetError{}) {
			return t, err
		}
	}

	if len(found) == 0 || IsKind("Pod", t.Kind) {
		return t, nil
	}
	return Target{Kind: found[0].Kind, Name: found[0].Name, Container: t.Container}, nil
}
