package bpf

import (
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// entered is the name of an environment variable. It is set after a child has called the function
// enter.
const entered = "KERNEL_GOSSIP_TEST_ENTERED"

// enter imitates the last step of a container runtime. It unshares the given namespaces and executes
// this binary as the container's entrypoint.
func enter(namespaces int) {
	runtime.LockOSThread()
	check(unix.Unshare(namespaces))
	check(unix.Exec("/proc/self/exe", []string{"orders"}, append(os.Environ(), entered+"=1")))
}

// securityKinds returns the actions that a child can perform. The kernel denies some actions, which
// does not matter because the probe counts attempts.
func securityKinds(paths []string) map[string]func() {
	runtime.LockOSThread() // namespaces belong to a thread
	raw := func(want unix.Errno, number, first, second uintptr) func() {
		return func() {
			_, _, err := unix.RawSyscall6(number, first, second, 0, 0, 0, 0)
			failsWith(err, want)
		}
	}
	const self, missing = "/proc/self/exe", "/there/is/none"
	user := &syscall.Credential{Uid: 1000, Gid: 1000}
	return map[string]func(){
		"unshare":  raw(0, unix.SYS_UNSHARE, unix.CLONE_NEWUTS|unix.CLONE_NEWIPC, 0),
		"harmless": raw(0, unix.SYS_UNSHARE, unix.CLONE_FILES, 0),
		"setuid":   raw(0, unix.SYS_SETUID, 0, 0),
		"ptrace":   raw(unix.ESRCH, unix.SYS_PTRACE, unix.PTRACE_SEIZE, math.MaxInt32),
		"detach":   raw(unix.ESRCH, unix.SYS_PTRACE, unix.PTRACE_DETACH, math.MaxInt32),
		"bpf":      raw(unix.EINVAL, unix.SYS_BPF, 1000, 0),
		"fsmount":  raw(unix.EBADF, unix.SYS_FSMOUNT, math.MaxInt32, 0),
		"setns":    func() { check(unix.Setns(must(unix.Open("/proc/self/ns/uts", unix.O_CLOEXEC, 0)), 0)) },
		"mount":    func() { failsWith(unix.Mount("what", missing, "tmpfs", 0, ""), unix.ENOENT) },
		"open_tree": func() {
			_, err := unix.OpenTree(unix.AT_FDCWD, missing, unix.OPEN_TREE_CLONE)
			failsWith(err, unix.ENOENT)
			check(unix.Close(must(unix.OpenTree(unix.AT_FDCWD, "/", 0)))) // Without OPEN_TREE_CLONE, the call must not count.
		},
		"module": func() { // Both calls fail, because neither input is a module.
			_ = unix.InitModule([]byte("none"), "")
			_ = unix.FinitModule(must(unix.Open("/proc/self/stat", unix.O_CLOEXEC, 0)), "", 0)
		},
		"load_module": func() { check(unix.InitModule(must(os.ReadFile(paths[0])), "")) },
		"exec":        func() { spawn(paths[0], "", nil) },
		"as_user":     func() { spawn(paths[0], "", &syscall.SysProcAttr{Credential: user}) },
		"clone":       func() { spawn(self, "", &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWUTS}) },
		"become": func() {
			spawn(self, "setuid 1\n", &syscall.SysProcAttr{Credential: user, AmbientCaps: []uintptr{unix.CAP_SETUID}})
		},
		"mapped_root":   func() { spawn(self, "setuid 1\n", inUserNamespace(0, must(strconv.Atoi(paths[0])))) },
		"mapped_become": func() { spawn(self, "setuid 1\n", inUserNamespace(1, must(strconv.Atoi(paths[0])))) },
		"new_mounts":    raw(0, unix.SYS_UNSHARE, unix.CLONE_NEWNS, 0),
		"hook": func() {
			spawn(self, "mount 1\nclone 1\nnested_hook 1\n", nil)
		},
		"nested_hook": func() { // NVIDIA's hook runs ldconfig in this way.
			spawn(self, "mount 1\nmemfd 1\n", &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWNS})
		},
		"capable": func() {
			for _, path := range paths {
				spawn(path, "", &syscall.SysProcAttr{Credential: user, AmbientCaps: []uintptr{unix.CAP_SETUID}})
			}
		},
		"lowered": func() { // The child inherits this thread's lower capabilities, and execve restores them.
			header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
			caps := [2]unix.CapUserData{{Permitted: 1<<unix.CAP_SETUID | 1<<unix.CAP_SETGID, Effective: 1<<unix.CAP_SETUID | 1<<unix.CAP_SETGID}}
			check(unix.Capset(&header, &caps[0]))
			spawn(paths[0], "", nil)
		},
		"refused": func() {
			refuse(unix.SYS_UNSHARE)
			raw(unix.EPERM, unix.SYS_UNSHARE, unix.CLONE_NEWUTS, 0)()
		},
		"memfd": func() {
			fd := must(unix.MemfdCreate("nameless", 0))
			defer unix.Close(fd)
			must(unix.Write(fd, must(os.ReadFile(self))))
			spawn(fmt.Sprintf("/proc/self/fd/%d", fd), "", nil) // The child resolves this path, so it gets this thread's file table.
		},
		"write":          func() { openFiles(paths, os.O_WRONLY) },
		"read":           func() { openFiles(paths, os.O_RDONLY) },
		"create":         func() { openFiles(paths, os.O_WRONLY|os.O_CREATE) },
		"create_at":      func() { createAt(paths[0], paths[1], 0) },
		"create_in_root": func() { createAt(paths[0], paths[1], unix.RESOLVE_IN_ROOT) },
		"settings":       func() { makeSettingsAndCopies(paths[0]) },
	}
}

