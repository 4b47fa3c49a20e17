// Package vmnode adds a node in a virtual machine to the test cluster. The node runs a Debian
// kernel in QEMU, with containerd, runc, the CNI plugins and the kubelet on its own disk. Whatever
// the host offers, this node uses only cgroup v2 and supports fentry. Both features are therefore
// tested with a real kubelet.
//
// The node has no kube-proxy. Its traffic is routed through the host node, whose kube-proxy rules
// translate the Service addresses. Durations in the emulator are not realistic, but counts and the
// agreement between measurements are.
package vmnode

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/cluster"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/kernels"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

const (
	// Name is the node's name.
	Name = "guest"
	// Taint keeps pods off this node unless they tolerate it.
	Taint = "kernel-gossip.dev/guest"

	series    = "6.1"
	ip        = "10.0.2.15"
	podCIDR   = "10.244.1.0/24"
	dir       = "/node" // in the guest
	memoryMiB = 2048
	diskMiB   = 1500

	// commandLine avoids what is slow in the emulator and frequent in Go programs: reading the HPET,
	// sleeps of a few microseconds, and saving the AVX registers.
	commandLine = "tsc=reliable highres=off nohz=off noxsave"

	silence = 90 * time.Second // The guest prints a heartbeat every 10 s.
	patient = 5 * time.Minute  // the timeout from boot to Ready
)

var (
	//go:embed loader.sh
	loaderScript []byte
	//go:embed init.sh
	initScript []byte
)

// Parts lists the files that are downloaded or found on the host.
type Parts struct {
	Kernel  string   `json:"kernel"`  // path of the kernel image
	Package string   `json:"package"` // the kernel's package and version
	Modules []string `json:"modules"` // paths, in the order of loading
	Busybox string   `json:"busybox"` // path of a static binary

	Emulator kernels.Emulator `json:"emulator"`
}

// Fetch finds the emulator and downloads any files that are not cached. It needs the network.
func Fetch(ctx context.Context, progress io.Writer) (Parts, error) {
	var p Parts
	var err error
	if p.Emulator, err = kernels.FindEmulator(ctx, kernels.AMD64); err != nil {
		return p, err
	}
	cache, err := kernels.UserCache(ctx, kernels.AMD64, kernels.Mirrors{}, progress)
	if err != nil {
		return p, err
	}
	var pkg kernels.Package
	if p.Kernel, pkg, err = cache.Kernel(ctx, series); err != nil {
		return p, fmt.Errorf("fetching kernel %s: %w", series, err)
	}
	p.Package = pkg.Name + " " + pkg.Version
	if p.Modules, err = cache.Modules(ctx, series, "virtio_pci", "virtio_blk", "virtio_net", "bridge", "veth", "overlay", "sch_netem"); err != nil {
		return p, fmt.Errorf("fetching modules of kernel %s: %w", series, err)
	}
	if p.Busybox, err = cache.Busybox(ctx); err != nil {
		return p, fmt.Errorf("fetching busybox: %w", err)
	}
	return p, nil
}

// accelerator returns the fastest way of emulating the CPUs that is reliable.
func (p Parts) accelerator() kernels.Accelerator {
	if p.Emulator.PatchesText() {
		return kernels.MultiThreaded
	}
	return kernels.SingleThreaded
}

// cpus returns the number of emulated CPUs. Two CPUs that share one thread are slower than one CPU.
func (p Parts) cpus() int {
	if p.Emulator.PatchesText() {
		return 2
	}
	return 1
}

// Node is the running node.
type Node struct {
	c     *cluster.Cluster
	parts Parts
	work  string

	say     func(format string, args ...any)
	machine *kernels.Running
	console kernels.Console // complete once the machine has ended
	starts  int
}

// Start creates the node's disk with the images on it, boots the node, and returns when the node is
// Ready. If the machine crashes or hangs before that, Start retries up to twice.
func Start(ctx context.Context, c *cluster.Cluster, bin cluster.Binaries, parts Parts, images []cluster.Image) (*Node, error) {
	n := &Node{c: c, say: c.Say, parts: parts, work: filepath.Join(c.Dir, Name)}
	root := filepath.Join(n.work, "root")
	config := cluster.NodeConfig{
		Name: Name, IP: ip, PodCIDR: podCIDR, Dir: dir, Bin: "/bin", CNI: "/bin/cni", Groups: "/",
		Kubelet: fmt.Sprintf("registerWithTaints: [{key: %s, effect: NoSchedule}]\n", Taint),
	}
	if err := c.Admit(config, filepath.Join(root, dir)); err != nil {
		return nil, err
	}
	if err := fill(root, bin, parts, config); err != nil {
		return nil, fmt.Errorf("collecting the files for the disk of node %s: %w", Name, err)
	}
	if err := c.Unpack(ctx, filepath.Join(root, dir, "containerd"), images); err != nil {
		return nil, err
	}
	if err := (kernels.Initramfs{Busybox: parts.Busybox, Init: loaderScript, Modules: parts.Modules}).Write(n.initrd()); err != nil {
		return nil, err
	}
	for {
		err := n.boot(ctx)
		if err == nil {
			return n, nil
		}
		n.say("%s: start %d: %v", Name, n.starts, err)
		if left := n.Stop(ctx); left != nil || n.starts == 3 {
			return nil, errors.Join(err, left)
		}
	}
}

func (n *Node) initrd() string { return filepath.Join(n.work, "loader.cpio") }

