package prometheus

import (
	"fmt"
	"math"
	"time"

	"github.com/prometheus/common/model"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

// This file reads the delays that the rules have recorded. They become peaks, because only events carry current harm.

// maxRequestSeconds is the highest valid duration of a request.
const maxRequestSeconds = 24 * 60 * 60

func (s selection) recordedDelays() string { return s.record("harmful_delay_seconds:max5m") }

// delayOf converts a recorded delay that was last seen at the given time. It returns nil if the value is out of range.
func delayOf(v *model.Sample, seconds float64, lastSeen time.Time) *v1alpha1.Impact {
	rounded := value(roundIfInRange(seconds, maxRequestSeconds))
	if rounded == 0 {
		return nil
	}

	found := &v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests, LastSeen: new(metav1.NewTime(lastSeen.UTC()))}
	if v.Metric["evidence"] == "work_queued" {
		found.QueueSeconds = rounded
		return found
	}

	found.DelaySeconds = rounded
	found.LowerBound = v.Metric["evidence"] == "work_delayed"
	return found
}

// unfinishedDelay returns the query for a delay that Prometheus still records. If no event reports that delay, the
// finding must not say that the harm has ended. The record lags, so an exporter must confirm it.
func (s selection) unfinishedDelay() query {
	return query{
		about:    "harmful delay",
		optional: true,
		expr:     s.recordedDelays() + " and on (" + byContainer + ") " + s.workloadMetric("requests_harmful_delay_seconds") + " > 0",
		take: func(m *measurements, v *model.Sample) {
			if found := delayOf(v, float64(v.Value), v.Timestamp.Time().Truncate(time.Second)); found != nil {
				found.SourceSilent = true
				m.PastImpact = harm.Worst(m.PastImpact, found)
			}
		},
	}
}

func isUnfinished(past *v1alpha1.Impact) bool { return past != nil && past.SourceSilent }

// delayInLastDay returns a cheap query for the containers that need the queries of pastDelay.
func (s selection) delayInLastDay() query {
	return query{
		about: "past delay",
		expr:  "max by (" + byContainer + ") (max_over_time(" + s.recordedDelays() + "[" + harm.PeakRange() + "]))",
		take:  func(m *measurements, _ *model.Sample) { m.wasDelayed = true },
	}
}

func (m *measurements) hasOnlyPastDelay() bool {
	return m.wasDelayed && m.PastImpact == nil && !m.isIdle()
}

// pastDelay returns the queries for the worst delay of the last day that still counts. The plugin has no
// memory, and the operator may not have been running at that time.
func (s selection) pastDelay() []query {
	thresholds := s.workloadMetric("max_delay_seconds")

	return []query{
		s.queryPeak(s.recordedDelays(), func(m *measurements, v *model.Sample, seconds float64, at time.Time) {
			m.PastImpact = harm.Worst(m.PastImpact, delayOf(v, seconds, at))
		}),
		{
			about:    "past delay",
			optional: true,
			expr:     fmt.Sprintf("max by (%s) (%s) or max by (%[1]s) (last_over_time(%[2]s[%s]))", byContainer, thresholds, harm.PeakRange()),
			take: func(m *measurements, v *model.Sample) {
				if !harm.IsHarm(harm.UnderThreshold(m.PastImpact, float64(v.Value))) { // The threshold was raised since.
					m.PastImpact = nil
				}
			},
		},
	}
}

// queryPeak returns the query for the highest seconds of the last day at each limit that still counts, and their time.
func (s selection) queryPeak(series string, take func(m *measurements, v *model.Sample, seconds float64, at time.Time)) query {
	const offset = 3 * time.Minute
	peaks := fmt.Sprintf("max by (%s, evidence) (max_over_time(%s[3m] offset %s))", byContainer, series, model.Duration(offset))
	peaks = "(" + peaks + " unless on (" + byContainer + ") " + s.supersededStarts(offset) + ")"

	// The limit is recorded up to three minutes late, so it must be constant for that long around a peak.
	limits := s.record("cpu_limit_cores:min") + "[9m]"
	constant := "max by (" + byContainer + ") (max_over_time(" + limits + ")) == min by (" + byContainer + ") (min_over_time(" + limits + "))"
	// In a subquery of Prometheus 2.42, "count_values by" loses one label at each step.
	withLimit := " * on (" + byContainer + `) group_left (limit) count_values without () ("limit", ` + constant + ")"

	// Most stores can't return the time of a maximum, so the time is added to the milliseconds as a fraction.
	const maxUnixSeconds = 1e10
	stamped := fmt.Sprintf("round(1000 * %s%s) + time() / %.0f", peaks, withLimit, maxUnixSeconds)

	return query{
		about:    "past delay",
		optional: true,
		expr:     "max_over_time((" + stamped + ")[" + harm.PeakRange() + ":3m])",
		take: func(m *measurements, v *model.Sample) {
			if !harm.PeakCounts(limitOf(v), value(m.CPULimitCores)) {
				return
			}

			// The peak was within the three minutes before the offset. Their start is never after the harm.
			milliseconds, fraction := math.Modf(float64(v.Value))
			stamp := time.Unix(int64(fraction*maxUnixSeconds), 0).Round(time.Minute)
			take(m, v, milliseconds/1000, stamp.Add(-2*offset))
		},
	}
}

// supersededStarts returns the containers that had only starting replicas at an offset, and are throttled at the end of
// the query. Their newer evidence replaces the delay of that start.
func (s selection) supersededStarts(offset time.Duration) string {
	replicasAt := func(ago time.Duration) string { return s.info() + " offset " + model.Duration(ago).String() }
	started := replicasAt(offset) + " and on (" + byContainer + ", pod) " + replicasAt(offset+harm.StartLasts)
	throttled := s.info() + " @ end() and on (" + byPod + ") " + s.metric("cpu_throttle_delay_lower_bound_seconds") + " @ end() > 0"

	return "(" + throttled + " unless on (" + byContainer + ") (" + started + "))"
}
