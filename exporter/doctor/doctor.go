// Package doctor checks what the exporter can measure on a machine, and whether its data reaches
// Prometheus and the operator.
package doctor

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/reported"
	"github.com/kernel-gossip/kernel-gossip/exporter/whisper"
)

// finding is the result of one check.
type finding struct {
	What string `json:"what"`
	OK   bool   `json:"ok"`
	// Untried reports that the check could not run.
	Untried bool `json:"untried,omitempty"`
	// Warning reports that the check passed, but that an optional feature is missing or has an avoidable cost,
	// or that data was lost earlier.
	Warning bool `json:"warning,omitempty"`
	// Note reports that the machine or the installation lacks an optional feature, and that nothing is broken. The check counts as passed.
	Note bool `json:"note,omitempty"`

	How  string `json:"how"`            // the details, or the reason for the failure
	Lost string `json:"lost,omitempty"` // what is missing because of the failure
	Fix  string `json:"fix,omitempty"`  // what the user can do
}

func (f finding) failed() bool { return !f.OK && !f.Untried }

const lostEverything = "everything"

// ErrChecksFailed is returned by Run if Config.Strict is set and a check failed.
var ErrChecksFailed = errors.New("at least one check failed")

// Config is the configuration of the exporter to check.
type Config struct {
	Cgroups cgroup.Config
	Probes  func() (bpf.Config, error)
	// Client returns nil outside Kubernetes.
	Client  func() (*pods.APIClient, error)
	Kubelet func(*pods.APIClient) (*reported.Kubelet, error)
	Node    string

	// Address is the exporter's listen address, and MetricsPath is the URL path of its metrics.
	Address, MetricsPath string
	// Protected reports that the exporter may require TLS or a password.
	Protected bool
	Operator  whisper.SenderConfig // if its URL is empty, the operator is not checked

	// Strict makes Run return ErrChecksFailed if a check fails.
	Strict bool
}

// Run checks everything that the exporter depends on, and whether its data is delivered. It prints
// the results as a table or as JSON.
func Run(ctx context.Context, c Config, asJSON bool, out io.Writer) error {
	findings := slices.Concat(c.examineCgroups(), c.examineProbes(ctx), c.examineKubernetes(ctx), c.examineDelivery(ctx))
	if asJSON {
		enc := json.NewEncoder(out)
		enc.SetIndent("", "  ")
		if err := enc.Encode(findings); err != nil {
			return fmt.Errorf("printing: %w", err)
		}
	} else {
		var uts unix.Utsname
		if err := unix.Uname(&uts); err == nil {
			fmt.Fprintf(out, "Linux %s on %s\n\n", unix.ByteSliceToString(uts.Release[:]), unix.ByteSliceToString(uts.Machine[:]))
		}
		if err := printFindings(out, findings); err != nil {
			return fmt.Errorf("printing: %w", err)
		}
	}

	return exitError(findings, c.Strict)
}

// exitError returns the error that decides the exit code.
func exitError(findings []finding, strict bool) error {
	switch {
	case slices.ContainsFunc(findings, func(f finding) bool { return f.Lost == lostEverything }):
		return errors.New("nothing can be measured on this machine")
	case strict && slices.ContainsFunc(findings, finding.failed):
		return ErrChecksFailed
	}
	return nil
}

