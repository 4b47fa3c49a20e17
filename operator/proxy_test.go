package operator

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
)

func TestBridgeUsesTheProxy(t *testing.T) {
	const row = `{"_tableName_":"network_issue","time_":"2026-03-01T12:00:01Z","pod":"shop/cache-0","tcp_retransmits":3}`
	o := bridgeOptions{url: nettest.ServeThroughProxy(t, `{"status":"accepted"}`), patience: time.Second}

	require.NoError(t, runBridge(t.Context(), o, strings.NewReader(row), slog.New(slog.DiscardHandler)))
}
