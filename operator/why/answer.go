// Package why finds the cause of a delay in the exporters' records, which package enrich fetches. The
// package does no I/O, so that kubectl gossip can also use it for the recordings stored in findings.
package why

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

// Path is the operator's endpoint for an Answer:
//
//	GET /api/v1/why/NAMESPACE/KIND/NAME?container=app&start=2026-03-01T14:03:00Z&end=2026-03-01T14:03:20Z
//	GET /api/v1/why/NODE?start=…&end=…
//
// KIND is a Kubernetes kind in lower case, such as deployment or pod. If the parameter "container"
// is missing, the answer is about the container that was delayed most.
const Path = "/api/v1/why/"

const (
	// Before is how much earlier than the span the record begins. The answer lists the changes in
	// that extra time. The extra time is also the baseline for detecting new neighbors.
	Before = 2 * time.Minute
	// contendedWaitShare is the threshold at which a node counts as short of CPU. The value is the threads'
	// waiting time divided by their runnable time.
	contendedWaitShare = 0.1
	// minCoveredShare is the share of a span that a record must cover to count as complete.
	minCoveredShare = 0.95
	// maxListedContainers is the maximum number of containers in an answer about a node.
	maxListedContainers = 10

	// limitIsInFinding marks the place at which the plugin inserts the workload's recommendation.
	limitIsInFinding = "If the workload needs a higher CPU limit, its finding has the recommended limit."
)

// Question asks why something was slow.
type Question struct {
	Span
	// Kind is in lower case. If it is "node", Namespace and Container are empty.
	Namespace, Kind, Name, Container string
}

// Answer explains why a pod, workload or node was slow.
type Answer struct {
	Summary   string    `json:"summary"` // the answer in one or a few sentences
	Namespace string    `json:"namespace,omitempty"`
	Workload  string    `json:"workload,omitempty"` // such as deployment/web
	Pod       string    `json:"pod,omitempty"`
	Container string    `json:"container,omitempty"`
	Node      string    `json:"node,omitempty"`
	Start     time.Time `json:"start"`
	End       time.Time `json:"end"`
	// KnownSeconds is how much of the time from Start to End was recorded.
	KnownSeconds float64 `json:"knownSeconds"`
	// RunningSeconds is how long the container ran between Start and End. Values per second are
	// relative to this time.
	RunningSeconds float64 `json:"runningSeconds,omitempty"`
	// Causes are sorted by the time that they cost, with the largest first. The list is empty if no
	// delay was found.
	Causes []Cause `json:"causes"`
	// PerSecond holds the lost time per second for every measured cause, including delays that are
	// too small to be listed in Causes.
	PerSecond map[string]float64 `json:"lostSecondsPerSecond,omitempty"`
	// Requests is nil unless the container's requests were traced. It includes health checks.
	Requests *event.Requests `json:"requests,omitempty"`
	// Elsewhere reports that the kernel's delays explain little of the time that the slowest requests took.
	Elsewhere bool `json:"timeWentElsewhere,omitempty"`
	// PodLimit is set if the container's CPU limit is a pod-level limit.
	PodLimit *v1alpha1.PodLimit `json:"podLimit,omitempty"`
	// QuotaUse shows what used the CPU time in throttled periods.
	QuotaUse *v1alpha1.QuotaUse `json:"quotaUse,omitempty"`
	// TakenBy lists the neighbors that ran most while the container waited for a CPU.
	TakenBy []v1alpha1.Neighbour `json:"cpuTakenBy,omitempty"`
	// CPUWait attributes all waiting for a CPU to groups of processes.
	CPUWait *v1alpha1.CPUWait `json:"cpuWait,omitempty"`
	// RequestChange is set if the workload ran with two different CPU requests in the span.
	RequestChange   *RequestChange            `json:"requestChange,omitempty"`
	Changes         []Change                  `json:"changes,omitempty"`
	Recommendations []v1alpha1.Recommendation `json:"recommendations,omitempty"`
	Steps           []event.RecordedStep      `json:"steps,omitempty"`
	// Containers are the node's containers that were delayed most.
	Containers []Answer `json:"containers,omitempty"`
	// Missing lists the exporters that did not respond.
	Missing []string `json:"missing,omitempty"`
}

// Lost returns the seconds lost per second, summed over all causes.
func (a *Answer) Lost() (sum float64) {
	for _, c := range a.Causes {
		sum += c.PerSecond
	}
	return sum
}

// HasCause reports whether the answer lists a cause of delay.
func (a *Answer) HasCause(name string) bool {
	return slices.ContainsFunc(a.Causes, func(c Cause) bool { return c.Name == name })
}

