package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

// testAll prints a line for each package when it ends. The largest start first, so that all end at about the same time.
func testAll(ctx context.Context, o options, packages []testPackage, out io.Writer) (results []result) {
	slices.SortStableFunc(packages, func(a, b testPackage) int { return cmp.Compare(b.size(), a.size()) })
	var mu sync.Mutex
	var running errgroup.Group
	running.SetLimit(max(o.jobs, 1))
	for _, p := range packages {
		running.Go(func() error {
			r := result{dir: p.dir, log: o.output(p, "."+strings.Join(o.tiers, "-")+".log")}
			r.err = errors.Join(r.execute(ctx, o, p), r.readLog(ctx))
			mu.Lock()
			defer mu.Unlock()
			results = append(results, r)
			if ctx.Err() == nil {
				fmt.Fprintln(out, r.line())
			}
			return nil
		})
	}
	_ = running.Wait() // the errors are in the results
	return results
}

// size returns the bytes of a package's test files.
func (p testPackage) size() (bytes int64) {
	paths, _ := filepath.Glob(filepath.Join(p.dir, "*_test.go"))
	for _, path := range paths {
		if file, err := os.Stat(path); err == nil {
			bytes += file.Size()
		}
	}
	return bytes
}

// execute writes to a file, because a pipe would make it wait for any process that a failed test has left.
func (r *result) execute(ctx context.Context, o options, p testPackage) error {
	program, err := filepath.Abs(o.output(p, ".test"))
	if err != nil {
		return err
	}
	log, err := os.Create(r.log)
	if err != nil {
		return err
	}
	defer log.Close()
	cmd := exec.CommandContext(ctx, program, "-test.v=test2json", "-test.paniconexit0", "-test.timeout="+o.timeout.String(),
		strings.TrimSuffix("-test.run=^("+strings.Join(p.tests, "|")+")$/"+o.subtests, "/"))
	cmd.Dir, cmd.Stdout, cmd.Stderr = p.dir, log, log
	began := time.Now()
	err = cmd.Run()
	if state := cmd.ProcessState; state != nil {
		r.elapsed, r.cpu = time.Since(began), state.UserTime()+state.SystemTime()
	}
	return err
}
