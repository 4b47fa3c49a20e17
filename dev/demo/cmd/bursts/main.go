// Command bursts runs a throttled process in the cgroup /sample until it is interrupted, so that an
// exporter has something to show. It needs root.
package main

import (
	"context"
	"errors"
	"fmt"
	"os/signal"
	"syscall"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
)

const (
	quota  = 20 * time.Millisecond
	script = `while :; do timeout 1 sh -c 'while :; do :; done'; sleep 1; done`
)

func main() { program.Main("bursts", run) }

func run(ctx context.Context) (err error) {
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGHUP) // Closing the terminal also removes the cgroup.
	defer stop()

	// In a PID namespace, the script's children end with the script.
	group, err := throttled.New("sample", quota, "unshare", "--pid", "--kill-child", "sh", "-c", script)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, group.Close()) }()

	if err := group.Prefer(); err != nil {
		return err
	}
	if err := group.Work(); err != nil {
		return err
	}

	cores := float64(quota) / float64(throttled.Period)
	fmt.Printf("A process is busy every other second in the cgroup %s, whose limit is %g cores. Press Ctrl-C to end it.\n", group.Path(), cores)
	<-ctx.Done()

	return nil
}
