package whisper

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/record"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/threads"
	"github.com/kernel-gossip/kernel-gossip/internal/cause"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// restarting returns the samples of a container that is killed after ten minutes. Until then, it is
// throttled for a share of each second. After its restart, the container is not throttled.
func restarting(before int32, is pods.Restart, stopped func(second int) float64) func(s int) []sampler.Container {
	var sum time.Duration
	var throttled uint64
	return func(s int) []sampler.Container {
		c := cart()
		c.Limit = &cgroup.CPULimit{Quota: 10 * time.Millisecond, Period: 100 * time.Millisecond}
		c.Group.ID, c.Group.ContainerID, c.Throttling = 1, "one", &sampler.Throttling{Window: time.Minute}
		if before > 0 {
			c.Restart = &pods.Restart{Count: before, ExitCode: 1}
		}
		periods := uint64(10 * s)
		if s >= 600 {
			c.Group.ID, c.Group.ContainerID, periods = 2, "two", uint64(10*(s-600))
			c.CPU = &cgroup.CPUStat{HasUsage: true, HasBandwidth: true, Periods: periods}
		} else {
			sum += time.Duration(stopped(s) * float64(time.Second))
			if s > 0 && stopped(s) > 0 {
				throttled += 10
			}
			c.CPU = &cgroup.CPUStat{HasUsage: true, HasBandwidth: true, Periods: periods, Throttled: throttled, ThrottledTime: sum, Usage: time.Duration(s) * time.Second / 10}
		}
		if s >= 602 { // the API server reports the restart with a delay
			is := is
			is.Count, is.Lived = before+1, 10*time.Minute
			c.Restart = &is
		}
		return []sampler.Container{c}
	}
}

func always(share float64) func(int) float64 { return func(int) float64 { return share } }

func TestRestart(t *testing.T) {
	probed := pods.Restart{ExitCode: 137, Liveness: &pods.Liveness{Timeout: time.Second, Period: 10 * time.Second, Failures: 3, Grace: 30 * time.Second}}
	for name, c := range map[string]struct {
		before        int32
		stopped       func(int) float64
		late, earlier float64
	}{
		"the first one":            {0, always(0.9), 90, 90},
		"one of many":              {7, always(0.9), 90, 90},
		"since the probe failed":   {0, func(s int) float64 { return map[bool]float64{true: 0.9}[s >= 540] }, 90, 0},
		"until a deadlock":         {0, func(s int) float64 { return map[bool]float64{true: 0.9}[s < 540] }, 0, 90},
		"idle in its grace period": {0, func(s int) float64 { return map[bool]float64{true: 0.9}[s < 570] }, 90, 90},
		"only by the probe itself": {0, func(s int) float64 { return map[bool]float64{true: 0.9}[s >= 570 && s%10 == 5] }, 90, 0},
		"in one of three probes":   {0, func(s int) float64 { return map[bool]float64{true: 0.9}[s >= 592] }, 0, 0},
		"never":                    {0, always(0), 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			sent, events := observe(Config{Window: time.Minute}, 610, restarting(c.before, probed, c.stopped))
			require.Equal(t, []string{"10m2s active"}, sent, "and none from before the exporter's start")
			got := events[0].(event.ContainerRestart)
			assert.Equal(t, uint64(c.before)+1, got.Restarts)
			assert.Equal(t, new(uint64(137)), got.ExitCode)
			assert.Equal(t, new(1.0), got.ProbeTimeoutSeconds)
			assert.Equal(t, new(uint64(3)), got.ProbeFailures)
			assert.InDelta(t, c.late, *got.StoppedPercent, 4, "while the probe failed")
			assert.InDelta(t, c.earlier, *got.StoppedBeforePercent, 4, "while it still succeeded")
			assert.Equal(t, new(540.0), got.AnsweredSeconds)
			assert.Equal(t, new(0.1), got.CPULimit)
			assert.Nil(t, got.OutOfMemory)
			assert.Nil(t, got.RunqueueWaitPercent, "not measured")
		})
	}
}

