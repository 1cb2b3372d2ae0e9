package integration

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// This file draws small programs as applications write them, and says which effects each may have if it runs once from top
// to bottom. steps_drawn_test.go runs them.

// A statement is a part of a drawn program.
type statement struct {
	// kind is step, transaction, child, sleep, signal, timeout, patch, receive, close, together, try or series.
	kind, name string
	// A step or child fails the first flaky times, or until it is repaired if it is broken.
	flaky      int
	broken     bool
	retryLimit *int
	// body has the branches of together, and otherwise statements in sequence.
	body, handler []statement
	rethrow       bool
}

func (s statement) String() string {
	switch s.kind {
	case "series", "together":
		return fmt.Sprint(s.kind, s.body)
	case "try":
		return fmt.Sprint("try", s.body, " except", s.handler, map[bool]string{true: " raise"}[s.rethrow])
	}
	text := s.kind + ":" + s.name + strings.Repeat("?", s.flaky) + map[bool]string{true: "!"}[s.broken]
	if s.retryLimit != nil {
		text += fmt.Sprint("/", *s.retryLimit)
	}
	return text
}

// all returns a statement and those inside it.
func (s statement) all() []statement {
	all := []statement{s}
	for _, inner := range slices.Concat(s.body, s.handler) {
		all = append(all, inner.all()...)
	}
	return all
}

type programDrawer struct {
	*rand.Rand
	names int
}

// drawProgram begins with a step, to which a job can be rewound.
func drawProgram(seed uint64) statement {
	d := &programDrawer{Rand: rand.New(rand.NewPCG(seed, 0))}
	body := append([]statement{d.named("step"), d.try(2)}, d.statements(1, 2)...)
	// A patch or a receive must be alone, so it precedes any branch that can outlast a caught failure.
	at := slices.IndexFunc(body, func(s statement) bool {
		return s.kind == "try" && slices.ContainsFunc(s.all(), func(inner statement) bool { return inner.kind == "together" })
	})
	if at < 0 {
		at = len(body)
	}
	body = slices.Insert(body, at, statement{kind: "patch", name: "patch"}, statement{kind: "receive", name: "second"})
	body = slices.Insert(body, 1, statement{kind: "receive", name: "first"})
	return statement{kind: "series", body: append(body, statement{kind: "close", name: "late"})}
}

func (d *programDrawer) named(kind string) statement {
	d.names++
	return statement{kind: kind, name: fmt.Sprint("n", d.names)}
}

func (d *programDrawer) step(mayBeFlaky bool) statement {
	s := d.named([]string{"step", "transaction"}[d.IntN(2)])
	switch n := d.IntN(8); {
	case n < 2:
		s.broken = true
	case n < 4 && mayBeFlaky:
		s.flaky = 1
	case n == 4:
		s.flaky, s.retryLimit = 3, new(3) // more than the task allows
	case n == 5:
		s.flaky, s.retryLimit = d.IntN(2), new(0)
	}
	return s
}

func (d *programDrawer) try(depth int) statement {
	return statement{kind: "try", body: d.statements(depth-1, 1+d.IntN(2)), handler: d.statements(depth-1, d.IntN(3)), rethrow: d.IntN(2) == 0}
}

func (d *programDrawer) statements(depth, count int) (drawn []statement) {
	for range count {
		switch n := d.IntN(11); {
		case n < 2 && depth > 0:
			drawn = append(drawn, d.try(depth))
		case n < 3:
			drawn = append(drawn, d.step(true))
		case n == 3: // a loop, whose steps each use some of the retries
			for range 3 {
				s := d.named("step")
				s.flaky = 1
				drawn = append(drawn, s)
			}
		case n < 6: // the branches share the job's retries, so only one uses them
			first := statement{kind: "series", body: []statement{d.step(false), d.step(false)}}
			drawn = append(drawn, statement{kind: "together", body: []statement{first, d.step(true)}})
		case n < 8:
			s := d.named("child")
			s.broken = d.IntN(2) == 0
			drawn = append(drawn, s)
		default:
			drawn = append(drawn, d.named([]string{"sleep", "signal", "timeout"}[n-8]))
		}
	}
	return drawn
}

// A plainRun follows a program without replays, along the path that the observed effects show.
type plainRun struct {
	// effects has the names of the steps and children that have succeeded, in order.
	effects []string
	// mayFail reports whether a step or child without an effect can have failed for good. If not, the run has stopped there.
	mayFail   func(statement) bool
	explained []string
	faults    []string
}

// follow returns completed, failed or stopped, and the position of the last effect that later ones must follow.
func (r *plainRun) follow(s statement, after int) (ending string, _ int) {
	switch s.kind {
	case "sleep", "signal", "patch", "receive", "close":
		return "completed", after
	case "timeout":
		return "failed", after
	case "series":
		return r.followEach(s.body, after)
	case "try":
		if ending, after = r.followEach(s.body, after); ending != "failed" {
			return ending, after
		}
		if ending, after = r.followEach(s.handler, after); ending == "completed" && s.rethrow {
			ending = "failed"
		}
		return ending, after
	case "together":
		var endings []string
		last := after
		for _, branch := range s.body {
			ending, end := r.follow(branch, after)
			endings, last = append(endings, ending), max(last, end)
		}
		if slices.Contains(endings, "failed") { // the other branches may stop or go on
			return "failed", after
		}
		return slices.Max(endings), last // stopped, if one is
	}
	at := slices.Index(r.effects, s.name)
	switch {
	case at < 0 && r.mayFail(s):
		return "failed", after
	case at < 0:
		return "stopped", after
	case at < after:
		r.faults = append(r.faults, s.name+" has run too early")
	}
	r.explained = append(r.explained, s.name)
	return "completed", at
}

func (r *plainRun) followEach(statements []statement, after int) (ending string, _ int) {
	for _, s := range statements {
		if ending, after = r.follow(s, after); ending != "completed" {
			return ending, after
		}
	}
	return "completed", after
}
