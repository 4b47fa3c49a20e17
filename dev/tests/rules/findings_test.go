package rules_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

const (
	minute  = time.Minute
	forever = 1000 * time.Hour
)

func backlogged(limit, recommended float64) state {
	s := busy(limit, recommended, 1)
	s.backlog = true
	return s
}

// In each case, one container behaves the same way for 40 minutes. The rules record every limit that is
// too low after the start. Without events, only an own budget makes the finding a warning.
func TestSteadyContainers(t *testing.T) {
	step := backlogged(2.7, 8.8)
	step.step = true
	slowStart := func(running, share float64) func(time.Duration) state {
		starting, started := backlogged(0.2, 1.1), busy(0.2, 1.1, share)
		starting.startup, started.startup, started.running = 1.1, 1.1, running
		return until(6*minute, starting, started)
	}
	// node_exporter is scraped every 15 seconds.
	at250m := state{limit: 0.25, recommended: 0.45, periods: 9.4 / 60, throttledPeriods: 0.77 / 60, throttledSeconds: 1.1 / 2700, used: 0.003}
	at100m := state{limit: 0.1, recommended: 0.3, periods: 0.25, throttledPeriods: 0.12, throttledSeconds: 0.153 / 15, used: 0.003}
	dropping := at100m
	dropping.droppedDatagrams = 150
	for name, c := range map[string]struct {
		story           story
		state           func(time.Duration) state
		finding, reason string
		isTooLow        bool
	}{
		"throttled": {story{}, always(busy(0.2, 0.5, 0.4)), "LimitTooLow info 500m", "expected to be enough", true},
		"backlog":   {story{}, always(backlogged(0.2, 1.1)), "LimitTooLow info 1100m", "expected to be enough", true},
		"a step":    {story{}, always(step), "LimitTooLow info 8800m", limit.LargeStepReason, true},

		"only the margin of one core is missing":  {state: always(busy(1, 1.1, 0.05))},
		"only the margin of two cores is missing": {state: always(backlogged(2, 2.1))},
		"within the budget":                       {state: always(busy(0.6, 1.1, 0.009))},

		"node_exporter at 250m":               {state: always(at250m)},
		"node_exporter at 250m without rules": {story: story{noRules: true}, state: always(at250m)},
		"node_exporter at 100m":               {story{}, always(at100m), "LimitTooLow info 300m", "", true},
		"node_exporter at 100m without rules": {story{noRules: true}, always(at100m), "LimitTooLow info 300m", "", true},
		"the same load drops datagrams":       {story{}, always(dropping), "LimitTooLow info 300m", "", true},
		"node_exporter with a strict budget":  {story{budget: "0.001"}, always(at250m), "LimitTooLow warning 450m", "", true},

		"the budget is off": {story: story{budget: "off"}, state: always(backlogged(0.2, 1.1))},
		"within a budget":   {story: story{budget: "0.05"}, state: always(busy(0.2, 0.5, 0.04))},
		"above that budget": {story{budget: "0.05"}, always(busy(0.2, 0.5, 0.06)), "LimitTooLow warning 500m", "at most 5%", true},

		"only the start is throttled":       {story{}, slowStart(0.2, 0), "LimitTooLow info 1100m", "speeds up only the start", false},
		"throttled after the start as well": {story{}, slowStart(0.5, 0.3), "LimitTooLow info 1100m", "the running container needs only 500m", true},
	} {
		t.Run(name, func(t *testing.T) {
			s := c.story
			s.end, s.quiet = 40*minute, [2]time.Duration{20 * minute, 38 * minute}
			s.run("web-0", 0, forever, c.state)
			l := s.play(t)
			assert.Equal(t, c.isTooLow, l[40].isTooLow)
			assert.Equal(t, c.isTooLow, l.wasTooLow())
			if c.finding == "" {
				l.holds(t, 0, 40, "")
				return
			}
			l.holds(t, 20, 40, c.finding)
			require.NotNil(t, l[9].whisper, "the finding comes within minutes")
			r := l[40].advice()
			assert.Contains(t, r.Reason, c.reason)
			if !s.noRules {
				assert.Equal(t, r.SuggestedValue, limit.Format(l[40].recorded))
			}
			if !c.isTooLow && !s.noRules {
				for at, m := range l {
					assert.True(t, m.whisper == nil || m.whisper.Spec.Severity == "info", "minute %d: %s", at, m)
				}
			}
		})
	}
}

func TestRestartsWithinTheStartMakeTheLimitTooLow(t *testing.T) {
	s, starting := story{end: 40 * minute}, busy(0.2, 1.1, 0.7)
	starting.startup = 1.1
	for at := time.Duration(0); at < s.end; at += 90 * time.Second {
		s.run("web-0", at, at+90*time.Second, always(starting))
	}
	l := s.play(t)
	l.holds(t, 6, 40, "LimitTooLow info 1100m")
}

