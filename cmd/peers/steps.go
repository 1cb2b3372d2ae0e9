package main

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

// The names of the counts of cmd/peers/apps/python/steps.py, which are also their units in the table.
const (
	childBuffers = "buffers/child"
	memoryGrowth = "MB more in the worker"
	signalDelay  = "median ms of a signal"
	sleepingCost = "% of a core while they sleep"
)

// stepsRun measures a fixed amount of work of jobs with steps.
type stepsRun struct {
	*application
	elapsed time.Duration
	counts  map[string]float64
}

func newStepsCmd() *cobra.Command {
	s := &stepsRun{application: &application{applicationFlags: applicationFlags{client: "python"}}}
	setup := func(ctx context.Context, dsn string, o benchkit.Options) (_ benchkit.Target, err error) {
		s.options = o
		cfg := processConfig{System: s.systemName, DSN: dsn, Via: o.Op, Backlog: s.partitions, Handlers: s.handlers, Connections: poolSize}
		if s.systemName == current {
			if s.server, err = startServer(s.tree, dsn); err != nil {
				return nil, err
			}
			cfg.URL = s.server.url
		}
		if s.process, err = startProcess(ctx, s.program("steps"), cfg); err != nil {
			s.Close()
		}
		return s, err
	}
	m := newMeasurement("steps", "Measure jobs with steps in Python", setup, map[string]benchkit.Kind{
		"plain": benchkit.External, "transaction": benchkit.External, "children": benchkit.External, "sleepers": benchkit.External})
	m.Long = `With --op plain or transaction, jobs of ten steps run until --count steps are done. With children, one job spawns
so many, is interrupted halfway, and waits for them, while other jobs get signals. With sleepers, so many jobs begin to sleep for a month.`
	m.setDefault("op", "plain")
	m.addTreeFlag(&s.tree)
	m.Flags().StringVar(&s.systemName, "system", current, "regent or dbos")
	m.Flags().IntVar(&s.partitions, "count", 10_000, "steps, children or sleeping jobs")
	m.Flags().IntVar(&s.handlers, "handlers", 8, "jobs that run at once")
	m.complete = func(o *benchkit.Options) error {
		if s.systemName != current && (s.systemName != "dbos" || o.Op == "children" || o.Op == "sleepers") {
			return errors.New("--system must be regent, or with --op plain or transaction dbos")
		}
		o.Target, o.Fixture = s.systemName, &benchkit.Fixture{Fill: func(ctx context.Context, dsn string) error { return migrate(ctx, s.tree, dsn) }}
		return nil
	}
	m.amend = func(r *benchkit.Result) { r.Counts = s.counts }
	return m.Command
}

// WarmUp does nothing, because the program has run some jobs before it reports that it is ready.
func (s *stepsRun) WarmUp(context.Context, time.Duration) error { return nil }

func (s *stepsRun) Measure(ctx context.Context, _ *pgx.Conn) error {
	began := time.Now()
	if err := s.process.send("start"); err != nil {
		return err
	}
	done, err := s.process.await(ctx, s.process.ready, time.Hour)
	s.elapsed = time.Since(began)
	if err == nil && !done {
		return errors.New("the jobs did not end in time")
	}
	return err
}

func (s *stepsRun) Finish(ctx context.Context, _ *pgx.Conn) (benchkit.Measurement, error) {
	r, err := s.process.stop(ctx)
	s.counts = r.Counts
	return benchkit.Measurement{Messages: r.Handled, Elapsed: s.elapsed}, err
}
