package kernels

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTablesHideNothing(t *testing.T) {
	results := []Result{{
		Boot: Boot{Name: "6.1", Kernel: "6.1"}, Code: "c0de",
		Attempts: []Attempt{
			{Threads: "multi", Fault: "hung: silent for 3m0s"},
			{Threads: "single", Took: 22400 * time.Millisecond, Console: Console{Release: "6.1.0-56", Passed: 9, Probes: []Probe{
				{Name: "throttle", Attached: true, Mode: "fentry", Check: "a|b", Agreement: "99.998%"},
				{Name: "throttle", Attached: true, Mode: "fentry", Check: "a|b", Agreement: "99.998%"},
			}}},
		},
	}, {
		Boot: Boot{Name: "6.1-no-btf", Kernel: "6.1", NoBTF: true, V1: true}, Code: "c0de", Problems: []string{"failed: TestX", "not attached: demand"},
		Attempts: []Attempt{{Threads: "multi", Console: Console{Probes: []Probe{{Name: "demand", Reason: "there is no kernel BTF", Check: "attach"}}}}},
	}}
	var b strings.Builder
	when := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	require.NoError(t, Markdown(&b, Emulator{7, 2}, results, when, ""))
	for i := range results {
		var again strings.Builder
		require.NoError(t, Markdown(&again, Emulator{7, 2}, results[i:i+1], when, b.String()))
		assert.Equal(t, b.String(), again.String(), "a boot that was not run again keeps its rows")
	}
	_, tables, _ := strings.Cut(b.String(), "\n| boot")
	assert.Equal(t, ` | kernel | eBPF code | cgroup | BTF | tests passed | skipped | time | emulator | result |
|---|---|---|---|---|---|---|---|---|---|
| 6.1 | 6.1.0-56 | c0de | v2 | yes | 9 | - | 22s | attempt 1 (multi-threaded): hung: silent for 3m0s; attempt 2 (single-threaded): ran | ok |
| 6.1-no-btf | - | c0de | v1 | hidden by a mount | 0 | - | 0s | multi-threaded | failed: TestX; not attached: demand |

| boot | probe | attached | compared | agreement | why not attached |
|---|---|---|---|---|---|
| 6.1 | throttle | fentry | a\|b | 99.998% |  |
| 6.1-no-btf | demand | no | attach | - | there is no kernel BTF |
`, tables)
	b.Reset()
	require.NoError(t, Text(&b, results))
	for _, said := range []string{"hung: silent for 3m0s", "not attached: demand", "99.998%"} {
		assert.Contains(t, b.String(), said)
	}
}
