// Package reports_test disturbs the exporters' reports, and compares what users see with an undisturbed run.
//
// The exporter's judge, engine and state, the operator's intake and store, and the summary are real. The kernel, the
// network, the API server, the controllers' queues and the clock are modeled.
package reports_test

import (
	"flag"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

var seeds = flag.Uint64("seeds", 4, "the number of clusters to generate")

// disturbed ends two minutes into the last phase.
const disturbed = (phases-1)*phaseLength + 2*time.Minute

func forEachSeed(t *testing.T, test func(t *testing.T, calm, stormy *cluster)) {
	for seed := range *seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { test(t, newCluster(t, seed), newCluster(t, seed)) })
	}
}

func TestOneReportRepairsEverything(t *testing.T) {
	forEachSeed(t, func(t *testing.T, calm, stormy *cluster) {
		calm.run(disturbed+event.ReportInterval, faults{})
		stormy.run(disturbed, faults{lost: 0.4, lostResponse: 0.3, late: 0.3, operatorOutage: 0.02})
		stormy.run(event.ReportInterval, faults{})

		require.NotEmpty(t, calm.views())
		assert.Equal(t, calm.views(), stormy.views())
	})
}

// An exporter's restart lasts until the exporter can rule out harm. Only harm that nobody has stored may be missing.
func TestRestartsOfExportersLoseOnlyPastHarm(t *testing.T) {
	forEachSeed(t, func(t *testing.T, calm, stormy *cluster) {
		calm.run(disturbed+sampler.DelayTakes+event.ReportInterval, faults{})
		stormy.run(disturbed, faults{lost: 0.4, lostResponse: 0.3, late: 0.3, operatorOutage: 0.02, exporterRestart: 0.03})
		stormy.run(sampler.DelayTakes+event.ReportInterval, faults{})

		want := calm.views()
		got := stormy.views()
		maps.DeleteFunc(want, func(name string, v view) bool {
			_, isShown := got[name]
			return !isShown && strings.HasSuffix(v.Row.Impact, "(past)")
		})
		assert.Equal(t, want, got)
	})
}

func TestHarmDuringAnOutageLeavesAFinding(t *testing.T) {
	c := newCluster(t, 0)
	c.pods = c.pods[:1]
	c.pods[0].loads = [phases]load{{throttledPeriods: 420, delaySeconds: 0.9}}
	c.downUntil = start.Add(2 * phaseLength)

	c.run(2*phaseLength+event.ReportInterval, faults{})

	assert.Equal(t, "latency +900ms (past)", c.views()["web0"].Row.Impact)
}

func TestAnExporterThatRestartsAsHarmEnds(t *testing.T) {
	c := newCluster(t, 0)
	c.pods = c.pods[:1]
	c.pods[0].loads = [phases]load{{throttledPeriods: 420, delaySeconds: 0.9}}
	c.run(phaseLength-sampleInterval, faults{})

	c.exporters[c.pods[0].node] = startExporter(c.pods[0].node)
	c.run(sampler.DelayTakes-sampleInterval, faults{})
	assert.Equal(t, "latency +900ms", c.views()["web0"].Row.Impact, "the exporter does not know yet")

	c.run(2*sampleInterval, faults{})
	assert.Equal(t, "latency +900ms (past)", c.views()["web0"].Row.Impact)
}

func TestUnchangedReportsCauseNoWrite(t *testing.T) {
	c := newCluster(t, 0)
	for i := range c.pods {
		c.pods[i].loads = [phases]load{{throttledPeriods: 420, delaySeconds: 0.9}}
	}
	c.run(2*time.Minute, faults{})

	before := c.versions()
	require.NotEmpty(t, before)
	c.run(3*time.Minute, faults{})
	assert.Equal(t, before, c.versions())
}
