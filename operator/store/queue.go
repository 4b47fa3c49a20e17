package store

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

const (
	// maxWaiting is the maximum number of signals that wait for a write. Senders of further signals
	// are asked to retry.
	maxWaiting = 10_000
	// writeTimeout limits a write, including its retries. It is longer than the senders' timeouts,
	// because creating an object takes several API requests. If a write were canceled with the
	// sender's request, the write might never complete on a slow API server. The sender's retry
	// finds the finished object.
	writeTimeout = 30 * time.Second
)

// queue batches the signals for each object. Signals that arrive while their object is being
// written go into the next write.
type queue struct {
	ctx   context.Context // Canceling ctx aborts all writes.
	write func(ctx context.Context, id finding.Key, signals []event.Signal) error
	slots chan struct{} // limits concurrent writes

	mu      sync.Mutex
	waiting map[finding.Key][]*waiter // A key is present if and only if its writer goroutine is running.
	length  int
}

type waiter struct {
	ctx    context.Context
	signal event.Signal
	done   chan error
}

func newQueue(ctx context.Context, writers int, write func(context.Context, finding.Key, []event.Signal) error) *queue {
	return &queue{ctx: ctx, write: write, slots: make(chan struct{}, writers), waiting: map[finding.Key][]*waiter{}}
}

// accept returns when a write that includes s has succeeded or failed, or when ctx ends. If ctx
// ends first, s may still be written.
func (q *queue) accept(ctx context.Context, s event.Signal) error {
	id := finding.KeyOf(s)
	w := &waiter{ctx: ctx, signal: s, done: make(chan error, 1)}

	q.mu.Lock()
	if q.length >= maxWaiting {
		q.mu.Unlock()
		return fmt.Errorf("storing the signal: %d signals are already queued", maxWaiting)
	}
	waiters, hasWriter := q.waiting[id]
	q.waiting[id] = append(waiters, w)
	q.length++
	q.mu.Unlock()

	if !hasWriter {
		go q.writeUntilEmpty(id)
	}

	select {
	case err := <-w.done:
		return err
	case <-ctx.Done():
		return fmt.Errorf("storing the signal: %w", context.Cause(ctx))
	}
}

// writeUntilEmpty writes the queued signals of an object until none are left.
func (q *queue) writeUntilEmpty(id finding.Key) {
	for more := true; more; {
		q.slots <- struct{}{} // This semaphore limits the concurrent writes.
		batch := q.takeBatch(id)
		more = len(batch) > 0
		q.flushBatch(id, batch)
		<-q.slots
	}
}

// takeBatch removes and returns the queued signals of an object. If there are none, it records that
// the object's writer has ended.
func (q *queue) takeBatch(id finding.Key) []*waiter {
	q.mu.Lock()
	defer q.mu.Unlock()
	batch := q.waiting[id]
	if len(batch) == 0 {
		delete(q.waiting, id)
		return nil
	}
	q.waiting[id] = nil // The key stays, so that accept starts no second writer.
	q.length -= len(batch)
	return batch
}

// flushBatch writes a batch in order, with one write for each run of signals about the same pod.
func (q *queue) flushBatch(id finding.Key, batch []*waiter) {
	ctx, cancel := context.WithTimeout(q.ctx, writeTimeout)
	defer cancel()

	// Drop the signals whose senders gave up. Those senders will retry, and their signals must not
	// count twice.
	live := slices.DeleteFunc(batch, func(w *waiter) bool { return w.ctx.Err() != nil })
	for len(live) > 0 {
		// Pods of the same name but with different UIDs do not share an object.
		n := 1
		for n < len(live) && live[n].signal.PodUID == live[0].signal.PodUID {
			n++
		}
		q.flushPodSignals(ctx, id, live[:n])
		live = live[n:]
	}
}

// flushPodSignals writes signals about one pod together, and sends the result to their senders.
func (q *queue) flushPodSignals(ctx context.Context, id finding.Key, run []*waiter) {
	signals := make([]event.Signal, len(run))
	for i, w := range run {
		signals[i] = w.signal
	}

	err := q.write(ctx, id, signals)
	if _, invalid := errors.AsType[*event.InvalidError](err); invalid && len(run) > 1 {
		// Write the signals separately, so that an invalid signal does not affect the others.
		for i := range run {
			q.flushPodSignals(ctx, id, run[i:i+1])
		}
		return
	}

	for _, w := range run {
		w.done <- err
	}
}
