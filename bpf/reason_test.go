package bpf

import (
	"fmt"
	"testing"

	"github.com/cilium/ebpf"
	"github.com/stretchr/testify/assert"
	"golang.org/x/sys/unix"
)

func TestExplain(t *testing.T) {
	refused := fmt.Errorf("loading: %w", unix.EPERM)
	lacking := fmt.Errorf("attaching: %w", ebpf.ErrNotSupported)
	rejected := func(line string) error {
		return &ebpf.VerifierError{Cause: unix.EINVAL, Log: []string{"7: (85) call bpf_probe_read#4", line, "processed 8 insns"}}
	}
	oom := func(victimIsTask bool) definition {
		probe := oomProbe()
		probe.ways = func(host) []variant { return oomVariants(victimIsTask) }
		return probe
	}

	for name, c := range map[string]struct {
		probe       definition
		err         error
		reason      string
		unsupported bool
	}{
		"fentry is denied":          {throttleProbe(), refused, "denies fentry programs", true},
		"no fentry":                 {throttleProbe(), lacking, "CONFIG_DYNAMIC_FTRACE_WITH_DIRECT_CALLS", true},
		"arm64 before 6.11":         {throttleProbe(), errShortPointer, "before Linux 6.11", true},
		"an old real-time kernel":   {birthProbe(), errRingMaySleep, "PREEMPT_RT", true},
		"oom needs fentry":          {oom(false), lacking, "fentry", true},
		"oom could do without":      {oom(true), lacking, "does not support the probe", true},
		"no tracepoint":             {reclaimProbe(), unix.ENOENT, "lacks what the reclaim probe attaches to", true},
		"seccomp":                   {demandProbe(), refused, "seccomp", false},
		"no memory":                 {demandProbe(), unix.ENOMEM, "memory", false},
		"no BTF":                    {demandProbe(), errNoBTF, "CONFIG_DEBUG_INFO_BTF", false},
		"lockdown":                  {runqueueProbe(), rejected("program of this type cannot use helper bpf_probe_read#4"), "locked down", false},
		"lockdown on older kernels": {runqueueProbe(), rejected("unknown func bpf_probe_read_kernel#113"), "locked down", false},
		"a defect of the probe":     {requestsProbe(), rejected("R1 invalid mem access 'rcu_ptr_or_null_'"), "verifier rejected", false},
	} {
		reason, unsupported := host{bpf: true}.explain(c.probe, c.err)
		assert.Contains(t, reason, c.reason, name)
		assert.Equal(t, c.unsupported, unsupported, name)
	}
}

func TestNeedsOfAKprobe(t *testing.T) {
	const chart, root = "Name:\tx\nCapEff:\t000000c000000000\n", "Name:\tx\nCapEff:\t000001ffffffffff\n"
	for _, c := range []struct{ paranoid, status, want string }{
		{"2\n", chart, "CONFIG_KPROBE_EVENTS"},
		{"3\n", chart, "sysctl kernel.perf_event_paranoid=2 (it is 3) or CAP_SYS_ADMIN"}, // Debian's default
		{"4\n", chart, "sysctl kernel.perf_event_paranoid=2 (it is 4) or CAP_SYS_ADMIN"}, // Ubuntu's default
		{"3\n", root, "CONFIG_KPROBE_EVENTS"},
		{"-1\n", chart, "CONFIG_KPROBE_EVENTS"},
		{"", chart, "CONFIG_KPROBE_EVENTS"},
	} {
		assert.Equal(t, c.want, kprobeNeeds([]byte(c.paranoid), []byte(c.status)), "%q", c.paranoid)
	}
	assert.True(t, mayTrace([]byte(chart)))
}
