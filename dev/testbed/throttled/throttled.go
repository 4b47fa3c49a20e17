// Package throttled creates cgroups with a CPU limit, in which the kernel really throttles
// processes. It needs root and a writable cgroup hierarchy, v1 or v2.
package throttled

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

const (
	mount = "/sys/fs/cgroup"
	// Period is the CFS period that Kubernetes sets.
	Period = 100 * time.Millisecond
)

// Group is a cgroup and the process that was started in it.
type Group struct {
	path string
	dirs []string // one per hierarchy; the directory of the cpu controller comes first
	work *exec.Cmd
	gate io.WriteCloser
}

// New creates a cgroup with the given name and quota per Period. It starts a process in the cgroup,
// which waits until Work is called. The process then runs the given command, or a busy loop if
// there is no command.
func New(name string, quota time.Duration, command ...string) (_ *Group, err error) {
	g, err := Make(name)
	if err != nil {
		return nil, err
	}
	if len(command) == 0 {
		command = []string{"sh", "-c", "while :; do :; done"}
	}
	if err := errors.Join(g.Limit(quota), g.start(exec.Command(command[0], command[1:]...))); err != nil {
		return nil, errors.Join(err, g.Close())
	}
	return g, nil
}

// Make creates the cgroup at the given path, and its parents. It uses the cpu controller, and each
// of the other listed controllers that this machine has. It returns fs.ErrExist if the cgroup
// already exists.
func Make(path string, others ...string) (*Group, error) {
	g := &Group{path: "/" + strings.Trim(path, "/")}
	for _, root := range hierarchies(others) {
		if err := g.makeIn(root, others); err != nil {
			return nil, errors.Join(err, g.Close())
		}
	}
	return g, nil
}

// hierarchies returns the root directories of the cpu controller, of cpuacct (which counts CPU
// usage), and of the other controllers. On cgroup v2, there is only one root directory.
func hierarchies(others []string) []string {
	if Version() == 2 {
		return []string{mount}
	}
	var roots []string
	var known []os.FileInfo
	for _, name := range append([]string{"cpu", "cpuacct"}, others...) {
		root := filepath.Join(mount, name)
		info, err := os.Stat(root)
		if err == nil && !slices.ContainsFunc(known, func(k os.FileInfo) bool { return os.SameFile(k, info) }) {
			roots, known = append(roots, root), append(known, info)
		}
	}
	return roots
}

func (g *Group) makeIn(root string, others []string) error {
	if _, err := os.Stat(filepath.Join(root, "cgroup.procs")); err != nil {
		return fmt.Errorf("%s is not a cgroup file system", root)
	}

	above, names := root, strings.Split(g.path[1:], "/")
	for i, name := range names {
		if root == mount { // On v2, each cgroup enables the controllers for its children.
			if err := os.WriteFile(filepath.Join(above, "cgroup.subtree_control"), []byte("+cpu"), 0o644); err != nil {
				return fmt.Errorf("enabling the cpu controller: %w", err)
			}
			for _, o := range others {
				// This fails for controllers that exist only in v1.
				_ = os.WriteFile(filepath.Join(above, "cgroup.subtree_control"), []byte("+"+o), 0o644)
			}
		}
		dir := filepath.Join(above, name)
		if err := os.Mkdir(dir, 0o755); err != nil && (i == len(names)-1 || !errors.Is(err, fs.ErrExist)) {
			return fmt.Errorf("making a cgroup (run as root, where cgroups may be written): %w", err)
		}
		if filepath.Base(root) == "cpuset" {
			for _, file := range []string{"cpuset.cpus", "cpuset.mems"} {
				if from, err := os.ReadFile(filepath.Join(above, file)); err == nil {
					_ = os.WriteFile(filepath.Join(dir, file), from, 0o644)
				}
			}
		}
		above = dir
	}
	g.dirs = append(g.dirs, above)
	return nil
}

// Version returns the version of the cgroup hierarchy that has the cpu controller on this machine.
func Version() int {
	if _, err := os.Stat(filepath.Join(mount, "cpu", "cgroup.procs")); err == nil {
		return 1
	}
	return 2
}

// set writes a file of the cpu controller. It takes the file's name and value for both v1 and v2.
func (g *Group) set(v1, value1, v2, value2 string) error {
	file, value := v1, value1
	if Version() == 2 {
		file, value = v2, value2
	}
	if err := os.WriteFile(filepath.Join(g.dirs[0], file), []byte(value), 0o644); err != nil {
		return fmt.Errorf("limiting a cgroup: %w", err)
	}
	return nil
}

// Limit sets or changes the quota per Period.
func (g *Group) Limit(quota time.Duration) error {
	q := fmt.Sprint(quota.Microseconds())
	return g.set("cpu.cfs_quota_us", q, "cpu.max", fmt.Sprint(q, " ", Period.Microseconds()))
}

// RemoveLimit removes the quota.
func (g *Group) RemoveLimit() error { return g.set("cpu.cfs_quota_us", "-1", "cpu.max", "max") }

// Prefer gives the cgroup the largest weight, so that other work on the machine hardly delays it.
func (g *Group) Prefer() error { return g.Weigh(262144, 10000) }

// Weigh sets the cgroup's CPU weight relative to its siblings. The first argument applies on cgroup
// v1, and the second on cgroup v2.
func (g *Group) Weigh(shares, weight int) error {
	return g.set("cpu.shares", fmt.Sprint(shares), "cpu.weight", fmt.Sprint(weight))
}

// Run runs a command that is in the cgroup from its first instruction. Close kills the command.
func (g *Group) Run(cmd *exec.Cmd) error {
	if err := g.start(cmd); err != nil {
		return err
	}
	return g.Work()
}

