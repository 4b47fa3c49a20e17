// Command exporters runs the exporter, cAdvisor (configured as in the kubelet) and node_exporter
// side by side on the same containers. It writes their resource usage into
// docs/development/benchmarks.md. If any flag is given, it only prints the results. Run it as root
// in dev/.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kernel-gossip/kernel-gossip/dev/bench/performance"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
)

const (
	settle = 65 * time.Second // Wait this long before each measurement, so that the programs release their startup memory.
	length = time.Minute      // A measurement covers whole cycles of the programs' periodic work.
	every  = 15 * time.Second // the scrape interval
)

func main() {
	numbers := flag.String("containers", "20,250,1000", "numbers of containers")
	churns := flag.String("churn", "0,10", "numbers of additional containers that are created and removed per second")
	baseline := flag.String("baseline", "", "another version of the exporter to measure beside this one")
	flag.Parse()
	program.Main("exporters", func(ctx context.Context) error {
		return run(ctx, strings.Split(*numbers, ","), strings.Split(*churns, ","), *baseline)
	})
}

// rival is one of the programs that are compared.
type rival struct {
	name    string
	url     string
	command []string
	group   *throttled.Group
	scrapes []scrape
	before  usage
	probes  float64
}

// start runs a copy of the program in its cgroup.
func (r *rival) start(dir string) error {
	dir, err := os.MkdirTemp(dir, "") // Two programs may have the same file name.
	if err != nil {
		return err
	}
	copied, err := copyProgram(r.command[0], dir)
	if err != nil {
		return err
	}
	cmd := exec.Command(copied, r.command[1:]...)
	cmd.Stderr, cmd.Env = os.Stderr, os.Environ()
	return r.group.Run(cmd)
}

// newGroup creates a cgroup with all controllers that a container has.
func newGroup(path string) (*throttled.Group, error) {
	return throttled.Make(path, "cpuset", "memory", "pids", "blkio")
}

func rivals(baseline, operatorURL string) []*rival {
	exporter := func(name, program, address string) *rival {
		return &rival{name: name, url: "http://" + address + "/metrics", command: []string{
			program, "--web.listen-address=" + address, "--profile=production", "--whisper.url=" + operatorURL, "--kubernetes=off", "--log.level=error"}}
	}
	all := []*rival{
		exporter("**kernel-gossip**", "../bin/kernel-gossip-exporter", "127.0.0.1:19955"),
		{name: "cAdvisor as in the kubelet", url: "http://127.0.0.1:19957/metrics", command: []string{
			"../bin/cadvisor", "-listen=127.0.0.1:19957", "-root=/kubepods"}},
		{name: "node_exporter, of the machine alone", url: "http://127.0.0.1:19958/metrics", command: []string{
			"prometheus-node-exporter", "--web.listen-address=127.0.0.1:19958", "--log.level=error"}},
	}
	if baseline != "" {
		all = append(all, exporter("baseline", baseline, "127.0.0.1:19956"))
	}
	return all
}

