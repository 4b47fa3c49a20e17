package loads

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/event"
)

// TestCrun runs servers with crun and systemd, as CRI-O and Podman do. crun puts a container's threads into
// a child of the container's scope. The client's latency shows what a low limit costs.
func TestCrun(t *testing.T) {
	const requests = 60
	healthy := crunServer{port: 8000, quota: 200 * time.Millisecond}
	harmed := []crunServer{
		{name: "crun's own limits", port: 8001, quota: 12500 * time.Microsecond},
		// Unlike Debian 12's crun, later versions also give the scope a quota, which they round up.
		{name: "a quota on the scope", port: 8002, quota: 12500 * time.Microsecond, annotations: `"org.systemd.property.CPUQuotaPerSecUSec": "uint64 130000"`},
	}

	startSystemd(t, append(harmed, healthy))
	findings := receiveFindings(t)
	if start(t, "--collector.throttle").ready(t) == nil {
		t.Skip("there is nothing to compare")
	}
	healthy.start(t)
	baseline := healthy.send(t, requests)

	var wantFindings []string
	for _, s := range harmed {
		s.start(t)
		s.send(t, requests) // The exporter begins to trace the server.
		before := s.readCounters(t)
		added := (s.send(t, requests) - baseline).Seconds()
		after := s.readCounters(t)

		measured := after.requests - before.requests
		delay := after.delay - before.delay
		intervals := after.intervals - before.intervals
		report("with %s, %.0f of %d requests were measured; the client lost %.1f s, the requests were throttled for %.1f s, and the container for %.1f s",
			s.name, measured, requests, added, delay, intervals)
		assert.InEpsilon(t, requests, measured, 0.02, s.name)
		assert.InEpsilon(t, added, delay, 0.2, s.name)

		group := s.cgroup()[1:]
		assert.Equal(t, 0.125, readMetric(t, "cpu_limit_cores", group), s.name)
		assert.EqualValues(t, crunMemoryLimit, readMetric(t, "memory_limit_bytes", group), s.name)
		assert.Positive(t, readMetric(t, "cpu_throttle_delay_lower_bound_seconds", group), s.name)
		assert.Greater(t, readMetric(t, "network_tcp_segments_total", group), float64(requests), s.name)
		wantFindings = append(wantFindings, event.TypeCPUThrottle+" of "+s.cgroup())
	}

	isOffTopic := func(finding string) bool {
		return strings.HasPrefix(finding, event.TypePodCreation) || !strings.Contains(finding, "/machine.slice/")
	}
	assert.Equal(t, wantFindings, slices.DeleteFunc(findings(), isOffTopic))
}

// serveWork is the program in the containers.
func serveWork(port string) {
	work := func(http.ResponseWriter, *http.Request) {
		runtime.LockOSThread() // burnCPU reads the clock of its thread.
		defer runtime.UnlockOSThread()
		burnCPU(40 * time.Millisecond)
	}
	check(http.ListenAndServe("127.0.0.1:"+port, http.HandlerFunc(work)))
}

const crunMemoryLimit = 128 << 20

type crunServer struct {
	name        string
	port        int
	quota       time.Duration
	annotations string
}

func (s crunServer) bundle() string { return "/bundles/" + s.id() }
func (s crunServer) id() string     { return fmt.Sprintf("%064d", s.port) }
func (s crunServer) cgroup() string { return "/node/machine.slice/libpod-" + s.id() + ".scope" }

func (s crunServer) responds() bool {
	_, err := get(fmt.Sprintf("http://127.0.0.1:%d/", s.port))
	return err == nil
}

// send returns the total latency of the requests, after the exporter has sampled the last request.
func (s crunServer) send(t *testing.T, requests int) (latency time.Duration) {
	for range requests {
		began := time.Now()
		require.True(t, s.responds())
		latency += time.Since(began)
		time.Sleep(330 * time.Millisecond)
	}

	time.Sleep(5 * time.Second)
	return latency
}

type crunCounters struct{ requests, delay, intervals float64 }

