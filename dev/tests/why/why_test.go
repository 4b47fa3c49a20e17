// Package why makes workloads slow in known ways, and then asks the operator for the cause. It uses
// this machine's kernel, with real cgroups, probes, records and requests, but no cluster. Run it as
// root:
//
//	go test ./tests/why                                      contention
//	go test ./tests/why -run Spikes -spikes 20 -timeout 20m  20 spikes of eight kinds
//	go test ./tests/why -run Groups -groups                  six kinds of neighbors
package why

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/vishvananda/netlink"
	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/traffic"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/record"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/enrich"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
)

const (
	role     = "KERNEL_GOSSIP_WHY_ROLE"
	mebibyte = 1 << 20
)

var spikes = flag.Int("spikes", 0, "how many spikes to make")

// TestMain also runs the workloads. If the environment variable that selects a role is set, the
// process runs the workload for that role until it is killed.
func TestMain(m *testing.M) {
	kind, text, _ := strings.Cut(os.Getenv(role), ":")
	n, _ := strconv.Atoi(text)
	switch kind {
	case "":
		os.Exit(m.Run())
	case "spin": // n threads
		runtime.GOMAXPROCS(n)
		for range n {
			go func() {
				for i := uint64(1); ; {
					i *= 31
				}
			}()
		}
		select {}
	case "loop": // a single thread
		fmt.Fprintln(os.Stderr, unix.Exec("/bin/sh", []string{"sh", "-c", "while :; do :; done"}, nil))
	case "serve": // n ms of work in every 50 ms
		for {
			for began := time.Now(); time.Since(began) < time.Duration(n)*time.Millisecond; {
			}
			time.Sleep(time.Duration(50-n) * time.Millisecond)
		}
	case "tick": // n µs of work after every 2 ms of sleep
		for {
			for began := time.Now(); time.Since(began) < time.Duration(n)*time.Microsecond; {
			}
			time.Sleep(2 * time.Millisecond)
		}
	case "churn", "hog": // allocates n MiB; "churn" releases the memory immediately, and "hog" keeps it
		touch(kind == "churn", n*mebibyte)
	case "net":
		lo, err := netlink.LinkByName("lo") // The process has its own network namespace.
		if err == nil {
			err = netlink.LinkSetUp(lo)
		}
		if err == nil {
			err = traffic.Run(context.Background(), []traffic.Kind{traffic.Kind(text)}, func() bool { return false })
		}
		fmt.Fprintln(os.Stderr, err)
	}
}

func touch(release bool, size int) {
	b, err := unix.Mmap(-1, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS)
	if err != nil {
		panic(err)
	}
	for {
		for i := 0; i < len(b); i += mebibyte {
			for j := i; j < i+mebibyte; j += os.Getpagesize() {
				b[j] = 1
			}
			if release {
				_ = unix.Madvise(b[i:i+mebibyte], unix.MADV_FREE)
			}
		}
	}
}

// kind is a way to make a workload slow.
type kind struct {
	name, does string        // The field does holds the workload's role in TestMain.
	quota      time.Duration // CPU quota per 100 ms, or 0 for no limit
	memory     int           // memory limit in MiB, or 0 for no limit
	neighbor   string        // role of another pod that runs at the same time
	cause      string        // cause that must be reported first, or "" for none
}

func kinds() []kind {
	return []kind{
		{name: "limit", does: "serve:40", quota: 30 * time.Millisecond, cause: advice.ByLimit},
		{name: "nothing", does: "serve:10", quota: 80 * time.Millisecond},
		{name: "neighbor", does: "serve:40", neighbor: "spin:3", cause: advice.ByNeighbour},
		{name: "threads", does: "spin:4", cause: advice.ByItself},
		{name: "memory", does: "churn:192", memory: 48, cause: advice.ByMemory},
		{name: "killed", does: "hog:96", memory: 48, cause: advice.ByMemory},
		{name: "loss", does: "net:loss", cause: advice.ByNetwork},
		{name: "queue", does: "net:queue", cause: advice.ByNetwork},
	}
}

// names replaces the API server. It maps the ID in a cgroup's path to the container.
type names map[string]pods.Container

func (n names) ByContainerID(id string) (pods.Container, bool) { c, ok := n[id]; return c, ok }
func (n names) ByPodUID(string) (pods.Container, bool)         { return pods.Container{}, false }

// node holds the components of an exporter, and the operator's endpoint that queries those
// components.
type node struct {
	t        *testing.T
	names    names
	sampler  *sampler.Sampler
	recorded atomic.Pointer[sampler.Snapshot] // the last snapshot that the recorder has stored
	operator http.Handler
	tape     tape
}

