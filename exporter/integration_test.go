package exporter

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
)

// These tests run the real binary against this machine's kernel, with workloads in separate
// cgroups. Each workload is a child process that runs the test binary. The environment variable
// roleVariable selects what the child does.
const roleVariable = "KERNEL_GOSSIP_TEST_ROLE"

func TestMain(m *testing.M) {
	if role := os.Getenv(roleVariable); role != "" {
		play(role)
		return
	}
	var err error
	buildDir, err = os.MkdirTemp("", "kernel-gossip-exporter-")
	must(err)
	defer os.RemoveAll(buildDir)
	m.Run()
}

// play runs a child's workload, such as getppid:1000. The workload starts at the first line on
// stdin, and stops at the second line or at EOF.
func play(role string) {
	name, argument, _ := strings.Cut(role, ":")
	n, _ := strconv.Atoi(argument) // 0 if the role has no argument
	_, _ = fmt.Scanln()
	var stop atomic.Bool
	go func() {
		_, _ = fmt.Scanln()
		stop.Store(true)
	}()
	switch name {
	case "hog":
		go spin(&stop)
		spin(&stop)
	case "getppid": // call getppid n times, or until stopped if n is 0
		made := 0
		for ; made < n || n == 0 && !stop.Load(); made++ {
			_, _, _ = syscall.RawSyscall(syscall.SYS_GETPPID, 0, 0, 0)
		}
		answer(made)
	case "churn", "keep":
		touchMemory(n, name == "churn", &stop)
	case "network":
		communicate(argument == "full", &stop)
	case "container":
		beginContainer(argument)
	}
}

func spin(stop *atomic.Bool) {
	for !stop.Load() {
	}
}

// answer prints a child's result, and then waits until stdin is closed.
func answer(result any) {
	fmt.Println(result)
	_, _ = io.Copy(io.Discard, os.Stdin)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func read(t *testing.T, path ...string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(path...))
	require.NoError(t, err)
	return string(content)
}

// figure returns the number that follows key in a kernel file. If key is empty, it returns the
// first number.
func figure(t *testing.T, dir, file, key string) (v float64) {
	t.Helper()
	_, rest, _ := strings.Cut("\n"+read(t, dir, file), "\n"+key)
	_, err := fmt.Sscan(rest, &v)
	require.NoError(t, err, "%q in %s/%s", key, dir, file)
	return v
}

var buildDir string // set by TestMain

// binary builds the exporter once and returns its path.
var binary = sync.OnceValues(func() (string, error) {
	path := filepath.Join(buildDir, programName)
	build := exec.Command("go", "build", "-trimpath", "-o", path, "../cmd/"+programName)
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("building the exporter: %w: %s", err, out)
	}
	return path, nil
})

// exporterBinary returns the path of the exporter. If -short is set, it skips the test.
func exporterBinary(t *testing.T) string {
	t.Helper()
	if testing.Short() {
		t.Skip("it builds and runs the exporter")
	}
	path, err := binary()
	require.NoError(t, err)
	return path
}

// instance is a running exporter.
type instance struct {
	t   *testing.T
	url string
	cmd *exec.Cmd
	log strings.Builder // read only after stop has returned
}

func startExporter(t *testing.T, flags ...string) *instance {
	t.Helper()
	path := exporterBinary(t)
	address := nettest.ReservedAddress(t)

	e := &instance{t: t, url: "http://" + address}
	e.cmd = exec.Command(path, append([]string{"--web.listen-address=" + address, "--kubernetes=off"}, flags...)...)
	e.cmd.Env = append(os.Environ(), "KERNEL_GOSSIP_PROFILE=full") // The tests compare all metrics with the kernel.
	e.cmd.Stderr, e.cmd.Stdout = &e.log, &e.log
	require.NoError(t, e.cmd.Start())
	t.Cleanup(e.stop)
	require.Eventually(t, func() bool {
		resp, err := http.Get(e.url + "/-/ready")
		if err != nil {
			return false
		}
		defer resp.Body.Close()
		return resp.StatusCode == http.StatusOK
	}, 2*time.Minute, 50*time.Millisecond, "the exporter did not get ready")
	return e
}

