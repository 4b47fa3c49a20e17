// Command demo shows what averages hide: a workload that the usual view calls
// healthy and the kernel throttles, as metrics, as a firing alert and as a
// KernelWhisper, through the same binaries that are deployed.
//
// It runs a real workload in a cgroup of its own. Where no cgroup can be made it
// replays the recording of such a run: the exporter then reads a copy of the
// cgroup's files, which change as they did when they were recorded. It leaves
// nothing behind, however it ends.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/kernel-gossip/kernel-gossip/e2e/testbed/throttled"
)

// patience is how long the demo waits for the alert and the whisper.
const patience = 150 * time.Second

type options struct {
	keep   bool
	replay bool
	record string // file to write
}

func main() {
	if len(os.Args) == 2 && os.Args[1] == burstArg {
		burst()
		return
	}
	if len(os.Args) == 2 && os.Args[1] == startedArg {
		return
	}
	var o options
	flag.BoolVar(&o.keep, "keep", false, "leave everything open until Ctrl-C")
	flag.BoolVar(&o.replay, "replay", false, "replay the recording, also where cgroups can be made")
	flag.StringVar(&o.record, "record", "", "write a recording of this run to the file")
	flag.Parse()

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	err := run(ctx, o)
	stop()
	switch {
	case errors.Is(err, context.Canceled):
		fmt.Println("\nEnded early. Nothing is left behind.")
		os.Exit(130) // as a shell reports SIGINT
	case err != nil:
		fmt.Fprintln(os.Stderr, "demo:", err)
		os.Exit(1)
	}
}

// source is the workload that the exporter observes: a cgroup, or a player.
type source interface {
	// Path is its name in the exporter.
	Path() string
	// Work starts it.
	Work() error
	// Stat reads the kernel's own cpu.stat.
	Stat() (throttled.Stat, error)
	// Close ends it and removes what it made.
	Close() error
}

func run(ctx context.Context, o options) (err error) {
	dir, err := os.MkdirTemp("", "kernel-gossip-demo-")
	if err != nil {
		return fmt.Errorf("make a working directory: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()

	out := newScreen(os.Stdout)
	src, err := open(o, dir, out)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, src.Close()) }()

	v := &view{src: src, out: out}
	var exporterArgs []string
	if p, ok := src.(*player); ok {
		v.tape, exporterArgs = p.tape, p.exporterArgs()
	}
	bin := filepath.Dir(os.Args[0]) // the exporter and the operator are next to the demo
	s, err := startServers(bin, dir, exporterArgs)
	defer s.stop()
	if err != nil {
		return err
	}
	if v.tape == nil {
		tellMissing(ctx, bin, out)
	}
	if s.prometheus == "" {
		out.note("no Prometheus or Alertmanager is installed: no alert is shown; the whisper comes straight from the exporter")
	} else {
		out.note("alerts: the shipped rules with time running %d times faster, thresholds as they are", speed)
	}
	if err := src.Work(); err != nil {
		return err
	}
	if o.record != "" {
		w, ok := src.(*throttled.Group)
		if !ok {
			return errors.New("-record needs a real run, and this machine can't make a cgroup")
		}
		v.record = record(w)
	}
	v.servers, v.began = s, time.Now()
	if err := v.watch(ctx); err != nil {
		return err
	}
	v.sum(ctx)
	if err := v.birth(ctx); err != nil {
		return err
	}
	if v.record != nil {
		if err := v.record.save(o.record); err != nil {
			return err
		}
		out.note("recorded %s", o.record)
	}
	if err := v.cure(ctx); err != nil {
		return err
	}
	if o.keep {
		s.print(out)
		<-ctx.Done()
	}
	return nil
}

// open makes the cgroup, or prepares the replay.
func open(o options, dir string, out *screen) (source, error) {
	why := errors.New("asked for by -replay")
	if !o.replay {
		var w *throttled.Group
		if w, why = newWorkload(); why == nil {
			out.title("on this machine's own kernel", platform(), fmt.Sprintf(
				"A service with a CPU limit of %dm: a thread works %.1f s and rests %.1f s, over and over,\n"+
					"as one that serves batches does. It runs in a cgroup of its own, %s.",
				1000*quota/throttled.Period, busy.Seconds(), idle.Seconds(), w.Path()))
			return w, nil
		}
	}
	p, err := newPlayer(dir)
	if err != nil {
		return nil, err
	}
	out.replay = true
	out.title("REPLAY of a recorded run, not this machine", p.tape.Platform, fmt.Sprintf(
		"Why: %v.\n"+
			"Recorded %s. The exporter reads a copy of the cgroup's files that change as they did then;\n"+
			"everything after that is real. BPF programs can't be replayed: syscalls are shown as recorded.", why, p.tape.Made.Format("2 January 2006")))
	return p, nil
}
