// Command load uses CPU in bursts, like a service that processes batches. During a burst, the
// kernel throttles it in nearly every period, but its 15-second average usage stays far below its
// limit. It is nearly idle between bursts, and after a signal turns the bursts off.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/traffic"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "load:", err)
		os.Exit(1)
	}
}

func run() error {
	var (
		threads   = flag.Int("threads", 2, "number of threads that work in a burst")
		busy      = flag.Duration("busy", 3*time.Second, "length of a burst")
		idle      = flag.Duration("idle", 4500*time.Millisecond, "pause between bursts")
		calm      = flag.Bool("calm", false, "never burst")
		rest      = flag.Duration("rest", 50*time.Millisecond, "pause between the short pieces of work while calm")
		between   = flag.Duration("between", 0, "time to compute between two system calls")
		shaped    = flag.String("shape", "", "run a `shape` from testbed/shape instead of bursts; a shape is the same work at every CPU limit")
		bit       = flag.Duration("work", 500*time.Microsecond, "length of the short pieces of work while calm")
		stressed  = flag.String("stress", "", "run stress-ng with these `arguments` until it exits or the load is ordered to be calm")
		network   = flag.String("network", "", "generate these `kinds` of loopback traffic instead of using CPU: calm, loss, queue, refuse, flood, netem")
		eventKind = flag.String("misbehave", "", "cause this `kind` of security event instead of using CPU: unshare, ptrace, module, mount")
		times     = flag.Int("times", 1, "how often to misbehave at the start and after each order to burst, or how many requests to send")
		once      = flag.Bool("once", false, "exit after misbehaving")
		show      = flag.String("print", "", "print this `file` and the files in the remaining arguments, and exit")
		step      = flag.Duration("step", 0, "move the machine's clock by this duration, and exit")
		address   = flag.String("serve", "", "also serve HTTP at this `address`")
		answer    = flag.Duration("answer", 0, "CPU time per response")
		url       = flag.String("request", "", "send -times requests to this `URL`, with a pause of -rest between them, and exit")
		hang      = flag.Duration("hang", 0, "stop responding to HTTP after this time, but keep running")
		wake      = flag.Duration("wake", 0, "stay calm for this long at the start")
		leak      = flag.Duration("leak", 0, "start leaking memory after this time")
		order     = flag.String("order", "", "order process 1 to be `calm` or to `burst`, and exit")
	)
	flag.Parse()
	if *show != "" {
		for _, path := range append([]string{*show}, flag.Args()...) {
			b, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			_, _ = os.Stdout.Write(b)
		}
		return nil
	}
	if *step != 0 {
		to := syscall.NsecToTimeval(time.Now().Add(*step).UnixNano())
		return os.NewSyscallError("settimeofday", syscall.Settimeofday(&to))
	}
	if *url != "" {
		return request(*url, *times, *rest)
	}
	if *order != "" {
		return send(*order)
	}
	var quiet atomic.Bool
	quiet.Store(*calm || *wake > 0)
	if *wake > 0 {
		time.AfterFunc(*wake, func() { quiet.Store(false) })
	}
	if *leak > 0 {
		time.AfterFunc(*leak, hog)
	}
	if *address != "" {
		go serve(*address, *answer, *hang)
	}
	signalled := make(chan struct{}, 1) // interrupts a pause
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT, syscall.SIGUSR1, syscall.SIGUSR2)
	go func() {
		for s := range signals {
			switch s {
			case syscall.SIGUSR1:
				quiet.Store(true)
			case syscall.SIGUSR2:
				quiet.Store(false)
			default:
				os.Exit(0)
			}
			select {
			case signalled <- struct{}{}:
			default:
			}
		}
	}()
	fmt.Println("running")
	if *eventKind != "" {
		return misbehave(*eventKind, *times, *once, signalled, quiet.Load)
	}
	if *network != "" {
		kinds, err := traffic.Parse(*network)
		if err != nil {
			return err
		}
		return traffic.Run(context.Background(), kinds, quiet.Load)
	}
	if *stressed != "" {
		if err := stress(*stressed, &quiet); err != nil {
			return err
		}
	}
	for {
		if quiet.Load() {
			// By default, the load outside of bursts works in every period, but stays far below any
			// limit.
			spin(1, time.Now().Add(*bit), *between, &quiet)
			pause(*rest, signalled)
			continue
		}
		if *shaped != "" {
			if err := work(*shaped, &quiet); err != nil {
				return err
			}
			continue
		}
		spin(*threads, time.Now().Add(*busy), *between, &quiet)
		pause(*idle, signalled)
	}
}

// pause sleeps for the given duration or until a signal arrives. It does not poll, so the kernel
// counts no CPU periods meanwhile.
func pause(d time.Duration, signalled <-chan struct{}) {
	select {
	case <-time.After(d):
	case <-signalled:
	}
}

func send(what string) error {
	switch what {
	case "calm":
		return syscall.Kill(1, syscall.SIGUSR1)
	case "burst":
		return syscall.Kill(1, syscall.SIGUSR2)
	}
	return fmt.Errorf("-order %q: want calm or burst", what)
}

// spin makes system calls on each thread until the given end time, or until the bursts are turned
// off.
func spin(threads int, end time.Time, between time.Duration, quiet *atomic.Bool) {
	was := quiet.Load()
	var group sync.WaitGroup
	for range threads {
		group.Go(func() {
			for time.Now().Before(end) && quiet.Load() == was {
				syscall.Getppid()
				if between > 0 {
					compute(between)
				}
			}
		})
	}
	group.Wait()
}

func compute(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); {
		continue
	}
}
