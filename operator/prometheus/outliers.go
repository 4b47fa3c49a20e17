package prometheus

import (
	"context"
	"fmt"
	"time"

	"github.com/prometheus/common/model"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

// An exporter sees only its own replicas, so only the rules can tell an outlier in a fleet from harm. This file
// keeps the outliers out of the findings, which would remember them as a peak for a day.

// outlierTimeout limits how long an event waits for Prometheus.
const outlierTimeout = 2 * time.Second

// unharmedFleets returns the containers with several replicas in which the rules find no harmful delay. Without the
// record impact:rank, the rules are missing.
func (s selection) unharmedFleets() string {
	fleets := "count by (" + byContainer + ") (group by (" + byContainer + ", pod) (" + s.info() + ")) > 1"
	onContainer := " on (" + byContainer + ") "

	return fleets + " and" + onContainer + s.record("impact:rank") + " unless" + onContainer + s.currentDelays()
}

func (s selection) unharmedFleetQuery() query {
	return query{
		about:    "outliers",
		optional: true,
		expr:     s.unharmedFleets(),
		take:     func(m *measurements, _ *model.Sample) { m.isUnharmedFleet = true },
	}
}

// omitOutlier removes a measured delay that would count as harm. The candidate must be in an unharmed fleet.
func (c *candidate) omitOutlier() {
	r := c.Requests
	if r == nil {
		return
	}

	measured := delay.Evidence{SlowestSeconds: r.SlowestSeconds, ThrottledSeconds: r.SlowestThrottledSeconds, BelowThreshold: r.BelowThreshold}
	measured.Threshold = delay.ReportedThreshold(c.MaxDelaySeconds)
	if mayCountAsHarm(measured) {
		if harm.IsStreamed(r) {
			r.HiddenDelaySeconds = 0
		}
		r.SlowestThrottledSeconds = nil
	}
}

func mayCountAsHarm(e delay.Evidence) bool {
	const alreadyHarmed = true
	_, harmful := e.Harm(alreadyHarmed)
	return harmful
}

// OmitOutlier returns a pod's event without its measured delay if that delay rests on a few requests, and the rules
// find no harm in the pod's fleet. If Prometheus fails or does not know the pod, the exporter's verdict stands.
func (p *Poller) OmitOutlier(ctx context.Context, s event.Signal) event.Signal {
	if s.CPU == nil || !restsOnFewRequests(s.CPU) || !p.isInUnharmedFleet(ctx, s.Head) {
		return s
	}

	p.Logger.DebugContext(ctx, "Omitted a delay that is an outlier among the replicas", "namespace", s.Namespace, "pod", s.PodName)
	s.CPU = new(*s.CPU)
	s.CPU.Requests = new(*s.CPU.Requests)
	s.CPU.Requests.SlowestThrottledSeconds = nil
	s.CPU.Requests.HiddenDelaySeconds = 0

	return s
}

// restsOnFewRequests reports whether an event shows harm, and only a few delayed requests prove that harm. Other harm
// does not wait for the rules.
func restsOnFewRequests(c *event.CPU) bool {
	hasHighBound := value(c.ThrottleDelayLowerBoundSeconds) > delay.HarmfulBoundSeconds
	isSevere := delay.EvidenceOf(c).Delay().Seconds > delay.SevereSeconds
	hasManyDelayed := delay.EvidenceOf(c).HiddenSeconds > 0 && !delay.EvidenceOf(c).IsStreamed()
	if hasHighBound || isSevere || hasManyDelayed || !mayCountAsHarm(delay.EvidenceOf(c)) {
		return false
	}

	all := c.Requests.PerSecond * c.PeriodSeconds
	delayed := all * value(c.ThrottledRequestsPercent) / 100

	return delay.MayBeOutliers(delayed, all)
}

func (p *Poller) isInUnharmedFleet(ctx context.Context, pod event.Head) bool {
	of := p.recallCluster(ctx)
	if of == nil || pod.WorkloadName == "" {
		return false
	}

	s := selectSeries(*of, pod.Namespace, p.Window)
	s.grouped += fmt.Sprintf(",workload=%q", pod.WorkloadName)
	replica := s.metric("container_info", fmt.Sprintf("pod=%q,container=%q", pod.PodName, pod.ContainerName))

	limited, cancel := context.WithTimeout(ctx, outlierTimeout)
	defer cancel()
	found, err := p.Client.Query(limited, s.unharmedFleets()+" and on ("+byContainer+") "+replica, p.Now())
	if err != nil {
		p.countFailure(ctx, "outliers")
		p.warnOnError(ctx, "Failed to compare a pod's delay with the other replicas; the delay counts as harm", err)
		return false
	}

	return len(found) > 0
}
