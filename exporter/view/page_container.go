package view

import (
	"cmp"
	"fmt"
	"math"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/record"
	"github.com/kernel-gossip/kernel-gossip/exporter/reported"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/cause"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// fact is a measured value, together with the source where a user can verify it. An empty Value
// means that the value was not measured.
type fact struct{ Name, Value, From string }

type section struct {
	Title, Note string
	Facts       []fact
	Bars        []bar
}

func (s *section) add(name, value, from string) { s.Facts = append(s.Facts, fact{name, value, from}) }

// bar is one bucket of a distribution.
type bar struct {
	Bound string // "≤ 4 ms"
	Count uint64
	Width float64 // 0 to 100
}

type containerView struct {
	common
	Found                     bool
	Namespace, Pod, Container string
	Impact, ImpactDetail      string
	Harmed                    bool
	Cause, Context            []string
	LastThrottling            string
	FirstFix                  string
	Fix                       *fix
	Chart                     chart
	Times                     []string // the chart's axis
	History                   *history // nil if nothing was recorded
	Limit                     *float64
	Sections                  []section
	Missing                   []string // missing values, with reasons
	Check                     string   // a command that shows the kernel's own file
}

// buildContainerView returns the view of one container's evidence page, and the HTTP status code.
func (p *Page) buildContainerView(namespace, pod, name string) (containerView, int) {
	snap := p.Snapshot()
	v := containerView{common: p.buildCommonView(snap), Namespace: namespace, Pod: pod, Container: name}
	if snap == nil {
		return v, http.StatusOK
	}

	i := slices.IndexFunc(snap.Containers, func(c sampler.Container) bool {
		return c.Namespace == namespace && c.Pod == pod && c.Container == name
	})
	if i < 0 {
		return v, http.StatusNotFound
	}

	c := &snap.Containers[i]
	v.Found = true
	if limit, ok := c.LimitCores(); ok {
		v.Limit = &limit
	}

	// Reported lists the preferred source first.
	v.Emulated = len(c.Reported) > 0 && c.Reported[0].Source == reported.SourceEmulation
	v.Chart = drawChart(p.trail.pointsOf(c.Group.ID), v.Limit, snap.At)
	v.Times = clockTimes(snap.At, trailLength)
	if p.Record != nil {
		query := record.Query{Namespace: namespace, Pod: pod, Container: name}
		v.History = drawHistory(p.Record(query), snap.At)

		query.Step = time.Second
		v.LastThrottling = describeLastThrottling(p.Record(query), snap.At)
	}

	row := newRow(c)
	row.setImpact(snap)
	v.Impact = row.ImpactText()
	v.ImpactDetail = row.describeImpact()
	v.Harmed = IsHarmed(&row)

	v.Cause = describeThrottling(c)
	v.Context = describeNeighbors(c)
	if harm.TypeOf(row.Impact) == v1alpha1.ImpactStalled { // The neighbors may be the cause.
		v.Cause = append(v.Context, v.Cause...)
		v.Context = nil
	}
	v.FirstFix = describeFirstFix(c, snap.At)
	v.Fix = chooseFix(&row)

	sections := []section{
		limitSection(c),
		reportedUsageSection(c, snap.At),
		cpuCountersSection(c),
		gapSection(c),
		throttleDurationSection(c),
		runqueueSection(c),
		neighborsSection(c),
		pressureSection(c),
		memorySection(c),
	}
	sections = append(sections, reclaimSections(c)...)
	sections = append(sections, networkSection(c), securitySection(c, snap.Probes), syscallsSection(c, snap.SyscallNames), cgroupSection(c))
	v.Sections = slices.DeleteFunc(sections, func(s section) bool { return len(s.Facts) == 0 })

	v.Missing = listUnmeasured(c)
	if p.CgroupMount != "" {
		v.Check = printable.Command("cat", filepath.Join(p.CgroupMount, c.Group.Path, "cpu.stat"))
	}

	return v, http.StatusOK
}

// describeThrottling returns sentences that compare the reported usage with the kernel's
// measurements. Values that were not measured are left out.
func describeThrottling(c *sampler.Container) []string {
	var sentences []string
	limit, limited := c.LimitCores()
	if cores := sampler.ReportedCores(c, nil); limited && cores != nil {
		sentences = append(sentences, fmt.Sprintf("Reported usage is %.0f%% of the limit.", *cores/limit*100))
	}

	if ratio, ok := c.Throttling.Ratio(); ok {
		sentences = append(sentences, fmt.Sprintf("The container was throttled in %.0f%% of its CPU periods.", 100*ratio))
	} else if limited {
		sentences = append(sentences, "The container is idle now.")
	}

	switch {
	case c.PodLevel:
		sentences = append(sentences, fmt.Sprintf("All containers share this pod-level limit. The share of periods is that of the busiest container, %s.", c.Busiest))
	case c.Busiest != "": // set for a quiet container that is throttled because of another container
		sentences = append(sentences, fmt.Sprintf("The cause is container %s, which uses up the pod's CPU quota.", c.Busiest))
	case c.Inherits || c.ByPod:
		sentences = append(sentences, "The pod-level limit applies to this container. The pod's page has the recommended limit.")
	}

	if !c.Group.Gone.IsZero() {
		sentences = append(sentences, "The container has ended. These are its last measurements.")
	}

	return sentences
}

// describeNeighbors returns sentences about who used the CPU while the container was throttled or waited.
func describeNeighbors(c *sampler.Container) []string {
	var sentences []string
	if idle, ok := c.Needless(); ok {
		if 100*idle >= event.NeedlessPercent {
			sentences = append(sentences, fmt.Sprintf("The CPU was idle for %.0f%% of the throttled time.", 100*idle))
		} else {
			sentences = append(sentences, fmt.Sprintf("Other workloads used the CPU for %.0f%% of the throttled time.", 100*(1-idle)))
		}
	}

	// WaitedFor lists the longest wait first.
	if len(c.WaitedFor) > 0 && c.WaitedFor[0].Time >= time.Second {
		subject := cause.Waiter{Namespace: c.Namespace, Pod: c.Pod, Container: c.Container}
		if c.Pod == "" {
			subject.CgroupPath = c.Container
		}
		// Without earlier counters to subtract, Waiting returns the totals.
		contention := cause.HidePods(c.Waiting(sampler.WaitGroups{}, nil), cause.OnlyNamespace(c.Namespace))
		if causes := cause.AttributeWaiting(subject, contention).Sentence(); causes != "" {
			sentences = append(sentences, "The container has waited for a CPU. "+causes+".")
		}
	}

	return sentences
}

func neighborName(c *sampler.Container, n sampler.Neighbour) string {
	switch n {
	case sampler.Neighbour{Container: sampler.NodeNeighbour}:
		return "the " + hostNoun(c) + "'s own threads"
	case sampler.Neighbour{Container: sampler.OtherNeighbour}:
		return "many others"
	}
	return cause.HidePod(n.String(), cause.OnlyNamespace(c.Namespace))
}

// hostNoun returns the word for the machine on which a container runs.
func hostNoun(c *sampler.Container) string {
	if c.Group.PodUID == "" {
		return "machine"
	}
	return "node"
}

// neighborsSection lists the containers that ran while the given container waited for a CPU.
func neighborsSection(c *sampler.Container) section {
	s := section{Title: "What ran while the container waited for a CPU", Note: "without throttling; many others includes all waits of up to 1 ms"}
	for _, n := range c.WaitedFor {
		s.add(neighborName(c, n.Neighbour), formatDuration(n.Time), "BPF, sched_switch")
	}
	return s
}

func reportedUsageSection(c *sampler.Container, now time.Time) section {
	s := section{Title: "Reported usage", Note: "the value that kubectl top shows"}
	for _, r := range c.Reported {
		window := formatDuration(r.Window.Round(100 * time.Millisecond))
		age := formatDuration(now.Sub(r.At).Round(100 * time.Millisecond))
		s.add("reported", Millicores(r.Cores),
			fmt.Sprintf("%s, mean of %s that ended %s before this sample", r.Source, window, age))
	}
	return s
}

func cpuCountersSection(c *sampler.Container) section {
	s := section{Title: "What the kernel did"}
	if limit, ok := c.LimitCores(); ok {
		quota := fmt.Sprintf("%s: %s in each %s", Millicores(limit), formatDuration(c.Limit.Quota), formatDuration(c.Limit.Period))
		s.add("limit", quota, "cpu.max, or cpu.cfs_quota_us and cpu.cfs_period_us")
		if c.Limit.Burst > 0 {
			s.add("burst", formatDuration(c.Limit.Burst), "cpu.max.burst, or cpu.cfs_burst_us")
		}
	}

	if t := c.Throttling; t != nil && t.Periods > 0 {
		over := "cpu.stat, increase over " + formatSeconds(t.Window)
		source := over
		if c.Group.PodUID != "" {
			source += ", including throttling by the pod's quota"
		}
		s.add("throttled", fmt.Sprintf("%d of %d periods", t.Throttled, t.Periods), source)
		s.add("time throttled", formatDuration(t.ThrottledTime), over+", summed over CPUs")
		if _, ok := c.Needless(); ok {
			s.add("throttled while the CPU was idle", formatDuration(t.Idle), "BPF, sched_switch")
		}
	}

	if cpu := c.CPU; cpu != nil {
		if cpu.HasBandwidth {
			from := "cpu.stat"
			if cpu.Hierarchical {
				from = "cpu.stat; the time is from cpu.stat.local and includes throttling by a parent's limit"
			}
			s.add("since it started", fmt.Sprintf("nr_periods %d, nr_throttled %d, throttled for %s", cpu.Periods, cpu.Throttled, formatDuration(cpu.ThrottledTime)), from)
		}

		if cpu.HasUsage {
			s.add("CPU time used since it started", formatDuration(cpu.Usage), "cpu.stat usage_usec, or cpuacct.usage")
		}
	}

	return s
}

// gapSection explains the gap between the reported CPU usage and the container's demand.
func gapSection(c *sampler.Container) section {
	s := section{Title: "Components of the gap", Note: "time that threads lost, in milliseconds per second (ms/s); averaged over the same window as the reported usage, if any"}
	g := c.Gap
	if g == nil {
		return s
	}

	add := func(name string, v *float64, from string) {
		if v != nil {
			s.add(name, FormatCPU(v), from)
		}
	}

	add("usage", g.Used, "the kernel's mean")
	add("accounting", g.Accounting, "kernel minus reported; normally close to 0")
	add("averaging", g.Averaging, "busiest second minus mean")
	if g.Throttled != nil {
		s.add("throttled", formatLostTime(g.Throttled), "throttled time, summed over CPUs")
	}
	if g.Contended != nil {
		s.add("contended", formatLostTime(g.Contended), "time spent waiting for a CPU while quota was available")
	}
	add("demand", g.Demand, "usage plus waiting time, at most the available CPUs; not the usage without a limit")

	return s
}

func throttleDurationSection(c *sampler.Container) section {
	if h := c.Durations; h != nil {
		return histogramSection("Duration of throttled intervals", "BPF, fentry and fexit of unthrottle_cfs_rq", h)
	}
	if h := c.Denied; h != nil {
		return histogramSection("CPU time denied in each throttled period", "BPF, sched_stat_runtime; summed over CPUs", h)
	}
	return section{}
}

func runqueueSection(c *sampler.Container) section {
	if c.Runqueue == nil {
		return section{}
	}
	return histogramSection("How long threads waited for a CPU", "BPF, sched_wakeup and sched_switch; includes throttled time", &c.Runqueue.Histogram)
}

// histogramSection draws a histogram from its first nonempty bucket to its last nonempty bucket.
func histogramSection(title, from string, h *bpf.Histogram) section {
	s := section{Title: title, Note: from}
	n := h.Count()
	if n == 0 {
		s.Facts = []fact{{"none so far", "0", "measured; there were no events"}}
		return s
	}

	s.Facts = []fact{
		{"events", fmt.Sprint(n), "since the exporter attached"},
		{"mean", formatDuration(h.Sum / time.Duration(n)), "exact"},
		{"median, at most", formatUpperBound(quantileBucket(h, 0.5)), "upper bound of its bucket"},
		{"99th percentile, at most", formatUpperBound(quantileBucket(h, 0.99)), "upper bound of its bucket"},
	}

	largestCount := slices.Max(h.Buckets[:])
	first := slices.IndexFunc(h.Buckets[:], func(n uint64) bool { return n > 0 })
	last := quantileBucket(h, 1)
	for i := first; i <= last; i++ {
		s.Bars = append(s.Bars, bar{
			Bound: formatUpperBound(i),
			Count: h.Buckets[i],
			Width: 100 * float64(h.Buckets[i]) / float64(largestCount),
		})
	}

	return s
}

// quantileBucket returns the bucket that contains the quantile.
func quantileBucket(h *bpf.Histogram, q float64) int {
	rank := uint64(math.Ceil(q * float64(h.Count())))
	var cumulative uint64
	for i, count := range h.Buckets {
		cumulative += count
		if cumulative >= rank {
			return i
		}
	}

	return len(h.Buckets) - 1
}

// formatUpperBound formats the upper bound of a histogram bucket, which is 2^(bucket+HistogramMinExp) seconds.
func formatUpperBound(bucket int) string {
	seconds := math.Ldexp(1, bucket+bpf.HistogramMinExp)
	return formatDuration(time.Duration(seconds * float64(time.Second)))
}

// syscallsSection lists the system calls, most frequent first. names[i] is the name of the counter
// c.Syscalls[i].
func syscallsSection(c *sampler.Container, names []string) section {
	s := section{Title: "System calls", Note: "BPF, sys_enter; since the exporter attached"}
	var order []int
	for i, n := range c.Syscalls {
		if n > 0 && i < len(names) {
			order = append(order, i)
		}
	}

	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(c.Syscalls[b], c.Syscalls[a]) })
	for _, i := range order {
		s.add(names[i], fmt.Sprint(c.Syscalls[i]), "")
	}

	return s
}

