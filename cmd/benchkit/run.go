package benchkit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"time"
)

// Kind selects which workers a workload runs.
type Kind int

// Push: producers alone. Take: consumers alone, on a preloaded queue. EndToEnd:
// both at once. External: an Application, which has its own workers.
const (
	Push Kind = iota
	Take
	EndToEnd
	External
)

// Setup makes the target in the database at dsn, which holds only Options.Fixture.
type Setup func(ctx context.Context, dsn string, o Options) (Target, error)

// Run measures one cell: server, database, target, warm-up, measured part.
func Run(ctx context.Context, o Options, kind Kind, setup Setup, log *slog.Logger) (result *Result, err error) {
	if o.DSN == "" {
		dsn, stop, err := StartServer(ctx, log)
		if err != nil {
			return nil, err
		}
		defer func() { _ = stop() }()
		o.DSN = dsn
	}
	own, err := o.Fixture.newDatabase(ctx, o.DSN)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, own.drop()) }()
	target, err := setup(ctx, own.dsn, o)
	if err != nil {
		return nil, fmt.Errorf("set up %s: %w", o.Target, err)
	}
	defer target.Close()
	meter, err := openMeter(ctx, own.dsn)
	if err != nil {
		return nil, err
	}
	defer meter.close()
	return RunOn(ctx, o, kind, target, meter)
}

// RunOn measures a cell on a target that is there already. Without a meter the
// figures of the database stay null.
func RunOn(ctx context.Context, o Options, kind Kind, target Target, m *meter) (*Result, error) {
	c := &cell{Options: o, target: target, meter: m, receipts: &receipts{}}
	defer c.close()
	if err := c.open(ctx, kind); err != nil {
		return nil, err
	}
	result := newResult(o)
	if m != nil {
		result.Version = m.version
	}
	if kind == External {
		return result, c.application(ctx, result)
	}
	if err := c.prepare(ctx, kind); err != nil {
		return nil, err
	}
	before, err := c.read(ctx)
	if err != nil {
		return nil, err
	}
	t, err := c.phase(ctx, kind, o.Duration)
	if err != nil {
		return nil, err
	}
	after, err := c.read(ctx)
	if err != nil {
		return nil, err
	}
	result.add(t)
	result.charge(before, after)
	return result, nil
}

// cell is a running cell.
type cell struct {
	Options
	target    Target
	meter     *meter
	producers []Producer
	consumers []Consumer
	sources   []*Generator
	receipts  *receipts
	share     float64 // of the preload that a take may work on
	closers   []io.Closer
}

// open connects the workers.
func (c *cell) open(ctx context.Context, kind Kind) error {
	producers := map[Kind]int{Push: c.Producers, EndToEnd: c.Producers}[kind]
	payloads := NewGenerator(c.Payload)
	for i := range producers {
		p, err := c.target.Producer(ctx, i)
		if err != nil {
			return fmt.Errorf("open producer %d: %w", i, err)
		}
		c.keep(p)
		c.producers = append(c.producers, p)
		c.sources = append(c.sources, payloads.Share(i))
	}
	consumers := map[Kind]int{Take: c.Producers, EndToEnd: cmp.Or(c.Consumers, c.Producers) * c.Groups}[kind]
	for i := range consumers {
		k, err := c.target.Consumer(ctx, i)
		if err != nil {
			return fmt.Errorf("open consumer %d: %w", i, err)
		}
		c.keep(k)
		c.consumers = append(c.consumers, k)
	}
	return nil
}

func (c *cell) keep(worker any) {
	if k, ok := worker.(io.Closer); ok {
		c.closers = append(c.closers, k)
	}
}

func (c *cell) close() {
	for _, k := range c.closers {
		_ = k.Close()
	}
}

// warmUpTime is long enough for each of many connections to plan its statements.
func (c *cell) warmUpTime() time.Duration {
	return min(max(2*c.Duration/3, 300*time.Millisecond), 2*time.Second)
}

// prepare warms up, and lets the database rest.
func (c *cell) prepare(ctx context.Context, kind Kind) error {
	c.share = warmShare
	if _, err := c.phase(ctx, kind, c.warmUpTime()); err != nil {
		return fmt.Errorf("warm up: %w", err)
	}
	c.share = takenShare
	if c.meter == nil {
		return nil
	}
	return c.meter.settle(ctx, kind == Take)
}

func (c *cell) read(ctx context.Context) (usage, error) {
	if c.meter == nil {
		return usage{}, nil
	}
	u, err := c.meter.read(ctx)
	return c.withProcesses(u), err
}

// withProcesses adds the CPU time of the target's own processes to a reading.
func (c *cell) withProcesses(u usage) usage {
	if owner, ok := c.target.(ProcessOwner); ok {
		server, client := owner.Processes()
		u.server, u.client = optionalSeconds(server), optionalSeconds(client)
	}
	return u
}
