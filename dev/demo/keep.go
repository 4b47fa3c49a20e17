package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/demo/sample"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// unfixedSuffix gives the second server a unit's name, for which the pages show a command.
const unfixedSuffix = "-unfixed.service"

// keepRunning starts a second server, because the first is fixed by now. It sends bursts to both. A failure is
// only reported, because the user may still be looking at the other programs.
func (l *live) keepRunning(ctx context.Context, s *servers, out *screen) (err error) {
	unfixed, err := newLive(podName(l) + unfixedSuffix)
	if err != nil {
		return fmt.Errorf("create the cgroup of the unfixed server: %w", err)
	}
	defer func() { err = errors.Join(err, unfixed.close()) }()

	if err := unfixed.startServer(ctx, s); err != nil {
		return cmp.Or(ctx.Err(), err)
	}

	s.print(out)
	out.note("A second server, %s, keeps the limit of %s. The pages show its harm within two minutes.", unfixed.cgroup(), limit.Format(sample.LimitCores))

	var reported string
	for {
		began := time.Now()
		_, fixedErr := l.sendBurst(ctx)
		_, unfixedErr := unfixed.sendBurst(ctx)
		if sleep(ctx, sample.BurstInterval-time.Since(began)) != nil || ctx.Err() != nil {
			return nil
		}

		if failure := cmp.Or(s.dead(), fixedErr, unfixedErr); failure != nil && failure.Error() != reported {
			reported = failure.Error()
			out.note("The demo keeps running despite this failure: %s", reported)
		}
	}
}

// keepRunning plays the rest of the recording.
func (p *player) keepRunning(ctx context.Context, s *servers, out *screen) error {
	s.print(out)
	out.note("A replay has no running server. Only a live run keeps a harmed server to look at.")

	var err error
	for err == nil {
		_, err = p.nextBurst(ctx)
	}
	if !errors.Is(err, errEndOfRecording) && ctx.Err() == nil {
		out.note("The demo keeps running despite this failure: %v", err)
	}

	<-ctx.Done()
	return nil
}
