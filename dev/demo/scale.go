package main

import (
	"fmt"
	"regexp"
	"strconv"
	"time"

	"github.com/prometheus/common/model"
)

// scaleRules divides every duration in a rule file by factor, so that alerts in a demo fire in seconds
// instead of minutes. It changes ranges, `for` clauses, intervals, and the names and texts that
// contain a duration. It does not change thresholds. Each duration must be a whole number of
// seconds after the division.
func scaleRules(file []byte, factor int) ([]byte, error) {
	if factor < 1 {
		return nil, fmt.Errorf("scaling rules by %d: want a factor of at least 1", factor)
	}
	if factor == 1 {
		return file, nil // avoid reformatting durations, such as 7d to 1w
	}
	var fault error
	duration := regexp.MustCompile(`\b(rate|avg|max|increase|ratio_rate|ratio_limit_avg)?(\d+[smhd])\b`)
	out := duration.ReplaceAllFunc(file, func(match []byte) []byte {
		parts := duration.FindSubmatch(match)
		long, err := model.ParseDuration(string(parts[2]))
		short := time.Duration(long) / time.Duration(factor)
		if err == nil && short%time.Second != 0 {
			err = fmt.Errorf("%s / %d is not a whole number of seconds", parts[2], factor)
		}
		if err != nil && fault == nil {
			fault = fmt.Errorf("scaling rules: %w", err)
		}
		return append(append([]byte{}, parts[1]...), model.Duration(short).String()...)
	})
	// Some durations are plain numbers of seconds. They appear in an annotation, as the divisor of
	// an increase(), and as the age of an event.
	seconds := regexp.MustCompile(`(period_seconds: "|[smhd]\][)\s]+/ |time\(\) - )(\d+)\b`)
	out = seconds.ReplaceAllFunc(out, func(match []byte) []byte {
		parts := seconds.FindSubmatch(match)
		n, err := strconv.Atoi(string(parts[2]))
		if err != nil && fault == nil {
			fault = fmt.Errorf("scaling a number of seconds: %w", err)
		}
		return fmt.Appendf(nil, "%s%d", parts[1], n/factor)
	})
	if fault != nil {
		return nil, fault
	}
	return out, nil
}
