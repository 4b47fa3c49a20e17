package collector

import (
	"slices"
	"strconv"
	"strings"
	"time"

	dto "github.com/prometheus/client_model/go"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// newHarm publishes the verdicts. Its series have the labels that their alerts need.
func newHarm(m *families) update {
	multiple := m.perWorkload("harm",
		"Harm as a multiple of its threshold, and at least 1. Present only while that harm occurred in the last minute, at the current CPU limit. "+
			"The CPU limit causes the kinds delay (the longer of requests_harmful_delay_seconds and harm_queue_seconds, divided by max_delay_seconds, but at least 4 while the container is saturated), datagrams (10 per second) and restart. "+
			"The other kinds are cpu_wait (harm_wait_seconds divided by max_delay_seconds, or else 50% of the runnable time), connections (5%), memory_stall (10% of the time), oom_kill and host_tampering. A single event is 1 for 90 seconds. A delay or a loss falls to 1 shortly before it ends.", "kind")
	outlier := m.perWorkload("harm_outlier",
		"1 while harm of the kind delay rests on so few requests that chance can explain it in a workload with many replicas.", "kind")
	ratio := m.perWorkload("harm_ratio",
		"Share of the time or of the connections, from 0 to 1, during harm of the kinds cpu_wait, connections and memory_stall.", "kind")
	waited := m.perWorkload("harm_wait_seconds",
		"Time in seconds that the slowest 1% of a server's requests waited for a busy CPU in up to five minutes. Present during harm of the kind cpu_wait, if the requests are measured and the wait reaches max_delay_seconds.")
	delayed := m.perWorkload("requests_harmful_delay_seconds",
		"Time in seconds that the CPU limit added to 1% of the requests in up to five minutes, or 0 unless there is harm of the kind delay. "+
			"evidence=requests_delayed is measured for the slowest 1%, or for the rare requests of a latency-sensitive workload. evidence=work_delayed is a lower bound for the most affected 1%. "+
			"At most one of them is above 0. Present during such harm, and while requests_is_server is 1.", "evidence")
	queue := m.perWorkload("harm_queue_seconds",
		"The value of cpu_throttle_queue_seconds, while it is the size of harm of the kind delay. It is then longer than requests_harmful_delay_seconds.")
	dropped := m.perWorkload("cpu_throttle_dropped_datagrams_per_second",
		"Datagrams per second that a full receive buffer dropped in up to five minutes at the current limit (BPF; needs the collector network). Present only during harm of the kind datagrams.")
	lost := m.perContainer(histogram, "request_throttled_seconds",
		"Time in seconds that each of a server's requests lost to the CPU limit (BPF; needs the collector requests). Always a classic histogram. The counts are scaled up if requests are traced only in turns. "+
			"Present from a server's first throttling until five minutes after its last, but not while skipped requests or streamed responses could hide a quarter of the delayed requests.",
		"workload", "workload_kind", owner.TeamLabel)
	needed := m.perWorkload("cpu_limit_to_raise_cores",
		"Recommended CPU limit in cores. Present only if the current limit is lower, and has done harm or cost noticeable time within the last hour.")
	tooLow := m.perWorkload("cpu_limit_too_low_cores",
		"Current CPU limit in cores, while cpu_limit_to_raise_cores is present.")
	settings := m.perWorkload("container_settings_info",
		"Always 1. The team, the throttle budget and the annotation latency-sensitive of a container. Present while max_delay_seconds is.", "budget", "latency_sensitive")
	readable := m.perNode(gauge, "exporter_settings_readable",
		"0 while the API server forbids the exporter to get a workload or a namespace, so that teams and annotations are missing. Otherwise 1. Absent outside Kubernetes.")

	addDelay := func(out *Exposition, c *Subject, i event.Impact) {
		out.addForWorkload(c, delayed, i.DelaySeconds*boolToFloat(!i.LowerBound), "requests_delayed")
		out.addForWorkload(c, delayed, i.DelaySeconds*boolToFloat(i.LowerBound), "work_delayed")
	}

	addHarm := func(out *Exposition, c *Subject, h event.Harm) {
		out.addForWorkload(c, multiple, h.Multiple, string(h.Kind))
		if h.MayBeOutlier {
			out.addForWorkload(c, outlier, 1, string(h.Kind))
		}

		if h.WaitSeconds > 0 {
			out.addForWorkload(c, waited, h.WaitSeconds)
		}

		switch i := c.Verdict.OfLimit; {
		case h.Ratio > 0:
			out.addForWorkload(c, ratio, h.Ratio, string(h.Kind))
		case h.Kind == event.HarmDatagrams:
			out.addForWorkload(c, dropped, i.DroppedDatagramsPerSecond)
		case h.Kind == event.HarmDelay && i.QueueSeconds > 0:
			out.addForWorkload(c, queue, i.QueueSeconds)
		}
	}

	// If a parent's limit harms a service, the series has the service's workload and the parent's name.
	addLimits := func(out *Exposition, c *Subject) {
		v := c.Verdict
		limited := c
		if i := slices.IndexFunc(out.Containers, func(s *Subject) bool { return v.Parent != "" && s.Container.Container == v.Parent }); i >= 0 {
			limited = out.asWorkload(out.Containers[i])
		}

		out.addFor(limited, needed, v.NeededCores, c.workload.Name, c.workload.Kind, c.Settings.Team)
		out.addFor(limited, tooLow, v.LimitCores, c.workload.Name, c.workload.Kind, c.Settings.Team)
	}

	return func(out *Exposition) {
		if isReadable := out.Snapshot.SettingsReadable; isReadable != nil {
			out.addForNode(readable, boolToFloat(*isReadable))
		}

		for _, c := range out.Containers {
			if c.Settings == nil { // An alert would begin without its team, and then move.
				continue
			}
			if c.HasThreshold && c.Group.Gone.IsZero() { // The rules join this series with the container's counters.
				out.addForWorkload(c, settings, 1, c.Settings.Budget, strconv.FormatBool(c.Settings.LatencySensitive))
			}

			c = out.asWorkload(c)
			if c.LostTime != nil && c.Group.Gone.IsZero() {
				out.addLostTime(c, lost)
			}

			v := ptr.Deref(c.Verdict, event.Verdict{})
			for _, h := range v.Harms {
				// A restart belongs to its container, whichever limit caused it.
				if isPods := v.ByPodLimit && h.Kind.IsByLimit() && h.Kind != event.HarmRestart; !isPods {
					addHarm(out, c, h)
				}
			}

			switch hasHarmfulDelay := v.Has(event.HarmDelay) && v.OfLimit.Type == string(v1alpha1.ImpactDelayedRequests); {
			case v.ByPodLimit:
			case hasHarmfulDelay:
				addDelay(out, c, *v.OfLimit)
			case c.IsServer() && c.Group.Gone.IsZero():
				addDelay(out, c, event.Impact{})
			}

			if v.NeededCores > 0 && !v.ByPodLimit {
				addLimits(out, c)
			}
		}
	}
}

// asWorkload names a service on a Kubernetes node as on a machine, so that its alert has a subject. Its other series
// keep an empty namespace, which tells them from the series of pods.
func (e *Exposition) asWorkload(c *Subject) *Subject {
	isNodeService := e.node != "" && c.workload.Name == "" && strings.HasPrefix(c.Container.Container, "/")
	if !isNodeService || c.labelErr != nil {
		return c
	}

	named := &Subject{Container: c.Container, names: c.names, omitZeros: c.omitZeros}
	named.workload = owner.Workload{Name: c.Container.Container, Kind: owner.ServiceKind}
	named.names[0], named.labelErr = e.internLabel(c.names[0].Name, e.node)
	return named
}

// addLostTime omits some of the probe's buckets, because each bucket is a series.
func (e *Exposition) addLostTime(c *Subject, f *Family) {
	const ms = time.Millisecond
	published := []time.Duration{10 * ms, 50 * ms, 100 * ms, 200 * ms, 500 * ms, time.Second}
	if f.omittedByProfile(c, 0, nil) {
		return
	}

	m := e.addSeries(c, f, []string{c.workload.Name, c.workload.Kind, c.Settings.Team})
	if m == nil {
		return
	}

	t := c.LostTime
	m.Histogram = &dto.Histogram{SampleSum: new(t.Seconds), SampleCount: new(uint64(t.Count))}
	for i, bound := range bpf.LostBounds() {
		if slices.Contains(published, bound) {
			m.Histogram.Bucket = append(m.Histogram.Bucket, &dto.Bucket{UpperBound: new(bound.Seconds()), CumulativeCount: new(uint64(t.Within[i]))})
		}
	}
}