// The limit changes at minute 20. Within two minutes, the finding must show the new limit.
func TestANewLimit(t *testing.T) {
	const oldLimit, recommended = 0.2, 1.1
	const changeAt = 20*minute + 5*time.Second

	for name, c := range map[string]struct {
		newLimit         float64
		throttledPercent float64 // at the new limit
		wantFinding      string
	}{
		"as recommended":     {newLimit: recommended, throttledPercent: 0.4, wantFinding: "Resolved"},
		"without the margin": {newLimit: 1, throttledPercent: 3.6, wantFinding: "Resolved"},
		"still too low":      {newLimit: 0.5, throttledPercent: 30, wantFinding: "LimitTooLow info 1100m"},
	} {
		for _, inPlace := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, in place %t", name, inPlace), func(t *testing.T) {
				before := backlogged(oldLimit, recommended)
				after := busy(c.newLimit, recommended, c.throttledPercent/100)

				s := story{end: 50 * minute}
				if inPlace {
					s.run("web-0", 0, forever, until(changeAt, before, after))
				} else {
					s.run("web-0", 0, changeAt, always(before))
					s.run("web-1", changeAt-20*time.Second, forever, always(after))
				}

				minutes := s.play(t)
				minutes.holds(t, 8, 20, "LimitTooLow info 1100m")

				soon := minutes[22].whisper.Status
				require.Len(t, soon.Changes, 1)
				assert.Equal(t, limit.Format(c.newLimit), soon.Columns.Limit)

				if c.wantFinding == "Resolved" {
					minutes.holds(t, 22, 50, c.wantFinding)
					assert.False(t, minutes[50].isTooLow)
					return
				}

				// A limit that is still too low never resolves the finding.
				for at := 21; at < 35; at++ {
					assert.Equal(t, v1alpha1.Active, minutes[at].whisper.Status.Phase, "minute %d", at)
				}
				minutes.holds(t, 35, 50, c.wantFinding)
			})
		}
	}
}

// As in the tutorial, the fix comes minutes after the installation, before the rules have recorded anything.
// The new pod's need is not known yet, and the old pod's backlog says nothing about the new limit.
func TestAnEarlyFixLeavesNoBacklog(t *testing.T) {
	const changeAt = 4*minute + 5*time.Second

	s := story{end: 15 * minute, noRules: true}
	s.run("web-0", 0, changeAt, always(backlogged(0.25, 1)))
	s.run("web-1", changeAt-20*time.Second, forever, always(busy(1, 0, 0)))

	minutes := s.play(t)
	minutes.holds(t, 4, 4, "LimitTooLow info 1000m")
	minutes.holds(t, 6, 15, "Resolved")
}

// After a throttled boot, the exporter recommends the current limit, which prevents a lower one.
func TestAThrottledBootAfterAFix(t *testing.T) {
	running := busy(0.55, 0.55, 0)
	running.startup = 0.55
	running.running = 0.3

	s := story{end: 60 * minute}
	s.run("web-0", 0, 20*minute, always(busy(0.15, 0.55, 0.4)))
	s.run("web-1", 20*minute, 40*minute, until(limit.Boot, busy(0.55, 0, 1), running))
	s.run("web-2", 40*minute, forever, until(limit.Boot, busy(0.55, 0, 1), running))

	l := s.play(t)
	assert.Equal(t, v1alpha1.Active, l[19].whisper.Status.Phase)
	l.holds(t, 22, 60, "Resolved")
	assert.False(t, l[45].isTooLow)
}

func TestARemovedLimit(t *testing.T) {
	s := story{end: 40 * minute}
	s.run("web-0", 0, 20*minute, always(busy(0.2, 0.5, 0.4)))
	s.run("web-1", 20*minute, 30*minute, always(state{used: 0.1}))
	l := s.play(t)
	l.holds(t, 23, 40, "Resolved")
	changes := l[40].whisper.Status.Changes
	require.Len(t, changes, 1)
	assert.Contains(t, workload.Summary(changes[0]), "the CPU limit of 200m was removed")
}

func TestWorkloadsThatRunEveryTenMinutes(t *testing.T) {
	for _, kind := range []string{"CronJob", "Deployment"} {
		for _, length := range []time.Duration{100 * time.Second, 20 * time.Second} {
			t.Run(fmt.Sprint(kind, " for ", length), func(t *testing.T) {
				s := story{kind: kind, end: 40 * minute}
				for at := 65 * time.Second; at < s.end; at += 10 * minute {
					s.run(fmt.Sprintf("web-%.0f", at.Seconds()), at, at+length, always(busy(0.2, 1.2, 0.4)))
				}
				l := s.play(t)
				l.holds(t, 6, 40, "LimitTooLow info 1200m")
				assert.Empty(t, l[40].whisper.Status.Changes)
				for at := 22; at <= 40 && kind == "CronJob"; at++ { // The rules can't tell an idle Deployment from a fixed one.
					require.True(t, l[at].isTooLow, "minute %d", at)
				}
			})
		}
	}
}