// startCounting starts an exporter, and skips the test unless that exporter counts system calls.
func startCounting(t *testing.T, flags ...string) *instance {
	t.Helper()
	e := startExporter(t, flags...)
	if e.scrape()[`kernel_gossip_exporter_probe_attached{probe="syscalls"}`] != 1 {
		t.Skip("this kernel or these capabilities do not let the syscalls probe attach; doctor says why")
	}
	return e
}

// stop terminates the exporter with SIGTERM, as an init system would. If the test failed, stop
// prints the exporter's log.
func (e *instance) stop() {
	if e.cmd.ProcessState == nil {
		assert.NoError(e.t, e.cmd.Process.Signal(syscall.SIGTERM))
		assert.NoError(e.t, e.cmd.Wait(), "the exporter must exit cleanly on SIGTERM")
	}
	if e.t.Failed() {
		e.t.Logf("the exporter's log:\n%s", &e.log)
	}
}

// scrape returns the value of every series. Each key is a metric name with its labels, as in the
// Prometheus text format.
func (e *instance) scrape() map[string]float64 {
	e.t.Helper()
	resp := get(e.t, e.url+"/metrics")
	require.Equal(e.t, http.StatusOK, resp.status)
	machine := fmt.Sprintf("namespace=%q", strings.TrimPrefix(e.url, "http://")) // A group does not know the exporter's port.
	series := map[string]float64{}
	for line := range strings.SplitSeq(strings.TrimSpace(resp.body), "\n") {
		if strings.HasPrefix(line, "#") {
			continue
		}
		i := strings.LastIndexByte(line, ' ')
		v, err := strconv.ParseFloat(line[i+1:], 64)
		require.NoError(e.t, err, line)
		series[strings.Replace(line[:i], machine, `namespace=""`, 1)] = v
	}
	return series
}

// scrapeUntil returns the first scrape in which the given series exceeds the given value.
func (e *instance) scrapeUntil(series string, above float64, within time.Duration) map[string]float64 {
	e.t.Helper()
	for began := time.Now(); ; time.Sleep(200 * time.Millisecond) {
		s := e.scrape()
		if v, ok := s[series]; ok && v > above {
			return s
		}
		require.Less(e.t, time.Since(began), within, "no %s above %v", series, above)
	}
}

// scrapeAfter waits for a sample that began after the given time. That sample has the probes' current
// counters. Its values from cgroup files can be older, because the exporter reads the files less
// often if they take long to read, for example while another test has a thousand cgroups.
func (e *instance) scrapeAfter(at time.Time) map[string]float64 {
	e.t.Helper()
	return e.scrapeUntil("kernel_gossip_exporter_last_sample_timestamp_seconds", float64(at.UnixNano())/1e9, time.Minute)
}

// scrapePeriods waits until the exporter has read the group's files with at least that many periods.
// It gives up before the 30 s after which the exporter would correct a stale counter anyway.
func (e *instance) scrapePeriods(g *group, periods float64) map[string]float64 {
	e.t.Helper()
	e.scrapeAfter(time.Now())
	return e.scrapeUntil(g.series("cpu_periods_total"), periods-1, 20*time.Second)
}

// eventually waits for a series and returns its value.
func (e *instance) eventually(series string, within time.Duration) float64 {
	e.t.Helper()
	return e.scrapeUntil(series, math.Inf(-1), within)[series]
}

// group is a cgroup that a test creates. It exists in every hierarchy that the tested metrics need.
type group struct {
	t      *testing.T
	path   string // relative to the root of the hierarchy
	dirs   []string
	mounts cgroup.Mounts
	v2     bool
}

func newGroup(t *testing.T, name string) *group {
	t.Helper()
	if testing.Short() {
		t.Skip("it uses the real kernel")
	}
	mounts, err := cgroup.FindMounts("", "/proc")
	require.NoError(t, err)
	if err := unix.Access(mounts.CPU, unix.W_OK); err != nil {
		t.Skipf("needs root, to make cgroups in %s: %v", mounts.CPU, err)
	}
	g := &group{t: t, path: fmt.Sprintf("/kernel-gossip-test-%d-%s", os.Getpid(), name), mounts: mounts, v2: mounts.Version == 2}
	g.join("cpu", mounts.CPU)
	if !g.v2 && mounts.CPUAcct != "" {
		g.join("cpuacct", mounts.CPUAcct)
	}
	return g
}

