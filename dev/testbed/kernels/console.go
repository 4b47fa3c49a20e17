package kernels

import (
	"regexp"
	"strconv"
	"strings"
)

// Probe is the result that the tests report for a probe, in a line such as:
//
//	RESULT probe=throttle attached=true mode=fentry agreement=100.00% reason="" check="sum of durations, cpu.stat"
type Probe struct {
	Name      string
	Attached  bool
	Mode      string
	Agreement string // agreement with the kernel's own counters, in percent; "" if not measured
	Reason    string // why the probe is not attached
	Check     string // what was compared
}

// Console collects results from a guest's serial console.
type Console struct {
	Release string // uname -r
	Probes  []Probe
	Failed  []string // names of tests that failed
	Skipped []string // names of tests that were skipped
	Passed  int
	Loads   []string // what each load reports
	Crash   string   // the kernel's first line about an oops or panic
	Exited  bool     // whether the test binary exited; Code is its exit status
	Code    int
}

var (
	crashLine = regexp.MustCompile(`(?:Oops|int3|general protection fault|kernel BUG at|BUG: (?:unable|kernel|stack guard|scheduling|soft lockup)|Kernel panic).*`)
	testLine  = regexp.MustCompile(`^\s*--- (PASS|FAIL|SKIP): (\S+)`)
	field     = regexp.MustCompile(`(\w+)=("(?:[^"\\]|\\.)*"|\S*)`)
	benchLine = regexp.MustCompile(`^Benchmark\S+\s+\d+\s`)
	timestamp = regexp.MustCompile(`^\[\s*\d+\.\d+\] ?`)
)

// Line processes a line of the console, and reports whether to show it.
func (c *Console) Line(line string) bool {
	line = strings.TrimRight(line, "\r\n")
	// The line may begin with the firmware's escape sequences.
	if _, up, ok := strings.Cut(line, "KG-UP "); ok {
		_, c.Release, _ = strings.Cut(up, " ") // The release follows the uptime.
		return true
	}
	if rest, ok := strings.CutPrefix(line, "KG-EXIT "); ok {
		code, _, _ := strings.Cut(rest, " ")
		if n, err := strconv.Atoi(code); err == nil {
			c.Exited, c.Code = true, n
		}
		return false
	}
	if _, result, ok := strings.Cut(line, "RESULT "); ok {
		if probe, ok := parseProbe(result); ok {
			c.Probes = append(c.Probes, probe)
			return true
		}
	}
	if load, ok := strings.CutPrefix(line, "LOAD "); ok {
		c.Loads = append(c.Loads, load)
		return true
	}
	if m := testLine.FindStringSubmatch(line); m != nil {
		switch m[1] {
		case "FAIL":
			c.Failed = append(c.Failed, m[2])
			return true
		case "SKIP":
			c.Skipped = append(c.Skipped, m[2])
			return true
		}
		c.Passed++
		return false
	}
	if benchLine.MatchString(line) {
		c.Passed++
		return true
	}
	if bare := timestamp.ReplaceAllString(line, ""); bare != line && c.Crash == "" && crashLine.MatchString(bare) {
		c.Crash = crashLine.FindString(bare)
		return true
	}
	return false
}

// parseProbe parses the fields of a RESULT line. ok is false if the line is incomplete.
func parseProbe(line string) (_ Probe, ok bool) {
	fields := map[string]string{}
	for _, m := range field.FindAllStringSubmatch(line, -1) {
		fields[m[1]] = m[2]
		if text, err := strconv.Unquote(m[2]); err == nil {
			fields[m[1]] = text
		}
	}
	attached, err := strconv.ParseBool(fields["attached"])
	return Probe{
		Name: fields["probe"], Attached: attached, Mode: fields["mode"],
		Agreement: fields["agreement"], Reason: fields["reason"], Check: fields["check"],
	}, err == nil && fields["probe"] != ""
}
