package survey

import (
	"context"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// emptyStore is a fake Prometheus that records the queries, and has no series.
type emptyStore chan string

func (s emptyStore) Query(_ context.Context, expr string, _ time.Time) (model.Vector, error) {
	s <- expr
	return nil, nil
}

func TestEveryQuerySelectsTheCluster(t *testing.T) {
	store := make(emptyStore, 1000)
	p := Prometheus{Client: store, Cluster: `site="prod"`}
	require.NoError(t, p.Measure(t.Context(), ContainersOf(web().Pod()), time.Now()))
	close(store)
	require.NotEmpty(t, store)
	for expr := range store {
		assert.Contains(t, expr, p.Cluster)
	}
}
