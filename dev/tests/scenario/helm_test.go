package scenario

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	promv1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// An installation is the installation guide's helm command, with the further values that scenarios ask for.
type installation struct {
	name   string // for the log
	values string
}

const (
	installPage   = "docs/install.md"
	limitLowAlert = "KernelGossipCPULimitLow"
)

var (
	withDefaults    = installation{name: "default"}
	withResizing    = installation{name: "resizing", values: "operator.resize.enabled=true"}
	withFullProfile = installation{name: "full", values: "exporter.profile=full"}
	// On a kernel that can't hook single system calls, the default misses most security events.
	withAllSecurityEvents = installation{name: "all security events", values: "exporter.collectors.security=true"}
	// Nothing is scraped, no rules are loaded, and the operator has no Prometheus to query.
	withoutPrometheus = installation{name: "without Prometheus", values: "monitoring.enabled=false"}
	// The exporter is Ready, but loads no eBPF probe.
	withoutCapabilities = installation{name: "without capabilities", values: "exporter.capabilities=null"}
	// The scenarios with this installation replace the Helm release by themselves.
	fromEarlierRelease = installation{name: "earlier release"}
)

// useLocalImages makes a Helm command of the guide use the given chart, and the images that the node has imported.
func useLocalImages(command, chart string) string {
	return strings.NewReplacer("./deploy/chart", chart, "REGISTRY", "", "image.tag=v0.0.1", "image.tag=dev", "image.tag=v0.0.2", "image.tag=dev").Replace(command)
}

// command returns the command that installs the chart in the given directory.
func (i installation) command(t T, chart string) string {
	line := useLocalImages(must(Commands(root, installPage, "Helm"))(t)[0], chart)
	if *profile != "" {
		line += " --set exporter.profile=" + *profile
	}
	if i.values != "" {
		line += " --set " + i.values
	}
	return line
}

func (e *env) chartDir() string { return filepath.Join(e.Dir, "chart") }

// helmInstall installs a copy of the checkout's chart.
func (e *env) helmInstall(t T) {
	require.NoError(t, os.CopyFS(e.chartDir(), os.DirFS(filepath.Join(root, "deploy", "chart"))))
	if !*realSpeed {
		e.shortenIntervals(t)
	}

	out := must(e.Shell(ctx, root, withDefaults.command(t, e.chartDir())))(t)
	must(e.WriteFile("logs/helm.txt", out))(t)
	e.Installation = withDefaults
}

// shortenIntervals changes the copy of the chart, so that the scenarios wait for seconds instead of minutes.
func (e *env) shortenIntervals(t T) {
	values := string(must(os.ReadFile(filepath.Join(e.chartDir(), "values.yaml")))(t))
	values = replaceOnce(t, values, "interval: 15s", "interval: 5s")
	must(e.WriteFile("chart/values.yaml", values))(t)

	for _, file := range must(fs.Glob(os.DirFS(e.chartDir()), "files/*rules/*.yaml"))(t) {
		name := "chart/" + file
		rules := read(t, "deploy/"+name)
		if slices.Contains([]string{"kernel-gossip-workload.yaml", "kernel-gossip-alerts.yaml"}, filepath.Base(file)) {
			rules = hurriedWorkload(rules)
		}
		must(e.WriteFile(name, rules))(t)
	}
}

// switchInstallation upgrades the release to other values, and waits until they are in effect.
func (e *env) switchInstallation(t T, wanted installation) {
	needsUpgrade := wanted != e.Installation && wanted != fromEarlierRelease
	e.Installation = wanted
	if !needsUpgrade {
		return
	}

	say("helm upgrade to the installation %q", wanted.name)
	upgrade := strings.Replace(wanted.command(t, e.chartDir()), "helm install", "helm upgrade", 1)
	must(e.Shell(ctx, root, upgrade))(t)

	e.awaitRollout(t)
	if wanted == withoutPrometheus {
		e.until(t, time.Minute, "no rules in Prometheus", func(t T) { require.NotContains(t, e.loadedAlerts(t), limitLowAlert) })
		return
	}
	e.until(t, time.Minute, "the rules in Prometheus", func(t T) { require.Contains(t, e.loadedAlerts(t), limitLowAlert) })
}

// awaitRollout waits until both programs are ready.
func (e *env) awaitRollout(t T) {
	e.kubectl(t, "-n", System, "rollout", "status", "deployment/kernel-gossip-operator", "--timeout=6m")
	e.kubectl(t, "-n", Nodes, "rollout", "status", "daemonset/kernel-gossip-exporter", "--timeout=6m")
}

func (e *env) loadedAlerts(t T) (names []string) {
	for _, group := range must(e.Prometheus.Rules(ctx, nil))(t).Groups {
		for _, rule := range group.Rules {
			if alert, ok := rule.(promv1.AlertingRule); ok {
				names = append(names, alert.Name)
			}
		}
	}
	return names
}

func TestDefaultInstallationHasNoValuesButItsImages(t *testing.T) {
	assert.Equal(t, "helm install kernel-gossip chart -n kernel-gossip --create-namespace --set image.registry=,image.tag=dev",
		strings.Join(strings.Fields(withDefaults.command(t, "chart")), " "))
}
