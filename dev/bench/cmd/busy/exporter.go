package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

const scrapeEvery = 15 * time.Second

// exporterProcess is a running exporter whose tracepoints can be switched off and on.
type exporterProcess struct {
	*program.Program
	control net.Conn
	replies *bufio.Reader
}

// startExporter runs a variant as an exporter, in a cgroup that has the same CPU weight as the
// servers.
func (b *testbed) startExporter(ctx context.Context, v variant) (*exporterProcess, error) {
	socket := filepath.Join(b.bundle, "switch")
	listener, err := net.Listen("unix", socket)
	if err != nil {
		return nil, err
	}
	defer listener.Close()
	const join = `while [ "$1" != -- ]; do echo $$ >"$1/cgroup.procs" || exit; shift; done; shift; exec "$@"`
	command := []string{cmp.Or(v.baseline, ownPath()), "--kubernetes=off", "--log.level=error"}
	cmd := exec.Command("sh", slices.Concat([]string{"-c", join, "sh"}, b.exporter.Dirs(), []string{"--"}, command, strings.Fields(v.flags))...)
	cmd.Stderr, cmd.Env = os.Stderr, append(os.Environ(), switchSocket+"="+socket)
	p, err := program.StartCommand(ctx, cmd)
	if err != nil {
		return nil, err
	}
	control, err := listener.Accept()
	if err != nil {
		p.Stop()
		return nil, err
	}
	return &exporterProcess{p, control, bufio.NewReader(control)}, nil
}

func (e *exporterProcess) stop() {
	e.Stop()
	_ = e.control.Close()
}

// switchTo attaches or detaches the exporter's programs, and returns the hooks that the exporter uses
// at the moment.
func (e *exporterProcess) switchTo(on bool) ([]string, error) {
	if _, err := fmt.Fprintln(e.control, on); err != nil {
		return nil, fmt.Errorf("switching the exporter's programs: %w", err)
	}
	reply, err := e.replies.ReadString('\n')
	if err != nil {
		return nil, fmt.Errorf("switching the exporter's programs: %w", err)
	}
	hooks := strings.Fields(reply)
	if len(hooks) == 0 {
		return nil, errors.New("the exporter attached no program; its doctor command shows why")
	}
	return hooks, nil
}

// currentHooks returns the hooks that the exporter uses, and leaves its programs attached.
func (e *exporterProcess) currentHooks() ([]string, error) {
	if _, err := e.switchTo(false); err != nil { // Only a switch reveals new hooks.
		return nil, err
	}
	return e.switchTo(true)
}

// attachedProbes returns the sorted names of the probes that the exporter reports as attached.
func (e *exporterProcess) attachedProbes(ctx context.Context) ([]string, error) {
	metrics, err := program.Scrape(ctx, e.URL+"/metrics")
	if err != nil {
		return nil, err
	}

	var probes []string
	for _, series := range metrics["kernel_gossip_exporter_probe_attached"].GetMetric() {
		if program.Value(series) == 1 {
			probes = append(probes, program.Labels(series)["probe"])
		}
	}
	slices.Sort(probes)
	return probes, nil
}

// scrape reads the exporter's metrics, as Prometheus would.
func (e *exporterProcess) scrape(ctx context.Context) error {
	_, err := program.Get(ctx, e.URL+"/metrics")
	return err
}
