package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"regent.local/regent/cmd/benchkit"
)

const (
	// progressSteps is the number of progress reports in a complete drain.
	progressSteps = 10
	// settleTime is not measured after a change of the rate.
	settleTime = 300 * time.Millisecond
)

// application measures a program that uses Regent or a peer through its client library.
type application struct {
	applicationFlags
	options benchkit.Options
	system  system
	server  *server // nil for a peer, and for Django, whose worker starts its own
	process *process

	steps       int   // progress reports so far
	history     int64 // messages that the fixture had already acknowledged or stored
	first, last count // at the ends of the measured part

	// measured gives the rate and the CPU time, and timed the latencies. They are the same unless there is a --cpu-rate.
	measured, timed period
	missedRates     []int
	children        childTimes // in the measured part
}

// count is the number of messages in the database at one time, without those of the history.
type count struct {
	messages int64
	at       time.Time
}

func (a *application) start(ctx context.Context, dsn string, o benchkit.Options) (_ benchkit.Target, err error) {
	a.options = o
	if !a.installsItself() {
		a.history = int64(a.contents(o).consumed())
	}
	cfg := a.processConfig(dsn, o)
	if a.system.isRegent() && a.client != "django" {
		if a.server, err = startServer(a.tree, dsn); err != nil {
			return nil, err
		}
		cfg.URL = a.server.url
	}
	if a.process, err = startProcess(ctx, a.program("main"), cfg); err != nil {
		a.Close()
		return nil, err
	}
	return a, nil
}

func (a *application) Close() {
	if a.process != nil {
		a.process.kill()
	}
	if a.server != nil {
		a.server.Close()
	}
}

func (a *application) Producer(context.Context, int) (benchkit.Producer, error) {
	return nil, errors.ErrUnsupported
}

func (a *application) Consumer(context.Context, int) (benchkit.Consumer, error) {
	return nil, errors.ErrUnsupported
}

func (a *application) Processes() (server, client int) {
	if a.server != nil {
		server = a.server.cmd.Process.Pid
	}
	return server, a.process.cmd.Process.Pid
}

// WarmUp ends a drain's warm-up after a second, or earlier if a tenth of the backlog is handled. With --cpu-rate it
// also includes the period of the latencies, because benchkit charges all of Measure to the messages.
func (a *application) WarmUp(ctx context.Context, length time.Duration) (err error) {
	if a.options.Op == "push" {
		err = a.process.send("start")
	} else {
		err = a.process.request(ctx, "start")
	}
	if err != nil {
		return err
	}
	if a.options.Op == "drain" {
		return a.awaitSteps(ctx, 1, time.Now().Add(min(length, time.Second)))
	}
	if err := a.process.sleep(ctx, length); err != nil || a.cpuRate == 0 {
		return err
	}
	if a.timed, err = a.runPeriod(ctx, a.options.Rate); err != nil {
		return err
	}
	if err := a.process.request(ctx, a.cpuRate); err != nil {
		return err
	}
	return a.process.sleep(ctx, settleTime)
}

func (a *application) Measure(ctx context.Context, conn *pgx.Conn) (err error) {
	defer a.children.measure(a.process.cmd.Process.Pid)()
	if a.options.Op == "drain" {
		return a.measureDrain(ctx, conn)
	}
	if !a.countsAcknowledgements() {
		return a.measurePushes(ctx)
	}
	if a.first, err = a.count(ctx, conn, a.system.acknowledged); err != nil {
		return err
	}
	if err := a.measurePushes(ctx); err != nil {
		return err
	}
	a.last, err = a.count(ctx, conn, a.system.acknowledged)
	return err
}

// countsAcknowledgements reports whether the rate is read from the database. At a given rate the handler calls count
// instead, because a system that acknowledges a few times a second would be off by a tenth in a short run.
func (a *application) countsAcknowledgements() bool {
	return a.options.Op == "drain" || a.options.Op == "e2e" && a.options.Rate == 0
}

func (a *application) measurePushes(ctx context.Context) (err error) {
	a.measured, err = a.runPeriod(ctx, cmp.Or(a.cpuRate, a.options.Rate))
	if a.cpuRate == 0 {
		a.timed = a.measured
	}
	return err
}