// fill creates the directory tree for the disk.
func fill(root string, bin cluster.Binaries, parts Parts, config cluster.NodeConfig) error {
	for _, d := range []string{"bin/cni", "sbin", "proc", "sys", "dev", "run", "tmp", "etc", "var/lib", "var/log"} {
		if err := os.MkdirAll(filepath.Join(root, d), 0o755); err != nil {
			return err
		}
	}
	flags := strings.Join(config.KubeletFlags(), " ")
	for name, body := range map[string]string{
		"etc/passwd": "root:x:0:0::/:/bin/sh\n", "etc/group": "root:x:0:\n", "etc/resolv.conf": "",
		"etc/hosts": "127.0.0.1 localhost " + Name + "\n", "etc/hostname": Name + "\n",
		"etc/os-release": "ID=kernel-gossip-e2e\nPRETTY_NAME=\"kernel-gossip e2e guest\"\n",
		"etc/machine-id": "6b65726e656c2d676f737369702d6532\n",
		"node/address":   ip + "\n", "node/kubelet-flags": flags + "\n",
	} {
		if err := os.WriteFile(filepath.Join(root, name), []byte(body), 0o644); err != nil {
			return err
		}
	}
	if err := os.WriteFile(filepath.Join(root, "sbin/init"), initScript, 0o755); err != nil {
		return err
	}
	programs := map[string]string{"busybox": parts.Busybox, "kubelet": filepath.Join(bin.Kubernetes, "kubelet")}
	for _, name := range []string{"containerd", "containerd-shim-runc-v2", "ctr", "runc", "cni/bridge", "cni/host-local", "cni/loopback"} {
		programs[name] = filepath.Join(bin.Node, name)
	}
	for name, from := range programs {
		if err := program.Run(exec.Command("install", from, filepath.Join(root, "bin", name))); err != nil {
			return err
		}
	}
	return nil
}

// boot starts the machine from a fresh disk and waits until the node is Ready.
func (n *Node) boot(ctx context.Context) error {
	n.starts++
	disk := filepath.Join(n.work, "disk.img")
	if err := makeDisk(ctx, disk, filepath.Join(n.work, "root")); err != nil {
		return err
	}
	log, err := os.Create(filepath.Join(n.c.Logs, fmt.Sprintf("guest-console-%d.log", n.starts)))
	if err != nil {
		return fmt.Errorf("making the console's log: %w", err)
	}
	n.console = kernels.Console{}
	n.machine, err = kernels.Machine{
		Arch: kernels.AMD64, Kernel: n.parts.Kernel, Initrd: n.initrd(), CommandLine: commandLine,
		MemoryMiB: memoryMiB, CPUs: n.parts.cpus(), Accelerator: n.parts.accelerator(),
		Devices: []string{
			"-drive", "file=" + disk + ",if=virtio,format=raw,cache=unsafe",
			"-nic", "tap,ifname=" + cluster.Tap + ",script=no,downscript=no,model=virtio-net-pci",
			"-serial", "file:" + filepath.Join(n.c.Logs, fmt.Sprintf("guest-node-%d.log", n.starts)),
		},
		Monitor: filepath.Join(n.work, "monitor"), Silence: silence, Log: log, Line: n.line,
	}.Start(ctx)
	if err != nil {
		return errors.Join(err, log.Close())
	}
	done := n.machine.Done()
	go func() { <-done; _ = log.Close() }()
	return n.wait(ctx)
}

// line handles a line from the guest's first serial port.
func (n *Node) line(text string) {
	text = strings.TrimRight(text, "\r")
	shown := n.console.Line(text)
	if _, line, ok := strings.Cut(text, "KG-NODE "); ok {
		n.say("%s: %s", Name, line)
	} else if shown {
		n.say("%s: %s", Name, kernels.Visible(text))
	}
}

// makeDisk creates a file system image from a directory tree. The image has no journal, because it
// is deleted after the run.
func makeDisk(ctx context.Context, path, root string) error {
	if err := os.RemoveAll(path); err != nil {
		return err
	}
	return program.Run(exec.CommandContext(ctx, "mkfs.ext4", "-q", "-O", "^has_journal", "-d", root, path, fmt.Sprintf("%dM", diskMiB)))
}

// Stop powers off the machine. It also deletes the Node and its pods, because DaemonSet rollouts
// would wait for them.
func (n *Node) Stop(ctx context.Context) error {
	if n.machine != nil {
		n.machine.Stop()
	}
	_, err := n.c.Kubectl(ctx, "", "delete", "node", Name, "--ignore-not-found", "--wait=false")
	if err == nil {
		_, err = n.c.Kubectl(ctx, "", "delete", "pods", "--all-namespaces", "--field-selector=spec.nodeName="+Name, "--grace-period=0", "--force", "--ignore-not-found", "--wait=false")
	}
	return err
}

// wait waits until the node is Ready.
func (n *Node) wait(ctx context.Context) error {
	err := wait.PollUntilContextTimeout(ctx, time.Second, patient, false, func(ctx context.Context) (bool, error) {
		return n.c.Ready(ctx, Name), n.Fault()
	})
	if wait.Interrupted(err) {
		return fmt.Errorf("waiting %s for node %s to be Ready: %w", patient, Name, cmp.Or(context.Cause(ctx), err))
	}
	return err
}

// Fault returns why the machine ended, or nil if it is still running.
func (n *Node) Fault() error {
	select {
	case <-n.machine.Done():
	default:
		return nil
	}
	err := n.machine.Wait()
	if n.console.Crash != "" {
		return errors.Join(errors.New("kernel crashed: "+n.console.Crash), err)
	}
	if err == nil {
		err = errors.New("the guest powered off")
	}
	return err
}

// Describe returns a description of the node for the results page. Call it after the machine has
// ended.
func (n *Node) Describe() string {
	return fmt.Sprintf("Debian's %s in %s (TCG, %d vCPU, %d MiB)", n.console.Release, n.parts.Emulator, n.parts.cpus(), memoryMiB)
}
