package view

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
)

func TestQueryUsesTheProxy(t *testing.T) {
	_, err := queryExporter(t.Context(), nettest.ServeThroughProxy(t, `{"at":"2026-03-01T12:00:00Z"}`))
	require.NoError(t, err)
}
