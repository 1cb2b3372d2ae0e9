package main

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

// payloadJob is a job whose arguments are the payload.
type payloadJob struct{ payload string }

func (payloadJob) Kind() string { return "bench" }

func (j payloadJob) MarshalJSON() ([]byte, error) { return []byte(j.payload), nil }

// riverFixture installs River with some completed jobs, as in a queue that has been in use, and --preload available ones.
func riverFixture(completed int, o benchkit.Options) *benchkit.Fixture {
	return &benchkit.Fixture{Key: fmt.Sprint("river", completed, o.Preload, o.Payload), Fill: func(ctx context.Context, dsn string) error {
		p, err := newRiverProducer(ctx, dsn)
		if err != nil {
			return err
		}
		defer p.Close()
		migrator, err := rivermigrate.New(riverpgxv5.New(p.pool), &rivermigrate.Config{Logger: quiet()})
		if err != nil {
			return err
		}
		if _, err := migrator.Migrate(ctx, rivermigrate.DirectionUp, nil); err != nil {
			return fmt.Errorf("migrate: %w", err)
		}
		if err := pushBacklog(ctx, p, completed+o.Preload, o); err != nil {
			return err
		}
		_, err = p.pool.Exec(ctx, `UPDATE river_job SET state = 'completed', finalized_at = now() WHERE id <= $1`, completed)
		return err
	}}
}

func quiet() *slog.Logger { return slog.New(slog.DiscardHandler) }

// riverTarget inserts jobs for comparison with the SQL functions. River's workers run in apps/go.
type riverTarget struct {
	benchkit.Target // it has no consumers
	dsn             string
}

func newRiverCmd() *cobra.Command {
	m := newMeasurement("river", "Measure inserts into River, with one connection per producer",
		func(_ context.Context, dsn string, _ benchkit.Options) (benchkit.Target, error) {
			return &riverTarget{dsn: dsn}, nil
		}, map[string]benchkit.Kind{"push": benchkit.Push})
	m.complete = func(o *benchkit.Options) error {
		o.Fixture = riverFixture(0, *o)
		return nil
	}
	return m.Command
}

func (t *riverTarget) Close() {}

func (t *riverTarget) Producer(ctx context.Context, _ int) (benchkit.Producer, error) {
	return newRiverProducer(ctx, t.dsn)
}

func newRiverProducer(ctx context.Context, dsn string) (*riverProducer, error) {
	config, err := pgxpool.ParseConfig(dsn)
	if err != nil {
		return nil, err
	}
	config.MaxConns = 1
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return nil, err
	}
	client, err := river.NewClient(riverpgxv5.New(pool), &river.Config{Logger: quiet()})
	if err != nil {
		pool.Close()
		return nil, err
	}
	return &riverProducer{pool: pool, client: client}, nil
}

// riverProducer has a client with one connection.
type riverProducer struct {
	pool   *pgxpool.Pool
	client *river.Client[pgx.Tx]
}

func (p *riverProducer) Close() error {
	p.pool.Close()
	return nil
}

func (p *riverProducer) Push(ctx context.Context, payloads []string) error {
	if len(payloads) == 1 {
		_, err := p.client.Insert(ctx, payloadJob{payload: payloads[0]}, nil)
		return err
	}
	params := make([]river.InsertManyParams, len(payloads))
	for i, payload := range payloads {
		params[i].Args = payloadJob{payload: payload}
	}
	_, err := p.client.InsertMany(ctx, params)
	return err
}
