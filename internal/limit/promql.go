package limit

import (
	"fmt"
	"strconv"
	"strings"
)

// WithMarginPromQL returns a PromQL expression that applies [WithMargin] to each series of a
// selector. The first three alternatives correspond to the three ranges of [Round]. The last
// alternative is [WholeCores].
func WithMarginPromQL(needed string) string {
	rounded := func(stepsPerCore float64) string {
		return fmt.Sprintf("ceil(%s * %s - %s) / %s",
			formatConstant((1+Margin)*stepsPerCore), needed, formatConstant(roundingSlack), formatConstant(stepsPerCore))
	}

	whole := fmt.Sprintf("clamp_min(ceil(%s - %s), 1)", needed, formatConstant(HelperCores))
	// A comparison drops the series outside its range, and "or" takes the first alternative that remains.
	// The steps are 10m, 50m and 100m.
	return strings.Join([]string{
		rounded(100) + " <= 0.1",
		rounded(20) + " < 1",
		rounded(10) + " < " + whole,
		whole,
	}, "\n  or\n")
}

// TooLowPromQL returns a PromQL expression with the threshold that [TooLow] applies to a new
// finding.
func TooLowPromQL(current, recommended string) string {
	return fmt.Sprintf("%s > %s * %s + %s", recommended, formatConstant(TooLowFactor), current, formatConstant(epsilon))
}

// TooHighPromQL returns a PromQL expression with the threshold that [TooHigh] applies to a new
// finding.
func TooHighPromQL(current, recommended string) string {
	return fmt.Sprintf("%s < (%s - %s) / %s", recommended, current, formatConstant(epsilon), formatConstant(TooHighFactor))
}

// formatConstant formats a constant with float32 precision, which hides the rounding errors of
// multiplication.
func formatConstant(v float64) string { return strconv.FormatFloat(v, 'f', -1, 32) }