// A container that uses its whole grace period may be idle during that period. The time of the
// probe failure must therefore be derived from the time of the signal.
func TestSignalTimeLocatesTheProbeFailure(t *testing.T) {
	probed := pods.Restart{ExitCode: 137, Liveness: &pods.Liveness{Timeout: time.Second, Period: 10 * time.Second, Failures: 3, Grace: 30 * time.Second}}
	for signal, at := range map[int]int{15: 570, 9: 600} {
		each := restarting(0, probed, func(s int) float64 { return map[bool]float64{true: 0.9}[s > 540 && s <= 570] })
		_, events := observe(Config{Window: time.Minute}, 610, func(s int) []sampler.Container {
			cs := each(s)
			if s >= at {
				cs[0].Killed = &sampler.Kill{Kill: bpf.Kill{Signal: signal, First: true, Comm: "runc"}, Of: 1}
			}
			return cs
		})
		require.Len(t, events, 1)
		got := events[0].(event.ContainerRestart)
		assert.InDelta(t, 90, *got.StoppedPercent, 1, "signal %d", signal)
		assert.InDelta(t, 0, *got.StoppedBeforePercent, 1, "signal %d", signal)
	}
}

func TestWhoEndedAContainer(t *testing.T) {
	killer := sampler.Neighbour{Namespace: "kube-system", Pod: "earlyoom-x", Container: "earlyoom"}
	for name, c := range map[string]struct {
		exit int32
		kill bpf.Kill
		of   cgroup.ID
		want *event.Process
	}{
		"the first process":           {0, bpf.Kill{Signal: 15, First: true, Comm: "sh", PID: 7}, 1, &event.Process{Event: "kill", Comm: "sh", PID: new(uint64(7)), Detail: killer.String()}},
		"its child, by a shell":       {137, bpf.Kill{Signal: 9, Comm: "earlyoom", PID: 7}, 1, &event.Process{Event: "kill", Comm: "earlyoom", PID: new(uint64(7)), Detail: killer.String()}},
		"another process, in between": {3, bpf.Kill{Signal: 9, Comm: "earlyoom", PID: 7}, 1, nil},
		"the container before":        {137, bpf.Kill{Signal: 9, First: true, Comm: "earlyoom", PID: 7}, 5, nil},
	} {
		t.Run(name, func(t *testing.T) {
			each := restarting(0, pods.Restart{ExitCode: c.exit}, always(0))
			_, events := observe(Config{Window: time.Minute}, 610, func(s int) []sampler.Container {
				cs := each(s)
				if s >= 600 {
					cs[0].Killed = &sampler.Kill{Kill: c.kill, Of: c.of, By: killer}
				}
				return cs
			})
			require.Len(t, events, 1)
			assert.Equal(t, c.want, events[0].(event.ContainerRestart).Process)
		})
	}
}

func TestAnEndThatTheKubeletMissed(t *testing.T) {
	sent, events := observe(Config{Window: time.Minute}, 610, restarting(0, pods.Restart{ExitCode: pods.ExitUnknown, Liveness: &pods.Liveness{Period: 10 * time.Second, Failures: 3}}, always(0.9)))
	require.Equal(t, []string{"10m2s active"}, sent)
	got := events[0].(event.ContainerRestart)
	assert.Equal(t, uint64(1), got.Restarts)
	assert.Nil(t, got.ExitCode)
	assert.InDelta(t, 90, *got.StoppedPercent, 4)
}

func TestARestartBeforeTheContainerHadItsName(t *testing.T) {
	start := time.Unix(1_800_000_000, 0)
	for after, want := range map[time.Duration]int{-time.Second: 0, time.Second: 1} {
		c := cart()
		c.Restart = &pods.Restart{Count: 1, ExitCode: 3, Ended: start.Add(after)}
		e := NewEngine(Config{Record: record.New("").Record})
		events := e.Observe(&sampler.Snapshot{Since: start, At: start.Add(3 * time.Second), Containers: []sampler.Container{c}})
		assert.Len(t, events, want, "it ended %s after the exporter's start", after)
	}
}

func TestALimitForAContainerThatEndedEarly(t *testing.T) {
	each := restarting(0, pods.Restart{ExitCode: 137}, always(0.9))
	_, events := observe(Config{Window: time.Minute}, 610, func(s int) []sampler.Container {
		cs := each(s)
		cs[0].Throttling = &sampler.Throttling{Window: 20 * time.Second, Periods: 200, Throttled: 200, ThrottledTime: 18 * time.Second}
		return cs
	})
	require.Len(t, events, 1)
	want, _ := limit.Counters{Limit: 0.1, Periods: 200, ThrottledPeriods: 200, ThrottledSeconds: 18}.Estimate(0)
	assert.Equal(t, &want.Cores, events[0].(event.ContainerRestart).RecommendedCPULimit)
	assert.GreaterOrEqual(t, want.Cores, 1.0, "one thread wants a whole CPU")
}

