package exporter

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The kernel accepts unusual names for cgroups. Each such cgroup must get its own label, row and
// page, and its name must have no other effect.
func TestHostileCgroupNames(t *testing.T) {
	names := []string{
		"<script>alert(1)</script>", `" onload="x`, "esc\x1b[2J", "%s%n%d", "\xff\xfe", `{a="b"} 1`, `back\slash`, "..", "tab\tcr\r", "\u202egnp.exe",
		"日本", strings.Repeat("x", 150),
	}
	groups := map[string]*group{}
	for i, name := range names {
		name = strings.ReplaceAll(name, "/", "\u2215") // the only printable character that a file name can't contain
		g := newGroup(t, fmt.Sprintf("%d-%s", i, name))
		g.limit(10 * time.Millisecond)
		groups[strings.ToValidUTF8(g.path, "\uFFFD")] = g
	}
	e := startExporter(t, "--log.level=debug", "--no-collector.syscalls", "--no-collector.runqueue", "--no-collector.network")
	e.scrapeAfter(time.Now().Add(time.Second))
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(strings.NewReader(get(t, e.url+"/metrics").body))
	require.NoError(t, err, "the metrics must be valid for Prometheus")
	limits := map[string]float64{}
	for _, m := range families["kernel_gossip_cpu_limit_cores"].GetMetric() {
		for _, l := range m.GetLabel() {
			if l.GetName() == "container" {
				limits[l.GetValue()] = m.GetGauge().GetValue()
			}
		}
	}
	list := get(t, e.url).body
	assert.Contains(t, get(t, e.url+"/?all=1").body, "&lt;script&gt;alert")
	for path := range groups {
		assert.Equal(t, 0.1, limits[path], "%q", path)
		resp := get(t, e.url+"/container?"+url.Values{"container": {path}}.Encode())
		assert.Equal(t, http.StatusOK, resp.status, "%q", path)
		assert.NotContains(t, resp.body+list, "<script>alert")
		assert.NotContains(t, resp.body+list, `" onload="`)
	}
	e.stop()
	for line := range strings.Lines(e.log.String()) {
		assert.True(t, strings.HasPrefix(line, "time="), "a forged line: %q", line)
		assert.NotContains(t, line, "\x1b")
		assert.NotContains(t, line, "%!")
	}
	assert.NotEmpty(t, e.log.String())
}

// Two exporters on one node count independently and get the same results.
func TestTwoExportersOnANode(t *testing.T) {
	const calls = 100_000
	both := []*instance{startCounting(t, "--syscalls.names=getppid"), startCounting(t, "--syscalls.names=getppid")}
	g := newGroup(t, "counted-twice")
	g.limit(10 * time.Millisecond)
	c := g.child(fmt.Sprintf("getppid:%d", calls))
	c.begin()
	require.Equal(t, calls, c.count())
	c.kill()
	g.settled()
	periods, throttled, _, _ := g.kernel()
	for i, e := range both {
		s := e.scrapePeriods(g, periods)
		assert.Equal(t, float64(calls), s[g.series("syscalls_total", "syscall", "getppid")], "exporter %d", i)
		assert.Equal(t, periods, s[g.series("cpu_periods_total")], "exporter %d", i)
		assert.Equal(t, throttled, s[g.series("cpu_throttled_periods_total")], "exporter %d", i)
	}
}

// If a BPF map is full, the exporter drops further entries and reports the loss. The rest of the
// exporter keeps working.
func TestMapsThatAreFull(t *testing.T) {
	e := startCounting(t, "--bpf.max-cgroups=2", "--syscalls.names=getppid")
	var groups []*group
	for i := range 6 {
		g := newGroup(t, fmt.Sprintf("crowd-%d", i))
		g.limit(10 * time.Millisecond)
		c := g.child("getppid:1000")
		c.begin()
		require.Equal(t, 1000, c.count())
		groups = append(groups, g)
	}
	e.scrapeUntil(`kernel_gossip_exporter_events_lost_total{probe="syscalls",reason="map_full"}`, 0, time.Minute)
	e.eventually(groups[len(groups)-1].series("cpu_limit_cores"), time.Minute)
	s := e.scrapeAfter(time.Now())
	counted := 0
	for _, g := range groups {
		assert.Equal(t, 0.1, s[g.series("cpu_limit_cores")], "metrics from cgroup files do not depend on BPF maps")
		assert.Contains(t, s, g.series("cpu_periods_total"))
		if n, ok := s[g.series("syscalls_total", "syscall", "getppid")]; ok {
			counted++
			assert.Positive(t, n, "a cgroup without a map slot has no series, rather than 0")
		}
	}
	assert.LessOrEqual(t, counted, 2)
	for series, capacity := range s {
		if name, ok := strings.CutPrefix(series, "kernel_gossip_exporter_map_capacity"); ok {
			assert.LessOrEqual(t, s["kernel_gossip_exporter_map_entries"+name], capacity, series)
		}
	}
	assert.Equal(t, http.StatusOK, get(t, e.url+"/-/ready").status)

	e.stop()
	assert.Equal(t, 1, strings.Count(e.log.String(), `not fully measured" probe=syscalls`), e.log.String())
}

// Removing a cgroup while the exporter reads it causes no error and does not affect other cgroups.
// The tests of package cgroup cover the errors that such a read returns.
func TestCgroupsThatComeAndGo(t *testing.T) {
	stays := newGroup(t, "stays")
	stays.limit(10 * time.Millisecond)
	e := startExporter(t, "--no-collector.syscalls", "--no-collector.runqueue", "--no-collector.network")
	for end := time.Now().Add(4 * time.Second); time.Now().Before(end); {
		for i := range 20 {
			for _, dir := range stays.dirs {
				child := filepath.Join(filepath.Dir(dir), fmt.Sprintf("kernel-gossip-test-%d-brief-%d", os.Getpid(), i))
				require.NoError(t, os.Mkdir(child, 0o755))
				require.NoError(t, os.Remove(child))
			}
		}
		e.scrape()
	}
	s := e.scrapeAfter(time.Now())
	assert.Equal(t, 0.1, s[stays.series("cpu_limit_cores")])
	e.stop()
	assert.NotContains(t, e.log.String(), "level=ERROR")
}
