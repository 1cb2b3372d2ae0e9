package main

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"regent.local/regent/cmd/benchkit"
)

// outcome is a workload with the results of each system, in the order of the rounds.
type outcome struct {
	workload
	results map[string][]*benchkit.Result
}

// values returns a system's figure in each round.
func (o outcome) values(f figure, system string) (values []float64) {
	for _, r := range o.results[system] {
		values = append(values, f.read(r))
	}
	return values
}

// ratio is the median of the ratios of each round, or the ratio of the medians if a system missed some rounds.
func ratio(ours, theirs []float64) float64 {
	if len(ours) != len(theirs) {
		return median(ours) / median(theirs)
	}
	ratios := make([]float64, len(ours))
	for i := range ours {
		ratios[i] = ours[i] / theirs[i]
	}
	return median(ratios)
}

func median(values []float64) float64 {
	v := slices.Sorted(slices.Values(values))
	return (v[(len(v)-1)/2] + v[len(v)/2]) / 2
}

func printReport(out io.Writer, outcomes []outcome) {
	w := tabwriter.NewWriter(out, 0, 8, 2, ' ', 0)
	fmt.Fprintln(w, "\nRow\tWorkload\tUnit\tRegent\tCompared with\t\tRatio\tTarget\t")
	for _, o := range outcomes {
		label := o.name + "\t" + o.title
		for _, r := range o.rows {
			ours := r.figure.unit + "\t" + medianText(o.values(r.figure, current))
			for _, line := range o.comparisonLines(r) {
				fmt.Fprintf(w, "%s\t%s\t%s\n", label, ours, line)
				label, ours = "\t", "\t"
			}
		}
	}
	_ = w.Flush()

	header := "\nCPU µs per message\tSystem\tPostgreSQL\tServer\tClient\n"
	for _, o := range outcomes {
		label := o.name
		for _, r := range o.runs {
			if results := o.results[r.system]; len(results) > 0 && movesMessages(results[0]) {
				fmt.Fprintf(w, "%s%s\t%s\t%s\n", header, label, r.system, strings.Join(cpuColumns(results), "\t"))
				header, label = "", ""
			}
		}
	}
	_ = w.Flush()
}

func movesMessages(r *benchkit.Result) bool {
	return r.ClientCPUus != nil && slices.Contains([]string{"push", "take", "drain", "e2e", "mixed"}, r.Op)
}

// comparisonLines returns the last five columns for each comparison of a row, and at least one line.
func (o outcome) comparisonLines(r row) (lines []string) {
	ours := o.values(r.figure, current)
	for _, c := range r.comparisons {
		theirs := o.values(r.figure, c.system)
		switch {
		case c.system == absolute && len(ours) > 0:
			lines = append(lines, "\t\t\t"+verdict(median(ours), c.target, r.figure.lowerIsBetter))
		case len(theirs) > 0 && len(ours) > 0 && (c.target > 0 || median(theirs) > 0):
			value, judgment := ratio(ours, theirs), "\t"
			if c.target > 0 {
				judgment = verdict(value, c.target, r.figure.lowerIsBetter)
			}
			lines = append(lines, fmt.Sprintf("%s\t%s\t%.2f\t%s", c.system, medianText(theirs), value, judgment))
		case len(theirs) > 0:
			lines = append(lines, fmt.Sprintf("%s\t%s\t\t\t", c.system, medianText(theirs)))
		}
	}
	if len(lines) == 0 {
		return []string{"\t\t\t\t"}
	}
	return lines
}

// verdict returns two columns: the target, and whether the value meets it.
func verdict(value, target float64, lowerIsBetter bool) string {
	sign, met := ">=", value >= target
	if lowerIsBetter {
		sign, met = "<=", value <= target
	}
	if met {
		return fmt.Sprintf("%s %.4g\tmet", sign, target)
	}
	return fmt.Sprintf("%s %.4g\tMISSED", sign, target)
}

// cpuColumns returns the median CPU time per message of PostgreSQL, the server and the client.
func cpuColumns(results []*benchkit.Result) []string {
	var values [3][]float64
	for _, r := range results {
		for i, micros := range []*float64{r.PostgresCPUus, r.ServerCPUus, r.ClientCPUus} {
			if micros != nil {
				values[i] = append(values[i], *micros)
			}
		}
	}
	return []string{medianText(values[0]), medianText(values[1]), medianText(values[2])}
}

// summary describes one run in the progress output.
func summary(r *benchkit.Result) string {
	if r.Instructions != nil {
		return fmt.Sprintf("counted %d functions", len(r.Instructions))
	}
	if r.Counts != nil {
		return "counted"
	}
	text := fmt.Sprintf("%s/s for %.2f s", number(r.MessagesPerS), r.Seconds)
	if r.P50ms > 0 {
		text += fmt.Sprintf(", median %s ms, p99 %s ms", number(r.P50ms), number(r.P99ms))
	}
	for _, rate := range r.MissedRates {
		text += fmt.Sprintf(", cannot keep up with %d/s", rate)
	}
	cpu := cpuColumns([]*benchkit.Result{r})
	return fmt.Sprintf("%s, CPU µs: PostgreSQL %s, server %s, client %s", text, cpu[0], cpu[1], cpu[2])
}

func medianText(values []float64) string {
	if len(values) == 0 {
		return "-"
	}
	return number(median(values))
}

// number formats a value with thousands separators, and with decimals only below 100. An infinite one is from
// figure.at.
func number(v float64) string {
	if math.IsInf(v, 1) {
		return "cannot keep up"
	}
	if v < 100 {
		return strconv.FormatFloat(v, 'g', 3, 64)
	}
	text := strconv.FormatFloat(v, 'f', 0, 64)
	for at := len(text) - 3; at > 0; at -= 3 {
		text = text[:at] + "," + text[at:]
	}
	return text
}
