package recorded

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/cache"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

// Recorder reads everything in every sample, and traces all containers without a gap. An exporter with other rules
// therefore finds whatever it asks for.
type Recorder struct {
	tree   *cgroup.Tree
	tracer *bpf.Tracer
	groups map[cgroup.ID]*Group

	mu     sync.Mutex
	tape   *Tape
	sample int
}

// Open attaches the recorder's own probes, which Run detaches.
func Open(ctx context.Context, node string, log *slog.Logger) (*Recorder, error) {
	tree, err := cgroup.Open(cgroup.Config{Log: log})
	if err != nil {
		return nil, fmt.Errorf("finding cgroups: %w", err)
	}

	probes := []bpf.Probe{bpf.ProbeDemand, bpf.ProbeRunqueue, bpf.ProbeNetwork, bpf.ProbeRequests, bpf.ProbeKill}
	tracer := bpf.Open(ctx, bpf.Config{Log: log, Probes: probes})
	tape := &Tape{
		Node:             node,
		Began:            time.Now(),
		Uptime:           uptime(),
		Probes:           tracer.Status(),
		OverflowsCounted: tracer.OverflowsCounted(),
		Cgroups:          map[uint64]*Cgroup{},
	}

	return &Recorder{tree: tree, tracer: tracer, groups: map[cgroup.ID]*Group{}, tape: tape}, nil
}

// Run records this machine and the given pods until ctx ends.
func (r *Recorder) Run(ctx context.Context, pods cache.ListerWatcher) (*Tape, error) {
	tasks, ctx := errgroup.WithContext(ctx)
	tasks.Go(func() error { return r.tree.Run(ctx) })
	tasks.Go(func() error { return r.watchPods(ctx, pods) })
	tasks.Go(func() error { return r.sampleEverySecond(ctx) })
	err := errors.Join(tasks.Wait(), r.tracer.Close(), r.tree.Close())

	for _, id := range slices.Sorted(maps.Keys(r.groups)) {
		r.tape.Groups = append(r.tape.Groups, *r.groups[id])
	}
	return r.tape, err
}

func uptime() time.Duration {
	var now unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &now) // fails only for an unknown clock
	return time.Duration(now.Nano())
}

func (r *Recorder) watchPods(ctx context.Context, pods cache.ListerWatcher) error {
	keep := func(pod *corev1.Pod, deleted bool) {
		pod = pod.DeepCopy()
		pod.ManagedFields = nil

		r.mu.Lock()
		defer r.mu.Unlock()
		r.tape.Pods = append(r.tape.Pods, PodVersion{Sample: r.sample, Deleted: deleted, Pod: pod})
	}

	informer := cache.NewSharedInformer(pods, &corev1.Pod{}, 0)
	_, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    func(pod any) { keep(pod.(*corev1.Pod), false) },
		UpdateFunc: func(_, pod any) { keep(pod.(*corev1.Pod), false) },
		DeleteFunc: func(object any) {
			if pod, isKnown := object.(*corev1.Pod); isKnown {
				keep(pod, true)
			}
		},
	})
	if err != nil {
		return fmt.Errorf("watching pods: %w", err)
	}

	informer.RunWithContext(ctx)
	return nil
}

func (r *Recorder) sampleEverySecond(ctx context.Context) error {
	for tick := time.Tick(time.Second); ctx.Err() == nil; <-tick {
		if err := r.takeSample(); err != nil {
			return err
		}
	}
	return nil
}

func (r *Recorder) takeSample() error {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.tape.Clock.add(r.sample, Clock{At: time.Since(r.tape.Began)})
	groups := r.tree.Groups()
	err := errors.Join(r.readTotals(), r.readEvents())

	var containers []uint64
	for _, g := range groups {
		r.readFiles(g)
		if g.Kind == cgroup.KindContainer && g.Gone.IsZero() {
			containers = append(containers, uint64(g.ID))
		}
	}
	slices.Sort(containers)

	r.sample++
	return errors.Join(err, r.tracer.FollowRequests(containers))
}

