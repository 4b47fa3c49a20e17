package apitest

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Unindexed replaces the operator's cache with a client that lacks the cache's indexes.
type Unindexed struct{ client.Reader }

// List ignores field selectors.
func (u Unindexed) List(ctx context.Context, into client.ObjectList, options ...client.ListOption) error {
	wanted := new(client.ListOptions).ApplyOptions(options)
	wanted.FieldSelector = nil

	return u.Reader.List(ctx, into, wanted)
}
