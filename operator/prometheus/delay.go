package prometheus

import (
	"fmt"

	"github.com/prometheus/common/model"

	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/impact"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// The highest valid values. The lower bound of the delay can't exceed the longest CFS period.
const (
	maxBoundSeconds      = 1
	maxRequestSeconds    = 24 * 60 * 60
	maxRequestsPerSecond = 1e9
)

// harmfulDelay returns the query for the delay that the alerts use. A delay by a pod-level limit also
// belongs to the measurements of that limit.
func (s selection) harmfulDelay() query {
	delays := s.record("harmful_delay_seconds:max5m")
	byPodLimit := delays + " and on (" + byContainer + ") " + s.record("cpu_limited_by_pod:bool")

	return query{
		about:    "harmful delay",
		optional: true,
		expr:     "max by (" + byContainer + ", evidence) (" + delays + ") or max by (" + byOwner + ", evidence) (" + byPodLimit + ")",
		take: func(m *measurements, v *model.Sample) {
			m.AlertImpact = impact.Worst(m.AlertImpact, impact.OfRule(string(v.Metric["evidence"]), float64(v.Value)))
		},
	}
}

// requestQueries returns the queries about a server's requests at its current limit.
func (s selection) requestQueries() []query {
	rates := "container:" + s.metric("requests:rate5m")
	// A container counts as a server if it gets enough requests besides health checks.
	servers := fmt.Sprintf("%s - container:%s >= %g", rates, s.metric("requests_health_checks:rate"), delay.MinRequestsPerSecond)
	// After a resize, the averages still include the earlier limit.
	resized := "container:" + s.metric("server_resized:info")
	average := func(series string) string { return "avg by (" + byContainer + ") (" + s.withWorkload(series) + ")" }

	// The rate of a series that is younger than its window is too low. The value 0 stands for an unknown rate.
	mature := rates + " and " + servers + " and " + rates + " offset " + model.Duration(delay.Window).String()
	rate := "(" + average(mature) + " or 0 * " + average(servers) + ") unless on (" + byContainer + ") " + resized

	return []query{
		{
			about: "requests",
			expr:  rate,
			take: func(m *measurements, v *model.Sample) {
				m.Requests = &v1alpha1.Requests{PerSecond: value(roundedInRange(v, maxRequestsPerSecond))}
			},
		},
		{
			about: "slowest requests",
			expr:  "max by (" + byContainer + ", spent) (" + s.record("requests_slowest_seconds:mean5m") + ")",
			take:  takeSlowest,
		},
		{
			about: "lower bound of the delay",
			expr:  "max by (" + byContainer + ") (" + s.record("server_delay_lower_bound_seconds:median5m") + ")",
			take: func(m *measurements, v *model.Sample) {
				m.ThrottleDelayLowerBoundSeconds = roundedInRange(v, maxBoundSeconds)
			},
		},
	}
}

// takeSlowest stores the duration of the slowest requests, or the part of it that they spent throttled.
// m.Requests is nil unless the earlier query "requests" found a server.
func takeSlowest(m *measurements, v *model.Sample) {
	if m.Requests == nil {
		return
	}

	switch v.Metric["spent"] {
	case "all":
		m.Requests.SlowestSeconds = roundedInRange(v, maxRequestSeconds)
	case "throttled":
		m.Requests.SlowestThrottledSeconds = roundedInRange(v, maxRequestSeconds)
	}
}