func cgroupSection(c *sampler.Container) section {
	s := section{Title: "Cgroup"}
	for _, f := range []fact{
		{"cgroup", c.Group.Path, "below the cpu controller's root"},
		{"container ID", c.Group.ContainerID, ""}, {"pod UID", c.PodUID, ""}, {"QoS class", string(c.Group.QoS), ""},
	} {
		if f.Value != "" {
			s.Facts = append(s.Facts, f)
		}
	}

	if c.CPUs > 0 {
		s.add("available CPUs", fmt.Sprint(c.CPUs), "cpuset")
	}

	return s
}

// listUnmeasured lists the values that were not measured for this container, and why. Probes that
// are not attached affect all containers, so they are listed elsewhere.
func listUnmeasured(c *sampler.Container) []string {
	cpu := c.CPU
	limited := c.Limit != nil && c.Limit.Quota > 0
	var out []string
	for _, m := range []struct {
		missing bool
		what    string
	}{
		{c.Limit == nil, "CPU limit: cpu.max could not be read; see the log"},
		{c.Limit != nil && !limited, "throttling: the container has no CPU limit of its own"},
		{cpu == nil, "CPU usage and throttling: cpu.stat could not be read; see the log"},
		{cpu != nil && !cpu.HasUsage, "CPU usage: the cgroup has no counterpart in the cpuacct hierarchy"},
		{cpu != nil && cpu.HasUsage && !cpu.HasBandwidth, "throttling: the cpu controller is not enabled for this cgroup"},
		{len(c.Reported) == 0, "reported usage: the first value takes about 15 s"},
		{c.Memory.Stat == nil, "memory: the memory controller's files are missing, or the collector is disabled (--no-collector.memory)"},
		{c.Network == nil, "network: the probe is not attached, or the collector is disabled (--no-collector.network); see the log"},
		{c.Security == nil && c.Group.Kind != cgroup.KindService, "security: the probe is not attached, or the collector is disabled (--no-collector.security); see the log"},
		{len(pressureSection(c).Facts) == 0, "pressure: this requires cgroup v2 and CONFIG_PSI"},
		{cpu != nil && !cpu.Hierarchical, "throttling by an ancestor's limit: this kernel or hierarchy has no cpu.stat.local"},
	} {
		if m.missing {
			out = append(out, m.what)
		}
	}

	return out
}

// formatDuration formats a duration in its largest unit, with two decimals. Durations of two
// minutes or more use two units instead, such as "1 h 5 min".
func formatDuration(d time.Duration) string {
	d = d.Round(10 * time.Nanosecond)
	switch {
	case d >= 24*time.Hour:
		return fmt.Sprintf("%d d %d h", d/(24*time.Hour), d%(24*time.Hour)/time.Hour)
	case d >= time.Hour:
		return fmt.Sprintf("%d h %d min", d/time.Hour, d%time.Hour/time.Minute)
	case d >= 2*time.Minute:
		return fmt.Sprintf("%d min %d s", d/time.Minute, d%time.Minute/time.Second)
	}

	for _, unit := range []struct {
		time.Duration
		name string
	}{{time.Second, "s"}, {time.Millisecond, "ms"}, {time.Microsecond, "µs"}} {
		if d >= unit.Duration {
			number := strconv.FormatFloat(float64(d)/float64(unit.Duration), 'f', 2, 64)
			return strings.TrimSuffix(strings.TrimRight(number, "0"), ".") + " " + unit.name
		}
	}

	return fmt.Sprintf("%d ns", d)
}