// join creates the cgroup in a controller's hierarchy. The argument root is the mount point of that
// hierarchy.
func (g *group) join(controller, root string) {
	g.t.Helper()
	require.NotEmpty(g.t, root, "there is no %s controller", controller)
	if g.v2 {
		g.write(root, "cgroup.subtree_control", "+"+controller)
	}
	if dir := root + g.path; !slices.Contains(g.dirs, dir) {
		require.NoError(g.t, os.Mkdir(dir, 0o755))
		g.dirs = append(g.dirs, dir)
		g.t.Cleanup(func() { // the last process may still be exiting
			assert.Eventually(g.t, func() bool { return os.Remove(dir) == nil }, time.Minute, 50*time.Millisecond, "removing %s", dir)
		})
	}
}

// received holds the events of one type that an exporter sent.
type received[E event.Event] struct {
	mu  sync.Mutex
	all []E
}

// listenFor starts a fake operator that collects events of one type. It returns the collected
// events and the flags that make an exporter send to this operator.
func listenFor[E event.Event](t *testing.T, kind string) (*received[E], []string) {
	t.Helper()
	received := &received[E]{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var batch []E
		_ = json.NewDecoder(r.Body).Decode(&batch) // events of other types may fail to decode
		assert.Equal(t, "Bearer secret", r.Header.Get("Authorization"))
		received.mu.Lock()
		defer received.mu.Unlock()
		for _, ev := range batch {
			if ev.About().Type == kind {
				received.all = append(received.all, ev)
			}
		}
	}))
	t.Cleanup(server.Close)
	token := filepath.Join(t.TempDir(), "token")
	require.NoError(t, os.WriteFile(token, []byte("secret"), 0o600))
	return received, []string{"--whisper.url=" + server.URL, "--whisper.token-file=" + token}
}

// of returns the received events that concern the given cgroup.
func (e *received[E]) of(g *group) (found []E) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, ev := range e.all {
		if ev.About().PodName == event.HostPod("", g.path) {
			found = append(found, ev)
		}
	}
	return found
}

// first waits for the first event that concerns the given cgroup, and returns it.
func (e *received[E]) first(g *group, within time.Duration) E {
	g.t.Helper()
	require.Eventually(g.t, func() bool { return len(e.of(g)) > 0 }, within, 50*time.Millisecond, "no event about %s", g.path)
	return e.of(g)[0]
}

// limit sets the quota for the kernel's default period, 100 ms.
func (g *group) limit(quota time.Duration) {
	g.t.Helper()
	g.write(g.mounts.CPU+g.path, g.byVersion("cpu.cfs_quota_us", "cpu.max"), quota.Microseconds())
}

func (g *group) byVersion(v1, v2 string) string {
	if g.v2 {
		return v2
	}
	return v1
}

func (g *group) write(dir, file string, content any) {
	g.t.Helper()
	require.NoError(g.t, os.WriteFile(filepath.Join(dir, file), fmt.Append(nil, content), 0o644))
}

// child is a process in a test cgroup. It starts its workload when begin is called.
type child struct {
	t   *testing.T
	cmd *exec.Cmd
	in  io.WriteCloser
	out io.Reader
}

func (g *group) child(role string) *child {
	g.t.Helper()
	c := &child{t: g.t, cmd: exec.Command(os.Args[0])}
	c.cmd.Env = append(os.Environ(), roleVariable+"="+role)
	if strings.HasPrefix(role, "network:") {
		c.cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	}
	var err error
	c.in, err = c.cmd.StdinPipe()
	require.NoError(g.t, err)
	c.out, err = c.cmd.StdoutPipe()
	require.NoError(g.t, err)
	require.NoError(g.t, c.cmd.Start())
	g.t.Cleanup(c.kill)
	for _, dir := range g.dirs {
		g.write(dir, "cgroup.procs", c.cmd.Process.Pid)
	}
	return c
}

func (c *child) begin() {
	c.t.Helper()
	_, err := io.WriteString(c.in, "\n")
	require.NoError(c.t, err)
}

// count returns the number that the child prints as its result.
func (c *child) count() (n int) {
	c.t.Helper()
	_, err := fmt.Fscanln(c.out, &n)
	require.NoError(c.t, err)
	return n
}

