// Command release writes the release artifacts that are derived from the chart. `make release` runs
// it.
package main

import (
	"context"
	"flag"

	"github.com/kernel-gossip/kernel-gossip/dev/release/chart/release"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

func main() {
	root := flag.String("root", "../../..", "the repository")
	out := flag.String("out", "../../../bin/release", "directory for files and images")
	version := flag.String("version", "unknown", "the release's tag")
	flag.Parse()
	program.Main("release", func(ctx context.Context) error { return release.Make(ctx, *root, *out, *version) })
}
