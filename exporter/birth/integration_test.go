package birth

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/birth/straced"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

var recordBirths = flag.String("record-births", "", "directory to write the events and counters of births to, as the tests of exporter/birth play them: birth/testdata")

// recorder returns a function that writes values to the named file in the directory *recordBirths.
// If that flag is not set, the values are discarded.
func recorder(t *testing.T, name string) func(any) {
	t.Helper()
	if *recordBirths == "" {
		return discard
	}
	file, err := os.Create(filepath.Join(*recordBirths, name))
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, file.Close()) })
	encoder := json.NewEncoder(file)
	return func(v any) { assert.NoError(t, encoder.Encode(v)) }
}

func discard(any) {}

// need skips the test unless these programs are installed.
func need(t testing.TB, programs ...string) {
	t.Helper()
	for _, program := range programs {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("needs %s", program)
		}
	}
}

// run runs a command in dir. If the command fails, the error includes its output.
func run(dir string, command ...string) error {
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", cmd, err, out)
	}
	return nil
}

// object is a part of a bundle's config.json.
type object = map[string]any

// bundle returns an OCI bundle whose container runs "busybox true". The optional functions can
// modify the bundle's config.
func bundle(t testing.TB, changes ...func(config object)) string {
	t.Helper()
	need(t, "runc", "busybox")
	dir := t.TempDir()
	require.NoError(t, run(dir, "sh", "-c", `install -D "$(command -v busybox)" rootfs/bin/busybox && runc spec`))
	path := filepath.Join(dir, "config.json")
	raw, err := os.ReadFile(path)
	require.NoError(t, err)
	var config object
	require.NoError(t, json.Unmarshal(raw, &config))
	process := config["process"].(object)
	process["args"], process["terminal"] = []string{"/bin/busybox", "true"}, false
	for _, change := range changes {
		change(config)
	}
	raw, err = json.Marshal(config)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(path, raw, 0o644))
	return dir
}

// followBirths traces container starts, and passes the kernel's events and counters to the given
// recording function. It returns a function that waits for a pod's birth certificate.
func followBirths(t testing.TB, index Pods, record func(any)) func(pod string) event.PodCreation {
	t.Helper()
	certificates := make(chan event.PodCreation, 16)
	t.Cleanup(follow(t, index, record, func(e event.Event) { certificates <- e.(event.PodCreation) }))
	return func(pod string) (e event.PodCreation) {
		for e.PodName != pod {
			select {
			case e = <-certificates:
			case <-time.After(30 * time.Second):
				require.Fail(t, "there is no certificate")
			}
		}
		return e
	}
}

// recording wraps the source of the kernel's events and counters, and records everything that is
// read from it.
type recording struct {
	Kernel
	record  func(any)
	running chan struct{} // closed when the Follower is ready
}

func (r *recording) Run(ctx context.Context, every time.Duration, handle func(*trace.Event), tick func(time.Duration)) error {
	close(r.running)
	return r.Kernel.Run(ctx, every, func(e *trace.Event) {
		r.record(*e)
		handle(e)
	}, tick)
}

func (r *recording) Counts(visit func(trace.Count)) error {
	var all []trace.Count
	err := r.Kernel.Counts(func(c trace.Count) {
		all = append(all, c)
		visit(c)
	})
	if len(all) > 0 {
		r.record(all)
	}
	return err
}

// follow traces container starts until the returned function is called.
func follow(t testing.TB, index Pods, record func(any), report func(event.Event)) (stop func()) {
	t.Helper()
	if testing.Short() {
		t.Skip("it uses the real kernel")
	}
	if os.Geteuid() != 0 {
		t.Skip("needs root: it attaches BPF programs and runs containers")
	}
	log := slog.New(slog.NewTextHandler(t.Output(), nil))
	tracer := bpf.Open(t.Context(), bpf.Config{Log: log, Probes: []bpf.Probe{bpf.ProbeBirth}})
	kernel, err := tracer.Births()
	if err != nil {
		t.Skipf("this kernel does not have the probe: %s", tracer.Status()[0].Reason)
	}
	watched := &recording{kernel, record, make(chan struct{})}
	b := NewFollower(FollowerConfig{Kernel: watched, Pods: index, Namespace: "test", Report: report, Always: index == nil && report != nil, Log: log})
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- b.Run(ctx) }()
	<-watched.running
	return func() {
		cancel()
		assert.NoError(t, <-done)
		assert.NoError(t, tracer.Close())
	}
}

