package dashboards_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/modeled"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

const (
	ms = time.Millisecond

	harmfulDelay = "workload:kernel_gossip_harmful_delay_seconds:max5m"
	// Rare harm is not present in every minute.
	recentDelay   = "max_over_time(" + harmfulDelay + "[5m])"
	warnedMinutes = `count_over_time(ALERTS{alertname="KernelGossipCPULimitHarmful",alertstate="firing"}[1h])`
)

func traffic(perSecond, slowShare float64, delay time.Duration) modeled.Load {
	return modeled.Load{PerSecond: perSecond, SlowShare: slowShare, Delay: delay}
}

func steady(count int, l modeled.Load) replicas {
	return replicas{count: count, phases: []phase{{Load: l}}}
}

func changing(phases ...phase) replicas { return replicas{count: 1, phases: phases} }

func hardCases() map[string][]replicas {
	calm := traffic(20, 0, 0)
	slow := traffic(20, 0.05, 300*ms)
	slight := modeled.Load{PerSecond: 20, SlowShare: 0.05, Delay: 42 * ms, Interval: 20 * ms}
	slowAPI := modeled.Load{PerSecond: 1, Base: 2 * time.Second, SlowShare: 0.1, Delay: 40 * ms}
	sampled := modeled.Load{PerSecond: 0.7, SlowShare: 1, Delay: 300 * ms, ProbeRuns: 1e6}
	saturated := modeled.Load{PerSecond: 200, SlowShare: 0.5, Delay: 72 * ms, Saturated: true}

	var rollouts []replicas
	for minute := 0; minute < fleetMinutes; minute += 10 {
		rollouts = append(rollouts, replicas{count: 1, from: minute, until: minute + 10, phases: []phase{{Load: slow}}})
	}
	withBadMinute := func(usual modeled.Load) replicas {
		bad := usual
		bad.Delay = 1500 * ms
		return changing(phase{Load: usual}, phase{from: 10, Load: bad}, phase{from: 11, Load: usual})
	}
	resized := func(l modeled.Load, quota time.Duration) replicas {
		l.Quota = quota
		return changing(phase{Load: slow}, phase{from: 31, Load: l})
	}

	return map[string][]replicas{
		"calm":               {steady(1, calm)},
		"steady":             {steady(2, slow)},
		"grpc":               {steady(1, modeled.Load{PerSecond: 20, SlowShare: 0.05, Delay: 300 * ms, GRPC: true})},
		"gateway":            {steady(1, modeled.Load{PerSecond: 20, Base: 800 * ms, SlowShare: 0.05, Delay: 80 * ms})},
		"bursts":             {changing(phase{Load: traffic(20, 1, 300*ms), burstEvery: 4})},
		"one-burst":          {changing(phase{Load: traffic(20, 1, 300*ms), burstEvery: fleetMinutes})},
		"webhook":            {steady(1, traffic(0.05, 1, 800*ms))},
		"timeouts":           {steady(1, traffic(0.03, 1, 7*time.Second))},
		"hot-replica":        {steady(1, traffic(20, 0.02, 400*ms)), steady(9, calm)},
		"hot-quiet":          {steady(1, traffic(1, 0.05, 100*ms)), steady(9, traffic(1, 0, 0))},
		"hot-slow-api":       {steady(1, modeled.Load{PerSecond: 20, Base: 400 * ms, SlowShare: 0.02, Delay: 400 * ms}), steady(9, modeled.Load{PerSecond: 20, Base: 400 * ms})},
		"fading":             {changing(phase{Load: traffic(20, 0.05, 80*ms)}, phase{from: 6, Load: slight})},
		"bad-minute":         {withBadMinute(slight)},
		"bad-minute-api":     {withBadMinute(slowAPI)},
		"resized-too-little": {resized(slow, 25*ms)},
		"fixed":              {resized(calm, 110*ms)},
		"saturated-peak":     {changing(phase{Load: saturated}, phase{from: 20, Load: traffic(200, 0, 0)})},
		"saturated-worker":   {steady(1, modeled.Load{Saturated: true})},
		"rollouts":           rollouts,
		"restart":            {changing(phase{Load: slow}, phase{from: 31, Load: slow, restartsExporter: true})},
		"restart-sampled":    {changing(phase{Load: sampled}, phase{from: 31, Load: sampled, restartsExporter: true})},
		"many-harmed":        {steady(30, traffic(1, 0.003, 500*ms))},
		"many-tiny":          {steady(20, traffic(0.1, 0.3, 300*ms))}, // No replica gets enough requests to be a server.
	}
}

