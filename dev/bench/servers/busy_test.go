package servers

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/markdown"
)

// busyDir has the published run of BenchmarkBusyNode.
const busyDir = "testdata/busy"

// busyApps make the exporter sample the node's requests.
var busyApps = []app{
	{name: "redis", kind: deployment, limit: 150, rate: 6000, swing: 0.7, connect: connectRedisPool, requests: []string{"GET k"}},
	{name: "udp", kind: deployment, limit: 350, rate: 1000, swing: 0.7, connect: connectEcho, requests: []string{"query"}},
	{name: "small", kind: deployment, limit: 50, rate: 3, probed: true, connect: connectHTTP, requests: append(times(24, "/?ms=5"), "/?ms=40")},
	nodeExporter,
}

// connectRedisPool returns a sender with eight connections. Further requests wait in the client, as they do in
// an application's pool. Each response must be one line.
func connectRedisPool(address string) (sender, error) {
	type connection struct {
		net.Conn
		lines *bufio.Reader
	}
	pool := make(chan *connection, 8)
	for range cap(pool) {
		pool <- &connection{}
	}

	return func(ctx context.Context, command string) error {
		c := <-pool
		defer func() { pool <- c }()

		if c.Conn == nil {
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
			if err != nil {
				return err
			}
			*c = connection{conn, bufio.NewReader(conn)}
		}

		deadline, _ := ctx.Deadline()
		if err := c.SetDeadline(deadline); err != nil {
			return err
		}
		if _, err := io.WriteString(c, command+"\r\n"); err != nil {
			return err
		}
		_, err := c.lines.ReadSlice('\n')
		return err
	}, nil
}

// connectEcho returns a sender that waits for the echo of a datagram, without retries.
func connectEcho(address string) (sender, error) {
	return func(ctx context.Context, query string) error {
		conn, err := dial(ctx, "udp", address)
		if err != nil {
			return err
		}
		defer conn.Close()

		if _, err := io.WriteString(conn, query); err != nil {
			return err
		}
		_, err = conn.Read(make([]byte, len(query)))
		return err
	}, nil
}

func BenchmarkBusyNode(b *testing.B) {
	ctx := untilSignal(b)
	run := setUp(ctx, b, busyApps)
	defer run.results.save(b)
	busySince := watchMachine(b)

	run.observeInitialLimits(ctx, b)
	run.results.GapRatio = run.queryMax(ctx, b, "rate(kernel_gossip_requests_gap_seconds_total[5m])")
	inParallel(b, run.servers, func(p *pod) (err error) {
		p.result.Unlimited, err = p.measure(ctx, unlimited, scaled(2*swingLength))
		return err
	})

	run.results.BusyRatio, run.results.StolenRatio = busySince()
	fmt.Println(run.results.busyTable())
	checkSmallNeighbor(b, &run.results)

	for _, name := range []string{"redis", "udp"} {
		server := run.results.find(name)
		isRight := server.inBoth(func(s statement) bool { return isCloseOrSaturated(&s.Impact, server.clientDelay()) })
		assert.True(b, isRight, "%s: the queue time differs from the client's delay", name)
	}
}

func checkSmallNeighbor(tb testing.TB, r *results) {
	tb.Helper()
	small := r.find("small")
	assert.Positive(tb, r.GapRatio, "the node is not busy enough")
	assert.True(tb, small.delayMatchesClient(), "the small server's delay differs from the client's")
	assert.Positive(tb, small.AlertDelay, "the small server gets no warning")
}

func isCloseOrSaturated(i *v1alpha1.Impact, clientSeconds float64) bool {
	return harm.IsSaturated(i) || withinFactor(busyFactor, i.QueueSeconds, clientSeconds)
}

func (r *results) busyTable() string {
	var rows [][]string
	for _, p := range r.filter(func(p *result) bool { return !p.Control }) {
		perSecond := float64(p.Initial.All.Requests) / scaled(initialLength).Seconds()
		rows = append(rows, []string{
			p.Name, fmt.Sprintf("%.0f", perSecond), p.Initial.Usage.String(), p.Initial.formatLimit(),
			milliseconds(p.clientDelay()), p.formatBoth(statement.formatImpact), milliseconds(p.AlertDelay),
		})
	}

	table := markdown.Table([]string{"server", "requests per second", "usage", "limit (throttled)", "client's delay", "finding", "alert"}, rows)
	return r.describeMachine() + fmt.Sprintf(" Sampling left out %.0f%% of the time.\n\n", 100*r.GapRatio) + table
}

func TestPublishedBusyNode(t *testing.T) {
	checkSmallNeighbor(t, readResults(t, busyDir))
}
