package build

import (
	"fmt"

	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	peaks "github.com/kernel-gossip/kernel-gossip/internal/peak"
)

// A query returns only numbers, so an impact is a code with ten digits. Two digits are its rank, seven are
// its amount in milliseconds or percent, and the last digit is 1 for a lower bound. A higher code is a worse
// impact. The column's mappings turn the code into the text of kubectl gossip.
type impactRank int

const (
	slowerStart impactRank = 10 + iota
	noneMeasured
	runsLonger
	queuedWork
	stalled
	droppedConnections
	addedLatency
	delayedAndQueued // The amount is the queue time.
	restarted
	oomKilled

	// continuing is added to the rank of harm that has not ended.
	continuing impactRank = 10
)

const maxAmount = 9_999_999

// warningHold is how long a warning outlasts its harm.
const warningHold = "30m"

// withAmount returns the code for each series of an amount.
func (r impactRank) withAmount(amount string) string {
	return fmt.Sprintf("%de8 + 10 * round(clamp_max(%s, %d))", r, maxByWorkload(amount), maxAmount)
}

// where returns the code for each series of a condition.
func (r impactRank) where(condition string) string {
	return fmt.Sprintf("%de8 * group by (%s) (%s)", r, byWorkload, condition)
}

// ofReplicas is like where for a condition that lacks a workload's labels. See withOwners.
func (r impactRank) ofReplicas(condition string) string {
	return fmt.Sprintf("%de8 * group by (%s) (%s)", r, byPodName, condition)
}

func (s scope) harmfulDelay(matchers ...string) string {
	return s.record("harmful_delay_seconds:max5m", matchers...)
}

// latencyCodes returns the codes of delays that have the label evidence.
func latencyCodes(delays string) string {
	const isBound = `(label_replace(vector(0), "evidence", "requests_delayed", "", "") or label_replace(vector(1), "evidence", "work_delayed", "", ""))`
	return maxByWorkload(fmt.Sprintf("%de8 + 10 * round(clamp_max(1000 * %s, %d)) + on (evidence) group_left () %s", addedLatency, delays, maxAmount, isBound))
}

func (s scope) longQueue() string {
	return "(" + s.record("cpu_throttle_queue_seconds:max") + " > " + num(delay.HarmfulSeconds) + ")"
}

// queueBeyondDelay returns the queue times that the measured delay does not explain, like impact.WithQueue.
func (s scope) queueBeyondDelay() string {
	traced := s.harmfulDelay(`evidence="requests_delayed"`)
	bound := s.harmfulDelay(`evidence="work_delayed"`)
	explained := maxByWorkload(num(delay.MissedQueueFactor) + " * " + traced + " or " + bound)
	return "(" + s.longQueue() + " > on (" + byWorkload + ") " + explained + ")"
}

// byResponsibleLimit moves the values that a pod-level limit causes to the pod's row, and omits the workloads that opted out.
func (s scope) byResponsibleLimit(values string) string {
	byPodLimit := " on (" + byWorkload + ") " + s.record("cpu_limited_by_pod:bool")
	ofPods := "max by (" + byOwner + ", evidence) (" + values + " and" + byPodLimit + ")"
	return "(" + anyOf(values+" unless"+byPodLimit, ofPods) + s.unlessOptedOut() + ")"
}

// withOwners adds the labels of their workloads to the values of containers, including containers that wait for a restart.
func (s scope) withOwners(containers string) string {
	owners := "group by (" + byWorkload + ", pod) (last_over_time(" + s.info() + "[10m]))"
	return owners + " * on (" + byPodName + ") group_left () max by (" + byPodName + ") (" + containers + ")"
}

func (s scope) restartedContainers() string {
	return s.ofContainers("kernel_gossip_operator_last_cpu_limit_restart_timestamp_seconds") + " > time() - 1800"
}

// evidence selects a record that only the alert set "workload" has.
func (s scope) evidence(pattern string) string {
	return s.record("harm:max", `evidence=~"`+pattern+`"`)
}

