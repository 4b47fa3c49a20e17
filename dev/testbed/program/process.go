package program

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"
)

// Process is a child process that can be stopped, killed and started again. Its output goes to its
// own log file.
type Process struct {
	Name string
	Log  string
	// Mounts gives the process its own mount namespace, with shared mounts.
	Mounts bool
	path   string
	args   []string
	env    []string
	cmd    *exec.Cmd
	done   chan struct{}
}

// NewProcess returns a Process whose output goes to NAME.log in the given log directory.
func NewProcess(logs, name, path string, env []string, args ...string) *Process {
	return &Process{Name: name, Log: filepath.Join(logs, name+".log"), path: path, args: args, env: env}
}

// Tail returns the end of a log, for use in an error message.
func Tail(log string) string {
	const most = 2000
	content, err := os.ReadFile(log)
	if err != nil || len(content) == 0 {
		return ""
	}
	return fmt.Sprintf("\n--- end of %s ---\n%s", log, content[max(0, len(content)-most):])
}

// Start starts the process.
func (p *Process) Start() error {
	out, err := os.OpenFile(p.Log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer out.Close()
	p.cmd = exec.Command(p.path, p.args...)
	p.cmd.Env = append(os.Environ(), p.env...)
	p.cmd.Stdout, p.cmd.Stderr = out, out
	EndWithParent(p.cmd)
	if p.Mounts {
		ownMounts(p.cmd)
	}
	if err := p.cmd.Start(); err != nil {
		return fmt.Errorf("start %s: %w", p.Name, err)
	}
	p.done = make(chan struct{})
	go func(cmd *exec.Cmd, done chan struct{}) { _ = cmd.Wait(); close(done) }(p.cmd, p.done)
	return nil
}

// Signal sends a signal to the process.
func (p *Process) Signal(signal os.Signal) error { return p.cmd.Process.Signal(signal) }

// PID returns the ID of the process that was last started.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Running reports whether the process was started and has not exited.
func (p *Process) Running() bool {
	select {
	case <-p.done:
		return false
	default:
		return p.cmd != nil
	}
}

// Stop sends SIGTERM, and kills the process if it still runs after ten seconds.
func (p *Process) Stop() error {
	if !p.Running() {
		return nil
	}
	if err := p.cmd.Process.Signal(syscall.SIGTERM); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("stop %s: %w", p.Name, err)
	}
	select {
	case <-p.done:
		return nil
	case <-time.After(10 * time.Second):
		return p.Kill()
	}
}

// Kill ends the process at once.
func (p *Process) Kill() error {
	if !p.Running() {
		return nil
	}
	if err := p.cmd.Process.Kill(); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("kill %s: %w", p.Name, err)
	}
	<-p.done
	return nil
}
