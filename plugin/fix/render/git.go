package render

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// repositoryRoot returns the root of the Git checkout that contains a path, or "".
func repositoryRoot(path string) string {
	for ; path != filepath.Dir(path); path = filepath.Dir(path) {
		if _, err := os.Stat(filepath.Join(path, ".git")); err == nil {
			root, _ := filepath.EvalSymlinks(path) // The directory exists.
			return root
		}
	}
	return ""
}

// queryGit runs a query that reads and prints fields with NUL separators.
func queryGit(ctx context.Context, root string, input []string, args ...string) ([]string, error) {
	// The checkout may belong to another user, as in a container. That is safe here, because the
	// file system monitor is the only program of the repository that these queries would run.
	options := []string{"-C", root, "-c", "safe.directory=" + filepath.ToSlash(root), "-c", "core.fsmonitor="}
	cmd := exec.CommandContext(ctx, "git", append(options, args...)...)
	cmd.Stdin = strings.NewReader(strings.Join(input, "\x00"))

	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		if exit.ExitCode() == 1 { // There is no match.
			return nil, nil
		}
		return nil, fmt.Errorf("git %s failed: %s", args[0], strings.TrimSpace(string(exit.Stderr)))
	}
	if len(out) == 0 {
		return nil, err
	}
	return strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00"), err
}
