package main

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"

	"regent.local/regent/cmd/benchkit"
)

// payloadJob is a job whose arguments are the payload.
type payloadJob struct{ payload string }

func (payloadJob) Kind() string { return "bench" }

func (j payloadJob) MarshalJSON() ([]byte, error) { return []byte(j.payload), nil }

// riverFixture installs River with some completed jobs, as in a queue that has been in use, and --preload available ones.
func riverFixture(completed int, o benchkit.Options) *benchkit.Fixture {
	return &benchkit.Fixture{Key: fmt.Sprint("river", completed, o.Preload, o.Payload), Fill: func(ctx context.Context, dsn string) error {
		pool, err := pgxpool.New(ctx, dsn)
		if err != nil {
			return err
		}
		defer pool.Close()
		driver := riverpgxv5.New(pool)
		migrator, err := rivermigrate.New(driver, &rivermigrate.Config{Logger: quiet()})
		if err != nil {
			return err
		}
		if _, err := migrator.Migrate(ctx, rivermigrate.DirectionUp, nil); err != nil {
			return fmt.Errorf("migrate: %w", err)
		}
		if err := insertRiverJobs(ctx, driver, completed+o.Preload, o); err != nil {
			return err
		}
		_, err = pool.Exec(ctx, `UPDATE river_job SET state = 'completed', finalized_at = now() WHERE id <= $1`, completed)
		return err
	}}
}

func quiet() *slog.Logger { return slog.New(slog.DiscardHandler) }

// insertRiverJobs stores n jobs in batches.
func insertRiverJobs(ctx context.Context, driver *riverpgxv5.Driver, n int, o benchkit.Options) error {
	client, err := river.NewClient(driver, &river.Config{Logger: quiet()})
	if err != nil {
		return err
	}
	var batch []river.InsertManyParams
	for _, payload := range payloads(o, 1000) {
		batch = append(batch, river.InsertManyParams{Args: payloadJob{payload}})
	}
	for left := n; left > 0; left -= len(batch) {
		if _, err := client.InsertMany(ctx, batch[:min(left, len(batch))]); err != nil {
			return err
		}
	}
	return nil
}
