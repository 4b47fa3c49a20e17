// Package whatif runs known load shapes on the real scheduler at several CPU limits, and records
// the demand probe's data. It then compares the predictions from one limit with the measurements at
// another.
//
// # Methods
//
// Each method computes a next limit from one run, up to the number of CPUs. A run that is shorter than the plugin's
// 40 seconds counts as if it had been repeated. A limit is enough if it throttles at most 1% of the periods. At a whole
// number of cores, brief throttling and 50m for helper threads don't count. The size is a method's limit divided by the
// lowest limit that is enough.
//
// # Recordings
//
//   - In testdata/pod and testdata/busy, each load ran in a cgroup whose parent has the same limit, and both period timers
//     had random phases. Threads waited for a CPU 0.2 and 4.6 times as long as they ran. The throttling at the next limit
//     is interpolated between the recorded limits.
//   - In testdata/many, thread pools ran on 16 CPUs in QEMU, where a thread imitates work by halting its virtual CPU. Only
//     the initial limit is recorded, and later limits are simulated. The simulator hands out quota in slices, and models
//     neither neighbors nor a pod cgroup. A start that never reaches 1% counts as 15 steps.
//   - The simulated runtimes model the threads of the JVM, Go and Node.js on 16 and 96 CPUs. In a surge, the traffic
//     doubles for 15 seconds of each minute.
//   - The model's thresholds and the plugin's factor were tuned on the synthetic loads in testdata itself, and on the six
//     real programs in testdata/programs. The rule that splits a run into bursts was chosen on the loads in pods, on those
//     programs, and on other recordings of the real servers.
package whatif

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/shape"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
)

const (
	length = throttled.Period
	ms     = time.Millisecond
)

// Recorder runs shapes in a dedicated cgroup.
type Recorder struct {
	Tracer *bpf.Tracer
	Self   []string // the command that runs a shape; see Child
	Log    *slog.Logger
	// InPod nests the recorded cgroup in a parent with the same limit, as Kubernetes does.
	InPod bool
	// Busy leaves the cgroup at the default weight, so that it competes with other work on the machine.
	Busy bool
}

// Run is one shape at one limit, as measured by the probe and cpu.stat.
type Run struct {
	Shape              string
	Seed               uint64
	Limit              time.Duration // the quota per 100 ms period
	Periods, Throttled uint64        // from cpu.stat, for the whole run
	Trace              []trace.Period
	Pod                []trace.Period // the periods of the parent cgroup, if there is one
	// Waited is the total time that the threads waited on a run queue while they were not
	// throttled. It is recorded only for runs in a pod.
	Waited   time.Duration
	Overhead time.Duration // CPU time charged in addition to the worker threads' time
}

// Cores returns the run's limit in cores.
func (r *Run) Cores() float64 { return r.Limit.Seconds() / length.Seconds() }

// The overhead is measured as a share of the run's length. If it exceeds maxOverhead, the run is
// repeated, up to maxTries times. Process startup and the Go runtime cause an overhead of 0.7% to
// 1.2%. When other virtual machines took the CPU, the overhead reached 4%.
const (
	maxOverhead = 0.02
	maxTries    = 4
)

// Record runs a shape at each limit. All runs use one cgroup, whose limit is changed in place. The
// cgroup's period timer then keeps its phase, and each run is aligned with that phase. That matters
// because throttling depends on whether a burst falls into one period or two.
func (r *Recorder) Record(ctx context.Context, work shape.Shape, seed uint64, run time.Duration) (_ []*Run, err error) {
	// Each limit is at most 1.3 times the previous one, so that every recommendation is close to a
	// recorded limit.
	limits := []time.Duration{20 * ms, 26 * ms, 33 * ms, 42 * ms, 54 * ms, 70 * ms, 91 * ms, 117 * ms, 150 * ms}
	if work.IsTimed() { // Timed work needs whole cores.
		limits, run = []time.Duration{10 * ms, 30 * ms, 65 * ms, 100 * ms, 110 * ms}, 2*run
	}
	tries := maxTries
	if r.InPod { // The runs are published as they come.
		tries = 1
	}
	g, err := r.newGroup(limits[0])
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, g.Close()) }()
	defer r.Tracer.Forget(g.id)
	out := make([]*Run, len(limits))
	for i, limit := range limits {
		for try := 0; try < tries && (out[i] == nil || out[i].Overhead.Seconds() > maxOverhead*run.Seconds()); try++ {
			again, err := r.record(ctx, g, work.Name, seed, limit, run)
			if err != nil {
				return nil, err
			}
			r.Log.Info("ran", "shape", work.Name, "limit", limit, "periods", again.Periods, "throttled", again.Throttled, "recorded", len(again.Trace), "overhead", again.Overhead)
			if out[i] == nil || again.Overhead < out[i].Overhead {
				out[i] = again
			}
		}
	}
	return out, nil
}

