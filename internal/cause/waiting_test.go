package cause

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
)

func by(name string, percent float64) event.Neighbour {
	return event.Neighbour{Name: name, WaitPercent: percent}
}

func web() Waiter { return Waiter{Namespace: "shop", Pod: "web-0", Container: "app"} }

func attributed(own, pods, system float64, largest ...event.Neighbour) Attribution {
	return AttributeWaiting(web(), event.Contention{CPUTakenBy: largest, CPUWaitGroups: &event.WaitGroups{OwnPercent: own, PodsPercent: pods, SystemPercent: system}})
}

func TestAttribution(t *testing.T) {
	for _, c := range []struct {
		name     string
		a        Attribution
		group    Competitor
		culprit  string
		remedy   Remedy
		sentence string
	}{
		{"one large neighbor", attributed(2, 95, 1, by("ci/build/make", 82), by("ci/b/c", 13)), OtherPods, "ci/build/make", HigherRequest,
			"Most of the waiting (82%) was caused by ci/build/make"},
		{"many small neighbors", attributed(8, 85, 2, by("a/b/c", 11), by("shop/web-0/app", 8), by("d/e/f", 0.4)), OtherPods, "", HigherRequest,
			"Many processes competed for the CPU, and other pods caused 85% of the waiting. The largest shares: a/b/c 11%, its own threads 8%"},
		{"half is not most", attributed(0, 100, 0, by("a/b/c", 50), by("d/e/f", 50)), OtherPods, "", HigherRequest,
			"Many processes competed for the CPU, and other pods caused 100% of the waiting. The largest shares: a/b/c 50%, d/e/f 50%"},
		{"no names", attributed(0, 80, 0), OtherPods, "", HigherRequest, "Most of the waiting (80%) was caused by other pods"},
		{"a service", attributed(0, 5, 90, by("/system.slice/backup.service", 88)), SystemServices, "/system.slice/backup.service", RestrainService,
			"Most of the waiting (88%) was caused by /system.slice/backup.service"},
		{"a service without a name", attributed(35, 2, 61, by("shop/web-0/app", 35), by(event.NodeThreads, 2)), SystemServices, "", RestrainService,
			"Most of the waiting (61%) was caused by system services"},
		{"own threads", attributed(97, 1, 1, by("shop/web-0/app", 97)), OwnThreads, "", FewerThreads, "Most of the waiting (97%) was caused by its own threads"},
		{"own threads behind a neighbor", attributed(38, 60, 2), OtherPods, "", HigherRequest, "Most of the waiting (60%) was caused by other pods"},
		{"mostly unknown", attributed(14, 10, 3, by("shop/web-0/app", 14), by(event.NodeThreads, 3)), UnknownCompetitor, "", Investigate,
			"The cause of most of the waiting (73%) is unknown. The largest known shares: its own threads 14%, the node's own threads 3%"},
		{"mixed", attributed(0, 45, 40, by("a/b/c", 30)), MixedCompetitors, "", RestrainService,
			"Many processes competed for the CPU: other pods caused 45% of the waiting, system services 40%, unknown processes 15%. The largest shares: a/b/c 30%"},
		{"hidden names", attributed(0, 90, 5, by(event.HiddenNeighbour, 90)), OtherPods, "", HigherRequest, "Most of the waiting (90%) was caused by other pods"},
		{"an alert lists one neighbor", AttributeWaiting(web(), event.Contention{CPUTakenBy: []event.Neighbour{by("a/b/c", 11)}}), UnknownCompetitor, "", Investigate,
			"The cause of most of the waiting (89%) is unknown. The largest known shares: a/b/c 11%"},
		{"not measured", AttributeWaiting(web(), event.Contention{}), UnknownCompetitor, "", Investigate, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			culprit, _ := c.a.Culprit()
			assert.Equal(t, c.culprit, culprit.Name)
			assert.Equal(t, c.group, c.a.Main())
			assert.Equal(t, c.remedy, c.a.Remedy())
			assert.Equal(t, c.sentence, c.a.Sentence())
		})
	}
}