// between returns a function that reports 90% throttling for each second s with from < s <= to. It
// reports no throttling for other seconds.
func between(from, to int) func(int) float64 {
	return func(s int) float64 {
		if s > from && s <= to {
			return 0.9
		}
		return 0
	}
}

// reportOf returns the restart event for a container that is simulated by the function restarting.
// The last argument can edit the sample of each second.
func reportOf(t *testing.T, end pods.Restart, throttled func(int) float64, change func(s int, c *sampler.Container)) event.ContainerRestart {
	t.Helper()
	each := restarting(0, end, throttled)
	_, events := observe(Config{Window: time.Minute}, 610, func(s int) []sampler.Container {
		cs := each(s)
		cs[0].SignalsTraced = true
		change(s, &cs[0])
		return cs
	})
	require.Len(t, events, 1)
	return events[0].(event.ContainerRestart)
}

// signalAt simulates a signal that a process sends to the container's first instance.
func signalAt(second, signal int, comm string) func(int, *sampler.Container) {
	return func(s int, c *sampler.Container) {
		if s >= second {
			c.Killed = &sampler.Kill{Kill: bpf.Kill{Signal: signal, First: true, Comm: comm}, Of: 1}
		}
	}
}

func unchanged(int, *sampler.Container) {}

func defaultProbe() *pods.Probe {
	return &pods.Probe{Timeout: time.Second, Period: 10 * time.Second, Failures: 3, Grace: 30 * time.Second}
}

// A probe's run rarely begins at a sample. Each case lists the throttled periods in the seconds from one
// run to the next. The container is throttled for 90% of such a period.
func TestProbeRunBetweenTwoSamples(t *testing.T) {
	for name, c := range map[string]struct {
		periods [10]uint64
		want    float64
	}{
		"in one sample":     {[10]uint64{5: 10}, 90},
		"split evenly":      {[10]uint64{5: 5, 6: 5}, 90},
		"split unevenly":    {[10]uint64{5: 3, 6: 7}, 90},
		"a short burst":     {[10]uint64{5: 1, 6: 1}, 18},
		"a long burst":      {[10]uint64{5: 10, 6: 10}, 90},
		"steady throttling": {[10]uint64{3, 3, 3, 3, 3, 3, 3, 3, 3, 3}, 27},
	} {
		var periods uint64
		share := func(s int) float64 { return 0.09 * float64(c.periods[s%10]) }
		got := reportOf(t, pods.Restart{ExitCode: 143, Liveness: defaultProbe()}, share, func(s int, container *sampler.Container) {
			signalAt(600, 15, "runc")(s, container)
			if s < 600 {
				periods += c.periods[s%10]
				container.CPU.Throttled = periods
			}
		})
		assert.InDelta(t, c.want, *got.StoppedPercent, 1, name)
	}
}

// The probe's last run causes the kill. If the container exits at once, no sample covers that run.
func TestTheLastRunOfAProbeMayBeUnmeasured(t *testing.T) {
	inTwoRuns := func(s int) float64 { return map[bool]float64{true: 0.9}[s == 579 || s == 589] }
	end := pods.Restart{ExitCode: 143, Liveness: defaultProbe()}

	got := reportOf(t, end, inTwoRuns, signalAt(600, 15, "runc"))
	assert.InDelta(t, 90, *got.StoppedPercent, 1)

	got = reportOf(t, end, inTwoRuns, signalAt(599, 15, "runc"))
	assert.InDelta(t, 0, *got.StoppedPercent, 1, "the last run was measured, and failed without throttling")
}

