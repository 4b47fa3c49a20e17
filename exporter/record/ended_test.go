package record

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

func liveHeap() int {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

// job returns the sample of a pod that runs for two seconds. Every fifth pod is throttled.
func job(id, age int, now time.Time) sampler.Container {
	c := limited(cgroup.ID(id), 0)
	if id%5 == 0 {
		c = limited(cgroup.ID(id), age+1)
	}
	c.Pod = fmt.Sprintf("job-5d8f7c9b6-%d", id)
	c.PodUID = fmt.Sprintf("%036d", id)
	c.Group.ContainerID = fmt.Sprintf("%064x", id)
	c.Group.Seen = now.Add(-time.Duration(age+1) * time.Second)
	if age == 2 {
		c.Group.Gone = now
		c.PodEnded = true
	}
	return c
}

func TestChurnKeepsWhatExplainsRunningPods(t *testing.T) {
	const perSecond, seconds, firstJob = 10, 1860, 1000
	before := liveHeap()
	r := New("")
	record(r, 0, seconds, func(s int) []sampler.Container {
		all := one(limited(1, s))

		// The pod "crashing" runs for ten seconds in every five minutes, and is backing off at the end.
		if s%300 < 10 {
			c := limited(cgroup.ID(2+s/300), 0)
			c.Pod = "crashing"
			c.PodUID = "uid-2"
			all = append(all, c)
		}

		for age := range min(3, s+1) {
			for i := range perSecond {
				all = append(all, job(firstJob+(s-age)*perSecond+i, age, began().Add(time.Duration(s)*time.Second)))
			}
		}
		return all
	})

	assert.Less(t, liveHeap()-before, maxEndedBytes+maxEndedBytes/8)
	running := r.Record(Query{Namespace: "shop", Pod: "cart-1"})
	assert.Equal(t, event.RecordKept, running.Covered[0].End.Sub(running.Covered[0].Start))
	assert.False(t, running.Containers[0].Steps[0].Start.After(running.Covered[0].Start))
	assert.Len(t, r.Record(Query{Namespace: "shop", Pod: "crashing"}).Containers, 6)

	isKept := func(secondsAgo, i int) bool {
		return r.containers[cgroup.ID(firstJob+(seconds-secondsAgo)*perSecond+i)] != nil
	}
	assert.True(t, isKept(60, 1), "a recent job")
	assert.False(t, isKept(600, 1), "an old job that was not delayed")
	assert.True(t, isKept(600, 0), "an old job that was throttled")

	record(r, seconds, 2*seconds+200, func(int) []sampler.Container { return nil })
	assert.Empty(t, r.containers)
	assert.Equal(t, []int{0, 0}, []int{r.bytes, r.endedBytes})
}

func TestContainerThatWasMissingIsRecordedAgain(t *testing.T) {
	r := New("")
	record(r, 0, 40, func(s int) []sampler.Container {
		if s >= 10 && s < 20 {
			return nil
		}
		return one(limited(7, s))
	})

	got := r.Record(Query{}).Containers
	require.Len(t, got, 1)
	assert.Nil(t, got[0].Ended)
	assert.Equal(t, began().Add(20*time.Second), got[0].Steps[1].Start)
	assert.Equal(t, []int{r.containers[7].blockBytes(), 0}, []int{r.bytes, r.endedBytes})
}
