package bpf

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/cilium/ebpf"
)

const (
	sliceBits = 23     // SLICE_BITS in headers/overflows.h
	dropsMask = 0xffff // DROPS_MASK
	// keepOverflowsFor is how long a cgroup keeps its entry in the small map after its last drop.
	keepOverflowsFor = 10 * time.Second
)

// Overflow is a slice of about 8 ms in which a full receive buffer dropped datagrams.
type Overflow struct {
	At    time.Duration // the first drop, on the clock of trace.Period; up to 66 µs early
	Drops uint64        // stops growing at about 1,000
}

// overflowReader is the position in the rings of all cgroups.
type overflowReader struct {
	mu        sync.Mutex
	readUntil time.Duration
}

// Overflows returns each cgroup's slices that have ended since the last call, in no order. If that call was
// over a second ago, older slices can be missing. The slices tell when datagrams were dropped, and
// [Tracer.Network] tells how many.
func (t *Tracer) Overflows() (map[uint64][]Overflow, error) {
	p, err := t.attached(ProbeNetwork)
	if err != nil {
		return nil, err
	}

	all, err := p.companion.(*sockets).overflows.read(p.coll, monotonic())
	if err != nil {
		return nil, fmt.Errorf("reading the times of dropped datagrams: %w", err)
	}
	return all, nil
}

func (r *overflowReader) read(coll *ebpf.Collection, now time.Duration) (map[uint64][]Overflow, error) {
	r.mu.Lock()
	defer r.mu.Unlock()

	from := r.readUntil
	until := now >> sliceBits << sliceBits // the start of the open slice
	r.readUntil = until

	all := map[uint64][]Overflow{}
	var quiet []uint64
	err := readMap(coll, networkMapOverflows, func(id uint64, rings []networkOverflowRing) {
		var latest time.Duration
		for _, slice := range &rings[0].Slices {
			at := time.Duration(slice &^ dropsMask)
			latest = max(latest, at)
			if slice != 0 && from <= at && at < until {
				all[id] = append(all[id], Overflow{At: at, Drops: slice & dropsMask})
			}
		}
		if now-latest > keepOverflowsFor {
			quiet = append(quiet, id)
		}
	})

	for _, id := range quiet {
		if failed := coll.Maps[networkMapOverflows].Delete(id); !errors.Is(failed, ebpf.ErrKeyNotExist) {
			err = errors.Join(err, failed)
		}
	}

	return all, err
}
