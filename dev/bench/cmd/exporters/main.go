// Command exporters runs the exporter, cAdvisor (configured as in the kubelet) and node_exporter
// side by side on the same containers. It writes their resource usage into
// docs/development/results.md. If any flag is given, it only prints the results. Run it as root
// in dev/.
//
// Of every five containers, three work far below their CPU limit, one is throttled for several periods and then sleeps,
// and one has two threads that compete for a CPU. All make a system call after every 8 µs of CPU time, like PostgreSQL
// under pgbench -S. The exporter gets its pods, the kubelet's usage and token reviews from a stand-in server, and reports
// to an operator, whose own cost is not included.
//
// The exporter samples every second. cAdvisor samples every 10 to 15 seconds, and also reports each pod's cgroup. Each
// program is scraped every 15 s with compression. An ended container stays in the exporter's metrics until it has been
// scraped once more, so scrapes are larger under churn.
//
// CPU time and memory come from each program's cgroup. Each program runs from a new copy, so that its cgroup is charged
// for the executable ("files"). The memory is the mean of a phase's last minute, and the steady peak includes the start.
// The exporter's records keep growing until they cover 30 minutes, so the last column adds the size that they would still gain
// at their rate of growth. The probes' run time is estimated from samples, and excludes the kernel's cost of
// calling the programs.
//
// Run a comparison with -baseline in both orders, because the second probes profit from warm caches.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kernel-gossip/kernel-gossip/dev/bench/performance"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
	"github.com/kernel-gossip/kernel-gossip/event"
)

const (
	// window covers whole cycles of the programs' periodic work. A phase reports the mean memory of its last window.
	window       = time.Minute
	scrapeEvery  = 15 * time.Second
	readEvery    = 100 * time.Millisecond // how often the memory is read
	exporterName = "**kernel-gossip**"
	cAdvisorName = "cAdvisor as in the kubelet"
)

// plan describes a run. The phase with churn follows the steady phase, with the same processes.
type plan struct {
	containers, churn         int
	steadyLength, churnLength time.Duration
	baseline                  string
}

func main() {
	var p plan
	flag.IntVar(&p.containers, "containers", 250, "number of containers")
	flag.IntVar(&p.churn, "churn", 10, "number of additional pods that are created and removed per second")
	flag.DurationVar(&p.steadyLength, "steady", 2*time.Minute+scrapeEvery, "length of the steady phase; both programs keep two minutes of samples")
	flag.DurationVar(&p.churnLength, "length", 12*time.Minute, "length of the phase with churn")
	flag.StringVar(&p.baseline, "baseline", "", "another version of the exporter to measure beside this one")
	flag.Parse()

	program.Main("exporters", func(ctx context.Context) error {
		results, err := p.run(ctx)
		fmt.Print(table(results))
		if err != nil || flag.NFlag() > 0 { // Other results must not replace the published table.
			return err
		}
		return performance.Update("exporters", fmt.Sprintf("On %s.\n\n%s", performance.Machine(), table(results)))
	})
}

// rival is one of the programs that are compared.
type rival struct {
	name    string
	url     string
	command []string
	group   *throttled.Group
	started time.Time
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
	r.started = time.Now()
	return r.group.Run(cmd)
}

// newGroup creates a cgroup with all controllers that a container has.
func newGroup(path string) (*throttled.Group, error) {
	return throttled.Make(path, "cpuset", "memory", "pids", "blkio")
}

func rivals(baseline string, exporterFlags []string) []*rival {
	exporter := func(name, program, address string) *rival {
		command := []string{program, "--web.listen-address=" + address, "--log.level=error"}
		return &rival{name: name, url: "http://" + address + "/metrics", command: slices.Concat(command, exporterFlags)}
	}
	all := []*rival{
		exporter(exporterName, "../bin/kernel-gossip-exporter", "127.0.0.1:19955"),
		{name: cAdvisorName, url: "http://127.0.0.1:19957/metrics", command: []string{
			"../bin/cadvisor", "-listen=127.0.0.1:19957", "-root=/kubepods"}},
		{name: "node_exporter, of the machine alone", url: "http://127.0.0.1:19958/metrics", command: []string{
			"prometheus-node-exporter", "--web.listen-address=127.0.0.1:19958", "--log.level=error"}},
	}
	if baseline != "" {
		all = append(all, exporter("baseline", baseline, "127.0.0.1:19956"))
	}
	return all
}

