package whatif

import (
	"encoding/binary"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

// periodLog stores consecutive periods that all have the same limit. Each period takes about five
// bytes.
type periodLog struct {
	quota, periodLength     time.Duration
	firstStart, latestStart time.Duration // starts of the first and the last period
	count, throttled        int
	// encoded holds up to four varints for each period. The first is the number of slots since the
	// previous period. The second is the used time in µs, with the throttled flag in the lowest
	// bit. Only a throttled period has the other two, which are the denied time and the length of the
	// throttled interval, both in µs.
	encoded []byte
}

// reset empties the log, but keeps the CPU limit and the allocated buffer.
func (l *periodLog) reset() {
	l.count = 0
	l.throttled = 0
	l.encoded = l.encoded[:0]
}

// cores returns the limit of the periods, or 0 if they have no limit.
func (l *periodLog) cores() float64 { return float64(l.quota) / float64(l.periodLength) }

// add appends a period. The first period sets the limit.
func (l *periodLog) add(p trace.Period) {
	if l.count == 0 {
		l.quota = p.Quota
		l.periodLength = p.Length
		l.firstStart = p.Start
		l.latestStart = p.Start
	}

	micros := func(d time.Duration) uint64 { return uint64(max(d, 0) / time.Microsecond) }
	slotsSincePrevious := uint64(max(0, p.Start-l.latestStart+p.Length/2) / p.Length)
	usedAndFlag := micros(p.Used) << 1
	if p.Throttled {
		usedAndFlag |= 1
	}

	l.encoded = binary.AppendUvarint(l.encoded, slotsSincePrevious)
	l.encoded = binary.AppendUvarint(l.encoded, usedAndFlag)
	if p.Throttled {
		l.throttled++
		l.encoded = binary.AppendUvarint(l.encoded, micros(p.Denied))
		l.encoded = binary.AppendUvarint(l.encoded, micros(p.ThrottledFor))
	}

	l.latestStart = p.Start
	l.count++
}

// decodePeriods decodes the log.
func (l *periodLog) decodePeriods() []trace.Period {
	all := make([]trace.Period, 0, l.count)
	rest := l.encoded
	start := l.firstStart
	next := func() time.Duration {
		v, size := binary.Uvarint(rest)
		rest = rest[size:]
		return time.Duration(v)
	}

	for len(rest) > 0 {
		start += next() * l.periodLength
		usedAndFlag := next()
		p := trace.Period{
			Start:     start,
			Quota:     l.quota,
			Length:    l.periodLength,
			Used:      (usedAndFlag >> 1) * time.Microsecond,
			Throttled: usedAndFlag&1 > 0,
		}
		if p.Throttled {
			p.Denied = next() * time.Microsecond
			p.ThrottledFor = next() * time.Microsecond
		}
		all = append(all, p)
	}

	return all
}