func newNode(t *testing.T, n names) *node {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Skip("needs root: it attaches BPF programs and makes cgroups")
	}
	all, err := throttled.Make(top(), "memory")
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, all.Close()) })
	require.NoError(t, all.Prefer(), "raising the CPU weight, so that other work on this machine hardly delays the test")
	exporting, err := throttled.Make(top()+"/exporter", "memory")
	require.NoError(t, err)
	require.NoError(t, exporting.Join(os.Getpid()))
	t.Cleanup(func() {
		for _, dir := range exporting.Dirs() {
			assert.NoError(t, os.WriteFile(strings.TrimSuffix(dir, exporting.Path())+"/cgroup.procs", fmt.Append(nil, os.Getpid()), 0o644))
		}
		assert.NoError(t, exporting.Close())
	})
	log := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))
	tree, err := cgroup.Open(cgroup.Config{Log: log, ProcFS: "/proc"})
	require.NoError(t, err)
	ctx, stop := context.WithCancel(t.Context())
	tracer := bpf.Open(ctx, bpf.Config{Log: log, Probes: []bpf.Probe{bpf.ProbeRunqueue, bpf.ProbeReclaim, bpf.ProbeOOM, bpf.ProbeNetwork}})
	records := record.New("node-1")
	s := sampler.New(sampler.Config{Tree: tree, Tracer: tracer, Pods: n, Memory: true, Pressure: true, Log: log})
	var running errgroup.Group
	running.Go(func() error { return tree.Run(ctx) })
	running.Go(func() error { return tracer.Watch(ctx) })
	result := &node{t: t, names: n, sampler: s}
	running.Go(func() error {
		s.Run(ctx, func(snap *sampler.Snapshot) {
			records.Observe(snap)
			result.tape.observe(snap)
			result.recorded.Store(snap)
		})
		return nil
	})
	exporter := httptest.NewServer(records)
	t.Cleanup(func() {
		stop()
		exporter.Close()
		_ = running.Wait()
		assert.NoError(t, errors.Join(tracer.Close(), tree.Close()))
	})
	exporters, err := enrich.HTTP{URL: exporter.URL}.Open()
	require.NoError(t, err)
	everything := func(http.ResponseWriter, *http.Request) func(context.Context, string) (bool, error) {
		return func(context.Context, string) (bool, error) { return true, nil }
	}
	result.operator = enrich.Why{Exporters: exporters, Visible: everything, Now: time.Now}
	return result
}

// ask asks the operator why a pod was slow.
func (n *node) ask(pod string, of why.Span) (a why.Answer) {
	n.t.Helper()
	times := url.Values{"start": {of.Start.Format(time.RFC3339)}, "end": {of.End.Format(time.RFC3339)}}
	w := httptest.NewRecorder()
	n.operator.ServeHTTP(w, httptest.NewRequest(http.MethodGet, why.Path+"shop/pod/"+pod+"?"+times.Encode(), http.NoBody))
	require.Equal(n.t, http.StatusOK, w.Code, w.Body)
	require.NoError(n.t, json.Unmarshal(w.Body.Bytes(), &a))
	return a
}

// container is a workload whose cgroup path follows the kubelet's naming.
type container struct {
	*throttled.Group
	cmd  *exec.Cmd
	gate io.WriteCloser
}

// top returns the path of the cgroup that holds all containers.
func top() string { return fmt.Sprintf("/kernel-gossip-why-%d", os.Getpid()) }

func id(number int) string { return fmt.Sprintf("%032x%032x", os.Getpid(), number) }

// start creates a container. Its workload waits until the method begin is called.
func start(t *testing.T, number int, does string, quota time.Duration, memory int) *container {
	t.Helper()
	return startIn(t, fmt.Sprintf("%s/kubepods/burstable/pod%08x-0000-4000-8000-%012d/%s", top(), os.Getpid(), number, id(number)), does, quota, memory)
}

func startIn(t *testing.T, path, does string, quota time.Duration, memory int) *container {
	t.Helper()
	g, err := throttled.Make(path, "memory")
	require.NoError(t, err)
	c := &container{Group: g}
	t.Cleanup(c.end)
	if quota > 0 {
		require.NoError(t, g.Limit(quota))
	}
	if memory > 0 {
		limited := false
		for _, dir := range g.Dirs() {
			for _, file := range []string{"memory.max", "memory.limit_in_bytes"} {
				limited = limited || os.WriteFile(dir+"/"+file, fmt.Append(nil, memory*mebibyte), 0o644) == nil
			}
		}
		require.True(t, limited, "failed to set the memory limit")
	}
	c.cmd = exec.Command("sh", "-c", `read -r _; exec taskset 1 "$0"`, "/proc/"+strconv.Itoa(os.Getpid())+"/exe") // All workloads share CPU 0.
	c.cmd.Dir = "/"
	c.cmd.Env, c.cmd.Stderr = append(os.Environ(), role+"="+does), os.Stderr
	program.EndWithParent(c.cmd)
	if strings.HasPrefix(does, "net:") {
		c.cmd.SysProcAttr.Cloneflags = unix.CLONE_NEWNET
	}
	c.gate, err = c.cmd.StdinPipe()
	require.NoError(t, err)
	require.NoError(t, c.cmd.Start())
	require.NoError(t, g.Join(c.cmd.Process.Pid))
	return c
}

