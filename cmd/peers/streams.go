package main

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

// streamsRun measures jobs that emit values, each of which has a reader.
//
// Its programs print "ready" after a first job, and then read the measured period as two times. From then on each of their
// callers starts a job, reads all of its values and starts the next, until the period ends. A program fails if a value is missing,
// repeated or out of order. It reports the number of values that were received in the period, and with a rate their timings.
type streamsRun struct {
	*application
	values int // of a job
}

func newStreamsCmd() *cobra.Command {
	s := &streamsRun{application: &application{}}
	m := newMeasurement("streams", "Measure jobs that emit values to their readers", s.start, map[string]benchkit.Kind{"e2e": benchkit.External})
	m.Long = `Each of --jobs callers starts a job whose step emits --values values, reads them all, and starts the next job.
The jobs emit --rate values a second together, or as fast as they can.`
	m.addTreeFlag(&s.tree)
	m.Flags().StringVar(&s.systemName, "system", current, "regent or dbos")
	m.Flags().StringVar(&s.client, "client", "python", "go, typescript or python")
	m.Flags().IntVar(&s.handlers, "jobs", 8, "jobs that run at once")
	m.Flags().IntVar(&s.values, "values", 1000, "values of each job")
	m.complete = s.complete
	m.amend = s.amend
	return m.Command
}

func (s *streamsRun) complete(o *benchkit.Options) error {
	switch {
	case !slices.Contains([]string{"go", "typescript", "python"}, s.client):
		return errors.New("--client must be go, typescript or python")
	case s.systemName != current && (s.systemName != "dbos" || s.client != "python"):
		return errors.New("--system must be regent, or with --client python dbos")
	case s.handlers < 1 || s.values < 1:
		return errors.New("--jobs and --values must be at least 1")
	}
	o.Target, o.Fixture = s.systemName, &benchkit.Fixture{Fill: func(ctx context.Context, dsn string) error { return migrate(ctx, s.tree, dsn) }}
	return nil
}

func (s *streamsRun) start(ctx context.Context, dsn string, o benchkit.Options) (_ benchkit.Target, err error) {
	s.options = o
	cfg := processConfig{System: s.systemName, DSN: dsn, SDK: s.sdk(), Handlers: s.handlers, Backlog: s.values, Rate: o.Rate, Connections: poolSize}
	if s.systemName == current {
		if s.server, err = startServer(s.tree, dsn); err != nil {
			return nil, err
		}
		cfg.URL = s.server.url
	}
	if s.process, err = startProcess(ctx, s.program("streams"), cfg); err != nil {
		s.Close()
	}
	return s, err
}

func (s *streamsRun) WarmUp(ctx context.Context, length time.Duration) error {
	begin := time.Now().Add(length)
	s.measured = period{begin.UnixMicro(), begin.Add(s.options.Duration).UnixMicro(), s.options.Rate}
	if err := s.process.send([]int64{s.measured.begin, s.measured.end}); err != nil {
		return err
	}
	return s.process.sleep(ctx, time.Until(begin))
}

func (s *streamsRun) Measure(ctx context.Context, _ *pgx.Conn) error {
	defer s.children.measure(s.process.cmd.Process.Pid)()
	return s.process.sleep(ctx, time.Until(time.UnixMicro(s.measured.end)))
}

func (s *streamsRun) Finish(ctx context.Context, _ *pgx.Conn) (benchkit.Measurement, error) {
	r, err := s.process.stop(ctx)
	if err == nil && r.Handled == 0 {
		err = errors.New("no value was received in the measured part: raise --seconds")
	}
	s.missedRates = missedRates(r.Timings, s.measured)
	return benchkit.Measurement{Messages: r.Handled, Elapsed: s.measured.length(), Latencies: s.measured.latencies(r.Timings)}, err
}
