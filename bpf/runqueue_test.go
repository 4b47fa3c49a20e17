package bpf

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/cilium/ebpf/btf"
	"github.com/cilium/ebpf/features"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Before 6.4, creating task storage while the run queue is locked can hang the machine. The probe
// detects safe kernels by their BTF. The test checks that result against the version number, which is
// reliable because Debian has not backported the fix.
func TestTaskStorageIsUsedOnlyWhereItIsSafe(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeRunqueue)
	version, err := features.LinuxVersionCode()
	require.NoError(t, err)
	want := "tp_btf+task_storage"
	if version < 6<<16|4<<8 || realtime(btf.NewCache()) {
		want = "tp_btf+thread_hash"
	}
	assert.Equal(t, want, tracer.Status()[0].Mode)
}

// A CPU's counter holds only 255 waits, so the count depends on the carries.
func TestEveryWaitIsCounted(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeRunqueue)
	g := newGroup(t)
	p := g.start(t)
	timeslices := func() (sum float64) {
		for _, file := range must(filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", p.pid))) {
			var ran, waited, times float64
			_, err := fmt.Sscan(string(must(os.ReadFile(file))), &ran, &waited, &times)
			require.NoError(t, err)
			sum += times
		}
		return sum
	}
	counted := func() float64 { return float64(new(reading(t, tracer.RunqueueWait)[g.id]).Count()) }

	p.do(t, "call 1")
	kernelBefore, before := timeslices(), counted()
	for timeslices()-kernelBefore < 4000 {
		for range 200 {
			p.do(t, "call 1")
		}
	}
	assert.InEpsilon(t, timeslices()-kernelBefore, counted()-before, 0.03)

	tracer.Forget(g.id)
	p.do(t, "call 1")
	assert.Less(t, counted(), 256.0, "a freed index begins without carries")
}

func TestMapOfThreadsHasRoomForAllThatTheKernelAllows(t *testing.T) {
	for _, c := range []struct {
		name, threadsMax, pidMax string
		want                     uint32
	}{
		{"small node", "15731\n", "4194304\n", 15731},
		{"few IDs", "192711\n", "32768\n", 32768},
		{"large node", "4123456\n", "4194304\n", mostThreads},
		{"limits that can't be read", "", "", mostThreads},
		{"a limit too low for a node", "20\n", "4194304\n", 1024},
	} {
		t.Run(c.name, func(t *testing.T) {
			procfs := t.TempDir()
			require.NoError(t, os.MkdirAll(filepath.Join(procfs, "sys/kernel"), 0o755))
			for name, value := range map[string]string{"threads-max": c.threadsMax, "pid_max": c.pidMax} {
				require.NoError(t, os.WriteFile(filepath.Join(procfs, "sys/kernel", name), []byte(value), 0o600))
			}
			assert.Equal(t, c.want, maxThreads(procfs))
		})
	}
}
