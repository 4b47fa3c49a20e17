package advice

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
)

func TestMemoryStalledBelowItsLimit(t *testing.T) {
	a := adviceOnValues(event.TypeMemoryPressure, map[string]float64{
		"some_pressure_percent": 34, "full_pressure_percent": 20, "period_seconds": 60,
		"reported_memory_bytes": 61 * mebibyte, "working_set_bytes": 80 * mebibyte, "memory_limit_bytes": 100 * mebibyte,
		"refaulted_bytes": 40 * mebibyte, "oom_kills": 0, "at_own_memory_limit": 1,
	})
	assert.Equal(t, []string{
		"Memory pressure detected: stalled 34.0% of the time while reclaiming memory, because the container reached its memory limit",
		"Reported usage is 61% of the limit, but the container spent 34% of the time reclaiming memory",
		"40 MiB of pages were evicted while in use and had to be read again, in 60 s",
	}, a.Insights)
	assert.Equal(t, Warning, a.Severity)
	assert.Equal(t, new(61.0), a.ReportedPercentOfLimit)
	r := find(a, IncreaseMemoryLimits)
	require.NotNil(t, r)
	assert.Equal(t, "144Mi", r.SuggestedValue, "1.2 · (80 + 40) MiB")
	assert.Equal(t, Medium, r.Confidence)
	assert.Equal(t, "80Mi", find(a, ReviewResourceRequests).SuggestedValue)
}

func TestBackupIsNotShortOfMemory(t *testing.T) {
	for name, c := range map[string]struct {
		change  func(values map[string]float64)
		isShort bool
	}{
		"a backup":                 {func(map[string]float64) {}, false},
		"pages are read again":     {func(v map[string]float64) { v["refaulted_bytes"] = 40 * mebibyte }, true},
		"unknown refaults":         {func(v map[string]float64) { delete(v, "refaulted_bytes") }, true},
		"a large working set":      {func(v map[string]float64) { v["working_set_bytes"] = 120 * mebibyte }, true},
		"a heap of half the limit": {func(v map[string]float64) { v["working_set_bytes"] = 64 * mebibyte }, false},
		"below its limit":          {func(v map[string]float64) { delete(v, "at_own_memory_limit") }, true},
		"a full node":              {func(v map[string]float64) { v["node_short_of_memory"] = 1 }, true},
		"no limit":                 {func(v map[string]float64) { delete(v, "memory_limit_bytes") }, true},
		"an OOM kill":              {func(v map[string]float64) { v["oom_kills"] = 1 }, true},
	} {
		values := map[string]float64{
			"some_pressure_percent": 17, "period_seconds": 60, "refaulted_bytes": 70_000,
			"working_set_bytes": 3 * mebibyte, "memory_limit_bytes": 128 * mebibyte, "at_own_memory_limit": 1,
		}
		c.change(values)

		a := adviceOnValues(event.TypeMemoryPressure, values)
		assert.Equal(t, c.isShort, a.Severity != Info, name)
		assert.Equal(t, c.isShort, len(a.Recommendations) > 0, name)
	}
}

