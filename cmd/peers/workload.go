package main

import (
	"fmt"
	"math"
	"slices"

	"regent.local/regent/cmd/benchkit"
)

// Names of systems that have a meaning to the suite.
const (
	current  = "regent"
	released = "released"
	// absolute marks a target for the figure itself.
	absolute = ""
)

// noRegression is the target over the released version.
const noRegression = 0.9

// workload is one task for several systems, and the rows of the table that compare them.
type workload struct {
	name  string // selects it
	title string
	runs  []run
	rows  []row
	// rounds, unless 0, replaces the suite's default. It is 1 where the set-up is slow.
	rounds int
}

// run is how one system does a workload.
type run struct {
	system string
	// command is a command line of peers.
	command string
	// once is set for a system that is mainly listed for reference. It runs only in the first round, to save time.
	once bool
}

// row compares one of Regent's figures with those of other systems.
type row struct {
	figure      figure
	comparisons []comparison
}

// comparison is a target for Regent's figure divided by another system's, where 0 is none, or for the figure
// itself.
type comparison struct {
	system string
	target float64
}

// newWorkload runs a command with the current and the released version.
func newWorkload(name, title, command string) workload {
	return workload{name: name, title: title, runs: []run{{system: current, command: command}, {system: released, command: command}}}
}

// beside adds another system.
func (w workload) beside(system, command string) workload {
	w.runs = append(slices.Clone(w.runs), run{system: system, command: command})
	return w
}

// once makes the systems run only in the first round.
func (w workload) once(systems ...string) workload {
	w.runs = slices.Clone(w.runs)
	for i, r := range w.runs {
		w.runs[i].once = r.once || slices.Contains(systems, r.system)
	}
	return w
}

func (w workload) inRounds(n int) workload {
	w.rounds = n
	return w
}

// row adds a row with exactly these comparisons.
func (w workload) row(f figure, comparisons ...comparison) workload {
	w.rows = append(slices.Clone(w.rows), row{f, comparisons})
	return w
}

// guardedRow adds a row that, besides the comparisons, must not fall behind the released version.
func (w workload) guardedRow(f figure, comparisons ...comparison) workload {
	target := noRegression
	if f.lowerIsBetter {
		target = 1 / target
	}
	return w.row(f, append([]comparison{{released, target}}, comparisons...)...)
}

// figure is one number of a result.
type figure struct {
	unit          string
	lowerIsBetter bool
	read          func(*benchkit.Result) float64
}

// in returns the figure with another unit.
func (f figure) in(unit string) figure {
	f.unit = unit
	return f
}

// at returns a cost or a delay that is infinite for a system that has not kept up with a rate.
func (f figure) at(rate int) figure {
	return figure{fmt.Sprintf("%s at %d/s", f.unit, rate), f.lowerIsBetter, func(r *benchkit.Result) float64 {
		if slices.Contains(r.MissedRates, rate) {
			return math.Inf(1)
		}
		return f.read(r)
	}}
}

// counted returns the figure of a result's count, of which less is better.
func counted(name string) figure {
	return figure{name, true, func(r *benchkit.Result) float64 { return r.Counts[name] }}
}

var (
	rate = figure{"messages/s", false, func(r *benchkit.Result) float64 { return r.MessagesPerS }}
	p50  = figure{"median ms", true, func(r *benchkit.Result) float64 { return r.P50ms }}
	p99  = figure{"p99 ms", true, func(r *benchkit.Result) float64 { return r.P99ms }}
	// cost is the CPU time of PostgreSQL and the server.
	cost = figure{"CPU µs/message", true, func(r *benchkit.Result) float64 { return orZero(r.PostgresCPUus) + orZero(r.ServerCPUus) }}
	// totalCost also includes the application.
	totalCost = figure{"CPU µs/job", true, func(r *benchkit.Result) float64 { return cost.read(r) + orZero(r.ClientCPUus) }}
)

func orZero(v *float64) float64 {
	if v == nil {
		return 0
	}
	return *v
}
