package rules_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"github.com/prometheus/common/promslog"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/rulefmt"
	"github.com/prometheus/prometheus/model/textparse"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	promrules "github.com/prometheus/prometheus/rules"
	"github.com/prometheus/prometheus/schema"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/collector"
	"github.com/kernel-gossip/kernel-gossip/exporter/gap"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/reported"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/rules"
)

// profileEnd is just after the first evaluation of the hourly rules.
const profileEnd = 66 * minute

// healthy returns a container of the given age on cgroup v2. The container has limits, is never
// throttled, and is the only replica of its workload.
func healthy(name string, age time.Duration) sampler.Container {
	// The CPU period is short, so that one hour contains enough periods for the alert that has a
	// three-day window.
	const period = 10 * time.Millisecond
	periods := uint64(age / period)
	events := cgroup.MemoryEvents{Known: [cgroup.MemoryEventKinds]bool{true, true, true, true}}
	stall := cgroup.Stall{HasSome: true, HasFull: true}
	c := sampler.Container{
		Namespace: "shop", Pod: name, Container: "app", Workload: &pods.Workload{Name: name, Kind: "Deployment"},
		Group:    cgroup.Group{Identity: cgroup.Identity{Kind: cgroup.KindContainer}},
		CPU:      &cgroup.CPUStat{Usage: age / 5, HasUsage: true, HasBandwidth: true, Periods: periods, Hierarchical: true},
		Limit:    &cgroup.CPULimit{Quota: period / 2, Period: period},
		Request:  new(0.25),
		Trailing: &sampler.Throttling{Window: minute, Periods: 600}, ThrottledIdle: new(time.Duration(0)),
		Durations: &bpf.Histogram{}, Runqueue: &bpf.RunqueueWait{Histogram: bpf.Histogram{Sum: age / 1000}},
		WaitedFor: []sampler.Culprit{{Neighbour: sampler.Neighbour{Container: sampler.OtherNeighbour}, Time: age / 1000}},
		Syscalls:  make([]uint64, 17),
		Reported:  []reported.Usage{{Source: reported.SourceKubelet, Cores: 0.2, MemoryBytes: new(6e7), At: time.Unix(0, 0).Add(age)}},
		Gap:       &gap.Parts{Accounting: new(0.0), Averaging: new(0.0), Throttled: new(0.0), Contended: new(0.0), Demand: new(0.2)},
		Memory: sampler.Memory{
			Stat:   &cgroup.MemoryStat{Usage: 7e7, WorkingSet: 6e7, Limit: 1e8, HasRefaults: true},
			Counts: &cgroup.MemoryCounts{Group: events, Own: events}, OOM: &bpf.OOMKills{},
			Pressure: &cgroup.Pressure{CPU: stall, Memory: stall, IO: stall},
		},
		Network: &sampler.Network{HasOverflows: true, Network: bpf.Network{SegmentsSent: periods, SegmentsReceived: periods, Connections: periods}},
		Needed:  &sampler.LimitNeeded{Startup: &whatif.Needed{}, Running: whatif.Needed{Periods: make([]float64, 60)}, Recommended: 0.45},
	}
	c.Runqueue.Buckets[3], c.Needed.Running.Periods[44] = periods, float64(periods)
	return c
}

// starved returns a container that waits for a CPU. The number of neighbors that delay it is the
// most that the exporter can list.
func starved(name string, age time.Duration) sampler.Container {
	c := healthy(name, age)
	c.Runqueue.Sum = age
	for i, neighbor := range []string{"a", "b", "c", sampler.NodeNeighbour} {
		c.WaitedFor = append(c.WaitedFor, sampler.Culprit{Neighbour: sampler.Neighbour{Container: neighbor}, Time: age / time.Duration(4+i)})
	}
	return c
}

