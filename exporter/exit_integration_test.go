package exporter

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cilium/ebpf"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/cli"
)

// The operator responds only after the probes are detached. If the exporter waited for the operator
// first, or did not wait at all, the event would be lost.
func TestProbesDetachWhileTheLastEventsAreSent(t *testing.T) {
	var requests atomic.Int32
	detached := make(chan struct{})
	operator := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); !bytes.Contains(body, []byte(`"type":"cpu_throttle"`)) {
			return // A report without events needs no retry.
		}

		isFirst := requests.Add(1) == 1
		<-detached
		if isFirst { // Only a running exporter can retry.
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	defer operator.Close()
	respond := sync.OnceFunc(func() { close(detached) })
	defer respond()

	g := newGroup(t, "last-event")
	e := startExporter(t, "--whisper.url="+operator.URL, "--profile=lean") // Every kernel detaches these few hooks quickly.
	isDetached := func() bool {
		programs, _ := e.openBPFObjects()
		return len(programs) == 0
	}
	if isDetached() {
		t.Skip("no probe is attached; doctor says why")
	}

	g.limit(2 * time.Millisecond)
	g.child("hog").begin()
	require.Eventually(t, func() bool { return requests.Load() > 0 }, time.Minute, 50*time.Millisecond, "no event was sent")

	require.NoError(t, e.cmd.Process.Signal(syscall.SIGTERM))
	require.Eventually(t, isDetached, time.Minute, 50*time.Millisecond, "the probes are still attached")
	respond()

	require.NoError(t, e.cmd.Wait())
	assert.Greater(t, requests.Load(), int32(1), "the exporter must retry after it has detached the probes")
}

// If the server fails, the exporter must not keep measuring.
func TestExitsIfTheAddressIsInUse(t *testing.T) {
	path := exporterBinary(t)
	address, _ := serve(t, prometheus.NewRegistry())
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()

	out, err := exec.CommandContext(ctx, path, "--web.listen-address="+address, "--kubernetes=off", "--profile=lean").CombinedOutput()

	var exit *exec.ExitError
	require.ErrorAs(t, err, &exit)
	assert.Equal(t, cli.ExitPortInUse, exit.ExitCode())
	assert.Contains(t, string(out), "address already in use")
}

// The kernel removes the programs and maps of a process that is killed.
func TestNothingIsLeftByACrash(t *testing.T) {
	pinned := func() []string {
		files, err := filepath.Glob("/sys/fs/bpf/*")
		require.NoError(t, err)
		return files
	}
	before := pinned()
	e := startExporter(t)
	programs, maps := e.openBPFObjects()
	if len(programs) == 0 {
		t.Skip("no probe is attached; doctor says why")
	}
	require.NoError(t, e.cmd.Process.Kill())
	_ = e.cmd.Wait()
	assert.Eventually(t, func() bool {
		for id := range programs {
			if p, err := ebpf.NewProgramFromID(id); !errors.Is(err, os.ErrNotExist) {
				_ = p.Close()
				return false
			}
		}
		for id := range maps {
			if m, err := ebpf.NewMapFromID(id); !errors.Is(err, os.ErrNotExist) {
				_ = m.Close()
				return false
			}
		}
		return true
	}, 10*time.Second, 100*time.Millisecond, "%d programs and %d maps", len(programs), len(maps))
	assert.Equal(t, before, pinned())
}

// openBPFObjects returns the programs and maps for which the exporter has a file descriptor.
func (e *instance) openBPFObjects() (map[ebpf.ProgramID]bool, map[ebpf.MapID]bool) {
	files, err := filepath.Glob(fmt.Sprintf("/proc/%d/fdinfo/*", e.cmd.Process.Pid))
	require.NoError(e.t, err)

	programs, maps := map[ebpf.ProgramID]bool{}, map[ebpf.MapID]bool{}
	for _, file := range files {
		info, _ := os.ReadFile(file) // the file descriptor may have been closed since the Glob
		for line := range strings.Lines(string(info)) {
			var id uint32
			if n, _ := fmt.Sscanf(line, "prog_id: %d", &id); n == 1 {
				programs[ebpf.ProgramID(id)] = true
			}
			if n, _ := fmt.Sscanf(line, "map_id: %d", &id); n == 1 {
				maps[ebpf.MapID(id)] = true
			}
		}
	}

	return programs, maps
}
