package prometheus

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestBatchesKeepTheirMatchers(t *testing.T) {
	for name, c := range map[string]struct {
		namespaces, workloadsEach int
		wantBatches               int
		wantWorkloadMatcher       bool
	}{
		"a few containers":           {3, 2, 1, true},
		"many namespaces":            {45, 1, 3, true},
		"several workloads in each":  {10, 8, 5, true},
		"too many workloads in each": {2, 50, 2, false},
	} {
		all := containers{}
		for n := range c.namespaces {
			for w := range c.workloadsEach {
				all[container{fmt.Sprintf("production-%03d", n), "Deployment", fmt.Sprintf("checkout-%02d-%02d", n, w), "app"}] = &measurements{}
			}
		}

		batches := splitIntoBatches(all)

		assert.Len(t, batches, c.wantBatches, name)
		var batched []container
		for _, batch := range batches {
			batched = append(batched, batch.ids()...)
			narrowed := selectSeries(cluster{}, "").narrowTo(batch.ids())
			assert.Contains(t, narrowed.own, "namespace=~", name)
			if c.wantWorkloadMatcher {
				assert.Contains(t, narrowed.grouped, "workload=~", name)
			}
		}
		assert.ElementsMatch(t, all.ids(), batched, name)
	}
}