// The container is throttled for one second in every ten, and its probe never passes. Only the exporter's verdict
// leads to an alert, so it must tell a throttled probe from retries without the kubelet's Events.
func TestAProbeThatTimesOutAfterTheBoot(t *testing.T) {
	for name, c := range map[string]struct {
		isExec, isCommand bool
		request           event.RequestGroup
		want              cause.OfRestart
	}{
		"a throttled request":            {request: event.RequestGroup{Count: 2, Seconds: 2.4, ThrottledSeconds: 2.2}, want: cause.CPULimit},
		"retries behind a closed port":   {want: cause.Probe},
		"retries that delay an error":    {request: event.RequestGroup{Count: 2, Seconds: 1.2, ThrottledSeconds: 1.1}, want: cause.Probe},
		"a request waits for a database": {request: event.RequestGroup{Count: 1, Seconds: 3, ThrottledSeconds: 0.9}, want: cause.Probe},
		"a throttled command":            {isExec: true, isCommand: true, want: cause.CPULimit},
		"retries beside a cheap command": {isExec: true, want: cause.Probe},
	} {
		t.Run(name, func(t *testing.T) {
			probe := &pods.Probe{Timeout: time.Second, Period: 10 * time.Second, Failures: 60, IsExec: c.isExec}
			isBurst := func(s int) bool { return s < 600 && s%10 == 5 }
			share := func(s int) float64 { return map[bool]float64{true: 0.9}[isBurst(s)] }

			var quotaUse threads.History
			var period threads.Period
			got := reportOf(t, pods.Restart{ExitCode: 143, Startup: probe}, share, func(s int, container *sampler.Container) {
				signalAt(600, 15, "runc")(s, container)
				container.QuotaUse = &quotaUse
				if !isBurst(s) {
					return
				}

				sample := bpf.ThreadSample{CPU: time.Millisecond, Periods: uint32(s / 10), ThrottledPeriods: uint32(s / 10)}
				if c.isCommand {
					sample.Entered = time.Duration(s) * time.Second
				}
				period.Add(&quotaUse, &sample, began().Add(time.Duration(s)*time.Second))
				if c.request.Count > 0 {
					container.Served = &event.RecordedRequests{TracedSeconds: 1, Measured: []event.RequestGroup{c.request}}
				}
			})

			assert.InDelta(t, 90, *got.StoppedPercent, 1)
			assert.Equal(t, c.want, cause.DiagnoseRestart(evidence.OfRestart(got)).Cause)
		})
	}
}

func TestRestartAfterAStartupProbe(t *testing.T) {
	end := pods.Restart{ExitCode: 143, Liveness: defaultProbe(), Startup: &pods.Probe{Timeout: 2 * time.Second, Period: 10 * time.Second, Failures: 60}}
	stop := signalAt(600, 15, "runc")

	got := reportOf(t, end, between(100, 600), stop)
	assert.Equal(t, new(uint64(1)), got.StartupProbe)
	assert.Equal(t, new(uint64(60)), got.ProbeFailures)
	assert.InDelta(t, 75, *got.StoppedPercent, 1, "the whole start counts, although the first runs were not throttled")
	assert.Nil(t, got.PausedBootSeconds)
	assert.Nil(t, got.AnsweredSeconds)

	got = reportOf(t, end, between(0, 500), stop)
	assert.InDelta(t, 0, *got.StoppedPercent, 1, "the container has booted, and waits for its database")

	got = reportOf(t, pods.Restart{ExitCode: 143, Startup: &pods.Probe{Timeout: time.Second, Period: 200 * time.Second, Failures: 3}}, between(0, 450), stop)
	assert.InDelta(t, 450, *got.PausedBootSeconds, 2, "every run of the probe was throttled, but the boot had ended")

	got = reportOf(t, end, between(0, 100), func(s int, c *sampler.Container) {
		stop(s, c)
		c.Lifecycle.StartupPassed = s >= 100 && s < 600
	})
	assert.Nil(t, got.StartupProbe, "it had passed")
	assert.Equal(t, new(uint64(3)), got.ProbeFailures)
	assert.InDelta(t, 0, *got.StoppedPercent, 1)
	assert.Equal(t, new(470.0), got.AnsweredSeconds)
}

// The pod's cgroup has the same limit as its only container. Which quota runs out first depends on the phase of
// their period timers.
func TestThrottlingByThePodsCgroupCounts(t *testing.T) {
	got := reportOf(t, pods.Restart{ExitCode: 143, Liveness: defaultProbe()}, always(0.9), func(_ int, c *sampler.Container) {
		c.Effective = new(*c.CPU)
		c.CPU.Throttled, c.CPU.ThrottledTime = 0, 0
	})
	assert.InDelta(t, 90, *got.StoppedPercent, 1)
}