func TestMemoryKill(t *testing.T) {
	values := map[string]float64{
		"oom_kills": 1, "oom_victim_pid": 7, "oom_trigger_pid": 8, "oom_victim_rss_bytes": 99 * mebibyte, "oom_limit_bytes": 100 * mebibyte,
		"memory_limit_bytes": 100 * mebibyte, "working_set_bytes": 40 * mebibyte,
	}
	a := adviceOnValues(event.TypeMemoryPressure, values)
	assert.Equal(t, []string{"The kernel killed a process because the container reached its memory limit. The process used 99 MiB under a limit of 100 MiB (pid 7, triggered by pid 8)"}, a.Insights)
	assert.Equal(t, Critical, a.Severity)
	r := find(a, IncreaseMemoryLimits)
	require.NotNil(t, r)
	assert.Equal(t, "160Mi", r.SuggestedValue, "the limit rises by half, because the demand is unknown")
	assert.Equal(t, Low, r.Confidence)
	assert.Equal(t, "112Mi", find(a, ReviewResourceRequests).SuggestedValue, "the request covers the usage before the kill")

	child := adviceOnValues(event.TypeMemoryPressure, map[string]float64{"oom_kills": 1, "oom_victim_rss_bytes": 5 * mebibyte, "memory_limit_bytes": 128 * mebibyte, "at_own_memory_limit": 1})
	assert.Equal(t, "128Mi", find(child, ReviewResourceRequests).SuggestedValue, "the container reached its limit, however small the victim was")

	values["growth_bytes_per_hour"], values["oom_kills"] = 360*mebibyte, 3
	a = adviceOnValues(event.TypeMemoryPressure, values)
	assert.Contains(t, a.Insights[0], "killed 3 processes because the container reached its memory limit. The last process used 99 MiB")
	assert.Contains(t, a.Insights, "The working set grows steadily, by 360 MiB per hour")
	assert.NotNil(t, find(a, FindMemoryLeak))
	assert.Nil(t, find(a, IncreaseMemoryLimits), "a higher limit does not fix a leak")

	values["oom_node"] = 1
	a = adviceOnValues(event.TypeMemoryPressure, values)
	require.Len(t, a.Recommendations, 1)
	assert.Equal(t, ReviewResourceRequests, a.Recommendations[0].Action, "the container's limit is not to blame")
}

func TestMemorySeverity(t *testing.T) {
	for stalled, want := range map[float64]Severity{0: Info, 9.9: Info, 10.1: Warning, 59.9: Warning, 60: Critical, 340: Critical} {
		for _, name := range []string{"some_pressure_percent", "reclaim_stall_percent"} {
			assert.Equal(t, want, adviceOnValues(event.TypeMemoryPressure, map[string]float64{name: stalled}).Severity, "%s %g", name, stalled)
		}
	}
	both := adviceOnValues(event.TypeMemoryPressure, map[string]float64{"some_pressure_percent": 1, "reclaim_stall_percent": 90})
	assert.Equal(t, Info, both.Severity, "PSI takes precedence over the sum over threads")
}

func TestMemoryStepIsBounded(t *testing.T) {
	a := adviceOnValues(event.TypeMemoryPressure, map[string]float64{
		"some_pressure_percent": 80, "memory_limit_bytes": 100 * mebibyte, "working_set_bytes": 95 * mebibyte, "refaulted_bytes": 5 * gibibyte,
	})
	r := find(a, IncreaseMemoryLimits)
	require.NotNil(t, r)
	assert.Equal(t, "208Mi", r.SuggestedValue, "double, in steps of 16 Mi")
	assert.Equal(t, Low, r.Confidence)
}

func TestMemoryWithIncompleteEvidence(t *testing.T) {
	a := adviceOnValues(event.TypeMemoryPressure, map[string]float64{"some_pressure_percent": 20})
	r := find(a, ReviewResourceRequests)
	require.NotNil(t, r)
	assert.Empty(t, r.SuggestedValue, "no number without a limit")
	assert.Equal(t, "1088Mi", memoryQuantity(1025*mebibyte))
	assert.Equal(t, []string{"2.0 GiB", "3 MiB", "4 KiB"}, []string{formatBytes(2 * gibibyte), formatBytes(3 * mebibyte), formatBytes(4096)})
}

func TestOnlyTheContainersOwnLimitIsRaised(t *testing.T) {
	for verdict, want := range map[string]string{
		"at_own_memory_limit":    "The container needed more than its limit",
		"at_parent_memory_limit": "reached its memory limit",
		"node_short_of_memory":   "the node ran out of memory",
		"no_verdict":             "It is unknown whether",
	} {
		for _, harm := range []string{"oom_kills", "some_pressure_percent"} {
			a := adviceOnValues(event.TypeMemoryPressure, map[string]float64{
				verdict: 1, harm: 70, "working_set_bytes": 128 * mebibyte, "memory_limit_bytes": 256 * mebibyte,
			})
			assert.Equal(t, Critical, a.Severity, verdict)
			assert.Contains(t, a.Recommendations[0].Reason, want)
			assert.Equal(t, verdict == "at_own_memory_limit", find(a, IncreaseMemoryLimits) != nil, verdict)
		}
	}
}
