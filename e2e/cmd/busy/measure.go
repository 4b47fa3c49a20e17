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
func (b *testbed) measure(ctx context.Context, l *load, v variant, length time.Duration) (r result, err error) {
	e, err := b.startExporter(ctx, v)
	if err != nil {
		return r, err
	}
	defer e.stop()
	if err := syscall.Kill(l.client, syscall.SIGCONT); err != nil {
		return r, fmt.Errorf("resuming the client: %w", err)
	}
	defer func() { err = errors.Join(err, syscall.Kill(l.client, syscall.SIGSTOP)) }()
	time.Sleep(settle)
	end := time.Now().Add(length)
	all, ctx := errgroup.WithContext(ctx)
	all.Go(func() error { return repeat(ctx, podStartEvery, end, b.startPod) })
	all.Go(func() error { return repeat(ctx, scrapeEvery, end, e.scrape) })
	all.Go(func() error {
		for time.Now().Before(end) {
			if err := errors.Join(r.addRound(e, l), ctx.Err()); err != nil {
				return err
			}
		}
		return nil
	})
	err = all.Wait()
	return r, err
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
func (r *result) addRound(e *exporter, l *load) error {
	var with, without throughput
	for began := time.Now(); time.Since(began) < roundLength; {
		first := r.samples > 0 && rand.N(2) == 0 // The hooks are found when they are first detached.
		for _, on := range []bool{first, !first} {
			hooks, err := e.switchTo(on)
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
	r.ratios = append(r.ratios, with.rate()/without.rate())
	return nil
}
