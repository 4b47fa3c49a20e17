// Package runc runs a static program as a container, with this machine's runc.
package runc

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

// Run runs a copy of a binary in an otherwise empty container, and returns when the binary has
// exited. args[0] is the binary's path in the container. runc keeps its files in dir.
func Run(ctx context.Context, dir, container, binary string, args ...string) error {
	content, err := os.ReadFile(binary)
	if err != nil {
		return err
	}
	file := filepath.Join(dir, "rootfs", args[0])
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, content, 0o755)); err != nil {
		return err
	}
	if err := program.Run(exec.CommandContext(ctx, "runc", "spec", "--bundle", dir)); err != nil {
		return err
	}
	config := filepath.Join(dir, "config.json")
	raw, err := os.ReadFile(config)
	if err != nil {
		return err
	}
	var spec map[string]any
	if err := json.Unmarshal(raw, &spec); err != nil {
		return fmt.Errorf("%s: %w", config, err)
	}
	process, ok := spec["process"].(map[string]any)
	if !ok {
		return fmt.Errorf("%s has no process", config)
	}
	process["args"], process["terminal"] = args, false
	if raw, err = json.Marshal(spec); err != nil {
		return err
	}
	if err := os.WriteFile(config, raw, 0o644); err != nil {
		return err
	}
	if err := program.Run(exec.CommandContext(ctx, "runc", "--root", filepath.Join(dir, "state"), "run", "--bundle", dir, container)); err != nil {
		return fmt.Errorf("runc can't run a container here: %w", err)
	}
	return nil
}
