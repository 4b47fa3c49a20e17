package bpf

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/cilium/ebpf"
)

// A program that suddenly becomes slow also slows down the whole machine. If a program's mean run
// time exceeds a bound, its probe is paused. All programs of a paused probe return immediately.
//
// If Config.MaxRun is not set, the bound is BoundFactor times the program's mean run time in its
// first minute. That bound is at least MinBound and at most MaxBound.
const (
	BoundFactor        = 10
	MinBound, MaxBound = 5 * time.Microsecond, time.Millisecond
	learning           = time.Minute

	// overruns is the number of consecutive slow seconds after which a probe is paused. A second is
	// slow if a program's mean run time exceeds the bound. A single interrupted run raises the mean
	// of only one second, so it does not cause a pause.
	overruns = 4
	// relaxedInterval is the number of seconds between checks while no program is over its bound.
	relaxedInterval = 3

	firstPause, longestPause = time.Minute, time.Hour
)

// breaker decides when a probe is paused.
type breaker struct {
	maxRun   time.Duration // the fixed bound, or 0
	pause    time.Duration // the length of each probe's first pause
	programs map[*ebpf.Program]*watched
	probes   map[*probe]*pauses
}

// watched is the run time history of a program.
type watched struct {
	first, last ran
	from        time.Time
	learned     time.Duration // the mean run time in the first minute, or 0 until that minute is over
	over        int           // the number of consecutive checks in which the mean exceeded the bound
}

// pauses is the pause state of a probe.
type pauses struct {
	until   time.Time // the end of the current pause, or zero if the probe is running
	next    time.Duration
	failing bool // the last check failed
}

// Watch pauses probes whose programs take too long, and resumes them after a while. Each pause of a
// probe is twice as long as its previous pause, up to an hour. Watch also enlarges the map of ProbeDemand
// (see Config.LimitedGroups). It runs until ctx ends.
func (t *Tracer) Watch(ctx context.Context) error {
	var enlarging sync.WaitGroup
	defer enlarging.Wait()
	enlarging.Go(func() { t.keepSparePages(ctx) })

	b := &breaker{maxRun: t.maxRun, pause: firstPause}
	return t.watch(ctx, b, time.Second)
}

func (t *Tracer) watch(ctx context.Context, b *breaker, every time.Duration) error {
	b.programs, b.probes = make(map[*ebpf.Program]*watched), make(map[*probe]*pauses)
	ticker := time.NewTicker(every)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case now := <-ticker.C:
			for _, p := range t.probes {
				if p.coll == nil {
					continue
				}
				err := t.check(b, p, now)
				history := b.probes[p]
				if err != nil && !history.failing {
					t.log.Warn("Failed to check the run time of a probe's programs; retrying", "probe", p.name, "err", err)
				}
				history.failing = err != nil
			}
			ticker.Reset(b.interval(every))
		}
	}
}

// interval returns the time until the next check. That time is longer while no program exceeds its
// bound.
func (b *breaker) interval(every time.Duration) time.Duration {
	for _, w := range b.programs {
		if w.over > 0 {
			return every
		}
	}
	return relaxedInterval * every
}

// check pauses a probe if one of its programs is too slow, and resumes the probe when its pause is
// over.
func (t *Tracer) check(b *breaker, p *probe, now time.Time) error {
	history := b.probes[p]
	if history == nil {
		history = &pauses{next: b.pause}
		b.probes[p] = history
	}
	if !history.until.IsZero() {
		if now.Before(history.until) {
			return nil
		}
		history.until = time.Time{}
		b.resetOverruns(p)
		t.log.Info("Resuming paused probe", "probe", p.name)
		return t.resume(p)
	}
	for _, part := range p.parts() {
		runs, err := part.readRuns()
		if err != nil {
			return err
		}
		for name, total := range runs {
			mean, bound := b.observe(part.coll.Programs[name], total, now)
			if mean == 0 {
				continue
			}
			reason := fmt.Sprintf("paused because its program %s took %v on average; the limit is %v", name, mean, bound)
			t.log.Warn("Paused a probe because it slows down the machine", "probe", p.name, "program", name,
				"mean", mean, "bound", bound, "pause", history.next, "lost", p.lost)
			history.until = now.Add(history.next)
			history.next = min(2*history.next, longestPause)
			return p.setPaused(reason)
		}
	}
	return nil
}

// resetOverruns forgets the overruns of all programs of a probe. Otherwise, overruns from before a
// pause could cause another pause as soon as the probe resumes.
func (b *breaker) resetOverruns(p *probe) {
	for _, part := range p.parts() {
		for _, program := range part.coll.Programs {
			if w := b.programs[program]; w != nil {
				w.over = 0
			}
		}
	}
}

// observe records a program's cumulative run statistics. If the program has been too slow for
// several seconds, observe returns the mean run time and the bound. Otherwise it returns zeros.
func (b *breaker) observe(program *ebpf.Program, total ran, now time.Time) (mean, bound time.Duration) {
	w := b.programs[program]
	if w == nil || total.timed == 0 { // some programs are attached later and have not run yet
		w = &watched{first: total, last: total, from: now}
		b.programs[program] = w
		return 0, 0
	}
	latest := total.since(w.last)
	w.last = total
	if latest.timed == 0 {
		return 0, 0
	}
	bound = cmp.Or(b.maxRun, w.bound())
	if w.learned == 0 && now.Sub(w.from) >= learning {
		w.learned = total.since(w.first).mean()
	}
	if mean = latest.mean(); mean <= bound {
		w.over = 0
		return 0, 0
	}
	if w.over++; w.over < overruns {
		return 0, 0
	}
	w.over = 0
	return mean, bound
}

// bound returns the longest mean run time that does not cause a pause.
func (w *watched) bound() time.Duration {
	if w.learned == 0 {
		return MaxBound
	}
	return min(max(BoundFactor*w.learned, MinBound), MaxBound)
}

// setPaused pauses a probe for the given reason, so that its programs return immediately. An empty
// reason resumes the probe.
func (p *probe) setPaused(reason string) error {
	var errs []error
	for _, part := range p.parts() {
		var paused uint32
		if reason != "" {
			paused = 1
		}
		errs = append(errs, signalPrograms(part.coll, paused))
	}
	if reason == "" {
		p.paused.Store(nil)
	} else {
		p.paused.Store(&reason)
	}
	return errors.Join(errs...)
}

// resume lets a probe's programs run again. It discards the state of events that were unfinished
// when the pause began.
func (t *Tracer) resume(p *probe) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if p.resumed != nil {
		if err := p.resumed(p); err != nil {
			return fmt.Errorf("preparing the %s probe: %w", p.name, err)
		}
	}
	p.since = uint64(monotonic())
	return p.setPaused("")
}
