// Package soak checks that the exporter's resource usage does not grow while cgroups come and go.
// Run it with make soak.
package soak

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program/programtest"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
)

const (
	every      = 5 * time.Second // the scrape interval
	containers = 250             // long-lived cgroups
	churn      = 10              // cgroups created and removed per second
	quota      = 10 * time.Millisecond
)

var length = flag.Duration("length", 0, "how long the exporter runs")

// The first quarter of the run is a warm-up. A metric's median in the last quarter may exceed its
// median in the second quarter by at most 10% plus a margin.
func TestExporterDoesNotGrow(t *testing.T) {
	if *length == 0 {
		t.Skip("make soak runs it")
	}
	// Handle signals, so that the cleanup removes the cgroups.
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	t.Cleanup(stop)
	for i := range containers {
		programtest.Container(t, i, quota)
	}
	exporter := programtest.Start(t, programtest.Build(t, "cmd/kernel-gossip-exporter"), "--kubernetes=off")

	ctx, end := context.WithTimeout(ctx, *length)
	defer end()
	var churning sync.WaitGroup
	t.Cleanup(churning.Wait)
	churning.Go(func() {
		made, err := throttled.Churn(ctx, churn, func(i int) (*throttled.Group, error) {
			return throttled.New(fmt.Sprintf("kernel-gossip-soak-%d-%d", os.Getpid(), i), quota)
		})
		assert.NoError(t, err)
		t.Log(made, "cgroups were made and removed")
	})
	scraped := map[string][]float64{}
	for ; ctx.Err() == nil; time.Sleep(every) {
		metrics, err := program.Scrape(t.Context(), exporter.URL+"/metrics")
		require.NoError(t, err)
		for name, sum := range metrics.Sums() {
			scraped[name] = append(scraped[name], sum)
		}
	}

	median := func(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }
	for metric, margin := range map[string]float64{
		"process_resident_memory_bytes":      2 << 20,
		"go_goroutines":                      5,
		"process_open_fds":                   20,
		"kernel_gossip_exporter_map_entries": 100,
		"kernel_gossip_exporter_cgroups":     100,
	} {
		values := scraped[metric]
		quarter := len(values) / 4
		require.Positive(t, quarter, "only %d scrapes have %s; run the test for longer, with that collector enabled", len(values), metric)
		first, last := median(values[quarter:2*quarter]), median(values[len(values)-quarter:])
		t.Logf("%s: %.0f in the second quarter, %.0f in the last", metric, first, last)
		assert.LessOrEqual(t, last, 1.1*first+margin, "%s grows", metric)
	}
}
