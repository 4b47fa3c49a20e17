// Package whisper decides which containers to report to the operator, and sends the events.
//
// Engine does no I/O. It receives a Snapshot every second and returns the events that are due. Each
// event type has a separate file, which defines the type's evidence and the thresholds of its
// severity bands. For all types, Engine uses the same logic to decide when a condition starts,
// escalates, repeats and ends. State keeps the latest events about lasting problems, and Sender reports that
// State. Sender delivers all other events at least once, and never blocks. An event is
// sent within one sample (1 s) after the threshold is crossed.
//
// How fast throttling can cross the threshold depends on the kernel's counters. The ratio is
// Δnr_throttled / Δnr_periods over the trailing window. nr_periods counts only periods in which the
// bandwidth timer ran. The timer of an idle cgroup stops after at most one idle period
// (do_sched_cfs_period_timer in kernel/sched/fair.c).
//
// If a container was idle and is then throttled in every period, its ratio is 100% at once. The
// ratio counts after minPeriods periods, which take 2 s at the usual period of 100 ms. If the
// container was busy but not throttled for the whole window, the throttled periods must first
// outweigh the earlier periods. That takes 30 s with a threshold of 50% and a window of 60 s. If
// the container is younger than the window, the ratio covers its whole life, so early throttling is
// reported within seconds.
package whisper
