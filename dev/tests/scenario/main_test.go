package scenario

import (
	"encoding/json"
	"errors"
	"flag"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/bench/performance"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/cluster"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/releases"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/stages"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/vmnode"
)

var (
	withCluster = flag.Bool("cluster", false, "start a cluster for TestCluster; needs root")
	realSpeed   = flag.Bool("real-speed", false, "install exactly as docs/install.md describes, without shortened intervals and without sending alerts to the operator")
	profile     = flag.String("profile", "", "the exporter's profile, instead of the default")
	keep        = flag.Bool("keep", false, "leave the cluster up after the scenarios, until interrupted")
	runs        = flag.Int("runs", 0, "how often the restart scenarios try each cause (default 2)")
	healthySpan = flag.Duration("healthy-span", fullHealthySpan, "how long healthy software and harmed workloads run; a warning needs about 17 minutes")
	recordTo    = flag.String("record", "", "instead of the scenarios, record both nodes' scrapes for the dashboards' tests into this `directory`")
	tapesTo     = flag.String("tapes", "", "`directory` for the kernel data of healthy software and harmed workloads, which internal/tools/recorded replays")
	publishes   = flag.Bool("results", false, "write the results into "+performance.Page)
	failedTo    = flag.String("failed", "", "`file` to write the failed scenarios to, as a make variable")

	root, _  = filepath.Abs("../../..")
	programs = filepath.Join(root, "dev", ".cache", "images")
	say      = stages.New(os.Stderr, time.Now()).Say
)

// prepared holds everything that can be built or downloaded only with network access. The process
// inside the namespaces has no network, so it receives this value in the environment variable
// preparedEnv.
var prepared struct {
	Bin      cluster.Binaries
	Guest    *vmnode.Parts // nil if no scenario needs the virtual machine
	Baseline string        // directory of the programs from which the tests upgrade
	SyslogNG string        // its directory, if the scenario unseenWorkloads runs
}

const preparedEnv = "KERNEL_GOSSIP_PREPARED"

func TestMain(m *testing.M) {
	flag.Parse()
	if *withCluster && !cluster.Inside() {
		if err := isolate(); err != nil {
			say("%v", err)
			os.Exit(1)
		}
		return
	}
	m.Run()
	if *keep {
		interrupted, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
		defer stop()
		say("the cluster stays up until this is interrupted")
		<-interrupted.Done()
	}
}

// isolate builds any missing binaries, and then runs the tests in the cluster's namespaces.
func isolate() (err error) {
	if os.Geteuid() != 0 {
		return errors.New("this needs root to create namespaces and cgroups (run it with sudo)")
	}
	if err := cluster.Lock(say); err != nil {
		return err
	}
	say("building the servers, once per version")
	bin := &prepared.Bin
	for dir, args := range map[*string][]string{
		&bin.Kubernetes:         {"newest-kubernetes"},
		&bin.Node:               {"node"},
		&bin.Prometheus:         {"prometheus"},
		&bin.PrometheusOperator: {"prometheus-operator"},
		&bin.Helm:               {"helm"},
	} {
		if *dir, err = program.BuildServers(ctx, os.Stderr, args[0], args[1:]...); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(chosenStages(), stage.needsGuest) {
		parts, err := vmnode.Fetch(ctx, os.Stderr)
		if err != nil {
			return err
		}
		prepared.Guest = &parts
	}
	if *realSpeed && matchesRun(unseenWorkloads) {
		if prepared.SyslogNG, err = program.BuildServers(ctx, os.Stderr, "syslog-ng"); err != nil {
			return err
		}
	}
	say("building the product and the workload")
	if anySelected(upgrades()) {
		if prepared.Baseline, err = program.BuildServers(ctx, os.Stderr, "release", releases.Baseline); err != nil {
			say("%v", err) // Only the upgrades fail.
		}
	}
	value, err := json.Marshal(prepared)
	if err := errors.Join(err, build(programs)); err != nil {
		return err
	}
	return cluster.Isolate(preparedEnv+"="+string(value), filepath.Join(root, "dev", ".cache", "cluster"), say)
}

// selected reports whether the regular scenario with this name will run. It can be called before
// the tests start.
func selected(name string) bool { return matchesRun(name) && !*realSpeed && *recordTo == "" }

func matchesRun(name string) bool {
	_, pattern, _ := strings.Cut(flag.Lookup("test.run").Value.String(), "/")
	matches, _ := regexp.MatchString(strings.ReplaceAll(pattern, "_", " "), name) // package testing reports a bad pattern
	return matches
}
