package exporter

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// beginContainer acts like a runtime that was moved into the container's cgroup. It creates a mount
// namespace and executes the container's program, which is testdata/tracing.
func beginContainer(argument string) {
	runtime.LockOSThread()
	must(unix.Unshare(unix.CLONE_NEWNS))
	program := os.Getenv(tracingVariable)
	must(unix.Exec(program, []string{program, argument}, os.Environ()))
}

// tracingVariable holds the path of the program built from testdata/tracing.
const tracingVariable = "KERNEL_GOSSIP_TEST_TRACING"

func TestSecurityEventsOfARealProcess(t *testing.T) {
	tracer := filepath.Join(t.TempDir(), "tracing")
	out, err := exec.Command("go", "build", "-o", tracer, "./testdata/tracing").CombinedOutput()
	require.NoError(t, err, "building what the containers run: %s", out)
	t.Setenv(tracingVariable, tracer)
	received, flags := listenFor[event.SecurityEvent](t, event.TypeSecurityEvent)
	tracing, quiet := newGroup(t, "tracing"), newGroup(t, "quiet")
	e := startExporter(t, append(flags, "--profile=production", "--collector.security")...)
	one, none := tracing.child("container:3"), quiet.child("container:0")
	for _, c := range []*child{one, none} {
		c.begin()
		c.count()
	}
	series := tracing.series("security_events_total", "event", "ptrace", "allowed", "false")
	assert.Equal(t, 3.0, e.eventually(series, time.Minute))
	ev := received.first(tracing, time.Minute)
	assert.Equal(t, "ptrace", ev.Event)
	assert.Equal(t, map[string]uint64{"ptrace": 3}, ev.Events, "calls made before the process entered the container are not reported")
	require.NotNil(t, ev.PID)
	assert.Equal(t, uint64(one.cmd.Process.Pid), *ev.PID)
	assert.Equal(t, "SEIZE of 1073741824", ev.Detail)
	assert.Equal(t, "tracing", ev.Comm)
	assert.True(t, strings.HasSuffix(ev.Binary, "/tracing"), ev.Binary)
	assert.NotEmpty(t, ev.Ancestry)

	for name := range e.scrapeAfter(time.Now()) {
		if strings.Contains(name, "security_events_total") {
			assert.NotContains(t, name, quiet.path)
			if strings.Contains(name, tracing.path) {
				assert.Equal(t, series, name, "no other security event is counted")
			}
		}
	}
	assert.Empty(t, received.of(quiet))
	assert.Len(t, received.of(tracing), 1)
}
