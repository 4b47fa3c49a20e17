package printable

import "fmt"

// Percent formats a percentage. Only values below 10% get a decimal place.
func Percent(value float64) string {
	if value > 0 && value < 9.95 { // Higher values would round to 10.0%.
		return fmt.Sprintf("%.1f%%", value)
	}
	return fmt.Sprintf("%.0f%%", value)
}
