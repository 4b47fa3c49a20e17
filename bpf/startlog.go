package bpf

import (
	"log/slog"
	"slices"
	"strings"
)

// logStart logs how the probes were attached. Each problem gets one line, however many probes it
// affects. A line is a warning only if the user should act.
func logStart(log *slog.Logger, probes []*probe) {
	var failed, costly []*probe
	for _, p := range probes {
		switch s := p.status; {
		case !s.Attached:
			failed = append(failed, p)
		case s.Missing != nil:
			log.Info("Probe attached in fallback mode", "probe", s.Probe, "mode", s.Mode, "lost", s.Lost, "fix", FixForMissing)
			log.Debug("Failed to hook single system calls", "probe", s.Probe, "err", p.singleErr)
		case s.Lost != "":
			log.Info("Probe attached in fallback mode", "probe", s.Probe, "mode", s.Mode, "lost", s.Lost)
		default:
			log.Info("Probe attached", "probe", s.Probe, "mode", s.Mode)
		}

		if p.status.Attached && p.status.Overhead == everyCall {
			costly = append(costly, p)
		}
	}

	for _, group := range groupByReason(failed) {
		logFailure(log, group)
	}
	if len(costly) > 0 {
		log.Warn("Failed to hook single system calls; hooking all of them, which slows down every call",
			"probes", joinNames(costly), "fix", FixForEveryCall, "err", costly[0].singleErr)
	}
}

func groupByReason(probes []*probe) (groups [][]*probe) {
	for _, p := range probes {
		i := slices.IndexFunc(groups, func(g []*probe) bool { return g[0].status.Reason == p.status.Reason })
		if i < 0 {
			groups = append(groups, []*probe{p})
		} else {
			groups[i] = append(groups[i], p)
		}
	}

	return groups
}

// logFailure logs probes that failed for the same reason.
func logFailure(log *slog.Logger, probes []*probe) {
	first := probes[0]
	log = log.With("probes", joinNames(probes), "reason", first.status.Reason)
	if len(probes) == 1 {
		log = log.With("lost", first.status.Lost)
	}

	if first.status.Unsupported {
		log.Info("Skipped probes that this kernel does not support; their metrics are absent")
	} else {
		log.Warn("Failed to attach probes; their metrics are absent", "fix", FixForFailure(first.status.Reason))
	}
}

func joinNames(probes []*probe) string {
	names := make([]string, len(probes))
	for i, p := range probes {
		names[i] = string(p.status.Probe)
	}

	return strings.Join(names, ",")
}