// The birth certificate must count the same system calls, execves, mounts and namespaces as strace
// does in the same run.
func TestBirthOfAContainerAgainstStrace(t *testing.T) {
	t.Run("runc", func(t *testing.T) { againstStrace(t, "runc") })
	t.Run("crun", func(t *testing.T) { againstStrace(t, "crun", "--cgroup-manager=disabled") })
}

// hybrid is where systemd mounts cgroup v2 when the controllers are on v1. crun fails if it finds
// that mount.
const hybrid = "/sys/fs/cgroup/unified"

func againstStrace(t *testing.T, runtime string, flags ...string) {
	need(t, runtime, "strace")
	certificateOf := followBirths(t, nil, recorder(t, runtime+".jsonl"))
	dir, id := bundle(t), runtime+"-"+strconv.Itoa(os.Getpid())
	log := filepath.Join(t.TempDir(), "strace")
	arguments := append([]string{"strace", "-f", "-ttt", "-s", "64", "-o", log, runtime}, flags...)
	arguments = append(arguments, "run", id)
	if _, err := os.Stat(hybrid); err == nil && runtime == "crun" {
		arguments = append([]string{"unshare", "--mount", "sh", "-c", "umount " + hybrid + ` && exec "$@"`, "sh"}, arguments...)
	}
	require.NoError(t, run(dir, arguments...))
	e := certificateOf(id)
	file, err := os.Open(log)
	require.NoError(t, err)
	defer file.Close()
	want, err := straced.Read(file, "/bin/busybox")
	require.NoError(t, err)

	require.True(t, *e.Complete, "%v", e.IncompleteReasons)
	assert.False(t, e.Failed)
	// Counting stops at some point during the entrypoint's execve. Under strace, that execve takes
	// long enough for the runtime to make a few more calls.
	assert.GreaterOrEqual(t, float64(e.TotalSyscalls), 0.99*float64(want.Before))
	assert.LessOrEqual(t, float64(e.TotalSyscalls), 1.01*float64(want.Calls))
	assert.EqualValues(t, want.Execs(), *e.Execs)
	assert.EqualValues(t, want.Mounts(), *e.Mounts)
	made := map[string]int{}
	for _, n := range e.Namespaces {
		if n.Created > 0 {
			made[n.Kind] = int(n.Created)
		}
	}
	assert.Equal(t, want.Created, made)
	counted := map[string]int{}
	for _, s := range e.Syscalls {
		counted[s.Name] = int(s.Count)
	}
	// Do not compare execve, because the first execve happens before the process is recognized as a
	// container runtime.
	for _, name := range []string{"mount", "execveat", "unshare", "setns", "pivot_root", "capset", "mkdirat"} {
		assert.GreaterOrEqual(t, counted[name], want.Begun[name], name)
		assert.LessOrEqual(t, counted[name], want.Named[name], name)
	}
	require.Len(t, e.Containers, 1)
	assert.Equal(t, id, e.Containers[0].ContainerID)
	assert.Equal(t, "/bin/busybox", e.Containers[0].Entrypoint)
	t.Logf("system calls: %d here, %d to %d by strace; of them set-up: %d; execs %d, mounts %d, namespaces %v",
		e.TotalSyscalls, want.Before, want.Calls, *e.SetupSyscalls, *e.Execs, *e.Mounts, made)
}

