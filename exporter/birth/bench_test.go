package birth

import (
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// BenchmarkContainerStart measures how much the birth probe slows down a container start. Each
// iteration times runc once with the probe and once without it.
//
//	go test ./exporter/birth -run XXX -bench ContainerStart -benchtime 30x
func BenchmarkContainerStart(b *testing.B) {
	if os.Geteuid() != 0 {
		b.Skip("needs root: it attaches BPF programs and runs containers")
	}
	for _, atOnce := range []int{1, 20} {
		b.Run(fmt.Sprintf("%d at once", atOnce), func(b *testing.B) {
			dir := bundle(b)
			started := 0
			start := func() time.Duration {
				var all sync.WaitGroup
				began := time.Now()
				for range atOnce {
					started++
					id := fmt.Sprintf("bench-%d-%d", os.Getpid(), started)
					all.Go(func() { assert.NoError(b, run(dir, "runc", "run", id)) })
				}
				all.Wait()
				return time.Since(began)
			}
			start() // warm up the page cache with the runtime's binary
			var without, with []float64
			for i := range 2 * b.N {
				if (i+i/2)%2 == 0 { // alternate between tracing the first and the second run of a pair
					without = append(without, start().Seconds())
					continue
				}
				stop := follow(b, nil, discard, nil)
				with = append(with, start().Seconds())
				stop()
			}
			slices.Sort(without)
			slices.Sort(with)
			require.Len(b, with, b.N)
			before, after := without[b.N/2], with[b.N/2]
			b.ReportMetric(1000*before, "ms/without")
			b.ReportMetric(1000*after, "ms/with")
			b.ReportMetric(100*(after/before-1), "%more")
		})
	}
}
