package doctor

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/tools/txtar"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

func TestPrintFindings(t *testing.T) {
	good := finding{What: "cgroups", OK: true, How: "v2 at /sys/fs/cgroup"}
	bad := finding{What: "probe throttle", How: "no BTF", Lost: "durations", Fix: "another kernel"}
	untried := finding{What: "memory", Untried: true, How: "no container or service runs here"}
	for name, tc := range map[string]struct {
		findings []finding
		want     string
	}{
		"a failure": {[]finding{good, bad}, `cgroups         ok      v2 at /sys/fs/cgroup
probe throttle  FAILED  no BTF
                        missing: durations

What to do:
- probe throttle:
  another kernel

1 of 2 checks failed.
`},
		"a shared fix is printed once": {[]finding{bad, {What: "probe oom", How: bad.How, Fix: bad.Fix}}, `probe throttle  FAILED  no BTF
                        missing: durations
probe oom       FAILED  same reason as probe throttle

What to do:
- probe throttle, probe oom:
  another kernel

2 of 2 checks failed.
`},
		"a warning": {[]finding{{What: "kubelet", OK: true, Warning: true, How: "slow"}}, "kubelet  warning  slow\n\n1 of 1 checks gave a warning. None failed.\n"},
		"all well":  {[]finding{good}, "cgroups  ok  v2 at /sys/fs/cgroup\n\nAll 1 checks passed.\n"},
		"one could not run": {[]finding{good, untried}, `cgroups  ok  v2 at /sys/fs/cgroup
memory   ?   no container or service runs here

All 1 checks passed. Another 1 (marked ?) could not run.
`},
		"nothing works": {[]finding{{What: "cgroups", How: "none", Lost: lostEverything}}, "cgroups  FAILED  none\n                 missing: everything\n"},
	} {
		t.Run(name, func(t *testing.T) {
			var out bytes.Buffer
			require.NoError(t, printFindings(&out, tc.findings))
			assert.Equal(t, tc.want, out.String())
		})
	}
}

func TestOutcome(t *testing.T) {
	passed, skipped, failed := finding{OK: true}, finding{Untried: true}, finding{Lost: "durations"}
	assert.NoError(t, exitError([]finding{passed, failed}, false))
	assert.NoError(t, exitError([]finding{passed, skipped}, true))
	assert.ErrorIs(t, exitError([]finding{passed, failed}, true), ErrChecksFailed)
	for _, strict := range []bool{false, true} {
		assert.EqualError(t, exitError([]finding{failed, {Lost: lostEverything}}, strict), "nothing can be measured on this machine")
	}
}

func TestRunTimeIsUnknownWithoutProbes(t *testing.T) {
	tracer := bpf.Open(t.Context(), bpf.Config{Log: slog.New(slog.DiscardHandler), Probes: []bpf.Probe{"unknown"}})
	defer tracer.Close()
	assert.Equal(t, finding{What: "run time of the probes", Untried: true, How: "no probe is attached"}, examineRuns(t.Context(), tracer))
}

// For every reason why a probe is not attached, doctor gives a fix.
func TestFixFor(t *testing.T) {
	for reason, want := range map[string]string{
		"needs CAP_BPF and CAP_PERFMON":  "Run as root",
		"this kernel has no BTF":         "CONFIG_DEBUG_INFO_BTF",
		"the kernel is locked down":      "lockdown",
		"bpf() is forbidden by seccomp":  "seccomp profile",
		"not enough memory for the maps": "--bpf.max-cgroups",
		"an unforeseen reason":           "other probes work",
	} {
		assert.Contains(t, probeFinding(bpf.Status{Reason: reason}).Fix, want, reason)
	}
}

func TestExamineCgroups(t *testing.T) {
	archive, err := txtar.ParseFile(filepath.Join("..", "cgroup", "testdata", "v2-systemd-podman.txtar"))
	require.NoError(t, err)
	tree, err := txtar.FS(archive)
	require.NoError(t, err)
	c := Config{Cgroups: cgroup.Config{Log: slog.New(slog.DiscardHandler), Root: t.TempDir(), ProcFS: "/proc", SysFS: "/sys"}}
	require.NoError(t, os.CopyFS(c.Cgroups.Root, tree))
	byName := map[string]finding{}
	for _, f := range c.examineCgroups() {
		byName[f.What] = f
	}
	assert.Contains(t, byName["cgroups"].How, "v2 at ")
	for _, what := range []string{"CPU usage", "throttle counters", "throttling by an ancestor"} {
		assert.True(t, byName[what].OK, "%+v", byName[what])
	}

	c.Cgroups.Root = t.TempDir()
	findings := c.examineCgroups()
	require.Len(t, findings, 1)
	assert.Equal(t, lostEverything, findings[0].Lost)
	text, err := json.Marshal(findings)
	require.NoError(t, err)
	assert.Contains(t, string(text), `"ok":false`)
}

