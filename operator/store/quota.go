package store

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

// An object limit applies to one of these scopes.
const (
	scopeNamespace = "namespace"
	scopeAll       = "all"
)

const (
	// allowanceTTL is how long a count of objects stays valid. Counts go stale because other replicas
	// also create objects.
	allowanceTTL = time.Minute
	// fullScopeTTL is how long the store rejects new objects in a full scope before it counts the
	// objects again. It is short because users may delete objects to make room.
	fullScopeTTL = time.Second
)

// quota tracks how many objects of a kind may be created before the objects are counted again.
type quota struct {
	mu         sync.Mutex            // held while counting, so that concurrent requests don't all count
	left       *cache.LRUExpireCache // maps scope to *allowance
	nearlyFull *cache.LRUExpireCache // maps objectLimit to bool
}

// scope is a namespace, or all namespaces (""), for either verified or unverified senders. The two
// groups have separate scopes, because verified senders may evict more objects than unverified
// senders.
type scope struct {
	namespace  string
	unverified bool
}

type allowance struct {
	remaining     int // how many objects may be created before the next count
	countWhenFull int // the number of objects if the scope is full and nothing could be evicted; otherwise 0
	// replaceable lists the active findings of a full scope, the mildest first. It is nil until it is needed.
	replaceable []replaceable
}

func newQuota(now func() time.Time) *quota {
	const maxScopes = 1000
	return &quota{left: cache.NewLRUExpireCacheWithClock(maxScopes, cacheClock(now)), nearlyFull: cache.NewLRUExpireCacheWithClock(maxScopes, cacheClock(now))}
}

// cacheClock adapts Options.Now for a cache.
type cacheClock func() time.Time

func (c cacheClock) Now() time.Time { return c() }

// admitObject reserves room for a new object within the limits of its namespace and of the whole store. It
// may evict other objects to make room, and returns an error if a limit is still reached.
func (s *storage) admitObject(ctx context.Context, o client.Object, r event.Signal) error {
	kind := kindOf(o)
	q := s.quotas[kind]
	q.mu.Lock()
	defer q.mu.Unlock()

	for _, limit := range s.limitsIn(r.Namespace) {
		full, err := s.reserveRoom(ctx, kind, r, limit)
		if err != nil {
			return err
		}
		if full == nil {
			continue
		}

		// A replacement changes no count, so the other limit needs no check.
		replaced, err := s.replaceMildest(ctx, o, limit, full)
		if replaced || err != nil {
			return err
		}
		return s.rejectOverLimit(ctx, r, limit, full.countWhenFull)
	}

	return nil
}

// limitsIn returns the object limits that apply in a namespace.
func (s *storage) limitsIn(namespace string) []objectLimit {
	all := []objectLimit{
		{scope: scopeNamespace, namespace: namespace, flag: "--whisper.max-per-namespace", max: s.opts.Limits.PerNamespace},
		{scope: scopeAll, flag: "--whisper.max", max: s.opts.Limits.Total},
	}
	return slices.DeleteFunc(all, func(limit objectLimit) bool { return limit.max <= 0 })
}

// isNearlyFull reports whether any replica of the operator may be rejecting the findings of a namespace's pods.
func (s *storage) isNearlyFull(ctx context.Context, namespace string) bool {
	known := s.quotas[v1alpha1.KernelWhisperKind].nearlyFull

	return slices.ContainsFunc(s.limitsIn(namespace), func(limit objectLimit) bool {
		if isFull, ok := known.Get(limit); ok {
			return isFull.(bool)
		}

		one, more, err := s.backend.list(ctx, v1alpha1.KernelWhisperKind, limit.namespace, 1)
		isFull := err != nil || len(one)+more >= limit.max-headroomOf(limit.max)
		known.Add(limit, isFull, fullScopeTTL)

		return isFull
	})
}

// headroomOf returns how many objects a full scope frees at once.
func headroomOf(limit int) int { return max(1, limit/20) }

// objectLimit is the maximum number of objects of a kind in one scope.
type objectLimit struct {
	scope     string // scopeNamespace or scopeAll
	namespace string // empty for scopeAll
	flag      string // the flag that sets max
	max       int
}

// reserveRoom counts a new object against a limit, and returns nil. If the limit is reached, it returns the
// state of the full scope. The caller must hold the lock of the kind's quota.
func (s *storage) reserveRoom(ctx context.Context, kind string, r event.Signal, limit objectLimit) (full *allowance, err error) {
	allowances := s.quotas[kind].left
	key := scope{namespace: limit.namespace, unverified: r.Unverified}

	// Use the last count if possible, because counting takes API requests.
	if cached, ok := allowances.Get(key); ok {
		known := cached.(*allowance)
		switch {
		case known.remaining > 0:
			known.remaining--
			return nil, nil
		case known.countWhenFull != 0: // The scope was full at the last count.
			return known, nil
		}
	}

	count, err := s.countAndEvict(ctx, kind, key, limit.max)
	if err != nil {
		return nil, err
	}
	if count >= limit.max {
		full = &allowance{countWhenFull: count}
		allowances.Add(key, full, fullScopeTTL)
		return full, nil
	}

	// Count again after half of the capacity is used, because other replicas also create objects.
	allowances.Add(key, &allowance{remaining: (limit.max - count) / 2}, allowanceTTL)

	return nil, nil
}

