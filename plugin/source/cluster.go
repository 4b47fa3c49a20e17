// Package source gets what kubectl gossip shows from the findings, the kubelets, Prometheus and the operator.
package source

import (
	"context"
	"fmt"
	"io"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The values of Cluster.From.
const (
	FromAuto       = "auto"
	FromKubelets   = "kubelets"
	FromPrometheus = "prometheus"
)

// Cluster reads the findings and the counters of one namespace, or of all namespaces.
type Cluster struct {
	API client.Client
	// Get fetches a path from the API server.
	Get   func(ctx context.Context, path string) (io.ReadCloser, error)
	Proxy Proxy
	// Reviews creates SelfSubjectAccessReviews. If it is nil, the user counts as having every permission.
	Reviews client.Writer
	// Namespace is empty for all namespaces.
	Namespace  string
	Prometheus Prometheus
	Operator   Operator
	From       string
	// NoDryRun disables the server-side dry runs of commands.
	NoDryRun bool
	// Window is how long to measure on the kubelets.
	Window time.Duration
	// Timeout limits each request. If it is 0, defaults apply.
	Timeout time.Duration
	// Stderr receives progress and warnings.
	Stderr io.Writer
}

// Where returns " in namespace NAME" for use in a sentence, or "" if no namespace is selected.
func (c *Cluster) Where() string {
	if c.Namespace == "" {
		return ""
	}
	return " in namespace " + c.Namespace
}

// CheckNamespace returns an error if the selected namespace does not exist.
func (c *Cluster) CheckNamespace(ctx context.Context) error {
	if c.Namespace == "" {
		return nil
	}
	namespace := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Namespace"}}
	err := c.API.Get(ctx, client.ObjectKey{Name: c.Namespace}, namespace)
	if apierrors.IsNotFound(err) { // ignore other errors, because many users are not allowed to read namespaces
		return fmt.Errorf("namespace %q not found", c.Namespace)
	}
	return nil
}