// start starts a process in the cgroup. The process waits until Work is called, and then runs the
// command.
func (g *Group) start(cmd *exec.Cmd) (err error) {
	g.work = exec.Command("sh", append([]string{"-c", `read -r _ && exec "$@"`, "sh"}, cmd.Args...)...)
	g.work.Stdout, g.work.Stderr, g.work.Env = cmd.Stdout, cmd.Stderr, cmd.Env
	program.EndWithParent(g.work)
	if cmd.SysProcAttr != nil {
		g.work.SysProcAttr = cmd.SysProcAttr
	}
	if g.gate, err = g.work.StdinPipe(); err != nil {
		return fmt.Errorf("making a pipe to the workload: %w", err)
	}
	if err := g.work.Start(); err != nil {
		return fmt.Errorf("starting the workload: %w", err)
	}
	return g.Join(g.work.Process.Pid)
}

// Join moves a process into the cgroup. Close does not kill that process.
func (g *Group) Join(pid int) error {
	for _, dir := range g.dirs {
		if err := os.WriteFile(filepath.Join(dir, "cgroup.procs"), fmt.Append(nil, pid), 0o644); err != nil {
			return fmt.Errorf("putting the workload into its cgroup: %w", err)
		}
	}
	return nil
}

// Path returns the cgroup's path relative to the hierarchy's root.
func (g *Group) Path() string { return g.path }

// Dirs returns the cgroup's directories. The directory of the cpu controller comes first.
func (g *Group) Dirs() []string { return g.dirs }

// Work lets the waiting process run its command.
func (g *Group) Work() error {
	if _, err := io.WriteString(g.gate, "\n"); err != nil {
		return fmt.Errorf("letting the workload run: %w", err)
	}
	return nil
}

// Rest kills the process but keeps the cgroup.
func (g *Group) Rest() {
	if g.work == nil || g.work.Process == nil {
		return
	}
	_ = g.work.Process.Kill()
	_ = g.work.Wait() // The error only says that the process was killed.
	g.work = nil
}

// Stat holds the counters of cpu.stat since the cgroup was created.
type Stat struct {
	Periods, Throttled uint64
}

// Stat reads the cgroup's cpu.stat.
func (g *Group) Stat() (Stat, error) { return ReadStat(filepath.Join(g.dirs[0], "cpu.stat")) }

// ReadStat reads a cpu.stat.
func ReadStat(file string) (Stat, error) {
	fields, err := Fields(file)
	return Stat{fields["nr_periods"], fields["nr_throttled"]}, err
}

// Fields reads a kernel file that has a name and a number on each line.
func Fields(file string) (map[string]uint64, error) {
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("reading the kernel's counters: %w", err)
	}
	fields := map[string]uint64{}
	for line := range strings.Lines(string(content)) {
		var name string
		var value uint64
		if _, err := fmt.Sscan(line, &name, &value); err != nil {
			return nil, fmt.Errorf("reading %s: %q: %w", file, line, err)
		}
		fields[name] = value
	}
	return fields, nil
}

// Used returns the CPU time that the kernel has charged to the cgroup.
func (g *Group) Used() (time.Duration, error) {
	if Version() == 1 {
		return CPUTime(filepath.Join(mount, "cpuacct", g.path))
	}
	return CPUTime(g.dirs[0])
}

// CPUTime returns the CPU time that the kernel has charged to a cgroup, which is given by its
// directory. On v1, that directory must belong to the cpuacct controller.
func CPUTime(dir string) (time.Duration, error) {
	if text, err := os.ReadFile(filepath.Join(dir, "cpuacct.usage")); err == nil {
		used, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)
		return time.Duration(used), err
	}
	fields, err := Fields(filepath.Join(dir, "cpu.stat"))
	return time.Duration(fields["usage_usec"]) * time.Microsecond, err
}

// Close kills the process, and removes the cgroup and its empty parents. It may be called twice.
func (g *Group) Close() error {
	g.Rest()
	var errs []error
	for _, dir := range g.dirs {
		errs = append(errs, Remove(dir))
		for range strings.Count(g.path, "/") - 1 {
			dir = filepath.Dir(dir)
			_ = syscall.Rmdir(dir) // This fails if the parent contains other cgroups.
		}
	}
	g.dirs = nil
	return errors.Join(errs...)
}

// Remove removes a cgroup whose processes have exited. It does nothing if the cgroup does not
// exist.
func Remove(dir string) (err error) {
	for range 100 { // The kernel takes a moment to release the last thread.
		if err = syscall.Rmdir(dir); err == nil || errors.Is(err, syscall.ENOENT) {
			return nil
		}
		time.Sleep(20 * time.Millisecond)
	}
	return fmt.Errorf("removing cgroup %s: %w", dir, err)
}

// Churn creates cgroups at the given rate until ctx ends, and closes each after about a second. It
// returns how many cgroups it created.
func Churn(ctx context.Context, perSecond float64, create func(i int) (*Group, error)) (made int, err error) {
	if perSecond <= 0 {
		return 0, nil
	}
	var alive []*Group
	defer func() {
		for _, g := range alive {
			err = errors.Join(err, g.Close())
		}
	}()
	ticker := time.NewTicker(time.Duration(float64(time.Second) / perSecond))
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return made, nil
		case <-ticker.C:
		}
		g, err := create(made)
		if err != nil {
			return made, err
		}
		made++
		if alive = append(alive, g); len(alive) > int(perSecond) {
			if err := alive[0].Close(); err != nil {
				return made, err
			}
			alive = alive[1:]
		}
	}
}
