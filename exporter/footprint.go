package exporter

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// timerSlack is how late the kernel may wake a thread. Without slack, a thread of the Go runtime
// wakes every 20 µs while any goroutine runs. On a small node, those wakeups take a sixth of the
// exporter's CPU time.
const timerSlack = 2 * time.Millisecond

// reduceFootprint reduces the CPU and memory usage of the process after startup. Startup needs more
// memory than normal operation, mostly to parse the kernel's BTF.
func reduceFootprint(log *slog.Logger) {
	// Use one CPU, as node_exporter does, so that timers do not wake a second CPU.
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(1)
	}

	debug.FreeOSMemory()
	if err := evictExecutablePages(); err != nil {
		log.Debug("Failed to release unused pages of the executable", "err", err)
	}
	if _, _, errno := syscall.AllThreadsSyscall(unix.SYS_PRCTL, unix.PR_SET_TIMERSLACK, uintptr(timerSlack), 0); errno != 0 {
		log.Debug("Failed to set the timer slack", "err", errno) // the call fails in binaries built with cgo
	}
}

// By default, Go lets the garbage grow as large as the live heap. That wastes CPU time on small
// nodes and memory on typical nodes. The exporter allows savedBytes less garbage, but at least
// minGarbageBytes.
const (
	minGarbageBytes = 4 << 20
	savedBytes      = 12 << 20
)

// gcPercent returns the GOGC value for a live heap, in steps of 10 and at most 200. It allows savedBytes less
// garbage than Go's default of 100. For example, a heap of 24 MiB may have 12 MiB of garbage, which is
// GOGC=50.
func gcPercent(liveBytes uint64) int {
	const maxTenths = 20

	allowedGarbage := uint64(minGarbageBytes)
	if liveBytes > minGarbageBytes+savedBytes {
		allowedGarbage = liveBytes - savedBytes
	}

	tenthsOfHeap := (10*allowedGarbage + liveBytes) / (liveBytes + 1) // rounded up; the 1 avoids a division by 0
	return 10 * int(min(tenthsOfHeap, maxTenths))
}

// gcPacer adjusts GOGC to the size of the live heap, unless the user has set GOGC.
type gcPacer struct{ samples, percent int }

// adjustGOGC fits GOGC to the size of the live heap on every tenth call, unless the user has set GOGC.
func (p *gcPacer) adjustGOGC() {
	p.samples++
	if p.samples%10 != 0 || os.Getenv("GOGC") != "" {
		return
	}

	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	if percent := gcPercent(live[0].Value.Uint64()); percent != p.percent {
		p.percent = percent
		debug.SetGCPercent(percent)
	}
}

// evictExecutablePages evicts the pages of the executable from memory. Most of these pages were read
// ahead or were needed only at startup. The kernel reloads a page when it is used again.
func evictExecutablePages() error {
	path, err := os.Executable()
	if err != nil {
		return err
	}

	mappings, err := os.ReadFile("/proc/self/maps")
	if err != nil {
		return err
	}

	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()

	for line := range strings.Lines(string(mappings)) {
		// Example: "00400000-01a2b000 r-xp 00000000 08:01 1234 /bin/exporter".
		var from, to uintptr
		_, scanErr := fmt.Sscanf(line, "%x-%x r-", &from, &to)
		isReadOnly := scanErr == nil
		if !isReadOnly || !strings.HasSuffix(line, " "+path+"\n") {
			continue
		}

		// MADV_RANDOM turns off read-ahead, which would load the evicted pages again.
		for _, advice := range []uintptr{unix.MADV_RANDOM, unix.MADV_PAGEOUT} {
			if _, _, errno := unix.Syscall(unix.SYS_MADVISE, from, to-from, advice); errno != 0 {
				err = os.NewSyscallError("madvise", errno)
			}
		}
	}

	fadviseErr := unix.Fadvise(int(file.Fd()), 0, 0, unix.FADV_DONTNEED)
	return errors.Join(err, os.NewSyscallError("fadvise", fadviseErr))
}