// classicAlerts replaces evidence in the classic alert set. Alerts have no amount.
func (s scope) classicAlerts(pattern string) string {
	return `ALERTS{alertname=~"KernelGossip(` + pattern + `)", alertstate="firing", ` + s.namespaces + "}"
}

func (s scope) continuingHarm() string {
	ofReplicas := anyOf(
		oomKilled.ofReplicas(s.ofContainers("container:kernel_gossip_oom_kills:increase10m")+" > 0"),
		restarted.ofReplicas(s.restartedContainers()),
		droppedConnections.ofReplicas(s.classicAlerts("AcceptQueueFull")),
		stalled.ofReplicas(s.classicAlerts("CPUStarved|MemoryStalled")))

	return fmt.Sprintf("%de8 + ", continuing) + maxByWorkload(anyOf(
		s.withOwners(ofReplicas),
		s.byResponsibleLimit(anyOf(delayedAndQueued.withAmount("1000 * "+s.queueBeyondDelay()), latencyCodes(s.harmfulDelay()))),
		droppedConnections.withAmount("100 * "+s.evidence("accept_queue_full")),
		stalled.withAmount("100 * "+s.evidence("starved|memory_stalled"))))
}

// pastDelay returns the worst delay of the peaks that still count. Each step of its subquery repeats the
// work, so the subquery omits the containers whose delay continues, and compares only the limits of the others.
func (s scope) pastDelay() string {
	continues := " unless on (" + byWorkload + ") " + s.harmfulDelay() + " @ end()"
	wasDelayed := "(count_over_time(" + s.harmfulDelay() + "[" + peaks.Range() + "] @ end())" + continues + ")"
	limits := s.record("cpu_limit_cores:min")
	stillCounts := peaks.CountsExpr("min_over_time("+limits+"[6m])", "("+limits+" @ end() and on ("+byOwner+") "+wasDelayed+")")

	delays := s.byResponsibleLimit("(" + s.harmfulDelay() + continues + ")")
	return "max_over_time((" + delays + " and on (" + byWorkload + ") " + stillCounts + ")[" + peaks.Range() + ":5m])"
}

// pastHarm returns past delays, and other harm whose warning may still fire.
func (s scope) pastHarm() string {
	recent := func(selector string) string { return "max_over_time(" + selector + "[" + warningHold + "])" }

	return anyOf(
		oomKilled.where(recent(s.evidence("oom_killed"))),
		latencyCodes(s.pastDelay()),
		addedLatency.withAmount("1000 * "+recent(s.harmfulDelay(barePods))),
		droppedConnections.withAmount("100 * "+recent(s.evidence("accept_queue_full"))),
		stalled.withAmount("100 * "+recent(s.evidence("starved|memory_stalled"))))
}

// harm returns the code of each harmed container.
func (s scope) harm() string { return anyOf(s.continuingHarm(), s.pastHarm()) }

// impact returns the code of each container that has an impact, or whose limit is too low. The remaining series of
// others get noneMeasured.
func (s scope) impact(others string) string {
	ifTooLow := anyOf(
		runsLonger.where(s.record("cpu_limit_cores:recent", `workload_kind=~"`+owner.BatchKindsPattern()+`"`)),
		noneMeasured.where(s.narrow(limit.RaiseRecordsPromQL())),
		slowerStart.where(s.record("cpu_limit_cores:recent")))

	return anyOf(
		s.harm(),
		queuedWork.withAmount("1000 * "+s.longQueue()+s.unlessOptedOut()),
		ifTooLow+" and "+s.tooLow(),
		noneMeasured.where(others))
}

// harmAge returns the seconds since the first harm of the last day. Only the last hour is exact to the minute.
func (s scope) harmAge() string {
	since := func(window string) string {
		first := func(selector string) string { return "min_over_time(timestamp(" + selector + ")" + window + ")" }
		return maxByWorkload("time() - " + anyOf(first(s.harmfulDelay()), first(s.record("harm:max", `evidence!~"host_tampering|.+_delayed"`))))
	}
	return anyOf(since("["+peaks.Range()+":5m]")+" > 3600", since("[65m:1m]"))
}
