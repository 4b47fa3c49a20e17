package delay

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTheWaitOfTheSlowestRequests(t *testing.T) {
	requests := func(count uint64, seconds, waitSeconds float64) WaitGroup {
		return WaitGroup{Count: count, Seconds: float64(count) * seconds, WaitSeconds: float64(count) * waitSeconds}
	}
	fast := requests(900, 0.01, 0.009)
	slowRoute := requests(50, 5, 0.3)

	for name, c := range map[string]struct {
		groups    []WaitGroup
		threshold Threshold
		want      float64
	}{
		"no wait":               {},
		"short waits":           {groups: []WaitGroup{fast}, want: 0.009},
		"stalls":                {groups: []WaitGroup{fast, requests(20, 1, 0.9), requests(30, 1, 0.9)}, want: 0.9},
		"fewer than 1%":         {groups: []WaitGroup{requests(1, 1, 0.9)}, want: 0.09},
		"a slow route":          {groups: []WaitGroup{fast, slowRoute}, want: 0.009},
		"stalls beside it":      {groups: []WaitGroup{slowRoute, requests(50, 0.4, 0.39)}, want: 0.39},
		"its owner's threshold": {groups: []WaitGroup{fast, slowRoute}, threshold: Threshold{MaxSeconds: 0.1, IsStated: true}, want: 0.3},
	} {
		var w Waits
		for _, g := range c.groups {
			w.Add(g)
		}
		assert.InDelta(t, c.want, w.OfSlowest(1000, c.threshold), 1e-9, name)
	}
}
