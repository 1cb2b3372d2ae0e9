package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/jackc/pgx/v5"

	"regent.local/regent/cmd/benchkit"
)

// progressSteps is the number of progress reports in a complete drain.
const progressSteps = 10

// application measures a program that uses Regent or a peer through its client library.
type application struct {
	applicationFlags
	options benchkit.Options
	system  system
	server  *server      // nil for a peer
	pops    *waitingPops // nil for a peer
	process *process
	log     io.Writer // nil for standard error

	steps       int   // progress reports so far
	history     int64 // messages that the fixture had already acknowledged or stored
	first, last count // at the ends of the measured part
}

// count is the number of messages in the database at one time, without those of the history.
type count struct {
	messages int64
	at       time.Time
}

func (a *application) start(ctx context.Context, dsn string, o benchkit.Options) (_ benchkit.Target, err error) {
	a.options, a.history = o, a.system.history(a.contents(o).consumed())
	cfg := a.processConfig(dsn, o)
	if a.system.isRegent() {
		if a.server, err = startServer(a.tree, dsn); err != nil {
			return nil, err
		}
		cfg.URL = a.server.url
		a.pops = startWaitingPops(ctx, cfg.URL, emptyQueues(a.waiting))
	}
	cmd := a.command(o.Op)
	cmd.Stderr = a.log
	if a.process, err = startProcess(ctx, cmd, cfg); err != nil {
		a.Close()
		return nil, err
	}
	return a, nil
}

func (a *application) Close() {
	if a.process != nil {
		a.process.kill()
	}
	if a.pops != nil {
		a.pops.Close()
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

// WarmUp ends a drain's warm-up after a second, or earlier if a tenth of the backlog is handled.
func (a *application) WarmUp(ctx context.Context, length time.Duration) error {
	if err := a.process.send("start"); err != nil {
		return err
	}
	if a.options.Op == "drain" {
		return a.awaitSteps(ctx, 1, time.Now().Add(min(length, time.Second)))
	}
	_, err := a.process.await(ctx, nil, length)
	return err
}

func (a *application) Measure(ctx context.Context, conn *pgx.Conn) (err error) {
	switch a.options.Op {
	case "push":
		return a.measurePushes(ctx)
	case "drain":
		return a.measureDrain(ctx, conn)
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

func (a *application) measurePushes(ctx context.Context) error {
	if err := a.process.send("begin"); err != nil {
		return err
	}
	if _, err := a.process.await(ctx, nil, a.options.Duration); err != nil {
		return err
	}
	return a.process.send("end")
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
	if err == nil && a.pops != nil {
		err = a.pops.check()
	}
	if err != nil {
		return benchkit.Measurement{}, err
	}
	m, query := benchkit.Measurement{Latencies: r.Latencies}, a.system.acknowledged
	if a.options.Op == "push" {
		m.Messages, m.Elapsed, query = r.MeasuredPushes, r.Elapsed, a.system.stored
	} else {
		m.Messages, m.Elapsed = a.last.messages-a.first.messages, a.last.at.Sub(a.first.at)
	}
	final, err := a.count(ctx, conn, query)
	if err != nil {
		return m, err
	}
	if err := r.check(a.options.Op, final.messages); err != nil {
		return m, err
	}
	if m.Messages == 0 {
		return m, errors.New("no message was processed in the measured part: raise --seconds or --preload")
	}
	return m, nil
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
