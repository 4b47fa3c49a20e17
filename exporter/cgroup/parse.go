package cgroup

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

var (
	errTruncated = errors.New("truncated: does not end with a newline")
	errEmpty     = errors.New("empty")
)

// invalidFieldError returns the error for a field with an invalid value. It copies the field's name
// so that the name does not escape to the heap. If the name escaped, callers would allocate even
// for valid values.
func invalidFieldError(field, value, want string) error {
	return fmt.Errorf("field %s: %q is not %s", strings.Clone(field), value, want)
}

func missingFieldError(field string) error {
	return fmt.Errorf("field %s is missing", strings.Clone(field))
}

// field describes a value to read from a file with lines of the form "name value", such as
// cpu.stat.
type field struct {
	name     string
	number   *uint64 // receives the value, unless the field is a duration
	duration *time.Duration
	unit     time.Duration
	found    bool
}

// parseFields reads the given fields and ignores all others. A field that is invalid or repeated is
// an error.
func parseFields(b []byte, fields []field) error {
	return parseKeyed(b, func(key, value []byte) (err error) {
		for i := range fields {
			f := &fields[i]
			if string(key) != f.name {
				continue
			}
			if f.found {
				return fmt.Errorf("field %s appears twice", key)
			}

			f.found = true
			if f.duration != nil {
				*f.duration, err = parseDuration(f.name, value, f.unit)
			} else {
				*f.number, err = parseUint(f.name, value)
			}

			return err
		}

		return nil
	})
}

// requireFields returns an error if one of the fields was not found.
func requireFields(fields []field) error {
	for _, f := range fields {
		if !f.found {
			return missingFieldError(f.name)
		}
	}
	return nil
}

func anyFound(fields []field) bool {
	return slices.ContainsFunc(fields, func(f field) bool { return f.found })
}

// parseCPUStat parses cpu.stat of cgroup v1 (nanoseconds, no usage) or v2 (microseconds) into s.
// All throttling fields must be present. The exception is v2 without the cpu controller, which has
// none of these fields.
func parseCPUStat(b []byte, version int, s *CPUStat) error {
	fields := []field{
		{name: "usage_usec", duration: &s.Usage, unit: time.Microsecond},
		{name: "nr_periods", number: &s.Periods},
		{name: "nr_throttled", number: &s.Throttled},
		throttledField(version, &s.ThrottledTime),
	}
	usageFields := fields[:1]
	throttlingFields := fields[1:]

	if version == 1 {
		fields = throttlingFields
	}
	if err := parseFields(b, fields); err != nil {
		return err
	}

	if version == 2 { // on v1, the usage comes from cpuacct.usage
		s.HasUsage = true
	}
	s.HasBandwidth = version == 1 || anyFound(throttlingFields)
	if !s.HasBandwidth {
		return requireFields(usageFields)
	}

	return requireFields(fields)
}

// throttledField returns the field with the throttled time.
func throttledField(version int, into *time.Duration) field {
	if version == 1 {
		return field{name: "throttled_time", duration: into, unit: time.Nanosecond}
	}
	return field{name: "throttled_usec", duration: into, unit: time.Microsecond}
}

// parseCPUStatLocal parses the throttled time of cpu.stat.local.
func parseCPUStatLocal(b []byte, version int) (d time.Duration, err error) {
	fields := []field{throttledField(version, &d)}
	if err := parseFields(b, fields); err != nil {
		return 0, err
	}
	return d, requireFields(fields)
}

// parseCPUMax parses cpu.max: "<quota>|max <period>" in microseconds.
func parseCPUMax(b []byte) (CPULimit, error) {
	line, err := parseSingleLine(b)
	if err != nil {
		return CPULimit{}, err
	}

	quota, period, ok := bytes.Cut(line, []byte{' '})
	if !ok {
		return CPULimit{}, missingFieldError("period")
	}

	var l CPULimit
	l.Period, err = parsePositiveMicroseconds("period", period)
	if err != nil {
		return CPULimit{}, err
	}
	if string(quota) == "max" {
		return l, nil
	}

	l.Quota, err = parsePositiveMicroseconds("quota", quota)
	if err != nil {
		return CPULimit{}, err
	}

	return l, nil
}

// parseQuota parses cpu.cfs_quota_us, in microseconds. It returns 0 for -1, which means no limit.
func parseQuota(b []byte) (time.Duration, error) {
	line, err := parseSingleLine(b)
	if err != nil || string(line) == "-1" {
		return 0, err
	}
	return parsePositiveMicroseconds("quota", line)
}

// parsePeriod parses cpu.cfs_period_us, in microseconds.
func parsePeriod(b []byte) (time.Duration, error) {
	line, err := parseSingleLine(b)
	if err != nil {
		return 0, err
	}
	return parsePositiveMicroseconds("period", line)
}

func parseUsage(b []byte) (time.Duration, error) { return parseTime("usage", b, time.Nanosecond) }
func parseBurst(b []byte) (time.Duration, error) { return parseTime("burst", b, time.Microsecond) }

// parseTime parses a file that contains one duration.
func parseTime(field string, b []byte, unit time.Duration) (time.Duration, error) {
	line, err := parseSingleLine(b)
	if err != nil {
		return 0, err
	}
	return parseDuration(field, line, unit)
}

// parseCPUList returns the number of CPUs in a list such as 0-3,8
// (Documentation/admin-guide/cputopology). It returns 0 for an empty list.
func parseCPUList(b []byte) (int, error) {
	line, err := parseSingleLine(b)
	if err != nil || len(line) == 0 {
		return 0, err
	}

	n := 0
	for part := range bytes.SplitSeq(line, []byte{','}) {
		first, last, isRange := bytes.Cut(part, []byte{'-'})
		if !isRange {
			last = first
		}

		lo, errLo := parseUint("CPU list", first)
		hi, errHi := parseUint("CPU list", last)
		if errLo != nil || errHi != nil || hi < lo || hi >= maxCPUs {
			return 0, invalidFieldError("CPU list", string(part), "a range of CPUs")
		}

		n += int(hi - lo + 1)
	}

	return n, nil
}

// maxCPUs is far above the NR_CPUS of any kernel.
const maxCPUs = 1 << 20

func parseSingleLine(b []byte) ([]byte, error) {
	if len(b) == 0 {
		return nil, errEmpty
	}

	line, rest, ok := bytes.Cut(b, []byte{'\n'})
	if !ok {
		return nil, errTruncated
	}
	if len(rest) > 0 {
		return nil, fmt.Errorf("more than one line: %q", rest)
	}

	return line, nil
}

func parsePositiveMicroseconds(field string, value []byte) (time.Duration, error) {
	d, err := parseDuration(field, value, time.Microsecond)
	if err == nil && d == 0 {
		err = invalidFieldError(field, string(value), "above 0")
	}
	return d, err
}

func parseDuration(field string, value []byte, unit time.Duration) (time.Duration, error) {
	n, err := parseUint(field, value)
	if err != nil {
		return 0, err
	}
	if n > math.MaxInt64/uint64(unit) {
		return 0, invalidFieldError(field, strconv.FormatUint(n, 10), "a duration of less than 292 years")
	}
	return time.Duration(n) * unit, nil
}

// parseUint is strconv.ParseUint for bytes. It does not allocate for a valid value.
func parseUint(field string, value []byte) (uint64, error) {
	n, err := strconv.ParseUint(string(value), 10, 64)
	switch {
	case errors.Is(err, strconv.ErrRange):
		return 0, invalidFieldError(field, string(value), "a 64-bit number")
	case err != nil:
		return 0, invalidFieldError(field, string(value), "a number")
	}
	return n, nil
}