// inUserNamespace returns the attributes of a user with CAP_SETUID in a new user namespace. Root is the
// last entry of the namespace's map.
func inUserNamespace(uid uint32, entries int) *syscall.SysProcAttr {
	var ids []syscall.SysProcIDMap
	for id := entries - 1; id >= 0; id-- {
		ids = append(ids, syscall.SysProcIDMap{ContainerID: id, HostID: 655360 + id, Size: 1})
	}

	return &syscall.SysProcAttr{
		Cloneflags: unix.CLONE_NEWUSER, UidMappings: ids, GidMappings: ids,
		Credential: &syscall.Credential{Uid: uid, NoSetGroups: true}, AmbientCaps: []uintptr{unix.CAP_SETUID},
	}
}

// spawn starts another child process, and waits until that process has executed the commands.
func spawn(path, commands string, attributes *syscall.SysProcAttr) {
	cmd := exec.Command(path)
	cmd.Env, cmd.SysProcAttr = []string{asChild + "=orders"}, attributes
	if commands != "" {
		cmd.Stdin = strings.NewReader(commands)
	}
	check(cmd.Run())
}

func openFiles(paths []string, flags int) {
	for _, path := range paths {
		if f, err := os.OpenFile(path, flags, 0); !errors.Is(err, os.ErrPermission) && !errors.Is(err, unix.EROFS) {
			check(must(f, err).Close())
		}
	}
}

// container returns a group with a process that was started like a container's entrypoint.
func container(t testing.TB) (*group, *process) {
	t.Helper()
	g := newGroup(t)
	return g, g.enter(t)
}

func (g *group) enter(t testing.TB) *process {
	t.Helper()
	p := g.start(t)
	p.do(t, "unshare 2") // a runtime does this before the container starts
	p.do(t, "mount 1")
	p.do(t, "clone 1") // The runtime's children don't count either.
	p.do(t, "enter")
	return p
}

// copyOfThis copies this program to path.
func copyOfThis(t testing.TB, path string, mode os.FileMode) {
	t.Helper()
	self, err := os.ReadFile("/proc/self/exe")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(path, self, 0o755))
	require.NoError(t, os.Chmod(path, mode))
}

// openDir returns a directory that every user can access.
func openDir(t testing.TB) string {
	t.Helper()
	dir := t.TempDir()
	for d := dir; d != "/" && d != os.TempDir(); d = filepath.Dir(d) {
		require.NoError(t, os.Chmod(d, 0o755))
	}
	return dir
}

