// Command screenshots draws the operator's page and the output of `kubectl gossip` for example
// findings, and writes both pictures to docs/images. It needs chromium, etcd and the programs in bin.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

func main() {
	program.Main("screenshots", run)
}

func run(ctx context.Context) error {
	ctx, stop := context.WithTimeout(ctx, 5*time.Minute)
	defer stop()
	save := func(file string, draw func(context.Context) ([]byte, error)) error {
		picture, err := draw(ctx)
		if err != nil {
			return fmt.Errorf("making %s: %w", file, err)
		}
		return os.WriteFile(filepath.Join("docs", "images", file), picture, 0o644)
	}
	return errors.Join(save("gossip.svg", gossip), save("findings.png", findingsPage))
}
