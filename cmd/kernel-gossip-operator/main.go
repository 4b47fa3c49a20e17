// Command kernel-gossip-operator turns alerts, Pixie's data and the exporter's events into
// KernelWhisper and PodBirthCertificate objects.
package main

import (
	_ "golang.org/x/crypto/x509roots/fallback" // The image has no files with public CAs.

	"github.com/kernel-gossip/kernel-gossip/operator"
)

func main() { operator.Main() }