func (p plan) run(ctx context.Context) (results []result, err error) {
	dir, err := os.MkdirTemp("../bin", "exporters-") // Avoid /tmp, which may be in memory.
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)

	operator, err := program.StartCommand(ctx, exec.Command("../bin/kernel-gossip-operator", "--store.directory="+filepath.Join(dir, "store")))
	if err != nil {
		return nil, fmt.Errorf("starting the operator: %w", err)
	}
	defer operator.Stop()

	node := startNode(p.containers + p.churn)
	defer node.Close()
	flags, err := node.exporterFlags(filepath.Join(dir, "kubeconfig"))
	if err != nil {
		return nil, err
	}

	for i := range p.containers {
		g, failed := node.startContainer(i, p.containers)
		if failed != nil {
			return nil, failed
		}
		defer func() { err = errors.Join(err, g.Close()) }()
	}

	rs := rivals(p.baseline, append(flags, "--whisper.url="+operator.URL))
	for i, r := range rs {
		if r.group, err = newGroup(fmt.Sprintf("/kernel-gossip-exporters-%d-%d", os.Getpid(), i)); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, r.group.Close()) }()
		if err := r.start(dir); err != nil {
			return nil, err
		}
	}

	// The CPU time of the steady phase leaves out the start.
	results, err = measure(ctx, rs, fmt.Sprintf("%d containers", p.containers), p.steadyLength, window)
	if err != nil || p.churn == 0 {
		return results, err
	}
	churned, err := p.measureChurn(ctx, rs, node)
	return append(results, churned...), err
}

func (p plan) measureChurn(ctx context.Context, rs []*rival, node *node) ([]result, error) {
	churning, ctx := errgroup.WithContext(ctx)
	ctx, end := context.WithCancel(ctx)
	defer end()

	began := time.Now()
	churning.Go(func() error {
		made, err := throttled.Churn(ctx, float64(p.churn), func(i int) (*throttled.Group, error) {
			if ended := i - p.churn - 1; ended >= 0 { // Churn has just removed this container
				node.deletePod(p.containers + ended)
			}
			return node.startContainer(p.containers+i, p.containers)
		})
		if rate := float64(made) / time.Since(began).Seconds(); err == nil && rate < 0.95*float64(p.churn) {
			return fmt.Errorf("created only %.1f of %d pods per second; run the benchmark on an idle machine", rate, p.churn)
		}
		return err
	})

	phase := fmt.Sprintf("and %d new pods per second for %g minutes", p.churn, p.churnLength.Minutes())
	results, err := measure(ctx, rs, phase, p.churnLength, p.churnLength)
	end()

	return results, errors.Join(err, churning.Wait())
}

// measure scrapes all programs for one phase. Their CPU time counts during the last cpuWindow.
func measure(ctx context.Context, rs []*rival, phase string, length, cpuWindow time.Duration) ([]result, error) {
	fmt.Fprintf(os.Stderr, "%s %s: %s\n", time.Now().Format(time.TimeOnly), phase, length)

	results := make([]result, len(rs))
	group, ctx := errgroup.WithContext(ctx)
	end := time.Now().Add(length)
	for i, r := range rs {
		results[i] = result{Name: r.name, Phase: phase}
		group.Go(func() error { return results[i].watchMemory(ctx, r, end) })
	}
	group.Go(func() error { return scrapeAll(ctx, rs, results, end, cpuWindow) })
	if err := group.Wait(); err != nil {
		return nil, fmt.Errorf("%s: %w", phase, err)
	}

	return results, nil
}

