package whatif

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
)

// NeedsFile lies beside a recording of servers. It maps each harmed server to the lowest tested limit that
// was enough, in cores.
const NeedsFile = "needs.json"

// start is a run that needs a higher limit.
type start struct {
	*Run
	cpus     int
	need     float64 // the lowest limit that is enough
	isEnough func(cores float64) bool
}

// serverStarts reads a recording of make bench-servers.
func serverStarts(dir string) ([]start, error) {
	traces, err := ReadDir(dir)
	if err != nil {
		return nil, err
	}
	needs, err := readNeeds(filepath.Join(dir, NeedsFile))
	if err != nil {
		return nil, err
	}

	var all []start
	for _, r := range traces.Runs {
		if need := needs[r.Shape]; need > 0 {
			// The exporter had completed only the windows of the first five minutes.
			r.Trace = slices.DeleteFunc(r.Trace, func(p trace.Period) bool { return p.Start >= 5*time.Minute })
			all = append(all, start{r, traces.CPUs, need, func(cores float64) bool { return cores >= need }})
		}
	}
	return all, nil
}

func readNeeds(path string) (map[string]float64, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}

	var needs map[string]float64
	if err := json.Unmarshal(content, &needs); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return needs, nil
}

// interpolatedStarts reads recordings in which each load ran at several limits.
func interpolatedStarts(dirs ...string) ([]start, error) {
	var all []start
	for _, dir := range dirs {
		traces, err := ReadDir(dir)
		if err != nil {
			return nil, err
		}

		for _, w := range works(traces) {
			isEnough := func(cores float64) bool { return w.at(cores) <= whatif.Target }
			for _, r := range w.runs {
				if r.Ratio() > minThrottled {
					all = append(all, start{r, w.cpus, w.smallest(), isEnough})
				}
			}
		}
	}
	return all, nil
}

// simulatedStarts runs each load at several multiples of its mean usage.
func simulatedStarts(loads []Load, cpus int, seed uint64) (all []start) {
	for _, l := range loads {
		n := newNode(l, cpus, seed)
		usage, need := n.need()
		isEnough := func(cores float64) bool { return cores >= need || n.enough(cores) }

		for _, factor := range []float64{0.9, 1.2, 1.5, 2, 3} {
			cores := math.Round(100*factor*usage) / 100
			if r := n.run(cores); r.Ratio() > minThrottled {
				all = append(all, start{r, cpus, need, isEnough})
			}
		}
	}
	return all
}

func runtimeStarts(surges bool) []start {
	return slices.Concat(simulatedStarts(runtimes(16, surges), 16, 7), simulatedStarts(runtimes(96, surges), 96, 8))
}

func jobStarts() []start { return simulatedStarts(serversWithJobs(), 32, 7) }
