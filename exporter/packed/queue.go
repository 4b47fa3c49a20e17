// Package packed stores histories in which each value differs little from the previous value.
package packed

import (
	"encoding/binary"
	"iter"
	"math/bits"
	"unsafe"
)

// Queue holds values, oldest first, without any loss of precision. T must be a struct of at most eight 64-bit
// numbers. The zero value is empty.
type Queue[T any] struct {
	first, last T
	// changes has a record for each value but the first: a byte with a bit for each changed field, followed by
	// the differences as varints.
	changes         []byte
	length          int32
	lastChangeBytes int32
}

func fieldsOf[T any](value *T) []int64 {
	return unsafe.Slice((*int64)(unsafe.Pointer(value)), unsafe.Sizeof(*value)/8)
}

// applyChange adds sign times the first record to a value, and returns the remaining records.
func applyChange(fields []int64, changes []byte, sign int64) []byte {
	rest := changes[1:]
	for changed := changes[0]; changed != 0; changed &= changed - 1 { // clear the lowest bit
		difference, size := binary.Varint(rest)
		fields[bits.TrailingZeros8(changed)] += sign * difference
		rest = rest[size:]
	}
	return rest
}

// Len returns the number of values.
func (q *Queue[T]) Len() int { return int(q.length) }

// First returns the oldest value.
func (q *Queue[T]) First() T { return q.first }

// Last returns the newest value.
func (q *Queue[T]) Last() T { return q.last }

// Second returns the value after First. The queue must have two values.
func (q *Queue[T]) Second() T {
	value := q.first
	applyChange(fieldsOf(&value), q.changes, 1)
	return value
}

// BeforeLast returns the value before Last. The queue must have two values.
func (q *Queue[T]) BeforeLast() T {
	value := q.last
	applyChange(fieldsOf(&value), q.changes[len(q.changes)-int(q.lastChangeBytes):], -1)
	return value
}

// Push appends a value.
func (q *Queue[T]) Push(value T) {
	q.length++
	if q.length == 1 {
		q.first = value
		q.last = value
		return
	}

	start := len(q.changes)
	q.changes = append(q.changes, 0)
	previous := fieldsOf(&q.last)
	for i, field := range fieldsOf(&value) {
		if field != previous[i] {
			q.changes[start] |= 1 << i
			q.changes = binary.AppendVarint(q.changes, field-previous[i])
		}
	}

	q.last = value
	q.lastChangeBytes = int32(len(q.changes) - start)
}

// ReplaceLast replaces the newest value. The queue must have two values.
func (q *Queue[T]) ReplaceLast(value T) {
	q.last = q.BeforeLast()
	q.changes = q.changes[:len(q.changes)-int(q.lastChangeBytes)]
	q.length--
	q.Push(value)
}

// DropFirst removes the oldest value. The queue must not be empty.
func (q *Queue[T]) DropFirst() {
	q.length--
	if q.length > 0 {
		q.changes = applyChange(fieldsOf(&q.first), q.changes, 1)
	}
}

// Clear removes all values and frees their memory.
func (q *Queue[T]) Clear() { *q = Queue[T]{} }

// All yields the values, oldest first.
func (q *Queue[T]) All() iter.Seq[T] {
	return func(yield func(T) bool) {
		value := q.first
		rest := q.changes
		for more := q.length > 0; more && yield(value); {
			more = len(rest) > 0
			if more {
				rest = applyChange(fieldsOf(&value), rest, 1)
			}
		}
	}
}
