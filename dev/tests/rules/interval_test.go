package rules_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/play"
	"github.com/kernel-gossip/kernel-gossip/rules"
)

// withEverySecondScrape returns what a Prometheus with twice the scrape interval would have recorded.
func withEverySecondScrape(r play.Recording) play.Recording {
	sparse := play.Recording{Interval: 2 * r.Interval, Scrapes: (r.Scrapes + 1) / 2}
	for _, s := range r.Series {
		kept := play.Series{Labels: s.Labels}
		for pair := range slices.Chunk(s.Values, 2) {
			kept.Values = append(kept.Values, pair[0])
		}
		sparse.Series = append(sparse.Series, kept)
	}
	return sparse
}

// The manual recommends a scrape interval of 30 seconds for stores that bill by samples. The recording is of real servers.
func TestAlertsAreTheSameWithScrapesEvery30Seconds(t *testing.T) {
	recording, err := play.Read("../../../dashboards/testdata/incident/*.promql")
	require.NoError(t, err)
	recording = recording.Extended(40 * time.Minute)
	files, err := filepath.Glob("../../../rules/" + rules.Pattern)
	require.NoError(t, err)

	firstMinutes := func(r play.Recording) map[string]float64 {
		player, err := play.OpenAtIntervals(t.Context(), r, files, time.Minute)
		require.NoError(t, err)
		defer func() { assert.NoError(t, player.Close()) }()

		firing, err := player.Range(t.Context(), `ALERTS{alertstate="firing", workload!=""}`)
		require.NoError(t, err)
		minutes := map[string]float64{}
		for _, alert := range firing {
			minutes[fmt.Sprint(alert.Metric.Get("alertname"), " ", alert.Metric.Get("workload"))] = float64(alert.Floats[0].T) / 60_000
		}
		return minutes
	}

	want := firstMinutes(recording)
	got := firstMinutes(withEverySecondScrape(recording))

	require.Contains(t, want, "KernelGossipCPULimitHarmful checkout")
	require.Contains(t, want, "KernelGossipCPULimitHarmful search")
	assert.InDeltaMapValues(t, want, got, 1)
}