func TestRootInUserNamespace(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeSecurity)
	for _, entries := range []int{2, 5, 8} { // The kernel stores more than five entries differently.
		g, p := container(t)
		gains := func() uint64 { return reading(t, tracer.Security)[g.id].Counts[SecurityPrivilegeGain] }

		p.do(t, "mapped_root 1 %d", entries)
		assert.Zero(t, gains(), "root stays root, %d entries", entries)

		p.do(t, "mapped_become 1 %d", entries)
		assert.EqualValues(t, 1, gains(), "a user becomes root, %d entries", entries)
	}
}

func TestRootThatRegainsItsCapabilities(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeSecurity)
	setuid := filepath.Join(openDir(t), "setuid")
	copyOfThis(t, setuid, 0o755|os.ModeSetuid)

	g, p := container(t)
	gains := func() uint64 { return reading(t, tracer.Security)[g.id].Counts[SecurityPrivilegeGain] }

	p.do(t, "lowered 3 %s", setuid)
	assert.Zero(t, gains(), "root stays root")

	p.do(t, "as_user 2 %s", setuid)
	assert.EqualValues(t, 2, gains(), "root's child is a user, and becomes root again")
}

func TestFileCapabilities(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeSecurity)
	for name, tc := range map[string]struct {
		permitted uint16
		mode      os.FileMode
		routine   uint64
	}{
		"a web server":       {permitted: 1 << unix.CAP_NET_BIND_SERVICE, routine: 2},
		"ping":               {permitted: 1 << unix.CAP_NET_RAW, routine: 2},
		"another capability": {permitted: 1<<unix.CAP_NET_RAW | 1<<unix.CAP_SETUID},
		"also setuid root":   {permitted: 1 << unix.CAP_NET_RAW, mode: os.ModeSetuid},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(openDir(t), "program")
			copyOfThis(t, path, 0o755|tc.mode)
			attribute := [20]byte{3: 2, 4: byte(tc.permitted), 5: byte(tc.permitted >> 8)} // struct vfs_cap_data, revision 2
			err := unix.Setxattr(path, "security.capability", attribute[:], 0)
			if errors.Is(err, unix.ENOTSUP) {
				t.Skip("the file system does not support file capabilities")
			}
			require.NoError(t, err)

			g, p := container(t)
			p.do(t, "as_user 2 %s", path)

			got := reading(t, tracer.Security)[g.id]
			assert.EqualValues(t, 2, got.Counts[SecurityPrivilegeGain])
			assert.Equal(t, tc.routine, got.RoutineGains)
		})
	}
}

func TestSecurityEventsAreCountedExactly(t *testing.T) {
	for name, probes := range map[string][]Probe{"alone": {ProbeSecurity}, "called by the syscalls probe": {ProbeSyscalls, ProbeSecurity}} {
		t.Run(name, func(t *testing.T) { countSecurityEvents(t, probes) })
	}
}

