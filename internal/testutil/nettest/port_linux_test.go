package nettest

import (
	"net"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestServerCanRestartAtAReservedAddress(t *testing.T) {
	address := ReservedAddress(t)

	for range 2 {
		_, err := net.Dial("tcp", address)
		require.ErrorIs(t, err, syscall.ECONNREFUSED)

		listener, err := net.Listen("tcp", address)
		require.NoError(t, err)
		connection, err := net.Dial("tcp", address)
		require.NoError(t, err)

		assert.NoError(t, connection.Close())
		assert.NoError(t, listener.Close())
	}
}

// Without the reservation, dozens of these listeners would get one of the ports.
func TestKernelAssignsNoReservedPort(t *testing.T) {
	isReserved := map[string]bool{}
	for range 200 {
		isReserved[ReservedAddress(t)] = true
	}
	require.Len(t, isReserved, 200)

	for range 2000 {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		require.NoError(t, listener.Close())
		require.False(t, isReserved[listener.Addr().String()])
	}
}
