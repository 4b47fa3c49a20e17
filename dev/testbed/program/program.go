// Package program has helpers for the commands that measure, test and demonstrate kernel-gossip. It
// runs a program on a free port, and scrapes it.
package program

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
)

const giveUp = time.Minute

// Main runs the body of a command with a context that SIGINT and SIGTERM cancel. It exits with
// status 1 if the body returns an error.
func Main(name string, run func(ctx context.Context) error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, name+":", err)
		os.Exit(1)
	}
}

// Program is a process that serves HTTP at URL until it is stopped or its parent exits.
type Program struct {
	URL string
	cmd *exec.Cmd
}

// FreeAddress returns a loopback address whose port no other process takes.
func FreeAddress() (string, error) { return nettest.ReservePort() }

// Start runs a binary on a free loopback port, and returns when the binary is ready.
func Start(ctx context.Context, binary string, args ...string) (*Program, error) {
	cmd := exec.Command(binary, append(args, "--log.level=error")...)
	cmd.Stdout, cmd.Stderr = os.Stderr, os.Stderr
	return StartCommand(ctx, cmd)
}

// StartCommand is like Start, but uses the environment and the output of cmd.
func StartCommand(ctx context.Context, cmd *exec.Cmd) (*Program, error) {
	address, err := FreeAddress()
	if err != nil {
		return nil, err
	}
	cmd.Args = append(cmd.Args, "--web.listen-address="+address)
	p := &Program{"http://" + address, cmd}
	return p, p.Start(ctx)
}

// Start starts or restarts the program, and returns when it is ready.
func (p *Program) Start(ctx context.Context) error {
	// An exec.Cmd can run only once.
	p.cmd = &exec.Cmd{Path: p.cmd.Path, Args: p.cmd.Args, Env: p.cmd.Env, Stdout: p.cmd.Stdout, Stderr: p.cmd.Stderr}
	EndWithParent(p.cmd)
	if err := p.cmd.Start(); err != nil {
		return fmt.Errorf("starting %s (make build): %w", p.cmd.Path, err)
	}
	for deadline := time.Now().Add(giveUp); time.Now().Before(deadline) && ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
		if _, err := Get(ctx, p.URL+"/-/ready"); err == nil {
			return nil
		}
	}
	p.Stop()
	return fmt.Errorf("%s is not ready", p.cmd.Path)
}

// End sends a signal, waits for the program to exit, and returns its exit error.
func (p *Program) End(signal os.Signal) error {
	return errors.Join(p.cmd.Process.Signal(signal), p.cmd.Wait())
}

// Stop terminates the program if it is running, and waits until it has exited.
func (p *Program) Stop() { _ = p.End(syscall.SIGTERM) }

// PID returns the ID of the process that was last started.
func (p *Program) PID() int { return p.cmd.Process.Pid }
