package event

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/kernel-gossip/kernel-gossip/internal/input"
)

// Unmarshal reads JSON into v, a pointer. Errors are *InvalidError with the path of the
// field. It differs from encoding/json:
//
//   - duplicate keys and invalid UTF-8 are errors;
//   - keys are case-sensitive;
//   - required numbers must be present, and 3.0 and 3e0 are integers.
//
// Unknown fields are skipped. A null counts as absent.
func Unmarshal(body []byte, v any) error {
	d, err := newDecoder(body)
	if err != nil {
		return err
	}
	if err := d.decode(v); err != nil {
		return err
	}
	return d.missingNumberErr
}

// decoder fills Go values while it reads, so decoding needs little more memory than the values
// themselves.
type decoder struct {
	tokens *json.Decoder // the input is known to be valid JSON
	fields map[reflect.Type][]field
	// missingNumberErr is the error for the first required number that is absent. Resolved events need no
	// numbers, so the error is ignored for them.
	missingNumberErr error
}

type field struct {
	name       string
	index      []int
	required   bool // the field is required and is a number
	maxEntries int  // maximum number of entries in a list; 0 means no limit
}

func newDecoder(body []byte) (*decoder, error) {
	body = input.UTF8(body)
	if !utf8.Valid(body) {
		return nil, invalidField("", "the body is not UTF-8")
	}

	// Decoding into an empty struct checks only the syntax.
	var syntax *json.SyntaxError
	if errors.As(json.Unmarshal(body, &struct{}{}), &syntax) {
		return nil, invalidField("", "the body is not JSON: %s (at byte %d)", syntax.Error(), syntax.Offset)
	}

	d := &decoder{tokens: json.NewDecoder(bytes.NewReader(body)), fields: map[reflect.Type][]field{}}
	d.tokens.UseNumber()
	return d, nil
}

// decode reads the input into v, a pointer. If an event lacks a required number, decode stores that error
// in d.missingNumberErr instead of returning it.
func (d *decoder) decode(v any) error {
	const anyLength = 0
	_, err := d.readValue(reflect.ValueOf(v).Elem(), anyLength)
	return err
}

// readValue reads the next JSON value into v, and returns false if that value was null. maxEntries limits
// the length of a list, and 0 means no limit.
func (d *decoder) readValue(v reflect.Value, maxEntries int) (given bool, err error) {
	if raw, ok := v.Addr().Interface().(*json.RawMessage); ok {
		return true, d.tokens.Decode(raw)
	}
	token, err := d.tokens.Token()
	if err != nil {
		return false, err
	}
	return token != nil, d.readFromToken(v, token, maxEntries)
}

// readFromToken fills v from the JSON value whose first token was already read.
func (d *decoder) readFromToken(v reflect.Value, token json.Token, maxEntries int) error {
	if token == nil {
		return nil
	}
	if v.Kind() == reflect.Pointer {
		v.Set(reflect.New(v.Type().Elem()))
		v = v.Elem()
	}

	text, isText := token.(string)
	switch to := v.Addr().Interface().(type) {
	case *time.Time:
		if !isText {
			return wrongKind("a string", token)
		}
		return setTime(to, text)
	case *Syscall:
		if isText {
			to.Name = text
			return nil
		}
	}

	switch v.Kind() {
	case reflect.String:
		if !isText {
			return wrongKind("a string", token)
		}
		v.SetString(text)
	case reflect.Bool:
		flag, ok := token.(bool)
		if !ok {
			return wrongKind("true or false", token)
		}
		v.SetBool(flag)
	case reflect.Float64, reflect.Uint64:
		return setNumber(v, token)
	case reflect.Slice:
		return d.readList(v, token, maxEntries)
	case reflect.Map:
		if token != json.Delim('{') {
			return wrongKind("an object", token)
		}
		return d.readMap(v)
	case reflect.Struct:
		if token != json.Delim('{') {
			return wrongKind("an object", token)
		}
		return d.readStruct(v)
	default:
		return fmt.Errorf("cannot decode JSON into a %s", v.Type())
	}

	return nil
}

func setTime(to *time.Time, text string) error {
	if text == "" {
		return nil
	}

	t, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return invalidField("", "%.40q is not a time; want RFC 3339, e.g. 2025-08-25T11:00:00Z", text)
	}

	*to = t
	return nil
}

// setNumber stores a number in v. Integers must be from 0 to 2^63-1.
func setNumber(v reflect.Value, token json.Token) error {
	number, ok := token.(json.Number)
	if !ok {
		return wrongKind("a number", token)
	}

	if v.Kind() == reflect.Uint64 {
		if n, err := strconv.ParseUint(number.String(), 10, 63); err == nil {
			v.SetUint(n)
			return nil
		}
	}

	// An integer may also be written as 3.0 or 3e0.
	f, err := number.Float64()
	switch {
	case err != nil:
		return invalidField("", "%.40s is out of range", number)
	case v.Kind() == reflect.Float64:
		v.SetFloat(f)
	case f < 0 || f != math.Trunc(f) || f >= 1<<63:
		return invalidField("", "want a whole number from 0 to %d, got %.40s", int64(math.MaxInt64), number)
	default:
		v.SetUint(uint64(f))
	}

	return nil
}

// readMap fills a map with the members of a JSON object. It skips members that are null.
func (d *decoder) readMap(v reflect.Value) error {
	const anyLength = 0
	v.Set(reflect.MakeMap(v.Type()))

	return d.readMembers(func(name string) error {
		element := reflect.New(v.Type().Elem()).Elem()
		given, err := d.readValue(element, anyLength)
		if given {
			v.SetMapIndex(reflect.ValueOf(name), element)
		}
		return err
	})
}

