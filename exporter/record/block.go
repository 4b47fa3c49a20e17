package record

import (
	"encoding/binary"
	"iter"
	"math"
	"math/bits"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

const (
	// blockLength is the time span that one block covers. Old data is deleted one block at a time.
	blockLength = 2 * time.Minute
	// blockBytes is the size of a block without its steps.
	blockBytes = 128
)

// block holds consecutive steps. Each step takes about 15 to 40 bytes, because most counters are 0 and the
// others are small.
type block struct {
	begin, end time.Time
	data       []byte
	names      []sampler.Neighbour // the neighbors that the block's steps refer to
}

// mark is a position in a block.
type mark struct{ data, names int }

func (b *block) mark() mark { return mark{len(b.data), len(b.names)} }

// cut truncates the block at a mark.
func (b *block) cut(m mark) { b.data, b.names = b.data[:m.data], b.names[:m.names] }

// unit returns the resolution at which a field is stored, expressed in the field's unit.
func unit(field int) float64 {
	switch field {
	case throttledTime, throttledIdle, cpuTime, waited, waitedForOwn, waitedForPods, waitedForSystem, memoryStall, ioStall:
		return 1e-6
	case workingSet:
		return 4096
	}
	return 1
}

// add appends a step to the block. The encoding begins with the step's start and length in µs. Two
// bit sets follow, which mark the measured fields and the nonzero fields. The nonzero values, the requests and
// the neighbors come last.
func (b *block) add(s *step) {
	var set uint64
	var values [fields]uint64
	for f, v := range s.values {
		if values[f] = uint64(math.Round(v / unit(f))); values[f] > 0 {
			set |= 1 << f
		}
	}
	d := binary.AppendUvarint(b.data, uint64(max(s.start.Sub(b.begin), 0).Microseconds()))
	d = binary.AppendUvarint(d, uint64(s.length.Microseconds()))
	d = binary.AppendUvarint(d, uint64(s.has))
	d = binary.AppendUvarint(d, set)
	for ; set > 0; set &= set - 1 {
		d = binary.AppendUvarint(d, values[bits.TrailingZeros64(set)])
	}
	d = appendRequests(d, s.requests)
	d = append(d, byte(len(s.behind)))
	for _, n := range s.behind {
		i := slices.Index(b.names, n.Neighbour)
		if i < 0 {
			i = len(b.names)
			b.names = append(b.names, n.Neighbour)
		}
		d = binary.AppendUvarint(binary.AppendUvarint(d, uint64(i)), uint64(n.Time.Microseconds()))
	}
	b.data, b.end = d, s.end()
}

// steps decodes and yields the steps in the block.
func (b *block) steps() iter.Seq[step] {
	return func(yield func(step) bool) {
		d := b.data
		next := func() uint64 {
			v, n := binary.Uvarint(d)
			d = d[n:]
			return v
		}
		for len(d) > 0 {
			s := step{start: b.begin.Add(time.Duration(next()) * time.Microsecond), length: time.Duration(next()) * time.Microsecond}
			s.has = uint32(next())
			for set := next(); set > 0; set &= set - 1 {
				f := bits.TrailingZeros64(set)
				s.values[f] = float64(next()) * unit(f)
			}
			s.requests = decodeRequests(next)
			for n := next(); n > 0; n-- {
				s.behind = append(s.behind, sampler.Culprit{Neighbour: b.names[next()], Time: time.Duration(next()) * time.Microsecond})
			}
			if !yield(s) {
				return
			}
		}
	}
}
