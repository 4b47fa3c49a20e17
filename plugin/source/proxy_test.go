package source

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
)

func TestQuestionUsesTheProxy(t *testing.T) {
	_, err := Operator{URL: nettest.ServeThroughProxy(t, "{}")}.ask(t.Context(), why.Question{}, 0)
	require.NoError(t, err)
}
