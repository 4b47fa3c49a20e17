package loads

import (
	"fmt"
	"os"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// TestMemory creates threads while the memory is full of page cache. If a BPF program allocated
// memory with the run queue locked, the allocation would wake kswapd. The wakeup takes the same
// lock, so the CPU would deadlock.
func TestMemory(t *testing.T) {
	e := start(t).ready(t).serve(t)
	write(t, newGroup(t, "work")+"/cgroup.procs", fmt.Sprint(os.Getpid()))
	cache := fillMemory(t)
	began, threads := time.Now(), 0
	for time.Since(began) < length() {
		cache.read(t, 4<<20)
		makeThreads(200)
		threads += 200
	}
	e.requireRunning(t)
	assert.NotZero(t, field(t, "/proc/vmstat", "pgscan_kswapd"), "memory was not full, because kswapd had nothing to do")
	report("%d threads were created in %s while the memory was full of page cache", threads, time.Since(began).Round(time.Second))
}

// makeThreads creates n threads that all exist at the same time, and then ends them.
func makeThreads(n int) {
	var all sync.WaitGroup
	hold := make(chan struct{})
	for range n {
		all.Add(1)
		go func() {
			runtime.LockOSThread() // The goroutine never unlocks, so its thread exits with it.
			all.Done()
			<-hold
		}()
	}
	all.Wait()
	close(hold)
}

// cache is a RAM disk that was never written to. Reading it fills the page cache and uses no other
// memory.
type cache struct {
	disk *os.File
	next int64
}

// fillMemory fills all memory that the kernel does not reserve.
func fillMemory(t *testing.T) *cache {
	t.Helper()
	disk, err := os.Open("/dev/ram0")
	require.NoError(t, err)
	t.Cleanup(func() { disk.Close() })
	var info unix.Sysinfo_t
	require.NoError(t, unix.Sysinfo(&info))
	c := &cache{disk: disk}
	for read := uint64(0); read < info.Freeram*uint64(info.Unit); read += 4 << 20 {
		c.read(t, 4<<20)
	}
	fmt.Println("memory is full")
	return c
}

func (c *cache) read(t *testing.T, bytes int64) {
	t.Helper()
	const step = 128 << 10 // the kernel's maximum readahead
	for range bytes / step {
		assert.NoError(t, unix.Fadvise(int(c.disk.Fd()), c.next, step, unix.FADV_WILLNEED))
		c.next = (c.next + step) % (4 << 30)
	}
}
