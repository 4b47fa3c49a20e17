package reported

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/testutil/proxytest"
)

func TestKubeletUsesNoProxy(t *testing.T) {
	kubelet, err := NewKubelet(KubeletConfig{URL: proxytest.Serve(t, ""), Log: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)

	require.NoError(t, kubelet.poll(t.Context()))
}
