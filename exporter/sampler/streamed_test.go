package sampler

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf"
)

// addLaterParts counts a response as the probe does. Both times are the response's throttled time in seconds.
func addLaterParts(total bpf.Requests, atFirstPart, atLastPart float64) bpf.Requests {
	for i := range total.Streamed {
		upperLimit := math.Exp2(bpf.RequestMinExp + float64(i)/(1<<bpf.RequestSchema))
		if atFirstPart <= upperLimit && upperLimit < atLastPart {
			total.Streamed[i]++
		}
	}
	return total
}

func TestThrottledLaterPartsMakeTheDelayALowerBound(t *testing.T) {
	for name, c := range map[string]struct {
		slowestLose             float64 // before their first part, every five seconds
		every                   int     // seconds between the responses with later parts
		atFirstPart, atLastPart float64
		want                    outcome
	}{
		"compresses while it sends":          {slowestLose: 0.11, every: 5, atFirstPart: 0.11, atLastPart: 0.37, want: bounded},
		"sends its headers first":            {slowestLose: 0.3, every: 5, atLastPart: 0.6, want: bounded},
		"a few long downloads":               {slowestLose: 0.3, every: 60, atLastPart: 5, want: bounded},
		"the body of fast requests waits":    {slowestLose: 0.11, every: 1, atLastPart: 0.09, want: measured},
		"the body of slow requests waits":    {slowestLose: 0.6, every: 5, atFirstPart: 0.6, atLastPart: 0.69, want: measured},
		"one subscription":                   {slowestLose: 0.3, every: 1000, atLastPart: 30, want: measured},
		"heartbeats beside healthy requests": {slowestLose: 0.02, every: 5, atLastPart: 30, want: nothing},
	} {
		t.Run(name, func(t *testing.T) {
			s := startServer("Deployment", time.Hour, 0.2)

			var got Container
			for second := range 240 {
				if second%c.every == 0 && len(s.m.traced) > 0 {
					s.m.requests[serverID] = addLaterParts(s.m.requests[serverID], c.atFirstPart, c.atLastPart)
				}
				got = s.serveClients(t, second, []client{{count: 4}, {every: 5, lost: c.slowestLose}})
			}

			outcome, seconds := outcomeOf(&got)
			assert.Equal(t, c.want, outcome)
			if c.want != nothing {
				assert.InDelta(t, c.slowestLose, seconds, 0.001, "the later parts never change the value")
			}
		})
	}
}
