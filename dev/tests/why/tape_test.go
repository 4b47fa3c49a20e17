package why

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"flag"
	"os"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
)

const recordings = "../../../operator/enrich/testdata/"

var recordRounds = flag.Bool("record", false, "write every round of TestSpikes and TestGroups to "+recordings)

// recordedRound holds a spike, its known cause, and the samples since the previous round.
type recordedRound struct {
	Pod, Cause, Neighbor string
	Group, Culprit       string // who made the pod wait for a CPU
	Span                 why.Span
	Samples              []sampler.Snapshot
}

// tape collects the rounds that the tests of operator/enrich replay.
type tape struct {
	mu      sync.Mutex
	samples []sampler.Snapshot
	rounds  []recordedRound
}

// observe keeps only the test's own containers, and nothing else about this machine.
func (t *tape) observe(snap *sampler.Snapshot) {
	t.mu.Lock()
	defer t.mu.Unlock()
	sample := sampler.Snapshot{At: snap.At, Since: snap.Since, CPUs: snap.CPUs}
	for _, c := range snap.Containers {
		if c.Pod != "" && c.Container != "" {
			sample.Containers = append(sample.Containers, c)
		}
	}
	t.samples = append(t.samples, sample)
}

func (t *tape) add(round recordedRound) {
	t.mu.Lock()
	defer t.mu.Unlock()
	round.Samples, t.samples = t.samples, nil
	t.rounds = append(t.rounds, round)
}

func (t *tape) save(test *testing.T, name string) {
	if !*recordRounds {
		return
	}
	var file bytes.Buffer
	zipped := gzip.NewWriter(&file)
	require.NoError(test, json.NewEncoder(zipped).Encode(t.rounds))
	require.NoError(test, zipped.Close())
	require.NoError(test, os.WriteFile(recordings+name, file.Bytes(), 0o644))
}
