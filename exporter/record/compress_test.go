package record

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

func TestACompressedBlockKeepsItsSteps(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))

	for _, count := range []int{0, 1, 120, 5000} {
		b := &block{begin: began()}
		for at := b.begin; count > 0; count-- {
			s := step{start: at, length: time.Second + time.Duration(random.IntN(2000))*time.Microsecond, measuredBits: 1<<fields - 1}
			s.values[periods] = 10
			s.values[cpuTime] = random.Float64() / 10
			s.values[waited] = random.Float64() / 10
			for range random.IntN(4) {
				neighbor := sampler.Neighbour{Namespace: "shop", Pod: fmt.Sprintf("cart-7d4b9c5f6-%05d", random.IntN(40)), Container: "app"}
				s.neighborWaits = append(s.neighborWaits, sampler.Culprit{Neighbour: neighbor, Time: time.Duration(random.IntN(30000)) * time.Microsecond})
			}

			b.appendStep(&s)
			at = s.end()
		}

		steps := slices.Collect(b.decodeSteps())
		size := b.size()
		b.compress()

		assert.Equal(t, steps, slices.Collect(b.decodeSteps()))
		if len(steps) > 1 {
			assert.Less(t, b.size(), size*3/4, "%d steps", len(steps))
		}
		t.Logf("%d steps: %d bytes instead of %d", len(steps), b.size(), size)
	}
}
