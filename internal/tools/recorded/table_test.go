package recorded

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

func assertRoundTrip[T comparable](t *testing.T, values ...T) {
	t.Helper()
	var table, read Table[T]
	for sample, v := range values {
		table.add(sample, v)
	}

	text, err := json.Marshal(table)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, &read))
	assert.Equal(t, table, read)
}

func TestATableKeepsItsValues(t *testing.T) {
	assertRoundTrip(t, time.Second, 0, -time.Millisecond)
	assertRoundTrip(t, Neighbor{ID: math.MaxUint64, Ran: 3}, Neighbor{ID: 7, Ran: 3})
	assertRoundTrip(t, bpf.ThreadSample{Thread: "a", Terminal: true}, bpf.ThreadSample{TID: 5})
	assertRoundTrip(t, bpf.Network{Drops: [bpf.DropReasonCount]uint64{3: 20}}, bpf.Network{Drops: [bpf.DropReasonCount]uint64{3: 50}})
}

func TestATableRejectsAnUnknownColumn(t *testing.T) {
	var table Table[Neighbor]
	err := json.Unmarshal([]byte(`{"Rows": 1, "Columns": {".Value.Waited": {"Values": [1], "Unit": 1}}}`), &table)
	assert.ErrorContains(t, err, ".Value.Waited")
}

func TestAnOlderTableLacksANewField(t *testing.T) {
	var table Table[Neighbor]
	require.NoError(t, json.Unmarshal([]byte(`{"Rows": 1, "Columns": {".Value.ID": {"Values": [7], "Unit": 1}}}`), &table))
	assert.Equal(t, Table[Neighbor]{{Value: Neighbor{ID: 7}}}, table)
}

func TestACountersRoundingErrorDoesNotGrow(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	var table Table[cgroup.CPUStat]
	var used time.Duration
	for sample := range 2000 {
		used += time.Duration(random.Int64N(int64(50 * time.Millisecond)))
		table.add(sample, cgroup.CPUStat{Usage: used})
	}

	table.round()
	assert.InDelta(t, used, table[len(table)-1].Value.Usage, float64(time.Millisecond))
}
