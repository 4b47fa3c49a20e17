// Command whatif runs load shapes at several CPU limits on this machine's scheduler, and writes a
// trace file. That needs root. "whatif evaluate", run in dev/, compares the predictions from each
// recorded run with the other runs.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/dev/bench/performance"
	"github.com/kernel-gossip/kernel-gossip/dev/bench/whatif"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/shape"
)

const (
	asChild = "shape"

	testdata = "bench/whatif/testdata"

	length = 12 * time.Second // per run
	phases = 4                // recordings of each periodic shape
)

func main() { program.Main("whatif", run) }

// options are the flags.
type options struct {
	out, shapes string
	seed        uint64
	pod, busy   bool
}

func run(ctx context.Context) error {
	var o options
	flag.StringVar(&o.out, "traces", "traces.txt", "file that the runs are written to")
	flag.Uint64Var(&o.seed, "seed", 1, "seed of the shapes")
	flag.BoolVar(&o.pod, "pod", false, "record inside a parent cgroup with the same limit, and add the timed and the periodic shapes")
	flag.BoolVar(&o.busy, "busy", false, "compete with the machine's other work, instead of taking precedence over it")
	flag.StringVar(&o.shapes, "shapes", "", "regular expression that selects shapes by name")
	flag.Parse()
	switch flag.Arg(0) {
	case asChild:
		return whatif.Child(ctx, flag.Args()[1:])
	case "evaluate":
		return errors.Join(
			compareWithRules(),
			publishPredictions(),
			show("One step in a pod", whatif.StepTable, "pod"),
			show("One step in a pod on a busy node", whatif.StepTable, "busy"),
			show("Many CPUs", first(whatif.ManyCPUsTable), "many"),
			show("Predictions for synthetic loads", first(whatif.Accuracy, whatif.SumAccuracy), "."))
	}
	return record(ctx, o)
}

func compareWithRules() error {
	table, err := whatif.RulesTable(testdata, "bench/servers/testdata")
	if err != nil {
		return err
	}

	fmt.Println(table)
	return performance.Update("rules", table)
}

// first returns a function that renders the given tables and joins them. That function uses only
// the first set of traces.
func first(tables ...func(whatif.Traces) string) func(...whatif.Traces) string {
	return func(traces ...whatif.Traces) string {
		var texts []string
		for _, table := range tables {
			texts = append(texts, table(traces[0]))
		}
		return strings.Join(texts, "\n")
	}
}

// render evaluates a directory of traces.
func render(table func(...whatif.Traces) string, dir string) (string, error) {
	traces, err := whatif.ReadDir(filepath.Join(testdata, dir))
	if err != nil {
		return "", err
	}

	return fmt.Sprintf("%d runs on %s.\n\n%s", len(traces.Runs), traces.Machine, table(traces)), nil
}

func show(title string, table func(...whatif.Traces) string, dir string) error {
	text, err := render(table, dir)
	if err != nil {
		return err
	}

	fmt.Printf("## %s\n\n%s\n", title, text)
	return nil
}

func publishPredictions() error {
	text, err := render(first(whatif.ProgramAccuracy), "programs")
	if err != nil {
		return err
	}

	fmt.Println(text)
	return performance.Update("programs", text)
}

func record(ctx context.Context, o options) (err error) {
	selected, err := regexp.Compile(o.shapes)
	if err != nil {
		return fmt.Errorf("-shapes: %w", err)
	}
	shapes, probes := shape.All(), []bpf.Probe{bpf.ProbeDemand}
	if o.pod {
		shapes, probes = append(shapes, shape.Timed()...), append(probes, bpf.ProbeRunqueue)
	}
	log := slog.New(slog.NewTextHandler(os.Stderr, nil))
	tracer := bpf.Open(ctx, bpf.Config{Log: log, Probes: probes})
	defer func() { err = errors.Join(err, tracer.Close()) }()
	self, err := os.Executable()
	if err != nil {
		return err
	}
	r := &whatif.Recorder{Tracer: tracer, Self: []string{self, asChild}, Log: log, InPod: o.pod, Busy: o.busy}
	f, err := os.Create(o.out)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if err := whatif.Begin(f, performance.Machine()); err != nil {
		return err
	}
	write := func(runs []*whatif.Run, err error) error {
		for _, run := range runs {
			err = errors.Join(err, run.Write(f))
		}
		return err
	}
	each := func(shapes []shape.Shape, seed uint64) error {
		for _, s := range shapes {
			if !selected.MatchString(s.Name) {
				continue
			}
			if err := write(r.Record(ctx, s, seed, length)); err != nil {
				return err
			}
		}
		return nil
	}
	err = each(shapes, o.seed)
	// Each recording has new cgroups, and so new phases of their timers.
	for i := uint64(0); o.pod && err == nil && i < phases; i++ {
		err = each(shape.Periodic(), 10*o.seed+i)
	}
	return err
}