// runPeriod lets the load, which has this rate, run for the duration of a measurement.
func (a *application) runPeriod(ctx context.Context, rate int) (period, error) {
	begin := time.Now()
	err := a.process.sleep(ctx, a.options.Duration)
	return period{begin.UnixMicro(), time.Now().UnixMicro(), rate}, err
}

// measureDrain runs until the database shows the whole backlog as acknowledged. A drain that would take more than
// about three times the run's duration is cut off after that duration.
func (a *application) measureDrain(ctx context.Context, conn *pgx.Conn) (err error) {
	if a.first, err = a.count(ctx, conn, a.system.acknowledged); err != nil {
		return err
	}
	start, stepsAtStart := time.Now(), a.steps
	if err := a.awaitSteps(ctx, progressSteps, start.Add(a.options.Duration)); err != nil {
		return err
	}
	limit := start.Add(4 * a.options.Duration)
	if progressSteps-a.steps > 2*(a.steps-stepsAtStart) {
		limit = start
	}
	if err := a.awaitSteps(ctx, progressSteps, limit); err != nil {
		return err
	}
	// Counting takes CPU time from the drain, so it starts only when the last handler has been called.
	for {
		a.last, err = a.count(ctx, conn, a.system.acknowledged)
		if err != nil || a.last.messages >= int64(a.options.Preload) || time.Now().After(limit) {
			return err
		}
		time.Sleep(5 * time.Millisecond)
	}
}

// awaitSteps returns when the application has made n progress reports, or at the deadline.
func (a *application) awaitSteps(ctx context.Context, n int, deadline time.Time) error {
	for a.steps < n {
		if reported, err := a.process.await(ctx, a.process.progress, time.Until(deadline)); !reported {
			return err
		}
		a.steps++
	}
	return nil
}

func (a *application) count(ctx context.Context, conn *pgx.Conn, query string) (c count, err error) {
	err = conn.QueryRow(ctx, "SELECT statement_timestamp(), ("+query+")::bigint - $1", a.history).Scan(&c.at, &c.messages)
	return c, err
}

func (a *application) Finish(ctx context.Context, conn *pgx.Conn) (benchkit.Measurement, error) {
	r, err := a.process.stop(ctx)
	if err != nil {
		return benchkit.Measurement{}, err
	}
	m, query := benchkit.Measurement{Latencies: a.timed.latencies(r.Timings)}, a.system.acknowledged
	if a.options.Op == "push" {
		query = a.system.stored
	}
	if a.countsAcknowledgements() {
		m.Messages, m.Elapsed = a.last.messages-a.first.messages, a.last.at.Sub(a.first.at)
	} else {
		m.Messages, m.Elapsed = a.measured.finished(r.Timings), a.measured.length()
	}
	a.missedRates = missedRates(r.Timings, a.timed, a.measured)
	final, err := a.count(ctx, conn, query)
	if err != nil {
		return m, err
	}
	if err := r.check(a.options.Op, final.messages); err != nil {
		return m, err
	}
	if a.returns && a.system.isRegent() {
		var outputs int64
		if err := conn.QueryRow(ctx, storedOutputs).Scan(&outputs); err != nil || outputs != r.Handled {
			return m, cmp.Or(err, fmt.Errorf("%d jobs were handled, but %d outputs are stored", r.Handled, outputs))
		}
	}
	if m.Messages == 0 {
		return m, errors.New("no message was processed in the measured part: raise --seconds or --preload")
	}
	return m, nil
}

// amend adds to a result what benchkit does not measure.
func (a *application) amend(r *benchkit.Result) {
	r.MissedRates = a.missedRates
	a.children.addTo(r)
}

// check compares the report with the number of messages that the database has stored (after a push) or acknowledged.
// It follows for a complete drain that each message of the backlog was handled exactly once.
func (r processReport) check(op string, inDatabase int64) error {
	switch {
	case op == "push" && inDatabase != r.Pushed:
		return fmt.Errorf("%d messages were pushed, but %d are stored", r.Pushed, inDatabase)
	case op == "push":
		return nil
	case r.Handled != r.Distinct:
		return fmt.Errorf("%d messages were delivered again", r.Handled-r.Distinct)
	case inDatabase != r.Handled:
		return fmt.Errorf("%d messages were handled, but %d are acknowledged", r.Handled, inDatabase)
	case op != "drain" && r.Handled != r.Pushed:
		return fmt.Errorf("%d messages were pushed, but %d were handled", r.Pushed, r.Handled)
	}
	return nil
}
