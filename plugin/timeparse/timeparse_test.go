package timeparse

import (
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func in(t testing.TB, zone, instant string) time.Time {
	t.Helper()
	location, err := time.LoadLocation(zone)
	require.NoError(t, err)
	at, err := time.Parse(time.RFC3339, instant)
	require.NoError(t, err)
	return at.In(location)
}

func TestPastedForms(t *testing.T) {
	now := in(t, "Europe/Berlin", "2026-03-21T13:10:00Z")
	for _, text := range []string{
		"14:03", " 14:03:00 ", "2:03 PM", "2:03:00\u202fpm", "13:03 UTC", "13:03Z", "14:03 CET", "9:03 EDT", "14:03 GMT+1", "18:33 +05:30",
		"2026-03-21 14:03", "2026-03-21T14:03:00", "2026-03-21t13:03z", "2026-03-21T13:03:00+0000", "2026-03-21T08:03:00-05:00", "2026-03-21 14:03:00+01",
		"2026-03-21 13:03:00.000 +0000 UTC", "2026-03-21 14:03:00.5 +0100 CET m=+12.345", "2026-03-21 16:03:00 +0300 +03", "2026-03-21 14:03:00,123",
		"2026/03/21 14:03:00", "20260321T130300Z", `"2026-03-21T13:03:00.123456789Z",`, "[21/Mar/2026:13:03:00 +0000]",
		"Sat, 21 Mar 2026 14:03:00 +0100", "Sat Mar 21 13:03:00 UTC 2026", "Sat 21 Mar 2026 02:03:00 PM CET", "Mar 21 14:03:00", "March 21, 2026 at 2:03 PM",
		"Mar 21, 2026 @ 14:03:00.123", "I0321 14:03:00.123456", "21.03.2026, 14:03", "3/21/2026, 2:03:00 PM", "1774098180", "1774098180.25", "1774098180000", "1774098180000000000", "7m ago",
		// These are the formats that kernel-gossip itself prints.
		"2026-03-21 14:03 +0100", "2026-03-21 14:03 +0100 (7m)", "2026-03-21 14:03 +0100:", "14:03:00 CET (+0100)", "21 March 2026, 13:03:00 UTC", "13:03:00 UTC.",
	} {
		at, _, err := Range(text, now)
		if assert.NoError(t, err, text) {
			assert.Equal(t, "2026-03-21T13:03:00Z", at.UTC().Format(time.RFC3339), text)
		}
	}
}

func TestRejectedForms(t *testing.T) {
	now := in(t, "Europe/Berlin", "2026-11-01T13:10:00Z")
	for text, problem := range map[string]string{
		"": "format", "noon": "format", "2026-03-01": "format", "25:00": "format", "14:60": "format", "13:00 PM": "format", "14:03 yesterday": "format",
		"14:03 +0100 +0200": "format", "2026-03-00 14:03": "format", "12345": "format", "soon ago": "format",
		"01/02/2026 14:03": "ambiguous", "14:03 IST": "ambiguous", "14:03 CST": "ambiguous",
		"2026-11-02 14:03": "future", "2026-02-30 14:03": "no such time", "2026-13-01 14:03": "no such time", "2026-03-29 02:30": "no such time",
		"2026-10-25 02:30": "add +0200 or +0100", "2026-03-01 14:03 to 2026-03-01 14:00": "does not end after",
	} {
		_, _, err := Range(text, now)
		assert.ErrorContains(t, err, problem, text)
	}
}

func TestIncompleteTimesAreTheLatestThatHavePassed(t *testing.T) {
	for _, c := range []struct{ zone, now, text, want string }{
		{"Europe/Berlin", "2026-10-25T00:40:00Z", "02:30", "2026-10-25T00:30:00Z"},
		{"Europe/Berlin", "2026-10-25T00:40:00Z", "2026-10-25 02:30", "2026-10-25T00:30:00Z"},
		{"Europe/Berlin", "2026-10-25T01:10:00Z", "02:50", "2026-10-25T00:50:00Z"},
		{"Europe/Berlin", "2026-10-25T01:40:00Z", "02:30", "2026-10-25T01:30:00Z"},
		{"Europe/Berlin", "2026-10-25T01:40:00Z", "02:30 CEST", "2026-10-25T00:30:00Z"},
		{"Europe/Berlin", "2026-03-29T01:10:00Z", "02:30", "2026-03-28T01:30:00Z"},
		{"Asia/Kolkata", "2026-03-01T12:00:00Z", "14:03 IST", "2026-03-01T08:33:00Z"},
		{"Asia/Tokyo", "2026-03-01T23:10:00Z", "23:05 UTC", "2026-03-01T23:05:00Z"},
		{"UTC", "2027-01-01T00:05:00Z", "Dec 31 23:59:00", "2026-12-31T23:59:00Z"},
		{"UTC", "2028-03-01T00:05:00Z", "E0229 23:59:00.1", "2028-02-29T23:59:00Z"},
	} {
		at, _, err := Range(c.text, in(t, c.zone, c.now))
		require.NoError(t, err, c)
		assert.Equal(t, c.want, at.UTC().Format(time.RFC3339), c)
	}
}

// If a time from ten minutes ago is printed, the text parses back to the same instant. The test
// covers every day of a leap year, and the hours around every change of daylight saving time.
func TestEveryDayOfTheYear(t *testing.T) {
	for _, zone := range []string{"Europe/London", "America/Santiago", "Australia/Lord_Howe"} {
		for at := in(t, zone, "2027-12-31T23:55:00Z"); at.Year() < 2029; {
			for _, layout := range []string{"15:04", "15:04:05 MST", "2006-01-02 15:04 -0700", time.Stamp, time.UnixDate} {
				got, _, err := Range(at.Format(layout), at.Add(10*time.Minute))
				if err != nil || !got.Equal(at) {
					require.Failf(t, "wrong time", "%q in %s is %s (%v), want %s", at.Format(layout), zone, got, err, at)
				}
			}
			if _, change := at.ZoneBounds(); change.Sub(at) < 24*time.Hour || at.Add(-3*time.Hour).IsDST() != at.IsDST() {
				at = at.Add(10 * time.Minute)
			} else {
				at = at.Add(23 * time.Hour)
			}
		}
	}
}

func TestRanges(t *testing.T) {
	now := in(t, "America/New_York", "2026-11-01T13:10:00Z")
	for text, want := range map[string][2]string{
		"2026-03-01 14:03:00 to 14:03:20 CET (+0100)":              {"2026-03-01T13:03:00Z", "2026-03-01T13:03:20Z"},
		"2026-03-01 23:59:00 to 00:01:00 UTC (+0000)":              {"2026-03-01T23:59:00Z", "2026-03-02T00:01:00Z"},
		"2026-10-25 02:59:00 CEST (+0200) to 02:01:00 CET (+0100)": {"2026-10-25T00:59:00Z", "2026-10-25T01:01:00Z"},
		"2026-03-01 14:03:00 to 2026-03-03 14:03:00":               {"2026-03-01T19:03:00Z", "2026-03-03T19:03:00Z"},
		"08:00 to 08:05": {"2026-11-01T13:00:00Z", "2026-11-01T13:05:00Z"},
	} {
		start, end, err := Range(text, now)
		require.NoError(t, err, text)
		assert.Equal(t, want, [2]string{start.UTC().Format(time.RFC3339), end.UTC().Format(time.RFC3339)}, text)
	}
}

func FuzzRange(f *testing.F) {
	for _, seed := range []string{"14:03", "2026-03-01 14:03:00 to 14:03:20 CET (+0100)", "Sat Mar 21 13:03:00 UTC 2026", "1774098180", "7m ago"} {
		f.Add(seed)
	}
	now := in(f, "Europe/Berlin", "2026-10-25T01:40:00Z")
	f.Fuzz(func(t *testing.T, text string) {
		if start, end, err := Range(text, now); err == nil {
			assert.False(t, start.After(now))
			assert.True(t, end.IsZero() || end.After(start))
		}
	})
}
