// Package timeparse parses past times in the formats that people paste from alerts, logs and
// terminals. It rejects an ambiguous time, such as 01/02/2026 or 14:03 IST, instead of guessing.
package timeparse

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/xhit/go-str2duration/v2"
)

var (
	// ErrFormat is returned for a text that is not a time.
	ErrFormat = errors.New("not a known time format")
	// ErrFuture is returned for a time in the future.
	ErrFuture = errors.New("the time is in the future")
)

var unixTime = regexp.MustCompile(`^(\d{10})(?:\.(\d{1,9})|(\d{3}|\d{6}|\d{9}))?$`)

// Range parses a time that must not be in the future, or "START to END". The end is zero for a single
// time. The location of now applies if the text has no zone. If the date or the year is missing, the
// result is the latest matching time that is not in the future.
func Range(text string, now time.Time) (start, end time.Time, err error) {
	text = strings.Trim(strings.Join(strings.Fields(text), " "), "\"'`[]:,. ")
	if first, last, ok := strings.Cut(text, " to "); ok {
		start, end, err = parseRange(first, last, now)
	} else {
		start, err = parseTime(text, now)
	}

	if err == nil && start.After(now) {
		err = ErrFuture
	}

	return start, end, err
}

// parseTime reads a Unix time, an age such as "5m ago", or a timestamp.
func parseTime(text string, now time.Time) (time.Time, error) {
	if m := unixTime.FindStringSubmatch(text); m != nil {
		// At most one of m[2] and m[3] is set. They hold the fraction of a second, with or without a point
		// before it.
		return time.Unix(int64(parseDigits(m[1])), int64(parseNanoseconds(m[2]+m[3]))), nil
	}

	if age, ok := strings.CutSuffix(text, " ago"); ok {
		d, err := str2duration.ParseDuration(age)
		if err != nil {
			return time.Time{}, ErrFormat
		}
		return now.Add(-d), nil
	}

	f, err := scanFields(text, now.Location())
	if err != nil {
		return time.Time{}, err
	}

	return f.latestMatch(now)
}

func parseRange(first, last string, now time.Time) (start, end time.Time, err error) {
	from, err := scanFields(first, now.Location())
	if err != nil {
		return start, end, err
	}

	to, err := scanFields(last, now.Location())
	if err != nil {
		return start, end, err
	}

	// If only the start or only the end has a zone, that zone applies to both.
	if from.zone == nil {
		from.zone = to.zone
	} else if to.zone == nil {
		to.zone = from.zone
	}

	start, err = from.latestMatch(now)
	if err != nil {
		return start, end, err
	}

	if to.day == 0 { // the end has no date
		end, err = to.nextMatch(start, now.Location())
	} else {
		// If the end has no year, choose the year that puts it within six months of the start.
		end, err = to.latestMatch(start.AddDate(0, 6, 0).In(now.Location()))
	}

	if err == nil && !end.After(start) {
		err = errors.New("the range does not end after its start")
	}

	return start, end, err
}

// fields holds the parts of a time. The year, month and day are 0 if they were not given.
type fields struct {
	year, month, day                 int
	hour, minute, second, nanosecond int
	zone                             *time.Location // nil if it was not given
}

// instantsOn returns the instants at which the clock shows f's time of day on the given date, in
// chronological order. There is no such instant if the date does not exist, or if daylight saving
// time skips the hour. There are two instants if daylight saving time repeats the hour.
func (f fields) instantsOn(year int, month time.Month, day int, zone *time.Location) (all []time.Time) {
	wall := time.Date(year, month, day, f.hour, f.minute, f.second, f.nanosecond, time.UTC)
	if wall.Day() != day || wall.Month() != month {
		return nil
	}

	// Try the zone's offsets of the day before and of the day after.
	for _, near := range []time.Duration{-24 * time.Hour, 24 * time.Hour} {
		_, offset := wall.Add(near).In(zone).Zone()
		at := wall.Add(-time.Duration(offset) * time.Second).In(zone)
		_, actualOffset := at.Zone()
		isDuplicate := len(all) > 0 && all[0].Equal(at)
		if actualOffset == offset && !isDuplicate {
			all = append(all, at)
		}
	}

	return all
}

func (f fields) zoneOr(fallback *time.Location) *time.Location {
	if f.zone == nil {
		return fallback
	}
	return f.zone
}

// latestMatch returns the latest time that matches f and is not in the future. The exception is that a
// time with an explicit year may be in the future.
func (f fields) latestMatch(now time.Time) (time.Time, error) {
	zone := f.zoneOr(now.Location())
	now = now.In(zone)
	if f.year != 0 {
		return onlyCandidate(f.instantsOn(f.year, time.Month(f.month), f.day, zone), now)
	}

	// Go back day by day, or year by year if the text has a day and a month.
	for back := range 9 { // leap days can be eight years apart
		year, month, day := time.Date(now.Year(), now.Month(), now.Day()-back, 0, 0, 0, 0, time.UTC).Date()
		if f.day != 0 {
			year = now.Year() - back
			month = time.Month(f.month)
			day = f.day
		}

		all := f.instantsOn(year, month, day, zone)
		for i := len(all) - 1; i >= 0; i-- {
			if !all[i].After(now) {
				return all[i], nil
			}
		}
	}

	return onlyCandidate(nil, now) // fails with "no such time"
}

// nextMatch returns the first time that matches f and is after the given start time.
func (f fields) nextMatch(start time.Time, local *time.Location) (time.Time, error) {
	start = start.In(f.zoneOr(local))
	for ahead := range 3 { // the time may be over on the first day, and skipped by daylight saving time on the second
		year, month, day := time.Date(start.Year(), start.Month(), start.Day()+ahead, 0, 0, 0, 0, time.UTC).Date()
		for _, at := range f.instantsOn(year, month, day, start.Location()) {
			if at.After(start) {
				return at, nil
			}
		}
	}

	return onlyCandidate(nil, start) // fails with "no such time"
}

// onlyCandidate returns the single candidate that the user could mean. It fails if there is no
// candidate, or if two candidates are in the past.
func onlyCandidate(all []time.Time, now time.Time) (time.Time, error) {
	switch {
	case len(all) == 0:
		return time.Time{}, fmt.Errorf("there is no such time in the time zone %s", now.Location())
	case len(all) > 1 && !all[1].After(now):
		return time.Time{}, fmt.Errorf("the time occurred twice because daylight saving time ended; add %s or %s", all[0].Format("-0700"), all[1].Format("-0700"))
	}
	return all[0], nil
}

// parseDigits converts digits that a regular expression matched. An empty group is 0.
func parseDigits(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

// parseNanoseconds converts the digits after a decimal point. For example, "25" is 250,000,000 ns.
func parseNanoseconds(fraction string) int { return parseDigits((fraction + "000000000")[:9]) }
