package threads

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

// The kubelet runs a probe on a ticker, so a probe's runs start whole periods apart. A loop that
// sleeps between commands drifts away from such a schedule. The probe's command line is no help,
// because it is often a script.
const (
	// comparedPeriods is how many periods before and after a command are checked.
	comparedPeriods = 15
	minRuns         = 4
	maxJitter       = 500 * time.Millisecond
	// minOnSchedule is the required share of a probe's expected runs that start on time.
	minOnSchedule = 0.7
	// maxCostRatio keeps an expensive command from passing as one of the runs of a cheap probe.
	maxCostRatio = 4
)

// command is a process that was started from outside of the container, with its descendants.
type command struct {
	start    time.Duration
	name     string // of the program that used the most CPU time
	cpu      time.Duration
	terminal bool
	probes   []string // the probes whose schedule the command matches
}

func (c *command) group() group {
	if len(c.probes) > 0 {
		return group{event.QuotaExecProbe, c.name}
	}
	return group{event.QuotaExec, c.name}
}

// findCommands returns the commands of the whole history, by start time. It also marks the commands that
// match an exec probe's schedule. A command with a terminal is interactive, so it is never a probe.
func (h *History) findCommands() map[time.Duration]*command {
	tallies := map[time.Duration][]*tally{}
	for _, s := range h.steps {
		for _, t := range s.tallies {
			if t.commandStart != 0 {
				tallies[t.commandStart] = append(tallies[t.commandStart], t)
			}
		}
	}

	commands := map[time.Duration]*command{}
	possibleProbes := map[string][]*command{}
	for _, start := range slices.Sorted(maps.Keys(tallies)) {
		c := sumCommand(tallies[start])
		commands[start] = c
		if !c.terminal {
			possibleProbes[c.name] = append(possibleProbes[c.name], c)
		}
	}

	for _, sameName := range possibleProbes {
		matchProbes(sameName, h.probes)
	}

	return commands
}

// sumCommand adds up the tallies of one command. The command is named after the program that used the most
// CPU time. It is named runc only if no other program was sampled.
func sumCommand(tallies []*tally) *command {
	c := &command{start: tallies[0].commandStart, name: runtimeName}
	cpuByProgram := map[string]time.Duration{}
	for _, t := range tallies {
		c.cpu += t.cpu
		c.terminal = c.terminal || t.terminal
		if t.name == runtimeName {
			continue
		}

		cpuByProgram[t.name] += t.cpu
		if cpuByProgram[t.name] > cpuByProgram[c.name] {
			c.name = t.name
		}
	}
	return c
}

// matchProbes adds to each command the names of the exec probes whose schedule it fits. The commands must
// run the same program, and be sorted by start time.
func matchProbes(commands []*command, probes []pods.ExecProbe) {
	var runsPerSecond float64
	for _, p := range probes {
		runsPerSecond += 1 / p.Period.Seconds()
	}

	for _, p := range probes {
		// If probes with periods of 10 s and 30 s run the same program, the first causes only 3/4 of the runs.
		expectedShare := 1 / p.Period.Seconds() / runsPerSecond
		for _, c := range commands {
			if c.shareOnSchedule(commands, p.Period) >= minOnSchedule*expectedShare {
				c.probes = append(c.probes, p.Name)
			}
		}
	}
}

// shareOnSchedule returns the share of similar commands that started whole periods away from c. It returns
// 0 if those commands are too few to show a schedule. A command is similar unless it used far less CPU
// time than c. The commands must be sorted by start time.
func (c *command) shareOnSchedule(commands []*command, period time.Duration) float64 {
	compareStart := func(other *command, start time.Duration) int { return cmp.Compare(other.start, start) }
	first, _ := slices.BinarySearchFunc(commands, c.start-comparedPeriods*period, compareStart)
	end, _ := slices.BinarySearchFunc(commands, c.start+comparedPeriods*period, compareStart)

	var similar float64
	var ticks []time.Duration // for each command on schedule, its distance from c, rounded to whole periods
	for _, other := range commands[first:end] {
		if other.cpu*maxCostRatio < c.cpu {
			continue
		}
		similar++

		distance := other.start - c.start
		tick := distance.Round(period)
		if (distance - tick).Abs() <= min(period/10, maxJitter) {
			ticks = append(ticks, tick)
		}
	}

	share := float64(len(ticks)) / similar
	hasAdjacentRun := slices.Contains(ticks, period) || slices.Contains(ticks, -period)
	if !hasAdjacentRun || len(slices.Compact(ticks)) < minRuns {
		return 0
	}

	return share
}
