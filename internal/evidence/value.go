// Package evidence provides typed access to the numbers that findings store by name
// (spec.evidence.values).
//
// A name that is missing from that map means "not measured". Reading the map directly would return
// 0, which wrongly claims that nothing happened. The types in this package preserve the difference:
// a Number is known or unknown, and a Truth is Yes, No or Unknown. The zero value of both types is
// unknown.
package evidence

import "reflect"

// Truth is a boolean that may be unknown.
type Truth uint8

// The values of a Truth. Yes is stored as 1 and No as 0.
const (
	Unknown Truth = iota
	No
	Yes
)

// TruthOf returns Yes or No.
func TruthOf(b bool) Truth {
	if b {
		return Yes
	}
	return No
}

// Number is a measurement that may be missing.
type Number struct {
	value float64
	known bool
}

// Measured returns a known Number.
func Measured(v float64) Number { return Number{v, true} }

// Optional returns *v as a Number, or an unknown Number if v is nil.
func Optional[T uint64 | float64](v *T) Number {
	if v == nil {
		return Number{}
	}
	return Measured(float64(*v))
}

// Get returns the value and whether it is known.
func (n Number) Get() (value float64, known bool) { return n.value, n.known }

// Known reports whether the value was measured.
func (n Number) Known() bool { return n.known }

// Or returns the value if it is known. Otherwise it returns the fallback.
func (n Number) Or(fallback float64) float64 {
	if !n.known {
		return fallback
	}
	return n.value
}

// Else returns n if n is known. Otherwise it returns its argument.
func (n Number) Else(other Number) Number {
	if !n.known {
		return other
	}
	return n
}

// Positive returns the value and true if the value is known and above 0. Otherwise it returns 0 and
// false.
func (n Number) Positive() (value float64, ok bool) { return max(n.value, 0), n.value > 0 }

// Is reports whether the value is known to be v.
func (n Number) Is(v float64) bool { return n.known && n.value == v }

// AtLeast compares the value with a threshold.
func (n Number) AtLeast(threshold float64) Truth {
	if !n.known {
		return Unknown
	}
	return TruthOf(n.value >= threshold)
}

// Plus returns the sum of both numbers, ignoring an unknown number. The result is unknown only if
// both numbers are unknown.
func (n Number) Plus(other Number) Number {
	return Number{n.value + other.value, n.known || other.known}
}

// Max returns the larger number, ignoring an unknown number. The result is unknown only if both
// numbers are unknown.
func (n Number) Max(other Number) Number {
	if !n.known {
		return other
	}
	if other.known && other.value > n.value {
		return other
	}
	return n
}

// Times returns the value multiplied by a factor.
func (n Number) Times(factor float64) Number { return Number{n.value * factor, n.known} }

// Over returns n divided by total. The result is unknown unless total is positive.
func (n Number) Over(total Number) Number {
	if !n.known || total.value <= 0 {
		return Number{}
	}
	return Measured(n.value / total.value)
}

// Clamp limits the value to a range.
func (n Number) Clamp(low, high float64) Number {
	if !n.known {
		return n
	}
	return Measured(min(max(n.value, low), high))
}

// visitFields walks a struct and its nested structs. For each field with a key tag, it calls the
// function that matches the field's type.
func visitFields(v reflect.Value, onNumber func(key string, n *Number), onTruth func(key string, t *Truth)) {
	for i := range v.NumField() {
		switch field := v.Field(i).Addr().Interface().(type) {
		case *Number:
			onNumber(v.Type().Field(i).Tag.Get("key"), field)
		case *Truth:
			onTruth(v.Type().Field(i).Tag.Get("key"), field)
		default:
			if v.Field(i).Kind() == reflect.Struct {
				visitFields(v.Field(i), onNumber, onTruth)
			}
		}
	}
}

// decodeFields returns a struct whose fields have the values that their key tags select.
func decodeFields[T any](values map[string]float64) (out T) {
	if len(values) == 0 { // Findings about throttling have no values, and the page ranks thousands of them.
		return out
	}

	readNumber := func(key string, n *Number) {
		n.value, n.known = values[key]
	}
	readTruth := func(key string, t *Truth) {
		if v, known := values[key]; known {
			*t = TruthOf(v > 0)
		}
	}

	visitFields(reflect.ValueOf(&out).Elem(), readNumber, readTruth)
	return out
}

// encodeFields writes the known fields of a struct to the map, and deletes the keys of the unknown
// fields.
func encodeFields[T any](from T, values map[string]float64) {
	writeNumber := func(key string, n *Number) {
		if n.known {
			values[key] = n.value
		} else {
			delete(values, key)
		}
	}
	writeTruth := func(key string, t *Truth) {
		n := Number{known: *t != Unknown}
		if *t == Yes {
			n.value = 1
		}
		writeNumber(key, &n)
	}

	visitFields(reflect.ValueOf(&from).Elem(), writeNumber, writeTruth)
}
