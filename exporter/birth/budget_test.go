package birth

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

// node runs a story on a node that makes a fixed number of system calls per second. It turns the
// counting on and off as Follower does.
type node struct {
	*story
	perSecond, calls uint64
	counted          int // seconds
}

func (n *node) run(seconds int, counts ...trace.Count) (all []Certificate) {
	for range seconds {
		n.a.Counted(n.a.Counting(), n.at)
		visible := counts
		if n.a.counting {
			n.calls += n.perSecond
			n.counted++
		} else {
			visible = nil
		}
		n.a.Spend(n.at+time.Second, n.calls)
		all = append(all, n.wait(time.Second, visible...)...)
	}
	return all
}

func TestCountingEndsEarlierOnABusyNode(t *testing.T) {
	for perSecond, seconds := range map[uint64]int{0: 16, 10_000: 16, 20_000: 4, 50_000: 2, 500_000: 1} {
		n := &node{story: newPod(Config{PodsOnly: true, Expect: containers(1)}), perSecond: perSecond}
		n.container(20, "app", true)
		assert.Empty(t, only(t, n.run(60)).Incomplete)
		assert.Equal(t, seconds, n.counted, "%d calls per second", perSecond)

		n.feed(trace.Event{Kind: trace.Mkdir, Path: podPath + "0"})
		assert.True(t, n.a.Counting(), "the next pod is counted")
	}
}

// As long as the runtime makes progress, the budget does not end the counting.
func TestLongStartOnABusyNodeIsComplete(t *testing.T) {
	const all = 20
	n := &node{story: newPod(Config{PodsOnly: true, Expect: containers(all)}), perSecond: 1_000_000}
	var done []Certificate
	for i := range uint64(all) {
		n.container(20+10*i, string(rune('a'+i)), true)
		done = append(done, n.run(3)...)
	}
	assert.Empty(t, only(t, done).Incomplete)
}

// A pod waits for half a minute after its first container, as for an image.
func TestWaitingStartOnABusyNode(t *testing.T) {
	for perSecond, want := range map[uint64][]string{150_000: nil, 1_000_000: {paused}} {
		n := &node{story: newPod(Config{PodsOnly: true, Expect: containers(2)}), perSecond: perSecond}
		n.container(20, "first", true)
		n.feed(trace.Event{Kind: trace.Exec, Image: 50, PID: 50, Root: 50, File: "/bin/helper", Arguments: "helper\x00/pods/uid-1/volume\x00"})
		const calls = 7
		running := trace.Count{Image: 50, Name: "read", N: calls}
		require.Empty(t, n.run(30, running, trace.Count{Image: daemon, N: 100}))
		if want != nil {
			assert.Equal(t, 5, n.counted)
		} else {
			running.N *= 2 // The counter was not reset.
		}
		n.container(30, "second", true)
		c := only(t, n.run(1, running))
		assert.Equal(t, want, c.Incomplete)
		assert.Empty(t, c.Failure)
		assert.Len(t, c.Containers, 2)
		assert.EqualValues(t, 2*calls, c.Total, "the calls before and after the pause")
		if want != nil {
			assert.EqualValues(t, 100, c.Shared)
		}
	}
}