func countSecurityEvents(t *testing.T, probes []Probe) {
	tracer := open(t, Config{Probes: probes})
	if !attached(t, tracer, ProbeSecurity) {
		return
	}
	dir := openDir(t)
	setuid, plain, agent := filepath.Join(dir, "setuid"), filepath.Join(dir, "plain"), filepath.Join(dir, "missing", "release_agent")
	copyOfThis(t, setuid, 0o755|os.ModeSetuid)
	copyOfThis(t, plain, 0o755)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "my_core_pattern"), nil, 0o644))

	one, p := container(t)
	two, q := container(t)
	quiet, r := container(t)
	newcomer := one.start(t) // This process enters the container as if kubectl exec had started it.
	newcomer.do(t, "unshare 5")

	p.do(t, "unshare 3")
	q.do(t, "unshare 4")
	p.do(t, "harmless 7")
	p.do(t, "setns 5")
	p.do(t, "clone 2")
	p.do(t, "mount 3")
	q.do(t, "fsmount 2")
	q.do(t, "open_tree 4")
	p.do(t, "ptrace 6")
	p.do(t, "detach 6")
	q.do(t, "module 2")
	p.do(t, "exec 3 %s", plain)
	p.do(t, "memfd 2")
	p.do(t, "as_user 4 %s", setuid)
	p.do(t, "as_user 4 %s", plain)
	q.do(t, "become 2")
	q.do(t, "setuid 5")
	p.do(t, "create_at 3 / %s", agent) // A failed attempt counts too.
	p.do(t, "read 5 /proc/sys/kernel/core_pattern")
	q.do(t, "write 3 /proc/sys/kernel/core_pattern")
	q.do(t, "write 3 %s", filepath.Join(dir, "my_core_pattern"))
	r.do(t, "exec 3 %s", plain)
	r.do(t, "call 1000")
	newcomer.do(t, "enter")
	newcomer.do(t, "unshare 10")
	p.do(t, "bpf 9")

	all := reading(t, tracer.Security)
	// Each start of the test binary makes bpf system calls to detect kernel features.
	starts := all[quiet.id].Counts[SecurityBPF] / 4
	want := map[uint64]map[SecurityEvent]uint64{
		one.id: {
			SecurityUnshare: 3 + 10, SecuritySetns: 5, SecurityClone: 2, SecurityMount: 3, SecurityPtrace: 6, SecurityBPF: 9 + 17*starts,
			SecurityExecOutsideImage: 2, SecurityPrivilegeGain: 4, SecurityReleaseAgent: 3,
		},
		two.id: {
			SecurityUnshare: 4, SecurityMount: 6, SecurityModuleLoad: 4, SecurityPrivilegeGain: 2, SecurityCorePattern: 3, SecurityBPF: 3 * starts,
		},
		quiet.id: {SecurityBPF: 4 * starts},
	}
	worst := 100.0
	for id, events := range want {
		for e := range SecurityEvents {
			assert.Equal(t, events[e], all[id].Counts[e], "%s of cgroup %d", e, id)
			worst = min(worst, agreement(time.Duration(all[id].Counts[e]), time.Duration(events[e])))
		}
	}
	last := all[one.id].Last
	at := func(e SecurityEvent) SecurityEvidence { return last[e] }
	self, err := os.Readlink("/proc/self/exe")
	require.NoError(t, err)
	this := comm32(self)
	assert.Equal(t, uint32(newcomer.pid), at(SecurityUnshare).PID)
	assert.Equal(t, "uts,ipc", at(SecurityUnshare).Detail)
	assert.Equal(t, "uts", at(SecuritySetns).Detail)
	assert.Equal(t, "uts", at(SecurityClone).Detail)
	assert.Equal(t, "what on /there/is/none", at(SecurityMount).Detail)
	assert.Equal(t, fmt.Sprintf("SEIZE of %d", math.MaxInt32), at(SecurityPtrace).Detail)
	assert.Equal(t, "command 1000", at(SecurityBPF).Detail)
	assert.Contains(t, at(SecurityPrivilegeGain).Detail, "from uid 1000")
	assert.Contains(t, at(SecurityPrivilegeGain).Detail, setuid)
	assert.Equal(t, uint32(1000), at(SecurityPrivilegeGain).UID)
	assert.Equal(t, agent, at(SecurityReleaseAgent).Detail)
	for _, e := range []SecurityEvent{SecuritySetns, SecurityMount, SecurityPtrace, SecurityBPF} {
		assert.Equal(t, uint32(p.pid), at(e).PID, e)
		assert.True(t, strings.HasSuffix(at(e).Binary, "/"+this), "%s: %s", e, at(e).Binary)
		assert.NotEmpty(t, at(e).Comm)
		assert.NotZero(t, at(e).At)
		require.NotEmpty(t, at(e).Ancestry)
		assert.Equal(t, ownComm(t), at(e).Ancestry[0], e)
	}
	assert.Equal(t, "/proc/sys/kernel/core_pattern", all[two.id].Last[SecurityCorePattern].Detail)
	assert.Equal(t, "stat", all[two.id].Last[SecurityModuleLoad].Detail)
	for _, m := range tracer.Maps() {
		assert.Zero(t, m.Lost, m.Map)
	}
	tracer.Forget(one.id)
	all = reading(t, tracer.Security)
	assert.NotContains(t, all, one.id)
	report(tracer, ProbeSecurity, "events of 11 kinds in 3 containers, events made: the worst", worst)
}

