package main

import (
	"context"
	"log/slog"
	"os"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
)

// tuneRiver and the pool's size are all that the system "river" changes from "river-defaults". River's manual says that
// FetchCooldown limits throughput, but a short one also makes more inserts send a notification. Each load therefore gets
// the cooldown that suits it.
func tuneRiver(cfg config, c *river.Config) {
	if !cfg.Consume {
		return
	}
	if cfg.Rate == 0 {
		// This is the interval of River's own benchmark. At a low rate notifications suffice, and polls only cost CPU time.
		c.FetchPollInterval = 20 * time.Millisecond
	}
	c.FetchCooldown = river.FetchCooldownMin
	if cfg.Callers > 0 && cfg.Rate == 0 {
		// Inserts are the limit here, and 100 handlers can still fetch 10,000 jobs a second.
		c.FetchCooldown = 10 * time.Millisecond
	}
}

// Kind implements river.JobArgs.
func (order) Kind() string { return "bench" }

type riverClient struct {
	river.WorkerDefaults[order]
	via     string
	returns bool
	pool    *pgxpool.Pool
	client  *river.Client[pgx.Tx]
	handle  func(string, order) error
}

func newRiver(cfg config) (client, error) {
	c := &riverClient{via: cfg.Via, returns: cfg.Returns}
	options := &river.Config{
		Logger:  slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError})),
		Queues:  map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: max(cfg.Handlers, 1)}},
		Workers: river.NewWorkers(),

		CompletedJobRetentionPeriod: time.Duration(cfg.RetentionSeconds) * time.Second,
	}
	river.AddWorker(options.Workers, c)
	if cfg.System == "river" {
		tuneRiver(cfg, options)
	}
	var err error
	if c.pool, err = newPool(cfg); err != nil {
		return nil, err
	}
	c.client, err = river.NewClient(riverpgxv5.New(c.pool), options)
	return c, err
}

// push ignores the partition, because River does not order jobs by key.
func (c *riverClient) push(ctx context.Context, _ string, o order) error {
	if c.via == "transaction" {
		return pgx.BeginFunc(ctx, c.pool, func(tx pgx.Tx) error {
			_, err := c.client.InsertTx(ctx, tx, o, nil)
			return err
		})
	}
	_, err := c.client.Insert(ctx, o, nil)
	return err
}

func (c *riverClient) consume(ctx context.Context, handle func(string, order) error) error {
	c.handle = handle
	if err := c.client.Start(context.Background()); err != nil {
		return err
	}
	<-ctx.Done()
	return c.client.Stop(context.Background())
}

// Work implements river.Worker.
func (c *riverClient) Work(ctx context.Context, job *river.Job[order]) error {
	if c.returns {
		if err := river.RecordOutput(ctx, receipt{job.Args.Customer}); err != nil {
			return err
		}
	}
	return c.handle(strconv.FormatInt(job.ID, 10), job.Args)
}
