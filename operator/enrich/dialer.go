package enrich

import (
	"context"
	"net"
	"time"

	"k8s.io/apimachinery/pkg/util/cache"
)

// dialPause is how long an exporter's address is left alone after a connection has failed.
const dialPause = 10 * time.Second

// dialer gives up early on the address of a replaced exporter. The node's exporter would otherwise
// report the operator's retransmits and refused connections as a network problem.
type dialer struct {
	// A dial outlasts the request that began it, so it needs its own timeout.
	network  net.Dialer
	failures *cache.LRUExpireCache // errors by address
}

func newDialer() *dialer {
	return &dialer{network: net.Dialer{Timeout: exporterTimeout}, failures: cache.NewLRUExpireCache(maxAddresses)}
}

func (d *dialer) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if recent, ok := d.failures.Get(address); ok {
		return nil, recent.(error)
	}

	conn, err := d.network.DialContext(ctx, network, address)
	if err != nil && ctx.Err() == nil {
		d.failures.Add(address, err, dialPause)
	}
	return conn, err
}
