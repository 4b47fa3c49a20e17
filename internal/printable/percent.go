package printable

import "fmt"

// Percent formats a percentage. Only values below 10% get a decimal place.
func Percent(value float64) string {
	if value >= 0.05 && value < 9.95 { // Other values would round to 0.0% or 10.0%.
		return fmt.Sprintf("%.1f%%", value)
	}
	return fmt.Sprintf("%.0f%%", value)
}
