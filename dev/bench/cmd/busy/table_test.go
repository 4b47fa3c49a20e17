package main

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/bench/performance"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/markdown"
)

// The expected values come from statistical tables.
func TestStudentT(t *testing.T) {
	for freedom, want := range map[float64]float64{minRounds - 1: 2.776, 10: 2.228, 30: 2.042, 120: 1.980} {
		assert.InDelta(t, want, studentT(freedom), 0.002, freedom)
	}
}

func TestRowShowsLosses(t *testing.T) {
	for want, r := range map[string]result{
		"10.0% (10.0 to 10.0) | 0% | 0%":    {ratios: []float64{0.9, 0.9, 0.9, 0.9, 0.9}, samples: 50},
		"12.9% (-27.9 to 40.8) | 20% | 10%": {ratios: []float64{1, 1, 1, 1, 0.5}, samples: 50, counting: 10, tracing: 5},
		"10.0% (10.0 to 10.0) | 0% | 25%": { // 0.9 is the fourth root of 0.6561.
			ratios: []float64{1, 1, 1, 1, 1}, tracedRatios: slices.Repeat([]float64{0.6561}, 5), tracedAtFullLoad: new(0.25), samples: 50, tracing: 25,
		},
	} {
		cells := row{trial{load: "redis/short", length: 5 * time.Minute}, r}.cells()
		assert.Equal(t, "redis/short | 5 | "+want, strings.Join(cells, " | "))
	}
}

func steadyRow(load string, v variant, ratio float64, probes ...string) row {
	return row{trial{load, v, time.Minute}, result{ratios: slices.Repeat([]float64{ratio}, minRounds), samples: 1, probes: probes}}
}

func TestTablesShowTheFlagsAndProbesOfEachRow(t *testing.T) {
	lean := variant{flags: "--profile=lean"}
	tables := formatTables([]row{
		steadyRow("redis/short", lean, 0.9, "demand", "runqueue"),
		steadyRow("redis/persistent", lean, 0.9, "demand"),
		steadyRow("nginx/short", lean, 0.9, "demand", "runqueue"),
	})

	assert.Regexp(t, `(?s)^With .--profile=lean. \(attached probes: demand, runqueue\).*redis/short.*nginx/short.*probes: demand\).*redis/persistent`, tables)
	assert.Equal(t, 2, strings.Count(tables, "attached probes"))
}

func TestOnlyTheCompleteRunIsPublished(t *testing.T) {
	for _, o := range []options{{loads: "redis"}, {length: time.Minute}, {variants: []string{"--profile=lean"}}, {baseline: "busy"}} {
		o.publish = true
		assert.ErrorContains(t, o.run(t.Context()), "only the complete run")
	}
}

// These mistakes would otherwise show only after many minutes of a run.
func TestPublishedRunHasItsLoadsAndSections(t *testing.T) {
	for _, trial := range publishedTrials() {
		assert.Contains(t, loadNames(), trial.load)
	}

	document, err := os.ReadFile("../../../../" + performance.Page)
	require.NoError(t, err)
	_, err = markdown.Section(string(document), "servers")
	assert.NoError(t, err)
}