// assertModeledDelays compares the harmful delays with the time that the model adds to the slowest requests.
func assertModeledDelays(t *testing.T, recorded map[string]float64, minute int) {
	t.Helper()
	between := func(from, until int, seconds float64) float64 {
		if minute < from || minute > until {
			return 0
		}
		return seconds
	}
	want := map[string]float64{
		"steady": 0.3, "bursts": 0.3, "hot-replica": 0.4, "hot-quiet": 0.1, "hot-slow-api": 0.4, "rollouts": 0.3, "timeouts": 7,
		"resized-too-little": 0.3, "restart": 0.3, "restart-sampled": 0.3, "upgrade": 0.3,
		"grpc":        0.3, // estimated
		"many-harmed": 0.5,
		"fixed":       between(0, 35, 0.3),
		// recentDelay keeps a value for five minutes. The exporter's lower thresholds can prolong a slight delay.
		"saturated-peak": between(0, 25, 0.072),
		"bad-minute":     between(11, 16, 1.5) + between(17, 22, 0.042),
		"bad-minute-api": between(11, 15, 1.5),
		"fading":         between(0, 14, 0.08) + between(15, 17, 0.042),
	}

	// In these minutes, the window may have too few slow requests for the whole delay.
	mayBeLower := map[string]bool{
		"bad-minute":      minute == 11 || minute == 16,
		"bad-minute-api":  true,
		"restart-sampled": minute == 32,
	}

	for name := range hardCases() {
		lowest := 0.75 * want[name]
		switch {
		case mayBeLower[name]:
			lowest = 0
		case name == "many-harmed": // The slowest 1% of a replica are three requests, of which one to three are slow.
			lowest /= 3
		}

		got := recorded[name]
		assert.True(t, got >= lowest && got <= 1.25*want[name], "the record of %s in minute %d is %g, but the model adds %g", name, minute, got, want[name])
	}
}

// assertSameHarm allows two delays to differ by 25%, because a finding is not rewritten for a smaller change. A finding
// can also lag behind a falling delay, so its upper bound is the recent delay.
func assertSameHarm(t *testing.T, row finding, recentSeconds float64, listed *v1alpha1.Impact, where string) {
	t.Helper()
	where = fmt.Sprintf("%s: the list has %q, and the Overview has %+v", where, harm.Cell(listed), row)

	if row.workload != "fixed" { // The Overview keeps the peak at the earlier limit.
		assert.Equal(t, harm.IsHarm(listed), row.peak > 0, where)
	}
	if row.now > 0 {
		assert.True(t, harm.Continues(listed), where)
	}
	if harm.Continues(listed) {
		lowest := 0.8 * row.latency
		if row.workload == "many-harmed" { // The worst replica changes every minute, and has one to three slow requests.
			lowest /= 3
		}

		assert.GreaterOrEqual(t, harm.DelayOf(listed).Seconds, lowest, where)
		assert.LessOrEqual(t, harm.DelayOf(listed).Seconds, 1.25*recentSeconds, where)
	}
}

func TestAllViewsAgreeAboutAFleet(t *testing.T) {
	if testing.Short() {
		t.Skip("samples 100 replicas for an hour")
	}
	f := recordFleet(t, 1, hardCases())
	f.play(ruleFiles(t))

	for minute := 1; minute <= fleetMinutes; minute++ {
		list := f.runOperator(minute)
		if minute < 10 { // A quiet replica needs some minutes to show more than outliers.
			continue
		}

		recent := f.query(recentDelay, minute)
		assertModeledDelays(t, recent, minute)
		if minute%5 != 0 {
			continue
		}

		overview := map[string]finding{}
		_, rows := readOverview(t, f.player, atMinute(minute))
		for _, row := range rows {
			overview[row.workload] = row
		}
		for name := range hardCases() {
			assertSameHarm(t, overview[name], recent[name], list[name], fmt.Sprintf("%s in minute %d", name, minute))
		}
		assert.Equal(t, "rare requests +800ms", harm.Cell(list["webhook"]), minute)
		assert.Equal(t, "rare requests +300ms", harm.Cell(list["many-tiny"]), minute)
		assert.False(t, harm.Matters(list["one-burst"]), minute)
	}

	// The bursts do harm in fewer than 15 minutes of the hour, but those minutes are severe.
	harmed := []string{
		"steady", "grpc", "hot-replica", "hot-quiet", "hot-slow-api", "resized-too-little", "fixed", "saturated-peak",
		"rollouts", "restart", "restart-sampled", "many-harmed", "timeouts", "bursts",
	}
	assert.ElementsMatch(t, harmed, slices.Collect(maps.Keys(f.query(warnedMinutes, fleetMinutes))))
}

