package doctor

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
)

// doctor usually runs in the exporter's container and shares its memory limit. These limits keep
// doctor's own BPF maps small, even on a node with hundreds of CPUs.
const (
	maxGroups      = 32
	maxConnections = 1 << 17
)

// examineProbes attaches a temporary copy of the probes and returns a result for each. The copy has small
// maps, because doctor usually shares the exporter's memory limit.
func (c Config) examineProbes(ctx context.Context) []finding {
	exporterConfig, err := c.Probes()
	if err != nil {
		return []finding{{What: "probes", How: err.Error(), Lost: "all metrics from probes", Fix: "Mount the host's /sys."}}
	}
	runningMetrics, _, _ := c.fetchMetrics(ctx) // examineDelivery reports the error

	trialConfig := exporterConfig
	trialConfig.MaxGroups = min(exporterConfig.MaxGroups, maxGroups)
	trialConfig.MaxConnections = min(exporterConfig.MaxConnections, maxConnections)
	trialConfig.Log = slog.New(slog.DiscardHandler) // the results already contain the reason for each failure
	tracer := bpf.Open(ctx, trialConfig)
	defer tracer.Close()

	var findings []finding
	for _, s := range tracer.Status() {
		if s.Probe == bpf.ProbeNetwork && trialConfig.MaxConnections < exporterConfig.MaxConnections {
			s.Overhead = "" // the trial's small connection map may be full although the exporter's map is not
		}
		findings = append(findings, runningMetrics.judgeProbe(s))
	}
	return append(findings, examineRuns(ctx, tracer))
}

// judgeProbe returns the result for a probe that doctor has tried. It also reports the problems that only
// the running exporter has, whose maps are larger and have been in use for longer.
func (f exporterMetrics) judgeProbe(trial bpf.Status) finding {
	const prefix = "kernel_gossip_exporter_probe_"

	if trial.Overhead == "" && f.sumSamples(prefix+"costly", "probe", string(trial.Probe)) > 0 {
		trial.Overhead = "the running exporter has fallen back to a mode that costs more CPU time"
	}
	result := probeFinding(trial)

	attachedGauge, enabledInExporter := f.findSamples(prefix+"attached", "probe", string(trial.Probe))
	if trial.Attached && enabledInExporter && attachedGauge == 0 {
		return finding{
			What: result.What,
			How:  "works here, but the running exporter could not attach it",
			Lost: "the metrics of this probe",
			Fix:  "Look for the reason in the exporter's log. If the exporter lacked memory, raise its limit or lower --bpf.max-cgroups.",
		}
	}
	return result
}

// probeFinding converts a BPF probe's status to a check result. A probe that the kernel does not support
// passes with a note, and a probe in a costly fallback mode passes with a warning.
func probeFinding(s bpf.Status) finding {
	f := finding{What: "probe " + string(s.Probe), OK: s.Attached || s.Unsupported, How: s.Mode, Lost: s.Lost}
	switch {
	case s.Unsupported:
		f.Note = true
		f.How = s.Reason
	case !s.Attached:
		f.How = s.Reason
		f.Fix = bpf.FixForFailure(s.Reason)
	case s.Missing != nil:
		f.Note = true
		f.Fix = bpf.FixForMissing
	case s.Overhead != "":
		f.Warning = true
		f.How = s.Mode + "; " + s.Overhead
		f.Fix = fixForOverhead(s.Probe)
	}

	return f
}

func fixForOverhead(probe bpf.Probe) string {
	if probe == bpf.ProbeNetwork {
		return "If the node has too many open TCP connections, set --requests.max-connections to 1.5 times their number, " +
			"and raise the memory limit by 20 MiB for every 100,000. Otherwise, avoid the cost with --no-collector.network."
	}
	return bpf.FixForEveryCall + " The exporter's log shows why the cheaper hooks failed."
}

// examineRuns returns how long the BPF programs take on average. Only one run in a thousand is
// timed, so examineRuns waits for samples first.
func examineRuns(ctx context.Context, tracer *bpf.Tracer) finding {
	f := finding{What: "run time of the probes"}
	if !slices.ContainsFunc(tracer.Status(), func(s bpf.Status) bool { return s.Attached }) {
		f.Untried = true
		f.How = "no probe is attached"
		return f
	}

	select {
	case <-ctx.Done():
	case <-time.After(2 * time.Second):
	}

	var means []string
	for _, p := range tracer.Programs() {
		if p.Mean > 0 {
			means = append(means, fmt.Sprintf("%s/%s %v", p.Probe, p.Program, p.Mean))
		}
	}
	if means == nil {
		f.Untried = true
		f.How = "no program ran often enough to be measured"
		return f
	}

	f.OK = true
	f.How = "on average " + strings.Join(means, ", ")
	return f
}
