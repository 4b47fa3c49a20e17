package rules_test

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

func TestEvidenceIsAboutTheWorstReplica(t *testing.T) {
	leader := busy(0.5, 1.1, 0.4)
	standby := state{limit: 0.5, periods: 10, used: 0.01}
	for name, add := range map[string]func(*story){
		"after scaling down": func(s *story) {
			s.run("leader", 0, forever, always(leader))
			for i := range 10 {
				s.run(fmt.Sprint("gone-", i), 0, 10*minute, always(leader))
			}
		},
		"a young pod": func(s *story) { s.run("leader", 12*minute, forever, always(leader)) },
		"a canary": func(s *story) {
			canary := leader
			canary.limit = 0.8
			s.run("leader", 0, forever, always(canary))
			s.run("other", 0, forever, always(standby))
		},
		"a resized pod": func(s *story) {
			s.run("leader", 0, forever, until(8*minute, busy(0.2, 1.1, 0.9), leader))
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := story{end: 22 * minute, quiet: [2]time.Duration{0, 19 * minute}}
			s.run("standby", 0, forever, always(standby))
			add(&s)

			e := s.play(t)[22].whisper.Spec.Evidence
			assert.Equal(t, "leader", e.WorstPod)
			assert.Equal(t, new(40.0), e.WorstThrottlePercentage)
			assert.Equal(t, &leader.used, e.CPUUsageCores)
			assert.Equal(t, new(int64(1)), e.AffectedReplicas)
			assert.Equal(t, new(int64(2)), e.MeasuredReplicas)
		})
	}
}

func TestAnIdleFormerLeaderIsNeitherAffectedNorWorst(t *testing.T) {
	leader := busy(0.5, 1.1, 0.4)
	standby := state{limit: 0.5, periods: 10, used: 0.01}
	saturated := busy(0.5, 1.1, 0.9)
	saturated.used = 0.5

	for name, earlier := range map[string]state{"the same load": leader, "a higher load": saturated} {
		t.Run(name, func(t *testing.T) {
			s := story{end: 22 * minute, quiet: [2]time.Duration{0, 19 * minute}}
			s.run("leader", 0, forever, always(leader))
			s.run("former", 0, forever, until(14*minute, earlier, standby))
			s.run("collects-garbage", 0, forever, always(state{limit: 0.5, periods: 0.01, throttledPeriods: 0.01, used: 0.001}))

			e := s.play(t)[22].whisper.Spec.Evidence
			assert.Equal(t, "leader", e.WorstPod)
			assert.Equal(t, new(40.0), e.WorstThrottlePercentage)
			assert.Equal(t, &leader.used, e.CPUUsageCores)
			assert.Equal(t, new(int64(1)), e.AffectedReplicas)
		})
	}
}

// Three workloads are delayed in minutes 1 to 20. One of them then gets a higher limit, and one a lower limit.
func TestThePluginReadsPastHarm(t *testing.T) {
	files, err := filepath.Glob("../../../rules/*.rules.yml")
	require.NoError(t, err)
	const stalenessMarkers = true
	s := newSimulation(t, files, stalenessMarkers)
	client := serve(t, s.engine)

	for at := time.Duration(0); at <= 40*minute; at += minute {
		for _, name := range []string{"fixed", "lowered", "unchanged"} {
			r := replica{kind: "Deployment", workload: name, pod: name, serves: true}
			if at <= 20*minute {
				r.harms = []modeledHarm{requestsDelayed}
			}
			s.scrape(r, minute)
			if at > 30*minute {
				s.increase("requests_gap_seconds_total", 30, r.labels()...)
			}
			if name == "unchanged" && r.harms != nil {
				s.set("harm_queue_seconds", 2.5, r.verdictLabels()...)
			}
			if name == "fixed" && at > 20*minute {
				s.set("cpu_limit_cores", 1.1, r.labels()...)
			}
			if name == "lowered" && at > 20*minute {
				s.set("cpu_limit_cores", 0.1, r.labels()...)
			}
		}
		s.advance(at)
	}

	young, err := client.Workloads(t.Context(), "", "shop", time.Unix(120, 0))
	require.NoError(t, err)
	assert.InDelta(t, 100, young[0].Evidence.Requests.PerSecond, 1, "the rate of a young series")

	all, err := client.Workloads(t.Context(), "", "shop", time.Unix(40*60, 0))
	require.NoError(t, err)
	require.Len(t, all, 3)
	for _, w := range all {
		assert.InDelta(t, 2*80, w.Evidence.Requests.PerSecond, 1, "half of the time is traced")

		past := w.Evidence.PastImpact
		if w.Name == "fixed" {
			assert.Nil(t, past)
			continue
		}
		require.NotNil(t, past)
		delays := map[string]harm.Delay{"lowered": {Seconds: 0.15}, "unchanged": {Seconds: 2.5, Basis: harm.Estimated}}
		assert.Equal(t, delays[w.Name], harm.DelayOf(past))

		earliest := time.Unix(18*60, 0) // The query has steps of three minutes.
		if w.Name == "lowered" {        // The limit must be constant around a delay.
			earliest = earliest.Add(-6 * minute)
		}
		assert.WithinRange(t, past.LastSeen.Time, earliest, time.Unix(21*60, 0))
	}
}
