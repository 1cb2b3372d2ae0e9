// Command testrunner runs the Go tests of one or more tiers, in all modules below the given folders. Run it from the root
// of the repository.
//
// Unlike "go test", it links every test program before it starts the first, because compilers would delay the tests that
// depend on leases. It links only the packages that have a test to run, and keeps the programs for the next run.
package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"strings"
	"syscall"
	"time"
)

var goProgram = cmp.Or(os.Getenv("GO"), "go")

type options struct {
	tiers   []string
	folders []string
	// tests selects among the tests of the tiers, and subtests among their subtests, as the two parts of "go test -run" do.
	tests, subtests string
	race            bool
	jobs            int
	timeout         time.Duration
}

func main() {
	var o options
	tiers := flag.String("tiers", quick, "the tiers to run, separated by commas: quick, slow or long")
	pattern := flag.String("run", "", `run only the tests of those tiers that match, as in "go test -run"`)
	flag.BoolVar(&o.race, "race", false, "use the race detector")
	flag.IntVar(&o.jobs, "p", runtime.GOMAXPROCS(0), "the number of packages to test at once")
	flag.DurationVar(&o.timeout, "timeout", time.Hour, "the time limit of each package")
	flag.Parse()
	o.tiers, o.folders = strings.Split(*tiers, ","), flag.Args()
	o.tests, o.subtests, _ = strings.Cut(*pattern, "/")

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, o, os.Stdout)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, o options, out io.Writer) error {
	packages, err := find(o.folders, o.tiers, o.tests)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "Building the tests of %d packages\n", len(packages))
	began := time.Now()
	if err := build(ctx, o, packages); err != nil {
		return err
	}
	built := childrenCPU()
	fmt.Fprintf(out, "Built in %s\n", times(time.Since(began), built))

	began = time.Now()
	results := testAll(ctx, o, packages, out)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	fmt.Fprintf(out, "Tested in %s\n", times(time.Since(began), childrenCPU()-built))
	return summarize(out, results)
}

// childrenCPU returns the processor time of the commands that have ended, and of their children.
func childrenCPU() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_CHILDREN, &usage) // fails only for invalid arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func times(elapsed, cpu time.Duration) string {
	return fmt.Sprintf("%3.0f s, CPU %3.0f s", elapsed.Seconds(), cpu.Seconds())
}
