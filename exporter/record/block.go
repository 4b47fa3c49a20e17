package record

import (
	"bytes"
	"encoding/binary"
	"iter"
	"math"
	"math/bits"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

const (
	// blockLength is the time span that one block covers. Old data is deleted one block at a time.
	blockLength = 2 * time.Minute
	// blockOverheadBytes is the size of a block without its steps.
	blockOverheadBytes = 128
	// These bits share a number with the scope of a memory shortage.
	harmedBit       = 1 << 8
	mayMissBit      = 1 << 7
	harmlessWaitBit = 1 << 6
	explainedBit    = 1 << 5
	serverBit       = 1 << 4
)

// block holds consecutive steps. Each step takes about 15 to 40 bytes, because most counters are 0 and the
// others are small.
type block struct {
	begin, end time.Time
	data       []byte
	names      []byte // the neighbors that the block's steps refer to; see offsetOf

	isCompressed bool // no step can be added
}

func (b *block) size() int { return blockOverheadBytes + len(b.data) + len(b.names) }

func (b *block) dropSpareCapacity() {
	b.data = slices.Clone(b.data)
	b.names = slices.Clone(b.names)
}

// offsetOf returns the position of a neighbor in b.names, and adds the neighbor if necessary. A block has its own
// copy, so that the names of ended containers count toward its size.
func (b *block) offsetOf(n sampler.Neighbour) int {
	encoded := make([]byte, 0, 256)
	for _, part := range [...]string{n.Namespace, n.Pod, n.Container} {
		encoded = binary.AppendUvarint(encoded, uint64(len(part)))
		encoded = append(encoded, part...)
	}

	offset := bytes.Index(b.names, encoded)
	if offset < 0 {
		offset = len(b.names)
		b.names = append(b.names, encoded...)
	}
	return offset
}

// neighborAt is the inverse of offsetOf.
func (b *block) neighborAt(offset uint64) sampler.Neighbour {
	rest := b.names[offset:]
	next := func() string {
		length, n := binary.Uvarint(rest)
		part := rest[n:][:length]
		rest = rest[n+len(part):]
		return string(part)
	}
	return sampler.Neighbour{Namespace: next(), Pod: next(), Container: next()}
}

// mark is a position in a block.
type mark struct{ data, names int }

func (b *block) endMark() mark { return mark{len(b.data), len(b.names)} }

// truncateAt truncates the block at a mark.
func (b *block) truncateAt(m mark) {
	b.data = b.data[:m.data]
	b.names = b.names[:m.names]
}

// resolutionOf returns the resolution at which a field is stored, expressed in the field's unit.
func resolutionOf(field int) float64 {
	switch field {
	case throttledTime, throttledIdle, cpuTime, waited, waitedForOwn, waitedForPods, waitedForSystem, memoryStall, ioStall:
		return 1e-6
	case workingSet, refaulted:
		return 4096
	}
	return 1
}

// appendStep appends a step to the block. The encoding begins with the step's start and length in
// µs. Two bit sets follow, which mark the measured fields and the nonzero fields. The nonzero
// values, the verdicts, the requests and the neighbors come last.
func (b *block) appendStep(s *step) {
	var nonzero uint64
	var values [fields]uint64
	for f, v := range s.values {
		values[f] = uint64(math.Round(v / resolutionOf(f)))
		if values[f] > 0 {
			nonzero |= 1 << f
		}
	}

	data := binary.AppendUvarint(b.data, uint64(max(s.start.Sub(b.begin), 0).Microseconds()))
	data = binary.AppendUvarint(data, uint64(s.length.Microseconds()))
	data = binary.AppendUvarint(data, uint64(s.measuredBits))
	data = binary.AppendUvarint(data, nonzero)

	for ; nonzero > 0; nonzero &= nonzero - 1 { // clear the lowest bit
		data = binary.AppendUvarint(data, values[bits.TrailingZeros64(nonzero)])
	}

	verdicts := uint64(s.shortage)
	if s.waitIsHarmless {
		verdicts |= harmlessWaitBit
	}
	if s.throttlingExplained {
		verdicts |= explainedBit
	}
	if s.isServer {
		verdicts |= serverBit
	}
	if s.requestsHarmed {
		verdicts |= harmedBit
	}
	if s.mayMissDatagrams {
		verdicts |= mayMissBit
	}
	data = binary.AppendUvarint(data, verdicts)

	data = appendRequests(data, s.requests)
	data = append(data, byte(len(s.neighborWaits)))
	for _, n := range s.neighborWaits {
		data = binary.AppendUvarint(data, uint64(b.offsetOf(n.Neighbour)))
		data = binary.AppendUvarint(data, uint64(n.Time.Microseconds()))
	}

	b.data = data
	b.end = s.end()
}

// decodeSteps decodes and yields the steps in the block.
func (b *block) decodeSteps() iter.Seq[step] {
	return func(yield func(step) bool) {
		b := b.decompressed()
		data := b.data
		next := func() uint64 {
			v, n := binary.Uvarint(data)
			data = data[n:]
			return v
		}
		nextDuration := func() time.Duration { return time.Duration(next()) * time.Microsecond }

		for len(data) > 0 {
			var s step
			s.start = b.begin.Add(nextDuration())
			s.length = nextDuration()
			s.measuredBits = uint32(next())
			for nonzero := next(); nonzero > 0; nonzero &= nonzero - 1 { // clear the lowest bit
				f := bits.TrailingZeros64(nonzero)
				s.values[f] = float64(next()) * resolutionOf(f)
			}

			verdicts := next()
			s.shortage = evidence.MemoryScope(verdicts &^ (harmedBit | mayMissBit | harmlessWaitBit | explainedBit | serverBit))
			s.waitIsHarmless = verdicts&harmlessWaitBit != 0
			s.throttlingExplained = verdicts&explainedBit != 0
			s.isServer = verdicts&serverBit != 0
			s.requestsHarmed = verdicts&harmedBit != 0
			s.mayMissDatagrams = verdicts&mayMissBit != 0

			s.requests = decodeRequests(next)
			for range next() { // the number of neighbors
				neighbor := b.neighborAt(next())
				s.neighborWaits = append(s.neighborWaits, sampler.Culprit{Neighbour: neighbor, Time: nextDuration()})
			}

			if !yield(s) {
				return
			}
		}
	}
}