// podman starts conmon, and conmon starts the runtime. The container gets one birth certificate
// that covers all three programs.
func TestBirthByPodman(t *testing.T) {
	need(t, "podman")
	certificateOf := followBirths(t, nil, discard)
	root, state := filepath.Join(bundle(t), "rootfs"), t.TempDir()
	cid := filepath.Join(state, "cid")
	parent := "kernel-gossip-podman-" + strconv.Itoa(os.Getpid())
	t.Cleanup(func() { // conmon has its own nested cgroup and exits later
		assert.Eventually(t, func() bool {
			left := 0
			for _, pattern := range []string{"/sys/fs/cgroup", "/sys/fs/cgroup/*"} {
				for _, group := range []string{parent + "/conmon", parent} {
					groups, err := filepath.Glob(filepath.Join(pattern, group))
					require.NoError(t, err)
					for _, g := range groups {
						if os.Remove(g) != nil {
							left++
						}
					}
				}
			}
			return left == 0
		}, 10*time.Second, 50*time.Millisecond, "podman's cgroups stay")
	})
	// The ulimits must not exceed those of this process, because this process may lack the
	// permission to raise its ulimits.
	require.NoError(t, run(state, "podman", "--runtime=runc", "--root="+state+"/graph", "--runroot="+state+"/run", "--tmpdir="+state+"/tmp",
		"--storage-driver=vfs", "--cgroup-manager=cgroupfs", "run", "--rm", "--cidfile="+cid, "--cgroup-parent=/"+parent, "--network=none",
		"--ulimit=nofile=1024:1024", "--ulimit=nproc=1024:1024", "--rootfs", root, "/bin/busybox", "true"))
	raw, err := os.ReadFile(cid)
	require.NoError(t, err)
	id := strings.TrimSpace(string(raw))
	e := certificateOf(id)
	assert.True(t, *e.Complete, "%v", e.IncompleteReasons)
	assert.False(t, e.Failed, e.Failure)
	require.Len(t, e.Containers, 1)
	assert.Equal(t, "/bin/busybox", e.Containers[0].Entrypoint)
	roles := map[string]uint64{}
	for _, r := range e.Roles {
		roles[r.Role] += r.Syscalls
	}
	for _, role := range []string{"podman", "shim", "runc create", "runc init", "runc start"} {
		assert.NotZero(t, roles[role], "%s: %v", role, roles)
	}
	t.Logf("system calls: %d, of them set-up: %d; execs %d, mounts %d, by role %v", e.TotalSyscalls, *e.SetupSyscalls, *e.Execs, *e.Mounts, roles)
}

// A runtime hook adds nftables rules with iptables-nft, as a CNI plugin would. The birth
// certificate must count these rules, however many are added in one batch.
func TestBirthWithFirewallRules(t *testing.T) {
	need(t, "iptables-nft-restore", "unshare")
	const rules = 120
	var restore strings.Builder
	restore.WriteString("*filter\n:KERNEL-GOSSIP - [0:0]\n")
	for i := range rules {
		fmt.Fprintf(&restore, "-A KERNEL-GOSSIP -s 10.1.2.%d/32 -p tcp -m tcp --dport 443 -j ACCEPT\n", i)
	}
	restore.WriteString("COMMIT\n")
	file, id := filepath.Join(t.TempDir(), "rules"), "firewall-"+strconv.Itoa(os.Getpid())
	require.NoError(t, os.WriteFile(file, []byte(restore.String()), 0o644))
	if out, err := exec.Command("unshare", "--net", "iptables-nft-restore", file).CombinedOutput(); err != nil {
		t.Skipf("this kernel has no nftables for iptables: %s", out)
	}
	unshare, err := exec.LookPath("unshare")
	require.NoError(t, err)
	// Use a separate network namespace, so that this machine's rules do not change.
	dir := bundle(t, func(config object) {
		config["hooks"] = object{"createRuntime": []object{{
			"path": unshare, "args": []string{"unshare", "--net", "sh", "-c", "iptables-nft-restore " + file + " && iptables-nft -A OUTPUT -j ACCEPT"},
			"env": []string{"PATH=" + os.Getenv("PATH")},
		}}}
	})
	certificateOf := followBirths(t, nil, discard)
	require.NoError(t, run(dir, "runc", "run", id))
	e := certificateOf(id)
	assert.True(t, *e.Complete, "%v", e.IncompleteReasons)
	require.NotNil(t, e.Network)
	require.NotNil(t, e.Network.FirewallRules)
	assert.EqualValues(t, rules+1, *e.Network.FirewallRules)
}

func TestBirthWithASlowHook(t *testing.T) {
	const sleepMs = 1000

	id := "hook-" + strconv.Itoa(os.Getpid())
	dir := bundle(t, func(config object) {
		config["hooks"] = object{"createRuntime": []object{{
			"path": "/bin/sh", "args": []string{"sh", "-c", "exec sleep 1"}, "env": []string{"PATH=" + os.Getenv("PATH")},
		}}}
	})
	certificateOf := followBirths(t, nil, discard)
	require.NoError(t, run(dir, "runc", "run", id))

	took := map[string]float64{}
	for _, s := range certificateOf(id).Timeline {
		took[s.Action] += ptr.Deref(s.DurationMs, 0)
	}
	assert.GreaterOrEqual(t, took["hook sh"], float64(sleepMs), "%v", took)
	assert.NotContains(t, took, "hook sleep", "the process is one hook")
	assert.LessOrEqual(t, took["mounts"]+took["hook sh"], took["runc run"], "the hook's time is not charged to the mounts")
}

