package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	// settle is how long a load runs before it is measured, so that the exporter has seen the load.
	settle = 2 * time.Second
	// roundLength is the time in which samples are added up for one ratio.
	roundLength = time.Second
)

// measure runs one load and a new exporter. The exporter is scraped, and a pod starts every minute.
func (b *testbed) measure(ctx context.Context, t trial) (r result, err error) {
	l := b.loads[t.load]
	if err := l.serverGroup.Limit(l.quota); err != nil {
		return r, fmt.Errorf("limiting the server: %w", err)
	}
	e, err := b.startExporter(ctx, t.variant)
	if err != nil {
		return r, err
	}
	defer e.stop()

	r.probes, err = e.attachedProbes(ctx)
	if err != nil {
		return r, err
	}

	if err := syscall.Kill(l.client, syscall.SIGCONT); err != nil {
		return r, fmt.Errorf("resuming the client: %w", err)
	}
	defer func() { err = errors.Join(err, syscall.Kill(l.client, syscall.SIGSTOP)) }()
	time.Sleep(settle)

	end := time.Now().Add(t.length)
	all, ctx := errgroup.WithContext(ctx)
	all.Go(func() error { return repeat(ctx, podStartEvery, end, b.startPod) })
	all.Go(func() error { return repeat(ctx, scrapeEvery, end, e.scrape) })
	all.Go(func() error {
		reachesLimit := l.quota != unreachedQuota
		if !reachesLimit || t.variant.control {
			return r.addRounds(ctx, e, l, t.variant, end)
		}

		halftime := end.Add(-t.length / 2)
		if err := r.addRounds(ctx, e, l, t.variant, halftime); err != nil {
			return err
		}
		return r.addRoundsInGaps(ctx, e, l, t.variant, end)
	})

	err = all.Wait()
	return r, err
}

// addRounds measures without a pause. The exporter then sees only half of the load, so its budget allows
// too much tracing. For a server with few requests, it never pauses at all.
func (r *result) addRounds(ctx context.Context, e *exporterProcess, l *load, v variant, end time.Time) error {
	for time.Now().Before(end) {
		if err := errors.Join(r.addRound(e, l, v), ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

// addRoundsInGaps measures only while no requests are traced. The exporter's budget then sees the full
// load, so this function also finds the real share of traced time.
func (r *result) addRoundsInGaps(ctx context.Context, e *exporterProcess, l *load, v variant, end time.Time) error {
	var traced time.Duration
	began := time.Now()

	for time.Now().Before(end) && ctx.Err() == nil {
		checked := time.Now()
		hooks, err := e.currentHooks()
		if err != nil {
			return err
		}

		if tracesRequests(hooks) {
			time.Sleep(roundLength)
			traced += time.Since(checked)
		} else if err := r.addRound(e, l, v); err != nil {
			return err
		}
	}

	r.tracedAtFullLoad = new(traced.Seconds() / time.Since(began).Seconds())
	return ctx.Err()
}

// repeat calls a function at once, and then at each interval that begins before the end.
func repeat(ctx context.Context, interval time.Duration, end time.Time, do func(context.Context) error) error {
	for next := time.Now(); next.Before(end); next = next.Add(interval) {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Until(next)):
		}
		if err := do(ctx); err != nil {
			return err
		}
	}
	return nil
}

// addRound takes pairs of samples with and without the exporter's programs. The order in a pair is
// random. With a fixed order, the delayed effects of a switch would always hit the same kind of sample.
func (r *result) addRound(e *exporterProcess, l *load, v variant) error {
	before := *r
	var with, without throughput
	for began := time.Now(); time.Since(began) < roundLength; {
		first := r.samples > 0 && rand.N(2) == 0 // The hooks are found when they are first detached.
		for _, on := range []bool{first, !first} {
			hooks, err := e.switchTo(on && !v.control)
			if err != nil {
				return err
			}
			sum := &without
			if on {
				sum = &with
				r.count(hooks)
			}
			if err := l.sample(sum); err != nil {
				return err
			}
		}
	}
	if with.count == 0 || without.count == 0 {
		return errors.New("no request reaches the server")
	}

	ratio := with.rate() / without.rate()
	if mostlyTraced := 2*(r.tracing-before.tracing) > r.samples-before.samples; mostlyTraced {
		r.tracedRatios = append(r.tracedRatios, ratio)
	} else {
		r.ratios = append(r.ratios, ratio)
	}
	return nil
}
