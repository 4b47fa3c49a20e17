package event

import "time"

// QuotaWindow is the time that the QuotaUse of a finding covers.
const QuotaWindow = 10 * time.Minute

// QuotaUse shows what used a container's CPU time in throttled periods. It is based on samples.
type QuotaUse struct {
	// Samples is the number of samples in throttled periods.
	Samples uint64 `json:"samples"`
	// Groups lists the largest groups of threads, in descending order.
	Groups []QuotaGroup `json:"groups" max:"3"`
	// ProbePercent is the share of all exec probes. Probes lists the probes whose schedule those
	// commands match: liveness, readiness or startup.
	ProbePercent float64  `json:"probe_percent,omitempty" max:"100"`
	Probes       []string `json:"probes,omitempty" is:"name" max:"3"`
	// GCPercent is the share of a JVM's GC and VM threads in all periods, whether throttled or not.
	GCPercent float64 `json:"gc_percent,omitempty" max:"100"`
}

// CommandPercent returns the share of the commands that were started from outside, including exec probes. u may be nil.
func (u *QuotaUse) CommandPercent() float64 {
	if u == nil {
		return 0
	}

	percent := u.ProbePercent
	for _, g := range u.Groups {
		if g.Kind == QuotaExec {
			percent += g.Percent
		}
	}
	return percent
}

// The kinds of a QuotaGroup.
const (
	QuotaThreads     = "threads"
	QuotaExecProbe   = "exec_probe"
	QuotaExec        = "exec" // a command that was started from outside, but not on a probe's schedule
	QuotaJVMGC       = "jvm_gc"
	QuotaJVMCompiler = "jvm_compiler"
)

// QuotaGroup is a group of threads with the same name or purpose.
type QuotaGroup struct {
	Kind string `json:"kind" is:"name"`
	// Name is the name of the threads or of the program. The container chooses this name.
	Name    string  `json:"name,omitempty" is:"line" max:"128"`
	Percent float64 `json:"percent" max:"100"`
	// Threads is a lower bound, because it counts only sampled threads. It is 0 for commands.
	Threads uint64 `json:"threads,omitempty"`
}
