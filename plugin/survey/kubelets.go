package survey

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

const (
	// DefaultWindow is the time between the two readings of a kubelet. cAdvisor refreshes its
	// counters only every 10 to 20 seconds. With this window, the two samples are at least 20
	// seconds apart, which is enough for an estimate.
	DefaultWindow = 40 * time.Second
	// Concurrency is how many kubelets are read at the same time.
	Concurrency = 16

	requestTimeout = 15 * time.Second
)

// Kubelets reads cAdvisor's counters from the kubelets, through the API server.
type Kubelets struct {
	// Get requests a path of the API server.
	Get func(ctx context.Context, path string) (io.ReadCloser, error)
	// Window is the time between the two readings of each kubelet.
	Window time.Duration
	// Timeout limits each request. It defaults to 15 seconds.
	Timeout time.Duration
	// SkipIfNeverThrottled skips a node's second reading if all of its containers have finished
	// starting and were never throttled. The counters since each container's start are then used as
	// the measurement.
	SkipIfNeverThrottled bool

	requests, responses, denied atomic.Int64
}

// NodeError says why a node's containers were not measured.
type NodeError struct {
	Node string
	Err  error
}

// Nodes returns the nodes that [Kubelets.Measure] reads: those that run a container with a CPU limit.
func Nodes(all []*Container) []string { return slices.Sorted(maps.Keys(groupByNode(all))) }

func groupByNode(all []*Container) map[string][]*Container {
	nodes := map[string][]*Container{}
	for _, c := range keepLimited(all) {
		if c.Node != "" {
			nodes[c.Node] = append(nodes[c.Node], c)
		}
	}
	return nodes
}

// Requests returns how many requests have ended. It may be called while Measure runs.
func (k *Kubelets) Requests() int { return int(k.requests.Load()) }

// Measure reads each node twice, and fills in the containers' counters. It returns the nodes that
// could not be read. If no node could be read, it also returns an error. That error is a
// [PermissionError] if the user lacks the permission.
func (k *Kubelets) Measure(ctx context.Context, all []*Container) ([]NodeError, error) {
	for _, c := range keepLimited(all) {
		if c.Node == "" {
			c.Problem = NotRunning
		}
	}

	nodes := groupByNode(all)
	names := Nodes(all)
	results := make([]NodeError, len(names))
	slots := semaphore.NewWeighted(Concurrency)

	var group sync.WaitGroup
	for i, name := range names {
		group.Go(func() {
			err := k.measureNode(ctx, slots, name, nodes[name])
			if err != nil {
				markUnmeasured(nodes[name], err)
			}
			results[i] = NodeError{Node: name, Err: err}
		})
	}

	group.Wait()
	if err := ctx.Err(); err != nil {
		return nil, err
	}

	failed := slices.DeleteFunc(results, func(n NodeError) bool { return n.Err == nil })
	allFailed := len(failed) > 0 && len(failed) == len(names)
	switch {
	case !allFailed:
		return failed, nil
	case errors.Is(failed[0].Err, errDenied):
		return failed, &PermissionError{Permission: "get nodes/proxy", Purpose: "read the kubelets' counters"}
	}

	return failed, fmt.Errorf("no kubelet responded. Node %s: %w", failed[0].Node, failed[0].Err)
}

var errDenied = errors.New("access to nodes/proxy was denied")

// markUnmeasured records why the containers' node could not be read.
func markUnmeasured(containers []*Container, err error) {
	problem := NodeUnreachable
	if errors.Is(err, errDenied) {
		problem = Forbidden
	}

	for _, c := range containers {
		c.Problem = problem
	}
}

// measureNode reads a kubelet twice, k.Window apart, and stores the counts in the containers. slots limits the
// concurrent requests of all nodes.
func (k *Kubelets) measureNode(ctx context.Context, slots *semaphore.Weighted, node string, containers []*Container) error {
	first, err := k.readSnapshot(ctx, slots, node, containers)
	if err != nil {
		return err
	}

	for _, c := range withPodSums(containers) {
		c.Lifetime = c.combineWithPod(first.totalsOf)
	}

	if k.SkipIfNeverThrottled && !slices.ContainsFunc(containers, (*Container).mayBeThrottled) {
		for _, c := range containers {
			c.Recent = c.Lifetime
		}
		return nil
	}

	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(k.Window):
	}

	second, err := k.readSnapshot(ctx, slots, node, containers)
	if err != nil {
		return err
	}

	for _, c := range withPodSums(containers) {
		c.takeInterval(interval{first, second})
	}

	return nil
}

// mayBeThrottled returns false only if the container is past its startup and has never been throttled.
func (c *Container) mayBeThrottled() bool {
	if c.Lifetime == nil || c.restarting {
		return true
	}

	isStarting := c.Lifetime.Seconds < limit.Startup.Seconds()
	return isStarting || c.Lifetime.Throttled() > 0
}

// readSnapshot returns the samples of the containers and their pods. It also sets each container's CPU period
// and NodeCPUs.
func (k *Kubelets) readSnapshot(ctx context.Context, slots *semaphore.Weighted, node string, containers []*Container) (snapshot, error) {
	if err := slots.Acquire(ctx, 1); err != nil {
		return nil, err
	}
	defer slots.Release(1)
	defer k.requests.Add(1)

	allRequestsDenied := k.denied.Load() >= Concurrency && k.responses.Load() == 0
	if allRequestsDenied {
		return nil, errDenied // stop trying, because more denied requests would only fill the audit log
	}

	timeout := cmp.Or(k.Timeout, requestTimeout)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	response, err := k.fetchReading(ctx, node)
	shouldRetry := err != nil && ctx.Err() == nil && !apierrors.IsForbidden(err)
	if shouldRetry { // one broken connection should not waste the window
		response, err = k.fetchReading(ctx, node)
	}

	switch {
	// An "unexpected" 403 means that the kubelet rejected the API server's request. It does not
	// mean that the user lacks a permission.
	case apierrors.IsForbidden(err) && !apierrors.IsUnexpectedServerError(err):
		k.denied.Add(1)
		return nil, errDenied
	case err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded):
		return nil, fmt.Errorf("no response within %s", timeout)
	case err != nil:
		return nil, err
	}

	k.responses.Add(1)
	samples := response.takeSnapshot(containers)
	for _, c := range withPodSums(containers) {
		c.NodeCPUs = response.cpus
		if s := cmp.Or(samples.bestSample(c), samples.bestSample(c.pod.whole)); s != nil {
			c.period = s.period
		}
	}

	return samples, nil
}

func (k *Kubelets) fetchReading(ctx context.Context, node string) (*reading, error) {
	page, err := k.Get(ctx, "/api/v1/nodes/"+node+"/proxy/metrics/cadvisor")
	if err != nil {
		return nil, err
	}
	defer page.Close()
	return parseReading(page, time.Now())
}
