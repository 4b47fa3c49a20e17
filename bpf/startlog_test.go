package bpf

import (
	"log/slog"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOneWarningForEachCause(t *testing.T) {
	const denied = "it needs CAP_BPF"
	for name, c := range map[string]struct {
		probes   []Status
		warnings []string
	}{
		"nothing to act on": {probes: []Status{
			{Probe: ProbeDemand, Attached: true},
			{Probe: ProbeOOM, Attached: true, Lost: "the trigger"},
			{Probe: ProbeSecurity, Attached: true, Lost: "mount", Missing: []string{"mount"}},
			{Probe: ProbeThrottle, Reason: "no fentry", Unsupported: true},
		}},
		"no permission": {
			[]Status{{Probe: ProbeDemand, Reason: denied}, {Probe: ProbeSyscalls, Reason: denied, Overhead: everyCall}},
			[]string{"probes=demand,syscalls .*Run as root"},
		},
		"two causes": {
			[]Status{{Probe: ProbeDemand, Reason: "no memory"}, {Probe: ProbeOOM, Reason: "locked down"}, {Probe: ProbeKill, Reason: "no memory"}},
			[]string{"probes=demand,kill .*--bpf.max-cgroups", "probes=oom .*lockdown=integrity"},
		},
		"a costly hook": {
			[]Status{{Probe: ProbeSyscalls, Attached: true, Overhead: everyCall}, {Probe: ProbeSecurity, Attached: true, Overhead: everyCall}},
			[]string{"hooking all of them.*probes=syscalls,security .*removing --collector.security"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var probes []*probe
			for _, s := range c.probes {
				probes = append(probes, &probe{status: s})
			}

			var out strings.Builder
			logStart(slog.New(slog.NewTextHandler(&out, nil)), probes)

			warnings := regexp.MustCompile("level=WARN.*").FindAllString(out.String(), -1)
			require.Len(t, warnings, len(c.warnings))
			for i, want := range c.warnings {
				assert.Regexp(t, want, warnings[i])
			}
			for _, s := range c.probes {
				assert.Contains(t, out.String(), s.Probe)
			}
		})
	}
}