func TestRestartWithAPreStopHook(t *testing.T) {
	for name, sleep := range map[string]time.Duration{"sleep action": 20 * time.Second, "command of unknown length": 0} {
		end := pods.Restart{Liveness: defaultProbe(), PreStop: pods.PreStop{Exists: true, Sleep: sleep}}
		got := reportOf(t, end, between(550, 580), signalAt(600, 3, "crun"))
		assert.InDelta(t, 90, *got.StoppedPercent, 1, name)
		assert.Equal(t, new(uint64(3)), got.Signal, name)
	}
	got := reportOf(t, pods.Restart{Liveness: defaultProbe(), PreStop: pods.PreStop{Exists: true}}, always(0), unchanged)
	assert.Nil(t, got.Signal, "the hook may have ended the container")
}

func TestSurvivedSignalsDoNotExplainARestart(t *testing.T) {
	for name, c := range map[string]struct {
		send func(int, *sampler.Container)
		want uint64
	}{
		"none":                        {unchanged, 0},
		"a reload a minute before":    {signalAt(540, 1, "reloader"), 0},
		"a reload just before":        {signalAt(599, 1, "reloader"), 1},
		"SIGTERM five minutes before": {signalAt(300, 15, "sh"), 0},
		"the image's stop signal":     {signalAt(580, 28, "runc"), 28},
	} {
		assert.Equal(t, &c.want, reportOf(t, pods.Restart{ExitCode: 1}, always(0), c.send).Signal, name)
	}
}

func TestWhichOOMKillEndedAContainer(t *testing.T) {
	for name, c := range map[string]struct {
		exit             int32
		killedAt, signal int // 0 means that the kill or the signal was never observed
		fatal            bool
	}{
		"at the end":                         {exit: 137, killedAt: 600, fatal: true},
		"of a child, whose parent exits":     {exit: 1, killedAt: 596, fatal: true},
		"known only to the runtime":          {exit: 137, fatal: true},
		"long before the kubelet's SIGTERM":  {exit: 143, killedAt: 100, signal: 15},
		"long before the kubelet's SIGKILL":  {exit: 137, killedAt: 100, signal: 9},
		"long before an exit":                {exit: 1, killedAt: 100},
		"at an unknown time before SIGTERM":  {exit: 0, signal: 15},
		"during the shutdown after a signal": {exit: 137, killedAt: 600, signal: 15, fatal: true},
	} {
		got := reportOf(t, pods.Restart{ExitCode: c.exit, OutOfMemory: true}, always(0), func(s int, container *sampler.Container) {
			if c.signal > 0 {
				signalAt(600, c.signal, "runc")(s, container)
			}
			if c.killedAt > 0 {
				container.Memory.OOM = &bpf.OOMKills{}
				if s >= c.killedAt {
					container.Memory.OOM.Count = 1
				}
			}
		})
		assert.Equal(t, oneIf(c.fatal), got.OutOfMemory, name)
		assert.Equal(t, oneIf(!c.fatal), got.SurvivedOOMKill, name)
	}
}

func TestAChangedDefinitionExplainsOnlyALaterEnd(t *testing.T) {
	for changedAt, want := range map[int]bool{598: true, 700: false} {
		got := reportOf(t, pods.Restart{ExitCode: 143, Liveness: defaultProbe()}, always(0), func(s int, c *sampler.Container) {
			if c.Lifecycle.Definition = "web:1"; s >= changedAt {
				c.Lifecycle.Definition = "web:2"
			}
		})
		assert.Equal(t, oneIf(want), got.DefinitionChanged, changedAt)
	}
}

func TestAContainerThatWasNeverSampledHasNoMeasurements(t *testing.T) {
	// The exporter sampled a heavily throttled container, but the restart is about an instance with another ID.
	const sampledThrottleRatio = 0.9
	restart := pods.Restart{ContainerID: "another", ExitCode: 1, Liveness: defaultProbe()}

	got := reportOf(t, restart, always(sampledThrottleRatio), unchanged)

	assert.Nil(t, got.StoppedPercent)
	assert.Nil(t, got.Signal)
	assert.Equal(t, new(uint64(restart.Liveness.Failures)), got.ProbeFailures, "the pod's spec is still known")
}

func TestAContainerWithoutALimitIsNotThrottled(t *testing.T) {
	got := reportOf(t, pods.Restart{ExitCode: 143, Liveness: defaultProbe()}, always(0), func(_ int, c *sampler.Container) { c.Limit = &cgroup.CPULimit{} })
	assert.Equal(t, new(0.0), got.StoppedPercent)
	assert.Nil(t, got.CPULimit)
}

