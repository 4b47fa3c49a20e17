package store

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
)

const installCRDs = "the CustomResourceDefinitions of kernel-gossip.dev/v1alpha1 are not installed; run: kubectl apply " +
	"--server-side -f deploy/crds/"

// IsConflict reports whether another writer changed the object first.
func IsConflict(err error) bool { return errors.Is(err, errStaleObject) || apierrors.IsConflict(err) }

// classifyError converts errors that no retry can fix to *event.InvalidError, and adds instructions.
func classifyError(err error) error {
	var status apierrors.APIStatus
	switch {
	case err == nil:
		return nil
	case meta.IsNoMatchError(err):
		return fmt.Errorf("%s: %w", installCRDs, err)
	case !errors.As(err, &status):
		return err
	}

	details := cmp.Or(status.Status().Details, &metav1.StatusDetails{})
	switch {
	case apierrors.IsNotFound(err) && details.Kind == "namespaces":
		return &event.InvalidError{Field: "namespace", Problem: fmt.Sprintf("namespace %s does not exist", details.Name)}
	case apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause):
		return &event.InvalidError{Field: "namespace", Problem: "the namespace is being deleted"}
	case apierrors.IsNotFound(err): // The backend handles missing objects, so the resource type is missing.
		return fmt.Errorf("%s: %w", installCRDs, err)
	case apierrors.IsInvalid(err):
		field := ""
		if len(details.Causes) > 0 {
			field = details.Causes[0].Field
		}
		return &event.InvalidError{Field: field, Problem: "the API server rejected the object: " + err.Error()}
	case apierrors.IsRequestEntityTooLargeError(err):
		return &event.InvalidError{Problem: "the object would be too large for the API server: " + err.Error()}
	case apierrors.IsForbidden(err) && strings.Contains(err.Error(), "exceeded quota"): // The status has no other sign of a quota.
		return fmt.Errorf("%w: %w", event.ErrCapacity, err)
	case apierrors.IsForbidden(err):
		return fmt.Errorf("the operator lacks a permission (see deploy/manifests/operator-rbac.yaml): %w", err)
	}

	return err
}
