package record

import (
	"encoding/binary"
	"math"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

const microsPerSecond = 1e6

// sumRequests returns the requests of two steps, either of which may be nil.
func sumRequests(a, b *event.RecordedRequests) *event.RecordedRequests {
	if b == nil {
		return a
	}
	var sum delay.Tally
	sum.Add(a)
	sum.Add(b)
	return sum.Recorded()
}

// appendRequests encodes a step's requests. A traced time of 0 stands for nil.
func appendRequests(data []byte, r *event.RecordedRequests) []byte {
	micros := func(seconds float64) uint64 { return uint64(math.Round(seconds * microsPerSecond)) }
	if r == nil || micros(r.TracedSeconds) == 0 {
		return append(data, 0)
	}

	data = binary.AppendUvarint(data, micros(r.TracedSeconds))
	data = binary.AppendUvarint(data, r.Skipped)
	data = binary.AppendUvarint(data, uint64(len(r.Measured)))
	for _, g := range r.Measured {
		data = binary.AppendUvarint(data, g.Count)
		data = binary.AppendUvarint(data, micros(g.Seconds))
		data = binary.AppendUvarint(data, micros(g.ThrottledSeconds))
	}
	return data
}

// decodeRequests is the inverse of appendRequests. next returns the next number of the encoding.
func decodeRequests(next func() uint64) *event.RecordedRequests {
	seconds := func() float64 { return float64(next()) / microsPerSecond }
	traced := seconds()
	if traced == 0 {
		return nil
	}

	r := &event.RecordedRequests{TracedSeconds: traced, Skipped: next()}
	for range next() {
		r.Measured = append(r.Measured, event.RequestGroup{Count: next(), Seconds: seconds(), ThrottledSeconds: seconds()})
	}
	return r
}