// The throttling alone keeps this pod's finding active.
func TestHarmInAFindingEndsWithTheVerdict(t *testing.T) {
	slight := modeled.Load{PerSecond: 20, SlowShare: 0.5, Delay: 42 * ms, Interval: 20 * ms}
	bad := slight
	bad.Delay = 1500 * ms
	f := recordFleet(t, 1, map[string][]replicas{"web": {changing(phase{Load: slight}, phase{from: 10, Load: bad}, phase{from: 11, Load: slight})}})
	f.play(ruleFiles(t))

	for minute := 1; minute <= fleetMinutes; minute++ {
		listed := harm.Cell(f.runOperator(minute)["web"])
		if minute >= 20 {
			require.Equal(t, "latency +1.5s (past)", listed, "minute %d", minute)
		}
	}
}

// When pooled, the slowest 1% of these requests lose 20 ms. One delayed request is 67 ms for its replica.
func TestOutliersInAFleetAreNoHarm(t *testing.T) {
	for seed := range uint64(10) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			if testing.Short() && seed > 0 {
				t.Skip("One seed is enough for a short run.")
			}
			t.Parallel()

			f := recordFleet(t, seed, map[string][]replicas{"web": {steady(30, traffic(1, 0.001, 200*ms))}})
			require.NotEmpty(t, f.events, "single exporters see harm")
			f.play(ruleFiles(t))

			for minute := 1; minute <= fleetMinutes; minute++ {
				require.Empty(t, askOverview(t, f.player, findingsTable, "Now", atMinute(minute)), "the Overview in minute %d", minute)
				require.False(t, harm.IsHarm(f.runOperator(minute)["web"]), "the list in minute %d", minute)
			}
			assert.Empty(t, f.query(warnedMinutes, fleetMinutes))
		})
	}
}

// Each burst after the first is one minute of harm, which a scrape in every minute must see.
func TestBurstsAreHarmAlthoughNoWindowHasTwo(t *testing.T) {
	f := recordFleet(t, 1, map[string][]replicas{"web": {changing(phase{Load: traffic(20, 1, 300*ms), burstEvery: 7})}})
	f.play(ruleFiles(t))

	assert.Equal(t, map[string]float64{"web": 8}, f.query("count_over_time("+harmfulDelay+"[1h])", fleetMinutes))
	firstHarm := slices.IndexFunc(f.events, func(e event.Event) bool { return e.About().ShowsHarm() })
	require.GreaterOrEqual(t, firstHarm, 0)
	assert.True(t, f.events[firstHarm].About().Timestamp.After(atMinute(8)), "the first burst is no harm")
}

// The usual delay is below the threshold, and must not prolong the bad minute.
func TestABadMinuteWarnsNobody(t *testing.T) {
	f := recordFleet(t, 1, map[string][]replicas{"web": hardCases()["bad-minute"]})
	f.play(ruleFiles(t))

	assert.Greater(t, f.query(recentDelay, 13)["web"], 1.0)
	assert.Empty(t, f.query(warnedMinutes, fleetMinutes))
}

// Both delays are rare, and too small for the mean of 200 replicas.
func TestASevereDelayIsNoOutlier(t *testing.T) {
	f := recordFleet(t, 1, map[string][]replicas{
		"severe":  {changing(phase{Load: traffic(0.7, 1, 9*time.Second), burstEvery: 8})},
		"outlier": {changing(phase{Load: traffic(20, 0.15, 2*time.Second), burstEvery: 8})},
	})
	for _, s := range maps.Clone(f.series) {
		if s.Labels.Get("__name__") != "kernel_gossip_container_info" {
			continue
		}
		for i := range 200 {
			s.Labels = labels.NewBuilder(s.Labels).Set("pod", fmt.Sprint(s.Labels.Get("workload"), i)).Labels()
			f.series[s.Labels.String()] = s
		}
	}
	f.play([]string{"../../../rules/kernel-gossip-requests.rules.yml"})

	const minute = 10 // just after the second burst
	require.Len(t, f.query("kernel_gossip_requests_harmful_delay_seconds > 0", minute), 2)
	require.Less(t, f.query("kernel_gossip_requests_throttled_total", minute)["severe"], 9.0)
	assert.Equal(t, []string{"severe"}, slices.Collect(maps.Keys(f.query(harmfulDelay, minute))))
}
