package birth

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

// This file traces the starts of pods, or of containers outside Kubernetes. It passes the
// kernel's events to the Assembler, and sends the resulting birth certificates to the operator.

const (
	// birthTick is how often the Follower checks for pod starts. While a pod is starting, the
	// Follower also reads the counters at this interval.
	birthTick = time.Second
	// maxReportDelay is the longest time that a birth certificate waits before it is sent. A
	// certificate waits until the API server reports the names of the pod's containers. It also
	// waits until other pods have started, because storing a certificate takes CPU time that those
	// pods need.
	maxReportDelay = 10 * time.Second
)

// Kernel is the part of bpf.Births that is used here.
type Kernel interface {
	Run(ctx context.Context, every time.Duration, handle func(*trace.Event), tick func(now time.Duration)) error
	Now() time.Duration
	Count(on bool) error
	Counts(visit func(trace.Count)) error
	Forget(gone func(image uint64) bool) error
	Losses() (trace.Losses, error)
}

// Pods provides the API server's data about pods.
type Pods interface {
	pods.Index
	pods.Births
}

// FollowerConfig configures a Follower.
type FollowerConfig struct {
	Kernel Kernel
	Pods   Pods // nil outside Kubernetes
	Node   string
	// Namespace is used for containers that belong to no pod.
	Namespace string
	// Report sends a birth certificate to the operator. It is nil if there is no operator.
	Report func(event.Event)
	// Always makes the Follower count system calls even if no pod is starting.
	Always bool
	// Calls returns the total number of system calls that the node has made while they were counted.
	// If it is nil, counting has no budget.
	Calls func() (uint64, error)
	Log   *slog.Logger
}

// Follower builds pod birth certificates from the kernel's events.
type Follower struct {
	FollowerConfig
	assembler *Assembler
	handled   time.Time // all events before this time have been handled
	counting  bool
	counted   []trace.Count // system call counts from the latest read
	waiting   []unsent

	nodeIsContainer bool
	warnedOfPath    bool

	mu  sync.Mutex
	now sampler.Births
}

// unsent is a birth certificate that is waiting to be sent. See maxReportDelay.
type unsent struct {
	Certificate
	since time.Duration // CLOCK_MONOTONIC
}

// NewFollower returns a Follower. It does nothing until Run is called.
func NewFollower(config FollowerConfig) *Follower {
	b := &Follower{FollowerConfig: config, now: sampler.Births{Durations: map[string]bpf.Histogram{}}}
	_, b.nodeIsContainer = b.Pods.(pods.Nested)

	cfg := Config{Identify: identifyPod}
	if b.nodeIsContainer || b.Pods == nil {
		cfg.Identify = identifyInnermost
	}
	if b.Pods != nil {
		cfg.PodsOnly = true
		cfg.Expect = func(uid string) (int, bool) {
			known, ok := b.Pods.Birth(uid)
			return len(known.Containers), ok && len(known.Containers) > 0
		}
		cfg.Started = func(uid string) bool {
			known, _ := b.Pods.Birth(uid)
			return known.StartedBy(b.handled) // if a container started later, its entrypoint event may still be unread
		}
	}
	b.assembler = New(cfg)
	for _, stage := range Stages() {
		b.now.Durations[stage] = bpf.Histogram{}
	}
	return b
}

func identifyPod(path string) (podUID, containerID string) {
	id, _ := cgroup.Identify(path)
	return id.PodUID, id.ContainerID
}

func identifyInnermost(path string) (podUID, containerID string) {
	id := pods.IdentifyInnermost(path)
	return id.PodUID, id.ContainerID
}

// Run traces pod starts until ctx ends.
func (b *Follower) Run(ctx context.Context) error {
	if b.Always {
		b.count(true)
	}
	return b.Kernel.Run(ctx, birthTick, b.handle, b.tick)
}

func (b *Follower) handle(e *trace.Event) {
	if intact, truncated := cgroup.IntactPath(e.Path); truncated && !b.warnedOfPath {
		b.warnedOfPath = true
		b.Log.Warn("A cgroup path is too long; pod starts below it are incomplete or missing", "path", intact, "max_bytes", cgroup.MaxTracedPathBytes)
	}

	b.assembler.Event(e)
	if !b.counting && b.assembler.Counting() {
		b.count(true)
	}
}

// count attaches or detaches the BPF programs that count system calls.
func (b *Follower) count(on bool) {
	if err := b.Kernel.Count(on); err != nil {
		b.Log.Error("Failed to count the system calls of pod starts", "err", err)
		return
	}
	b.counting = on
	b.assembler.Counted(on, b.Kernel.Now())
}

