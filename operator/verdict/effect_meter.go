package verdict

import (
	"cmp"
	"math"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// minSeconds is how long the container must have run at the limit, summed over replicas.
const minSeconds = 30

// Meter measures each replica at one limit. It keeps no records, because a workload can have many nodes.
type Meter struct {
	limitCores float64
	pods       map[string]*Effect
	losses     map[string]loss // by pod
	needs      []Need          // of the running containers
}

// NewMeter returns a meter for a limit. 0 means no limit.
func NewMeter(limitCores float64) *Meter {
	return &Meter{limitCores: limitCores, pods: map[string]*Effect{}, losses: map[string]loss{}}
}

// Add adds a node's record. It has one container of a workload, or all containers for a pod-level limit.
func (m *Meter) Add(r event.Record) {
	type container struct{ pod, name string }
	totals := map[container]*total{}
	for i := range r.Containers {
		run := &r.Containers[i]
		key := container{run.PodName, run.ContainerName}
		if steps := stepsAtLimit(run, m.limitCores); len(steps) > 0 {
			totals[key] = cmp.Or(totals[key], &total{runs: map[string]int64{}})
			totals[key].addRun(run, steps)
			if run.Ended == nil {
				m.needs = append(m.needs, needOf(run, m.limitCores))
			}
		}
	}

	pods := map[string]*Effect{}
	losses := map[string]loss{}
	for key, t := range totals {
		pods[key.pod] = cmp.Or(pods[key.pod], &Effect{Replica: v1alpha1.Replica{Pod: key.pod, LimitCores: m.limitCores}})
		pods[key.pod].addContainer(t)
		losses[key.pod] = losses[key.pod].plus(t.datagrams.loss())
	}

	for name, e := range pods {
		// A pod of a StatefulSet keeps its name when it moves to another node.
		if known := m.pods[name]; known == nil || harm.CompareReplicas(e.Replica, known.Replica) < 0 {
			m.pods[name] = e
		}
		m.losses[name] = m.losses[name].worse(losses[name])
	}
}

// Has reports whether a pod was measured.
func (m *Meter) Has(pod string) bool { return m.pods[pod] != nil }

// Worst returns the replica that is worst off, or nil if too little was measured. The result has the
// highest number of restarts and the highest loss of datagrams of any replica.
func (m *Meter) Worst() *Effect {
	var all []v1alpha1.Replica
	var seconds float64
	var restarts int64
	var lost loss
	for name, e := range m.pods {
		all = append(all, e.Replica)
		seconds += e.Seconds
		restarts = max(restarts, *e.Restarts)
		lost = lost.worse(m.losses[name])
	}
	if seconds < minSeconds {
		return nil
	}

	worst := *m.pods[harm.WorstReplica(all).Pod]
	worst.Seconds = seconds
	worst.Restarts = &restarts
	worst.Need = highestNeed(m.needs)
	worst.LostDatagramsPerSecond = lost.rate()

	return &worst
}

// stepsAtLimit returns the intervals in which a run had a limit.
func stepsAtLimit(run *event.ContainerRecord, cores float64) []event.RecordedStep {
	return slices.DeleteFunc(slices.Clone(run.Steps), func(s event.RecordedStep) bool {
		applied := run.CPULimit
		for _, earlier := range slices.Backward(run.Earlier) {
			if s.Start.Before(earlier.Until) {
				applied = earlier.CPULimit
			}
		}
		return !event.SameLimit(ptr.Deref(applied, 0), cores)
	})
}

// total has the sums of one container in one pod.
type total struct {
	runs                                        map[string]int64 // by the pod's UID
	seconds                                     float64
	periods, throttledPeriods, throttledSeconds evidence.Number

	// These fields cover only the last minutes of a run, so that the final values exclude the startup.
	recentSeconds, cpuSeconds, waitSeconds evidence.Number
	requests                               delay.Tally
	steps                                  delay.Steps
	isHarmed                               bool // the exporter's last verdict
	queue                                  delay.Queue
	datagrams                              datagramTally
}

// addRun adds steps of a run, which lasts from a container's start to its next exit.
func (t *total) addRun(run *event.ContainerRecord, steps []event.RecordedStep) {
	t.runs[run.PodUID]++

	last := steps[len(steps)-1].Start
	countsFrom := endOfBoot(run, last)
	t.queue = delay.RecordedQueue(run, last).Queue
	for i := range steps {
		s := &steps[i]
		t.seconds += s.Seconds
		isAfterBoot := !s.Start.Before(countsFrom)
		if isAfterBoot {
			t.periods = t.periods.Plus(evidence.Optional(s.Periods))
			t.throttledPeriods = t.throttledPeriods.Plus(evidence.Optional(s.ThrottledPeriods))
			t.throttledSeconds = t.throttledSeconds.Plus(evidence.Optional(s.ThrottledSeconds))
		}

		isRecent := last.Sub(s.Start) < delay.Window
		if isRecent && isAfterBoot {
			t.datagrams.add(s)
		}
		if isRecent {
			t.recentSeconds = t.recentSeconds.Plus(evidence.Measured(s.Seconds))
			t.cpuSeconds = t.cpuSeconds.Plus(evidence.Optional(s.CPUSeconds))
			t.waitSeconds = t.waitSeconds.Plus(evidence.Optional(s.RunqueueWaitSeconds))
			t.requests.Add(s.Requests)
			t.steps = append(t.steps, s.Requests)
			t.isHarmed = s.RequestsHarmed
		}
	}
}

// endOfBoot returns when a run's boot ended, because the recommended limit does not cover the boot. It returns
// the zero time if the boot counts, which it does for a Job and for a short run.
func endOfBoot(run *event.ContainerRecord, lastStep time.Time) time.Time {
	if run.Started == nil {
		return time.Time{}
	}

	end := run.Started.Add(limit.Boot)
	if run.UnreadyUntil.After(end) {
		end = run.UnreadyUntil
	}

	workload, _ := owner.ParseRef(run.Namespace, run.Workload)
	endedEarly := run.Ended != nil && run.Ended.Sub(*run.Started) < limit.Startup
	isBooting := lastStep.Before(end)
	if workload.IsBatch() || endedEarly || isBooting {
		return time.Time{}
	}

	return end
}

// addContainer adds up the usage of containers that share a limit, and keeps the worst of their other values.
func (e *Effect) addContainer(t *total) {
	for _, runs := range t.runs {
		// Each run after a pod's first run is a restart.
		e.Restarts = new(max(ptr.Deref(e.Restarts, 0), runs-1))
	}
	e.Seconds = max(e.Seconds, t.seconds)
	e.CPUUsageCores = round(t.cpuSeconds.Over(t.recentSeconds).Plus(evidence.Optional(e.CPUUsageCores)))
	e.CPUWaitCores = round(t.waitSeconds.Over(t.recentSeconds).Plus(evidence.Optional(e.CPUWaitCores)))

	const unknown = -1 // lower than any measured value
	throttled := t.throttledPeriods.Over(t.periods).Times(100).Clamp(0, 100)
	if throttled.Or(unknown) > ptr.Deref(e.ThrottlePercentage, unknown) {
		e.ThrottlePercentage = round(throttled)
		e.StopSeconds = round(t.throttledSeconds.Over(t.throttledPeriods))
	}

	e.Saturated = e.Saturated || t.queue.IsSaturated()
	if ptr.Deref(t.queue.Seconds, unknown) > ptr.Deref(e.QueueSeconds, unknown) {
		e.QueueSeconds = round(evidence.Optional(t.queue.Seconds))
	}

	if t.requests.SlowestMeasured() > 0 {
		e.RareRequestDelaySeconds = round(evidence.Measured(t.requests.TypicalDelay()).Max(evidence.Optional(e.RareRequestDelaySeconds)))
	}
	if r := t.requests.Requests(); r != nil && ptr.Deref(r.SlowestSeconds, 0) >= ptr.Deref(e.SlowestRequestsSeconds, 0) {
		e.RequestsPerSecond = round(evidence.Measured(r.PerSecond))
		e.SlowestRequestsSeconds = round(evidence.Optional(r.SlowestSeconds))
		e.DelaySeconds = round(evidence.Optional(r.SlowestThrottledSeconds))

		e.Impact = nil
		if seconds := ptr.Deref(e.DelaySeconds, 0); seconds > delay.HarmfulSeconds { // The impact only ranks the replicas.
			e.Impact = &v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: seconds}
		}
	}

	e.hiddenDelaySeconds = max(e.hiddenDelaySeconds, *round(evidence.Measured(t.steps.DelayBesideSlowest())))
	if t.isHarmed && e.useHiddenDelay() {
		e.Impact = &v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: e.hiddenDelaySeconds, LowerBound: true}
	}
}

// round returns a value with the precision of stored objects. It returns nil if the value is unknown or negative.
func round(n evidence.Number) *float64 {
	if value, known := n.Get(); known && value >= 0 {
		return new(math.Round(value*1e4) / 1e4)
	}
	return nil
}
