package sampler

import (
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf"
)

// asCounters reinterprets a value's memory as counters, so each field must be a 64-bit
// integer.
func TestProbeValuesContainOnlyCounters(t *testing.T) {
	var check func(reflect.Type)
	check = func(of reflect.Type) {
		switch of.Kind() {
		case reflect.Struct:
			for field := range of.Fields() {
				check(field.Type)
			}
		case reflect.Array:
			check(of.Elem())
		default:
			assert.Contains(t, []reflect.Kind{reflect.Uint64, reflect.Int64}, of.Kind(), "%s", of)
		}
	}
	for _, value := range []any{bpf.Histogram{}, bpf.RunqueueWait{}, bpf.ReclaimStalls{}, bpf.Network{}, bpf.Requests{}, time.Duration(0)} {
		check(reflect.TypeOf(value))
	}
	in := bpf.Histogram{Sum: 3}
	in.Buckets[0] = 2
	assert.Equal(t, &in, fromCounters[bpf.Histogram](asCounters(&in)))
	assert.Nil(t, fromCounters[bpf.Histogram](nil))
}
