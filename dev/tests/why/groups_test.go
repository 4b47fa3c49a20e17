package why

import (
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/internal/cause"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
)

var groups = flag.Bool("groups", false, "run TestGroups")

// weigh sets the CPU weight of a container's pod, as the kubelet does for a request.
func (c *container) weigh(t *testing.T, millicores int) {
	shares := max(2, millicores*1024/1000)
	set := false
	for _, dir := range c.Dirs() {
		for file, value := range map[string]int{"cpu.shares": shares, "cpu.weight": 1 + (shares-2)*9999/262142} {
			set = set || os.WriteFile(dir+"/../"+file, fmt.Append(nil, value), 0o644) == nil
		}
	}
	require.True(t, set, "failed to set the CPU weight")
}

// The answer must show the group that caused the waiting, and a culprit only if there is just one.
func TestGroups(t *testing.T) {
	if !*groups {
		t.Skip("measures only with -groups; TestRecordedGroups in operator/enrich replays a recording")
	}
	const mostNeighbors = 10
	cases := []struct {
		name, does string
		request    int
		neighbor   string
		neighbors  int
		service    bool
		group      string
	}{
		{name: "many small neighbors", does: "serve:20", request: 10, neighbor: "serve:6", neighbors: mostNeighbors, group: string(cause.OtherPods)},
		{name: "many neighbors with short turns", does: "serve:20", request: 10, neighbor: "tick:300", neighbors: mostNeighbors, group: string(cause.OtherPods)},
		{name: "one large neighbor", does: "serve:20", request: 100, neighbor: "loop", neighbors: 1, group: string(cause.OtherPods)},
		{name: "no request", does: "serve:20", neighbor: "loop", neighbors: 1, group: string(cause.OtherPods)},
		{name: "a system service", does: "serve:20", request: 100, neighbor: "loop", neighbors: 1, service: true, group: string(cause.SystemServices)},
		{name: "four threads", does: "spin:4", request: 100, group: string(cause.OwnThreads)},
	}
	n := names{}
	for number := range len(cases) * rounds * (mostNeighbors + 1) {
		n[id(number)] = pods.Container{Namespace: "shop", Pod: fmt.Sprint("pod-", number), Container: "app", ContainerID: id(number), Running: true}
	}
	node, next := newNode(t, n), 0
	for _, c := range cases {
		right := 0
		for round := 0; round < rounds && right <= rounds/2; round++ {
			pod, culprit := n[id(next)].Pod, ""
			if c.service {
				culprit = top() + "/backup.service"
			} else if c.neighbors == 1 {
				culprit = "shop/" + n[id(next+1)].Pod + "/app"
			}
			all := []*container{start(t, next, c.does, 0, 0)}
			all[0].weigh(t, c.request)
			for i := range c.neighbors {
				if c.service {
					all = append(all, startIn(t, culprit, c.neighbor, 0, 0))
					continue
				}
				all = append(all, start(t, next+1+i, c.neighbor, 0, 0))
				all[1+i].weigh(t, 500/c.neighbors)
			}
			next += 1 + c.neighbors
			for _, one := range all {
				one.begin()
			}
			node.awaitSamples(pod)
			span := why.Span{Start: time.Now()}
			time.Sleep(3 * time.Second)
			span.End = time.Now()
			a := node.ask(pod, span)
			node.tape.add(recordedRound{Pod: pod, Span: span, Group: c.group, Culprit: culprit})
			for _, one := range all {
				one.end()
			}
			t.Logf("%s: %+v: %s", c.name, a.CPUWait, a.Summary)
			if w := a.CPUWait; w != nil && w.Group == c.group && w.Culprit == culprit {
				right++
			}
		}
		assert.Greater(t, right, rounds/2, c.name)
	}
	node.tape.save(t, "groups.json.gz")
}