func (c *container) begin() { _, _ = io.WriteString(c.gate, "\n") }

func (c *container) end() {
	if c.cmd != nil {
		_ = c.cmd.Process.Kill()
		_ = c.cmd.Wait() // The error only reports the kill.
		c.cmd = nil
	}
	_ = c.Close()
}

// awaitSamples waits until the recorder has stored two more snapshots that list the given pods. The
// two snapshots enclose a complete step of the record.
func (n *node) awaitSamples(listed ...string) {
	n.t.Helper()
	for range 2 {
		since := time.Now()
		require.Eventually(n.t, func() bool {
			snap := n.recorded.Load()
			return snap != nil && snap.At.After(since) && !slices.ContainsFunc(listed, func(pod string) bool {
				return !slices.ContainsFunc(snap.Containers, func(c sampler.Container) bool { return c.Pod == pod })
			})
		}, time.Minute, 50*time.Millisecond, "no new snapshot lists %v", listed)
	}
}

// rounds is the number of times that each measurement is made. The majority decides, because other
// work on the machine can add a real cause of delay to a round.
const rounds = 3

// containerNumber returns the number of the slow container for the given spike and round. That
// container's neighbor has the next number.
func containerNumber(spike, round int) int { return 2*(rounds*spike+round) + 1 }

// spike makes the container with the given number slow for six seconds, and returns the operator's
// explanation.
func (n *node) spike(k kind, number int) why.Answer {
	n.t.Helper()
	pod := n.names[id(number)].Pod
	workloads := []*container{start(n.t, number, k.does, k.quota, k.memory)}
	if k.neighbor != "" {
		workloads = append(workloads, start(n.t, number+1, k.neighbor, 0, 0))
	}
	n.awaitSamples(pod)
	span := why.Span{Start: time.Now()}
	for _, c := range workloads {
		c.begin()
	}
	time.Sleep(6 * time.Second) // This is the spike.
	span.End = time.Now()
	for _, c := range workloads {
		c.end()
	}
	n.awaitSamples()
	round := recordedRound{Pod: pod, Span: span, Cause: k.cause}
	if k.neighbor != "" {
		round.Neighbor = n.names[id(number+1)].Pod
	}
	n.tape.add(round)
	return n.ask(pod, span)
}

// Each spike is measured in several rounds. In most of them, the operator must report the known
// cause first.
func TestSpikes(t *testing.T) {
	if *spikes == 0 {
		t.Skip("measures only with -spikes=N; TestRecordedSpikes in operator/enrich replays a recording")
	}
	all := kinds()
	n := names{}
	for i := range *spikes {
		for round := range rounds {
			for j, name := range []string{all[i%len(all)].name, "batch"} {
				key, pod := id(containerNumber(i, round)+j), fmt.Sprintf("%s-%d-%d", name, i, round)
				n[key] = pods.Container{Namespace: "shop", Pod: pod, Container: "app", ContainerID: key, Running: true, Workload: &pods.Workload{Kind: "Deployment", Name: pod}}
			}
		}
	}
	node := newNode(t, n)
	const majority = rounds/2 + 1
	rightSpikes, rightRounds, allRounds := 0, 0, 0
	for i := range *spikes {
		k := all[i%len(all)]
		right, wrong := 0, 0
		for right < majority && wrong < majority { // Further rounds could not change the majority.
			number := containerNumber(i, right+wrong)
			a := node.spike(k, number)
			got := ""
			if len(a.Causes) > 0 {
				got = a.Causes[0].Name
			}
			t.Logf("%-14s want %-12q got %-12q %s %v %v", n[id(number)].Pod, k.cause, got, a.Summary, a.PerSecond, a.TakenBy)
			rightNeighbor := k.neighbor == "" || len(a.TakenBy) > 0 && a.TakenBy[0].Name == "shop/"+n[id(number+1)].Pod+"/app"
			if got == k.cause && rightNeighbor {
				right++
			} else {
				wrong++
			}
		}
		rightRounds, allRounds = rightRounds+right, allRounds+right+wrong
		if right == majority {
			rightSpikes++
		} else {
			assert.Empty(t, k.neighbor, "spike %d was not attributed to its neighbor", i)
		}
	}
	node.tape.save(t, "spikes.json.gz")
	t.Logf("the right cause came first for %d of %d spikes, and in %d of %d rounds", rightSpikes, *spikes, rightRounds, allRounds)
	assert.GreaterOrEqual(t, float64(rightSpikes), 0.95*float64(*spikes))
	assert.GreaterOrEqual(t, rightRounds, allRounds*95/100, "the majorities must not hide more than 5% of wrong answers, rounded up")
}