func TestBirthThatFails(t *testing.T) {
	for _, tc := range []struct{ name, file, cause string }{
		{"there is no such program", "", "runc init ended with status 1"},
		{"the program is not executable", "no program", "execve of /bin/program: exec format error; runc init ended with status 1"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			certificateOf := followBirths(t, nil, discard)
			id := fmt.Sprintf("failing-%d-%d", os.Getpid(), len(tc.file))
			dir := bundle(t, func(config object) { config["process"].(object)["args"] = []string{"/bin/program"} })
			if tc.file != "" {
				require.NoError(t, os.WriteFile(filepath.Join(dir, "rootfs/bin/program"), []byte(tc.file), 0o755))
			}
			require.Error(t, run(dir, "runc", "run", id))
			e := certificateOf(id)
			assert.True(t, e.Failed)
			assert.Contains(t, e.Failure, "never reached its entrypoint: "+tc.cause)
			require.Len(t, e.Containers, 1)
			assert.Nil(t, e.Containers[0].EntrypointMs)
			assert.Contains(t, e.Containers[0].Failure, tc.cause)
			assert.NotZero(t, e.TotalSyscalls)
		})
	}
}

// onePod is a fake API server that has one pod with one container.
type onePod struct {
	uid, id  string
	accepted time.Time // when the kubelet accepted the pod
}

func (p onePod) ByPodUID(uid string) (pods.Container, bool) {
	return pods.Container{Namespace: "shop", Pod: "cart", PodUID: uid}, uid == p.uid
}

func (p onePod) ByContainerID(id string) (pods.Container, bool) {
	return pods.Container{Namespace: "shop", Pod: "cart", Container: "app", PodUID: p.uid, ContainerID: id}, id == p.id
}

func (p onePod) Birth(uid string) (pods.Birth, bool) {
	return pods.Birth{Created: time.Now().Add(-time.Minute), Accepted: p.accepted, Containers: []pods.ContainerBirth{{Name: "app"}}}, uid == p.uid
}

// Counting of system calls starts when a pod's cgroup is created, which is normally the kubelet's
// job. If the runtime places a container in a pod's cgroup, the container is attributed to that
// pod.
func TestBirthOfAPod(t *testing.T) {
	const uid = "5f0c9a3e-4b7d-4c53-9a51-0d6c1f2b3a4d"
	id := strings.Repeat("0123456789abcdef", 4)
	certificateOf := followBirths(t, onePod{uid: uid, id: id}, recorder(t, "pod.jsonl"))
	parent := "/kubepods/burstable/pod" + uid
	dir := bundle(t, func(config object) { config["linux"].(object)["cgroupsPath"] = parent + "/" + id })

	root := "/sys/fs/cgroup"
	if _, err := os.Stat(root + "/cgroup.controllers"); err != nil {
		root += "/cpu"
	}
	made := filepath.Join(root, parent)
	require.NoError(t, os.MkdirAll(made, 0o755))
	t.Cleanup(func() { // also remove the directories that runc created in other hierarchies, if empty
		roots, err := filepath.Glob("/sys/fs/cgroup/*")
		assert.NoError(t, err)
		for _, root := range append(roots, root) {
			for d := parent; d != "/"; d = filepath.Dir(d) {
				_ = os.Remove(filepath.Join(root, d))
			}
		}
	})
	time.Sleep(200 * time.Millisecond) // simulate the kubelet's other work before it starts the container
	require.NoError(t, run(dir, "runc", "run", id))
	e := certificateOf("cart")
	assert.Equal(t, "shop", e.Namespace)
	assert.Equal(t, uid, e.PodUID)
	assert.True(t, *e.Complete, "%v", e.IncompleteReasons)
	assert.False(t, e.Failed)
	require.Len(t, e.Containers, 1)
	assert.Equal(t, "app", e.Containers[0].Name)
	assert.Equal(t, "/bin/busybox", e.Containers[0].Entrypoint)
	assert.Greater(t, e.TotalSyscalls, uint64(1000))
	assert.Equal(t, "scheduler", e.Timeline[0].Actor, "what the API server knows comes first")
	assert.Equal(t, "made the pod's cgroup", e.Timeline[1].Action)
}
