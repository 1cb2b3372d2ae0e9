package ui

import (
	"context"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"
)

// Chart is a Node that draws up to three lines over time, with their values in a table.
type Chart struct {
	Title    string
	From, To time.Time
	Series   []string
	Duration bool // the values are seconds
	Failures bool // drawn in the colors of problems

	points []point
}

type point struct {
	at     time.Time
	values []float64
}

// Add appends one value for each series. Times must ascend.
func (c *Chart) Add(at time.Time, values ...float64) { c.points = append(c.points, point{at, values}) }

// The size of the SVG view box. The stylesheet stretches it to the available space.
const chartWidth, chartHeight = 1000, 200

// Render implements Node.
func (c Chart) Render(ctx context.Context, w io.Writer) error { return c.html(c.top()).Render(ctx, w) }

// top returns the end of the vertical axis: a round number whose half is round too.
func (c Chart) top() float64 {
	highest := 0.0
	for _, point := range c.points {
		highest = max(highest, slices.Max(point.values))
	}
	if highest == 0 {
		return 2
	}
	unit := math.Pow(10, math.Floor(math.Log10(highest)))
	for _, larger := range []float64{60, 3600, 86400} {
		if c.Duration && highest > larger {
			unit = larger
		}
	}
	return math.Ceil(highest/unit/2) * unit * 2
}

func (c Chart) x(at time.Time) int {
	return min(max(int(chartWidth*at.Sub(c.From).Seconds()/c.To.Sub(c.From).Seconds()), 0), chartWidth)
}

// paths returns the SVG paths of a series and of the area below it. A long time without
// values interrupts both.
func (c Chart) paths(series int, top float64) (line, area string) {
	var run []string
	gap := max(c.To.Sub(c.From)/20, 90*time.Second)
	for i, point := range c.points {
		run = append(run, fmt.Sprintf("%d,%.1f", c.x(point.at), chartHeight*(1-point.values[series]/top)))
		if i+1 == len(c.points) || c.points[i+1].at.Sub(point.at) > gap {
			path := "M" + strings.Join(run, " ")
			line += path + "h0" // makes a single point visible
			area += fmt.Sprintf("%sV%dH%dZ", path, chartHeight, c.x(c.points[i+1-len(run)].at))
			run = nil
		}
	}
	return line, area
}

func (c Chart) format(value float64) string {
	if c.Duration {
		return FormatSeconds(value)
	}
	return FormatNumber(value)
}

// tick returns the label at a fraction of the time axis.
func (c Chart) tick(fraction float64) string {
	span, layout := c.To.Sub(c.From), "15:04"
	if span >= 24*time.Hour {
		layout = "Jan 2 15:04"
	} else if span < 5*time.Minute {
		layout = time.TimeOnly
	}
	return c.From.Add(time.Duration(fraction * float64(span))).UTC().Format(layout)
}

func (c Chart) tooltip(point point) string {
	var text strings.Builder
	text.WriteString(UTC(point.at))
	for i, name := range c.Series {
		text.WriteString("\n" + name + ": " + c.format(point.values[i]))
	}
	return text.String()
}

func (c Chart) table() Node {
	columns := []Column{Col("Time")}
	for _, name := range c.Series {
		columns = append(columns, Num(name))
	}
	table := NewTable(c.Title, columns...)
	for _, point := range slices.Backward(c.points) {
		cells := []Node{Text(UTC(point.at))}
		for _, value := range point.values {
			cells = append(cells, Text(c.format(value)))
		}
		table.Add(point.at.String(), cells...)
	}
	return table
}
