package enrich

import (
	"compress/gzip"
	"encoding/json"
	"net/http/httptest"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/exporter/record"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
)

// recordedRound holds a delay whose cause is known, and the exporter's samples. The tests in
// dev/tests/why record these rounds on a real kernel.
type recordedRound struct {
	Pod, Cause, Neighbor string
	Group, Culprit       string
	Span                 why.Span
	Samples              []sampler.Snapshot
}

// replay checks the answer about each round of a recording, and returns the number of rounds.
func replay(t *testing.T, path string, check func(*testing.T, recordedRound, why.Answer)) int {
	t.Helper()
	file, err := os.Open(path)
	require.NoError(t, err)
	defer file.Close()
	unzipped, err := gzip.NewReader(file)
	require.NoError(t, err)
	var rounds []recordedRound
	require.NoError(t, json.NewDecoder(unzipped).Decode(&rounds))

	records := record.New("node-1")
	exporter := httptest.NewServer(records)
	defer exporter.Close()
	exporters, err := HTTP{URL: exporter.URL}.Open()
	require.NoError(t, err)
	for _, round := range rounds {
		for i := range round.Samples {
			records.Observe(&round.Samples[i])
		}
		question := why.Question{Namespace: "shop", Kind: "pod", Name: round.Pod, Span: round.Span}
		answer := Why{Exporters: exporters}.answerQuestion(t.Context(), question, func(string) bool { return true })
		t.Run(round.Pod, func(t *testing.T) {
			require.Positive(t, answer.KnownSeconds, answer.Summary)
			check(t, round, answer)
		})
	}
	return len(rounds)
}

// Containers were slowed down in eight ways. In every round, the known cause must come first.
func TestRecordedSpikes(t *testing.T) {
	rounds := replay(t, "testdata/spikes.json.gz", func(t *testing.T, round recordedRound, answer why.Answer) {
		if round.Cause == "" {
			assert.Empty(t, answer.Causes, answer.Summary)
			return
		}
		require.NotEmpty(t, answer.Causes, answer.Summary)
		assert.Equal(t, round.Cause, answer.Causes[0].Name, answer.Summary)
		if round.Neighbor != "" {
			require.NotEmpty(t, answer.TakenBy, answer.Summary)
			assert.Equal(t, "shop/"+round.Neighbor+"/app", answer.TakenBy[0].Name)
		}
	})
	assert.GreaterOrEqual(t, rounds, 16)
}

// Containers waited for a CPU in six situations. In every round, the answer must show the group that
// caused the waiting, and a culprit only if there is just one.
func TestRecordedGroups(t *testing.T) {
	rounds := replay(t, "testdata/groups.json.gz", func(t *testing.T, round recordedRound, answer why.Answer) {
		require.NotNil(t, answer.CPUWait, answer.Summary)
		assert.Equal(t, round.Group, answer.CPUWait.Group, answer.Summary)
		assert.Equal(t, round.Culprit, answer.CPUWait.Culprit, answer.Summary)
	})
	assert.GreaterOrEqual(t, rounds, 12)
}
