package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"golang.org/x/term"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// surviveHangup turns the remaining signals that would end the process into errors. The command
// then removes its temporary copy, which may hold secrets.
func surviveHangup(ctx context.Context) (context.Context, func()) {
	signals := []os.Signal{syscall.SIGQUIT, syscall.SIGABRT}
	if !signal.Ignored(syscall.SIGHUP) { // nohup
		signals = append(signals, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(ctx, signals...)
	closedPipe := make(chan os.Signal, 1)
	signal.Notify(closedPipe, syscall.SIGPIPE)
	return ctx, func() {
		signal.Stop(closedPipe)
		stop()
	}
}

// showRendering regularly prints which program is running, until the returned function is called.
// The lines stay on the screen, because they may show why a renderer hangs. A log gets a line only
// while a single run is slow.
func (f *fixOptions) showRendering() (stop func()) {
	interval, slow := 15*time.Second, 15*time.Second
	if file, ok := f.stderr.(*os.File); ok && term.IsTerminal(int(file.Fd())) {
		interval, slow = 5*time.Second, 0
	}
	done := make(chan struct{})
	var logging sync.WaitGroup
	logging.Go(func() {
		for ticks := time.Tick(interval); ; {
			select {
			case <-done:
				return
			case <-ticks:
				if status, elapsed := f.source.Progress.Status(); elapsed > slow {
					fmt.Fprintln(f.stderr, printable.Line(status))
				}
			}
		}
	})
	return func() {
		close(done)
		logging.Wait()
	}
}
