package source

import (
	"context"

	authorizationv1 "k8s.io/api/authorization/v1"
)

// deniesKubelets reports whether --from kubelets would fail for lack of a permission.
func (c *Cluster) deniesKubelets(ctx context.Context) bool {
	return c.denies(ctx, authorizationv1.ResourceAttributes{Verb: "get", Resource: "nodes", Subresource: "proxy"})
}

// deniesExec reports whether kubectl exec would fail for lack of a permission.
func (c *Cluster) deniesExec(ctx context.Context, namespace string) bool {
	return c.denies(ctx, authorizationv1.ResourceAttributes{Verb: "create", Resource: "pods", Subresource: "exec", Namespace: namespace})
}

// denies reports whether the user is known to lack a permission.
func (c *Cluster) denies(ctx context.Context, permission authorizationv1.ResourceAttributes) bool {
	if c.Reviews == nil {
		return false
	}

	review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &permission}}
	err := c.Reviews.Create(ctx, review)

	return err == nil && !review.Status.Allowed
}
