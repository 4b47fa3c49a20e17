// Command images builds the product's container images for amd64 and arm64 as OCI image layouts,
// and prints their digests.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/dev/release/images"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

func main() {
	version := flag.String("version", "unknown", "version in labels and bills of materials")
	ldflags := flag.String("ldflags", "-s -w", "flags of the linker")
	out := flag.String("out", "../bin/images", "directory for the images")
	binaries := flag.String("binaries", "", "directory in which to keep the binaries, by architecture; if empty, they are deleted")
	architectures := flag.String("architectures", "amd64,arm64", "comma-separated values of GOARCH")
	flag.Parse()
	program.Main("images", func(ctx context.Context) error {
		return run(ctx, *out, *binaries, *version, *ldflags, strings.Split(*architectures, ","))
	})
}

func run(ctx context.Context, out, binaries, version, ldflags string, architectures []string) error {
	if binaries == "" {
		work, err := os.MkdirTemp("", "kernel-gossip-images-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(work)
		binaries = work
	}
	binaries, err := filepath.Abs(binaries) // go build runs in another directory.
	if err != nil {
		return err
	}
	for _, p := range images.Products() {
		index, err := p.Make(ctx, "..", binaries, version, ldflags, architectures...)
		if err != nil {
			return err
		}
		dir := filepath.Join(out, p.Name)
		if err := os.RemoveAll(dir); err != nil { // Writing to an existing layout would keep its old blobs.
			return err
		}
		if err := images.Write(dir, version, index); err != nil {
			return fmt.Errorf("writing %s: %w", dir, err)
		}
		digest, err := index.Digest()
		if err != nil {
			return err
		}
		fmt.Printf("%s  %s\n", digest, dir)
	}
	return nil
}