func (c *child) kill() {
	if c.cmd.ProcessState == nil {
		_ = c.cmd.Process.Kill()
		_ = c.cmd.Wait()
	}
}

// kernel reads the group's counters directly from the files, without the exporter's code.
func (g *group) kernel() (periods, throttled, throttledSeconds, usageSeconds float64) {
	g.t.Helper()
	stat := func(key string) float64 { return figure(g.t, g.mounts.CPU+g.path, "cpu.stat", key) }
	if g.v2 {
		return stat("nr_periods"), stat("nr_throttled"), stat("throttled_usec") / 1e6, stat("usage_usec") / 1e6
	}
	return stat("nr_periods"), stat("nr_throttled"), stat("throttled_time") / 1e9, figure(g.t, g.mounts.CPUAcct+g.path, "cpuacct.usage", "") / 1e9
}

// settled waits until the kernel's counters stop changing. The wait is needed because the bandwidth
// timer runs for one more period after the last thread has ended.
func (g *group) settled() {
	g.t.Helper()
	var lastPeriods, lastUsage float64
	require.Eventually(g.t, func() bool {
		periods, _, _, usage := g.kernel()
		same := periods == lastPeriods && usage == lastUsage
		lastPeriods, lastUsage = periods, usage
		return same
	}, 10*time.Second, 500*time.Millisecond, "the kernel's counters are still changing")
}

func (g *group) series(metric string, labels ...string) string {
	all := []string{fmt.Sprintf("container=%q", g.path), `namespace=""`, `pod=""`}
	for i := 0; i < len(labels); i += 2 {
		all = append(all, fmt.Sprintf("%s=%q", labels[i], labels[i+1]))
	}
	slices.Sort(all)
	return "kernel_gossip_" + metric + "{" + strings.Join(all, ",") + "}"
}

// The exported counters equal the values in the kernel's files at the same instant. The throttle
// ratio is Δnr_throttled/Δnr_periods over the window.
func TestCountersEqualTheKernels(t *testing.T) {
	const window = 6
	g := newGroup(t, "hog")
	g.limit(2 * time.Millisecond)
	e := startExporter(t, fmt.Sprintf("--throttle.window=%ds", window))
	hog := g.child("hog")
	hog.begin()

	// Collect the counters of every sample to compute the ratio independently. If a scrape is so
	// late that it may have missed a sample, start over. If the window begins during a sample, keep
	// collecting, because a busy exporter reads the files some time after the sample's timestamp.
	type sample struct{ at, seen, periods, throttled float64 }
	const missed = 900 * time.Millisecond
	var samples []sample
	var first, last sample
	var s map[string]float64
	scraped, deadline := time.Now(), time.Now().Add(3*time.Minute)
	for decided := false; !decided; time.Sleep(50 * time.Millisecond) {
		require.True(t, time.Now().Before(deadline), "no undisturbed window of %d s in 3 minutes", window)
		s = e.scrape()
		if time.Since(scraped) > missed {
			samples = nil
		}
		scraped = time.Now()
		last = sample{s["kernel_gossip_exporter_last_sample_timestamp_seconds"], float64(scraped.UnixNano()) / 1e9, s[g.series("cpu_periods_total")], s[g.series("cpu_throttled_periods_total")]}
		if len(samples) > 0 && samples[len(samples)-1].at == last.at {
			continue
		}
		// After a slow reading, the exporter skips the files, and its samples repeat the old counters.
		// Such a sample can't begin or end a window.
		if len(samples) > 0 && samples[len(samples)-1].periods == last.periods {
			samples = nil
		}
		samples = append(samples, last)
		// Alternate between a low and a high limit, so that the ratio is neither 0 nor 1.
		g.limit([]time.Duration{2 * time.Millisecond, 10 * time.Second}[len(samples)%2])
		start := last.at - window - 0.5 // 0.5 s is half a sampling interval
		if samples[0].at > start-1 {
			continue
		}
		decided = true
		for _, old := range slices.Backward(samples) {
			if old.at >= start {
				first = old
			}
			decided = decided && (old.seen < start || old.at > start+last.seen-last.at)
		}
	}
	byHand := (last.throttled - first.throttled) / (last.periods - first.periods)
	require.Greater(t, last.periods-first.periods, 30.0)
	assert.Equal(t, byHand, s[g.series("cpu_throttle_ratio")], "Δnr_throttled/Δnr_periods from sample %v to %v", first, last)
	assert.Greater(t, byHand, 0.05, "a hog at a fiftieth of a CPU is throttled, however busy the machine is")
	assert.Less(t, byHand, 0.95, "the hog is not throttled while the limit is high")
	t.Logf("ratio by hand %v, on /metrics %v, over %.3f s", byHand, s[g.series("cpu_throttle_ratio")], last.at-first.at)

	g.limit(2 * time.Millisecond)
	limited := func() bool { return e.scrape()[g.series("cpu_limit_cores")] == 0.02 }
	require.Eventually(t, limited, 10*time.Second, 100*time.Millisecond, "limits are read at every fifth sample")

	hog.kill()
	g.settled()
	periods, throttled, throttledSeconds, usage := g.kernel()
	s = e.scrapePeriods(g, periods)
	assert.Equal(t, periods, s[g.series("cpu_periods_total")])
	assert.Equal(t, throttled, s[g.series("cpu_throttled_periods_total")])
	assert.InDelta(t, throttledSeconds, s[g.series("cpu_throttled_seconds_total")], 1e-9)
	assert.InDelta(t, usage, s[g.series("cpu_usage_seconds_total")], 1e-9)
	t.Logf("kernel: %v periods, %v throttled, %v s throttled, %v s used; /metrics: the same", periods, throttled, throttledSeconds, usage)
	e.eventually(g.series("cpu_demand_cores"), 10*time.Second)
	// The emulation computes the reported usage at every multiple of 15 s on the wall clock, and
	// only for containers that are at least 10 s old.
	e.eventually(g.series("cpu_reported_cores", "source", "emulated-15s-window"), time.Minute)
}

