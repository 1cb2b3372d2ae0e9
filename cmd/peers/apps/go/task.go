package main

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	regent "regent.local/regent/api/sdk/go"
)

// taskClient has a task with no option but the concurrency and the key.
type taskClient[R any] struct {
	via    string
	client *regent.Client
	pool   *pgxpool.Pool // connects only for transactions
	task   *regent.Task[order, R]
	handle func(string, order) error
}

func newTask(cfg config) (client, error) {
	options := regent.TaskOptions[order]{Concurrency: cfg.Handlers}
	if cfg.Keyed {
		options.OrderBy = func(o order) string { return o.Key }
	}
	if cfg.Returns {
		c := &taskClient[receipt]{}
		c.task = regent.NewTaskWithOutput(queue, options, func(_ context.Context, m regent.Message[order]) (receipt, error) {
			return receipt{m.Value.Customer}, c.handle(m.TransactionID, m.Value)
		})
		return c.connect(cfg)
	}
	c := &taskClient[regent.NoOutput]{}
	c.task = regent.NewTask(queue, options,
		func(_ context.Context, m regent.Message[order]) error { return c.handle(m.TransactionID, m.Value) })
	return c.connect(cfg)
}

func (c *taskClient[R]) connect(cfg config) (_ client, err error) {
	c.via = cfg.Via
	if c.client, err = regent.New(cfg.URL); err != nil {
		return nil, err
	}
	c.pool, err = newPool(cfg)
	return c, err
}

func (c *taskClient[R]) push(ctx context.Context, _ string, o order) error {
	if c.via == "transaction" {
		return pgx.BeginFunc(ctx, c.pool, func(tx pgx.Tx) error {
			_, err := c.task.Enqueue(ctx, regent.WithinPgx(c.client, tx), o)
			return err
		})
	}
	_, err := c.task.Enqueue(ctx, c.client, o)
	return err
}

func (c *taskClient[R]) consume(ctx context.Context, handle func(string, order) error) error {
	c.handle = handle
	return regent.Work(ctx, c.client, c.task)
}
