package whatif

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

func run(limit, used time.Duration, throttled uint64) *Run {
	r := &Run{Shape: "steady", Seed: 7, Limit: limit, Periods: 100, Throttled: throttled}
	for i := range 100 {
		r.Trace = append(r.Trace, trace.Period{
			Start: 5*time.Second + time.Duration(i)*length, Used: used, Quota: limit, Length: length, Throttled: i < int(throttled), Denied: time.Duration(i) * time.Microsecond,
		})
	}
	return r
}

func TestReadParsesWhatWriteWrote(t *testing.T) {
	var b bytes.Buffer
	require.NoError(t, Begin(&b, "2 CPUs"))
	want := run(60*ms, 30*ms, 3)
	want.Pod, want.Waited = run(60*ms, 30*ms, 5).Trace[2:], 7*ms
	want.Trace[1].ThrottledFor = 40 * ms
	require.NoError(t, want.Write(&b))
	require.NoError(t, run(20*ms, 20*ms, 100).Write(&b))
	var got Traces
	require.NoError(t, got.read(&b))
	assert.Equal(t, "2 CPUs", got.Machine)
	require.Len(t, got.Runs, 2)
	for i := range want.Trace {
		want.Trace[i].Start -= 5 * time.Second // Written periods are relative to the first period.
	}
	for i := range want.Pod {
		want.Pod[i].Start -= 5 * time.Second
	}
	assert.Equal(t, want, got.Runs[0])

	for _, bad := range []string{"steady 1 20", "steady one 20 1 1", "steady 1 20 1 1 0:x:1", "steady 1 20 1 1 0:1:1 pod 1", "# many CPUs"} {
		assert.ErrorContains(t, got.read(strings.NewReader(bad)), "line 1", bad)
	}
}

func TestAccuracy(t *testing.T) {
	traces := Traces{CPUs: 2, Runs: []*Run{run(60*ms, 30*ms, 0), run(150*ms, 30*ms, 0), run(20*ms, 20*ms, 100)}}
	for _, p := range Pairs(traces) {
		switch {
		case p.From.Limit == 20*ms:
			assert.Equal(t, p.To.Limit == 150*ms, p.Published, "a core is enough")
		case p.To.Limit == 20*ms:
			assert.True(t, p.Published)
			assert.InDelta(t, 1, p.Predicted, 0.05, "30 ms of work do not fit into a quota of 20 ms")
		default:
			assert.True(t, p.Published)
			assert.Zero(t, p.Predicted)
		}
	}
	table := Accuracy(traces)
	assert.Contains(t, table, "| to a higher limit | 1 | 0.00 | 0.0 (steady, 60ms to 150ms: 0% for 0%) | 100% |")
	assert.Contains(t, table, "5 of 6 predictions are published.")
	assert.Contains(t, table, "| steady | 1 | 0.0, at most 0.0 | 1 | 0.0, at most 0.0 |")
}
