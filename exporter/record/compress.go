package record

import (
	"bytes"
	"io"
	"sync"

	"github.com/klauspost/compress/flate"
)

// This file compresses full blocks, which are most of the records and are seldom read. The input is in memory, and
// comes from this package, so no call can fail.

// inflaters keeps a query about the whole node from allocating a 32 KiB window for each block.
var inflaters = sync.Pool{New: func() any { return flate.NewReader(nil) }} //nolint:gochecknoglobals // The pool holds no state between calls.

func (b *block) compress() {
	b.data = deflate(b.data)
	b.names = deflate(b.names)
	b.isCompressed = true
}

// decompressed returns a block whose steps can be read. It does not change b.
func (b *block) decompressed() *block {
	if !b.isCompressed {
		return b
	}
	return &block{begin: b.begin, end: b.end, data: inflate(b.data), names: inflate(b.names)}
}

func deflate(plain []byte) []byte {
	const isLast = true
	var out bytes.Buffer
	_ = flate.StatelessDeflate(&out, plain, isLast, nil)
	return bytes.Clone(out.Bytes()) // The buffer has spare capacity.
}

func inflate(compressed []byte) []byte {
	r := inflaters.Get().(io.Reader)
	defer inflaters.Put(r)

	_ = r.(flate.Resetter).Reset(bytes.NewReader(compressed), nil)
	plain, _ := io.ReadAll(r)
	return plain
}
