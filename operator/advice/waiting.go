package advice

import (
	"fmt"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/cause"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// The actions against waiting for a CPU.
const (
	// RaiseCPURequest is the only one with a value. It needs the workload's template, so package
	// workload adds it.
	RaiseCPURequest     = "raise_cpu_request"
	ReviewSystemService = "review_system_service"
)

// adviseOnStarvation returns the advice for a container that waits for a CPU.
func adviseOnStarvation(f Finding) Advice {
	w := evidence.DecodeCPUWait(f.Evidence.Values)
	wait := w.Percent.Or(0)
	causes := f.Waiting()
	a := Advice{Insights: []string{describeWaiting(wait)}, Recommendations: recommendAgainstWaiting(causes)}
	if !f.isInPod() {
		a.Recommendations = []Recommendation{recommendAgainstServiceWaiting(causes)}
	}
	if causes.Measured() {
		a.Insights = append(a.Insights, causes.Sentence())
	}

	a.Severity = f.rate(harm.Problem{Impact: f.impact(), Percent: wait})
	if a.Severity == Critical {
		a.Insights = append(a.Insights, starvationInsight)
	}

	if w.Harmless == evidence.Yes {
		a.Insights[0] = fmt.Sprintf("Threads waited for a CPU %.1f%% of the time that they were runnable, largely for each other", wait)
		a.Recommendations = []Recommendation{{
			Action:     ReduceParallelism,
			Confidence: Low,
			Reason:     "The container runs more threads at once than there are CPUs. If its work finishes in time, no action is needed. Otherwise, run fewer threads, or use a " + f.wording("node", "machine") + " with more CPUs.",
		}}
	}

	return a
}

func recommendAgainstWaiting(causes cause.Attribution) []Recommendation {
	switch causes.Remedy() {
	case cause.FewerThreads:
		return []Recommendation{{
			Action:     ReduceParallelism,
			Confidence: Medium,
			Reason:     "The container has more runnable threads than there are CPUs, so they wait for each other. Run fewer threads, or more replicas on other nodes. A higher CPU request would not help against that.",
		}}
	case cause.RestrainService:
		reason := "Processes outside of pods use the CPU"
		if services := causes.Services(); services != "" {
			reason += " (" + services + ")"
		}

		return []Recommendation{{
			Action:     ReviewSystemService,
			Confidence: Medium,
			Reason:     reason + ". Restrict them on the node, for example with CPUWeight or CPUQuota in systemd, or move the pod to another node. A higher CPU request would not help, because it only divides the CPU among pods.",
		}}
	case cause.HigherRequest:
		return []Recommendation{{
			Action:     ReviewResourceRequests,
			Confidence: Medium,
			Reason:     "Other pods use the CPU. The CPU request, not the limit, sets the container's share of a busy node, so compare it with their requests.",
		}, recommendSpreading()}
	default:
		return []Recommendation{{
			Action:     ReviewResourceRequests,
			Confidence: Low,
			Reason:     "Find out what uses the node's CPUs. The CPU request, not the limit, sets the container's share of a busy node, but only against other pods.",
		}, recommendSpreading()}
	}
}

func describeWaiting(percent float64) string {
	return fmt.Sprintf("CPU starvation: threads waited for a CPU %.1f%% of the time that they were runnable", percent)
}

// BriefWaits describes waiting for a CPU that may have delayed the pod, even if it is too short to be one of the
// Causes. The result starts with a clause in which "it" is the pod. It is empty if there was no such waiting.
func BriefWaits(f Finding) string {
	w := evidence.DecodeWindow(f.Evidence.Values)
	percent := w.CPUWait.Percent.Or(0)
	seconds := w.CPUWait.Seconds.Or(0)
	if percent < limit.BriefWaitPercent || seconds < limit.BriefWaitSeconds {
		return ""
	}

	waited := fmt.Sprintf("it waited for a CPU %.0f%% of the time that it was runnable (%.1f s in total)", percent, seconds)
	if _, hasCulprit := f.Waiting().Culprit(); !hasCulprit { // Small shares of a brief wait lead nowhere.
		return waited
	}
	return joinSentences(waited, f.Waiting().Sentence())
}

// joinSentences joins two sentences that have no final period. The second may be empty.
func joinSentences(first, second string) string {
	if second == "" {
		return first
	}
	return first + ". " + second
}

// Waiting returns who made the container wait for a CPU.
func (f *Finding) Waiting() cause.Attribution {
	var c event.Contention
	for _, n := range f.Evidence.CPUTakenBy {
		c.CPUTakenBy = append(c.CPUTakenBy, event.Neighbour{Name: n.Name, WaitPercent: n.WaitPercent})
	}

	if w := f.Evidence.CPUWait; w != nil {
		c.CPUWaitGroups = &event.WaitGroups{
			OwnPercent:    w.OwnPercent,
			PodsPercent:   w.PodsPercent,
			SystemPercent: w.SystemPercent,
		}
	}

	subject := cause.Waiter{Namespace: f.Namespace, Pod: f.PodName, Container: f.ContainerName, CgroupPath: f.CgroupPath}
	return cause.AttributeWaiting(subject, c)
}

// addContention adds the causes of waiting to the evidence.
func (f *Finding) addContention(c event.Contention) {
	e := &f.Evidence
	for _, n := range c.CPUTakenBy {
		e.CPUTakenBy = append(e.CPUTakenBy, v1alpha1.Neighbour{Name: n.Name, WaitPercent: roundTo(n.WaitPercent, 2)})
	}

	if g := c.CPUWaitGroups; g != nil {
		e.CPUWait = &v1alpha1.CPUWait{
			OwnPercent:    roundTo(g.OwnPercent, 2),
			PodsPercent:   roundTo(g.PodsPercent, 2),
			SystemPercent: roundTo(g.SystemPercent, 2),
		}

		causes := f.Waiting() // reads the evidence that was just added
		culprit, _ := causes.Culprit()
		e.CPUWait.Group = string(causes.Main())
		e.CPUWait.Culprit = culprit.Name
	}
}

// Neighbour returns the display name of a workload that took a container's CPU.
func Neighbour(namespace, pod, container, name string) string {
	return cause.Waiter{Namespace: namespace, Pod: pod, Container: container}.Name(name)
}

// recommendAgainstNeighbors applies if other workloads use the CPU that a throttled container could get.
func (f *Finding) recommendAgainstNeighbors() Recommendation {
	if f.isInPod() {
		return recommendSpreading()
	}
	return Recommendation{Action: reviewOtherWorkloads, Confidence: Medium, Reason: "Other workloads on the machine use the CPU. Limit them, or move some to another machine."}
}

func recommendSpreading() Recommendation {
	return Recommendation{
		Action:     SpreadLoad,
		Confidence: Medium,
		Reason: "Other workloads on the node use the CPU. Spread the load with topology spread constraints, pod " +
			"anti-affinity, more replicas or more nodes.",
	}
}
