package packed

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestQueueBehavesLikeASlice(t *testing.T) {
	type value struct {
		count uint64
		share float64
		at    int64
	}
	random := rand.New(rand.NewPCG(1, 2))
	var q Queue[value]
	var want []value
	for range 5000 {
		v := value{random.Uint64() >> random.IntN(65), float64(random.IntN(3)) / 3, math.MinInt64 * int64(random.IntN(2))}
		switch action := random.IntN(5); {
		case action < 2 && len(want) > 0:
			q.DropFirst()
			want = want[1:]
		case action == 2 && len(want) > 1:
			q.ReplaceLast(v)
			want[len(want)-1] = v
		default:
			q.Push(v)
			want = append(want, v)
		}

		require.True(t, slices.Equal(want, slices.Collect(q.All())))
		if n := q.Len(); n > 1 {
			require.Equal(t, []value{want[0], want[1], want[n-2], want[n-1]}, []value{q.First(), q.Second(), q.BeforeLast(), q.Last()})
		}
	}
}