// If a program makes 1,000,000 system calls, the exporter counts exactly 1,000,000. The counts for
// 8 busy neighboring cgroups are exact too.
func TestSyscallsAreExact(t *testing.T) {
	const calls, neighbours = 1_000_000, 8
	e := startCounting(t, "--syscalls.names=getppid,futex")
	var groups []*group
	var busy []*child
	for i := range neighbours {
		g := newGroup(t, fmt.Sprintf("neighbour-%d", i))
		groups = append(groups, g)
		busy = append(busy, g.child("getppid:0"))
	}
	mine := newGroup(t, "million")
	c := mine.child(fmt.Sprintf("getppid:%d", calls))
	for _, b := range busy {
		b.begin()
	}
	c.begin()
	require.Equal(t, calls, c.count())
	made := make([]int, neighbours)
	for i, b := range busy {
		require.NoError(t, b.in.Close())
		made[i] = b.count()
	}

	s := e.scrapeAfter(time.Now())
	assert.Equal(t, float64(calls), s[mine.series("syscalls_total", "syscall", "getppid")])
	for i, g := range groups {
		assert.Equal(t, float64(made[i]), s[g.series("syscalls_total", "syscall", "getppid")],
			"neighbour %d; its other calls: %v, its run-queue waits: %v", i,
			s[g.series("syscalls_total", "syscall", "other")], s[g.series("cpu_runqueue_wait_seconds_count")])
	}
	for _, reason := range []string{"map_full", "skipped"} {
		lost := fmt.Sprintf(`kernel_gossip_exporter_events_lost_total{probe="syscalls",reason="%s"}`, reason)
		assert.Zero(t, e.eventually(lost, 20*time.Second), reason)
	}
	t.Logf("%d calls counted as %v; neighbours made %v", calls, s[mine.series("syscalls_total", "syscall", "getppid")], made)
}

// A throttled cgroup is reported to the operator.
func TestWhisperReachesTheOperator(t *testing.T) {
	received, flags := listenFor[event.CPUThrottle](t, event.TypeCPUThrottle)
	startExporter(t, flags...)
	g := newGroup(t, "whispers")
	g.limit(2 * time.Millisecond)
	g.child("hog").begin()
	got := received.first(g, time.Minute)
	assert.Greater(t, got.ThrottlePercentage, 50.0)
	assert.Equal(t, "kernel-gossip", got.Namespace)
	assert.Equal(t, new(0.02), got.CPULimit)
	require.NotNil(t, got.ActualCPUUsage)
	assert.InDelta(t, 0.02, *got.ActualCPUUsage, 0.02)
	assert.False(t, got.Resolved)
}

