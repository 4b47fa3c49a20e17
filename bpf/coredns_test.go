package bpf_test

import (
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

var coreDNS = flag.String("coredns", "", "the path of CoreDNS, for TestCoreDNS")

// dnsServer is a running CoreDNS and its client.
type dnsServer struct {
	path   string
	client net.Conn
}

// startCoreDNS starts a server in a new pod. As in a cluster, the server calls its own health endpoint every second.
func (n node) startCoreDNS(t *testing.T, port int) dnsServer {
	t.Helper()
	config := filepath.Join(t.TempDir(), "Corefile")
	require.NoError(t, os.WriteFile(config, fmt.Appendf(nil, ".:%d {\nhealth 127.0.0.1:%d\nwhoami\nlog\n}\n", port, 8000+port), 0o644))
	path := n.pod(t, fmt.Sprint("coredns", port), time.Millisecond)

	cmd := exec.Command(*coreDNS, "-conf", config)
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	client, err := net.Dial("udp4", fmt.Sprint("127.0.0.1:", port))
	require.NoError(t, err)
	t.Cleanup(func() { _ = client.Close() })

	s := dnsServer{path, client}
	require.Eventually(t, func() bool { return s.ask(1) == nil }, time.Minute, 100*time.Millisecond)
	n.adopt(t, path, cmd.Process)
	return s
}

// ask sends a burst of queries, and waits for the responses.
func (s dnsServer) ask(queries int) error {
	const query = "\x00\x01\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00\x03web\x04test\x00\x00\x01\x00\x01"
	errs := []error{s.client.SetDeadline(time.Now().Add(30 * time.Second))}
	for range queries {
		_, err := s.client.Write([]byte(query))
		errs = append(errs, err)
	}
	for range queries {
		_, err := s.client.Read(make([]byte, 512))
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// Two servers have a limit of 10m. One gets bursts of queries. The other gets only a check every second, and is
// throttled by background work.
func TestCoreDNS(t *testing.T) {
	if *coreDNS == "" {
		t.Skip("takes 90 seconds; run make test-coredns")
	}
	n := newNode(t)
	runtime.LockOSThread() // The thread and its network namespace end with the test.
	require.NoError(t, unix.Unshare(unix.CLONE_NEWNET))
	require.NoError(t, exec.Command("ip", "link", "set", "lo", "up").Run())
	harmed := n.startCoreDNS(t, 53)
	idle := n.startCoreDNS(t, 54)
	n.compute(t, idle.path)

	log := slog.New(slog.DiscardHandler)
	tracer := bpf.Open(t.Context(), bpf.Config{Log: log, Probes: []bpf.Probe{bpf.ProbeThrottle, bpf.ProbeRunqueue, bpf.ProbeDemand, bpf.ProbeRequests}})
	defer tracer.Close()
	tree, err := cgroup.Open(cgroup.Config{Log: log})
	require.NoError(t, err)
	defer tree.Close()
	s := sampler.New(sampler.Config{Tree: tree, Tracer: tracer, Log: log})

	var all sync.WaitGroup
	end := time.Now().Add(90 * time.Second)
	repeat := func(action func()) {
		all.Go(func() {
			for time.Now().Before(end) {
				action()
				time.Sleep(time.Second)
			}
		})
	}
	var slowest time.Duration
	repeat(func() { s.Sample() })
	repeat(func() { assert.NoError(t, idle.ask(1)) })
	repeat(func() {
		began := time.Now()
		assert.NoError(t, harmed.ask(100))
		slowest = max(slowest, time.Since(began))
	})
	all.Wait()

	byPath := make(map[string]*sampler.Container)
	for _, c := range s.Sample().Containers {
		byPath[c.Group.Path] = &c
	}
	stated := byPath[n.path+harmed.path].HarmfulDelay()
	t.Logf("the slowest burst took %v, and the stated delay is %+v", slowest, stated)
	assert.True(t, stated.AtLeast, "the harmed server gets a lower bound")
	assert.Less(t, stated.Seconds, slowest.Seconds())

	quiet := byPath[n.path+idle.path]
	assert.Positive(t, quiet.EffectiveCPU().Throttled)
	assert.Zero(t, quiet.HarmfulDelay())
}
