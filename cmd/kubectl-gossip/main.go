// Command kubectl-gossip is a kubectl plugin that lists workloads by CPU throttling and by unused
// CPU requests. It also prints the patch that fixes a workload, and explains why a workload was
// slow.
package main

import "github.com/kernel-gossip/kernel-gossip/plugin"

func main() { plugin.Main() }
