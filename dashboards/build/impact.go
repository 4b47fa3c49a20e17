package build

import (
	"fmt"

	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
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
	restarted
	oomKilled

	// continuing is added to the rank of harm that has not ended.
	continuing impactRank = 10
)

// warningHold is how long a warning outlasts its harm.
const warningHold = "30m"

// withAmount returns the code for each series of an amount.
func (r impactRank) withAmount(amount string) string {
	return fmt.Sprintf("%de8 + 10 * round(clamp_max(%s, 9999999))", r, maxByWorkload(amount))
}

// where returns the code for each series of a condition.
func (r impactRank) where(condition string) string {
	return fmt.Sprintf("%de8 * group by (%s) (%s)", r, byWorkload, condition)
}

func (s scope) harmfulDelay(matchers ...string) string {
	return s.record("harmful_delay_seconds:max5m", matchers...)
}

// latencyCodes returns the codes of delayed requests. A delay by a pod-level limit belongs to the pod's row.
func (s scope) latencyCodes() string {
	codes := anyOf(
		addedLatency.withAmount("1000 * "+s.harmfulDelay(`evidence="requests_delayed"`)),
		addedLatency.withAmount("1000 * "+s.harmfulDelay(`evidence="work_delayed"`))+" + 1")
	byPodLimit := " on (" + byWorkload + ") " + s.record("cpu_limited_by_pod:bool")

	return "(" + anyOf(codes+" unless"+byPodLimit, "max by ("+byOwner+") ("+codes+" and"+byPodLimit+")") + s.unlessOptedOut() + ")"
}

// ownersOf returns the workloads of some containers, including containers that wait for a restart.
func (s scope) ownersOf(containers string) string {
	return maxByWorkload("last_over_time(" + s.info() + "[10m]) and on (namespace, pod, container) " + containers)
}

func (s scope) restarts() string {
	return s.ownersOf(s.ofContainers("kernel_gossip_operator_last_cpu_limit_restart_timestamp_seconds") + " > time() - 1800")
}

// evidence selects a record that only the alert set "workload" has.
func (s scope) evidence(pattern string) string {
	return s.record("harm:max", `evidence=~"`+pattern+`"`)
}

// classicAlerts replaces evidence in the classic alert set. Alerts have no amount.
func (s scope) classicAlerts(pattern string) string {
	return s.ownersOf(`ALERTS{alertname=~"KernelGossip(` + pattern + `)", alertstate="firing", ` + s.namespaces + "}")
}

func (s scope) continuingHarm() string {
	return fmt.Sprintf("%de8 + ", continuing) + anyOf(
		oomKilled.where(s.ownersOf(s.ofContainers("container:kernel_gossip_oom_kills:increase10m")+" > 0")),
		restarted.where(s.restarts()),
		s.latencyCodes(),
		droppedConnections.withAmount("100 * "+s.evidence("accept_queue_full")),
		droppedConnections.where(s.classicAlerts("AcceptQueueFull")),
		stalled.withAmount("100 * "+s.evidence("starved|memory_stalled")),
		stalled.where(s.classicAlerts("CPUStarved|MemoryStalled")))
}

// pastHarm returns the last day's worst delay at the current limit, and other harm whose warning may still fire.
func (s scope) pastHarm() string {
	recent := func(selector string) string { return "max_over_time(" + selector + "[" + warningHold + "])" }
	limits := s.record("cpu_limit_cores:min")
	notRaisedSince := "min_over_time(" + limits + "[6m]) >= " + limits + " @ end()"

	return anyOf(
		oomKilled.where(recent(s.evidence("oom_killed"))),
		"max_over_time(("+s.latencyCodes()+" and on ("+byWorkload+") "+notRaisedSince+")[1d:5m])",
		addedLatency.withAmount("1000 * "+recent(s.harmfulDelay(barePods))),
		droppedConnections.withAmount("100 * "+recent(s.evidence("accept_queue_full"))),
		stalled.withAmount("100 * "+recent(s.evidence("starved|memory_stalled"))))
}

// harm returns the code of each harmed container.
func (s scope) harm() string { return anyOf(s.continuingHarm(), s.pastHarm()) }

// impact returns the code of each container with an impact. The remaining series of others get noneMeasured.
func (s scope) impact(others string) string {
	batch := s
	batch.workloads = append([]string{`workload_kind=~"` + owner.BatchKindsPattern() + `"`}, s.workloads...)
	queueTime := s.record("cpu_throttle_queue_seconds:max") + " > " + num(delay.HarmfulSeconds) + s.unlessOptedOut()

	return anyOf(
		s.harm(),
		queuedWork.withAmount("round(1000 * ("+queueTime+"), 10)"),
		runsLonger.where(batch.tooLow()),
		slowerStart.where(s.tooLow()+" unless "+s.narrow(limit.RaiseRecordsPromQL())),
		noneMeasured.where(others))
}

// harmAge returns the seconds since the first harm of the last day.
func (s scope) harmAge() string {
	first := func(selector string) string { return "min_over_time(timestamp(" + selector + ")[1d:1m])" }
	return maxByWorkload("time() - " + anyOf(first(s.harmfulDelay()), first(s.record("harm:max", `evidence!="host_tampering"`))))
}

// impactTexts returns the mappings from codes to texts. The first match applies.
func impactTexts() []mapping {
	const (
		seconds = `0*([1-9]\d*)(\d)\d\d`
		number  = `0*([1-9]\d*)`
		ignored = `\d+`
	)

	var texts []mapping
	add := func(rank impactRank, digits, text, color string) {
		texts = append(texts, replacing(fmt.Sprintf("^%d%s$", rank, digits), text, color))
	}
	addHarm := func(rank impactRank, digits, text string) {
		add(rank+continuing, digits, text, "red")
		add(rank, digits, text+" (past)", "orange")
	}

	addHarm(oomKilled, ignored, "OOM kills")
	addHarm(restarted, ignored, "restarts")
	addHarm(addedLatency, seconds+"0", "latency +$1.$2s")
	addHarm(addedLatency, seconds+"1", "latency +$1.$2s or more")
	addHarm(addedLatency, number+"0", "latency +$1ms")
	addHarm(addedLatency, number+"1", "latency +$1ms or more")
	addHarm(droppedConnections, number+"0", "$1% not accepted")
	addHarm(droppedConnections, ignored, "some not accepted")
	addHarm(stalled, number+"0", "stalled $1%")
	addHarm(stalled, ignored, "stalled")
	add(queuedWork, `0*[1-9]\d{5,}`, "queued >10s", "text")
	add(queuedWork, seconds+"0", "queued ~$1.$2s", "text")
	add(queuedWork, number+"0", "queued ~$1ms", "text")
	add(runsLonger, ignored, "runs longer", "text")
	add(noneMeasured, ignored, "none measured", "text")
	add(slowerStart, ignored, "slower start", "text")

	return texts
}