// CauseOf returns the cause of delay that a recommendation addresses. It returns the main cause for actions
// that concern neither the CPU limit nor the node.
func (a *Answer) CauseOf(r v1alpha1.Recommendation) string {
	limitActions := []string{advice.ReviewPodQuota, advice.AllowBurst, advice.RemoveCPULimit, string(cheaper.Probe), string(cheaper.Heap), string(cheaper.Profile)}
	nodeActions := []string{advice.RaiseCPURequest, advice.ReviewResourceRequests, advice.ReviewSystemService, advice.ReduceParallelism, advice.SpreadLoad}

	switch {
	case r.SetsCPULimit(), slices.Contains(limitActions, r.Action):
		return advice.ByLimit
	case slices.Contains(nodeActions, r.Action) && a.HasCause(advice.ByNeighbour):
		return advice.ByNeighbour
	case len(a.Causes) > 0:
		return a.Causes[0].Name
	}
	return ""
}

// DropAdviceAboutLimit removes every recommendation against throttling, because the CPU limit no longer needs a fix.
func (a *Answer) DropAdviceAboutLimit() {
	a.Recommendations = slices.DeleteFunc(a.Recommendations, func(r v1alpha1.Recommendation) bool { return a.CauseOf(r) == advice.ByLimit })
}

// Cause is a way in which the kernel delayed a container.
type Cause struct {
	Name      string   `json:"cause"`
	PerSecond float64  `json:"lostSecondsPerSecond,omitempty"`
	Summary   string   `json:"summary"`
	Evidence  []string `json:"evidence,omitempty"`
}

// Change is an event shortly before or during the span, such as a rollout.
type Change struct {
	At   time.Time `json:"at"`
	Text string    `json:"change"`
}

// Worst returns the container that the kernel delayed most, or false if no container ran in the
// span.
func Worst(records []event.Record, span Span) (about event.ContainerRecord, node string, ok bool) {
	all := rankByDelay(records, span)
	if len(all) == 0 {
		return about, "", false
	}
	return all[0].Containers[0], all[0].Node, true // Containers[0] is the run since the latest restart.
}

// Explain answers a question about a container from its record. The record starts earlier than the
// span (see Before). The second argument holds the available records of all pods in the container's
// workload.
func Explain(record event.Record, workload []event.Record, span Span, visible func(namespace string) bool) Answer {
	a := Answer{Start: span.Start, End: span.End, Node: record.Node, Causes: []Cause{}}
	histories := rankByDelay([]event.Record{record}, span)
	if len(histories) == 0 {
		a.Summary = "The cause is unknown, because no exporter has a record of that time."
		return a
	}

	p := histories[0] // the most delayed container; p.Containers has its runs, the latest first
	a.Namespace = p.namespace
	a.Workload = p.Containers[0].Workload
	a.Pod = p.pod
	a.Container = p.container

	f := p.findingIn(span, visible)
	w := evidence.DecodeWindow(f.Evidence.Values)
	if !w.Recorded() {
		a.Summary = fmt.Sprintf("The cause is unknown, because the exporter has no record of %s at that time.", a.Pod)
		return a
	}

	a.KnownSeconds = w.CoveredSeconds.Or(0)
	a.RunningSeconds = w.RunningSeconds.Or(0)
	if f.Evidence.PodLimit != nil {
		f.Evidence.PodLimit = p.podLimitSharing(workload, span)
		a.PodLimit = f.Evidence.PodLimit
	}

	a.PerSecond = lostPerSecond(f)
	a.TakenBy = f.Evidence.CPUTakenBy
	a.CPUWait = f.Evidence.CPUWait

	causes := advice.Causes(f)
	var competitors []v1alpha1.Neighbour
	blamesNeighbor := func(c advice.Cause) bool { return c.Name == advice.ByNeighbour }
	if slices.ContainsFunc(causes, blamesNeighbor) {
		competitors = a.TakenBy
	}

	a.Changes = listChanges(p, workload, span, competitors, visible)
	a.Steps = p.stepsIn(span, visible)
	a.QuotaUse = p.findQuotaUse(workload)
	a.RequestChange = requestChange(p, workload, span)
	a.Requests = sumRequests(a.Steps)
	queue := p.findQueue(a.Requests, causes, span)
	a.Elsewhere = !queue.missed.IsReported() && hasOnlyTimedCauses(f) && a.delaysExplainLittle()
	wait := a.findLargerWait(f, causes)

	switch {
	case a.Elsewhere:
		a.Summary = a.describeTimeElsewhere() + describeUnmeasured(f)
	case len(causes) == 0:
		a.explainNoCause(p, f, visible)
		a.Summary += describeUnmeasured(f) + describeRequests(a.Requests, queue)
	case wait != nil:
		a.Causes = append(a.Causes, *wait)
		a.Summary = fmt.Sprintf("%s lost the most time to waiting: %s. In addition, %s.", a.Pod, wait.Summary, causes[0].Summary) + describeRequests(a.Requests, queue)
	default:
		a.Summary = causes[0].Sentence(a.Pod) + "." + describeSecondCause(causes) + describeRequests(a.Requests, queue)
	}

	a.addCauses(causes, f.Evidence.CPULimitCores, p.Containers[0].CPULimit)
	return a
}

