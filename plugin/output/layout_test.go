package output

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestWorstRowsStayOnTheScreen(t *testing.T) {
	row := strings.Repeat("x", 100) + "\n"
	for name, c := range map[string]struct {
		printer    Printer
		rows, kept int
	}{
		"a pipe":           {Printer{}, 300, 300},
		"the wide format":  {Printer{Width: 120, Height: 24, Format: Wide}, 300, 300},
		"an exact fit":     {Printer{Width: 100, Height: 24}, 18, 18},
		"one row too many": {Printer{Width: 100, Height: 24}, 19, 17},
		"many rows":        {Printer{Width: 120, Height: 24}, 300, 17},
		"wrapped rows":     {Printer{Width: 80, Height: 24}, 300, 8},
		"a tiny terminal":  {Printer{Width: 120, Height: 3}, 300, minRows},
	} {
		table := c.printer.fitTable("HEADER\n"+strings.Repeat(row, c.rows), "two\nlines\n")
		assert.Equal(t, c.kept, strings.Count(table, row), name)
		assert.Equal(t, c.kept < c.rows, strings.Contains(table, "To see all rows"), name)
	}
}