// rejectOverLimit records that a signal was rejected because count objects exist, and returns the
// error for the sender.
func (s *storage) rejectOverLimit(ctx context.Context, r event.Signal, limit objectLimit, count int) error {
	s.opts.Metrics.capped.WithLabelValues(limit.scope).Inc()
	s.opts.Recorder.Refused(ctx, r, limit.scope, limit.max)

	where := "there are"
	if limit.namespace != "" {
		where = "namespace " + limit.namespace + " has"
	}

	return fmt.Errorf("%w: %s %d of at most %d; raise %s or delete some", event.ErrCapacity, where, count, limit.max, limit.flag)
}

// countAndEvict returns the number of objects, after making room if the limit is reached. It frees 5% of
// the limit at once, because finding objects to evict requires listing all objects.
func (s *storage) countAndEvict(ctx context.Context, kind string, within scope, limit int) (int, error) {
	// Listing one object is enough, because the result says how many more there are.
	one, more, err := s.backend.list(ctx, kind, within.namespace, 1)
	if err != nil {
		return 0, fmt.Errorf("counting existing objects: %w", err)
	}

	n := len(one) + more
	if n < limit {
		return n, nil
	}

	excess := n - limit
	deleted, err := s.evictOldest(ctx, kind, within, excess+headroomOf(limit))
	if err != nil {
		return 0, fmt.Errorf("deleting old objects (%d exist, at most %d are allowed): %w", n, limit, err)
	}

	return n - deleted, nil
}

// listExpendable lists the objects that may be evicted: PodBirthCertificates and resolved findings. A
// verified sender may also evict active, unverified findings, so that forged reports cannot crowd
// out real reports.
func (s *storage) listExpendable(ctx context.Context, kind string, within scope) (all []entry, err error) {
	if kind == v1alpha1.PodBirthCertificateKind {
		all, _, err = s.backend.list(ctx, kind, within.namespace, 0)
		for i := range all {
			all[i].unverified = all[i].Labels[finding.LabelUnverified] != ""
		}
		return all, err
	}

	whispers, err := s.backend.listWhispers(ctx, kind, within.namespace)
	for _, o := range whispers {
		switch w := o.(type) {
		case *v1alpha1.WorkloadWhisper:
			if w.Status.ResolvedAt != nil {
				all = append(all, entry{ObjectMeta: w.ObjectMeta, since: w.Status.ResolvedAt.Time, unverified: w.Spec.Unverified})
			} else if w.Spec.Unverified && !within.unverified {
				all = append(all, entry{ObjectMeta: w.ObjectMeta, since: w.CreationTimestamp.Time, unverified: true})
			}
		case *v1alpha1.KernelWhisper:
			if w.Status.Phase == v1alpha1.Resolved && w.Status.ResolvedAt != nil {
				all = append(all, entry{ObjectMeta: w.ObjectMeta, since: w.Status.ResolvedAt.Time, unverified: w.Spec.Unverified})
			} else if w.Spec.Unverified && !within.unverified {
				all = append(all, entry{ObjectMeta: w.ObjectMeta, since: w.CreationTimestamp.Time, unverified: true})
			}
		}
	}
	if errors.Is(err, ErrNotRead) {
		return nil, nil
	}

	return all, err
}

// evictOldest deletes up to n expendable objects in a scope, and returns how many it deleted. Unverified
// objects go first, and then the oldest. Objects that users created stay.
func (s *storage) evictOldest(ctx context.Context, kind string, within scope, n int) (int, error) {
	list, err := s.listExpendable(ctx, kind, within)
	if err != nil {
		return 0, err
	}
	slices.SortStableFunc(list, compareForEviction)

	deleted := 0
	for i := 0; i < len(list) && deleted < n; i++ {
		isOperators, err := s.backend.isOperators(kind, &list[i].ObjectMeta)
		if err != nil {
			return deleted, err
		}
		if !isOperators {
			continue
		}

		err = s.backend.remove(ctx, kind, &list[i].ObjectMeta)
		switch {
		case IsConflict(err): // The object changed after it was listed, so it is still in use.
			continue
		case err != nil:
			return deleted, err
		}
		deleted++
		s.opts.Metrics.evicted.Inc()
	}

	if deleted > 0 {
		s.opts.Logger.InfoContext(ctx, "Deleted the oldest objects because an object limit was reached",
			"kind", kind, "namespace", within.namespace, "deleted", deleted)
	}
	return deleted, nil
}

// compareForEviction sorts unverified objects first, and then older objects first.
func compareForEviction(a, b entry) int {
	switch {
	case a.unverified && !b.unverified:
		return -1
	case b.unverified && !a.unverified:
		return 1
	}
	return a.since.Compare(b.since)
}
