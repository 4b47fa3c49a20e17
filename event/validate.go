package event

import (
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/util/validation"
)

// Validate checks a value of this package against the tags of its fields. It returns the first
// error as an *InvalidError. Nil is valid.
func Validate(v any, now time.Time) error {
	return check(reflect.ValueOf(v), "", now)
}

// earliest returns a time before any kernel had CFS bandwidth control. An older timestamp must come
// from a clock that was never set.
func earliest() time.Time { return time.Date(2010, 1, 1, 0, 0, 0, 0, time.UTC) }

func check(v reflect.Value, tag reflect.StructTag, now time.Time) error {
	switch v.Kind() {
	case reflect.Pointer:
		return check(v.Elem(), tag, now) // a nil pointer yields an invalid Value, which matches no case
	case reflect.Struct:
		if t, ok := v.Interface().(time.Time); ok {
			return checkTime(t, tag, now)
		}
		for i := range v.NumField() {
			f := v.Type().Field(i)
			name, _, named := jsonName(f.Tag)
			if !named && !f.Anonymous {
				continue
			}
			if err := check(v.Field(i), f.Tag, now); err != nil {
				return At(name, err)
			}
		}
	case reflect.Slice:
		if most, ok := bound(tag, "max"); ok && v.Len() > int(most) {
			return invalid("", "has %d entries, at most %.0f are accepted", v.Len(), most)
		}
		element := reflect.StructTag(`json:"item" is:"` + tag.Get("is") + `" max:"` + tag.Get("items") + `"`)
		for i := range v.Len() {
			if err := check(v.Index(i), element, now); err != nil {
				return At(index(i), err)
			}
		}
	case reflect.Float64:
		return checkNumber(v.Float(), tag, v.Interface())
	case reflect.Uint64:
		if n := v.Uint(); n > math.MaxInt64 {
			return invalid("", "must be at most %d, got %d", int64(math.MaxInt64), n)
		}
		return checkNumber(float64(v.Uint()), tag, v.Interface())
	case reflect.String:
		return checkText(v.String(), tag)
	}
	return nil
}

func bound(tag reflect.StructTag, name string) (float64, bool) {
	f, err := strconv.ParseFloat(tag.Get(name), 64)
	return f, err == nil
}

func checkNumber(f float64, tag reflect.StructTag, shown any) error {
	if math.IsNaN(f) || math.IsInf(f, 0) {
		return invalid("", "is not a finite number")
	}
	if above, ok := bound(tag, "above"); ok && f <= above {
		return invalid("", "must be above %g, got %v", above, shown)
	}
	least, bounded := bound(tag, "min")
	if most, ok := bound(tag, "max"); ok && (f < least || f > most) {
		return invalid("", "must be between %g and %g, got %v", least, most, shown)
	}
	if bounded && f < least {
		return invalid("", "must be at least %g, got %v", least, shown)
	}
	return nil
}

func checkTime(t time.Time, tag reflect.StructTag, now time.Time) error {
	_, omit, _ := jsonName(tag)
	switch {
	case t.IsZero() && omit:
	case t.IsZero():
		return invalid("", "is required and must be an RFC 3339 time, e.g. 2025-08-25T11:00:00Z")
	case t.Before(earliest()):
		return invalid("", "%s is before %s; check the sender's clock", t.Format(time.RFC3339), earliest().Format(time.DateOnly))
	case t.After(now.Add(MaxSkew)):
		return invalid("", "%s is more than %s in the future; check the sender's clock", t.Format(time.RFC3339), MaxSkew)
	}
	return nil
}

func checkText(text string, tag reflect.StructTag) error {
	_, omit, _ := jsonName(tag)
	form := tag.Get("is")
	if text == "" {
		if omit {
			return nil
		}
		return invalid("", "is required")
	}
	var problems []string
	switch form {
	case "label":
		problems = validation.IsDNS1123Label(text)
	case "subdomain":
		problems = validation.IsDNS1123Subdomain(text)
	case "name":
		if !IsName(text) {
			problems = []string{"want a-z, 0-9 and _, at most " + strconv.Itoa(MaxNameBytes) + " bytes"}
		}
	case "", "line":
		return checkWords(text, tag, form == "line")
	default:
		if words := strings.Split(form, "|"); !slices.Contains(words, text) {
			return invalid("", "want %s, got %s", strings.Join(words, ", "), quote(text))
		}
	}
	if len(problems) > 0 {
		return invalid("", "%s is not a valid name: %s", quote(text), problems[0])
	}
	return nil
}

// checkWords rejects control characters, because texts are shown on terminals.
func checkWords(text string, tag reflect.StructTag, oneLine bool) error {
	most, bounded := bound(tag, "max")
	switch {
	case bounded && len(text) > int(most):
		return invalid("", "has %d bytes, at most %.0f are accepted", len(text), most)
	case !utf8.ValidString(text):
		return invalid("", "is not UTF-8")
	case strings.ContainsFunc(text, func(r rune) bool { return unicode.IsControl(r) && (oneLine || r != '\n' && r != '\t') }):
		return invalid("", "contains control characters")
	}
	return nil
}

// IsName reports whether s is a valid name for a syscall or a value. A valid name consists of a-z,
// 0-9 and _, does not start with a digit, and is at most MaxNameBytes long.
func IsName(s string) bool {
	if s == "" || len(s) > MaxNameBytes || s[0] >= '0' && s[0] <= '9' {
		return false
	}
	return !strings.ContainsFunc(s, func(r rune) bool {
		return r != '_' && (r < 'a' || r > 'z') && (r < '0' || r > '9')
	})
}

// IsWorkload reports whether a kind and a name can identify a workload. The API server accepts any
// text in an owner reference, so a pod's owner may be no valid object at all.
func IsWorkload(kind, name string) bool {
	return len(validation.IsDNS1035Label(strings.ToLower(kind))) == 0 && !strings.ContainsFunc(kind, func(r rune) bool { return r == '-' || r > unicode.MaxASCII }) &&
		len(validation.IsDNS1123Subdomain(name)) == 0
}
