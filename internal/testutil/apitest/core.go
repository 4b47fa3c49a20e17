package apitest

import (
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/kubernetes/typed/core/v1/fake"
	k8stesting "k8s.io/client-go/testing"
)

// This file sets up client-go's fake client for the core API group. The fake clientset would
// also compile the fakes of over 50 other group versions.

// CoreClient is a fake client together with its objects.
type CoreClient struct {
	*fake.FakeCoreV1
	Objects k8stesting.ObjectTracker
}

// NewCoreClient returns the client of a cluster that has the given objects.
func NewCoreClient(t testing.TB, objects ...runtime.Object) CoreClient {
	t.Helper()
	stored := k8stesting.NewObjectTracker(scheme.Scheme, scheme.Codecs.UniversalDecoder())
	for _, object := range objects {
		require.NoError(t, stored.Add(object))
	}

	calls := &k8stesting.Fake{}
	calls.AddReactor("*", "*", k8stesting.ObjectReaction(stored))
	calls.AddWatchReactor("*", func(call k8stesting.Action) (bool, watch.Interface, error) {
		changes, err := stored.Watch(call.GetResource(), call.GetNamespace())
		return true, changes, err
	})

	return CoreClient{FakeCoreV1: &fake.FakeCoreV1{Fake: calls}, Objects: stored}
}
