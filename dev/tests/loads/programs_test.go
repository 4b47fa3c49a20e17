package loads

import (
	"bufio"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"runtime"
	"strconv"
	"sync/atomic"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// These programs are the child processes of TestHealthyNodeIsSilent. Each works once per second, at a
// fixed offset, so that the hog delays only the starved pool.
const (
	healthyOffset = 0
	hogOffset     = 490 * time.Millisecond
	starvedOffset = 500 * time.Millisecond
	hogDuration   = 40 * time.Millisecond
)

// check ends a child process if err is not nil.
func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

// readClock bypasses Go's scheduler, which could add waits that the kernel does not see.
func readClock(clock uintptr) time.Duration {
	var now unix.Timespec
	unix.RawSyscallNoError(unix.SYS_CLOCK_GETTIME, clock, uintptr(unsafe.Pointer(&now)), 0)
	return time.Duration(now.Nano())
}

func sleepUntilOffset(offset time.Duration) {
	time.Sleep(time.Second - (readClock(unix.CLOCK_MONOTONIC)-offset)%time.Second)
}

// burnCPU rarely reads the clock, because that is slow in an emulator.
func burnCPU(d time.Duration) {
	for end := readClock(unix.CLOCK_THREAD_CPUTIME_ID) + d; readClock(unix.CLOCK_THREAD_CPUTIME_ID) < end; {
		for range 5000 {
		}
	}
}

func pinToFirstCPU() { check(unix.SchedSetaffinity(0, &unix.CPUSet{1})) }

func makeRealtime(thread int, priority uint32) {
	check(unix.SchedSetAttr(thread, &unix.SchedAttr{Policy: unix.SCHED_FIFO, Priority: priority}, 0))
}

func hogCPU() {
	runtime.LockOSThread()
	pinToFirstCPU()
	makeRealtime(0, 1)

	for {
		sleepUntilOffset(hogOffset)
		burnCPU(hogDuration)
	}
}

// runPool runs a "healthy" or "starved" pool, whose threads all wake up together for a short job. For each
// line of input, it prints how many nanoseconds the threads have waited for a CPU by their own clocks.
func runPool(kind string) {
	const workers = 10
	starved := kind == "starved"
	offset := time.Duration(healthyOffset)
	if starved {
		offset = starvedOffset
	}

	// Only the workers measure their waits, so all other threads get a priority with which they hardly wait.
	runtime.GOMAXPROCS(workers + 2)
	for _, thread := range must(os.ReadDir("/proc/self/task")) {
		makeRealtime(must(strconv.Atoi(thread.Name())), 2)
	}

	var waited atomic.Int64
	var queues []int
	for i := range uint64(workers) {
		var pipe [2]int
		check(unix.Pipe(pipe[:]))
		queues = append(queues, pipe[1])
		go func() {
			runtime.LockOSThread()
			check(unix.SchedSetAttr(0, &unix.SchedAttr{Policy: unix.SCHED_NORMAL}, 0))
			if starved {
				pinToFirstCPU()
			}
			doJobs(pipe[0], rand.New(rand.NewPCG(i, 0)), &waited)
		}()
	}

	go func() {
		for input := bufio.NewScanner(os.Stdin); input.Scan(); {
			fmt.Println(waited.Load())
		}
	}()

	for {
		sleepUntilOffset(offset)
		for _, queue := range queues {
			now := readClock(unix.CLOCK_MONOTONIC)
			unix.RawSyscallNoError(unix.SYS_WRITE, uintptr(queue), uintptr(unsafe.Pointer(&now)), 8)
		}
	}
}

// doJobs reads the times at which jobs were sent. From that time until the job is done, the thread either
// runs or waits for a CPU.
func doJobs(queue int, random *rand.Rand, waited *atomic.Int64) {
	for {
		var sent time.Duration
		unix.RawSyscallNoError(unix.SYS_READ, uintptr(queue), uintptr(unsafe.Pointer(&sent)), 8)
		before := readClock(unix.CLOCK_THREAD_CPUTIME_ID)
		burnCPU(time.Duration(random.Int64N(int64(time.Millisecond))))

		ran := readClock(unix.CLOCK_THREAD_CPUTIME_ID) - before
		waited.Add(int64(readClock(unix.CLOCK_MONOTONIC) - sent - ran))
	}
}

// keepConnectionsAlive holds idle connections, on which Go sends a keepalive every 15 seconds.
func keepConnectionsAlive() {
	listener := must(net.Listen("tcp4", "127.0.0.1:0"))
	var open []net.Conn
	for range 20 {
		open = append(open, must(net.Dial("tcp4", listener.Addr().String())), must(listener.Accept()))
	}

	time.Sleep(time.Hour)
	runtime.KeepAlive(open)
}
