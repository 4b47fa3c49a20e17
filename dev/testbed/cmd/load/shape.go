package main

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/shape"
)

// work runs a load shape until the bursts are turned off. It changes the seed every few seconds.
func work(name string, quiet *atomic.Bool) error {
	s, err := shape.ByName(name)
	if err != nil {
		return err
	}
	for seed := uint64(0); !quiet.Load(); seed++ {
		s.Run(context.Background(), seed, 5*time.Second)
	}
	return nil
}