func (c Config) examineCgroups() []finding {
	tree, err := cgroup.Open(c.Cgroups)
	if err != nil {
		return []finding{{
			What: "cgroups",
			How:  err.Error(),
			Lost: lostEverything,
			Fix:  "Mount the host's /sys/fs/cgroup and set --cgroup.root to its path.",
		}}
	}
	defer tree.Close()

	mounts := tree.Mounts()
	groups := tree.Groups()
	findings := []finding{judgeVisibility(mounts, groups)}

	count := func(has func(cgroup.Group) bool) (n int) {
		for _, g := range groups {
			if has(g) {
				n++
			}
		}
		return n
	}

	enabled, _ := os.ReadFile(filepath.Join(mounts.CPU, "cgroup.subtree_control"))
	cpuControllerDisabled := mounts.Version == 2 && !slices.Contains(strings.Fields(string(enabled)), "cpu")
	for _, check := range cgroupChecks(tree) {
		n := count(check.isAvailable)
		f := finding{What: check.what, OK: n > 0, How: fmt.Sprintf("for %d of %d cgroups", n, len(groups))}
		switch {
		case len(groups) == 0:
			f.Untried = true
			f.How = "no container or service is running"
		case n == 0 && check.needsCPUController && cpuControllerDisabled:
			f.Untried = true
			f.How = "no cgroup has a CPU limit; systemd enables the cpu controller when the first limit is set"
		case n == 0 && check.needsFeature != "":
			f = finding{What: check.what, OK: true, Note: true, How: "needs " + check.needsFeature, Lost: check.lost}
		case n == 0:
			f.Lost = check.lost
			f.Fix = check.fix
		}
		findings = append(findings, f)
	}

	if len(groups) == 0 {
		return findings
	}
	limited := count(func(g cgroup.Group) bool {
		l, err := tree.Limit(g)
		return err == nil && l.Quota > 0
	})
	return append(findings, finding{
		What: "CPU limits",
		OK:   true,
		How:  fmt.Sprintf("%d of %d cgroups have their own CPU limit", limited, len(groups)),
	})
}

// cgroupCheck checks that one kind of counter can be read from the cgroups.
type cgroupCheck struct {
	what               string
	isAvailable        func(cgroup.Group) bool
	lost, fix          string
	needsFeature       string // the optional kernel feature whose absence is only a note
	needsCPUController bool
}

// fixForController says how to give cgroups the files of a controller.
func fixForController(version int, controller string) string {
	if version == 2 {
		return "Enable the " + controller + " controller in cgroup.subtree_control."
	}
	return "Mount the " + controller + " hierarchy, and create each cgroup in it too, as container runtimes do."
}

func cgroupChecks(tree *cgroup.Tree) []cgroupCheck {
	version := tree.Mounts().Version
	usageFix := "Make sure that the exporter may read each cgroup's cpu.stat."
	if version != 2 {
		usageFix = fixForController(version, "cpuacct")
	}

	return []cgroupCheck{
		{
			what: "CPU usage",
			isAvailable: func(g cgroup.Group) bool {
				stat, err := tree.CPU(g)
				return err == nil && stat.HasUsage
			},
			lost: "cpu_usage_seconds_total, cpu_gap_cores",
			fix:  usageFix,
		},
		{
			what: "throttle counters",
			isAvailable: func(g cgroup.Group) bool {
				stat, err := tree.CPU(g)
				return err == nil && stat.HasBandwidth
			},
			lost:               "cpu_periods_total, cpu_throttled_*",
			fix:                fixForController(version, "cpu") + " The kernel must be built with CONFIG_CFS_BANDWIDTH.",
			needsCPUController: true,
		},
		{
			what: "throttling by an ancestor",
			isAvailable: func(g cgroup.Group) bool {
				stat, err := tree.CPU(g)
				return err == nil && stat.Hierarchical
			},
			lost:               "cpu_hierarchical_throttled_seconds_total; without the runqueue probe, cpu_effective_throttled_periods_total is only a lower bound",
			needsFeature:       "cpu.stat.local, which exists since Linux 6.6",
			needsCPUController: true,
		},
		{
			what: "memory",
			isAvailable: func(g cgroup.Group) bool {
				_, ok, err := tree.Memory(g)
				return err == nil && ok
			},
			lost: "memory_usage_bytes, memory_working_set_bytes, memory_events_total",
			fix:  fixForController(version, "memory") + " If the kernel disables the controller, boot with cgroup_enable=memory.",
		},
		{
			what: "pressure",
			isAvailable: func(g cgroup.Group) bool {
				pressure, err := tree.Pressure(g)
				return err == nil && pressure.Memory.HasSome
			},
			lost:         "pressure_seconds_total; memory stalls are detected only from reclaim time",
			needsFeature: "cgroup v2 and CONFIG_PSI, and on some kernels the boot option psi=1",
		},
	}
}

