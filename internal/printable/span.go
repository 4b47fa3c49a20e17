package printable

import (
	"fmt"
	"math"
)

const hourSeconds = 3600

// Span describes the length of a window, such as "7 minutes".
func Span(seconds float64) string {
	switch {
	case seconds == hourSeconds:
		return "one hour"
	case seconds < 120:
		return Count(int(math.RoundToEven(seconds)), "second")
	}
	return fmt.Sprintf("%.0f minutes", seconds/60)
}

// LastSpan describes a window that ends now, such as "the last 7 minutes".
func LastSpan(seconds float64) string {
	if seconds == hourSeconds {
		return "the last hour"
	}
	return "the last " + Span(seconds)
}
