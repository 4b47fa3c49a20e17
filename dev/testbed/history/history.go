// Package history starts a real Prometheus that already holds samples of the past.
package history

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program/programtest"
)

// History holds samples up to a given time. Labels are written as in a selector, without braces.
type History struct {
	end  time.Time
	text strings.Builder
}

// New returns an empty History that ends at the given time.
func New(end time.Time) *History { return &History{end: end} }

// Add adds a series with one sample per step. The function returns the value at a time before the end.
func (h *History) Add(name, labels string, length, step time.Duration, value func(ago time.Duration) float64) {
	for ago := length; ago >= 0; ago -= step {
		fmt.Fprintf(&h.text, "%s{%s} %g %d\n", name, labels, value(ago), h.end.Add(-ago).Unix())
	}
}

// scraped is how far back the series of an exporter go.
const scraped = 70 * time.Minute

// Gauge adds a constant series for a little more than the last hour.
func (h *History) Gauge(name, labels string, value float64) {
	h.Add(name, labels, scraped, time.Minute, func(time.Duration) float64 { return value })
}

// Counter adds a series that grows at a constant rate per second, for a little more than the last hour.
func (h *History) Counter(name, labels string, rate float64) {
	h.Add(name, labels, scraped, time.Minute, func(ago time.Duration) float64 { return rate * (scraped - ago).Seconds() })
}

// Serve starts a Prometheus with the samples, a configuration in YAML and further flags. It returns
// the server's URL.
func (h *History) Serve(t *testing.T, config string, flags ...string) string {
	t.Helper()
	dir := t.TempDir()
	samples, configFile, data := filepath.Join(dir, "samples"), filepath.Join(dir, "prometheus.yml"), filepath.Join(dir, "data")
	require.NoError(t, os.WriteFile(samples, []byte(h.text.String()+"# EOF\n"), 0o600))
	require.NoError(t, os.WriteFile(configFile, []byte(config), 0o600))
	// Prometheus deletes whole blocks, so they must be shorter than a retention.
	out, err := exec.CommandContext(t.Context(), programtest.Server(t, "promtool"), "tsdb", "create-blocks-from", "openmetrics", "--max-block-duration=18h", samples, data).CombinedOutput()
	require.NoError(t, err, string(out))
	address, err := program.FreeAddress()
	require.NoError(t, err)
	server := program.NewProcess(dir, "prometheus", programtest.Server(t, "prometheus"), nil, append(flags, "--config.file="+configFile, "--storage.tsdb.path="+data, "--web.listen-address="+address)...)
	require.NoError(t, server.Start())
	t.Cleanup(func() { _ = server.Kill() })
	url := "http://" + address
	require.Eventually(t, func() bool { _, err := program.Get(t.Context(), url+"/-/ready"); return err == nil }, time.Minute, 50*time.Millisecond, program.Tail(server.Log))
	return url
}
