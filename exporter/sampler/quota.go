package sampler

import (
	"time"

	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/threads"
)

// startPrecision covers the rounding of a container's start time to whole seconds.
const startPrecision = 2 * time.Second

// quotaState is what a group needs to find out what uses its quota.
type quotaState struct {
	probes []pods.ExecProbe
	own    threads.Period
	// nested belongs to the cgroup nestedID, which repeats the container's limit (see joinNested).
	nested   threads.Period
	nestedID uint64
}

// readThreadSamples adds the new samples to the histories of their containers.
func (s *Sampler) readThreadSamples() {
	samples, err := s.Tracer.ThreadSamples()
	if !s.checkProbeRead(readerOf(bpf.ProbeDemand), err) {
		return
	}

	uptime := s.uptimeAtStart + s.Clock.Elapsed() - s.started
	boot := s.Clock.Now().Add(-uptime)

	for i := range samples {
		sample := &samples[i]
		owner, _ := s.Tree.Owner(cgroup.ID(sample.Cgroup))
		if st := s.groups[owner]; st != nil {
			st.addThreadSample(sample, boot)
		}
	}
}

// readUptime returns the time on the probes' clock.
func readUptime() time.Duration {
	var uptime unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &uptime) // fails only for an unknown clock
	return time.Duration(uptime.Nano())
}

// addThreadSample adds a sample to the container's QuotaUse. The sample's times are relative to boot.
func (st *state) addThreadSample(sample *bpf.ThreadSample, boot time.Time) {
	period := st.findPeriod(sample)
	if period == nil {
		return
	}

	// In a shared PID namespace, only the start time distinguishes the entrypoint from a later command.
	startIsKnown := st.knownToKubernetes && !st.started.IsZero()
	startedWithContainer := boot.Add(sample.Entered).Before(st.started.Add(startPrecision))
	if !startIsKnown || startedWithContainer {
		sample.Entered = 0 // count the thread as the container's own, not as a command from outside
	}

	if st.out.QuotaUse == nil {
		st.out.QuotaUse = &threads.History{}
	}
	st.out.QuotaUse.SetProbes(st.quota.probes)
	period.Add(st.out.QuotaUse, sample, boot.Add(sample.At))
}

// findPeriod returns the open period of a sample's quota. It returns nil unless that quota is the limit of
// the container or of its pod. sample.Limited is the ID of the cgroup that has the quota.
func (st *state) findPeriod(sample *bpf.ThreadSample) *threads.Period {
	if sample.Limited == uint64(st.out.Group.ID) {
		return &st.quota.own
	}
	if st.pod != nil && sample.Limited == uint64(st.pod.out.Group.ID) {
		return &st.pod.quota.own
	}

	// crun repeats the container's limit on a nested cgroup, which has its own periods.
	limit := st.out.Limit
	repeatsLimit := limit != nil && limit.Rounds(cgroup.CPULimit{Quota: sample.Quota, Period: limit.Period})
	quotaIsOnThreadCgroup := sample.Limited == sample.Cgroup
	if !quotaIsOnThreadCgroup || !repeatsLimit {
		return nil
	}
	if st.quota.nestedID != sample.Limited {
		st.quota.nestedID = sample.Limited
		st.quota.nested = threads.Period{}
	}

	return &st.quota.nested
}
