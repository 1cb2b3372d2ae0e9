package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"
)

// maxFailureLines limits what is printed of one test. The log has the rest.
const maxFailureLines = 120

// result is the outcome of one package. Its counts include subtests.
type result struct {
	dir, log     string
	elapsed, cpu time.Duration
	err          error

	passed, failed int
	skipReasons    []string
	// output has the lines of each test that has failed or not ended, and under "" those of no test.
	output map[string][]string
}

func (r *result) readLog(ctx context.Context) error {
	log, err := os.Open(r.log)
	if err != nil {
		return err
	}
	defer log.Close()
	convert := exec.CommandContext(ctx, goProgram, "tool", "test2json")
	convert.Stdin = log
	events, err := convert.Output()
	if err != nil {
		return fmt.Errorf("test2json: %w", err)
	}
	r.output = map[string][]string{}
	for line := range bytes.Lines(events) {
		var event struct{ Action, Test, Output string }
		if err := json.Unmarshal(line, &event); err != nil {
			return fmt.Errorf("test2json: %w", err)
		}
		r.record(event.Action, event.Test, event.Output)
	}
	// If no subtest matches, its parent passes, and only this warning tells.
	if r.passed+r.failed+len(r.skipReasons) == 0 || slices.Contains(r.output[""], "testing: warning: no tests to run\n") {
		return fmt.Errorf("no test of %s has ended", r.dir)
	}
	return nil
}

func (r *result) record(action, test, output string) {
	switch lines := r.output[test]; {
	case action == "output" && !strings.HasPrefix(output, "=== ") && !strings.HasPrefix(output, "--- SKIP"):
		r.output[test] = append(lines, output)
	case test == "":
	case action == "fail":
		r.failed++
	case action == "pass":
		r.passed++
		delete(r.output, test)
	case action == "skip":
		r.skipReasons = append(r.skipReasons, strings.TrimSpace(strings.Join(lines, "")))
		delete(r.output, test)
	}
}

func (r *result) ok() bool { return r.err == nil && r.failed == 0 }

func (r *result) line() string {
	status := "ok"
	if !r.ok() {
		status = "FAIL"
	}
	return fmt.Sprintf("%-4s %-40s %4d tests, %s", status, r.dir, r.passed+r.failed, times(r.elapsed, r.cpu))
}

func (r *result) printFailures(out io.Writer) {
	for _, test := range slices.Sorted(maps.Keys(r.output)) {
		lines := r.output[test]
		if len(lines) > maxFailureLines {
			lines = slices.Concat(lines[:maxFailureLines/2], []string{"...\n"}, lines[len(lines)-maxFailureLines/2:])
		}
		fmt.Fprintf(out, "\n=== FAIL: %s %s\n%s", r.dir, test, strings.Join(lines, ""))
	}
	fmt.Fprintf(out, "%s: %v; the whole output is in %s\n", r.dir, r.err, r.log)
}

// summarize prints the failures, each reason for skipping once, and the totals. It returns an error if a package failed.
func summarize(out io.Writer, results []result) error {
	var passed, failed, skipped int
	var failedPackages []string
	reasons := map[string]int{}
	for _, r := range results {
		passed, skipped = passed+r.passed, skipped+len(r.skipReasons)
		for _, reason := range r.skipReasons {
			reasons[reason]++
		}
		if !r.ok() {
			failed += max(r.failed, 1) // a crash or a leaked goroutine belongs to no test
			failedPackages = append(failedPackages, r.dir)
			r.printFailures(out)
		}
	}
	for _, reason := range slices.Sorted(maps.Keys(reasons)) {
		fmt.Fprintf(out, "Skipped %d: %s\n", reasons[reason], reason)
	}
	fmt.Fprintf(out, "%d passed, %d failed, %d skipped\n", passed, failed, skipped)
	if failed > 0 {
		return fmt.Errorf("tests failed in %s", strings.Join(failedPackages, ", "))
	}
	return nil
}
