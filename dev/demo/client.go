package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/demo/sample"
)

// burstArg makes the demo's binary send one burst, and print the latencies.
const burstArg = "burst"

func printBurst(ctx context.Context, address string) error {
	latencies, err := sample.SendBurst(ctx, address)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(latencies)
}

// sendBurst runs the client in its own cgroup, which has priority. On a busy machine, the client
// would otherwise count its own wait for a CPU as the server's latency.
func (l *live) sendBurst(ctx context.Context) (latencies []time.Duration, err error) {
	reader, writer, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer reader.Close()
	stop := context.AfterFunc(ctx, func() { _ = reader.Close() })
	defer stop()

	client := exec.Command(l.binary, burstArg, l.address)
	client.Stdout = writer
	client.Stderr = os.Stderr
	defer l.clientGroup.Rest()
	if err := errors.Join(l.clientGroup.Run(client), writer.Close()); err != nil {
		return nil, err
	}

	if err := json.NewDecoder(reader).Decode(&latencies); err != nil {
		return nil, fmt.Errorf("read the client's latencies: %w", err)
	}
	return latencies, nil
}
