package cause

import "github.com/kernel-gossip/kernel-gossip/internal/limit"

// Remedy is what to do about a container that waits for a CPU.
type Remedy int

// The remedies.
const (
	// Investigate means that too little of the waiting is attributed to know what helps.
	Investigate Remedy = iota
	FewerThreads
	RestrainService
	// HigherRequest means that other pods cause the waiting. NextRequest decides whether there is a number.
	HigherRequest
)

// Remedy returns what helps against the waiting. A CPU request only divides the CPU among pods, so it
// helps against neither a container's own threads nor system services.
func (a Attribution) Remedy() Remedy {
	switch {
	case a.percent[OwnThreads] >= limit.RemedyPercent && a.WaitsMostlyForItself():
		return FewerThreads
	case a.percent[SystemServices] >= limit.RemedyPercent:
		return RestrainService
	case a.percent[OtherPods] >= limit.RemedyPercent:
		return HigherRequest
	}

	return Investigate
}

// A step is a round number that is worth trying. The effect of a request can't be predicted, because
// it depends on the weights and the timing of all neighbors.
const (
	firstRequest      = 100 // millicores; on cgroup v2, all requests up to 28m have the same weight
	stepFactor        = 4
	maxRequestToRaise = 250 // millicores, so that no step exceeds one core
	// waitingWorkloadsOnFullNode is the number of waiting workloads at which a node counts as full.
	waitingWorkloadsOnFullNode = 3
)

// RequestStepCaveat accompanies every step.
const RequestStepCaveat = "This request is a step to try, not a measured need. Other pods get less CPU while the node is busy."

// RequestFacts holds the facts that decide about a step. Amounts are millicores, and 0 means not set.
type RequestFacts struct {
	Request, Limit int64
	// PodRequest is the request of the whole pod, which sets the pod's weight against other pods.
	PodRequest int64
	// PodLevel reports that the pod has a pod-level CPU request or limit.
	PodLevel   bool
	Guaranteed bool
	Batch      bool // the workload is a Job or a CronJob
	OptedOut   bool // the workload's throttling budget is "off"
	Autoscaled bool // a VerticalPodAutoscaler sets the CPU request
	// WaitingWorkloads is the number of workloads on the node that wait for a CPU, including this one.
	WaitingWorkloads int
}

// Withheld is the reason why a container gets no step.
type Withheld int

// The reasons.
const (
	Offered Withheld = iota
	NotOtherPods
	Batch
	OptedOut
	Guaranteed
	Autoscaled
	NodeFull
	LargeRequest
	// SmallGain means that the step would not even double the pod's request.
	SmallGain
)

// NextRequest returns the CPU request to try, or the reason why there is none.
func (a Attribution) NextRequest(c RequestFacts) (millicores int64, why Withheld) {
	switch {
	case a.Remedy() != HigherRequest:
		return 0, NotOtherPods
	case c.Batch: // Batch work would take the CPU from servers.
		return 0, Batch
	case c.OptedOut:
		return 0, OptedOut
	case c.Guaranteed: // The request must equal the limit.
		return 0, Guaranteed
	case c.Autoscaled: // The VerticalPodAutoscaler would override the request.
		return 0, Autoscaled
	case c.Request > 0 && c.WaitingWorkloads >= waitingWorkloadsOnFullNode: // Higher requests for all would help none.
		return 0, NodeFull
	case c.Request > maxRequestToRaise:
		return 0, LargeRequest
	}

	next := max(firstRequest, stepFactor*c.Request)
	if c.Limit > 0 {
		next = min(next, c.Limit)
	}
	if !a.Gains(c, next) {
		return 0, SmallGain
	}

	return next, Offered
}

// Gains reports whether a request at least doubles the weight with which the container competes.
func (a Attribution) Gains(c RequestFacts, request int64) bool {
	if a.culpritInPod() {
		return request >= 2*c.Request
	}

	// Against other pods, the pod's request counts. Pod-level resources keep that request fixed.
	increase := request - c.Request
	doublesPodRequest := increase >= max(c.PodRequest, 1)
	return doublesPodRequest && !c.PodLevel
}