// No request is raised where a higher request was measured not to help, or where it may do harm.
func TestNextRequest(t *testing.T) {
	busyPod, sidecar := attributed(2, 95, 1, by("ci/build/make", 90)), attributed(2, 95, 1, by("shop/web-0/proxy", 90))
	small := RequestFacts{Request: 100, PodRequest: 100}
	with := func(change func(*RequestFacts)) RequestFacts { c := small; change(&c); return c }
	for _, c := range []struct {
		name      string
		a         Attribution
		container RequestFacts
		want      int64
		why       Withheld
	}{
		{"a busy pod", busyPod, small, 400, Offered},
		{"many pods", attributed(5, 80, 5), small, 400, Offered},
		{"no request", busyPod, RequestFacts{}, 100, Offered},
		{"no request on a full node", busyPod, RequestFacts{WaitingWorkloads: 3}, 100, Offered},
		{"a tiny request", busyPod, RequestFacts{Request: 5, PodRequest: 5}, 100, Offered},
		{"the largest step", busyPod, RequestFacts{Request: 250, PodRequest: 250}, 1000, Offered},
		{"a limit allows twice the request", busyPod, with(func(c *RequestFacts) { c.Limit = 200 }), 200, Offered},
		{"a busy sidecar", sidecar, with(func(c *RequestFacts) { c.PodRequest = 2100 }), 400, Offered},
		{"two workloads wait", busyPod, with(func(c *RequestFacts) { c.WaitingWorkloads = 2 }), 400, Offered},

		{"own threads", attributed(55, 45, 0), small, 0, NotOtherPods},
		{"own threads behind a neighbor", attributed(34, 66, 0), small, 400, Offered},
		{"system services", attributed(0, 66, 34), small, 0, NotOtherPods},
		{"system services, and no request", attributed(0, 0, 99), RequestFacts{}, 0, NotOtherPods},
		{"slices and ticks", attributed(5, 20, 5), small, 0, NotOtherPods},
		{"a job", busyPod, with(func(c *RequestFacts) { c.Batch = true }), 0, Batch},
		{"budget off", busyPod, with(func(c *RequestFacts) { c.OptedOut = true }), 0, OptedOut},
		{"Guaranteed", busyPod, with(func(c *RequestFacts) { c.Guaranteed = true }), 0, Guaranteed},
		{"a VerticalPodAutoscaler", busyPod, with(func(c *RequestFacts) { c.Autoscaled = true }), 0, Autoscaled},
		{"a full node", busyPod, with(func(c *RequestFacts) { c.WaitingWorkloads = 3 }), 0, NodeFull},
		{"a large request", busyPod, RequestFacts{Request: 251, PodRequest: 251}, 0, LargeRequest},
		{"a low limit", busyPod, with(func(c *RequestFacts) { c.Limit = 190 }), 0, SmallGain},
		{"a small part of its pod", busyPod, with(func(c *RequestFacts) { c.PodRequest = 600 }), 0, SmallGain},
		{"a pod-level request", busyPod, with(func(c *RequestFacts) { c.PodLevel = true }), 0, SmallGain},
	} {
		got, why := c.a.NextRequest(c.container)
		assert.Equal(t, c.want, got, c.name)
		assert.Equal(t, c.why, why, c.name)
	}
}

func TestTally(t *testing.T) {
	var tally WaitTally
	assert.Zero(t, tally.Contention())
	step := event.RecordedStep{
		RunqueueWaitSeconds: new(10.0), WaitedForGroups: event.RecordedGroups{OwnSeconds: 1, PodsSeconds: 6},
		WaitedFor: []event.RecordedNeighbour{{Name: Unnamed, Seconds: 3}, {Name: "a/a/a", Seconds: 3}, {Name: "b/b/b", Seconds: 2}, {Name: "b/c/c", Seconds: 0.5}, {Name: "shop/web-0/app", Seconds: 1}},
	}
	tally.AddStep(&step, 1)
	tally.AddStep(&event.RecordedStep{RunqueueWaitSeconds: new(20.0)}, 0.5)
	assert.Equal(t, event.Contention{
		CPUTakenBy: []event.Neighbour{by("a/a/a", 15), by("b/b/b", 10), by("shop/web-0/app", 5)}, CPUWaitGroups: &event.WaitGroups{OwnPercent: 5, PodsPercent: 30},
	}, tally.Contention())
	assert.Equal(t, []event.Neighbour{by("x", 32.5)}, tally.Renamed(func(string) string { return "x" }).Contention().CPUTakenBy)
}