// findLargerWait returns waiting for a CPU that is below the threshold of a cause, but costs more than every cause. The
// threshold for throttling is much lower, so a few throttled periods would otherwise hide that waiting.
func (a *Answer) findLargerWait(f advice.Finding, causes []advice.Cause) *Cause {
	isListed := slices.ContainsFunc(causes, func(c advice.Cause) bool { return c.Finding() == event.TypeCPUStarvation })
	if len(causes) == 0 || isListed {
		return nil
	}

	perSecond := a.PerSecond[advice.ByNeighbour]
	measured := advice.BriefWaits(f)
	costsMore := causes[0].PerSecond > 0 && perSecond > causes[0].PerSecond // A network problem has no duration to compare.
	isSelfInflicted := f.Waiting().WaitsLargelyForItself()
	if measured == "" || !costsMore || isSelfInflicted {
		return nil
	}

	return &Cause{
		Name:      advice.ByNeighbour,
		PerSecond: perSecond,
		Summary:   fmt.Sprintf("it waited for a CPU for %.0f ms of each second", 1000*perSecond),
		Evidence:  []string{"The pod was delayed because " + measured},
	}
}

// describeSecondCause returns a sentence to append if both the CPU limit and something else cost time.
// Otherwise the answer would seem to contradict the workload's finding about one of them.
func describeSecondCause(causes []advice.Cause) string {
	limitIndex := slices.IndexFunc(causes, func(c advice.Cause) bool { return c.Name == advice.ByLimit })
	nodeIndex := slices.IndexFunc(causes, func(c advice.Cause) bool { return c.Name == advice.ByNeighbour })

	switch {
	case limitIndex > 0:
		return " In addition, " + causes[limitIndex].Summary + "."
	case limitIndex == 0 && nodeIndex > 0:
		return " In addition, " + causes[nodeIndex].Summary + "."
	}
	return ""
}

// addCauses adds the causes, and their recommendations without duplicates. The best recommendation of
// each cause precedes all others.
func (a *Answer) addCauses(causes []advice.Cause, limitInSpan, currentLimit *float64) {
	var best, others []v1alpha1.Recommendation
	for _, c := range causes {
		a.Causes = append(a.Causes, Cause{
			Name:      c.Name,
			PerSecond: c.PerSecond,
			Summary:   c.Summary,
			Evidence:  c.Insights,
		})
		if c.Name == advice.ByLimit && wasRaised(limitInSpan, currentLimit) {
			// Omit the advice for the old limit, because following it could lower the current
			// limit.
			a.Summary += fmt.Sprintf(" The CPU limit has since been changed from %s to %s.", formatCores(limitInSpan), formatCores(currentLimit))
			continue
		}

		if len(c.Recommendations) > 0 {
			best = append(best, c.Recommendations[0])
			others = append(others, c.Recommendations[1:]...)
		}
	}

	for _, r := range append(best, others...) {
		if _, hasLimit := r.Decision(); hasLimit { // A few minutes of one pod, such as its start, justify no limit.
			r = v1alpha1.Recommendation{Action: advice.IncreaseCPULimits, Confidence: advice.Low, Reason: limitIsInFinding}
		}

		hasSameAction := func(known v1alpha1.Recommendation) bool { return known.Action == r.Action }
		if !slices.ContainsFunc(a.Recommendations, hasSameAction) {
			a.Recommendations = append(a.Recommendations, r)
		}
	}
}

// wasRaised reports whether a limit was raised or removed.
func wasRaised(limitInSpan, currentLimit *float64) bool {
	switch {
	case limitInSpan == nil:
		return false
	case currentLimit == nil:
		return true
	}
	return *currentLimit > *limitInSpan && !event.SameLimit(*limitInSpan, *currentLimit)
}

