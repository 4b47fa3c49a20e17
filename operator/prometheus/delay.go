package prometheus

import (
	"fmt"
	"math"
	"time"

	"github.com/prometheus/common/model"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

// alertDelays returns the delay that the alerts use. The callback can apply a range to a record. A delay by a
// pod-level limit also belongs to the measurements of that limit.
func (s selection) alertDelays(read func(record string) string) string {
	delays := read(s.record("harmful_delay_seconds:max5m"))
	byPodLimit := delays + " and on (" + byContainer + ") " + read(s.record("cpu_limited_by_pod:bool"))

	return "(max by (" + byContainer + ", evidence) (" + delays + ") or max by (" + byOwner + ", evidence) (" + byPodLimit + "))"
}

func (s selection) currentDelays() string {
	return s.alertDelays(func(record string) string { return record })
}

// harmfulDelay returns the query for the harm that continues.
func (s selection) harmfulDelay() query {
	otherHarm := s.record("impact:max", `harm!="past"`, fmt.Sprintf("evidence=~%q", harm.DatagramsEvidence+"|"+harm.SensitiveEvidence))

	return query{
		about:    "harmful delay",
		optional: true,
		expr:     s.currentDelays() + " or max by (" + byContainer + ", evidence) (" + otherHarm + ")",
		take: func(m *measurements, v *model.Sample) {
			m.AlertImpact = harm.Worst(m.AlertImpact, harm.OfRule(string(v.Metric["evidence"]), float64(v.Value)))
		},
	}
}

func (s selection) droppedDatagrams() string {
	return s.metric("cpu_throttle_dropped_datagrams_per_second")
}

// rareDelaysByHarm ranks the replicas with rare requests. A harmless delay gets a negative value, which keeps its order.
func (s selection) rareDelaysByHarm() string {
	delays := s.metric("requests_rare_delay_seconds")
	return "(" + delays + " unless on (" + byPod + ") " + s.metric("requests_rare_delay_harmless") + ") or on (" + byPod + ") -1 / " + delays
}

// longQueues returns the replicas' queue times that are worth a finding.
func (s selection) longQueues() string {
	queues := s.metric("cpu_throttle_queue_seconds")
	return fmt.Sprintf("(%s > %g or %[1]s > on (%[3]s) group_left () %s)", queues, delay.HarmfulSeconds, byPod, s.thresholds())
}

// thresholds returns the seconds by which the exporters judge the delays of their replicas.
func (s selection) thresholds() string {
	return "max by (" + byPod + ") (" + s.metric("max_delay_seconds") + ")"
}

func (s selection) saturatedReplicas() string { return "(" + s.metric("cpu_saturated") + " == 1)" }

// queuedWork returns the query for the containers in which a replica is saturated, or its work keeps queuing.
func (s selection) queuedWork() query {
	queues := fmt.Sprintf("%s > %g", s.record("cpu_throttle_queue_seconds:max"), delay.HarmfulSeconds)

	return query{
		about:    "queue time",
		optional: true,
		expr:     "max by (" + byContainer + ", evidence) (" + queues + " or " + s.record("impact:max", `evidence=~"saturated|queued"`, `harm="none"`) + ")",
		take: func(m *measurements, v *model.Sample) {
			m.keepsQueuing = true
			if v.Metric["evidence"] == "saturated" {
				m.hasSaturatedReplica = true
			}
		},
	}
}

// delayInLastDay returns a cheap query for the containers that need the query of pastDelay.
func (s selection) delayInLastDay() query {
	return query{
		about: "past delay",
		expr:  s.alertDelays(func(record string) string { return "max_over_time(" + record + "[" + harm.PeakRange() + "])" }),
		take:  func(m *measurements, _ *model.Sample) { m.wasDelayed = true },
	}
}

func (m *measurements) hasOnlyPastDelay() bool {
	return m.wasDelayed && m.AlertImpact == nil && !m.isIdle()
}

// pastDelay returns the queries for the worst delay of the last day that still counts. The plugin has no
// memory, and the operator may not have been running at that time.
func (s selection) pastDelay() []query {
	// The limit is recorded every three minutes, so it must be constant for that long around a delay.
	limits := s.record("cpu_limit_cores:min") + "[9m]"
	constant := "max by (" + byContainer + ") (max_over_time(" + limits + ")) == min by (" + byContainer + ") (min_over_time(" + limits + "))"
	withLimit := " * on (" + byContainer + ") group_left (limit) count_values by (" + byContainer + `) ("limit", ` + constant + ")"
	const offset = 3 * time.Minute
	delays := s.alertDelays(func(record string) string {
		return "max_over_time(" + record + "[3m] offset " + model.Duration(offset).String() + ")"
	})
	outdated := s.supersededStarts(offset) + " or " + s.record("max_delay_raised:bool") + " @ end()"
	delays = "(" + delays + " unless on (" + byContainer + ") (" + outdated + "))"

	// Most stores can't return the time of a maximum, so the time is added to the milliseconds as a fraction.
	const maxUnixSeconds = 1e10
	stamped := fmt.Sprintf("round(1000 * %s%s) + time() / %.0f", delays, withLimit, maxUnixSeconds)

	worst := query{
		about:    "past delay",
		optional: true,
		expr:     "max_over_time((" + stamped + ")[" + harm.PeakRange() + ":3m])",
		take: func(m *measurements, v *model.Sample) {
			milliseconds, fraction := math.Modf(float64(v.Value))
			past := harm.OfRule(string(v.Metric["evidence"]), milliseconds/1000)
			if past == nil || !harm.PeakCounts(limitOf(v), value(m.CPULimitCores)) {
				return
			}

			stamp := time.Unix(int64(fraction*maxUnixSeconds), 0).UTC().Round(time.Minute)
			past.LastSeen = new(metav1.NewTime(stamp.Add(-offset)))
			m.PastImpact = harm.Worst(m.PastImpact, past)
		},
	}

	return []query{worst, s.pastQueue()}
}

// supersededStarts returns the containers that had only starting replicas at an offset, and are throttled servers at the
// end of the query. Their newer evidence replaces the delay of that start.
func (s selection) supersededStarts(offset time.Duration) string {
	replicasAt := func(ago time.Duration) string { return s.info() + " offset " + model.Duration(ago).String() }
	started := replicasAt(offset) + " and on (" + byContainer + ", pod) " + replicasAt(offset+harm.StartLasts)

	return "(" + s.record("server_delay_lower_bound_seconds:median5m") + " @ end() > 0 unless on (" + byContainer + ") (" + started + "))"
}

// pastQueue returns the query for the queue time that belongs to a past delay.
func (s selection) pastQueue() query {
	return query{
		about:    "past delay",
		optional: true,
		expr:     "max by (" + byContainer + ") (" + s.record("impact:max", `harm="past"`, `evidence="delayed_and_queued"`) + ")",
		take: func(m *measurements, v *model.Sample) {
			if m.PastImpact != nil {
				m.PastImpact = harm.WithQueue(m.PastImpact, delay.Queue{Seconds: roundedInRange(v, maxRequestSeconds)})
			}
		},
	}
}
