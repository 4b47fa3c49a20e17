// Command publish pushes the OCI artifacts from `make release` to a registry, and prints their
// references by digest.
package main

import (
	"context"
	"flag"
	"fmt"

	"github.com/kernel-gossip/kernel-gossip/dev/release/images"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

func main() {
	dir := flag.String("dir", "../bin/release/images", "directory of OCI image layouts")
	registry := flag.String("registry", images.Registry, "registry and prefix of the repositories")
	flag.Parse()
	program.Main("publish", func(ctx context.Context) error {
		pushed, err := images.Push(ctx, *dir, *registry)
		for _, reference := range pushed {
			fmt.Println(reference)
		}
		return err
	})
}
