package store

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/cache"

	"github.com/kernel-gossip/kernel-gossip/event"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

// An object limit applies to one of these scopes.
const (
	scopeNamespace = "namespace"
	scopeAll       = "all"
)

const (
	// countAgain is how long a count of objects stays valid. Counts go stale because other replicas
	// also create objects.
	countAgain = time.Minute
	// refuseFor is how long the store rejects new objects in a full scope before it counts the
	// objects again. It is short because users may delete objects to make room.
	refuseFor = time.Second
)

// quota tracks how many objects of a kind may be created before the objects are counted again.
type quota struct {
	mu   sync.Mutex            // held while counting, so that concurrent requests don't all count
	left *cache.LRUExpireCache // maps scope to *allowance
}

// scope is a namespace, or all namespaces (""), for either verified or unverified senders. The two
// groups have separate scopes, because verified senders may evict more objects than unverified
// senders.
type scope struct {
	namespace  string
	unverified bool
}

type allowance struct {
	n    int
	full int // the number of objects if the scope is full and nothing could be evicted; otherwise 0
}

func newQuota(now func() time.Time) *quota {
	return &quota{left: cache.NewLRUExpireCacheWithClock(1000, cacheClock(now))}
}

// cacheClock adapts Options.Now for a cache.
type cacheClock func() time.Time

func (c cacheClock) Now() time.Time { return c() }

// admit returns an error if no further object may be created. If a limit is reached, it first
// evicts the oldest expendable objects. It evicts 5% of the limit at once, because finding them
// requires listing all objects. Unverified findings are evicted first. A verified sender evicts
// those findings even while they are Active, so that forged reports cannot crowd out real reports.
// Because counting takes API requests, admit counts again only after half of the remaining capacity
// is used.
func (s *storage) admit(ctx context.Context, kind string, r event.Signal) error {
	q := s.quotas[kind]
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, c := range []struct {
		scope, namespace, flag string
		limit                  int
	}{
		{scopeNamespace, r.Namespace, "--whisper.max-per-namespace", s.opts.Limits.PerNamespace},
		{scopeAll, "", "--whisper.max", s.opts.Limits.Total},
	} {
		if c.limit <= 0 {
			continue
		}
		left, of := &allowance{}, scope{c.namespace, r.Unverified}
		if known, ok := q.left.Get(of); ok {
			left, _ = known.(*allowance)
		}
		if left.n > 0 {
			left.n--
			continue
		}
		n := left.full
		if n == 0 {
			var err error
			if n, err = s.countAndEvict(ctx, kind, of, c.limit); err != nil {
				return err
			}
			if n < c.limit {
				q.left.Add(of, &allowance{n: (c.limit - n) / 2}, countAgain)
				continue
			}
			q.left.Add(of, &allowance{full: n}, refuseFor)
		}
		s.opts.Metrics.capped.WithLabelValues(c.scope).Inc()
		s.opts.Recorder.Refused(ctx, r, c.scope, c.limit)
		where := "there are"
		if c.namespace != "" {
			where = "namespace " + c.namespace + " has"
		}
		return fmt.Errorf("%w: %s %d of at most %d; raise %s or delete some", event.ErrCapacity, where, n, c.limit, c.flag)
	}
	return nil
}

// countAndEvict returns the number of objects, after making room if the limit is reached.
func (s *storage) countAndEvict(ctx context.Context, kind string, of scope, limit int) (int, error) {
	one, more, err := s.backend.list(ctx, kind, of.namespace, 1)
	if err != nil {
		return 0, fmt.Errorf("counting existing objects: %w", err)
	}
	n := len(one) + more
	if n < limit {
		return n, nil
	}
	deleted, err := s.evict(ctx, kind, of, n-limit+max(1, limit/20))
	if err != nil {
		return 0, fmt.Errorf("deleting old objects (%d exist, at most %d are allowed): %w", n, limit, err)
	}
	return n - deleted, nil
}

// expendable lists the objects that may be evicted: PodBirthCertificates and resolved
// findings. A verified sender may also evict unverified KernelWhispers.
func (s *storage) expendable(ctx context.Context, kind string, of scope) (all []entry, err error) {
	if kind == v1alpha1.PodBirthCertificateKind {
		all, _, err = s.backend.list(ctx, kind, of.namespace, 0)
		for i := range all {
			all[i].unverified = all[i].Labels[finding.LabelUnverified] != ""
		}
		return all, err
	}
	whispers, err := s.backend.whispers(ctx, kind, of.namespace)
	for _, o := range whispers {
		if w, ok := o.(*v1alpha1.WorkloadWhisper); ok && w.Status.ResolvedAt != nil {
			all = append(all, entry{w.ObjectMeta, w.Status.ResolvedAt.Time, w.Spec.Unverified})
		}
		w, _ := o.(*v1alpha1.KernelWhisper)
		switch {
		case w == nil:
		case w.Status.Phase == v1alpha1.Resolved && w.Status.ResolvedAt != nil:
			all = append(all, entry{w.ObjectMeta, w.Status.ResolvedAt.Time, w.Spec.Unverified})
		case w.Spec.Unverified && !of.unverified:
			all = append(all, entry{w.ObjectMeta, w.CreationTimestamp.Time, true})
		}
	}
	if errors.Is(err, ErrNotRead) {
		return nil, nil
	}
	return all, err
}

// evict deletes the n oldest expendable objects in a scope, and returns how many it deleted.
func (s *storage) evict(ctx context.Context, kind string, of scope, n int) (int, error) {
	list, err := s.expendable(ctx, kind, of)
	if err != nil {
		return 0, err
	}
	slices.SortStableFunc(list, func(a, b entry) int {
		if a.unverified != b.unverified {
			return map[bool]int{true: -1, false: 1}[a.unverified]
		}
		return a.since.Compare(b.since)
	})
	deleted := 0
	for i := range list[:min(n, len(list))] {
		switch err := s.backend.remove(ctx, kind, &list[i].ObjectMeta); {
		case IsConflict(err): // The object changed after it was listed, so it is still in use.
			continue
		case err != nil:
			return deleted, err
		}
		deleted++
		s.opts.Metrics.evicted.Inc()
	}
	if deleted > 0 {
		s.opts.Logger.InfoContext(ctx, "Deleted the oldest objects because an object limit was reached", "kind", kind, "namespace", of.namespace, "deleted", deleted)
	}
	return deleted, nil
}
