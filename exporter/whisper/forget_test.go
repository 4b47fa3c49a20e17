package whisper

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

func TestEndedContainersAreForgotten(t *testing.T) {
	const perSecond, seconds = 20, 100
	for podEnded, want := range map[bool]int{true: 0, false: maxAwaited} {
		e := NewEngine(DefaultConfig())
		var newest sampler.Container
		for s := range seconds + 1 {
			snap := &sampler.Snapshot{At: began().Add(time.Duration(s) * time.Second)}
			for i := 0; i < perSecond && s < seconds; i++ {
				newest = cart()
				newest.Pod = fmt.Sprint("job-", s, "-", i)
				newest.PodEnded = podEnded
				snap.Containers = append(snap.Containers, newest)
			}
			e.Observe(snap)
		}

		assert.Len(t, e.containers, want)
		assert.Equal(t, !podEnded, e.containers[newest.Key()] != nil)
	}
}

func TestEndOfAPodChangesNoEvent(t *testing.T) {
	throttled := seen(600, 400)
	ended := throttled
	ended.Group.Gone = began().Add(5 * time.Second)
	final := ended
	final.PodEnded = true

	want, _ := observe(DefaultConfig(), 120, phases{0: throttled, 5: ended, 65: gone, 100: throttled}.at)
	got, _ := observe(DefaultConfig(), 120, phases{0: throttled, 5: ended, 10: final, 65: gone, 100: throttled}.at)
	assert.Len(t, want, 3)
	assert.Equal(t, want, got)
}
