package view

import (
	"fmt"
	"math"
	"strings"
	"time"
)

// The chart's size is in SVG user units. The style sheet sets the size on the screen.
const (
	chartWidth  = 240.0
	chartHeight = 56.0
)

// chart holds the SVG paths that show a container's last minute. An empty path means that the value
// was not measured.
type chart struct {
	Used      string  // the line that shows the measured usage, in cores
	Area      string  // the area below that line
	Reported  string  // the line that shows the reported usage, in cores
	Throttled string  // one bar per sample, as high as the share of throttled periods
	Limit     string  // y coordinate of the CPU limit; empty if there is no limit
	Top       float64 // the value at the top edge, in cores
	Peak      *float64
	Label     string // for screen readers
}

// clockTimes returns the labels of the left edge, the middle and the right edge of a time axis.
func clockTimes(end time.Time, span time.Duration) []string {
	return []string{end.Add(-span).Format(time.TimeOnly), end.Add(-span / 2).Format(time.TimeOnly), end.Format(time.TimeOnly + " MST")}
}

// drawChart builds a chart of the minute before now. limit may be nil.
func drawChart(points []point, limit *float64, now time.Time) chart {
	var c chart
	if limit != nil {
		c.Top = *limit
	}

	// c.Top is the top of the y axis, in cores. It must cover the limit and both lines.
	for _, p := range points {
		c.Top = max(c.Top, zeroIfNaN(p.usedCores), zeroIfNaN(p.reportedCores))
		if !math.IsNaN(p.usedCores) && (c.Peak == nil || p.usedCores > *c.Peak) {
			c.Peak = &p.usedCores
		}
	}
	if c.Top <= 0 {
		c.Top = 0.01 // an idle container's line lies at the bottom
	}
	c.Top *= 1.08 // leave room above the highest line

	// In SVG, y grows downward. x is the middle of a point's interval.
	y := func(cores float64) float64 { return chartHeight * (1 - cores/c.Top) }
	xAt := func(t time.Time) float64 {
		return chartWidth * min(max(1-now.Sub(t).Seconds()/trailLength.Seconds(), 0), 1)
	}
	left := func(p point) float64 { return xAt(time.Unix(0, p.unixNano).Add(-p.length)) }
	right := func(p point) float64 { return xAt(time.Unix(0, p.unixNano)) }
	x := func(i int) float64 { return (left(points[i]) + right(points[i])) / 2 }

	c.Used, c.Area = drawLine(points, x, func(p point) float64 { return y(p.usedCores) })
	c.Reported, _ = drawLine(points, x, func(p point) float64 { return y(p.reportedCores) })

	var bars strings.Builder
	var throttledWidth float64
	for _, p := range points {
		if p.throttledShare > 0 {
			drawBar(&bars, left(p), right(p), p.throttledShare)
			throttledWidth += right(p) - left(p)
		}
	}
	c.Throttled = bars.String()
	if limit != nil {
		c.Limit = fmt.Sprintf("%.1f", y(*limit))
	}

	c.Label = "no CPU usage measured yet"
	if c.Peak != nil {
		c.Label = fmt.Sprintf("last minute: at most %s used, throttled in %.0f seconds", FormatCPU(c.Peak), trailLength.Seconds()*throttledWidth/chartWidth)
	}

	return c
}

// drawBar appends a bar to an SVG path. A share of 1 fills the height of the chart.
func drawBar(path *strings.Builder, left, right, share float64) {
	top := chartHeight * (1 - min(1, share))
	// Start at the bottom left (M), go up (V), right (H) and down (V), and close the shape (Z).
	fmt.Fprintf(path, "M%.1f %.0fV%.1fH%.1fV%.0fZ", left, chartHeight, top, right, chartHeight)
}

// drawLine returns an SVG path through the points, with a gap wherever y returns NaN. The second result
// is the same path, closed along the bottom edge.
func drawLine(points []point, x func(int) float64, y func(point) float64) (path, area string) {
	var linePath, areaPath strings.Builder
	segmentStart := -1 // index of the first point since the last gap; -1 within a gap
	endSegment := func(i int) {
		if segmentStart >= 0 { // go down to the bottom edge, back to the start, and close the area
			fmt.Fprintf(&areaPath, "L%.1f %.1fL%.1f %.1fZ", x(i-1), chartHeight, x(segmentStart), chartHeight)
		}
		segmentStart = -1
	}

	for i, p := range points {
		if math.IsNaN(y(p)) {
			endSegment(i)
			continue
		}

		command := 'L' // L draws a line to the point; M moves there without drawing
		if segmentStart < 0 {
			command = 'M'
			segmentStart = i
		}

		fmt.Fprintf(&linePath, "%c%.1f %.1f", command, x(i), y(p))
		fmt.Fprintf(&areaPath, "%c%.1f %.1f", command, x(i), y(p))
	}

	endSegment(len(points))
	return linePath.String(), areaPath.String()
}

func zeroIfNaN(f float64) float64 {
	if math.IsNaN(f) {
		return 0
	}
	return f
}
