package whisper

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
)

func TestSenderUsesNoProxy(t *testing.T) {
	sender, err := NewSender(SenderConfig{URL: nettest.ServeProxy(t, "")})
	require.NoError(t, err)

	response, err := sender.Get(t.Context(), "/")
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
}
