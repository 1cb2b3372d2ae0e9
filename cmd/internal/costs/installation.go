package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api"
	"regent.local/regent/api/regentserver"
	regent "regent.local/regent/api/sdk/go"
)

// size describes an installation.
type size struct {
	// Jobs is the number of jobs, apart from the documents. There is a customer for every 20 of them.
	Jobs int
	// Tasks is the number of tasks, at least 10.
	Tasks int
	// Documents is the number of payloads of 1 MB, in each of the places that can hold one.
	Documents int
}

// sizeFor returns the proportions of the benchmark, which has 30 tasks for 100,000 jobs.
func sizeFor(jobs int) size {
	return size{Jobs: jobs, Tasks: max(jobs*3/10_000, 10), Documents: 60}
}

func (s size) customers() int { return s.Jobs / 20 }

// percent returns that share of the jobs.
func (s size) percent(n int) int { return s.Jobs * n / 100 }

// shelfLife is how long an installation stays as it was built. Its delays, leases and retention periods all last this long.
const shelfLife = 20 * 24 * time.Hour

type builder struct {
	size
	pool   *pgxpool.Pool
	client *regent.Client
	tasks  *tasks
}

// build fills an empty database, and tells log what it is doing.
func build(ctx context.Context, dsn string, s size, log *slog.Logger) (err error) {
	if s.Jobs < 1000 || s.Jobs%200 != 0 {
		return errors.New("the number of jobs must be a multiple of 200, and at least 1,000")
	}
	server, err := regentserver.Start(ctx, regentserver.Options{DSN: dsn, Migrate: true, Logger: warnings(), Configure: func(c *api.Config) {
		c.StatsEvery, c.StatementTimeout = time.Minute, 10*time.Minute
	}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, server.Close()) }()
	pool, err := pgxpool.New(ctx, dsn)
	if err != nil {
		return err
	}
	defer pool.Close()
	b := &builder{size: s, pool: pool, client: server.Client(regent.WithTimeout(10 * time.Minute)), tasks: newTasks(s.Tasks)}
	for _, part := range []struct {
		name  string
		build func(context.Context) error
	}{
		{"events", b.publishEvents},
		{"state", b.storeState},
		{"jobs that ran", b.runJobs},
		{"jobs that wait", b.enqueueWaiting},
		{"a job with children", b.startParent},
		{"schedules", b.setSchedules},
		{"documents", b.storeDocuments},
	} {
		log.InfoContext(ctx, "building", "part", part.name)
		if err := part.build(ctx); err != nil {
			return fmt.Errorf("build the %s: %w", part.name, err)
		}
	}
	return b.exec(ctx, []any{shelfLife.Seconds()}, `SELECT queen.configure_queue_v1(q.name, jsonb_build_object('completedRetentionSeconds', $1::integer))
		FROM queen.queues q WHERE q.completed_retention_seconds > 0`)
}

// exec runs statements with the same arguments, each in a transaction of its own.
func (b *builder) exec(ctx context.Context, args []any, statements ...string) error {
	for _, statement := range statements {
		if _, err := b.pool.Exec(ctx, statement, args...); err != nil {
			return fmt.Errorf("%s: %w", statement, err)
		}
	}
	return nil
}

// forCustomers runs statements for all customers, with the first and last of up to 1,000 as $1 and $2.
func (b *builder) forCustomers(ctx context.Context, statements ...string) error {
	for first := 0; first < b.customers(); first += 1000 {
		if err := b.exec(ctx, []any{first, min(first+1000, b.customers()) - 1}, statements...); err != nil {
			return err
		}
	}
	return nil
}

func warnings() *slog.Logger {
	return slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
}