func run(ctx context.Context, numbers, churns []string, baseline string) error {
	store, err := os.MkdirTemp("", "kernel-gossip-exporters-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(store)

	operator, err := program.StartCommand(ctx, exec.Command("../bin/kernel-gossip-operator", "--store.directory="+store))
	if err != nil {
		return fmt.Errorf("starting the operator: %w", err)
	}
	defer operator.Stop()

	var results []result
	for _, number := range numbers {
		n, err := strconv.Atoi(number)
		if err != nil {
			return err
		}
		for _, churned := range churns {
			churn, err := strconv.Atoi(churned)
			if err != nil {
				return err
			}
			fmt.Fprintf(os.Stderr, "%s %d containers, %d created and removed per second: %s\n", time.Now().Format(time.TimeOnly), n, churn, settle+length)
			r, err := measure(ctx, rivals(baseline, operator.URL), n, churn)
			if err != nil {
				return fmt.Errorf("%d containers, %d created and removed per second: %w", n, churn, err)
			}
			results = append(results, r...)
			fmt.Print(table(r))
		}
	}
	fmt.Print("\n", table(results))
	if flag.NFlag() > 0 { // Partial results must not replace the whole table.
		return nil
	}
	return performance.Update("exporters", fmt.Sprintf("On %s.\n\n%s", performance.Machine(), table(results)))
}

func measure(ctx context.Context, rs []*rival, n, churn int) (results []result, err error) {
	dir, err := os.MkdirTemp("../bin", "exporters-") // Avoid /tmp, which may be in memory.
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	for i := range n {
		g, failed := container(i, n)
		if failed != nil {
			return nil, failed
		}
		defer func() { err = errors.Join(err, g.Close()) }()
	}
	for i, r := range rs {
		if r.group, err = newGroup(fmt.Sprintf("/kernel-gossip-exporters-%d-%d", os.Getpid(), i)); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, r.group.Close()) }()
		if err := r.start(dir); err != nil {
			return nil, err
		}
	}
	ctx, end := context.WithCancel(ctx)
	var churning errgroup.Group
	churning.Go(func() error {
		_, err := throttled.Churn(ctx, float64(churn), func(i int) (*throttled.Group, error) { return container(n+i, n) })
		return err
	})
	defer func() {
		end()
		err = errors.Join(err, churning.Wait())
	}()

	if err := wait(ctx, settle); err != nil {
		return nil, err
	}
	for _, r := range rs {
		s, err := r.scrape(ctx) // Exclude the one-time cost of the first scrape.
		if err != nil {
			return nil, err
		}
		r.probes = s.Values[runSeconds]
		if r.before, err = usageOf(r.group); err != nil {
			return nil, err
		}
	}
	began := time.Now()
	for time.Since(began) < length {
		if err := wait(ctx, every); err != nil {
			return nil, err
		}
		for _, r := range rs {
			s, err := r.scrape(ctx)
			if err != nil {
				return nil, err
			}
			r.scrapes = append(r.scrapes, s)
		}
	}
	took := time.Since(began).Seconds()
	for _, r := range rs {
		u, err := usageOf(r.group)
		if err != nil {
			return nil, err
		}
		probes := r.scrapes[len(r.scrapes)-1].Values[runSeconds] - r.probes
		results = append(results, result{
			Name: r.name, Containers: n, Churn: float64(churn), Usage: u,
			Cores: (u.CPU - r.before.CPU).Seconds() / took, Probes: probes / took, Scrape: median(r.scrapes),
		})
	}
	return results, nil
}

const runSeconds = "kernel_gossip_exporter_bpf_run_seconds_total"

func wait(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

// container starts the i-th of n containers, in a cgroup that is named as the kubelet would name
// it. Out of every five containers, one is throttled. Another has no limit, and runs two threads
// that compete for one CPU. The remaining three work in every period but stay far below their
// limit. The more containers there are, the less often each works, so that the machine is not
// overloaded. The containers make a system call after every 8 µs of CPU time, like PostgreSQL under
// pgbench -S.
func container(i, n int) (*throttled.Group, error) {
	g, err := newGroup(fmt.Sprintf("/kubepods/burstable/pod%08x-0000-4000-8000-%012d/%064x", os.Getpid(), i, i+1))
	if err != nil {
		return nil, err
	}
	limit := throttled.Period / 10
	const calls = "-between=8us"
	load := exec.Command("../bin/load", calls, "-calm", "-work=50us", "-rest="+max(throttled.Period, time.Duration(n)*400*time.Microsecond).String())
	idle := "-idle=" + max(time.Second, time.Duration(n)*10*time.Millisecond).String()
	switch i % 5 {
	case 0:
		limit, load = throttled.Period/100, exec.Command("../bin/load", calls, "-threads=1", "-busy=5ms", idle)
	case 1:
		limit, load = 0, exec.Command("taskset", "-c", strconv.Itoa(i/5%2), "../bin/load", calls, "-threads=2", "-busy=6ms", idle)
	}
	if limit > 0 {
		err = g.Limit(limit)
	}
	if err := errors.Join(err, g.Run(load)); err != nil {
		return nil, errors.Join(err, g.Close())
	}
	return g, nil
}
