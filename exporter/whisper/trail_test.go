package whisper

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The first and last samples are correct even though equal samples are dropped.
func TestTrailOfEqualSamples(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var kept trail[memoryCounters]
	var all []memoryCounters
	var now memoryCounters
	for second := range 5000 {
		if random.IntN(30) == 0 {
			now.refaults++
		}
		all = append(all, now)
		kept.add(time.Unix(int64(second), 0), now)
		first, last, took := kept.firstAndLast()
		require.Equal(t, []memoryCounters{all[max(second-60, 0)], now}, []memoryCounters{first, last})
		require.Equal(t, time.Duration(min(second, 60))*time.Second, took)
		require.LessOrEqual(t, uint64(len(kept)), 2*(last.refaults-first.refaults+1))
	}
}
