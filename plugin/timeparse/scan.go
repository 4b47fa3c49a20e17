package timeparse

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"
)

const monthName = `(JAN(?:UARY)?|FEB(?:RUARY)?|MAR(?:CH)?|APR(?:IL)?|MAY|JUNE?|JULY?|AUG(?:UST)?|SEP(?:T|TEMBER)?|OCT(?:OBER)?|NOV(?:EMBER)?|DEC(?:EMBER)?)\b\.?`

// The patterns match upper-case text.
var (
	// ignored matches the parts of a timestamp that are skipped: Go's monotonic clock reading, an
	// age such as "(5m)", and weekdays.
	ignored = regexp.MustCompile(`M=[+-][\d.]+|\((?:\d+[A-Z])+(?: AGO)?\)|\b(?:MON|TUES?|WED(?:NES)?|THU(?:RS)?|FRI|SAT(?:UR)?|SUN)(?:DAY)?\b|\bAT\b|@`)
	compact = regexp.MustCompile(`^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)`) // 20260301T140300Z

	yearFirst  = regexp.MustCompile(`\b(\d{4})[-/.](\d\d?)[-/.](\d\d?)[T_]?`)
	dayFirst   = regexp.MustCompile(`^[ ,]*(\d\d?)[ /-]` + monthName + `(?:[ /-](\d{4})\b:?)?`) // RFC 1123, access logs
	monthFirst = regexp.MustCompile(`\b` + monthName + ` (\d\d?)(?:,? (\d{4})\b|[, ])`)         // the date command, syslog
	klog       = regexp.MustCompile(`^[IWEF](\d\d)(\d\d) `)
	yearLast   = regexp.MustCompile(`\b(\d\d?)[-/.](\d\d?)[-/.](\d{4})\b`)
	loneYear   = regexp.MustCompile(`\b(\d{4})\b`)

	clock        = regexp.MustCompile(`\b(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?(?: ?([AP])\.?M\b\.?)?`)
	offset       = regexp.MustCompile(`(?:UTC|GMT)?([+-])(\d\d?)(?::?(\d\d))?\b`)
	abbreviation = regexp.MustCompile(`\b(Z|[A-Z]{2,5})\b`)
)

// scanner removes the parts of a timestamp from a text one by one. If the text is valid, only
// punctuation remains at the end.
type scanner struct {
	rest string
	fields
}

// takeMatch removes the first match of a pattern and returns its groups, or nil.
func (s *scanner) takeMatch(pattern *regexp.Regexp) []string {
	at := pattern.FindStringIndex(s.rest)
	if at == nil {
		return nil
	}
	groups := pattern.FindStringSubmatch(s.rest)[1:]
	s.rest = s.rest[:at[0]] + " " + s.rest[at[1]:]
	return groups
}

// scanFields splits a timestamp into its date, time of day and zone.
func scanFields(text string, local *time.Location) (fields, error) {
	text = ignored.ReplaceAllString(strings.ToUpper(text), " ")
	text = compact.ReplaceAllString(text, "$1-$2-$3 $4:$5:$6")
	s := scanner{rest: text}

	hasDate, err := s.takeDate()
	if err != nil {
		return fields{}, err
	}
	if !s.takeTimeOfDay() {
		return fields{}, ErrFormat
	}
	if err := s.takeOffsets(); err != nil {
		return fields{}, err
	}

	if hasDate && s.year == 0 {
		if m := s.takeMatch(loneYear); m != nil {
			s.year = parseDigits(m[0])
		}
	}

	zoneName := s.takeMatch(abbreviation)
	hasLeftovers := strings.Trim(s.rest, " ,()") != ""
	hasInvalidDate := hasDate && (s.day == 0 || s.month == 0)
	if hasLeftovers || hasInvalidDate {
		return fields{}, ErrFormat
	}
	if zoneName != nil && s.zone == nil {
		s.zone, err = namedZone(zoneName[0], local)
	}

	return s.fields, err
}

