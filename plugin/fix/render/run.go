package render

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"go.yaml.in/yaml/v3"
)

// maxRunTime limits one run of a program, so that a scheduled job does not hang.
const maxRunTime = 10 * time.Minute

// ProgramError is the failure of a renderer.
type ProgramError struct {
	Command string
	// Message can quote secret values.
	Message string
}

func (e *ProgramError) Error() string { return e.Command + " failed: " + e.Message }

// Progress tracks the program that a source is running. It is safe for concurrent use.
type Progress struct {
	mu       sync.Mutex
	command  string
	runs     int
	began    time.Time
	messages []byte
}

// Status describes the latest run, and returns the time since its start. Before the first run, the
// description is empty.
func (p *Progress) Status() (string, time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.runs == 0 {
		return "", 0
	}
	elapsed := time.Since(p.began)
	status := fmt.Sprintf("Running %s (run %d, %s)", p.command, p.runs, elapsed.Truncate(time.Second))
	if messages := bytes.TrimSpace(p.messages); len(messages) > 0 {
		lastLine := messages[bytes.LastIndexAny(messages, "\r\n")+1:]
		status += ": " + string(lastLine)
	}
	return status, elapsed
}

func (p *Progress) start(command string) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.command = command
	p.runs++
	p.began = time.Now()
	p.messages = nil
}

// Write receives the program's standard error, and keeps the end of it.
func (p *Progress) Write(b []byte) (int, error) {
	const kept = 16 << 10
	p.mu.Lock()
	defer p.mu.Unlock()
	p.messages = append(p.messages, b...)
	p.messages = p.messages[max(0, len(p.messages)-kept):]
	return len(b), nil
}

// boundedOutput collects a program's output, and ends the program if the output is too large.
type boundedOutput struct {
	text strings.Builder
	stop context.CancelCauseFunc
}

func (o *boundedOutput) Write(b []byte) (int, error) {
	if o.text.Len()+len(b) > maxTextSize {
		err := fmt.Errorf("its output is larger than %d MiB; render a smaller part of the repository", maxTextSize>>20)
		o.stop(err)
		return 0, err
	}
	return o.text.Write(b)
}

// runProgram runs a program and returns its standard output. If the program fails, the error includes the
// program's message. That message shows the original paths instead of the paths of the copies.
func (s *Source) runProgram(ctx context.Context, program string, args ...string) (string, error) {
	limited, cancel := context.WithTimeoutCause(ctx, maxRunTime, fmt.Errorf("it did not finish within %s", maxRunTime))
	defer cancel()
	limited, stop := context.WithCancelCause(limited)
	defer stop(nil)

	name := filepath.Base(program) + " " + args[0]
	s.progress.start(name)

	stdout := &boundedOutput{stop: stop}
	cmd := exec.CommandContext(limited, program, args...)
	cmd.Stdout = stdout
	cmd.Stderr = s.progress
	cmd.WaitDelay = time.Second
	// A program that is killed leaves its own temporary files, which may hold values too.
	cmd.Env = append(cmd.Environ(), "TMPDIR="+s.workspace.root, "TMP="+s.workspace.root)
	err := cmd.Run()

	var exit *exec.ExitError
	message := strings.TrimSpace(s.workspace.withOriginalPaths(string(s.progress.messages)))
	switch {
	case ctx.Err() != nil:
		return "", ctx.Err()
	case limited.Err() != nil:
		return "", fmt.Errorf("%s was stopped because %w", name, context.Cause(limited))
	case errors.As(err, &exit) && message != "":
		return "", &ProgramError{name, message}
	case err != nil:
		return "", fmt.Errorf("running %s: %w", program, err)
	}
	return stdout.text.String(), nil
}

// runRenderer applies changes to the copy, and parses the output of a program.
func (s *Source) runRenderer(ctx context.Context, in Input, c command) ([]*yaml.Node, error) {
	if err := s.workspace.apply(in.Changes); err != nil {
		return nil, err
	}

	out, err := s.runProgram(ctx, c.program, c.args()...)
	if err != nil {
		return nil, err
	}

	isUnchanged := len(in.Changes) == 0 && !in.Trial
	documents, err := s.parseDocuments(out, isUnchanged)
	if err != nil {
		return nil, &ProgramError{"reading the output of " + c.program, err.Error()}
	}
	return documents, nil
}
