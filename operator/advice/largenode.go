package advice

import (
	"fmt"
	"math"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// LargeNodeAdvice returns alternatives to a higher CPU limit if that limit would take a large part
// of a large node. Otherwise, it returns nil. The alternatives should be listed before the limit.
// The current limit and the recommended limit are in cores.
//
// Deprecated: [For] suggests fewer threads from [Finding.ReadyCPUs], on nodes of any size.
func LargeNodeAdvice(current, recommended float64, nodeCPUs int, guaranteed bool) []Recommendation {
	if recommended <= current || !limit.LargeShare(recommended, nodeCPUs) {
		return nil
	}

	threads := Recommendation{
		Action:     ReduceParallelism,
		Confidence: Medium,
		Reason: fmt.Sprintf(
			"The recommended limit of %s is a large part of the node's %d CPUs, because many threads run at once. Runtimes often size their thread pools for the node. "+
				"If the work does not need that many CPUs, run about %s instead (GOMAXPROCS, -XX:ActiveProcessorCount, worker counts).",
			limit.Format(recommended), nodeCPUs, formatCount(max(1, math.Floor(current)), "thread", "threads")),
	}

	class := "The QoS class changes only if the pod is Guaranteed or has no other request or limit."
	if guaranteed {
		class = "The QoS class changes from Guaranteed to Burstable, so the pod can be evicted earlier and loses any exclusive CPUs."
	}

	remove := Recommendation{
		Action:     RemoveCPULimit,
		Confidence: Medium,
		Reason: "A limit this high hardly protects other pods. Consider removing it and keeping the CPU request. " +
			class + " " + noFurtherAdviceNote,
	}

	return []Recommendation{threads, remove}
}

// fillsNode reports whether a limit in cores would make a Guaranteed pod request all CPUs of its node.
func fillsNode(e *v1alpha1.Evidence, cores float64) bool {
	return e.QOSClass == "Guaranteed" && e.NodeCPUs != nil && cores >= float64(*e.NodeCPUs)
}

// noFurtherAdviceNote is appended to recommendations to remove a CPU limit.
const noFurtherAdviceNote = "kernel-gossip gives no CPU limit advice for a container without a limit."