// takeDate removes the date from the text, and sets the day, the month and, if given, the year.
func (s *scanner) takeDate() (found bool, err error) {
	monthNumber := func(name string) int {
		// Each month takes four characters of the list.
		return strings.Index("JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC", name[:3])/4 + 1
	}

	if m := s.takeMatch(yearFirst); m != nil {
		s.year = parseDigits(m[0])
		s.month = parseDigits(m[1])
		s.day = parseDigits(m[2])
	} else if m := s.takeMatch(dayFirst); m != nil {
		s.day = parseDigits(m[0])
		s.month = monthNumber(m[1])
		s.year = parseDigits(m[2])
	} else if m := s.takeMatch(monthFirst); m != nil {
		s.month = monthNumber(m[0])
		s.day = parseDigits(m[1])
		s.year = parseDigits(m[2])
	} else if m := s.takeMatch(klog); m != nil {
		s.month = parseDigits(m[0])
		s.day = parseDigits(m[1])
	} else if m := s.takeMatch(yearLast); m != nil {
		// The day may come first or second. Only a number above 12 is certain to be the day.
		a := parseDigits(m[0])
		b := parseDigits(m[1])
		if a != b && max(a, b) <= 12 {
			return true, errors.New("the order of day and month is ambiguous; write the date as YYYY-MM-DD")
		}
		s.year = parseDigits(m[2])
		s.month = min(a, b)
		s.day = max(a, b)
	} else {
		return false, nil
	}

	return true, nil
}

// takeTimeOfDay removes a time such as 14:03 or 2:03 PM from the text, and stores it in 24-hour form.
func (s *scanner) takeTimeOfDay() (ok bool) {
	m := s.takeMatch(clock)
	if m == nil {
		return false
	}

	s.hour = parseDigits(m[0])
	s.minute = parseDigits(m[1])
	s.second = parseDigits(m[2])
	s.nanosecond = parseNanoseconds(m[3])
	if amOrPM := m[4]; amOrPM != "" {
		if s.hour < 1 || s.hour > 12 {
			return false
		}
		s.hour %= 12
		if amOrPM == "P" {
			s.hour += 12
		}
	}

	return s.hour < 24 && s.minute < 60 && s.second < 60
}

// takeOffsets reads the offset from UTC. The offset may appear twice, because Go prints it twice for
// zones that have no abbreviation.
func (s *scanner) takeOffsets() error {
	var previous int
	for m := s.takeMatch(offset); m != nil; m = s.takeMatch(offset) {
		hours := parseDigits(m[1])
		minutes := parseDigits(m[2])
		seconds := 3600*hours + 60*minutes
		if m[0] == "-" {
			seconds = -seconds
		}

		const maxOffsetHours = 14
		contradictsPrevious := s.zone != nil && seconds != previous
		if hours > maxOffsetHours || minutes > 59 || contradictsPrevious {
			return ErrFormat
		}

		previous = seconds
		s.zone = time.FixedZone(m[0]+m[1]+m[2], seconds)
	}

	return nil
}

// namedZone returns the time zone for an abbreviation. It accepts the abbreviations of the local
// time zone, and abbreviations that have only one common meaning.
func namedZone(name string, local *time.Location) (*time.Location, error) {
	// Go resolves an abbreviation with the rules of the location. Any recent year works here.
	localMidnight, err := time.ParseInLocation("2006-01 MST", "2026-01 "+name, local)
	if err == nil && localMidnight.Location() == local {
		utcMidnight := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
		return time.FixedZone(name, int(utcMidnight.Sub(localMidnight).Seconds())), nil
	}

	hours, ok := map[string]int{
		"Z":    0,
		"UTC":  0,
		"UT":   0,
		"GMT":  0,
		"WET":  0,
		"WEST": 1,
		"CET":  1,
		"CEST": 2,
		"EET":  2,
		"EEST": 3,
		"MSK":  3,
		"HKT":  8,
		"SGT":  8,
		"AWST": 8,
		"JST":  9,
		"KST":  9,
		"AEST": 10,
		"AEDT": 11,
		"NZST": 12,
		"NZDT": 13,
		"EDT":  -4,
		"EST":  -5,
		"CDT":  -5,
		"MDT":  -6,
		"MST":  -7,
		"PDT":  -7,
		"PST":  -8,
	}[name]
	if !ok {
		return nil, fmt.Errorf("the time zone %s is unknown or ambiguous; write an offset such as +0100 instead", name)
	}

	return time.FixedZone(name, 3600*hours), nil
}
