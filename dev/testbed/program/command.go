package program

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strings"
)

// Run runs a command. The error includes the command line and the output.
func Run(cmd *exec.Cmd) error {
	_, err := Combined(cmd)
	return err
}

// Combined returns the standard output and the standard error of a command. The error includes that
// output and the command line.
func Combined(cmd *exec.Cmd) (string, error) {
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s: %w: %s", strings.Join(cmd.Args, " "), err, bytes.TrimSpace(out))
	}
	return string(out), err
}

// Output returns the standard output of a command. The error includes the command line and the
// standard error.
func Output(cmd *exec.Cmd) (string, error) {
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%s: %w: %s", strings.Join(cmd.Args, " "), err, bytes.TrimSpace(stderr.Bytes()))
	}
	return string(out), err
}

// Module returns the directory of the dev module. The working directory must be inside that module.
func Module(ctx context.Context) (string, error) {
	dir, err := exec.CommandContext(ctx, "go", "list", "-m", "-f", "{{.Dir}}", "github.com/kernel-gossip/kernel-gossip/dev").Output()
	if err != nil {
		return "", fmt.Errorf("finding the dev module (run this from within it): %w", err)
	}
	return strings.TrimSpace(string(dir)), nil
}

// Commit returns the abbreviated commit of the checkout, or "unknown" without one.
func Commit(ctx context.Context) string {
	out, err := Output(exec.CommandContext(ctx, "git", "rev-parse", "--short=8", "HEAD"))
	if err != nil {
		return "unknown"
	}
	return strings.TrimSpace(out)
}

// BuildServers returns the directory with another project's programs. The script servers/find
// fetches or builds them if this machine lacks them.
func BuildServers(ctx context.Context, progress io.Writer, name string, programs ...string) (string, error) {
	module, err := Module(ctx)
	if err != nil {
		return "", err
	}
	cmd := exec.CommandContext(ctx, filepath.Join(module, "servers", "find"), append([]string{name}, programs...)...)
	cmd.Stderr = progress
	dir, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("running dev/servers/find %s: %w", name, err)
	}
	return strings.TrimSpace(string(dir)), nil
}
