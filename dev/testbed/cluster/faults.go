package cluster

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/prometheus/procfs"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

// Restart kills a component and starts it again, without waiting until it is ready. The pods'
// containers keep running.
func Restart(p *program.Process) error { return errors.Join(p.Kill(), p.Start()) }

// VisitRuntime imitates an administrator on the node: a shell is moved into a cgroup, and then
// enters the container runtime's mount namespace.
func (c *Cluster) VisitRuntime() error {
	groups := Group()
	return program.Run(exec.Command("sh", "-c", fmt.Sprintf("echo $$ >%s/cgroup.procs && echo $$ >%s/cgroup.procs && nsenter -t %d -m true",
		filepath.Dir(groups), filepath.Join(groups, ControlGroup), c.Containerd.PID())))
}

// StartAPI starts kube-apiserver again and returns when it is ready. It also restarts the
// controller manager and the scheduler. In a real cluster they would restart after losing their
// lease, but here they run without leader election.
func (c *Cluster) StartAPI(ctx context.Context) error {
	if err := c.APIServer.Start(); err != nil {
		return err
	}
	if err := c.waitAPI(ctx); err != nil {
		return err
	}
	return errors.Join(Restart(c.ControllerManager), Restart(c.Scheduler))
}

// StaticPods is the directory that the kubelet reads static pods from.
func (c *Cluster) StaticPods() string { return c.path("manifests") }

// Traces returns the directory of the strace logs, which has one file for each call of runc.
func (c *Cluster) Traces() string { return c.path("traces") }

// Kill sends SIGKILL to each process in a pod that runs an executable with the given name.
func (c *Cluster) Kill(podUID, name string) error {
	processes, err := procfs.AllProcs()
	if err != nil {
		return err
	}
	killed := 0
	for _, p := range processes {
		exe, err := p.Executable()
		if err != nil || filepath.Base(exe) != name {
			continue
		}
		groups, err := p.Cgroups()
		if err != nil || !slices.ContainsFunc(groups, func(g procfs.Cgroup) bool { return strings.Contains(g.Path, podUID) }) {
			continue
		}
		if err := syscall.Kill(p.PID, syscall.SIGKILL); err != nil && !errors.Is(err, syscall.ESRCH) {
			return fmt.Errorf("kill %s (%d): %w", name, p.PID, err)
		}
		killed++
	}
	if killed == 0 {
		return fmt.Errorf("kill %s: pod %s has no such process", name, podUID)
	}
	return nil
}
