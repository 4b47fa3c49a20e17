package servers

import (
	"bytes"
	"compress/gzip"
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/dev/bench/performance"
	"github.com/kernel-gossip/kernel-gossip/dev/bench/whatif"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
)

// periodRecorder records the CPU periods that the exporter sees, so that tests can replay them.
type periodRecorder struct {
	tracer   *bpf.Tracer
	byCgroup map[uint64][]trace.Period
}

func recordPeriods(ctx context.Context, b *testing.B) *periodRecorder {
	tracer := bpf.Open(ctx, bpf.Config{Probes: []bpf.Probe{bpf.ProbeDemand}})
	b.Cleanup(func() { assert.NoError(b, tracer.Close()) })
	return &periodRecorder{tracer, map[uint64][]trace.Period{}}
}

func (r *periodRecorder) poll(b *testing.B) {
	all, err := r.tracer.Demand()
	assert.NoError(b, err)
	for id, periods := range all {
		r.byCgroup[id] = append(r.byCgroup[id], periods...)
	}
}

func (r *periodRecorder) periodsOf(b *testing.B, g *throttled.Group) []trace.Period {
	var dir unix.Stat_t
	require.NoError(b, unix.Stat(g.Dirs()[0], &dir))
	return r.byCgroup[dir.Ino]
}

// save writes the servers' periods at their initial limits.
func (r *periodRecorder) save(b *testing.B, servers []*pod) {
	var file bytes.Buffer
	out := gzip.NewWriter(&file)
	require.NoError(b, whatif.Begin(out, performance.Machine()))

	for _, p := range servers {
		run := whatif.Run{
			Shape:     p.name,
			Seed:      *seed,
			Limit:     p.limit.quota(),
			Periods:   p.result.Initial.Periods,
			Throttled: p.result.Initial.Throttled,
			Trace:     r.periodsOf(b, p.container),
			Pod:       r.periodsOf(b, p.cgroup),
		}
		require.NoError(b, run.Write(out))
	}

	require.NoError(b, out.Close())
	require.NoError(b, os.WriteFile(filepath.Join(outputDir, "periods.txt.gz"), file.Bytes(), 0o644))
}
