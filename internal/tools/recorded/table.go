package recorded

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"slices"
	"time"
)

// Table is a series of values, in the order of their samples.
//
// It is stored by column, because similar numbers compress best side by side. The columns have the names of the fields,
// so a recording outlives a new field, which it replays as zero.
type Table[T comparable] []Row[T]

// Row is a value that was read in a sample.
type Row[T comparable] struct {
	Sample int
	Value  T
}

func (t *Table[T]) add(sample int, values ...T) {
	for _, v := range values {
		*t = append(*t, Row[T]{sample, v})
	}
}

func (t *Table[T]) addIfChanged(sample int, value T) {
	if n := len(*t); n == 0 || (*t)[n-1].Value != value {
		t.add(sample, value)
	}
}

// column is a stored column. At most one field is set. A column of zeros is not stored.
type column struct {
	Values []int64 `json:",omitempty"`
	// Steps replaces values that change slowly with their differences.
	Steps []int64  `json:",omitempty"`
	Texts []string `json:",omitempty"`
	// Unit is the greatest common divisor of the numbers, by which they were divided.
	Unit int64 `json:",omitempty"`
}

type storedTable struct {
	Rows    int
	Columns map[string]column
}

func (t Table[T]) MarshalJSON() ([]byte, error) {
	stored := storedTable{Rows: len(t), Columns: map[string]column{}}
	for _, f := range t.fields() {
		if c, hasData := f.store(); hasData {
			stored.Columns[f.name] = c
		}
	}
	return json.Marshal(stored)
}

func (t *Table[T]) UnmarshalJSON(text []byte) error {
	var stored storedTable
	if err := json.Unmarshal(text, &stored); err != nil {
		return err
	}

	*t = make(Table[T], stored.Rows)
	for _, f := range t.fields() {
		f.load(stored.Columns[f.name])
		delete(stored.Columns, f.name)
	}

	for name := range stored.Columns {
		return fmt.Errorf("%T has no field %s; if you renamed that field, run make record-answers", *t, name)
	}
	return nil
}

// field is one number, boolean or string in all rows of a table.
type field struct {
	name string
	kind reflect.Type
	rows int
	in   func(row int) reflect.Value
}

func (t Table[T]) fields() []field {
	return field{kind: reflect.TypeFor[Row[T]](), rows: len(t), in: reflect.ValueOf(t).Index}.leaves()
}

func (f field) leaves() (all []field) {
	switch {
	case f.kind == reflect.TypeFor[time.Time](): // The replay uses the time of the sample.
	case f.kind.Kind() == reflect.Struct:
		for i := range f.kind.NumField() {
			part := f.kind.Field(i)
			in := func(row int) reflect.Value { return f.in(row).Field(i) }
			all = append(all, field{f.name + "." + part.Name, part.Type, f.rows, in}.leaves()...)
		}
	case f.kind.Kind() == reflect.Array:
		for i := range f.kind.Len() {
			in := func(row int) reflect.Value { return f.in(row).Index(i) }
			all = append(all, field{fmt.Sprint(f.name, ".", i), f.kind.Elem(), f.rows, in}.leaves()...)
		}
	default:
		all = []field{f}
	}
	return all
}

func (f field) numbers() []int64 {
	numbers := make([]int64, f.rows)
	for row := range numbers {
		switch v := f.in(row); {
		case v.CanInt():
			numbers[row] = v.Int()
		case v.CanUint():
			numbers[row] = int64(v.Uint())
		case v.Bool():
			numbers[row] = 1
		}
	}
	return numbers
}

func (f field) setNumbers(numbers []int64) {
	for row, n := range numbers {
		switch v := f.in(row); {
		case v.CanInt():
			v.SetInt(n)
		case v.CanUint():
			v.SetUint(uint64(n))
		default:
			v.SetBool(n != 0)
		}
	}
}

func (f field) store() (c column, hasData bool) {
	if f.kind.Kind() == reflect.String {
		for row := range f.rows {
			c.Texts = append(c.Texts, f.in(row).String())
		}
		return c, slices.ContainsFunc(c.Texts, func(text string) bool { return text != "" })
	}

	numbers := f.numbers()
	for _, n := range numbers {
		c.Unit = greatestCommonDivisor(c.Unit, n)
	}
	if c.Unit == 0 {
		return c, false
	}
	for row := range numbers {
		numbers[row] /= c.Unit
	}

	steps := slices.Clone(numbers)
	for row := 1; row < len(steps); row++ {
		steps[row] -= numbers[row-1]
	}

	const clearGain = 8
	if clearGain*sumOfSizes(steps[1:]) < sumOfSizes(numbers) {
		c.Steps = steps
	} else {
		c.Values = numbers
	}
	return c, true
}

func sumOfSizes(numbers []int64) (sum float64) {
	for _, n := range numbers {
		sum += math.Abs(float64(n))
	}
	return sum
}

func (f field) load(c column) {
	for row, text := range c.Texts {
		f.in(row).SetString(text)
	}

	for row := 1; row < len(c.Steps); row++ {
		c.Steps[row] += c.Steps[row-1]
	}
	numbers := slices.Concat(c.Values, c.Steps)
	for row := range numbers {
		numbers[row] *= c.Unit
	}
	f.setNumbers(numbers)
}

func greatestCommonDivisor(a, b int64) int64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}
