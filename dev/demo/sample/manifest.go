package sample

import (
	_ "embed"
	"strconv"
	"strings"
)

// Namespace is where `make try` installs the sample.
const Namespace = "kernel-gossip-try"

//go:embed sample.yaml
var manifest string

// Manifest returns the sample's Deployment. The image must contain dev/demo/cmd/sample.
func Manifest(image string) string {
	return strings.ReplaceAll(manifest, "$IMAGE", strconv.Quote(image))
}