// readList fills a slice from the JSON array whose first token was already read.
func (d *decoder) readList(v reflect.Value, token json.Token, maxEntries int) error {
	if token != json.Delim('[') {
		return wrongKind("an array", token)
	}

	const anyLength = 0
	v.Set(reflect.MakeSlice(v.Type(), 0, 0))
	for d.tokens.More() {
		if maxEntries > 0 && v.Len() == maxEntries {
			return invalidField("", "has too many entries, at most %d are accepted", maxEntries)
		}
		element := reflect.New(v.Type().Elem()).Elem()
		if _, err := d.readValue(element, anyLength); err != nil {
			return At(indexPath(v.Len()), err)
		}
		v.Set(reflect.Append(v, element))
	}

	_, err := d.tokens.Token() // the closing bracket
	return err
}

// readMembers calls the given function with the name of each member of a JSON object. The function must
// consume the member's value.
func (d *decoder) readMembers(read func(name string) error) error {
	seen := map[string]struct{}{}
	for d.tokens.More() {
		token, err := d.tokens.Token()
		if err != nil {
			return err
		}

		name, _ := token.(string)
		if _, twice := seen[name]; twice {
			return invalidField(shortenName(name), "appears twice")
		}

		seen[name] = struct{}{}
		if err := read(name); err != nil {
			return At(name, err)
		}
	}

	_, err := d.tokens.Token() // the closing brace
	return err
}

// readStruct fills a struct with the members of a JSON object, and checks its required numbers.
func (d *decoder) readStruct(v reflect.Value) error {
	fields := d.fieldsOf(v.Type())
	given := make([]bool, len(fields))
	err := d.readMembers(func(name string) error {
		for i, f := range fields {
			if f.name != name {
				continue
			}
			var err error
			given[i], err = d.readValue(v.FieldByIndex(f.index), f.maxEntries)
			return err
		}

		return d.tokens.Decode(&json.RawMessage{}) // skip the unknown field
	})
	if err != nil {
		return err
	}

	for i, f := range fields {
		if !f.required || given[i] {
			continue
		}

		missing := invalidField(f.name, "is required and must be a number")
		if _, isEvent := v.Addr().Interface().(Event); !isEvent {
			return missing
		}

		// A resolved event needs no numbers, so the caller decides whether this is an error.
		if d.missingNumberErr == nil {
			d.missingNumberErr = missing
		}
	}

	return nil
}

// fieldsOf returns the fields of a struct, including the fields of embedded structs.
func (d *decoder) fieldsOf(t reflect.Type) []field {
	if known, ok := d.fields[t]; ok {
		return known
	}

	var fields []field
	for _, f := range reflect.VisibleFields(t) {
		name, optional, ok := jsonName(f.Tag)
		if !ok || f.Anonymous {
			continue
		}

		kind := f.Type.Kind()
		maxEntries, _ := parseNumericTag(f.Tag, "max")
		if kind != reflect.Slice || f.Type.Elem() == reflect.TypeFor[Syscall]() { // syscall names may repeat, so the decoder does not limit their number
			maxEntries = 0
		}

		fields = append(fields, field{
			name:       name,
			index:      f.Index,
			required:   !optional && (kind == reflect.Float64 || kind == reflect.Uint64),
			maxEntries: int(maxEntries),
		})
	}

	d.fields[t] = fields
	return fields
}

// jsonName returns a field's name in JSON and whether it is optional. ok is false if the tag has no name.
func jsonName(tag reflect.StructTag) (name string, optional, ok bool) {
	name, options, _ := strings.Cut(tag.Get("json"), ",")
	return name, strings.HasPrefix(options, "omit"), name != "" && name != "-"
}

func wrongKind(want string, token json.Token) error {
	got := "an object"
	switch token := token.(type) {
	case string:
		got = "a string"
	case json.Number:
		got = "a number"
	case bool:
		got = "true or false"
	case json.Delim:
		if token == '[' {
			got = "an array"
		}
	}

	return invalidField("", "want %s, got %s", want, got)
}

func indexPath(i int) string { return "[" + strconv.Itoa(i) + "]" }

// maxQuotedBytes is how many bytes of a sender's text an error message may quote.
const maxQuotedBytes = 64

func shortenName(name string) string {
	if len(name) > maxQuotedBytes {
		return Truncate(name, maxQuotedBytes) + "…"
	}
	return name
}

// Truncate shortens a text to a number of bytes without splitting a character.
func Truncate(s string, maxBytes int) string {
	if len(s) <= maxBytes {
		return s
	}
	return strings.ToValidUTF8(s[:maxBytes], "")
}

// quoteText quotes a sender's text, escaped and truncated.
func quoteText(s string) string {
	if len(s) > maxQuotedBytes {
		return fmt.Sprintf("%q…", s[:maxQuotedBytes])
	}
	return fmt.Sprintf("%q", s)
}

// At adds a prefix to the field path in err. The prefix is a field name, an index such as [2], or
// empty.
func At(prefix string, err error) error {
	invalid, ok := errors.AsType[*InvalidError](err)
	if !ok || prefix == "" {
		return err
	}

	field := invalid.Field
	// If the path is already long, one ellipsis stands for all further prefixes.
	if len(field) > 2*maxQuotedBytes {
		return &InvalidError{Field: "…" + strings.TrimPrefix(field, "…"), Problem: invalid.Problem}
	}

	prefix = shortenName(prefix)
	if field != "" && !strings.HasPrefix(field, "[") {
		prefix += "."
	}

	return &InvalidError{Field: prefix + field, Problem: invalid.Problem}
}