// explainNoCause writes the summary if no cause was found. The summary blames the application only
// if the measurements rule out throttling and waiting for a CPU.
func (a *Answer) explainNoCause(p *containerHistory, f advice.Finding, visible func(string) bool) {
	span := Span{a.Start, a.End}
	_, cpuIsUnmeasured := advice.Unmeasured(f)
	waited := advice.BriefWaits(f)
	at, spike := p.worstSpike(span, visible)

	seconds := fmt.Sprintf("%.0f seconds", spikeLength.Seconds())
	if spike != nil {
		a.Changes = sortedChanges(append(a.Changes, Change{at, fmt.Sprintf("for the next %s, %s", seconds, spike.Summary)}))
	}
	average := fmt.Sprintf("The kernel may have delayed %s, but only by %.0f ms of each second: %s.", a.Pod, 1000*a.PerSecond[advice.ByNeighbour], waited)

	switch {
	case spike != nil && waited != "" && waitsSteadily(a.Steps):
		a.Summary = fmt.Sprintf("%s For %s, %s.", average, seconds, spike.Sentence(a.Pod))
	case spike != nil:
		a.Summary = fmt.Sprintf("The average shows no delay, but for %s, %s.", seconds, spike.Sentence(a.Pod))
	case waited != "":
		a.Summary = average
	case cpuIsUnmeasured:
		a.Summary = fmt.Sprintf("The cause is unknown. No delay of %s was found, but the measurements are incomplete.", a.Pod)
	case a.RunningSeconds < minCoveredShare*span.End.Sub(span.Start).Seconds():
		a.Summary = fmt.Sprintf("The kernel did not delay %s in the %.0f seconds that are recorded. The rest of the time is unknown, or the container was not running.", a.Pod, a.RunningSeconds)
	default:
		a.Summary = fmt.Sprintf("The kernel did not delay %s. Look for the cause in the application or in something that it depends on.", a.Pod)
	}
}

// waitsSteadily reports whether a container waited notably for a CPU in most of the time in which it had work.
func waitsSteadily(steps []event.RecordedStep) bool {
	var activeSeconds, waitingSeconds float64
	for _, s := range steps {
		waited := ptr.Deref(s.RunqueueWaitSeconds, 0)
		runnable := waited + ptr.Deref(s.CPUSeconds, 0)
		if runnable <= 0 {
			continue
		}

		activeSeconds += s.Seconds
		if 100*waited/runnable >= limit.BriefWaitPercent {
			waitingSeconds += s.Seconds
		}
	}

	return waitingSeconds > activeSeconds/2
}

// describeUnmeasured returns a sentence to append, or "" if all kinds of delay were measured.
func describeUnmeasured(f advice.Finding) string {
	missing, _ := advice.Unmeasured(f)
	if len(missing) == 0 {
		return ""
	}
	return " Not measured: " + strings.Join(missing, ", ") + "."
}

// Node answers a question about a whole node.
func Node(record event.Record, span Span) Answer {
	a := Answer{Start: span.Start, End: span.End, Node: record.Node, Causes: []Cause{}}
	var waited, used evidence.Number
	var throttledContainers int
	for _, p := range rankByDelay([]event.Record{record}, span) {
		f := p.findingIn(span, everywhere)
		w := evidence.DecodeWindow(f.Evidence.Values)
		a.KnownSeconds = max(a.KnownSeconds, w.CoveredSeconds.Or(0))
		waited = waited.Plus(w.CPUWait.Seconds)
		used = used.Plus(w.CPUSeconds)
		causes := advice.Causes(f)
		if slices.ContainsFunc(causes, func(c advice.Cause) bool { return c.Name == advice.ByLimit }) {
			throttledContainers++
		}
		if len(causes) > 0 && len(a.Containers) < maxListedContainers {
			container := Explain(p.Record, []event.Record{record}, span, everywhere)
			container.Steps = nil
			container.Changes = nil
			container.Recommendations = nil
			a.Containers = append(a.Containers, container)
		}
	}

	if a.KnownSeconds <= 0 {
		a.Summary = fmt.Sprintf("What happened on node %s is unknown, because its exporter has no record of that time.", a.Node)
		return a
	}

	waitShare := waited.Over(waited.Plus(used)).Or(0)
	measured := fmt.Sprintf("threads waited for a CPU %.0f%% of the time that they were runnable.", 100*waitShare)
	switch {
	case !waited.Known() || !used.Known():
		a.Summary = fmt.Sprintf("It is unknown whether node %s was short of CPU, because waiting for a CPU was not measured.", a.Node)
	case waitShare >= contendedWaitShare:
		a.Summary = fmt.Sprintf("Node %s was short of CPU: %s", a.Node, measured)
		a.Causes = append(a.Causes, Cause{
			Name:      advice.ByNeighbour,
			PerSecond: waited.Or(0) / a.KnownSeconds,
			Summary:   "its threads waited for a CPU",
		})
	default:
		a.Summary = fmt.Sprintf("Node %s was not short of CPU: %s", a.Node, measured)
	}

	if throttledContainers == 1 {
		a.Summary += " One container was throttled by its own limit."
	} else if throttledContainers > 1 {
		a.Summary += fmt.Sprintf(" %d containers were throttled by their own limits.", throttledContainers)
	}

	return a
}
