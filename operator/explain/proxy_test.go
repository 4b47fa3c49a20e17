package explain

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/testutil/proxytest"
)

func TestRecordUsesNoProxy(t *testing.T) {
	exporters, err := HTTP{URL: proxytest.Serve(t, "{}")}.Open()
	require.NoError(t, err)

	_, err = exporters.Record(t.Context(), &Query{})
	require.NoError(t, err)
}