func TestPages(t *testing.T) {
	e := startExporter(t)
	assert.Contains(t, get(t, e.url).body, `href="metrics"`, "the link must be relative to work behind a proxy")
	for path, status := range map[string]int{"/": 200, "/-/healthy": 200, "/nowhere": 404, "/debug/pprof/": 404} {
		assert.Equal(t, status, get(t, e.url+path).status, path)
	}
}

func TestTopAndDoctor(t *testing.T) {
	path := exporterBinary(t)
	g := newGroup(t, "top")
	g.limit(2 * time.Millisecond)
	g.child("hog").begin()
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()

	out, err := exec.CommandContext(ctx, path, "top", "-o", "json", "--rows=100000", // tests of other packages may throttle a thousand cgroups at the same time
		"--kubernetes=off", "--log.level=error").Output()
	require.NoError(t, err)
	var rows []map[string]any
	require.NoError(t, json.Unmarshal(out, &rows))
	i := slices.IndexFunc(rows, func(r map[string]any) bool { return r["container"] == g.path })
	require.NotEqual(t, -1, i, "%s is not among %d rows", g.path, len(rows))
	assert.Equal(t, 0.02, rows[i]["limit_cores"])
	assert.Greater(t, rows[i]["throttle_ratio"], 0.5)
	assert.InDelta(t, 0.02, rows[i]["used_cores"], 0.02)

	address, _ := serve(t, prometheus.NewRegistry()) // keeps doctor away from any process that listens on the default port
	out, err = exec.CommandContext(ctx, path, "doctor", "--web.listen-address="+address, "--kubernetes=off", "--log.level=error").Output()
	require.NoError(t, err)
	for _, what := range []string{"cgroups", "throttle counters", "probe throttle", "probe syscalls", "probe runqueue", "Kubernetes"} {
		assert.Contains(t, string(out), what)
	}
}

func TestDoctorStrictExitCode(t *testing.T) {
	address, _ := serve(t, prometheus.NewRegistry())
	// The token file does not exist, so the operator check fails on every machine.
	args := []string{"doctor", "--kubernetes=off", "--web.listen-address=" + address, "--whisper.url=http://" + address,
		"--whisper.token-file=" + t.TempDir() + "/missing"}
	path := exporterBinary(t)
	require.NoError(t, exec.CommandContext(t.Context(), path, args...).Run())
	var exit *exec.ExitError
	require.ErrorAs(t, exec.CommandContext(t.Context(), path, append(args, "--strict")...).Run(), &exit)
	assert.Equal(t, 2, exit.ExitCode())
}

// An invalid flag makes the exporter exit with an error that identifies the problem.
func TestInvalidFlagsAreReported(t *testing.T) {
	path := exporterBinary(t)
	for name, tt := range map[string]struct {
		flags []string
		want  string
	}{
		"no such call":     {[]string{"--syscalls.names=read,opennat"}, `no system call "opennat"`},
		"window too short": {[]string{"--throttle.window=1s"}, "--throttle.window=1s: must be between 5s and 10m"},
		"operator's URL":   {[]string{"--whisper.url=operator:8080"}, "--whisper.url must be a URL"},
		"no cgroups there": {[]string{"--cgroup.root=" + t.TempDir(), "--kubernetes=off"}, "finding cgroups"},
		"not in a cluster": {[]string{"--kubernetes=on"}, "--kubernetes=on"},
		"unknown flag":     {[]string{"--colector.cpu"}, "colector.cpu"},
		"metrics at root":  {[]string{"--web.telemetry-path=/"}, "--web.telemetry-path"},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			out, err := exec.CommandContext(ctx, path, append(tt.flags, "--web.listen-address=127.0.0.1:0")...).CombinedOutput()
			var exit *exec.ExitError
			require.ErrorAs(t, err, &exit)
			assert.Equal(t, 1, exit.ExitCode())
			assert.Contains(t, string(out), tt.want)
		})
	}
}
