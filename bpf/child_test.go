package bpf

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// The tests run child processes (this binary again) in separate cgroups and compare the results
// with the kernel's files. They need only mounted proc, sysfs and cgroups, v1 or v2.

const (
	asChild = "KERNEL_GOSSIP_TEST_CHILD"
	// inNamespaceOf is the name of an environment variable that holds a PID. The child joins the
	// network namespace of that process.
	inNamespaceOf = "KERNEL_GOSSIP_TEST_NETNS_OF"
)

func TestMain(m *testing.M) {
	args := strings.Fields(os.Getenv(asChild))
	if len(args) == 0 {
		os.Exit(m.Run())
	}
	// A child waits for a line before it begins, so that the test can first move it into a cgroup.
	input := bufio.NewScanner(os.Stdin)
	switch args[0] {
	case "attach":
		t := Open(context.Background(), Config{Log: slog.New(slog.DiscardHandler)})
		for _, s := range t.Status() {
			fmt.Println(s.Probe, s.Attached, s.Reason)
		}
		check(t.Close())
	case "answer":
		input.Scan()
		answer(args[1:])
	case "birth":
		check(birthRole(args[1], os.Stdin, os.Stdout))
	case "duty":
		runtime.LockOSThread()
		input.Scan()
		fmt.Println(1)
		takeTurns(must(time.ParseDuration(args[1])), must(time.ParseDuration(args[2])))
	case "orders":
		if pid := os.Getenv(inNamespaceOf); pid != "" {
			runtime.LockOSThread() // commands run on this thread
			check(unix.Setns(must(unix.Open("/proc/"+pid+"/ns/net", unix.O_CLOEXEC, 0)), unix.CLONE_NEWNET))
		}
		if os.Getenv(entered) != "" {
			fmt.Println(1)
		}
		for input.Scan() && input.Text() != "stop" {
			fmt.Println(execute(strings.Fields(input.Text())))
		}
	}
}

// check ends a child process if err is not nil. The child's stack trace appears in the test's output.
func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func failsWith(err error, want unix.Errno) {
	if !errors.Is(err, want) {
		panic(fmt.Sprintf("got %v, want %v", err, want))
	}
}

// execute runs one command of a test, and returns the result.
func execute(words []string) int {
	n := func(i int) int { return must(strconv.Atoi(words[i])) }
	switch words[0] {
	case "call":
		call(n(1))
	case "timed":
		return timeCalls(uintptr(n(1)))
	case "calls": // Several threads make system calls at once.
		inThreads(n(1), func() { call(n(2)) })
	case "visit": // The child joins each listed cgroup in quick succession, and makes system calls there.
		for _, file := range words[2:] {
			check(os.WriteFile(file, []byte(strconv.Itoa(os.Getpid())), 0o644))
			call(n(1))
		}
	case "burn":
		end := time.Now().Add(must(time.ParseDuration(words[2])))
		inThreads(n(1), func() {
			for time.Now().Before(end) {
			}
		})
	case "mix":
		startMixedThreads()
	case "pingpong":
		pingpong(n(1))
	case "fetch":
		fetch(words[1], words[2], n(3))
	case "reuse":
		reuseConnection(words[1], n(2))
	case "socketpair":
		useSocketpair(n(1))
	case "datagrams":
		sendDatagrams(words[1], n(2), n(3), n(4))
	case "kill":
		check(unix.Kill(n(2), syscall.Signal(n(1))))
	case "churn", "hog":
		touch(n(1), words[0] == "churn")
	case "stress-ng":
		check(unix.Exec(must(exec.LookPath(words[0])), words, os.Environ()))
	case "enter":
		enter(unix.CLONE_NEWNS)
	case "again":
		enter(0)
	case "put":
		check(os.WriteFile(words[2], []byte(words[1]), 0o644))
	case "lossy":
		return losePercent(n(1))
	case "lost":
		return lost()
	default:
		if traffic := trafficKinds(n)[words[0]]; traffic != nil {
			traffic()
			break
		}
		action := securityKinds(words[2:])[words[0]]
		for range n(1) {
			action()
		}
	}
	return 1
}

// call calls getppid n times.
func call(n int) {
	for range n {
		_, _, _ = syscall.RawSyscall(syscall.SYS_GETPPID, 0, 0, 0)
	}
}

func inThreads(threads int, do func()) {
	var all sync.WaitGroup
	for range threads {
		all.Go(func() {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread() // Unlocking keeps the thread alive, so that its schedstat can be read.
			do()
		})
	}
	all.Wait()
}

// pingpong passes a byte back and forth between two threads through blocking pipes.
func pingpong(n int) {
	var there, back [2]int
	for _, p := range []*[2]int{&there, &back} {
		check(unix.Pipe2(p[:], unix.O_CLOEXEC))
		defer unix.Close(p[0])
		defer unix.Close(p[1])
	}
	ends := make(chan [2]int, 2)
	ends <- [2]int{there[0], back[1]}
	ends <- [2]int{back[0], there[1]}
	must(unix.Write(there[1], []byte{0}))
	inThreads(2, func() {
		own, b := <-ends, []byte{0}
		for range n {
			must(unix.Read(own[0], b))
			must(unix.Write(own[1], b))
		}
	})
}

// touch writes to n bytes of anonymous memory. If giveUp is true, it marks the pages with MADV_FREE,
// so that the kernel can reclaim them without swap or a disk.
func touch(n int, giveUp bool) {
	for range n / megabyte {
		b := must(unix.Mmap(-1, 0, megabyte, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS))
		for i := 0; i < len(b); i += 4096 {
			b[i] = 1
		}
		if giveUp {
			check(unix.Madvise(b, unix.MADV_FREE))
		}
	}
}