// judgeVisibility checks whether the exporter sees all containers. If the node is itself a container, as on
// kind, the node's cgroup tree is a subtree of the machine's tree.
func judgeVisibility(mounts cgroup.Mounts, groups []cgroup.Group) finding {
	how := fmt.Sprintf("%s at %s, %d containers and services", mounts.Layout(), mounts.CPU, len(groups))
	seesAllPods := slices.ContainsFunc(groups, func(g cgroup.Group) bool {
		return strings.Contains(g.Path, "kubepods/") || strings.Contains(g.Path, "kubepods.slice/")
	})

	const mountWholeTree = "Mount the host's whole cgroup tree (a hostPath or Docker volume for /sys/fs/cgroup) and set --cgroup.root to its path."
	seesWholeTree := mounts.Partial == "" // Partial is the reason why a part of the tree is hidden

	switch {
	case len(groups) == 0 && seesWholeTree:
		return finding{What: "cgroups", OK: true, Note: true, How: how + "; nothing can be measured until a container or service starts"}
	case len(groups) == 0:
		return finding{
			What: "cgroups",
			How:  mounts.Partial,
			Lost: lostEverything,
			Fix:  mountWholeTree + " To measure only the exporter's own container, give that container a CPU limit.",
		}
	case seesWholeTree:
		return finding{What: "cgroups", OK: true, How: how}
	case seesAllPods:
		return finding{
			What: "cgroups",
			OK:   true,
			Note: true,
			How:  how + "; this is a part of the machine's tree, and contains the node's pods",
		}
	}
	return finding{
		What: "cgroups",
		How:  mounts.Partial,
		Lost: "all containers outside the visible part of the cgroup tree",
		Fix:  mountWholeTree,
	}
}

func (c Config) examineKubernetes(ctx context.Context) []finding {
	client, err := c.Client()
	if err != nil {
		return []finding{{
			What: "Kubernetes",
			How:  err.Error(),
			Lost: "names of namespaces, pods and containers",
			Fix:  "Check the flags --kubernetes, --kubeconfig and --node-name.",
		}}
	}

	if client == nil {
		return []finding{{
			What: "Kubernetes",
			OK:   true,
			How:  "not used; containers are identified by cgroup path, and the reported CPU usage is emulated",
		}}
	}

	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()

	return []finding{c.examinePods(ctx, client), c.examineKubelet(ctx, client)}
}

func (c Config) examinePods(ctx context.Context, client *pods.APIClient) finding {
	const (
		what = "names of pods"
		lost = "pod names; containers are shown by cgroup path"
	)

	list, err := client.Pods().List(ctx, metav1.ListOptions{FieldSelector: "spec.nodeName=" + c.Node, Limit: 500})
	switch {
	case err != nil:
		return finding{
			What: what,
			How:  err.Error(),
			Lost: lost,
			Fix:  "Make sure that the API server is reachable and that the service account may list and watch pods.",
		}
	case len(list.Items) == 0:
		return finding{
			What: what,
			How:  fmt.Sprintf("no pod runs on a node named %q", c.Node),
			Lost: lost,
			Fix:  "Set --node-name to the name that kubectl get nodes shows.",
		}
	}

	return finding{What: what, OK: true, How: fmt.Sprintf("%d pods on node %s", len(list.Items), c.Node)}
}

func (c Config) examineKubelet(ctx context.Context, client *pods.APIClient) finding {
	kubelet, err := c.Kubelet(client)
	if err == nil {
		err = kubelet.Check(ctx)
	}

	if reported.IsUnverified(err) {
		return finding{What: "kubelet", OK: true, How: "its certificate can't be verified, so the reported CPU usage is emulated"}
	}
	if err != nil {
		return finding{
			What: "kubelet",
			How:  err.Error(),
			Lost: "the exact values of kubectl top; the reported CPU usage is emulated",
			Fix:  "Make sure that the kubelet is reachable, and that the service account may get nodes and nodes/metrics.",
		}
	}

	return finding{What: "kubelet", OK: true, How: "reports CPU usage on node " + c.Node}
}