// A CronJob runs for 20 minutes, and runs again four hours after the start. Its template changes
// after three hours.
func TestAFindingLastsBetweenRuns(t *testing.T) {
	for name, c := range map[string]struct {
		second  state
		finding string
	}{
		"as recommended": {busy(1.1, 1.1, 0), "Resolved"},
		"still too low":  {backlogged(0.5, 1.1), "LimitTooLow info 1100m"},
	} {
		t.Run(name, func(t *testing.T) {
			s := story{kind: "CronJob", scrape: 30 * time.Second, end: 270 * minute, quiet: [2]time.Duration{30 * minute, 170 * minute}, template: func(at time.Duration) workload.Template {
				if at < 3*time.Hour {
					return workload.Template{CPULimitCores: new(0.2)}
				}
				return workload.Template{CPULimitCores: &c.second.limit}
			}}
			s.run("web-0", 0, 20*minute, always(backlogged(0.2, 1.1)))
			s.run("web-1", 240*minute, 260*minute, always(c.second))
			l := s.play(t)
			l.holds(t, 8, 179, "LimitTooLow info 1100m")
			assert.Equal(t, l[178].queries, l[179].queries)
			assert.LessOrEqual(t, l[179].queries, 21, "details are not read again between runs")
			assert.Equal(t, limit.Format(c.second.limit), l[187].whisper.Status.Columns.Limit)
			if c.finding == "Resolved" {
				l.holds(t, 187, 270, c.finding)
			}
			for at := 187; at <= 270; at++ {
				assert.Equal(t, l[187].whisper.Status.Phase, l[at].whisper.Status.Phase, "minute %d", at)
			}
			assert.Equal(t, c.finding, l[270].String())
			changes := l[270].whisper.Status.Changes
			require.Len(t, changes, 1)
		})
	}
}

// A container with a backlog gets a limit of 1100m after two hours, and then needs only 300m. A day
// later, 300m is the recommendation.
func TestADayAtTheLimitShowsTheNeed(t *testing.T) {
	const change, day = 2 * time.Hour, 24 * time.Hour
	before, fresh, held := backlogged(0.2, 1.1), busy(1.1, 0.3, 0), busy(1.1, 1.1, 0)
	before.step, held.step, held.running = true, true, 0.3
	resized := func(heldFor time.Duration) func(*story) {
		return func(s *story) {
			s.run("web-0", 0, forever, func(age time.Duration) state {
				return until(change, before, until(change+heldFor, held, fresh)(age))(age)
			})
		}
	}
	for name, add := range map[string]func(*story){
		"rollout": func(s *story) {
			s.run("web-0", 0, change, always(before))
			s.run("web-1", change, forever, always(fresh))
		},
		"in place":                            resized(day),
		"in place, and the exporter restarts": resized(day / 2),
	} {
		t.Run(name, func(t *testing.T) {
			s := story{scrape: minute, poll: 3 * minute, end: change + day + 2*time.Hour, quiet: [2]time.Duration{change + 15*minute, change + day - 15*minute}}
			add(&s)
			l := s.play(t)
			proved := int((change + day).Minutes())
			l.holds(t, 126, proved-6, "Resolved")
			assert.InDelta(t, 1.1, l[proved-6].recorded, 1e-9)
			assert.InDelta(t, 0.3, l[proved+6].recorded, 1e-9)
			l.holds(t, proved+9, proved+120, "Resolved") // A day is too short to recommend a lower limit.
			assert.False(t, l[proved+120].isTooLow)
		})
	}
}

func TestEvidenceAgainstLowering(t *testing.T) {
	const of = `{namespace="shop",pod="web-0",container="app",instance="node-1"`
	s := story{end: 130 * minute, quiet: [2]time.Duration{0, 125 * minute}, more: "  kernel_gossip_node_cpus{instance=\"node-1\"} 16x520\n" +
		"  kernel_gossip_cpu_wait_by_seconds_total" + of + `,by_pod="other"} 0+15x520` + "\n" +
		"  kernel_gossip_memory_events_total" + of + `,event="max"} 0x10 3x10 stale` + "\n" +
		"  kernel_gossip_memory_events_total" + of + `,event="high"} 9x520` + "\n"}
	s.run("web-0", 0, forever, always(busy(6, 9, 0.4)))
	w := s.play(t)[130].whisper
	assert.Equal(t, new(25.0), w.Spec.Evidence.CPUWaitPercentage)
	assert.Equal(t, new(int64(3)), w.Spec.Evidence.MemoryLimitHits)
	assert.Equal(t, new(int64(16)), w.Spec.Evidence.NodeCPUs)
	assert.Equal(t, "increase_cpu_limits", w.Status.Recommendations[0].Action)
}