// watchMemory sets the peak of the whole phase, and the mean of its last window.
func (res *result) watchMemory(ctx context.Context, r *rival, end time.Time) error {
	var sum usage
	var readings int64
	for time.Now().Before(end) {
		u, err := usageOf(r.group)
		if err != nil {
			return err
		}

		res.Peak = max(res.Peak, u.Charged)
		if time.Until(end) <= window {
			sum = usage{Anonymous: sum.Anonymous + u.Anonymous, File: sum.File + u.File, Charged: sum.Charged + u.Charged}
			readings++
			res.Usage = usage{Anonymous: sum.Anonymous / readings, File: sum.File / readings, Charged: sum.Charged / readings}
		}

		if err := wait(ctx, readEvery); err != nil {
			return err
		}
	}
	return nil
}

// scrapeAll scrapes the programs one after the other, and sets their CPU time and their typical scrape.
func scrapeAll(ctx context.Context, rs []*rival, results []result, end time.Time, cpuWindow time.Duration) error {
	scrapes := make([][]scrape, len(rs))
	for rounds := time.Until(end).Round(scrapeEvery)/scrapeEvery - 1; rounds >= 0; rounds-- {
		left := rounds * scrapeEvery
		if err := wait(ctx, time.Until(end)-left); err != nil {
			return err
		}

		for i, r := range rs {
			s, err := r.scrape(ctx)
			if err != nil {
				return err
			}
			if left <= cpuWindow {
				scrapes[i] = append(scrapes[i], s)
			}
		}
	}

	for i, all := range scrapes {
		if len(all) < 2 {
			return fmt.Errorf("a phase must last at least %s", 2*scrapeEvery)
		}
		first, last := all[0], all[len(all)-1]
		if rs[i].name == exporterName && last.Values[reportedCores] == 0 {
			return errors.New("the exporter has not matched its containers with the pods and the kubelet's usage")
		}

		seconds := last.At.Sub(first.At).Seconds()
		results[i].Cores = (last.CPU - first.CPU).Seconds() / seconds
		results[i].Probes = (last.Values[runSeconds] - first.Values[runSeconds]) / seconds
		results[i].Growth = remainingGrowth(last.Values[recordBytes], last.At.Sub(rs[i].started))
		results[i].Scrape = median(all)
	}
	return nil
}

// remainingGrowth returns the bytes that records of a given size and age gain until they are full. The memory is a
// mean over the last window, so the growth counts from the middle of that window.
func remainingGrowth(bytes float64, age time.Duration) int64 {
	remaining := max(0, event.RecordKept-age+window/2)
	return int64(bytes * remaining.Seconds() / age.Seconds())
}

const (
	recordBytes   = "kernel_gossip_exporter_record_bytes"
	runSeconds    = "kernel_gossip_exporter_bpf_run_seconds_total"
	reportedCores = "kernel_gossip_cpu_reported_cores"
)

func wait(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

// startContainer starts the i-th container, in a cgroup that is named as the kubelet would name
// it. Out of every five containers, one is throttled. Another has no limit, and runs two threads
// that compete for one CPU. The remaining three work in every period but stay far below their
// limit. The more containers there are, the less often each works, so that the machine is not
// overloaded. The containers make a system call after every 8 µs of CPU time, like PostgreSQL under
// pgbench -S.
func (n *node) startContainer(i, total int) (*throttled.Group, error) {
	g, err := newGroup("/kubepods/burstable/pod" + podUID(i) + "/" + containerID(i))
	if err != nil {
		return nil, err
	}
	limit := throttled.Period / 10
	const calls = "-between=8us"
	load := exec.Command("../bin/load", calls, "-calm", "-work=50us", "-rest="+max(throttled.Period, time.Duration(total)*400*time.Microsecond).String())
	idle := "-idle=" + max(time.Second, time.Duration(total)*10*time.Millisecond).String()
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

	n.addPod(i, int64(1000*limit/throttled.Period))
	return g, nil
}
