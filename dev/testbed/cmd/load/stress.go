package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

// stress runs stress-ng with these arguments until it exits or the load is turned off. It ignores
// the exit code, because some scenarios make the OOM killer kill stress-ng's children on purpose.
func stress(args string, quiet *atomic.Bool) error {
	cmd := exec.Command("stress-ng", strings.Fields(args)...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("starting stress-ng: %w", err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	for !quiet.Load() {
		select {
		case err := <-ended:
			quiet.Store(true)
			return ran(err)
		case <-time.After(50 * time.Millisecond):
		}
	}
	// Signal the whole process group. A child process writes the files, and it removes them when it
	// gets the signal.
	if err := syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM); err != nil {
		return fmt.Errorf("ending stress-ng: %w", err)
	}
	return ran(<-ended)
}

// ran returns nil if the error is only a nonzero exit status of stress-ng. It returns any other
// error unchanged.
func ran(err error) error {
	if _, ended := errors.AsType[*exec.ExitError](err); err == nil || ended {
		return nil
	}
	return fmt.Errorf("running stress-ng: %w", err)
}
