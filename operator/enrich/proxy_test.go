package enrich

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
)

func TestRecordUsesNoProxy(t *testing.T) {
	exporters, err := HTTP{URL: nettest.ServeProxy(t, "{}")}.Open()
	require.NoError(t, err)

	_, err = exporters.Record(t.Context(), &Query{})
	require.NoError(t, err)
}
