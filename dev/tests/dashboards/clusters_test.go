package dashboards_test

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/play"
)

// tripled returns the recording with every value multiplied by three.
func tripled(t *testing.T) play.Recording {
	r := recorded(t)
	for _, s := range r.Series {
		for i, v := range s.Values {
			s.Values[i].Value *= 3
			if v.Histogram != nil {
				s.Values[i].Histogram = v.Histogram.Copy().Mul(3)
			}
		}
	}
	return r
}

// numbers returns all values in the results of a dashboard's queries. The values are keyed by
// panel, query, labels and time.
func numbers(s play.Scene) map[string]float64 {
	out := map[string]float64{}
	for panel, queries := range s.Answers {
		for query, series := range queries {
			for _, one := range series {
				of := fmt.Sprint(panel, query, one.Labels)
				for _, p := range one.Points {
					if p[1] != nil {
						out[fmt.Sprint(of, *p[0])] = *p[1]
					}
				}
				for _, h := range one.Histograms {
					for _, b := range h.Buckets {
						out[fmt.Sprint(of, h.At, b[0])] = b[2]
					}
				}
			}
		}
	}
	return out
}

// A dashboard's values do not change if the store also holds a second cluster with the same
// namespaces, pods and nodes.
func TestTwoClustersNeverMix(t *testing.T) {
	one := recorded(t).With("cluster", "one")
	both := one
	both.Series = slices.Concat(one.Series, tripled(t).With("cluster", "two").Series)
	alone, shared := open(t, one), open(t, both)
	for _, d := range all(t) {
		chosen := map[string]string{"cluster": "one"}
		w, g := numbers(scene(t, alone, d, chosen)), numbers(scene(t, shared, d, chosen))
		assert.NotEmpty(t, w, d.UID)
		assert.Len(t, g, len(w), d.UID)
		for at, value := range w {
			if other, ok := g[at]; !ok || math.Abs(other-value) > 1e-6*math.Max(1, math.Abs(value)) {
				t.Errorf("%s: %s is %v with another cluster, and %v alone", d.UID, at, other, value)
				break
			}
		}

		chosen["cluster"] = "two"
		assert.NotEqual(t, g, numbers(scene(t, shared, d, chosen)), "%s shows the same values for both clusters", d.UID)
	}
}