func (r *Recorder) record(ctx context.Context, g *group, shape string, seed uint64, limit, run time.Duration) (*Run, error) {
	var worked bytes.Buffer
	out, err := r.measure(g, limit, func() error {
		args := slices.Concat(r.Self[1:], []string{shape, strconv.FormatUint(seed, 10), run.String()})
		cmd := exec.CommandContext(ctx, r.Self[0], args...)
		cmd.Env = append(os.Environ(), "GOGC=off", "GOMAXPROCS=8")
		cmd.Stdout, cmd.Stderr = &worked, os.Stderr
		start, err := cmd.StdinPipe()
		if err != nil {
			return err
		}
		if err := cmd.Start(); err != nil {
			return err
		}
		if err := g.Join(cmd.Process.Pid); err != nil {
			return errors.Join(err, cmd.Process.Kill(), cmd.Wait())
		}
		return errors.Join(start.Close(), cmd.Wait())
	})
	if err != nil {
		return nil, fmt.Errorf("running the shape %s: %w", shape, err)
	}
	out.Shape, out.Seed = shape, seed
	took, err := time.ParseDuration(strings.TrimSpace(worked.String()))
	if err != nil {
		return nil, fmt.Errorf("reading how long the shape %s worked: %w", shape, err)
	}
	out.Overhead = -took
	for _, p := range out.Trace {
		out.Overhead += p.Used
	}
	return out, nil
}

// measure records a cgroup's CPU periods at the given limit while the function work runs.
func (r *Recorder) measure(g *group, limit time.Duration, work func() error) (*Run, error) {
	if err := g.raise(limit); err != nil {
		return nil, err
	}
	time.Sleep(time.Second)
	before, err := g.Stat()
	if err != nil {
		return nil, err
	}
	if _, err := r.Tracer.Demand(); err != nil {
		return nil, err
	}
	waitedBefore, err := r.waited(g)
	if err != nil {
		return nil, err
	}
	out := &Run{Limit: limit}
	ended := make(chan error, 1)
	go func() { ended <- work() }()
	for running := true; running; {
		select {
		case err := <-ended:
			if err != nil {
				return nil, err
			}
			time.Sleep(6 * length) // Wait for the last period to end.
			running = false
		case <-time.After(time.Second):
		}
		all, err := r.Tracer.Demand()
		if err != nil {
			return nil, err
		}
		out.Trace = append(out.Trace, all[g.id]...)
		if g.pod != nil {
			out.Pod = append(out.Pod, all[g.pod.id]...)
		}
	}
	waited, err := r.waited(g)
	if err != nil {
		return nil, err
	}
	out.Waited = waited - waitedBefore
	after, err := g.Stat()
	out.Periods, out.Throttled = after.Periods-before.Periods, after.Throttled-before.Throttled
	out.Trace = slices.DeleteFunc(out.Trace, func(p trace.Period) bool { return p.Quota != limit })
	if err == nil && len(out.Trace) == 0 {
		err = errors.New("the probe reported no period; its map may be full because many cgroups with a limit come and go")
	}
	return out, err
}

// waited returns how long the cgroup's threads have waited for a CPU while they were not throttled.
// The cgroup must be inside a pod's cgroup.
func (r *Recorder) waited(g *group) (time.Duration, error) {
	if g.pod == nil {
		return 0, nil
	}
	all, err := r.Tracer.RunqueueWait()
	return all[g.id].Sum - all[g.id].Throttled, err
}

// Child is the main function of the process that runs a shape. It first waits until its standard
// input is closed. The parent closes it after moving the process into the cgroup.
func Child(ctx context.Context, args []string) error {
	if len(args) != 3 {
		return fmt.Errorf("want shape, seed and length, got %q", args)
	}
	work, err := shape.ByName(args[0])
	if err != nil {
		return err
	}
	seed, err1 := strconv.ParseUint(args[1], 10, 64)
	run, err2 := time.ParseDuration(args[2])
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	if _, err := io.Copy(io.Discard, os.Stdin); err != nil {
		return err
	}
	_, err = fmt.Println(work.Run(ctx, seed, run))
	return err
}

// Begin writes the first line of a trace file, which describes the machine.
func Begin(w io.Writer, machine string) error {
	_, err := fmt.Fprintf(w, "# %s\n", machine)
	return err
}

// Write appends a run to a trace file as one line. The line begins with the shape, the seed, the
// limit in ms, nr_periods and nr_throttled. The periods follow. Each period has an index that
// counts from the first period, the used and denied CPU time in µs, and a "!" if it was throttled.
// The length of the throttled interval in µs follows the "!", if that length is known.
// For a run in a pod, the line continues with "pod", the run-queue wait in µs, an offset in µs, and
// the pod's periods. The offset is the time from the container's first period to the pod's first
// period.
func (r *Run) Write(w io.Writer) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s %d %d %d %d", r.Shape, r.Seed, r.Limit.Milliseconds(), r.Periods, r.Throttled)
	writePeriods(&b, r.Trace)
	if len(r.Pod) > 0 {
		fmt.Fprintf(&b, " pod %d %d", r.Waited.Microseconds(), (r.Pod[0].Start - r.Trace[0].Start).Microseconds())
		writePeriods(&b, r.Pod)
	}
	b.WriteByte('\n')
	_, err := io.WriteString(w, b.String())
	return err
}

func writePeriods(b *strings.Builder, periods []trace.Period) {
	for _, p := range periods {
		slot := (p.Start - periods[0].Start + p.Length/2) / p.Length
		fmt.Fprintf(b, " %d:%d:%d", slot, p.Used.Microseconds(), p.Denied.Microseconds())
		if p.Throttled {
			b.WriteByte('!')
		}
		if p.Throttled && p.ThrottledFor > 0 {
			fmt.Fprint(b, p.ThrottledFor.Microseconds())
		}
	}
}
