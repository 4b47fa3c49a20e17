// Command generate renders deploy/manifests and deploy/monitoring from deploy/chart, and updates
// the chart's copies of the CRDs, rules and dashboards.
package main

import (
	"context"
	"flag"

	"github.com/kernel-gossip/kernel-gossip/dev/release/chart"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

func main() {
	root := flag.String("root", "../../..", "the repository")
	flag.Parse()
	program.Main("generate", func(ctx context.Context) error { return chart.Generate(ctx, *root) })
}
