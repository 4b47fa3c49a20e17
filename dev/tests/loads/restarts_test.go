package loads

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/cilium/ebpf"
	"github.com/cilium/ebpf/features"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// TestRestarts repeatedly starts the exporter and ends it with SIGTERM or SIGKILL, sometimes in the
// middle of its startup. Meanwhile, threads and pods are created and the memory is full. The
// exporter must exit promptly each time, and leave no programs or maps in the kernel.
func TestRestarts(t *testing.T) {
	if bootSetting("exporter") == "none" {
		t.Skip("there is nothing to start")
	}
	background(t, func() { makeThreads(50) })
	background(t, func() { makePod(t) })
	cache := fillMemory(t)
	background(t, func() { cache.read(t, 4<<20) })

	exitBound := chooseExitBound(t)
	programs, maps := loaded()
	rounds := 8
	if testing.Short() {
		rounds = 4
	}
	var toStart, longest time.Duration
	for round := range rounds {
		began := time.Now()
		var flags []string
		if round%3 == 2 { // Three is odd, so these hooks get both complete and interrupted startups.
			flags = append(flags, everySyscall)
		}
		e := start(t, flags...)
		if round%2 == 0 {
			e.ready(t)
			toStart = time.Since(began)
		} else { // Interrupt the startup at a different point each time.
			time.Sleep(toStart * time.Duration(round) / time.Duration(rounds))
		}
		signal := []unix.Signal{unix.SIGTERM, unix.SIGKILL}[round/2%2]
		began = time.Now()
		e.signal(signal)
		select {
		case err := <-e.ended:
			longest = max(longest, time.Since(began))
			if round%2 == 0 && signal == unix.SIGTERM {
				assert.NoError(t, err, "a clean exit in round %d", round)
			}
		case <-time.After(patience):
			require.Fail(t, "the exporter does not exit", "%s in round %d", signal, round)
		}
		assert.Less(t, time.Since(began), exitBound, "the time to exit after %s in round %d", signal, round)
		assert.Eventually(t, func() bool { p, m := loaded(); return p <= programs && m <= maps }, 5*time.Second, 100*time.Millisecond,
			"programs or maps are left after %s in round %d", signal, round)
		fmt.Println("ended", round+1, "times")
	}
	report("the exporter was started and ended %d times; the slowest exit took %s", rounds, longest.Round(10*time.Millisecond))
}

// chooseExitBound returns the time within which the exporter must exit. The chart allows 30 seconds.
func chooseExitBound(t *testing.T) time.Duration {
	var kernel unix.Utsname
	require.NoError(t, unix.Uname(&kernel))
	isRealTime := strings.Contains(unix.ByteSliceToString(kernel.Version[:]), "PREEMPT_RT")
	detachesOneByOne := features.HaveBPFLinkKprobeMulti() != nil

	switch {
	case detachesOneByOne && isRealTime: // Each hook waits for RCU Tasks grace periods, which take longer here.
		return 25 * time.Second
	case detachesOneByOne:
		return 15 * time.Second
	}
	return 10 * time.Second
}

// background calls the given function repeatedly until the test ends. It leaves most of the CPU to
// the exporter.
func background(t *testing.T, do func()) {
	stop, done := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		for {
			began := time.Now()
			do()
			select {
			case <-time.After(9 * time.Since(began)):
			case <-stop:
				return
			}
		}
	}()
	t.Cleanup(func() { close(stop); <-done })
}

// makePod creates a pod's cgroup as the kubelet does, and removes it. That makes the exporter
// attach and detach the programs that trace a pod start.
func makePod(t *testing.T) {
	pod := filepath.Join(groups, "kubepods.slice", "kubepods-pod11111111_2222_4333_8444_555555555555.slice")
	assert.NoError(t, os.MkdirAll(pod, 0o755))
	time.Sleep(200 * time.Millisecond)
	assert.NoError(t, os.Remove(pod))
}

// loaded counts the BPF programs and maps that are loaded in the kernel.
func loaded() (programs, maps int) {
	for id, err := ebpf.ProgramGetNextID(0); err == nil; id, err = ebpf.ProgramGetNextID(id) {
		programs++
	}
	for id, err := ebpf.MapGetNextID(0); err == nil; id, err = ebpf.MapGetNextID(id) {
		maps++
	}
	return programs, maps
}