// throttledServer returns a container that has every CPU series. The container is also starved and
// has had a backlog. It needs one limit during its startup, and another limit afterward.
func throttledServer(name string, age time.Duration) sampler.Container {
	c := starved(name, age)
	c.CPU.Throttled, c.CPU.ThrottledTime, c.ThrottledIdle = c.CPU.Periods*9/10, age/2, new(age/3)
	c.DelayLowerBound, c.Requests = new(40*time.Millisecond), &bpf.Requests{}
	c.Requests.Buckets[10] = bpf.RequestTimes{Count: c.CPU.Periods, Duration: age / 20}
	c.Needed.Running.Periods[44], c.Needed.Running.Periods[56] = 0, float64(c.CPU.Periods)
	c.Needed.Backlog.Periods = []float64{0, 10}
	c.Needed.Recommended, c.Needed.Step, c.Needed.Phases = 1.4, true, whatif.Phases{Startup: 1.4, Running: 1.2}
	return c
}

// scrapeProfile passes the exporter's metrics through Prometheus's parser once a minute. It returns
// the series as lines of a "load" command.
func scrapeProfile(t *testing.T, profile string, options textparse.ParserOptions) string {
	t.Helper()
	app := kingpin.New("exporter", "")
	selection := collector.Flags(app)
	_, err := app.Parse([]string{"--profile=" + profile})
	require.NoError(t, err)
	values := map[string]string{}
	for age := minute; age <= profileEnd+minute; age += minute {
		snapshot := &sampler.Snapshot{
			At: time.Unix(0, 0).Add(age), CPUs: 8, SyscallNames: strings.Split("abcdefghijklmnopq", ""),
			Containers: []sampler.Container{healthy("healthy", age), starved("starved", age), throttledServer("throttled", age)},
			Probes:     []bpf.Status{{Probe: bpf.ProbeThrottle, Attached: true}},
		}
		set := collector.New(selection, func() *sampler.Snapshot { return snapshot }, func() time.Time { return snapshot.At }, slog.New(slog.DiscardHandler))
		var body bytes.Buffer
		format := expfmt.NewFormat(expfmt.TypeProtoDelim)
		for family := range set.Since(time.Time{}) {
			require.NoError(t, expfmt.NewEncoder(&body, format).Encode(family))
		}
		scrape, err := textparse.New(body.Bytes(), string(format), nil, options)
		require.NoError(t, err)
		for entry, err := scrape.Next(); !errors.Is(err, io.EOF); entry, err = scrape.Next() {
			require.NoError(t, err)
			var value string
			switch entry {
			case textparse.EntrySeries:
				_, _, v := scrape.Series()
				value = fmt.Sprint(v)
			case textparse.EntryHistogram:
				_, _, h, _ := scrape.Histogram()
				value = h.ToFloat(nil).TestExpression()
			default:
				continue
			}
			var series labels.Labels
			scrape.Labels(&series)
			values[labels.NewBuilder(series).Set("instance", "node-1").Labels().String()] += " " + value
		}
	}
	var load strings.Builder
	for _, series := range slices.Sorted(maps.Keys(values)) {
		fmt.Fprintf(&load, "  %s%s\n", series, values[series])
	}
	return load.String()
}

// profileResult holds the series, alerts and findings that a profile produces.
type profileResult struct {
	series, workloadSeries map[string]int    // by pod and by workload
	alerts                 []string          // the values of the CPU alerts' expressions, every six minutes
	annotations            map[string]string // the annotations of the CPU alerts that fire at the end
	findings               timeline
}

