// Command kernel-gossip-exporter measures how the kernel treats the containers on this machine. It
// exports the results as Prometheus metrics and sends events to the operator.
package main

import (
	_ "golang.org/x/crypto/x509roots/fallback" // The image has no files with public CAs.

	"github.com/kernel-gossip/kernel-gossip/exporter"
)

func main() { exporter.Main() }