func (b *Follower) tick(now time.Duration) {
	b.handled = time.Now().Add(now - b.Kernel.Now())
	losses, err := b.Kernel.Losses()
	if err != nil {
		b.Log.Error("Failed to read the number of lost pod start events", "err", err)
	}
	b.spend(now)
	read := false
	counts := func() []trace.Count {
		read = true
		return b.counts()
	}
	done := b.assembler.Tick(now, counts, losses)
	ceased := b.counting && !b.assembler.Counting()
	if ceased && !read {
		counts()
	}
	if read {
		if err := b.Kernel.Forget(func(image uint64) bool { return !b.assembler.Keeps(image) }); err != nil {
			b.Log.Error("Failed to delete the counters of exited processes", "err", err)
		}
	}
	if ceased && !b.Always {
		b.count(false)
	}
	for i := range done {
		b.waiting = append(b.waiting, unsent{done[i], now})
	}
	b.mu.Lock()
	b.now.InFlight, b.now.Refused = b.assembler.InFlight(), b.assembler.Refused()
	b.mu.Unlock()

	for _, c := range b.due(now, b.assembler.InFlight()) {
		b.send(&c)
	}
}

// spend charges the node's system calls to the budget for counting.
func (b *Follower) spend(now time.Duration) {
	if !b.counting || b.Always || b.Calls == nil {
		return
	}
	calls, err := b.Calls()
	if err != nil {
		b.Log.Error("Failed to read the number of system calls on the node; counting continues without a budget", "err", err)
		return
	}
	b.assembler.Spend(now, calls)
}

// due removes and returns the birth certificates that are ready to be sent.
func (b *Follower) due(now time.Duration, inFlight int) []Certificate {
	var out []Certificate
	b.waiting = slices.DeleteFunc(b.waiting, func(u unsent) bool {
		if now-u.since < maxReportDelay && (inFlight > 0 || !b.named(&u.Certificate)) {
			return false
		}
		out = append(out, u.Certificate)
		return true
	})
	return out
}

// counts reads the system call counters. It returns nil while counting is off.
func (b *Follower) counts() []trace.Count {
	if !b.counting {
		return nil
	}
	b.counted = b.counted[:0] // safe to reuse, because the assembler needs the counts only until the next read
	if err := b.Kernel.Counts(func(c trace.Count) { b.counted = append(b.counted, c) }); err != nil {
		b.Log.Error("Failed to read the system calls of pod starts; their PodBirthCertificates have no system call counts", "err", err)
	}
	return b.counted
}

// observe adds a pod start to the metrics. The result comes from the event, which is also incomplete if it had
// to omit entries.
func (b *Follower) observe(c *Certificate, e *event.PodCreation) {
	b.mu.Lock()
	defer b.mu.Unlock()

	switch {
	case e.Failed:
		b.now.Failed++
	case !*e.Complete:
		b.now.Incomplete++
	default:
		b.now.Complete++
	}

	for stage, durations := range c.Stages {
		h := b.now.Durations[stage]
		for _, d := range durations {
			h.Observe(d)
		}
		b.now.Durations[stage] = h
	}
	b.now.Syscalls.Observe(c.Total)
	b.now.Setup.Observe(c.Setup)
}

// Totals returns a snapshot of the pod start metrics.
func (b *Follower) Totals() *sampler.Births {
	b.mu.Lock()
	defer b.mu.Unlock()
	out := b.now
	out.Durations = maps.Clone(b.now.Durations)
	return &out
}

// named reports whether the API server knows the pod and all containers that were started.
func (b *Follower) named(c *Certificate) bool {
	if b.Pods == nil {
		return true
	}
	if _, ok := b.Pods.ByPodUID(c.PodUID); !ok {
		return false
	}
	for _, x := range c.Containers {
		if _, ok := b.Pods.ByContainerID(x.ID); !ok && !x.Sandbox && !x.Failed {
			return false
		}
	}
	return true
}

// isOfAnotherNode reports whether a pod belongs to another node on the same kernel.
func (b *Follower) isOfAnotherNode(podUID string) bool {
	if !b.nodeIsContainer {
		return false
	}
	_, isOwn := b.Pods.ByPodUID(podUID)
	return !isOwn
}

func (b *Follower) send(c *Certificate) {
	if b.isOfAnotherNode(c.PodUID) {
		return
	}

	event := b.event(c, func(at time.Duration) time.Time { return time.Now().Add(at - b.Kernel.Now()) })
	b.observe(c, &event)

	message := "Recorded a pod start"
	if c.PodUID == "" {
		message = "Recorded a container start"
	}
	b.Log.Info(message, "namespace", event.Namespace, "pod", event.PodName, "duration", c.Duration.Round(time.Millisecond),
		"syscalls", c.Total, "setup_syscalls", c.Setup, "complete", *event.Complete, "failure", c.Failure)
	if b.Report != nil {
		b.Report(event)
	}
}
