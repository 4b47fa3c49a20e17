package reported

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
)

func TestKubeletUsesNoProxy(t *testing.T) {
	kubelet, err := NewKubelet(KubeletConfig{URL: nettest.ServeProxy(t, ""), Log: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)

	require.NoError(t, kubelet.poll(t.Context()))
}