func comm32(path string) string { return filepath.Base(path)[:min(31, len(filepath.Base(path)))] }

func ownComm(t testing.TB) string {
	t.Helper()
	b, err := os.ReadFile("/proc/self/comm")
	require.NoError(t, err)
	return strings.TrimSpace(string(b))
}

// If the image is an overlayfs, files in its upper layer are not part of the image.
func TestExecutionOutsideTheImage(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeSecurity)
	dir := openDir(t)
	// The layers are on a tmpfs, because not every file system can hold an upper layer.
	require.NoError(t, unix.Mount("image", dir, "tmpfs", 0, ""))
	t.Cleanup(func() { assert.NoError(t, unix.Unmount(dir, unix.MNT_DETACH)) })
	for _, d := range []string{"lower", "upper", "work", "root"} {
		require.NoError(t, os.Mkdir(filepath.Join(dir, d), 0o755))
	}
	copyOfThis(t, filepath.Join(dir, "lower", "shipped"), 0o755)
	copyOfThis(t, filepath.Join(dir, "lower", "changed"), 0o755)
	root := filepath.Join(dir, "root")
	err := unix.Mount("overlay", root, "overlay", 0, fmt.Sprintf("lowerdir=%[1]s/lower,upperdir=%[1]s/upper,workdir=%[1]s/work", dir))
	if errors.Is(err, unix.ENODEV) {
		t.Skip("this kernel has no overlayfs")
	}
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, unix.Unmount(root, unix.MNT_DETACH)) })
	require.NoError(t, os.Chmod(filepath.Join(root, "changed"), 0o700)) // This copies the file to the upper layer.
	copyOfThis(t, filepath.Join(root, "dropped"), 0o755)

	g, p := container(t)
	other, q := container(t)
	p.do(t, "exec 4 %s", filepath.Join(root, "shipped"))
	p.do(t, "exec 3 %s", filepath.Join(root, "dropped"))
	p.do(t, "exec 2 %s", filepath.Join(root, "changed"))
	q.do(t, "exec 1 /proc/self/exe")
	all := reading(t, tracer.Security)
	counted := all[g.id].Counts[SecurityExecOutsideImage]
	assert.Equal(t, uint64(3+2), counted)
	assert.True(t, all[g.id].ImageKnown)
	assert.Equal(t, filepath.Join(root, "changed"), all[g.id].Last[SecurityExecOutsideImage].Detail)
	assert.Equal(t, "/changed", all[g.id].Last[SecurityExecOutsideImage].Binary)
	assert.Zero(t, all[other.id].Counts[SecurityExecOutsideImage])
	report(tracer, ProbeSecurity, "executions from the upper layer, executions made", agreement(time.Duration(counted), 3+2))
}

// A runtime can also make the kernel start its child in the cgroup. The child then executes the
// runtime itself before it enters the container.
func TestChildOfAnotherCgroupIsTheRuntimes(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeSecurity)
	g := newGroup(t)
	if !g.v2 {
		t.Skip("on cgroup v1 there is no CLONE_INTO_CGROUP")
	}
	dir, err := os.Open(g.dirs[0])
	require.NoError(t, err)
	defer dir.Close()
	cmd := orders()
	cmd.SysProcAttr = &syscall.SysProcAttr{UseCgroupFD: true, CgroupFD: int(dir.Fd())}
	p := (&group{}).run(t, cmd)
	p.do(t, "unshare 3")
	p.do(t, "exec 2 /proc/self/exe")
	p.do(t, "enter")
	all := reading(t, tracer.Security)
	assert.Zero(t, all[g.id].Counts[SecurityUnshare])
	p.do(t, "unshare 3")
	all = reading(t, tracer.Security)
	assert.Equal(t, uint64(3), all[g.id].Counts[SecurityUnshare])
}