func (s crunServer) readCounters(t *testing.T) crunCounters {
	metrics, err := program.Scrape(t.Context(), "http://127.0.0.1:9955/metrics")
	require.NoError(t, err)

	requests := metrics.Find("kernel_gossip_requests_slower_total", "container", s.cgroup(), "than", "0")
	delay := metrics.Find("kernel_gossip_requests_slower_seconds_total", "container", s.cgroup(), "than", "0", "spent", "throttled")
	require.NotNil(t, requests, "the server's requests are measured")

	return crunCounters{program.Value(requests), program.Value(delay), readMetric(t, "cpu_throttle_duration_seconds_sum", s.cgroup()[1:])}
}

// start writes the OCI bundle, for which the container's unit waits. The seccomp profile blocks the call
// with which this binary tests for BPF, because that call is a security event.
func (s crunServer) start(t *testing.T) {
	dir := s.bundle()
	require.NoError(t, os.MkdirAll(dir+"/rootfs", 0o755))
	require.NoError(t, os.Link("/test", dir+"/rootfs/server"))
	write(t, dir+"/draft.json", fmt.Sprintf(`{
		"ociVersion": "1.0.0",
		"root": {"path": "rootfs"},
		"process": {"args": ["/server", "%d"], "env": ["%s=server"], "cwd": "/"},
		"mounts": [{"destination": "/proc", "type": "proc"}, {"destination": "/dev", "type": "tmpfs"}],
		"annotations": {%s},
		"linux": {
			"seccomp": {"defaultAction": "SCMP_ACT_ALLOW", "syscalls": [{"names": ["bpf"], "action": "SCMP_ACT_ERRNO"}]},
			"cgroupsPath": "machine.slice:libpod:%s",
			"namespaces": [{"type": "pid"}, {"type": "mount"}, {"type": "cgroup"}],
			"resources": {"cpu": {"quota": %d, "period": 100000}, "memory": {"limit": %d}}
		}
	}`, s.port, role, s.annotations, s.id(), s.quota.Microseconds(), crunMemoryLimit))
	require.NoError(t, os.Rename(dir+"/draft.json", dir+"/config.json"))

	require.Eventually(t, s.responds, patience, time.Second, "crun starts the server")
	require.FileExists(t, groups+s.cgroup()+"/container/cpu.max")
}

const busConfig = `<busconfig>
	<listen>systemd:</listen>
	<policy context="default"><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy>
</busconfig>`

// startSystemd runs systemd in its own namespaces, with only D-Bus and the containers as its units.
func startSystemd(t *testing.T, servers []crunServer) {
	const units = "/units"
	require.NoError(t, os.Mkdir(units, 0o755))
	writeUnit := func(name, text string) {
		write(t, filepath.Join(units, name), "[Unit]\nDefaultDependencies=no\n"+text+"\n")
	}
	const service = "[Service]\nStandardOutput=file:/dev/console\n"

	write(t, "/etc/passwd", "root:x:0:0::/root:/bin/sh\n")
	write(t, "/etc/os-release", "ID=test\n")
	write(t, "/etc/bus.conf", busConfig)
	writeUnit("dbus.socket", "[Socket]\nListenStream=/run/dbus/system_bus_socket")
	writeUnit("dbus.service", "Requires=dbus.socket\n"+service+"ExecStart=/usr/bin/dbus-daemon --config-file=/etc/bus.conf")

	wanted := "Wants=dbus.service"
	for _, s := range servers {
		name := fmt.Sprintf("crun-%d", s.port)
		wanted += " " + name + ".path"
		writeUnit(name+".path", "[Path]\nPathExists="+s.bundle()+"/config.json")
		// An initramfs does not allow pivot_root.
		writeUnit(name+".service", service+"ExecStart=/usr/bin/crun --systemd-cgroup run --no-pivot --bundle "+s.bundle()+" "+s.id())
	}
	writeUnit("default.target", wanted)

	cmd := exec.Command("/bin/sh", "-ec",
		"mount -t proc proc /proc; umount "+groups+"; mount -t cgroup2 cgroup2 "+groups+"; exec /lib/systemd/systemd --log-target=console")
	cmd.Env = append(os.Environ(), "container=other", "SYSTEMD_UNIT_PATH="+units, "SYSTEMD_GENERATOR_PATH=/none")
	cmd.SysProcAttr = into(t, newGroup(t, "node"))
	cmd.SysProcAttr.Cloneflags = unix.CLONE_NEWPID
	cmd.SysProcAttr.Unshareflags = unix.CLONE_NEWNS | unix.CLONE_NEWCGROUP
	runUntilCleanup(t, cmd)
}