// systemd enables the cpu controller only when the first CPU limit is set. Until then, missing
// throttle counters are not a failure.
func TestDoctorWithoutCPULimits(t *testing.T) {
	for enabled, untried := range map[string]bool{"memory pids": true, "cpu memory pids": false} {
		root := t.TempDir()
		for name, content := range map[string]string{
			"cgroup.controllers": "cpu memory pids\n", "cgroup.subtree_control": enabled + "\n",
			"system.slice/web.service/cpu.stat": "usage_usec 10\nuser_usec 10\nsystem_usec 0\n", "system.slice/web.service/cgroup.procs": "1\n",
		} {
			require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(root, name)), 0o755))
			require.NoError(t, os.WriteFile(filepath.Join(root, name), []byte(content), 0o600))
		}
		c := Config{Cgroups: cgroup.Config{Log: slog.New(slog.DiscardHandler), Root: root}}
		found := map[string]finding{}
		for _, f := range c.examineCgroups() {
			found[f.What] = f
		}
		assert.True(t, found["CPU usage"].OK, "%+v", found)
		for _, what := range []string{"throttle counters", "throttling by an ancestor"} {
			assert.Equal(t, untried, found[what].Untried, "%+v", found[what])
		}
		assert.False(t, found["throttle counters"].OK)
		assert.Equal(t, untried, found["throttle counters"].Fix == "")
		assert.Equal(t, !untried, found["throttling by an ancestor"].Note, "the kernel has no cpu.stat.local")
		assert.True(t, found["pressure"].Note, "the kernel has no PSI")
		assert.NoError(t, exitError([]finding{found["throttling by an ancestor"], found["pressure"]}, true))
	}
}

func TestCostOfHookingEverySystemCallIsAWarning(t *testing.T) {
	cheap := probeFinding(bpf.Status{Probe: bpf.ProbeSyscalls, Attached: true, Mode: "fentry"})
	assert.Equal(t, finding{What: "probe syscalls", OK: true, How: "fentry"}, cheap)

	costly := probeFinding(bpf.Status{Probe: bpf.ProbeSyscalls, Attached: true, Mode: "tp_btf", Overhead: "hooks every call"})
	assert.True(t, costly.Warning)
	assert.Equal(t, "tp_btf; hooks every call", costly.How)
	assert.Contains(t, costly.Fix, "removing --collector.security")

	unhooked := probeFinding(bpf.Status{Probe: bpf.ProbeSecurity, Attached: true, Lost: "mount", Missing: []string{"mount"}})
	assert.Equal(t, finding{What: "probe security", OK: true, Note: true, Lost: "mount", Fix: bpf.FixForMissing}, unhooked)
	assert.NoError(t, exitError([]finding{costly}, true))
}

func TestJudgeProbe(t *testing.T) {
	const metric = "kernel_gossip_exporter_probe_"
	attached := bpf.Status{Probe: bpf.ProbeNetwork, Attached: true, Mode: "tp_btf"}
	crowded := attached
	crowded.Overhead = "counts per packet"

	for name, c := range map[string]struct {
		status        bpf.Status
		metrics, want string
	}{
		"no exporter runs":            {attached, "", `ok +tp_btf\n\nAll 1`},
		"another probe has a problem": {attached, metric + `attached{probe="oom"} 0`, `ok +tp_btf\n\nAll 1`},
		"only the exporter failed":    {attached, metric + `attached{probe="network"} 0`, `FAILED .*exporter's log.*1 of 1`},
		"too many connections":        {crowded, "", `warning .*per packet.*--requests.max-connections.*1 of 1 checks gave a warning`},
		"only the exporter fell back": {attached, metric + `costly{probe="network"} 1`, `warning .*--requests.max-connections.*1 of 1 checks gave a warning`},
		"a missing capability":        {bpf.Status{Reason: "needs CAP_BPF"}, "", `FAILED .*Run as root.*1 of 1`},
		"the kernel lacks a feature": {
			bpf.Status{Probe: bpf.ProbeThrottle, Unsupported: true, Reason: "no fentry", Lost: "durations"},
			metric + `attached{probe="throttle"} 0`, `note +no fentry\n +missing: durations\n\nAll 1`,
		},
	} {
		parser := expfmt.NewTextParser(model.UTF8Validation)
		running, err := parser.TextToMetricFamilies(strings.NewReader(c.metrics + "\n"))
		require.NoError(t, err, name)

		var out strings.Builder
		require.NoError(t, printFindings(&out, []finding{exporterMetrics(running).judgeProbe(c.status)}))
		assert.Regexp(t, "(?s)"+c.want, out.String(), name)
	}
}

func TestSubtreeFailsUnlessItHasAllPods(t *testing.T) {
	for path, passes := range map[string]bool{
		"/kubelet.slice/kubelet-kubepods.slice/kubelet-kubepods-pod1.slice": true, // kind
		"/kubepods/burstable/pod1":       true, // k3d
		"/kubepods-burstable-pod1.slice": false,
		"/init.scope":                    false,
	} {
		f := judgeVisibility(cgroup.Mounts{Partial: "a subtree"}, []cgroup.Group{{Path: path}})
		assert.Equal(t, passes, f.Note, path)
		assert.Equal(t, !passes, f.failed(), path)
	}
}

func TestDoctorSaysThatNothingIsMeasured(t *testing.T) {
	container := cgroup.Mounts{Partial: "a private cgroup namespace"}
	withoutQuota := judgeVisibility(container, nil)
	assert.ErrorContains(t, exitError([]finding{withoutQuota}, false), "nothing can be measured")

	withQuota := judgeVisibility(container, []cgroup.Group{{Path: "/"}})
	assert.NoError(t, exitError([]finding{withQuota}, false))

	emptyHost := judgeVisibility(cgroup.Mounts{}, nil)
	assert.Contains(t, emptyHost.How, "nothing can be measured until")
	assert.NoError(t, exitError([]finding{emptyHost}, true))
}

func TestAdviceFitsTheCgroupVersion(t *testing.T) {
	assert.Contains(t, fixForController(2, "memory"), "cgroup.subtree_control")
	assert.NotContains(t, fixForController(1, "memory"), "cgroup.subtree_control", "only cgroup v2 has that file")
}