// The runtime runs hooks in the container's cgroup and mount namespace, before the entrypoint.
func TestHooksAreTheRuntimes(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeSecurity)
	g := newGroup(t)
	p := g.start(t)

	p.do(t, "new_mounts 1")
	p.do(t, "hook 1")
	assert.Zero(t, reading(t, tracer.Security)[g.id].Counts)

	p.do(t, "again")
	p.do(t, "hook 1")
	counts := reading(t, tracer.Security)[g.id].Counts
	assert.Equal(t, uint64(2), counts[SecurityMount], "the same program counts if the entrypoint runs it")
}

// A process in a container can't avoid being counted by moving to another cgroup.
func TestMovingOneselfHidesNothing(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeSecurity)
	hideout := newGroup(t) // removed after the process has ended
	_, p := container(t)
	p.do(t, "visit 1 %s", filepath.Join(hideout.dirs[0], "cgroup.procs"))
	p.do(t, "unshare 4")
	all := reading(t, tracer.Security)
	assert.Equal(t, uint64(4), all[hideout.id].Counts[SecurityUnshare])
}

// A runtime may have a mount namespace of its own, and any process may enter the runtime's
// namespace. In both cases, the runtime's work must not be attributed to a container.
func TestARuntimeInAnyMountNamespace(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeSecurity)
	quiet := func(g *group, p *process) {
		t.Helper()
		all := reading(t, tracer.Security)
		before := all[g.id].Counts
		assert.Zero(t, before[SecurityUnshare]+before[SecurityMount]+before[SecurityClone], "the runtime's own work")
		p.do(t, "unshare 3")
		p.do(t, "mount 2")
		p.do(t, "ptrace 1")
		all = reading(t, tracer.Security)
		now := all[g.id].Counts
		assert.Equal(t, []uint64{3, 2, 1}, []uint64{now[SecurityUnshare], now[SecurityMount], now[SecurityPtrace]}, "the container's")
	}

	// A thread in another mount namespace moves a process into a cgroup. That process then executes a
	// program in the test's mount namespace, from which the containers are started.
	visited, moved := newGroup(t), make(chan error, 1)
	visitor := launch(t, orders())
	visitor.do(t, "call 1")
	go func() {
		runtime.LockOSThread() // the thread ends with the goroutine
		err := unix.Unshare(unix.CLONE_NEWNS)
		for _, dir := range visited.dirs {
			err = errors.Join(err, os.WriteFile(filepath.Join(dir, "cgroup.procs"), []byte(strconv.Itoa(visitor.pid)), 0o644))
		}
		moved <- err
	}()
	require.NoError(t, <-moved)
	visitor.do(t, "again")
	g, p := container(t)
	quiet(g, p)

	// In this case, the runtime is a service that has its own mount namespace.
	service := newGroup(t)
	r := service.start(t)
	r.do(t, "enter")
	g = newGroup(t)
	p = launch(t, orders())
	p.do(t, "call 1") // Wait for the execve, which would otherwise count as the container's start.
	for _, dir := range g.dirs {
		r.do(t, "put %d %s", p.pid, filepath.Join(dir, "cgroup.procs"))
	}
	p.do(t, "unshare 2")
	p.do(t, "mount 1")
	p.do(t, "enter")
	quiet(g, p)
}

func TestWatchedCallsExist(t *testing.T) {
	for _, calls := range watchedCalls() {
		found := false
		for _, c := range calls {
			_, ok := syscallNumber(c.name)
			found = found || ok
			assert.NotZero(t, c.x86, c.name)
			assert.NotZero(t, c.arm, c.name)
		}
		if calls[0].name != "open" && calls[0].name != "creat" { // arm64 never had these
			assert.True(t, found, calls)
		}
	}
	table := watchTable()
	n, _ := syscallNumber("getppid")
	assert.Zero(t, table[n]&0xff)
	for e := range SecurityEvents {
		assert.NotEqual(t, "unknown", e.String())
	}
	assert.Equal(t, "unknown", SecurityEvents.String())
}