func playProfile(t *testing.T, profile string, options textparse.ParserOptions) profileResult {
	t.Helper()
	files, err := fs.Glob(rules.Files(), rules.Pattern)
	require.NoError(t, err)
	if profile == "lean" {
		files[slices.Index(files, path.Base(rules.Lean))] = rules.Lean
	}
	load := scrapeProfile(t, profile, options)
	r := profileResult{series: map[string]int{}, workloadSeries: map[string]int{}, annotations: map[string]string{}}
	aboutCPU := regexp.MustCompile("KernelGossip(CPU|MetricsLie|Workload)")
	var alerts []rulefmt.Rule
	for _, file := range files {
		groups, errs := rulefmt.ParseFile("../../../rules/"+file, false, model.LegacyValidation, parser.NewParser(parser.Options{}), promslog.NewNopLogger())
		require.Empty(t, errs, file)
		for _, group := range groups.Groups {
			alerts = append(alerts, slices.DeleteFunc(group.Rules, func(r rulefmt.Rule) bool { return !aboutCPU.MatchString(r.Alert) })...)
		}
	}
	key := func(a *promrules.Alert) string { return a.Labels.String() }
	firing := replayWith(t, "load 1m\n"+load, minute, profileEnd, key, func(at time.Duration, query func(string) promql.Vector) {
		if at%(6*minute) != 0 {
			return
		}
		for _, alert := range alerts {
			for _, s := range query(alert.Expr) {
				r.alerts = append(r.alerts, fmt.Sprintf("%s %s %v %s %s %.6g", at, alert.Alert, alert.Labels, alert.For, s.Metric.DropReserved(schema.IsMetadataLabel), s.F))
			}
		}
		if at != profileEnd {
			return
		}
		for _, s := range query(`last_over_time({__name__=~".*kernel_gossip.*",namespace="shop"}[1d])`) {
			if pod := s.Metric.Get("pod"); pod != "" {
				r.series[pod]++
			} else {
				r.workloadSeries[s.Metric.Get("workload")]++
			}
		}
	}, files...)
	slices.Sort(r.alerts)
	for name, alert := range firing {
		if aboutCPU.MatchString(name) {
			r.annotations[name] = fmt.Sprint(alert.FiredAt.Unix(), alert.Annotations)
		}
	}
	r.findings = (&story{scrape: minute, poll: 3 * minute, end: profileEnd, quiet: [2]time.Duration{12 * minute, 60 * minute}, more: load}).play(t)
	t.Logf("%s: series per container %v, and per workload %v", profile, r.series, r.workloadSeries)
	return r
}

func TestLeanProfileGivesTheSameCPUFindingsFromFewerSeries(t *testing.T) {
	for name, options := range map[string]textparse.ParserOptions{
		"classic histograms":            {IgnoreNativeHistograms: true},
		"native and classic histograms": {KeepClassicOnClassicAndNativeHistograms: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			full, lean := playProfile(t, "full", options), playProfile(t, "lean", options)
			require.Len(t, lean.series, 3)
			for pod, n := range lean.series {
				assert.LessOrEqual(t, n, 52, pod)
			}

			assert.Equal(t, full.alerts, lean.alerts)
			assert.NotEmpty(t, full.annotations)
			assert.Equal(t, full.annotations, lean.annotations)
			for _, alert := range []string{"CPUThrottled ", "Needlessly", "Starved", "MetricsLie ", "window:1h", "window:6h", "window:1d", "window:3d", "WorkloadLimitTooLow"} {
				assert.True(t, slices.ContainsFunc(lean.alerts, func(a string) bool { return strings.Contains(a, alert) }), alert)
			}

			require.NotNil(t, full.findings[66].whisper)
			assert.Equal(t, full.findings, lean.findings)
		})
	}
}

// The lean rules must keep every recorded series that another rule or a dashboard reads.
func TestLeanRulesKeepWhatOthersRead(t *testing.T) {
	lean, err := fs.ReadFile(rules.Files(), rules.Lean)
	require.NoError(t, err)
	readers := ruleFiles(t)
	full := string(readers[path.Base(rules.Lean)])
	readers[path.Base(rules.Lean)] = lean
	dashboards, err := filepath.Glob("../../../dashboards/*.json")
	require.NoError(t, err)
	require.NotEmpty(t, dashboards)
	for _, name := range dashboards {
		readers[name], err = os.ReadFile(name)
		require.NoError(t, err)
	}
	record := regexp.MustCompile(`container:kernel_gossip_[a-z0-9_:]+`)
	for name, text := range readers {
		for _, read := range record.FindAllString(string(text), -1) {
			if definition := "record: " + read + "\n"; strings.Contains(full, definition) {
				assert.True(t, bytes.Contains(lean, []byte(definition)), "%s reads %s", name, read)
			}
		}
	}
}
