package sampler

import (
	"math"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

// cpuReading is the last reading of a cgroup's CPU files, together with the probes' counters at that
// time.
type cpuReading struct {
	cpu              cgroup.CPUStat
	charge           trace.Charge
	hasCharge        bool
	latestProbeUsage time.Duration // CPU time that the demand probe had counted at the last sample
	waits            *bpf.RunqueueWait
	throttledSince   bool // the group has been throttled since the last reading of its files
	extrapolated     bool // values extrapolated from the probes have been published
}

// readCPU returns a group's CPU counters. Values extrapolated from the probes can be ahead of the files. The
// counters must still never decrease, because a decrease means that the cgroup was replaced.
func (s *Sampler) readCPU(st *state, now time.Time, ran bool) (cgroup.CPUStat, error) {
	cpu, err := s.readOrEstimateCPU(st, now, ran)
	if before := st.out.CPU; err == nil && before != nil && st.lastRead.extrapolated {
		cpu.Usage = max(cpu.Usage, before.Usage)
		cpu.Periods = max(cpu.Periods, before.Periods)
	}
	return cpu, err
}

// readOrEstimateCPU returns a group's CPU counters from the cheapest source that is accurate. An idle group keeps
// its cached counters. An unthrottled group's counters are extrapolated from the demand probe, or, if the
// group has no limit, only its usage is read. Otherwise all CPU files are read, and become the baseline for
// later extrapolation.
func (s *Sampler) readOrEstimateCPU(st *state, now time.Time, ran bool) (cgroup.CPUStat, error) {
	g := st.out.Group
	last := &st.lastRead
	if !ran {
		if cpu, ok := s.Tree.Rested(g); ok {
			return cpu, nil
		}
	}

	hasBaseline := last.cpu.HasUsage && st.out.CPU != nil
	fullReadDue := now.Sub(g.Seen) <= newCgroupAge || s.isDueEvery(st, slowEvery)
	if hasBaseline && !fullReadDue && !s.mayHaveBeenThrottled(st) {
		charge, hasCharge := s.chargeOf(g.ID)
		_, limited := st.out.LimitCores()
		ranSinceLastSample := hasCharge && last.hasCharge && charge.Used > last.latestProbeUsage
		hasRecentPeriods := s.ticks-st.lastPeriodTick <= 2

		switch {
		// Extrapolate only while the group runs and has periods. After a group becomes idle, the
		// kernel counts a few more periods, which appear only in the files. If there were no
		// periods for two seconds, the limit may have been removed.
		case ranSinceLastSample && hasRecentPeriods:
			return s.extrapolateCPU(st, charge), nil
		case !limited:
			return s.Tree.CPUTime(g)
		}
	}

	cpu, err := s.Tree.CPU(g)
	if err == nil {
		previous := *last
		*last = cpuReading{cpu: cpu, waits: s.runqueueWaitOf(st), extrapolated: previous.extrapolated}
		last.charge, last.hasCharge = s.chargeOf(g.ID)
		last.charge.Used += last.usedBetweenReads(&previous, now)
		last.latestProbeUsage = last.charge.Used
	}

	return cpu, err
}

// usedBetweenReads estimates the CPU time that a group used after its probe was read and before its file
// was read. The probe reports that time in the next sample, so an extrapolation would count it twice.
// The result is 0 if the difference may instead be time that the probe never sees, such as that of
// real-time threads.
func (r *cpuReading) usedBetweenReads(previous *cpuReading, sampleStart time.Time) time.Duration {
	fileIncrease := r.cpu.Usage - previous.cpu.Usage
	probeIncrease := r.charge.Used - previous.charge.Used
	excess := fileIncrease - probeIncrease

	probeCaughtUp := previous.hasCharge && probeIncrease >= 0
	fitsBetweenReads := excess > 0 && excess <= r.cpu.At.Sub(sampleStart)
	if !probeCaughtUp || !fitsBetweenReads {
		return 0
	}

	return excess
}

// mayHaveBeenThrottled reports whether the group may have been throttled since its files were read.
func (s *Sampler) mayHaveBeenThrottled(st *state) bool {
	before := st.lastRead.waits
	waits := s.runqueueWaitOf(st)
	if waits == nil || before == nil {
		return true // without the run queue probe, throttling can't be ruled out
	}
	return st.lastRead.throttledSince || waits.Throttled != before.Throttled
}

// extrapolateCPU adds the CPU time and periods that the probe has counted since the last reading.
func (s *Sampler) extrapolateCPU(st *state, charge trace.Charge) cgroup.CPUStat {
	st.lastRead.extrapolated = true
	st.lastRead.latestProbeUsage = charge.Used

	cpu := st.lastRead.cpu
	cpu.At = s.demandReadAt
	cpu.Usage += charge.Used - st.lastRead.charge.Used

	// The probe counts periods in 32 bits. A huge difference means that the file is ahead of the probe.
	newPeriods := charge.Periods - uint32(cpu.Periods&math.MaxUint32)
	if newPeriods < math.MaxInt32 {
		cpu.Periods += uint64(newPeriods)
	}

	return cpu
}

// chargeOf returns the CPU time and periods that the demand probe has counted for a cgroup.
func (s *Sampler) chargeOf(id cgroup.ID) (trace.Charge, bool) {
	if s.demandReadAt.IsZero() {
		return trace.Charge{}, false
	}
	return s.Tracer.Charged(uint64(id))
}

// runqueueWaitOf returns a group's run-queue waits, or nil if they are not measured.
func (s *Sampler) runqueueWaitOf(st *state) *bpf.RunqueueWait {
	return fromCounters[bpf.RunqueueWait](s.totalOf(s.waits, st.out.Group.ID))
}

// limitDue reports whether the limit of a running group may have changed and must be read again.
// The demand probe reports the quota with each period, so a changed limit is usually noticed
// without a read. A removed limit is not noticed that way, because there are no more periods.
func (s *Sampler) limitDue(st *state) bool {
	_, limited := st.out.LimitCores()
	hasDemandProbe := !s.demandReadAt.IsZero()
	mayBeRemoved := limited && s.ticks-st.lastPeriodTick > fullEvery

	return st.out.Limit == nil || !hasDemandProbe || mayBeRemoved || s.isDueEvery(st, idleEvery)
}
