package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

const (
	podStartEvery = time.Minute
	// sandboxToContainer makes a start about as long as the start of a pod whose image is present.
	sandboxToContainer = 500 * time.Millisecond
)

// makeBundle creates an OCI bundle whose container exits at once.
func (b *testbed) makeBundle(ctx context.Context) (err error) {
	if b.bundle, err = os.MkdirTemp("", b.name); err != nil {
		return err
	}
	b.cleanup = append(b.cleanup, func() error { return os.RemoveAll(b.bundle) })
	cmd := exec.CommandContext(ctx, "sh", "-c", `install -D "$(command -v busybox)" rootfs/bin/true && runc spec &&
		sed -i 's/"terminal": true/"terminal": false/; s/"sh"/"true"/' config.json`)
	cmd.Dir = b.bundle
	return program.Run(cmd)
}

// startPod runs two containers with runc, as for a pod's sandbox and its application.
func (b *testbed) startPod(ctx context.Context) error {
	for i := range 2 {
		time.Sleep(time.Duration(i) * sandboxToContainer)
		b.containers++
		cmd := exec.CommandContext(ctx, "runc", "run", "--bundle", b.bundle, fmt.Sprint(b.name, "-", b.containers))
		if err := program.Run(cmd); err != nil {
			return fmt.Errorf("starting a container: %w", err)
		}
	}
	return nil
}