func TestANewPodWithTheSameNameCountsItsRestartsAgain(t *testing.T) {
	sent, _ := observe(Config{Window: time.Minute}, 4, func(s int) []sampler.Container {
		c := cart()
		c.PodUID = []string{"old", "old", "new", "new"}[s]
		c.Restart = []*pods.Restart{nil, {Count: 5}, nil, {Count: 1}}[s]
		return []sampler.Container{c}
	})
	assert.Equal(t, []string{"1s active", "3s active"}, sent)
}

// With shareProcessNamespace or hostPID, the runtime kills the processes that outlive the
// container's main process.
func TestKillingLeftoverProcessesDoesNotExplainARestart(t *testing.T) {
	for name, c := range map[string]struct {
		end    pods.Restart
		signal *uint64
	}{
		"after a crash":                {end: pods.Restart{ExitCode: 1}},
		"after an OOM kill":            {end: pods.Restart{ExitCode: 137, OutOfMemory: true}},
		"at the end of a grace period": {pods.Restart{ExitCode: 137}, new(uint64(9))},
	} {
		got := reportOf(t, c.end, always(0), func(s int, container *sampler.Container) {
			container.Memory.OOM = &bpf.OOMKills{}
			if s >= 600 {
				container.Killed = &sampler.Kill{Kill: bpf.Kill{Signal: 9, Comm: "runc"}, Of: 1}
			}
			if s >= 600 && c.end.OutOfMemory {
				container.Memory.OOM.Count = 1
			}
		})
		assert.Equal(t, c.signal, got.Signal, name)
		assert.Equal(t, oneIf(c.end.OutOfMemory), got.OutOfMemory, name)
	}
}

func TestRestartReportsAGuaranteedPod(t *testing.T) {
	for class, want := range map[cgroup.QoS]*uint64{cgroup.QoSGuaranteed: new(uint64(1)), cgroup.QoSBurstable: nil} {
		each := restarting(0, pods.Restart{ExitCode: 137}, always(0.9))
		_, events := observe(Config{Window: time.Minute}, 610, func(s int) []sampler.Container {
			cs := each(s)
			cs[0].Group.QoS = class
			return cs
		})
		require.Len(t, events, 1)
		assert.Equal(t, want, events[0].(event.ContainerRestart).Guaranteed, class)
	}
}

func TestThrottledShareIgnoresTheNumberOfCPUs(t *testing.T) {
	for _, cpus := range []float64{1, 10, 64, 192} {
		// Threads on all CPUs are throttled for 20 ms of each period.
		busy := steps{{Seconds: 1, Periods: new(uint64(10)), ThrottledPeriods: new(uint64(10)), ThrottledSeconds: new(0.2 * cpus), CPUSeconds: new(0.8 * cpus)}}
		assert.InDelta(t, 20, *busy.throttledPercentAt(defaultCPUPeriod), 0.1, "busy on %v CPUs", cpus)

		// An idle container is throttled for 95 ms in each of two periods.
		burst := steps{{Seconds: 1, Periods: new(uint64(4)), ThrottledPeriods: new(uint64(2)), ThrottledSeconds: new(0.19 * cpus), CPUSeconds: new(0.01 * cpus)}}
		assert.InDelta(t, 19, *burst.throttledPercentAt(defaultCPUPeriod), 1.1, "a burst on %v CPUs", cpus)
	}
}

// An idle container waits for 0.8 s whenever it is probed, which is too little to count as starvation.
func TestTheBaselineHasWaitsThatAreAsLong(t *testing.T) {
	began := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	ended := began.Add(200 * time.Second)

	for waitsFrom, wantsBaseline := range map[int]bool{0: true, 170: false} {
		f := probeFailure{
			probe:     &pods.Probe{Timeout: time.Second, Period: 10 * time.Second, Failures: 3},
			startedAt: began, firstRunAt: began, earliestKill: ended, latestKill: ended, endedAt: ended,
		}
		for second := range 200 {
			step := event.RecordedStep{Start: began.Add(time.Duration(second) * time.Second), Seconds: 1, CPUSeconds: new(0.01), RunqueueWaitSeconds: new(0.01)}
			if second >= waitsFrom && second%10 == 5 {
				step.RunqueueWaitSeconds = new(0.8)
			}
			f.history = append(f.history, step)
		}

		var got event.ContainerRestart
		f.addMeasurements(&got)

		require.NotNil(t, got.RunqueueWaitPercent)
		assert.Equal(t, wantsBaseline, got.RunqueueWaitBeforePercent != nil)
	}
}
