// Command sample runs the server or the client in the pod of package sample.
package main

import (
	"context"
	"log"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/demo/sample"
)

const address = "127.0.0.1:8000"

func main() {
	log.SetFlags(log.Ltime)

	switch strings.Join(os.Args[1:], " ") {
	case "server":
		log.Fatal(sample.Serve(address))
	case "client":
		sendBursts()
	default:
		log.Fatal("Usage: sample server|client")
	}
}

// sendBursts begins with a pause, in which the server starts. Refused connections would cause a finding.
func sendBursts() {
	for range time.Tick(sample.BurstInterval) {
		latencies, err := sample.SendBurst(context.Background(), address)
		if err != nil {
			log.Print(err)
			continue
		}
		log.Printf("The slowest of %d requests took %d ms.", len(latencies), slices.Max(latencies).Milliseconds())
	}
}