// cgroup returns the readings of a cgroup, and notes its owner.
func (r *Recorder) cgroup(id uint64) *Cgroup {
	c := r.tape.Cgroups[id]
	if c == nil {
		c = &Cgroup{}
		r.tape.Cgroups[id] = c
	}

	if owner, isKnown := r.tree.Owner(cgroup.ID(id)); isKnown {
		c.Owner = owner
	}
	return c
}

// readFiles ignores errors, because a cgroup can be removed at any time.
func (r *Recorder) readFiles(g cgroup.Group) {
	listed := r.groups[g.ID]
	if listed == nil {
		listed = &Group{First: r.sample}
		r.groups[g.ID] = listed
	}
	listed.Group = g
	listed.Last = r.sample

	if !g.Gone.IsZero() {
		return
	}
	if listed.CPUs == 0 {
		listed.CPUs, _ = r.tree.CPUs(g)
	}

	c := r.cgroup(uint64(g.ID))
	if stat, err := r.tree.CPU(g); err == nil {
		stat.At = time.Time{}
		c.CPU.addIfChanged(r.sample, stat)
	}
	if limit, err := r.tree.Limit(g); err == nil {
		c.Limit.addIfChanged(r.sample, limit)
	}
}

func (r *Recorder) readTotals() error {
	cost := bpf.ProgramStats{Probe: bpf.ProbeRequests}
	for _, p := range r.tracer.Programs() {
		if p.Probe == bpf.ProbeRequests {
			cost.Runs += p.Runs
			cost.RunTime += p.RunTime
		}
	}
	r.tape.RequestsCost.addIfChanged(r.sample, cost)

	return errors.Join(
		readMap(r, r.tracer.RunqueueWait, func(c *Cgroup, w bpf.RunqueueWait) { c.Waits.addIfChanged(r.sample, w) }),
		readMap(r, r.tracer.ThrottledIdle, func(c *Cgroup, d time.Duration) { c.ThrottledIdle.addIfChanged(r.sample, d) }),
		readMap(r, r.tracer.Network, func(c *Cgroup, n bpf.Network) { c.Network.addIfChanged(r.sample, n) }),
		readMap(r, r.tracer.Requests, func(c *Cgroup, q bpf.Requests) { c.Requests.addIfChanged(r.sample, q) }),
		readMap(r, r.tracer.NonTCPRequests, func(c *Cgroup, q bpf.Requests) { c.NonTCPRequests.addIfChanged(r.sample, q) }),
		readMap(r, r.tracer.Kills, func(c *Cgroup, k bpf.Kill) {
			r.cgroup(k.Group)
			c.Kill.addIfChanged(r.sample, k)
		}),
	)
}

func (r *Recorder) readEvents() error {
	waitsErr := readMap(r, r.tracer.WaitedFor, func(c *Cgroup, ran map[uint64]time.Duration) {
		for _, id := range slices.Sorted(maps.Keys(ran)) {
			r.cgroup(id)
			c.WaitedFor.add(r.sample, Neighbor{ID: id, Ran: ran[id]})
		}
	})
	overflowsErr := readMap(r, r.tracer.Overflows, func(c *Cgroup, all []bpf.Overflow) { c.Overflows.add(r.sample, all...) })
	periodsErr := readMap(r, r.tracer.Demand, func(c *Cgroup, all []trace.Period) { c.Periods.add(r.sample, all...) })

	threads, threadsErr := r.tracer.ThreadSamples()
	for _, s := range threads {
		r.cgroup(s.Cgroup)
		r.cgroup(s.Limited).Threads.add(r.sample, s)
	}

	return errors.Join(waitsErr, overflowsErr, periodsErr, threadsErr)
}

func readMap[T any](r *Recorder, read func() (map[uint64]T, error), keep func(*Cgroup, T)) error {
	entries, err := read()
	for id, value := range entries {
		keep(r.cgroup(id), value)
	}
	return err
}
