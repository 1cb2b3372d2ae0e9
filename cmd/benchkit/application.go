package benchkit

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// Application is a target whose producers and consumers run in another process. Its methods are called once each, in
// this order. They read their progress through conn, whose CPU time is not counted.
type Application interface {
	// WarmUp starts the load and lets it run for at most the given time.
	WarmUp(ctx context.Context, length time.Duration) error
	// Measure returns at the end of the measured part, with the load still running.
	Measure(ctx context.Context, conn *pgx.Conn) error
	// Finish stops the load and fails unless every message is accounted for.
	Finish(ctx context.Context, conn *pgx.Conn) (Measurement, error)
}

// Measurement is what an Application did in the measured part.
type Measurement struct {
	Messages  int64
	Elapsed   time.Duration
	Latencies []time.Duration // empty if the workload has none
}

func (c *cell) application(ctx context.Context, result *Result) error {
	app, ok := c.target.(Application)
	if !ok || c.meter == nil {
		return errors.New("the target is not an application with its own database")
	}
	if err := errors.Join(c.meter.settle(ctx, false), c.awaitIdle(ctx)); err != nil {
		return err
	}
	if err := app.WarmUp(ctx, c.warmUpTime()); err != nil {
		return fmt.Errorf("warm up: %w", err)
	}
	before, err := c.readCPU(ctx)
	if err != nil {
		return err
	}
	if err := app.Measure(ctx, c.meter.conn); err != nil {
		return err
	}
	after, err := c.readCPU(ctx)
	if err != nil {
		return err
	}
	m, err := app.Finish(ctx, c.meter.conn)
	if err != nil {
		return err
	}
	result.add(tally{messages: m.Messages, elapsed: m.Elapsed, latencies: m.Latencies})
	result.charge(before, after)
	return nil
}

// readCPU reads only CPU times. Table sizes take so long to read that a running load would distort the result.
func (c *cell) readCPU(ctx context.Context) (usage, error) {
	cpu, err := c.meter.readCPU(ctx)
	return c.withProcesses(usage{cpu: cpu}), err
}

// awaitIdle waits up to five seconds for the maintenance that a server does when it starts.
func (c *cell) awaitIdle(ctx context.Context) error {
	const step, idleShare = 200 * time.Millisecond, 0.1
	before, err := c.readCPU(ctx)
	for start := time.Now(); err == nil && time.Since(start) < 5*time.Second; {
		time.Sleep(step)
		var after usage
		after, err = c.readCPU(ctx)
		if used := after.cpuSince(before); used == nil || *used < idleShare*step.Seconds() {
			break
		}
		before = after
	}
	return err
}
